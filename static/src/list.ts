// Lists. Filters apply while the user types, and the list of configurations restores its selection when the user
// returns to the page.
import { tick, ticked } from "./selection.ts";

/**
 * Applies a filter form while the user types. The event "go" makes htmx send the form. Letters that an input method
 * is still composing are ignored.
 */
export function bindFilters(form: HTMLFormElement): void {
  let timer = 0;
  const go = (delay: number) => {
    clearTimeout(timer);
    timer = setTimeout(() => form.dispatchEvent(new Event("go")), delay);
  };
  // Search immediately. If a search is still running, debounce, so that a held key can't queue many searches.
  form.addEventListener("input", (event) => {
    if (!(event instanceof InputEvent && event.isComposing)) go(form.classList.contains("htmx-request") ? 60 : 0);
  });
  form.addEventListener("compositionend", () => go(0));
  form.addEventListener("submit", () => clearTimeout(timer));
}

/** Keeps the selection of configurations across searches and navigation, and marks slow and invalid searches. */
export function bindSearch(form: HTMLFormElement): void {
  const list = () => document.querySelector<HTMLElement>(form.dataset.liveSearch ?? "");
  const input = form.querySelector<HTMLInputElement>("input[type=search]");

  // Mark searches that take longer than 0.25 s. A delayed CSS transition would repaint the list in every search.
  let slow = 0;
  form.addEventListener("htmx:before:request", () => (slow ||= setTimeout(() => form.classList.add("slow"), 250)));
  document.addEventListener("htmx:after:swap", () => {
    clearTimeout(slow);
    slow = 0;
    form.classList.remove("slow");
  });

  // When the list is updated, the same configurations stay selected.
  let kept = new Set<string>();
  let unfolded: (string | undefined)[] = [];
  document.addEventListener("htmx:before:swap", () => {
    kept = ticked(list());
    unfolded = [...(list()?.querySelectorAll(".matches details[open]") ?? [])].map((fold) => fold.closest("tr")?.id);
  });
  document.addEventListener("htmx:after:swap", () => {
    for (const id of unfolded) document.getElementById(id ?? "")?.querySelector(".matches details")?.setAttribute("open", "");
    tick(list(), kept);
    input?.setAttribute("aria-invalid", String((document.getElementById("q-error")?.textContent ?? "").trim() !== ""));
  });

  const before: unknown = history.state?.list;
  if (isMemory(before)) {
    tick(list(), new Set(before.ticked));
    const row = document.getElementById(before.row);
    row?.setAttribute("data-here", "");
    row?.querySelector<HTMLElement>("th a")?.focus({ preventScroll: true });
  }
  addEventListener("pagehide", () => {
    const row = document.activeElement?.closest("tr") ?? list()?.querySelector("tr[data-here]");
    const memory: Memory = { ticked: [...ticked(list())], row: row?.id ?? "" };
    history.replaceState({ ...history.state, list: memory }, "");
  });
}

interface Memory {
  ticked: string[];
  row: string;
}

function isMemory(state: unknown): state is Memory {
  return typeof state === "object" && state !== null && "ticked" in state && Array.isArray(state.ticked) && "row" in state && typeof state.row === "string";
}
