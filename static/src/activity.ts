// Keeps the activity up to date. The server renders all rows from the stored history, which is the same on all nodes.
// Events of the WebSocket only trigger a refresh, so none can be missed.
import { countNew, patch, patchOutcomes } from "./activity-rows.ts";
import { clockOf, isChanged } from "./page.ts";
import { isPressing, released } from "./steady.ts";

/** The time between refreshes in ms: while events arrive, while their outcomes are likely to change, and otherwise. */
const pace = { busy: 1_000, recent: 2_000, quiet: 5_000 };
/** How long after an event its outcome is likely to change, and how long a refresh may take. In ms. */
const recent = 60_000;
const timeout = 10_000;
/** A page waits this many times as long as the server took, so that it never takes much of the server's time. */
const restFactor = 4;

type Answer = HTMLElement | "lost" | "ended";

/** Fetches the region with the rows. */
async function fetchRegion(url: string, signal: AbortSignal, byTimer = false): Promise<Answer> {
  const headers = { "Nacre-Part": "rows", ...(byTimer && { "Nacre-By-Timer": "1" }) };
  try {
    const answer = await fetch(url, { headers, signal });
    const part = document.createElement("template");
    part.innerHTML = await answer.text();
    const isRefused = answer.redirected || answer.status === 401 || answer.status === 403;
    return part.content.getElementById("activity") ?? (isRefused ? "ended" : "lost");
  } catch {
    return "lost";
  }
}

/** Calls `load` when the row around a link is expanded, until it has replaced the link. */
function whenExpanded(link: HTMLAnchorElement, load: () => Promise<void>): void {
  const row = link.closest("details")!;
  const attempt = () => void (row.open && link.isConnected && load());
  row.addEventListener("toggle", attempt);
  attempt();
}

/** Replaces a link with the differences that it leads to, when its row is expanded. */
export function loadDiff(link: HTMLAnchorElement): void {
  whenExpanded(link, async () => {
    const answer = await fetch(link.href).catch(() => undefined);
    if (!answer?.ok || answer.redirected) return; // the row still links to the revision
    const part = document.createElement("template");
    part.innerHTML = await answer.text();
    link.replaceWith(part.content);
  });
}

/** Shows the first changes of a burst when its row is expanded. The link stays if there are more. */
export function loadBurst(link: HTMLAnchorElement): void {
  const more = link.parentElement!;
  whenExpanded(link, async () => {
    if (more.querySelector(".timeline")) return;
    const region = await fetchRegion(link.href, AbortSignal.timeout(timeout));
    const rows = typeof region === "string" ? null : region.querySelector(".timeline");
    if (typeof region === "string" || !rows || more.querySelector(".timeline")) return;
    link.before(rows);
    if (!region.querySelector("[rel=next]")) link.remove();
    rows.dispatchEvent(new Event("nacre:inserted", { bubbles: true }));
  });
}

export function mountActivity(box: HTMLElement): void {
  const region = box.querySelector<HTMLElement>("#activity")!;
  if (!region.querySelector(".incident")) region.querySelector(".marked")?.scrollIntoView({ block: "nearest" });
  const form = box.querySelector<HTMLFormElement>("form.filters");
  if (form) filterWhileTyping(form, region);
  if (box.dataset.activity) follow(box, region);
}

/** Applies the filters when bindFilters says so. While they are invalid, the reason takes the place of the rows. */
function filterWhileTyping(form: HTMLFormElement, region: HTMLElement): void {
  const fields = [...form.querySelectorAll<HTMLInputElement | HTMLSelectElement>("[name=q], [name=kind]")];
  let asked: AbortController | undefined;
  const filtered = (href: string) => {
    const url = new URL(href);
    for (const name of ["before", "burst"]) url.searchParams.delete(name);
    for (const field of fields) {
      if (field.value) url.searchParams.set(field.name, field.value);
      else url.searchParams.delete(field.name);
    }
    return url.href;
  };
  let busy = false;
  const apply = async () => {
    const url = filtered(location.href);
    if (busy || url === location.href || form.querySelector(".periods:focus-within")) return; // a period has its own button
    const { signal } = (asked = new AbortController());
    busy = true; // the server would finish an aborted search, so there is only one at a time
    const fresh = await fetchRegion(url, signal);
    busy = false;
    if (signal.aborted) return;
    if (url !== filtered(location.href)) return apply();
    if (typeof fresh === "string") return;
    history.replaceState(history.state, "", url);
    patch(region, fresh);
    for (const link of document.querySelectorAll<HTMLAnchorElement>("a[data-keeps-filters]")) link.href = filtered(link.href);
  };
  form.addEventListener("go", () => void apply());
  form.addEventListener("submit", () => asked?.abort());
  if (fields.some(isChanged)) void apply(); // entered before this script had loaded
}

