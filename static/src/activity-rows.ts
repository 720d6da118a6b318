// Applies a newly rendered activity to the one on the page, and touches only what differs.
import { keepFocus } from "./steady.ts";

const ownRows = ":scope > .timeline > ol > .timeline-row";

/** The HTML with which the server rendered an element. The user and scripts change the element itself. */
const rendered = new WeakMap<Element, string>();

function isSame(shown: Element, fresh: Element): boolean {
  return (rendered.get(shown) ?? shown.outerHTML) === fresh.outerHTML;
}

/** Makes the children of `shown` like those of `fresh`. Those that are the same stay where they are. */
export function patch(region: HTMLElement, fresh: HTMLElement): void {
  keepFocus(region);
  patchChildren(region, fresh);
  region.dispatchEvent(new Event("nacre:inserted", { bubbles: true }));
}

function patchChildren(shown: Element, fresh: Element): void {
  const keyOf = (e: Element) => e.getAttribute("data-row") ?? e.className;
  const old = new Map([...shown.children].map((e) => [keyOf(e), e]));
  const wanted = [...fresh.children].map((e) => {
    const before = old.get(keyOf(e));
    old.delete(keyOf(e));
    if (before && e.matches(".timeline, .timeline > ol")) {
      patchChildren(before, e);
      return before;
    }
    if (before && isSame(before, e)) return before;
    rendered.set(e, e.outerHTML);
    return e;
  });
  for (const e of Array.from(shown.children)) if (!wanted.includes(e)) e.remove();
  wanted.forEach((e, i) => shown.children[i] === e || shown.insertBefore(e, shown.children[i] ?? null));
}

/** Updates the outcomes of the rows that are shown. Nothing moves. */
export function patchOutcomes(region: HTMLElement, fresh: HTMLElement): void {
  keepFocus(region);
  const outcomeOf = (row?: Element) => row?.querySelector(".timeline-outcome");
  const rows = new Map([...fresh.querySelectorAll<HTMLElement>(ownRows)].map((row) => [row.dataset.row, row]));
  for (const row of region.querySelectorAll<HTMLElement>(ownRows)) {
    const [shown, now] = [outcomeOf(row), outcomeOf(rows.get(row.dataset.row))];
    if (!shown || !now || shown.isEqualNode(now)) continue;
    shown.replaceWith(now.cloneNode(true));
    rendered.set(row, ""); // its other parts may have changed, too
  }
}

/** Returns how many events of `fresh` aren't shown: "" for none, and a number with "+" if there may be more. */
export function countNew(region: HTMLElement, fresh: HTMLElement): string {
  const shown = [...region.querySelectorAll<HTMLElement>(ownRows)].map((row) => row.dataset);
  let count = 0;
  let reachesShown = false;
  for (const { dataset: row } of fresh.querySelectorAll<HTMLElement>(ownRows)) {
    const isWithin = (old: DOMStringMap) => old.burst === row.burst && Number(old.last) >= Number(row.first) && Number(old.first) <= Number(row.last);
    const known = shown.filter((old) => (row.burst ? isWithin(old) : false) || old.row === row.row);
    const counted = count;
    reachesShown ||= known.length > 0;
    count += Math.max(Number(row.count ?? 1) - known.reduce((sum, old) => sum + Number(old.count ?? 1), 0), 0);
    count += Math.max(Number(row.nested ?? 0) - known.reduce((sum, old) => sum + Number(old.nested ?? 0), 0), 0);
    const hasMovedUp = count > counted;
    if (known.includes(shown.at(-1)!) && !hasMovedUp) break; // older rows fill the page when others fold
  }
  if (count === 0) return "";
  return count.toLocaleString(document.documentElement.lang) + (!reachesShown && fresh.querySelector("[rel=next]") ? "+" : "");
}
