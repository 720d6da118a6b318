// The charts of the cluster. They share one request, their time axis and their cursor.
import { type Data, element, format, isBand, type Mark, minuteTime, nodeColor, secondTime } from "./chart-data.ts";
import { Chart } from "./chart-plot.ts";
import { root } from "./page.ts";
import { released } from "./steady.ts";

const refreshMs = 5_000;
const timeoutMs = 15_000;
/** The dashboard names this many incidents and outages. A large chart lists all events. */
const namedBands = 3;
/** A shorter movement is a click. */
const dragPixels = 8;

/** Draws the charts of a section, and refreshes them while the page is visible. */
export function mountCharts(box: HTMLElement): void {
  const values = box.querySelector<HTMLDetailsElement>(".chart-values");
  const tip = box.querySelector<HTMLElement>(".chart-tip")!;
  let charts: Chart[] = [];
  let loading = false;
  let pointedMs: number | undefined;
  let highlighted: string | undefined;

  function create(figure: HTMLElement, data: Data): Chart {
    const chart = new Chart(figure, data);
    chart.box.addEventListener("pointermove", (event) => {
      point(chart.timeUnder(event));
      showTip(tip, chart, event);
    });
    chart.box.addEventListener("pointerleave", () => point(undefined));
    bindDrag(chart);
    return chart;
  }

  function point(ms: number | undefined): void {
    pointedMs = ms;
    tip.hidden = ms === undefined;
    for (const chart of charts) chart.point(ms);
  }

  /** Fades the lines of all nodes but the highlighted one. */
  function fade(): void {
    for (const path of box.querySelectorAll<SVGElement>("path[data-number]")) {
      path.classList.toggle("chart-faded", highlighted !== undefined && path.dataset.number !== highlighted);
    }
  }

  function draw(data: Data): void {
    if (charts.length === 0) charts = [...box.querySelectorAll("figure")].map((figure) => create(figure, data));
    for (const chart of charts) chart.draw(data);
    point(pointedMs);
    fade();
    const { isLarge } = charts[0]!;
    listMarks(box.querySelector(".chart-events")!, isLarge ? data.marks : data.marks.filter(isBand).slice(0, namedBands), data.toMs);
    box.querySelector(".chart-legend")!.replaceChildren(...legendOf(charts));
    if (values?.querySelector("table") === null) listValues();
  }

  // The table changes only when it is opened, so that rows don't move while they are read.
  function listValues(): void {
    if (values?.open && charts[0]) values.lastElementChild!.replaceChildren(tableOf(charts[0], values.dataset.time ?? ""));
  }

  async function refresh(): Promise<void> {
    if (document.hidden || loading) return;
    loading = true;
    const data = await load(box.dataset.chart ?? "");
    await released();
    loading = false;
    box.classList.toggle("charts-failed", !data);
    box.querySelector(".chart-note")!.textContent = data?.note ?? box.dataset.failed ?? "";
    if (data) draw(data);
  }

  function highlight({ target }: Event): void {
    highlighted = target instanceof Element ? target.closest<HTMLElement>(".node, .chart-legend li")?.dataset.number : undefined;
    fade();
  }

  document.addEventListener("pointerover", highlight);
  document.addEventListener("focusin", highlight);
  document.addEventListener("visibilitychange", () => void refresh());
  values?.addEventListener("toggle", listValues);
  setInterval(() => void refresh(), refreshMs);
  void refresh();
}

async function load(url: string): Promise<Data | undefined> {
  try {
    // The second header keeps an open page from extending the session.
    const answer = await fetch(url, { headers: { Accept: "application/json", "Nacre-By-Timer": "true" }, signal: AbortSignal.timeout(timeoutMs) });
    return answer.ok ? ((await answer.json()) as Data) : undefined;
  } catch {
    return undefined;
  }
}

/** A click opens the chart large. A drag opens the same page for the period that it crossed. */
function bindDrag(chart: Chart): void {
  let start: PointerEvent | undefined;
  const cancel = (): void => {
    start = undefined;
    chart.select(0, 0);
  };
  chart.box.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    start = event;
    chart.box.setPointerCapture(event.pointerId);
  });
  chart.box.addEventListener("pointermove", (event) => start && chart.select(chart.timeUnder(start), chart.timeUnder(event)));
  chart.box.addEventListener("pointercancel", cancel);
  chart.box.addEventListener("pointerup", (end) => {
    if (!start) return;
    const times = [chart.timeUnder(start), chart.timeUnder(end)];
    const isClick = Math.abs(end.clientX - start.clientX) < dragPixels;
    cancel();
    if (isClick) return chart.figure.querySelector("a")?.click();
    const query = new URLSearchParams(location.search);
    query.delete("range");
    query.set("from", String(Math.min(...times)));
    query.set("to", String(Math.max(...times)));
    location.search = String(query);
  });
}

