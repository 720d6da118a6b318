// The live feed. The server renders all rows: the first ones in the page, later ones over a WebSocket.
import { isTyping, serverNow } from "./page.ts";

interface Message {
  type: "hello" | "rows" | "gap" | "at" | "held";
  epoch?: number;
  last?: number;
  rows?: string;
  next?: number;
  missed?: number;
  count?: number;
  more?: boolean;
}

type Phrase =
  | "group" | "gap" | "restarted" | "older" | "new" | "newMany"
  | "live" | "paused" | "connecting" | "lost" | "ended" | "pause" | "resume";

/**
 * The maximum number of rows on the page, and of new events per second. Further events in that second are
 * grouped.
 */
const mostRows = 1_000;
const mostPerSecond = 20;
/** The maximum number of events that the server sends at once. */
const batch = 200;
/** The close code of the WebSocket if the session has ended. */
const ended = 4001;

const number = new Intl.NumberFormat("en");
/**
 * Fills in the placeholders of a text. For plural pairs, as in "%s event{|s}", the first form is used if the first
 * value is 1.
 */
const fill = (text: string, ...values: string[]) =>
  values.reduce((t, value) => t.replace("%s", () => value), text.replace(/\{([^{|}]*)\|([^{|}]*)\}/g, values[0] === "1" ? "$1" : "$2"));

