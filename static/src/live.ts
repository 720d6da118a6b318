// Decides when htmx refreshes the parts of a page that show live data.
import { checkConnection, hideBanner, isConnected, showBanner } from "./connection.ts";
import { root, word } from "./page.ts";
import { isPressing } from "./steady.ts";

interface Detail {
  ctx: { sourceElement?: Element; response?: { raw: Response } };
  tasks?: { fragment: DocumentFragment }[];
}

/**
 * Reports whether a region must not be refreshed, because the user has selected rows or opened a confirmation
 * in it.
 */
function held(region: HTMLElement): boolean {
  return region.querySelector("input[name=row]:checked, details.sure[open]") !== null;
}

/** Takes back what the page says about health, until a refresh replaces it. */
function withdrawClaims(): void {
  document.documentElement.classList.add("outdated");
  for (const headline of document.querySelectorAll("#now h1, #notices h1")) {
    if (headline.textContent !== word("unknown")) headline.textContent = word("unknown");
  }
}

const last = new WeakMap<Element, number>();

/**
 * Refreshes regions every data-pace ms while the page is visible. If a response lacks the region, its content
 * stays.
 */
export function watchLive(): void {
  document.addEventListener("nacre:lost", withdrawClaims);
  document.addEventListener("nacre:back", () => document.documentElement.classList.remove("outdated"));
  document.addEventListener("htmx:before:request", (event) => {
    const region = event.target;
    if (!(region instanceof HTMLElement) || !region.dataset.pace) return;
    const now = performance.now();
    const early = now - (last.get(region) ?? 0) < Number(region.dataset.pace) - 50;
    const unseen = document.hidden || document.documentElement.classList.contains("of-other-user");
    if (unseen || early || held(region)) event.preventDefault();
    else last.set(region, now);
  });
  document.addEventListener("htmx:before:swap", (event) => {
    const { ctx, tasks } = (event as CustomEvent<Detail>).detail;
    const region = ctx.sourceElement;
    if (region instanceof HTMLElement && region.dataset.pace && held(region)) {
      event.preventDefault(); // the user has selected rows since the request was sent
      return;
    }
    if (isPressing() && region?.matches("[hx-trigger^=every]")) {
      event.preventDefault();
      last.delete(region); // ask again at its next turn
      return;
    }
    // An expanded row of the activity stays while the rest of the region is refreshed.
    const reading = region?.querySelector(".timeline:has(details[open])");
    if (reading) for (const task of tasks ?? []) task.fragment.querySelector(".timeline")?.replaceWith(reading.cloneNode(true));
    if (tasks?.some((task) => task.fragment.childNodes.length > 0)) {
      hideBanner("stale");
      document.documentElement.classList.remove("outdated");
      if (!isConnected()) void checkConnection();
      return;
    }
    event.preventDefault(); // an error, or the login page
    if (!ctx.response || !isConnected()) return;
    const { url, ok, status } = ctx.response.raw;
    if (status === 401 || new URL(url).pathname === `${root}console/login`) {
      void checkConnection();
    } else if (!ok) {
      showBanner("stale");
      withdrawClaims();
    }
  });
}