/** Names the colors of the charts. A single node needs no legend. */
function legendOf(charts: Chart[]): HTMLElement[] {
  const chart = charts.find(({ showsNodes }) => showsNodes);
  if (!chart || chart.data.nodes.length < 2) return [];
  const items = chart.data.nodes.map(({ name, number }) => {
    const item = element("li", "", swatch(nodeColor(number)), name);
    item.dataset.number = String(number);
    return item;
  });
  return chart.showsTotal ? [...items, element("li", "", swatch("chart-total"), chart.figure.dataset.total ?? "")] : items;
}

function swatch(color: string): HTMLElement {
  return element("span", `dot ${color}`);
}

function describe<K extends "a" | "p">(tag: K, mark: Mark, nowMs: number): HTMLElementTagNameMap[K] {
  const times = new Set([mark.fromMs, mark.toMs].map((ms) => (ms === nowMs ? "…" : minuteTime.format(ms))));
  const className = `name chart-mark ${isBand(mark) ? "chart-band" : "chart-moment"}`;
  return element(tag, className, element("time", "", [...times].join("–")), " ", element("bdi", "", mark.text));
}

function listMarks(list: Element, marks: Mark[], nowMs: number): void {
  const items = marks.map((mark) => {
    const link = describe("a", mark, nowMs);
    link.href = root + mark.href.slice(1);
    return element("li", "", link);
  });
  const changed = items.map((item) => item.textContent).join("") !== list.textContent;
  if (changed && !list.contains(document.activeElement)) list.replaceChildren(...items);
}

/** Shows the value of each node and the events at the pointer: beside it in a large chart, else below or above the chart. */
function showTip(tip: HTMLElement, chart: Chart, pointer: PointerEvent): void {
  const { nodes, marks, fromMs, toMs } = chart.data;
  const ms = chart.timeUnder(pointer);
  const nearMs = (toMs - fromMs) / 50;
  const near = marks.filter((mark) => mark.fromMs - nearMs <= ms && ms <= mark.toMs + nearMs);
  const hasColors = chart.showsNodes && nodes.length > 1;
  const rows = nodes.map(({ name, number }, i) => {
    const value = format(chart.lines.nodes[i]?.[chart.indexAt(ms)], chart.unit);
    return element("p", "", hasColors ? swatch(nodeColor(number)) : "", name, element("b", "", value));
  });
  tip.replaceChildren(...rows, ...near.slice(0, 5).map((mark) => describe("p", mark, toMs)));
  const { top, right, bottom } = chart.box.getBoundingClientRect();
  const left = pointer.clientX + tip.offsetWidth + 12 < right ? pointer.clientX + 12 : pointer.clientX - tip.offsetWidth - 12;
  const outside = bottom + tip.offsetHeight < innerHeight ? bottom + 4 : chart.figure.getBoundingClientRect().top - tip.offsetHeight;
  tip.style.left = `${Math.max(chart.isLarge ? left : right - tip.offsetWidth, 0)}px`;
  tip.style.top = `${chart.isLarge ? top + 8 : outside}px`;
}

/** Returns the values of a chart, newest first. */
function tableOf(chart: Chart, timeLabel: string): HTMLElement {
  const heading = (scope: string, text: string): HTMLElement => Object.assign(element("th", "", text), { scope });
  const columns = chart.data.nodes.map((node, i) => ({ name: node.name, values: chart.lines.nodes[i] ?? [] }));
  if (columns.length > 1) columns.push({ name: chart.figure.dataset.total ?? "", values: chart.lines.values });
  const body = element("tbody");
  for (const at of chart.lines.values.keys()) {
    if (columns.every(({ values }) => values[at] === null)) continue;
    const cells = columns.map(({ values }) => element("td", "", format(values[at], chart.unit)));
    body.prepend(element("tr", "", heading("row", secondTime.format(chart.timeAt(at))), ...cells));
  }
  const head = element("tr", "", heading("col", timeLabel), ...columns.map(({ name }) => heading("col", name)));
  return element("table", "table num", element("thead", "", head), body);
}
