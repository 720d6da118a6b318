// The data of the cluster's charts, and what the dashboard and the large chart share to draw it.
import { noteAnswer, noteAsked } from "./following.ts";
import { released } from "./steady.ts";

export type Value = number | null;

export interface Period {
  fromMs: number;
  toMs: number;
}

/** The server's response. Values begin at fromMs and follow every stepMs. One that would be after toMs is the value now. */
export interface Data extends Period {
  stepMs: number;
  /** Whether the period ends now. */
  live: boolean;
  /** Former members have the number 0. A band has the node's states over time, with the kinds of web/console/cluster/bands.go. */
  nodes: { id: string; name: string; number: number; band: (Period & { kind: string })[] }[];
  series: Lines[];
  /** The events, the most important first. */
  marks: Mark[];
  /** Says which values or events are missing. */
  note: string;
  /** Says how many nodes the figures cover, if they lack one. */
  coverage: string;
}

export interface Lines {
  name: string;
  /** The number above the chart. The label says what it is, such as "peak", unless it is the value now. */
  figure: Value;
  label: string;
  /** The total over time. */
  values: Value[];
  nodes: Value[][];
  /** The nodes that stand out, with the indexes of those points. `now` is the value of one that still does. */
  hot: { node: number; at: number[]; now: Value }[];
  /** Whether the figure lacks a node. */
  partial: boolean;
}

export interface Mark extends Period {
  kind: "outage" | "down" | "incident" | "restart" | "member" | "election";
  text: string;
  detail: string;
  href: string;
  /** Whether it is a failure that hasn't ended. */
  open: boolean;
}

const refreshMs = 5_000;
const timeoutMs = 15_000;

/** Loads the data of a box regularly while the page is visible. After a failure, `show` is called without data. */
export function follow(box: Element, url: string, extendsSession: boolean, show: (data?: Data) => void): void {
  const headers = { Accept: "application/json", ...(extendsSession ? {} : { "Nacre-By-Timer": "true" }) };
  let loading = false;

  async function load(): Promise<Data | undefined> {
    try {
      const answer = await fetch(url, { headers, signal: AbortSignal.timeout(timeoutMs) });
      return answer.ok ? ((await answer.json()) as Data) : undefined;
    } catch {
      return undefined;
    }
  }

  async function refresh(): Promise<void> {
    if (document.hidden || loading) return;
    loading = true;
    noteAsked(box);
    const data = await load();
    noteAnswer(box, data ? "current" : "failed");
    box.classList.toggle("charts-failed", !data);
    await released();
    loading = false;
    show(data);
  }

  document.addEventListener("visibilitychange", () => void refresh());
  setInterval(() => void refresh(), refreshMs);
  void refresh();
}

/** Returns the time of a point. */
export function timeAt(data: Data, at: number): number {
  return Math.min(data.fromMs + at * data.stepMs, data.toMs);
}

/** Returns the point that is nearest to a time. */
export function indexAt(data: Data, ms: number): number {
  const last = Math.max(...data.series.map(({ values }) => values.length)) - 1;
  return ms >= data.toMs ? last : Math.min(Math.max(Math.round((ms - data.fromMs) / data.stepMs), 0), last);
}

/** Returns the position of a time on the axis, from 0 to 1. */
export function shareOf({ fromMs, toMs }: Period, ms: number): number {
  return Math.min(Math.max((ms - fromMs) / (toMs - fromMs), 0), 1);
}

/** Returns all that is said about an event. */
export function markText({ text, detail }: Mark): string {
  return detail ? `${text} (${detail})` : text;
}

const language = document.documentElement.lang || undefined;
export const minuteTime = new Intl.DateTimeFormat(language, { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
export const secondTime = new Intl.DateTimeFormat(language, { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
const rounded = new Intl.NumberFormat(language, { maximumSignificantDigits: 3 });
const twoDigits = new Intl.NumberFormat(language, { maximumSignificantDigits: 2 });
const whole = new Intl.NumberFormat(language, { maximumFractionDigits: 0 });
const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB"];

/** Formats a value in a unit of views/cluster/charts.templ. */
export function format(value: Value | undefined, unit: string): string {
  if (value == null) return "–";
  const short = value < 10 ? twoDigits.format(Math.round(value * 100) / 100) : whole.format(value);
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

/** Shows a value as a number, followed by its unit and a label in smaller type. */
export function showFigure(caption: Element, value: Value | undefined, unit: string, label: string): void {
  const [, number = "", rest = ""] = /^([\d.,]*)(.*)$/.exec(format(value, unit))!;
  caption.replaceChildren(number, element("span", "", `${rest} ${label}`.trimEnd()));
}

/** The width and height of a drawing, which is stretched to its box. */
export const size = 1000;

/** Returns the y coordinate of a value. */
export function heightOf(value: number, top: number): number {
  return Math.round(size * (1 - value / top));
}

/** Returns an SVG element. */
export function shape(tag: string, className: string, attributes: Record<string, string | number>): SVGElement {
  const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries({ class: className, ...attributes })) made.setAttribute(name, String(value));
  return made;
}

export function element<K extends keyof HTMLElementTagNameMap>(tag: K, className = "", ...children: (Node | string)[]): HTMLElementTagNameMap[K] {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...children);
  return made;
}

/** Returns a round number above a chart's highest value, which leaves room for its label. */
export function roundUp(highest: number, unit: string): number {
  if (highest === 0) return 10;
  const needed = highest * 1.4;
  const scale = unit === "bytes" ? 1024 ** Math.floor(Math.log2(needed) / 10) : 1;
  const power = 10 ** Math.floor(Math.log10(needed / scale));
  const top = [1, 2, 3, 4, 6, 8, 10].find((step) => step * power * scale >= needed)! * power;
  if (unit === "bytes") return (top >= 1000 ? 1024 : top) * scale;
  return Math.max(top, unit === "" || unit === "events" ? 2 : 0.1);
}

/** Divides a result of roundUp into round steps, and returns their values from the top down, without zero. */
export function scaleSteps(top: number, unit: string): number[] {
  const shown = unit === "bytes" ? top / 1024 ** Math.floor(Math.log2(top) / 10) : top;
  const digit = Number(shown.toExponential(0)[0]);
  let count = 4;
  if (digit % 3 === 0) count = 3;
  else if (digit === 1 && unit !== "bytes") count = 5;
  if (unit === "" || unit === "events") count = Math.min(count, top);
  return Array.from({ length: count }, (_, i) => (top * (count - i)) / count);
}

/** Returns the time that one bar counts, in the form of a rate: "/s", " / 12 s" or " / 5 min". */
export function perStep(stepMs: number): string {
  const [count, unit] = stepMs % 60_000 === 0 ? [stepMs / 60_000, "min"] : [stepMs / 1000, "s"];
  return count === 1 ? `/${unit}` : ` /\u00a0${count}\u00a0${unit}`;
}

const nodeColors = ["chart-blue", "chart-pink", "chart-green", "chart-ink", "chart-cyan", "chart-brown", "chart-purple"];

/** Returns the class that gives a node the same color in all charts. Former members are grey. */
export function nodeColor(number: number): string {
  return nodeColors[(number - 1) % nodeColors.length] ?? "chart-former";
}
