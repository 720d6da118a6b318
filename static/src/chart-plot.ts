// Draws one chart of the cluster: a line per node, their total, and the events.
import uPlot from "uplot";
import { type Data, element, format, type Lines, minuteTime, type Period, secondTime } from "./chart-data.ts";

const wholeNumbers = Array.from({ length: 15 }, (_, i) => 10 ** i).flatMap((n) => [n, 2 * n, 5 * n]);
const hundredths = wholeNumbers.map((n) => n / 100);
const powersOfTwo = Array.from({ length: 50 }, (_, i) => 2 ** i);

export class Chart {
  readonly figure: HTMLElement;
  readonly unit: string;
  data: Data;
  #box: HTMLElement;
  #plot?: uPlot;
  #colors = "";
  #onCursor: (chart: Chart, at: number | null) => void;

  constructor(figure: HTMLElement, data: Data, onCursor: (chart: Chart, at: number | null) => void) {
    this.figure = figure;
    this.unit = figure.dataset.unit ?? "";
    this.data = data;
    this.#onCursor = onCursor;
    this.#box = figure.querySelector(".chart")!;
    new ResizeObserver(() => this.#plot?.setSize(this.#size())).observe(this.#box);
  }

  get lines(): Lines {
    return this.data.series.find((lines) => lines.name === this.figure.dataset.name)!;
  }

  timeAt(at: number): number {
    return this.data.fromMs + at * this.data.stepMs;
  }

  /** Draws new data, with a color for each node. */
  show(data: Data, colors: string[]): void {
    this.data = data;
    const { values, nodes } = this.lines;
    const columns: uPlot.AlignedData = [values.map((_, at) => this.timeAt(at)), values, ...nodes];
    this.#box.classList.toggle("chart-empty", this.#isEmpty());
    if (this.#plot && colors.join() === this.#colors) {
      this.#plot.setData(columns);
    } else {
      this.#plot?.destroy();
      this.#colors = colors.join();
      this.#plot = new uPlot(this.#options(colors), columns, this.#box);
    }
    this.#plot.under.replaceChildren(...this.#flags());
    this.#showCursor();
  }

  /** Fades all lines but that of the node with this number. Without such a node, it fades none. */
  highlight(number: number): void {
    const i = this.data.nodes.findIndex((node) => node.number === number);
    this.#plot?.setSeries(i < 0 ? null : i + 2, { focus: true });
  }

  #isEmpty(): boolean {
    return this.lines.nodes.every((line) => line.every((value) => value === null));
  }

  #size(): { width: number; height: number } {
    return { width: this.#box.clientWidth, height: this.#box.clientHeight };
  }

