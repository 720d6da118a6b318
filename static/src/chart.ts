// The page of one large chart: its legend, its events, its table and its zoom.
import { type Data, element, follow, format, type Mark, markText, minuteTime, nodeColor, secondTime } from "./chart-data.ts";
import { Chart } from "./chart-plot.ts";
import { root } from "./page.ts";

/** A shorter movement is a click. */
const dragPixels = 8;

/** Draws the chart of a section, and refreshes it while the page is visible. */
export function mountChart(box: HTMLElement): void {
  const values = box.querySelector<HTMLDetailsElement>(".chart-values")!;
  const tip = box.querySelector<HTMLElement>(".chart-tip")!;
  let chart: Chart | undefined;
  let pointedMs: number | undefined;
  let highlighted: string | undefined;

  function create(data: Data): Chart {
    const made = new Chart(box.querySelector("figure")!, data);
    made.box.addEventListener("pointermove", (event) => {
      point(made.timeUnder(event));
      showTip(tip, made, event);
    });
    made.box.addEventListener("pointerleave", () => point(undefined));
    bindDrag(made);
    return made;
  }

  function point(ms: number | undefined): void {
    pointedMs = ms;
    tip.hidden = ms === undefined;
    chart?.point(ms);
  }

  /** Fades the lines of all nodes but the highlighted one. */
  function fade(): void {
    for (const path of box.querySelectorAll<SVGElement>("path[data-number]")) {
      path.classList.toggle("chart-faded", highlighted !== undefined && path.dataset.number !== highlighted);
    }
  }

  function draw(data: Data): void {
    chart ??= create(data);
    chart.draw(data);
    point(pointedMs);
    fade();
    listMarks(box.querySelector(".chart-events")!, data.marks);
    box.querySelector(".chart-legend")!.replaceChildren(...legendOf(chart));
    if (values.querySelector("table") === null) listValues();
  }

  // The table changes only when it is opened, so that rows don't move while they are read.
  function listValues(): void {
    if (values.open && chart) values.lastElementChild!.replaceChildren(tableOf(chart, values.dataset.time ?? ""));
  }

  document.addEventListener("pointerover", ({ target }) => {
    highlighted = target instanceof Element ? target.closest<HTMLElement>(".chart-legend li")?.dataset.number : undefined;
    fade();
  });
  values.addEventListener("toggle", listValues);
  follow(box, box.dataset.chart ?? "", false, (data) => {
    box.querySelector(".chart-note")!.textContent = data?.note ?? box.dataset.failed ?? "";
    if (data) draw(data);
  });
}

/** A drag opens the same page for the period that it crossed. */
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
    if (isClick) return;
    const query = new URLSearchParams(location.search);
    query.delete("range");
    query.set("from", String(Math.min(...times)));
    query.set("to", String(Math.max(...times)));
    location.search = String(query);
  });
}

/** Names the colors of the chart. A single node needs no legend. */
function legendOf(chart: Chart): HTMLElement[] {
  if (!chart.showsNodes || chart.data.nodes.length < 2) return [];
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

function describe<K extends "a" | "p">(tag: K, mark: Mark): HTMLElementTagNameMap[K] {
  const times = new Set([minuteTime.format(mark.fromMs), mark.open ? "…" : minuteTime.format(mark.toMs)]);
  const className = `name chart-mark ${mark.toMs > mark.fromMs ? "chart-band" : "chart-moment"} ${mark.open ? "chart-open" : ""}`;
  return element(tag, className, element("time", "", [...times].join("–")), " ", element("bdi", "", markText(mark)));
}

function listMarks(list: Element, marks: Mark[]): void {
  const items = marks.map((mark) => {
    const link = describe("a", mark);
    link.href = root + mark.href.slice(1);
    return element("li", "", link);
  });
  const changed = items.map((item) => item.textContent).join("") !== list.textContent;
  if (changed && !list.contains(document.activeElement)) list.replaceChildren(...items);
}

/** Shows the value of each node and the events beside the pointer. */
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
  tip.replaceChildren(...rows, ...near.slice(0, 5).map((mark) => describe("p", mark)));
  const { top, right } = chart.box.getBoundingClientRect();
  const left = pointer.clientX + tip.offsetWidth + 12 < right ? pointer.clientX + 12 : pointer.clientX - tip.offsetWidth - 12;
  tip.style.left = `${Math.max(left, 0)}px`;
  tip.style.top = `${top + 8}px`;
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
