// The dashboard: the events, a band per node and the charts, as lanes on one time axis with one crosshair.
import { type Data, element, follow, format, indexAt, minuteTime, secondTime, shareOf, timeAt } from "./chart-data.ts";
import { drawEvents, drawHours, spanOf } from "./lanes-axis.ts";
import { Lane } from "./lanes-plot.ts";
import { watchWall } from "./lanes-wall.ts";
import { say } from "./page.ts";

/** Draws the lanes, and refreshes them while the page is visible. */
export function mountLanes(box: HTMLElement): void {
  const note = box.parentElement!.querySelector(".lanes-note")!;
  const hours = box.querySelector<HTMLElement>(".lane-hours .lane-track")!;
  const lanes = [...box.querySelectorAll("figure")].map((figure) => new Lane(figure));
  const wall = box.closest<HTMLElement>(".wall");
  const reportData = wall && watchWall(wall);
  let data: Data | undefined;
  let pointedMs: number | undefined;
  let isPinned = false;
  /** The ID of the node whose lines are shown alone. */
  let isolated: string | undefined;

  function drawCharts(): void {
    if (!data) return;
    const node = data.nodes.length > 1 ? data.nodes.findIndex(({ id }) => id === isolated) : -1;
    for (const lane of lanes) lane.draw(data, node);
    point(pointedMs);
  }

  function draw(): void {
    if (!data) return;
    box.style.setProperty("--step", `${(hours.clientWidth * data.stepMs) / (data.toMs - data.fromMs)}px`);
    drawHours(hours, data, box.dataset.now ?? "");
    drawEvents(box, data);
    for (const row of box.querySelectorAll<HTMLElement>(".node")) drawNode(row, data, lanes);
    drawCharts();
  }

  /** Moves the crosshair to the point that is nearest to a time or, without a time, removes it. */
  function point(ms: number | undefined): void {
    pointedMs = ms;
    if (ms === undefined) isPinned = false;
    box.classList.toggle("lanes-pointed", ms !== undefined);
    const at = data && ms !== undefined ? indexAt(data, ms) : undefined;
    const share = data && at !== undefined ? shareOf(data, timeAt(data, at)) : undefined;
    for (const tick of hours.querySelectorAll<HTMLElement>(".lane-tick")) {
      const distance = Math.abs(parseFloat(tick.style.left) / 100 - (share ?? Infinity)) * hours.clientWidth;
      tick.classList.toggle("lane-covered", distance < 1.6 * tick.offsetWidth + 8);
    }
    if (!data || at === undefined || share === undefined) return;
    box.style.setProperty("--at", `${100 * share}%`);
    box.classList.toggle("lanes-late", share > 0.8);
    hours.querySelector(".lane-value")!.textContent = secondTime.format(timeAt(data, at));
    for (const lane of lanes) lane.point(at);
  }

  function pointAt({ clientX }: MouseEvent): void {
    const { left, width } = hours.getBoundingClientRect();
    const share = (clientX - left) / width;
    point(data && share >= 0 && share <= 1 ? data.fromMs + share * (data.toMs - data.fromMs) : undefined);
  }

  function step(event: KeyboardEvent): void {
    const hasModifier = event.altKey || event.ctrlKey || event.metaKey;
    if (!data || hasModifier || (event.target as Element).closest(".node-more")) return;
    const last = indexAt(data, data.toMs);
    const at = pointedMs === undefined ? last : indexAt(data, pointedMs);
    const by = event.shiftKey ? 10 : 1;
    const to = { ArrowLeft: Math.max(at - by, 0), ArrowRight: Math.min(at + by, last) }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    point(timeAt(data, to));
    say([secondTime.format(timeAt(data, to)), ...lanes.map((lane) => lane.describe(to))].join(", "));
  }

  function isolate(target: EventTarget | null): void {
    const id = target instanceof Element ? target.closest<HTMLElement>(".node")?.dataset.node : undefined;
    if (id === isolated) return;
    isolated = id;
    drawCharts();
  }

  box.addEventListener("pointermove", (event) => isPinned || pointAt(event));
  box.addEventListener("pointerover", ({ target }) => isolate(target));
  box.addEventListener("pointerleave", () => {
    isolate(null);
    if (!isPinned) point(undefined);
  });
  box.addEventListener("click", (event) => {
    if (!(event.target as Element).closest("figure .lane-track, .lane-hours .lane-track")) return;
    isPinned = !isPinned;
    pointAt(event);
  });
  box.addEventListener("keydown", step);
  box.addEventListener("focusin", ({ target }) => isolate(target));
  box.addEventListener("focusout", () => {
    isolate(null);
    if (!isPinned) point(undefined);
  });
  document.addEventListener("keydown", ({ key }) => key === "Escape" && point(undefined));
  // A refresh of the rows can add a node, or replace a row.
  document.addEventListener("htmx:after:swap", () => {
    for (const row of box.querySelectorAll<HTMLElement>(".node:has(.lane-track:empty)")) if (data) drawNode(row, data, lanes);
  });
  // The labels of events are placed by their widths. Drawing inside the observer could resize what it observes.
  new ResizeObserver(() => requestAnimationFrame(draw)).observe(hours);
  void document.fonts.ready.then(draw);

  // Nobody touches a wall screen, so its refreshes keep the session from timing out.
  follow(box, box.dataset.lanes ?? "", wall !== null, (fresh) => {
    note.textContent = fresh ? `${fresh.coverage ? "* " : ""}${fresh.note}` : (box.dataset.failed ?? "");
    if (!fresh) return;
    data = fresh;
    reportData?.();
    draw();
  });
}

/** Draws the band in a node's row, and names the chart in which the node is hot. */
function drawNode(row: HTMLElement, data: Data, lanes: Lane[]): void {
  const node = data.nodes.findIndex(({ id }) => id === row.dataset.node);
  const parts = (data.nodes[node]?.band ?? []).map((part) => {
    const drawn = spanOf(data, part, "node-part");
    drawn.dataset.kind = part.kind;
    const name = row.closest(".lanes")!.getAttribute(`data-part-${part.kind}`);
    drawn.title = `${name} ${minuteTime.format(Math.max(part.fromMs, data.fromMs))}–${minuteTime.format(part.toMs)}`;
    return drawn;
  });
  row.querySelector(".lane-track")!.replaceChildren(...parts);
  const hot = lanes.flatMap(({ figure: { dataset } }) => {
    const now = data.series.find(({ name }) => name === dataset.name)?.hot.find((x) => x.node === node)?.now;
    return now == null ? [] : [[`${dataset.short} `, element("span", "nowrap", format(now, dataset.unit ?? ""))]];
  });
  row.querySelector(".node-hot")!.replaceChildren(...(hot[0] ?? []));
}
