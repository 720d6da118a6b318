// Keeps what is typed on a request's page from being lost through a link.

/** Binds the form with all actions on a request. */
export function bindRequest(form: HTMLFormElement): void {
  const isTyped = (field: Element) => field instanceof HTMLTextAreaElement && field.value.trim() !== "";
  let isIntended = false;
  document.addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a") : null;
    isIntended = link?.closest("#comment") != null; // Cancel
    // A link to the editor presses its button, which saves the comments first.
    const button = document.getElementById(link?.dataset.presses ?? "");
    const opensHere = !event.ctrlKey && !event.metaKey && !event.shiftKey;
    if (!button || !opensHere || ![...form.elements].some(isTyped)) return;
    event.preventDefault();
    form.requestSubmit(button);
  });
  addEventListener("submit", ({ target, defaultPrevented }) => (isIntended = target === form && !defaultPrevented));
  // The comment on the whole request is restored on the request's next page, but that page may lack the line.
  addEventListener("beforeunload", (event) => {
    const atLine = document.querySelector("#comment textarea");
    if (!isIntended && atLine && isTyped(atLine)) event.preventDefault();
  });
}
