// Asks before the page is left while a form shows its bar of unsaved changes, for example through another form of the page.

export function guardUnsaved(): void {
  let isIntended = false;
  const isUnsaved = (within: ParentNode) => within.querySelector(".unsaved.has-changes") !== null;
  // These listeners run after all others, which may cancel the event.
  addEventListener("submit", ({ target, defaultPrevented }) => {
    isIntended = !defaultPrevented && target instanceof HTMLFormElement && isUnsaved(target);
  });
  addEventListener("click", ({ target }) => {
    isIntended = target instanceof Element && target.closest(".unsaved a") !== null; // Discard
  });
  addEventListener("beforeunload", (event) => {
    if (!isIntended && isUnsaved(document)) event.preventDefault();
  });
}
