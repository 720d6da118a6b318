// Keeps refreshes from taking a control away from the user: it stays in place during a click, and keeps the focus.
import htmx from "htmx.org";

/** The ms after which a press no longer counts, because its end may have gone unnoticed. */
const longestPress = 3_000;
/** The ms after a release during which a touch screen may still send the click. */
const clickDelay = 100;

let pressedUntil = 0;

/** Reports whether a click is under way. Nothing may refresh then: even a region above the pointer can move the button. */
export function isPressing(): boolean {
  return performance.now() < pressedUntil;
}

/** Waits until no click is under way. */
export async function released(): Promise<void> {
  while (isPressing()) await new Promise((done) => setTimeout(done, clickDelay));
}

/** Identifies a control by what it does, so that it can be found in a new rendering. */
function purposeOf(control: Element): string {
  const form = control.closest("form");
  const sent = [...(form?.querySelectorAll<HTMLInputElement>("input[type=hidden]:not([name=csrf])") ?? [])].map((field) => field.value);
  const own = ["id", "href", "name", "formaction", "data-copy-text"].map((name) => control.getAttribute(name));
  const value = control.matches("button, [type=checkbox], [type=radio]") ? control.getAttribute("value") : null;
  return JSON.stringify([own, value, form?.getAttribute("action"), sent, control.parentElement?.closest("[id]")?.getAttribute("id")]);
}

/**
 * Must be called just before a region is changed. If the change replaces the focused control, or reuses it for another row, the
 * focus goes to the control that now has its purpose.
 */
export function keepFocus(region: Element): void {
  const control = document.activeElement;
  if (!(control instanceof HTMLElement) || !region.contains(control)) return;
  const purpose = purposeOf(control);
  queueMicrotask(() => {
    const focused = document.activeElement;
    if (focused === control ? purposeOf(control) === purpose : focused !== document.body) return;
    const twins = [...region.querySelectorAll<HTMLElement>(control.localName)].filter((other) => purposeOf(other) === purpose);
    const twin = twins.length === 1 ? twins[0] : twins.find((other) => other.textContent === control.textContent);
    twin?.focus({ preventScroll: true });
  });
}

/**
 * Removes the names of hidden fields that shadow a property of their form, until the running morph has ended. With a field named
 * "id", form.id is that field, so htmx would take the form for another one, and replace it at each refresh.
 */
function unshadow(...renderings: Element[]): void {
  for (const field of renderings.flatMap((part) => [...part.querySelectorAll<HTMLInputElement>("form input[type=hidden]")])) {
    if (!(field.name in HTMLFormElement.prototype)) continue;
    field.dataset.shadows = field.name;
    field.removeAttribute("name");
  }
  queueMicrotask(() => {
    for (const field of document.querySelectorAll<HTMLInputElement>("input[data-shadows]")) {
      field.name = field.dataset.shadows!;
      delete field.dataset.shadows;
    }
  });
}

/** Starts to watch for clicks, and prepares each morph of htmx. */
export function keepSteady(): void {
  const press = () => (pressedUntil = performance.now() + longestPress);
  const release = () => (pressedUntil = Math.min(pressedUntil, performance.now() + clickDelay));
  addEventListener("pointerdown", press, { capture: true });
  // The space key clicks a button when it is released.
  addEventListener("keydown", ({ key, target }) => {
    if (key === " " && target instanceof Element && target.matches("button, summary, [type=checkbox]")) press();
  }, { capture: true });
  for (const end of ["pointerup", "pointercancel", "contextmenu", "keyup"]) addEventListener(end, release, { capture: true });

  // A morph is synchronous, and begins with the root of its region.
  const morphing = new Set<Element>();
  htmx.registerExtension("steady", {
    htmx_before_morph_node(shown: Element, { newNode }: { newNode: Element }) {
      for (const region of morphing) if (region.contains(shown)) return;
      morphing.add(shown);
      queueMicrotask(() => morphing.delete(shown));
      keepFocus(shown);
      unshadow(shown, newNode);
    },
  });
}
