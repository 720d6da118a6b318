// The charts of the cluster. They share one request, their time axis and their cursor.
import { type Data, element, format, type Mark, minuteTime, nodeNumber, secondTime } from "./chart-data.ts";
import { Chart } from "./chart-plot.ts";
import { root } from "./page.ts";

const refreshMs = 5_000;
const timeoutMs = 15_000;

/** Draws the charts of a section, and refreshes them while the page is visible. */
export function mountCharts(box: HTMLElement): void {
  // Earlier versions had these cards on this page.
  if (["#backup", "#support", "#encryption"].includes(location.hash)) return location.replace(`${root}console/settings/backup${location.hash}`);

  const note = box.querySelector(".chart-events p")!;
  const values = box.querySelector<HTMLDetailsElement>(".chart-values");
  let charts: Chart[] = [];
  let latest: Data | undefined;
  let loading = false;

  function draw(): void {
    const data = latest;
    if (!data) return;
    if (charts.length === 0) charts = [...box.querySelectorAll("figure")].map((figure) => createChart(box, figure, data));
    const colors = data.nodes.map((node) => colorOf(box, node.number));
    for (const chart of charts) chart.show(data, colors);
    listMarks(box.querySelector(".chart-events ul")!, data);
    box.querySelector(".chart-legend")?.replaceChildren(...data.nodes.map((node) => element("li", "", nodeNumber(node.number), node.name)));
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
    loading = false;
    box.classList.toggle("charts-failed", !data);
    note.textContent = data?.note ?? box.dataset.failed ?? "";
    latest = data ?? latest;
    draw();
  }

  let highlighted = -1;
  function highlight({ target }: Event): void {
    const badge = target instanceof Element ? target.closest(".node, .chart-legend li")?.querySelector<HTMLElement>(".node-number") : null;
    const number = Number(badge?.dataset.number ?? -1);
    if (number !== highlighted) for (const chart of charts) chart.highlight(number);
    highlighted = number;
  }

  document.addEventListener("pointerover", highlight);
  document.addEventListener("focusin", highlight);
  document.addEventListener("visibilitychange", () => void refresh());
  values?.addEventListener("toggle", listValues);
  new MutationObserver(draw).observe(document.documentElement, { attributeFilter: ["data-theme"] });
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);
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

function colorOf(box: HTMLElement, number: number): string {
  const badge = box.appendChild(nodeNumber(number));
  const color = getComputedStyle(badge).backgroundColor;
  badge.remove();
  return color;
}

function createChart(box: HTMLElement, figure: HTMLElement, data: Data): Chart {
  const tip = box.querySelector<HTMLElement>(".chart-tip")!;
  figure.querySelector(".chart")!.addEventListener("click", () => figure.querySelector("a")?.click()); // uPlot drops the click that ends a drag
  return new Chart(figure, data, (moved, at) => {
    if (at === null) tip.hidden = true;
    else if (figure.matches(":hover")) showTip(tip, moved, at);
  });
}

function describe<K extends "a" | "p">(tag: K, mark: Mark, nowMs: number): HTMLElementTagNameMap[K] {
  const times = new Set([mark.fromMs, mark.toMs].map((ms) => (ms === nowMs ? "…" : minuteTime.format(ms))));
  return element(tag, `chart-mark chart-${mark.kind}`, element("time", "", [...times].join("–")), " ", element("bdi", "", mark.text));
}

function listMarks(list: Element, { marks, toMs }: Data): void {
  const items = marks.map((mark) => {
    const link = describe("a", mark, toMs);
    link.href = root + mark.href.slice(1);
    return element("li", "", link);
  });
  const changed = items.map((item) => item.textContent).join("") !== list.textContent;
  if (changed && !list.contains(document.activeElement)) list.replaceChildren(...items);
}

/** Shows the value of each node and the events at the cursor: beside it in a large chart, else below or above the chart. */
function showTip(tip: HTMLElement, chart: Chart, at: number): void {
  const { nodes, marks, fromMs, toMs } = chart.data;
  const ms = chart.timeAt(at);
  const nearMs = (toMs - fromMs) / 50;
  const near = marks.filter((mark) => mark.fromMs - nearMs <= ms && ms <= mark.toMs + nearMs);
  tip.replaceChildren(
    ...nodes.map((node, i) => element("p", "", nodeNumber(node.number), node.name, element("b", "", format(chart.lines.nodes[i]?.[at], chart.unit)))),
    ...near.slice(0, 5).map((mark) => describe("p", mark, toMs)),
  );
  tip.hidden = false;
  const { top, right, bottom } = chart.figure.getBoundingClientRect();
  const cursor = chart.figure.querySelector(".chart-page .u-cursor-x")?.getBoundingClientRect();
  if (cursor) {
    const fits = cursor.left + tip.offsetWidth + 24 < right;
    tip.style.left = `${Math.max(fits ? cursor.left + 12 : cursor.left - tip.offsetWidth - 12, 0)}px`;
    tip.style.top = `${cursor.top}px`;
  } else {
    tip.style.left = `${Math.max(right - tip.offsetWidth - 8, 0)}px`;
    tip.style.top = `${bottom + tip.offsetHeight < innerHeight ? bottom : top - tip.offsetHeight}px`;
  }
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
  return element("table", "", element("thead", "", head), body);
}
