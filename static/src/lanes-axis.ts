// The dashboard's time axis, and the events on it.
import { type Data, element, type Mark, markText, minuteTime, type Period, secondTime, shareOf } from "./chart-data.ts";
import { root } from "./page.ts";

const second = 1000;
const minute = 60 * second;
const tickSteps = [10 * second, 30 * second, ...[1, 2, 5, 10, 15, 30, 60, 120, 180, 240, 360, 720].map((count) => count * minute)];
/** A narrow page lists this many labels, and sums up the other events in one more. */
const listedLabels = 4;

/** Returns an element that covers a period in a track. */
export function spanOf(data: Data, { fromMs, toMs }: Period, className: string): HTMLElement {
  const span = element("i", className);
  span.style.right = `${100 * (1 - shareOf(data, toMs))}%`;
  span.style.width = `${100 * (shareOf(data, toMs) - shareOf(data, fromMs))}%`;
  return span;
}

/** Labels the axis with round times, as many as fit. */
export function drawHours(track: HTMLElement, data: Data, now: string): void {
  const em = parseFloat(getComputedStyle(track).fontSize);
  const msPerEm = (em * (data.toMs - data.fromMs)) / track.clientWidth;
  const stepMs = tickSteps.find((ms) => ms >= 7.5 * msPerEm) ?? tickSteps.at(-1)!;
  const clock = stepMs < minute ? secondTime : minuteTime;
  const offsetMs = new Date(data.fromMs).getTimezoneOffset() * minute;
  const tick = (ms: number, text: string): HTMLElement => {
    const label = element("time", "lane-tick", text);
    label.style.left = `${100 * shareOf(data, ms)}%`;
    return label;
  };
  // Without captions beside it, the track begins at the edge of the page.
  const firstMs = data.fromMs + (track.offsetLeft < em ? 2.2 * msPerEm : 0);
  const ticks: HTMLElement[] = [];
  for (let ms = Math.ceil((firstMs - offsetMs) / stepMs) * stepMs + offsetMs; ms < data.toMs - 5.5 * msPerEm; ms += stepMs) {
    ticks.push(tick(ms, clock.format(ms)));
  }
  track.replaceChildren(element("b", "lane-value"), ...ticks, tick(data.toMs, data.live ? now : clock.format(data.toMs)));
}

/** Events that share a label. The first is the most important. */
interface Label {
  marks: Mark[];
  /** Whether it only counts its events, because their own labels collided. */
  isCount: boolean;
}

/** A label at the position x of its event. Its first line has this width, and stands before or after x. */
interface Placed extends Label {
  x: number;
  width: number;
  isBefore: boolean;
}

/** Shades the events across all lanes, and labels them. Without events, their lane is hidden. */
export function drawEvents(box: HTMLElement, data: Data): void {
  const labels = group(data.marks);
  // The moments that share a label also share a line.
  const moments = labels.map(({ marks }) => marks[0]!).filter(({ fromMs, toMs }) => fromMs === toMs);
  const shades = [
    ...moments.map((mark) => spanOf(data, mark, "lane-moment")),
    ...union(data.marks.filter(({ fromMs, toMs, open }) => !open && toMs > fromMs)).map((period) => spanOf(data, period, "lane-ended")),
    ...union(data.marks.filter(({ open }) => open)).map((period) => spanOf(data, period, "lane-open")),
  ];
  box.querySelector(".lane-backdrop .lane-track")!.replaceChildren(...shades);
  const lane = box.querySelector<HTMLElement>(".lane-events")!;
  const track = lane.querySelector<HTMLElement>(".lane-track")!;
  lane.hidden = data.marks.length === 0;
  const many = box.dataset.manyEvents ?? "";

  const probe = track.appendChild(element("a"));
  const widths = new Map<string, number>();
  const measure = (label: Label): number => {
    const title = titleOf(label, many);
    if (!widths.has(title)) {
      probe.replaceChildren(firstLine(label, many));
      widths.set(title, probe.offsetWidth + 1);
    }
    return widths.get(title)!;
  };
  const first = lane.querySelector("h2")!.offsetWidth - track.offsetLeft; // a label may reach into the room beside the heading
  const isList = getComputedStyle(probe).position === "static";
  const placed = isList ? listed(labels) : place(labels, data, first, track.clientWidth, measure);
  probe.remove();

  // The links are reused, so that one of them can keep the focus.
  while (track.children.length > placed.length) track.lastElementChild!.remove();
  let limit = track.clientWidth;
  for (const _ of placed.slice(track.children.length)) track.append(element("a"));
  for (const [i, label] of [...placed.entries()].reverse()) {
    const link = track.children[i] as HTMLAnchorElement;
    const start = endOf(placed[i - 1]) ?? first;
    link.className = `name${label.isBefore ? " lane-before" : ""}${label.marks[0]!.open ? " failure" : ""}`;
    link.href = root + label.marks[0]!.href.slice(1);
    link.title = byTime(label.marks).map((mark) => `${secondTime.format(mark.fromMs)} ${markText(mark)}`).join("\n");
    link.replaceChildren(firstLine(label, many), element("bdi", "lane-detail", detailOf(label)));
    link.style.setProperty("--x", `${label.x}px`);
    link.style.setProperty("--room", `${Math.max(label.isBefore ? label.x - start : limit - label.x, label.width)}px`);
    limit = label.x - (label.isBefore ? link.offsetWidth : 0);
  }
}

