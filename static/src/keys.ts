// Keyboard shortcuts. They can be single letters, because they don't apply while the user types in a field.
// The key ? lists them.
import { isTyping } from "./page.ts";

/** Binds the shortcuts that work on every page. */
export function bindKeys(): void {
  const help = document.getElementById("keys");
  const mac = /Mac|iP(hone|ad)/.test(navigator.platform);
  if (mac) {
    for (const key of document.querySelectorAll("kbd")) key.textContent = (key.textContent ?? "").replace("Ctrl", "⌘");
  }
  document.getElementById("keys-open")?.addEventListener("click", () => open(help));
  let going = 0; // deadline for the second key of a G shortcut
  document.addEventListener("keydown", (event) => {
    if (event.defaultPrevented || event.isComposing) return;
    // On a Mac, Alt+N types a character, so it isn't a shortcut while the user types in a field.
    if (event.altKey && !event.ctrlKey && !event.metaKey && event.code === "KeyN" && !(mac && isTyping(event.target))) {
      const switcher = document.querySelector<HTMLDetailsElement>("details.switcher");
      if (!switcher) return;
      event.preventDefault();
      location.hash === "#menu" || switcher.checkVisibility({ visibilityProperty: true }) || (location.hash = "menu");
      switcher.open = !switcher.open;
      return;
    }
    const form = document.querySelector<HTMLFormElement>("form[data-submit-key]:not([hidden] *)");
    if (form && event.key === "Enter" && (event.ctrlKey || event.metaKey) && !event.altKey && !document.querySelector("dialog[open]")) {
      event.preventDefault();
      if (!event.repeat) form.requestSubmit(); // keys that are still held down from the editor must not publish
      return;
    }
    if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target) || document.querySelector("dialog[open]")) return;
    const key = event.key.toLowerCase();
    if (performance.now() < going) {
      going = 0;
      const link = document.querySelector<HTMLAnchorElement>(`a[data-go="${CSS.escape(key)}"]`);
      if (link) {
        event.preventDefault();
        link.click();
        return;
      }
    }
    switch (event.key) {
      case "?":
        open(help);
        break;
      case "g":
        going = performance.now() + 1_500;
        break;
      case "/":
        focus(document.querySelector<HTMLElement>("main input[type=search]") ?? document.getElementById("palette-open"));
        break;
      case "j":
      case "k":
        step(key === "j" ? 1 : -1);
        break;
      case "x":
      case "X":
        row()?.querySelector<HTMLInputElement>("input[name=row]")?.dispatchEvent(new MouseEvent("click", { bubbles: true, shiftKey: event.shiftKey }));
        break;
      case "Enter": {
        // If a link or button has the focus, Enter activates it instead of opening the row.
        if (event.target instanceof HTMLElement && event.target.closest("a, button, summary, input, [tabindex='0']")) return;
        const link = row()?.querySelector<HTMLAnchorElement>("th a, a");
        if (!link) return;
        link.click();
        break;
      }
      default: {
        const link = document.querySelector<HTMLElement>(`main [data-key="${CSS.escape(key)}"], main [data-verb="${CSS.escape(key)}"]`);
        if (!link) return;
        link.click();
      }
    }
    event.preventDefault();
  });
}

function open(dialog: HTMLElement | null): void {
  if (dialog instanceof HTMLDialogElement && !dialog.open) dialog.showModal();
}

function focus(element: HTMLElement | null): void {
  element?.focus();
  if (element instanceof HTMLInputElement) element.select();
}

function rows(): HTMLElement[] {
  return [...document.querySelectorAll<HTMLElement>("main .table tbody tr:not(.day)")];
}

function row(): HTMLElement | undefined {
  return document.querySelector<HTMLElement>("main .table tbody tr[data-here]") ?? document.activeElement?.closest<HTMLElement>("main .table tbody tr") ?? undefined;
}

/** Moves the current row (the target of shortcuts) up or down, and focuses it. */
function step(by: number): void {
  const all = rows();
  const here = row();
  const at = here ? all.indexOf(here) + by : by > 0 ? 0 : all.length - 1;
  const next = all[Math.min(Math.max(at, 0), all.length - 1)];
  if (!next) return;
  here?.removeAttribute("data-here");
  next.setAttribute("data-here", "");
  (next.querySelector<HTMLElement>("th a, a") ?? next).focus({ preventScroll: true });
  next.scrollIntoView({ block: "nearest" });
}
