// The data of the cluster's charts, and its texts.
export type Value = number | null;

export interface Period {
  fromMs: number;
  toMs: number;
}

/** The server's response. Values begin at fromMs and follow every stepMs. */
export interface Data extends Period {
  stepMs: number;
  /** Former members have the number 0. Gaps are the periods in which a node wasn't running. */
  nodes: { name: string; number: number; gaps?: Period[] }[];
  series: Lines[];
  marks: Mark[];
  /** Says that there are no marks, or that some are missing. */
  note: string;
}

export interface Lines {
  name: string;
  /** The number above the chart. The label says what it is, such as "now" or "peak". */
  figure: Value;
  label: string;
  /** The total over time. */
  values: Value[];
  nodes: Value[][];
}

export interface Mark extends Period {
  kind: "election" | "restart" | "down" | "incident" | "outage";
  text: string;
  href: string;
}

const language = document.documentElement.lang || undefined;
export const minuteTime = new Intl.DateTimeFormat(language, { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
export const secondTime = new Intl.DateTimeFormat(language, { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
const rounded = new Intl.NumberFormat(language, { maximumSignificantDigits: 3 });
const whole = new Intl.NumberFormat(language, { maximumFractionDigits: 0 });
const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB"];

/** Formats a value in a unit of views/cluster/charts.templ. */
export function format(value: Value | undefined, unit: string): string {
  if (value == null) return "–";
  const short = rounded.format(Math.round(value * 100) / 100);
  switch (unit) {
    case "rate":
      return `${short}/s`;
    case "percent":
      return `${short}%`;
    case "ms":
    case "latency":
      return value < 1000 ? `${short} ms` : `${rounded.format(value / 1000)} s`;
    case "bytes": {
      const power = value < 1 ? 0 : Math.min(Math.floor(Math.log2(value) / 10), byteUnits.length - 1);
      return `${rounded.format(value / 1024 ** power)} ${byteUnits[power]}`;
    }
  }
  return whole.format(value);
}

export function element<K extends keyof HTMLElementTagNameMap>(tag: K, className = "", ...children: (Node | string)[]): HTMLElementTagNameMap[K] {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...children);
  return made;
}

/** Returns the colored number of a node. */
export function nodeNumber(number: number): HTMLElement {
  const made = element("span", "node-number");
  made.dataset.number = String(number);
  return made;
}
