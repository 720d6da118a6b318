// The panels beside the editor's text. They also work before the editor has loaded.

/** Opens and closes a panel with the buttons whose data-toggles is its ID. Only one panel is open at a time. */
export function bindPanel(panel: HTMLElement): void {
  const buttons = [...document.querySelectorAll<HTMLElement>(`[data-toggles="${panel.id}"]`)];
  let opener = buttons[0];
  const close = () => {
    setOpen(panel, false);
    opener?.focus();
  };
  for (const button of buttons) {
    button.addEventListener("click", () => {
      if (panel.hasAttribute("data-open")) return close();
      opener = button;
      for (const each of document.querySelectorAll<HTMLElement>(".edit-panel")) setOpen(each, each === panel);
      panel.querySelector<HTMLElement>("select, input, summary")?.focus();
    });
  }
  panel.addEventListener("keydown", (event) => event.key === "Escape" && close());
  // On a narrow screen, a panel covers the text, so it starts open only to show an error.
  const staysOpen = getComputedStyle(panel).position !== "absolute" || !!panel.querySelector(".wrong");
  setOpen(panel, panel.hasAttribute("data-open") && staysOpen);
}

function setOpen(panel: HTMLElement, isOpen: boolean): void {
  panel.toggleAttribute("data-open", isOpen);
  document.querySelector(`[aria-controls="${panel.id}"]`)?.setAttribute("aria-expanded", String(isOpen));
}
