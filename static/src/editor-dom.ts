// Helpers for the parts of the editor that scripts render.

export function element<K extends keyof HTMLElementTagNameMap>(tag: K, className: string, ...children: (Node | string)[]): HTMLElementTagNameMap[K] {
  const made = document.createElement(tag);
  made.className = className;
  made.append(...children);
  return made;
}

export function button(className: string, content: Node | string, run: () => void): HTMLButtonElement {
  const made = element("button", className, content);
  made.type = "button";
  made.addEventListener("click", run);
  return made;
}

/** Sets a text unless it is unchanged, because screen readers would repeat it. */
export function setText(of: Element | null, text = ""): void {
  if (of && of.textContent !== text) of.textContent = text;
}
