// A form of settings with one button to save. A bar appears after an edit, names the changed settings and states the consequences.

/** Binds a form whose field "stored" has the stored values as a query string. Each setting is an element with data-setting. */
export function bindSettings(form: HTMLFormElement): void {
  const stored = new URLSearchParams(form.querySelector<HTMLInputElement>("[name=stored]")?.value);
  const bar = form.querySelector<HTMLElement>(".unsaved");
  const title = bar?.querySelector<HTMLElement>("[data-title]");
  if (!bar || !title) return;
  const update = () => {
    const typed = new FormData(form);
    const isChanged = ({ name }: HTMLInputElement) => (typed.get(name) ?? "") !== (stored.get(name) ?? "");
    const names: string[] = [];
    const consequences: string[] = [];
    for (const setting of form.querySelectorAll<HTMLElement>("[data-setting]")) {
      const changed = [...setting.querySelectorAll<HTMLInputElement>("[name]")].filter(isChanged);
      if (setting.classList.toggle("changed", changed.length > 0)) names.push(setting.dataset.setting ?? "");
      for (const field of changed) {
        if (field.type !== "radio" || field.checked) consequences.push(field.dataset.consequence ?? "");
      }
    }
    bar.classList.toggle("has-changes", names.length > 0);
    title.textContent = (title.dataset.title ?? "").replace("%s", () => names.join(", "));
    title.nextElementSibling?.replaceChildren(consequences.join(" ").trim());
  };
  form.addEventListener("input", update);
  update();
}
