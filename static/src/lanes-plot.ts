// Draws one chart of the dashboard into its lane.
import type { Data, Lines, Value } from "./chart-data.ts";
import { element, format, heightOf, roundUp, shape, shareOf, showFigure, size, timeAt } from "./chart-data.ts";

/** The lowest top of a scale, by unit. It keeps the noise of an idle server flat. */
const lowestTops: Record<string, number> = { rate: 2, percent: 20, ms: 4, latency: 8, events: 4, "": 4 };

/** A chart of the dashboard, with its figure, its track and the names at its end. */
export class Lane {
  readonly figure: HTMLElement;
  readonly #unit: string;
  readonly #value = element("b", "lane-value");
  #data!: Data;
  #top = 1;
  /** The values that the crosshair reads: those of the isolated node, or else the total. */
  #read: Value[] = [];

  constructor(figure: HTMLElement) {
    this.figure = figure;
    this.#unit = figure.dataset.unit ?? "";
  }

  get #hasBars(): boolean {
    return this.#unit === "events" || this.#unit === "latency";
  }

  get #isFailure(): boolean {
    return "failures" in this.figure.dataset;
  }

  /** Whether it counts things that each belong to a node, so that the nodes' parts are stacked. */
  get #isStack(): boolean {
    return this.#unit === "" && !this.#isFailure;
  }

  /** Draws the chart. `isolated` is the index of the node whose values stand out, or -1. */
  draw(data: Data, isolated: number): void {
    const lines = data.series.find(({ name }) => name === this.figure.dataset.name);
    if (!lines) return;
    this.#data = data;
    const isLeadersCount = this.#unit === "" && this.#isFailure;
    const own = isLeadersCount ? undefined : lines.nodes[isolated];
    this.#read = own ?? lines.values;
    const highest = Math.max(0, ...[lines.values, ...lines.nodes].flat().map((value) => value ?? 0));
    // Memory and disk space hardly move, so their lines run in the lower half, below the value at the crosshair.
    this.#top = Math.max(roundUp(this.#unit === "bytes" ? 1.5 * highest : highest, this.#unit), lowestTops[this.#unit] ?? 0);

    const svg = shape("svg", "", { viewBox: `0 0 ${size} ${size}`, preserveAspectRatio: "none" });
    const all = shape("g", own ? "chart-faded" : "", {});
    all.append(...this.#shapes(lines));
    svg.append(all, ...(own ? [this.#path(own, "lane-isolated")] : []));
    const scale = highest > 0 ? [element("small", "lane-scale", format(this.#top, this.#unit))] : [];
    this.figure.querySelector(".lane-track")!.replaceChildren(svg, ...scale, this.#value);
    this.#name(lines);

    const caption = this.figure.querySelector(".chart-figure")!;
    showFigure(caption, lines.figure, this.#unit, lines.figure === null ? "" : lines.label);
    caption.classList.toggle("failure", this.#isFailure && Boolean(lines.figure));
    if (!lines.partial || lines.figure === null) return;
    caption.appendChild(element("small", "lane-partial waiting", element("span", "", data.coverage))).title = data.note;
  }

  /** Shows the value of a point beside the crosshair. */
  point(at: number): void {
    const value = this.#read[at];
    const isSilent = value == null || (value === 0 && (this.#isFailure || this.#hasBars));
    this.#value.textContent = isSilent ? "" : format(value, this.#unit);
    const share = (value ?? 0) / this.#top;
    const hasRoomAbove = this.figure.classList.contains("lane-major") || share <= 0.5;
    this.#value.style.setProperty("--y", String(hasRoomAbove && !this.#hasBars ? share : 0));
  }

  /** Returns the value of a point, for screen readers. */
  describe(at: number): string {
    return `${this.figure.querySelector("a")!.textContent} ${format(this.#read[at], this.#unit)}`;
  }

  #shapes({ values, nodes, hot }: Lines): SVGElement[] {
    const hotParts = hot.map(({ node, at, now }) => {
      const points = new Set(at);
      const isWholeLine = now !== null && !this.#hasBars;
      return this.#path(nodes[node]!.map((value, i) => (isWholeLine || points.has(i) ? value : null)), "lane-hot");
    });
    if (this.#hasBars) return [this.#path(values, ""), ...hotParts];
    if ("perNode" in this.figure.dataset) return [...nodes.map((line) => this.#path(line, "lane-node")), ...hotParts];
    if (this.#isFailure) return [shape("path", "lane-fill", { d: this.#blocks(values) })];
    const seams = this.#isStack ? nodes.slice(1).map((_, i) => this.#path(stacked(nodes.slice(i + 1), values), "lane-seam")) : [];
    const area = this.#runs(values).map((run) => `M${run[0]![0]} ${size}L${run.join("L")}V${size}Z`);
    return [shape("path", "lane-fill", { d: area.join("") }), ...seams, this.#path(values, "")];
  }

  /** Names the hot nodes, or the parts of a stack, at the end of the lane. Names that don't fit are left out. */
  #name({ values, nodes, hot }: Lines): void {
    const last = values.length - 1;
    let names = hot.map(({ node, at }) => ({ node, value: nodes[node]![at.at(-1)!] ?? 0 }));
    if (this.#isStack && nodes.length > 1) {
      const topOf = (node: number): number => stacked(nodes.slice(node), values)[last] ?? 0;
      names = nodes.flatMap((line, node) => (line[last] ? [{ node, value: topOf(node) - line[last] / 2 }] : []));
    }
    const end = this.figure.querySelector<HTMLElement>(".lane-end")!;
    end.replaceChildren();
    if (names.length === 0) return;
    const gap = parseFloat(getComputedStyle(end).fontSize) / end.clientHeight; // the height of a name, as a share of the lane's
    const fitting = Math.floor(1 / gap);
    if (this.#isStack && names.length > fitting) return;
    names = names.sort((a, b) => a.value - b.value).slice(-fitting);
    let below = -gap / 2;
    for (const [i, { node, value }] of names.entries()) {
      below = Math.min(Math.max(value / this.#top, below + gap), 1 - gap * (names.length - i - 0.5));
      const { name } = this.#data.nodes[node]!;
      const label = end.appendChild(element("small", this.#isStack ? "" : "lane-hot", element("bdi", "", name)));
      label.title = name;
      label.style.setProperty("--y", String(below));
    }
  }

  #x(at: number): number {
    return Math.round(10 * size * shareOf(this.#data, timeAt(this.#data, at))) / 10;
  }

  /** Returns the coordinates of each stretch of values without a gap. */
  #runs(values: Value[]): [number, number][][] {
    const runs: [number, number][][] = [];
    for (const [at, value] of values.entries()) {
      if (value === null) continue;
      if (values[at - 1] == null) runs.push([]);
      runs.at(-1)!.push([this.#x(at), heightOf(value, this.#top)]);
    }
    return runs;
  }

  /** Returns the values as bars, of which even the lowest can be seen, or as a line with gaps. */
  #path(values: Value[], className: string): SVGElement {
    if (!this.#hasBars) return shape("path", className, { d: this.#runs(values).map((run) => `M${run.join("L")}h0`).join("") });
    const bars = values.map((value, at) => (value ? `M${this.#x(at)} ${size}V${Math.min(heightOf(value, this.#top), 0.94 * size)}` : ""));
    return shape("path", `lane-bars ${className}`, { d: bars.join("") });
  }

  /** Returns a block for each value above zero. That of the value now, which has no duration, extends to the left. */
  #blocks(values: Value[]): string {
    return values.map((value, at) => {
      const to = this.#x(at + 1);
      return value ? `M${Math.min(this.#x(at), to - 3)} ${size}V${Math.min(heightOf(value, this.#top), 0.9 * size)}H${to}V${size}Z` : "";
    }).join("");
  }
}

/** Returns the sum of some nodes' lines. The nodes count at different moments, so it is kept below the total. */
function stacked(lines: Value[][], total: Value[]): Value[] {
  return total.map((most, at) => {
    const known = lines.flatMap((line) => line[at] ?? []);
    return most === null || known.length === 0 ? null : Math.min(known.reduce((sum, value) => sum + value), most);
  });
}
