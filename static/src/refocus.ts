// Returns the keyboard focus to the control that was used, after its form has loaded the page again.

const slot = "nacre-refocus";

/** Binds elements with data-refocus, whose value selects the control. If it is empty, the control is the field that was edited last. */
export function bindRefocus(): void {
  let edited = "";
  document.addEventListener("input", ({ target }) => {
    if (target instanceof HTMLElement) edited = `[data-refocus] [name="${CSS.escape(target.getAttribute("name") ?? "")}"]`;
  });
  const remember = (used: EventTarget | null) => {
    const owner = used instanceof HTMLElement ? used.closest<HTMLElement>("[data-refocus]") : null;
    if (owner) withStorage((storage) => storage.setItem(slot, owner.dataset.refocus || edited));
  };
  document.addEventListener("submit", ({ target }) => remember(target), { capture: true });
  document.addEventListener("click", ({ target }) => target instanceof HTMLElement && remember(target.closest(".row-editor a")));
  withStorage((storage) => {
    const selector = storage.getItem(slot);
    storage.removeItem(slot);
    if (selector) restore(selector);
  });
}

function restore(selector: string): void {
  // A refused form leads to its error instead.
  const isRefused = document.getElementById(location.hash.slice(1)) ?? document.querySelector("details.sure[open]");
  if (isRefused || document.activeElement !== document.body) return;
  const control = document.querySelector<HTMLElement>(selector);
  const folded = control?.matches("summary") ? null : control?.closest("details:not([open])");
  (folded?.querySelector("summary") ?? control)?.focus();
}

function withStorage(use: (storage: Storage) => void): void {
  try {
    use(sessionStorage);
  } catch {
    // Without storage, the focus starts at the top of the page.
  }
}