/** Keeps the feed in box up to date until box is removed from the page. */
export function mountFeed(box: HTMLElement): void {
  if (!box.dataset.feed) return; // the filter is invalid
  const words = JSON.parse(box.dataset.phrases ?? "") as Record<Phrase, string>;
  const rows = box.querySelector<HTMLElement>("[data-rows]")!;
  const state = box.querySelector<HTMLElement>("[data-state]")!;
  const pill = box.querySelector<HTMLButtonElement>("[data-new]")!;
  const pause = box.querySelector<HTMLButtonElement>("[data-pause]")!;
  const empty = box.querySelector<HTMLElement>("[data-empty]")!;
  const over = new AbortController();
  let next = box.dataset.next!;
  let epoch = 0;
  let restarted = false;
  let socket: WebSocket | undefined;
  let paused = false;
  // Whether the next events are older ones that the page has missed. These are not grouped.
  let behind = true;
  let failures = 0;
  let timer = 0;
  let second = 0;
  let added = 0;
  const groups = new Map<string, HTMLElement>();

  function connect(): void {
    clearTimeout(timer);
    if (socket || paused || document.hidden || over.signal.aborted) return;
    show(words.connecting);
    const url = new URL(`${box.dataset.feed}?${box.dataset.filter}`, location.href);
    url.protocol = location.protocol === "https:" ? "wss:" : "ws:";
    url.searchParams.set("since", next);
    const mine = new WebSocket(url);
    socket = mine;
    mine.addEventListener("message", (message) => take(JSON.parse(message.data as string) as Message));
    mine.addEventListener("close", (close) => {
      if (socket !== mine) return;
      socket = undefined;
      if (close.code === ended) return show(words.ended, "bad");
      if (!paused) show(words.lost, "bad");
      timer = setTimeout(connect, Math.min(500 * 2 ** failures++, 10_000) * (0.75 + Math.random() / 2));
    });
  }

  function leave(): void {
    const mine = socket;
    socket = undefined;
    clearTimeout(timer);
    mine?.close();
  }

  function take(m: Message): void {
    if (m.type === "hello") {
      failures = 0;
      restarted = epoch !== 0 && m.epoch !== epoch;
      epoch = m.epoch ?? 0;
      behind = (m.last ?? 0) > (m.next ?? 0);
      hold();
    } else if (m.type === "held") {
      behind = true;
      pill.textContent = fill(m.more ? words.newMany : words.new, number.format(m.count ?? 0));
      pill.hidden = !paused;
    } else if (m.type === "gap") {
      add([line("feed-note", restarted ? words.restarted : fill(words.gap, number.format(m.missed ?? 0)))]);
    } else if (m.rows) {
      const list = parse(m.rows);
      add(list.filter(isAdded));
      behind &&= list.length === batch;
    }
    if (m.next !== undefined) next = String(m.next);
  }

  /**
   * Tells the server whether to hold back events. They are held back while the feed is paused or the page is
   * hidden, so that the page doesn't grow in the background.
   */
  function hold(): void {
    const held = paused || document.hidden;
    if (!held) pill.hidden = true;
    if (paused) show(words.paused, "wait");
    else if (!socket) connect();
    else if (socket.readyState === WebSocket.OPEN) show(words.live, "good");
    if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify({ type: held ? "pause" : "resume" }));
  }

  function show(text: string, tone = ""): void {
    if (state.textContent !== text) state.textContent = text;
    state.dataset.tone = tone;
  }

  function add(list: HTMLElement[]): void {
    rows.prepend(...list.reverse());
    empty.hidden ||= rows.childElementCount > 0;
    if (rows.childElementCount <= mostRows) return;
    while (rows.childElementCount >= mostRows) rows.lastElementChild?.remove();
    rows.append(line("feed-note", words.older));
  }

  /**
   * Reports whether to add a row to the page. If events arrive too fast, they are grouped by kind: only the first
   * row of each kind is added, with a count.
   */
  function isAdded(row: HTMLElement): boolean {
    const now = performance.now();
    if (behind) return true;
    if (now - second > 1_000) {
      second = now;
      added = 0;
      groups.clear();
    }
    if (++added <= mostPerSecond) return true;
    const { kind = "", name = "", seq = "" } = row.dataset;
    const known = groups.get(kind);
    const group = known ?? row;
    groups.set(kind, group);
    const count = Number(group.dataset.count ?? "0") + 1;
    group.dataset.count = String(count);
    group.dataset.last = seq;
    group.querySelector("p")!.textContent = fill(words.group, number.format(count), name);
    group.querySelector(".feed-details")?.remove();
    return !known;
  }

  localize(rows);
  pause.addEventListener("click", () => {
    paused = !paused;
    pause.textContent = paused ? words.resume : words.pause;
    pause.setAttribute("aria-pressed", String(paused));
    hold();
  });
  pill.addEventListener("click", () => {
    pause.click();
    pause.focus();
  });
  box.querySelector("[data-clear]")?.addEventListener("click", () => rows.replaceChildren());
  const on = { signal: over.signal };
  document.addEventListener("visibilitychange", hold, on);
  document.addEventListener("nacre:back", connect, on);
  addEventListener("pagehide", leave, on);
  addEventListener("pageshow", connect, on);
  document.addEventListener("htmx:after:swap", () => {
    if (box.isConnected) return;
    over.abort();
    leave();
  }, on);
  // Each letter typed into the filter replaces the feed, so wait for a pause before connecting.
  show(words.connecting);
  timer = setTimeout(connect, isTyping(document.activeElement) ? 200 : 0);
}

const twoDigits = (n: number) => String(n).padStart(2, "0");

/** Formats a time in the local time zone. The date is included if the time is more than 12 hours ago. */
function clock(at: Date): string {
  const time = [at.getHours(), at.getMinutes(), at.getSeconds()].map(twoDigits).join(":");
  if (serverNow() - at.getTime() < 12 * 3600_000) return time;
  return `${twoDigits(at.getMonth() + 1)}-${twoDigits(at.getDate())} ${time}`;
}

function line(name: string, text: string): HTMLElement {
  const item = document.createElement("li");
  item.className = name;
  item.textContent = text;
  return item;
}

/** Parses server-rendered HTML into rows. */
function parse(html: string): HTMLElement[] {
  const template = document.createElement("template");
  template.innerHTML = html;
  localize(template.content);
  return [...template.content.querySelectorAll<HTMLElement>("li")];
}

/** Shows the times of rows in the local time zone. */
function localize(rows: ParentNode): void {
  for (const time of rows.querySelectorAll("time")) {
    time.textContent = clock(new Date(time.dateTime));
  }
}