function byTime(marks: Mark[]): Mark[] {
  return [...marks].sort((a, b) => a.fromMs - b.fromMs);
}

/** Returns the periods in which any of the events lasted, so that overlapping shades don't add up. */
function union(marks: Mark[]): Period[] {
  const periods: Period[] = [];
  for (const { fromMs, toMs } of byTime(marks)) {
    const last = periods.at(-1);
    if (last && fromMs <= last.toMs) last.toMs = Math.max(last.toMs, toMs);
    else periods.push({ fromMs, toMs });
  }
  return periods;
}

function isNear(a: Mark, b: Mark): boolean {
  return Math.abs(a.fromMs - b.fromMs) <= minute;
}

/** Gives each event, from the most important one down, a label that it shares with the events within a minute of it. */
function group(marks: Mark[]): Label[] {
  const labels: Label[] = [];
  for (const mark of marks) {
    const near = labels.find((label) => isNear(label.marks[0]!, mark));
    if (near) near.marks.push(mark);
    else labels.push({ marks: [mark], isCount: false });
  }
  return labels;
}

/** Returns the most important labels in the order of time, and then one for all others. */
function listed(labels: Label[]): Placed[] {
  const count = labels.length > listedLabels + 1 ? listedLabels : labels.length;
  const shown = labels.slice(0, count).sort((a, b) => a.marks[0]!.fromMs - b.marks[0]!.fromMs);
  if (count < labels.length) shown.push({ marks: labels.slice(count).flatMap(({ marks }) => marks), isCount: true });
  return shown.map((label) => ({ ...label, x: 0, width: 0, isBefore: false }));
}

/** Returns where the first line of a label ends. */
function endOf(label?: Placed): number | undefined {
  return label && label.x + (label.isBefore ? 0 : label.width);
}

/**
 * Puts each label after its event or, if there is no room, before it. Labels that collide even then are joined, and
 * only count their events, unless one is an open failure. All stay between the positions `first` and `room`.
 */
function place(labels: Label[], data: Data, first: number, room: number, measure: (label: Label) => number): Placed[] {
  const waiting = [...labels].sort((a, b) => b.marks[0]!.fromMs - a.marks[0]!.fromMs);
  const placed: Placed[] = [];
  for (let label = waiting.pop(); label; label = waiting.pop()) {
    const previous = placed.at(-1);
    const start = endOf(previous) ?? first;
    const x = room * shareOf(data, label.marks[0]!.fromMs);
    const width = measure(label);
    const fitsBefore = x - width >= start;
    const fitsAfter = x >= start && x + width <= room;
    if (fitsBefore || fitsAfter || !previous) {
      placed.push({ ...label, x, width, isBefore: fitsBefore });
      continue;
    }
    const joined = new Set([...placed.pop()!.marks, ...label.marks]);
    const marks = data.marks.filter((mark) => joined.has(mark));
    waiting.push({ marks, isCount: !marks[0]!.open });
  }
  let limit = room;
  for (const label of [...placed].reverse()) {
    label.isBefore &&= label.x + label.width > limit;
    limit = label.x - (label.isBefore ? label.width : 0);
  }
  return placed;
}

function titleOf({ marks, isCount }: Label, many: string): string {
  return isCount ? many.replace("%s", String(marks.length)) : marks[0]!.text;
}

function firstLine(label: Label, many: string): HTMLElement {
  const time = element("time", "", minuteTime.format(label.marks[0]!.fromMs));
  return element("span", "", time, " ", element("bdi", "lane-title", titleOf(label, many)), " ");
}

/** Returns what the first line of a label leaves out. Of the elections within its minute, only the last one is named. */
function detailOf({ marks, isCount }: Label): string {
  const near = byTime(marks.filter((mark) => isNear(marks[0]!, mark)));
  const elected = near.filter(({ kind }) => kind === "election").at(-1);
  const named = near.filter((mark) => mark !== marks[0] && (mark.kind !== "election" || mark === elected));
  const distant = marks.filter((mark) => !near.includes(mark)).map((mark) => `${minuteTime.format(mark.fromMs)} ${markText(mark)}`);
  return [isCount ? markText(marks[0]!) : marks[0]!.detail, ...named.map(markText), ...distant].filter(Boolean).join(" · ");
}
