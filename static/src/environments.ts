// The keys of a promotion, and the table of keys by stage.
import { isReturning, keep, take } from "./kept.ts";

export function bindEnvironments(): void {
  document.addEventListener("input", ({ target }) => {
    if (!(target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement)) return;
    if (target.name.startsWith("value ")) selectChoice(target);
    if (target.name.startsWith("answer ")) overruleSection(target);
    if (target instanceof HTMLInputElement && target.dataset.checksAll) checkAll(target);
  });
  document.addEventListener("beforeinput", (event) => {
    const isOneLine = event.target instanceof Element && event.target.matches("[data-one-line]");
    if (isOneLine && event.inputType === "insertLineBreak") event.preventDefault();
  });
  const cells = document.querySelector<HTMLFormElement>("form[data-cells]");
  if (cells) bindCells(cells);
}

/** The name that the field had when the user began to edit it, and the new value of each edited cell, by its idOf. */
type Edits = Map<string, [string, string]>;

/** Identifies a cell by its file and key. The third part of its name stands for the value that it had. */
const idOf = (cell: HTMLTextAreaElement) => cell.name.replace(/^(\S+ \S+) \S+/, "$1");

/** Keeps the edits of all cells, also while a filter hides them or they are on another page, until they are sent or discarded. */
function bindCells(form: HTMLFormElement): void {
  const fields = new FormData(form);
  const name = JSON.stringify(["cells", fields.get("ns"), fields.get("group"), fields.get("dataId")]);
  const left = take<{ edits: [string, [string, string]][]; sent: boolean }>(name);
  const edits: Edits = new Map(left && (!left.sent || isReturning()) ? left.edits : []);
  let sent = false;

  const record = (cell: HTMLTextAreaElement) => {
    sent = false;
    if (cell.value === cell.defaultValue) edits.delete(idOf(cell));
    else edits.set(idOf(cell), [edits.get(idOf(cell))?.[0] ?? cell.name, cell.value]);
    cell.classList.toggle("edited", edits.has(idOf(cell)));
  };
  const count = () => {
    form.classList.toggle("has-edits", edits.size > 0);
    form.querySelector("[data-edit-count]")?.replaceChildren(String(edits.size));
    showConflicts(form, edits);
  };
  const show = () => {
    for (const cell of form.querySelectorAll("textarea")) {
      const value = edits.get(idOf(cell))?.[1] ?? cell.defaultValue;
      if (cell.value !== value) cell.value = value;
      record(cell);
    }
    count();
  };

  form.addEventListener("input", ({ target }) => {
    if (target instanceof HTMLTextAreaElement) record(target);
    count();
  });
  form.addEventListener("keydown", (event) => {
    const cell = event.target;
    if (!(cell instanceof HTMLTextAreaElement) || event.isComposing) return;
    if (event.key === "Enter" && !event.shiftKey) {
      event.preventDefault();
      form.requestSubmit();
    } else if (event.key === "Escape") {
      edits.delete(idOf(cell));
      show();
    }
  });
  form.addEventListener("reset", () => {
    edits.clear();
    show();
  });
  form.addEventListener("submit", () => (sent = true));
  form.addEventListener("formdata", ({ formData }) => {
    for (const cell of form.querySelectorAll("textarea")) if (edits.has(idOf(cell))) formData.delete(cell.name);
    for (const [field, value] of edits.values()) formData.set(field, value);
  });
  addEventListener("pagehide", () => keep(name, { edits: [...edits], sent }));
  document.addEventListener("htmx:after:swap", show);
  show();
}

/** Names the edited cells whose value someone else has changed meanwhile. */
function showConflicts(form: HTMLFormElement, edits: Edits): void {
  const notice = form.querySelector<HTMLElement>("[data-cell-conflicts]");
  if (!notice) return;
  const cells = [...form.querySelectorAll("textarea")].filter((cell) => (edits.get(idOf(cell))?.[0] ?? cell.name) !== cell.name);
  const text = cells.map((cell) => {
    const values = [cell.getAttribute("aria-label"), cell.defaultValue];
    return notice.dataset.cellConflicts?.replace(/%s/g, () => values.shift() ?? "");
  }).join(" ");
  notice.hidden = text === "";
  if (notice.textContent !== text) notice.textContent = text;
}

/** Includes the key whose value the user edits. */
function selectChoice(value: Element): void {
  const include = value.closest(".choice")?.querySelector<HTMLInputElement>("[type=radio]");
  if (include) include.checked = true;
}

/** Marks the keys of a new section that is skipped or kept as a whole. */
function overruleSection(answer: HTMLInputElement | HTMLTextAreaElement): void {
  const id = answer.closest<HTMLElement>(".whole")?.dataset.id;
  if (!id) return;
  for (const key of document.querySelectorAll(`[data-section="${id}"]`)) key.classList.toggle("overruled", ["skip", "keep"].includes(answer.value));
}

function checkAll(all: HTMLInputElement): void {
  for (const box of all.form?.querySelectorAll<HTMLInputElement>(`[type=checkbox][name=${all.dataset.checksAll}]`) ?? []) box.checked = all.checked;
}