  #flags(): HTMLElement[] {
    const { fromMs, toMs, marks } = this.data;
    const percent = (ms: number): number => (100 * Math.max(ms - fromMs, 0)) / (toMs - fromMs);
    return marks.map((mark) => {
      const flag = element("div", `chart-flag chart-${mark.kind}`);
      flag.style.left = `${percent(mark.fromMs)}%`;
      flag.style.width = `${percent(mark.toMs) - percent(mark.fromMs)}%`;
      return flag;
    });
  }

  /** Shows the total at the cursor in the caption or, without a cursor, the chart's figure. */
  #showCursor(): void {
    const at = this.#plot?.cursor.idx ?? null;
    this.figure.querySelector(".chart-at")!.textContent = at === null ? this.lines.label : secondTime.format(this.timeAt(at));
    const value = at === null ? this.lines.figure : this.lines.values[at];
    const figure = this.figure.querySelector(".chart-figure")!;
    figure.textContent = format(value, this.unit);
    figure.classList.toggle("positive", Boolean(value));
    this.#onCursor(this, at);
  }

  #line(color: string, i: number): uPlot.Series {
    // Latencies exist only while there are requests, so their lines continue across short pauses, but not across downtime.
    const bridged = this.unit === "latency" ? 0.1 : 0;
    return {
      stroke: color,
      width: 1.4,
      fill: this.data.nodes.length === 1 ? color.replace("rgb(", "rgba(").replace(")", ", 0.09)") : undefined,
      points: { show: false, size: 3, width: 0, fill: color, filter: (u, s) => isolated(u.data[s]!) },
      gaps: (u, _series, _from, _to, missing) => {
        const pauses = missing.filter(([left, right]) => right - left > bridged * u.bbox.width);
        const downtime = (this.data.nodes[i]?.gaps ?? []).map((gap) => pixels(u, gap));
        return merged([...pauses, ...downtime]);
      },
    };
  }

  #options(colors: string[]): uPlot.Options {
    const style = getComputedStyle(this.#box);
    const isLarge = this.figure.closest(".chart-page") !== null;
    const axis: uPlot.Axis = { stroke: style.color, font: `${isLarge ? 11 : 10}px ${style.fontFamily}`, ticks: { show: false }, gap: 4 };
    const total: uPlot.Series = {
      show: "area" in this.figure.dataset && colors.length > 1,
      stroke: style.borderRightColor, fill: style.borderBottomColor, width: 1, points: { show: false },
    };
    const filter: uPlot.Axis.Filter = (_u, values) => values.map((value) => (value > 0 && this.#isEmpty() ? null : value));
    const steps: Record<string, number[]> = { bytes: powersOfTwo, events: wholeNumbers, "": wholeNumbers };
    return {
      ...this.#size(),
      ms: 1,
      pxAlign: 0,
      padding: [10, 24, 0, 0],
      series: [{}, total, ...colors.map((color, i) => this.#line(color, i))],
      legend: { show: false },
      focus: { alpha: 0.15 },
      cursor: { y: false, drag: { x: true, y: false, dist: 8, setScale: false }, sync: { key: "cluster", filters: { pub: (type) => type !== "mousedown" && type !== "mouseup" } }, points: { size: 6 } },
      scales: {
        x: { range: () => [this.data.fromMs, this.data.toMs] },
        y: { range: (_u, _min, max) => [0, max > 0 ? Math.max(max * 1.12, this.unit in steps ? 1 : 0.1) : 1] },
      },
      axes: [
        {
          ...axis, size: 22, space: isLarge ? 90 : 56, grid: { show: false },
          incrs: [1 / 12, 1 / 4, 1 / 2, 1, 2, 5, 15, 30, 60, 180, 360, 720].map((minutes) => Math.round(minutes * 60_000)),
          values: (_u, times, _axis, _space, stepMs) => times.map((ms) => (stepMs < 60_000 ? secondTime : minuteTime).format(ms)),
        },
        {
          ...axis, size: isLarge ? 64 : 54, space: isLarge ? 44 : 22, grid: { stroke: style.borderTopColor, width: 1, filter }, incrs: steps[this.unit] ?? hundredths,
          filter,
          values: (_u, values) => values.map((value) => (value ? format(value, this.unit) : value)),
        },
      ],
      hooks: { setCursor: [() => this.#showCursor()], setSelect: [zoom] },
    };
  }
}

/** Opens the same page for the period that the user has dragged across. */
function zoom(u: uPlot): void {
  const { left, width } = u.select;
  if (width === 0) return;
  const query = new URLSearchParams(location.search);
  query.delete("range");
  query.set("from", u.posToVal(left, "x").toFixed());
  query.set("to", u.posToVal(left + width, "x").toFixed());
  u.setSelect({ ...u.select, width: 0 }, false);
  location.search = String(query);
}

/** Returns the pixels of a period, at least two. */
function pixels(u: uPlot, { fromMs, toMs }: Period): uPlot.Series.Gap {
  const left = Math.round(u.valToPos(fromMs, "x", true));
  return [left, Math.max(Math.round(u.valToPos(toMs, "x", true)), left + 2 * devicePixelRatio)];
}

/** Sorts gaps and joins those that overlap, as uPlot requires. */
function merged(gaps: uPlot.Series.Gaps): uPlot.Series.Gaps {
  const list: uPlot.Series.Gaps = [];
  for (const [left, right] of gaps.sort((a, b) => a[0] - b[0])) {
    const last = list.at(-1);
    if (last && left <= last[1]) last[1] = Math.max(last[1], right);
    else list.push([left, right]);
  }
  return list;
}

/** Returns the indexes of the values without neighbors, which are drawn as points. */
function isolated(values: ArrayLike<number | null | undefined>): number[] {
  const found: number[] = [];
  for (let i = 0; i < values.length; i++) if (values[i] != null && values[i - 1] == null && values[i + 1] == null) found.push(i);
  return found;
}
