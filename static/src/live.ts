// Decides when htmx refreshes the parts of a page that show live data.
import { checkConnection, isConnected } from "./connection.ts";
import { noteAnswer, noteAsked, notePaused, watchFollowing } from "./following.ts";
import { root } from "./page.ts";
import { isPressing } from "./steady.ts";

interface Request {
  sourceElement?: Element;
  response?: { raw: Response };
}

interface Detail {
  ctx: Request;
  tasks?: { fragment: DocumentFragment }[];
}

const timed = "[hx-trigger^=every]";
/** An expanded row of the activity stays while the rest of its region is refreshed. */
const beingRead = ".timeline:has(details[open])";

/**
 * Reports whether a region must not be refreshed, because the user has selected rows or opened a confirmation
 * in it. Rows with data-follows keep their selection through a refresh.
 */
function held(region: Element): boolean {
  return region.matches("[data-pace]") && region.querySelector("input[name=row]:checked:not([data-follows]), details.sure[open]") !== null;
}

const last = new WeakMap<Element, number>();
/** The requests under way, with their result so far. A refresh has failed unless its answer has the expected content. */
const results = new WeakMap<Request, "current" | "discarded" | "failed">();

function beforeRequest(event: Event): void {
  const region = event.target;
  if (!(region instanceof HTMLElement)) return;
  if (region.dataset.pace) {
    notePaused(region, held(region) || region.querySelector(beingRead) !== null);
    const now = performance.now();
    const early = now - (last.get(region) ?? 0) < Number(region.dataset.pace) - 50;
    const unseen = document.hidden || document.documentElement.classList.contains("of-other-user");
    if (unseen || early || held(region)) return event.preventDefault();
    last.set(region, now);
  }
  if (region.matches(timed)) noteAsked(region);
  results.set((event as CustomEvent<Detail>).detail.ctx, region.matches(timed) ? "failed" : "discarded");
}

function beforeSwap(event: Event): void {
  const { ctx, tasks } = (event as CustomEvent<Detail>).detail;
  const region = ctx.sourceElement;
  if (!region) return;
  // The user may have selected rows, or begun a click, since the request was sent.
  if (held(region) || (isPressing() && region.matches(timed))) {
    event.preventDefault();
    results.set(ctx, "discarded");
    last.delete(region); // ask again at its next turn
    return;
  }
  const reading = region.querySelector(beingRead);
  if (reading) for (const task of tasks ?? []) task.fragment.querySelector(".timeline")?.replaceWith(reading.cloneNode(true));
  if (tasks?.some((task) => task.fragment.childNodes.length > 0)) {
    results.set(ctx, "current");
    if (!isConnected()) void checkConnection();
    return;
  }
  event.preventDefault(); // an error, or the login page
  if (!ctx.response) return;
  const { url, ok, status } = ctx.response.raw;
  if (!ok) results.set(ctx, "failed");
  if (status === 401 || new URL(url).pathname === `${root}console/login`) void checkConnection();
}

/** The control, such as a filter, whose own request has failed last. Nothing retries it, so any later success ends its failure. */
let failedControl: Element | undefined;

function afterRequest(event: Event): void {
  const { ctx } = (event as CustomEvent<Detail>).detail;
  const source = ctx.sourceElement;
  const result = ctx.response?.raw.status === 204 ? "current" : results.get(ctx); // 204 means that nothing has changed
  if (!result || !source || !ctx.response) return;
  if (result === "current" && failedControl) noteAnswer(failedControl, "discarded");
  if (result === "failed" && !source.matches(timed)) failedControl = source;
  noteAnswer(source, result);
}

/**
 * Refreshes regions every data-pace ms while the page is visible. If a response lacks the region, its content
 * stays, and the page says that it may be out of date.
 */
export function watchLive(): void {
  watchFollowing();
  document.addEventListener("htmx:before:request", beforeRequest);
  document.addEventListener("htmx:before:swap", beforeSwap);
  document.addEventListener("htmx:finally:request", afterRequest);
}
