// Says when a page has stopped following the server. Whatever refreshes a part of the page reports here.
import { isConnected, showLag } from "./connection.ts";
import { word } from "./page.ts";

/** The ms after which a refresh without an answer counts as failed. */
const longestWait = 10_000;

interface Part {
  updated: Date;
  /** When the unanswered refresh began, by performance.now(). */
  asked?: number;
  hasFailed?: boolean;
  /** Since when the user has kept the part, or some of its rows, from being refreshed. */
  paused?: Date;
}

const loaded = new Date();
const parts = new Map<Element, Part>();

function partOf(element: Element): Part {
  const part = parts.get(element) ?? { updated: loaded };
  parts.set(element, part);
  return part;
}

/** Notes that a refresh of an element has begun. The wait for an answer continues over further attempts. */
export function noteAsked(element: Element): void {
  partOf(element).asked ??= performance.now();
}

/** Notes that a refresh has ended. A discarded answer proves that the server works, but leaves the element as it was. */
export function noteAnswer(element: Element, result: "current" | "discarded" | "failed"): void {
  const part = partOf(element);
  part.asked = undefined;
  part.hasFailed = result === "failed";
  if (result === "current") part.updated = new Date();
  show();
}

/** Notes whether the user keeps an element from being refreshed. */
export function notePaused(element: Element, isPaused: boolean): void {
  const part = partOf(element);
  part.paused = isPaused ? (part.paused ?? part.updated) : undefined;
  show();
}

function isStale({ hasFailed, asked }: Part): boolean {
  return hasFailed === true || (asked !== undefined && performance.now() - asked > longestWait);
}

/** Shows the state of the part that is worst off. An outdated page takes back what it says about health. */
function show(): void {
  for (const element of parts.keys()) if (!element.isConnected) parts.delete(element);
  const stale = [...parts.values()].find(isStale);
  const paused = [...parts.values()].find((part) => part.paused)?.paused;
  showLag(stale ? { reason: "stale", since: stale.updated } : paused && { reason: "paused", since: paused });

  const isOutdated = stale !== undefined || !isConnected();
  document.documentElement.classList.toggle("outdated", isOutdated);
  if (!isOutdated) return;
  for (const headline of document.querySelectorAll("#now h1, #notices h1")) {
    if (headline.textContent !== word("unknown")) headline.textContent = word("unknown"); // until a refresh replaces it
  }
}

/** Starts to watch for refreshes that get no answer, and for a lost connection. */
export function watchFollowing(): void {
  document.addEventListener("nacre:lost", show);
  document.addEventListener("nacre:back", () => {
    // The lost connection explains what has failed so far.
    for (const part of parts.values()) Object.assign(part, { hasFailed: false, asked: undefined });
    show();
  });
  setInterval(show, 1_000);
}
