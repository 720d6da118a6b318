// Draws the large chart as SVG: its total or a line per node, and the events.
import type { Data, Lines, Value } from "./chart-data.ts";
import { element, format, heightOf, indexAt, minuteTime, nodeColor, perStep, roundUp, scaleSteps, secondTime } from "./chart-data.ts";
import { shape, shareOf, showFigure, size, timeAt } from "./chart-data.ts";

export class Chart {
  readonly figure: HTMLElement;
  readonly box: HTMLElement;
  readonly unit: string;
  data: Data;
  #cursor = shape("path", "chart-cursor", {});
  #selection = shape("rect", "chart-selection", { height: size });

  constructor(figure: HTMLElement, data: Data) {
    this.figure = figure;
    this.box = figure.querySelector(".chart")!;
    this.unit = figure.dataset.unit ?? "";
    this.data = data;
  }

  get lines(): Lines {
    return this.data.series.find((lines) => lines.name === this.figure.dataset.name)!;
  }

  /** Whether each node has a line. The chart also shows the parts of a total, unless that is drawn as bars. */
  get showsNodes(): boolean {
    const hasParts = this.unit !== "events" && !this.#has("failures") && this.data.nodes.length > 1;
    return this.#has("perNode") || hasParts;
  }

  /** Whether the total of all nodes is drawn. */
  get showsTotal(): boolean {
    return !this.#has("perNode");
  }

  timeAt(at: number): number {
    return timeAt(this.data, at);
  }

  /** Returns the time under the pointer. */
  timeUnder({ clientX }: MouseEvent): number {
    const { left, width } = this.box.getBoundingClientRect();
    const share = Math.min(Math.max((clientX - left) / width, 0), 1);
    return Math.round(this.data.fromMs + share * (this.data.toMs - this.data.fromMs));
  }

  indexAt(ms: number): number {
    return indexAt(this.data, ms);
  }

  draw(data: Data): void {
    this.data = data;
    const { values, nodes } = this.lines;
    const known = [values, ...(this.showsNodes ? nodes : [])].flat().filter((value) => value !== null);
    const top = roundUp(Math.max(...known, 0), this.unit);
    const svg = shape("svg", "", { viewBox: `0 0 ${size} ${size}`, preserveAspectRatio: "none" });
    const steps = known.length > 0 ? scaleSteps(top, this.unit) : [top];
    const rules = shape("path", "chart-rules", { d: steps.slice(1).map((value) => `M0 ${heightOf(value, top)}H${size}`).join("") });
    svg.append(rules, ...this.#marks(), ...this.#series(top), this.#selection, this.#cursor);
    const per = this.unit === "events" ? perStep(data.stepMs) : "";
    const labels = known.length > 0 ? steps.map((value) => format(value, this.unit) + per) : [this.box.dataset.empty ?? ""];
    this.box.replaceChildren(svg, element("div", known.length > 0 ? "chart-scale" : "", ...labels.map((label) => element("small", "", label))));
    const clock = data.toMs - data.fromMs < 4 * 60_000 ? secondTime : minuteTime;
    const times = [data.fromMs, (data.fromMs + data.toMs) / 2, data.toMs];
    this.figure.querySelector(".chart-times")!.replaceChildren(...times.map((ms) => element("span", "", clock.format(ms))));
  }

  /** Shows the total at a time in the caption or, without a time, the chart's figure. */
  point(ms?: number): void {
    const at = ms === undefined ? undefined : this.indexAt(ms);
    const value = at === undefined ? this.lines.figure : this.lines.values[at];
    const label = at === undefined ? this.lines.label : `· ${secondTime.format(this.timeAt(at))}`;
    const caption = this.figure.querySelector(".chart-figure")!;
    showFigure(caption, value, this.unit, value === null && at === undefined ? "" : label);
    if (this.lines.partial && at === undefined) caption.append(" ", element("span", "waiting", this.data.coverage));
    caption.classList.toggle("failure", this.#has("failures") && Boolean(value));
    this.#cursor.setAttribute("d", at === undefined ? "" : `M${this.#x(this.timeAt(at))} 0V${size}`);
  }

  /** Shades the period that the user is dragging across. */
  select(fromMs: number, toMs: number): void {
    this.#selection.setAttribute("x", String(this.#x(Math.min(fromMs, toMs))));
    this.#selection.setAttribute("width", String(Math.abs(this.#x(toMs) - this.#x(fromMs))));
  }

  #has(flag: "perNode" | "failures"): boolean {
    return flag in this.figure.dataset;
  }

  #x(ms: number): number {
    return Math.round(size * shareOf(this.data, ms));
  }

  #marks(): SVGElement[] {
    return this.data.marks.map((mark) => {
      const x = this.#x(mark.fromMs);
      if (mark.toMs === mark.fromMs) return shape("path", "chart-moment", { d: `M${x} 0V${size}` });
      const width = Math.max(this.#x(mark.toMs) - x, 4);
      return shape("rect", mark.open ? "chart-band chart-open" : "chart-band", { x, width, height: size });
    });
  }

  #series(top: number): SVGElement[] {
    const { values, nodes } = this.lines;
    const drawn = (this.showsNodes ? nodes : []).flatMap((line, i) => {
      const { number } = this.data.nodes[i]!;
      const paths = this.#paths(line, top, nodes.length > 1 ? nodeColor(number) : "");
      for (const path of paths) path.dataset.number = String(number);
      return paths;
    });
    if (!this.showsTotal) return drawn;
    const highlight = this.#has("failures") ? "chart-failures" : "";
    const only = (keep: (value: Value, at: number) => unknown): Value[] => values.map((value, at) => (keep(value, at) ? value : null));
    if (this.unit === "events") {
      const baseline = values.map((value) => (value === null ? null : 0));
      return [...this.#paths(baseline, top, ""), this.#bars(values, top, highlight)];
    }
    const failing = highlight ? only((value, at) => value || values[at - 1] || values[at + 1]) : [];
    return [...drawn, ...this.#paths(values, top, ""), ...this.#paths(failing, top, highlight)];
  }

  /**
   * Returns a line through the values, in which one without a neighbor is a dot. A latency exists only while there are
   * requests, so all its values are dots.
   */
  #paths(values: Value[], top: number, className: string): SVGElement[] {
    const isLatency = this.unit === "latency";
    let line = "";
    let dots = "";
    for (const [at, value] of values.entries()) {
      if (value === null) continue;
      const point = `${this.#x(this.timeAt(at))} ${heightOf(value, top)}`;
      const continues = values[at - 1] != null;
      const isAlone = !continues && values[at + 1] == null;
      if (isLatency || isAlone) dots += `M${point}h0.01`;
      else line += `${continues ? "L" : "M"}${point}`;
    }
    return [shape("path", `chart-line ${className}`, { d: line }), shape("path", `chart-line chart-dots ${className}`, { d: dots })];
  }

  /** Returns a bar for each value above zero. Even the lowest is high enough to be seen. */
  #bars(values: Value[], top: number, className: string): SVGElement {
    const bars = values.map((value, at) => (value ? `M${this.#x(this.timeAt(at))} ${size}V${Math.min(heightOf(value, top), size - 20)}` : ""));
    return shape("path", `chart-line chart-bars ${className}`, { d: bars.join("") });
  }
}