/** Reports whether the user reads or uses the rows, so that they must not move. */
function isInUse(region: HTMLElement): boolean {
  const selection = getSelection();
  const selected = selection !== null && !selection.isCollapsed && selection.containsNode(region, true);
  const hovered = matchMedia("(hover: hover)").matches && region.querySelector(".timeline:hover") !== null;
  return scrollY > 40 || selected || hovered || region.querySelector("details[open], :focus-visible") !== null;
}

/** Whether the WebSocket works. Many proxies don't pass it on. */
let isListening = false;

/** Calls `notify` for each message of the feed, and when it connects or closes. */
function listen(address: string, notify: () => void, failures = 0): void {
  const url = new URL(address, location.href);
  url.protocol = location.protocol === "https:" ? "wss:" : "ws:";
  const socket = new WebSocket(url);
  socket.addEventListener("message", (message) => {
    failures = 0;
    isListening = true;
    if (!(message.data as string).startsWith('{"type":"at"')) notify();
  });
  socket.addEventListener("close", () => {
    isListening = false;
    if (failures === 0) notify();
    setTimeout(() => listen(address, notify, failures + 1), Math.min(500 * 2 ** failures, 10_000) * (0.75 + Math.random() / 2));
  });
}

function follow(box: HTMLElement, region: HTMLElement): void {
  const state = box.querySelector<HTMLElement>("[data-state]")!;
  const button = box.querySelector<HTMLButtonElement>("[data-new]");
  const isWall = box.classList.contains("wall");
  let connection: "live" | "lost" | "ended" | undefined;
  /** The newest answer for the address `url`, until it is shown. */
  let waiting: { fresh: HTMLElement; url: string } | undefined;
  let updated = new Date();
  let lastEvent = -Infinity;
  let asked = -Infinity;
  let restUntil = 0;
  let busy = false;

  function show(): void {
    const held = !isWall && isInUse(region);
    if (waiting && waiting.url !== location.href) waiting = undefined;
    if (waiting && !held) {
      patch(region, waiting.fresh);
      waiting = undefined;
    }
    const count = waiting ? countNew(region, waiting.fresh) : "";
    if (button) {
      button.hidden = count === "";
      setText(button, button.dataset.new!.replace("%s", count));
    }
    if (!connection) return;
    const now = connection === "live" && held ? "paused" : connection;
    if (state.dataset.state !== now) state.dataset.state = now;
    setText(state, state.dataset[now]!.replace("%s", clockOf(updated)));
  }

  async function refresh(): Promise<void> {
    const now = performance.now();
    const isQuiet = isListening && now - lastEvent >= recent;
    const wait = lastEvent >= asked ? pace.busy : isQuiet ? pace.quiet : pace.recent;
    if (busy || document.hidden || now < asked + wait || now < restUntil) return;
    const url = location.href;
    busy = true;
    asked = now;
    // Nobody touches a wall screen, so its refreshes keep the session from timing out.
    const fresh = await fetchRegion(url, AbortSignal.timeout(timeout), !isWall);
    await released();
    busy = false;
    if (typeof fresh === "string") {
      connection = fresh;
    } else {
      connection = "live";
      updated = new Date();
      restUntil = performance.now() + Math.min(restFactor * (performance.now() - now), timeout);
      waiting = { fresh, url };
      patchOutcomes(region, fresh);
    }
    show();
  }

  button?.addEventListener("click", () => {
    for (const row of region.querySelectorAll<HTMLDetailsElement>("details[open]")) row.open = false;
    getSelection()?.removeAllRanges();
    scrollTo(0, 0);
    document.getElementById("content")?.focus({ preventScroll: true }); // the button disappears
    show();
  });
  listen(box.dataset.activity!, () => (lastEvent = performance.now()));
  setInterval(() => {
    if (!isPressing()) show();
    void refresh();
  }, 250);
}

function setText(element: HTMLElement, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}
