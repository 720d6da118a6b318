// Keeps what is typed on a request's page from being lost through a link.
import { isReturning, keep, take } from "./kept.ts";

/** A comment on a line that isn't saved. The name of its field says on which line, and after how many updates of the request. */
interface Unsent {
  name: string;
  label: string;
  text: string;
}

const isTyped = (field: Element) => field instanceof HTMLTextAreaElement && field.value.trim() !== "";
const typedAtLines = () => [...document.querySelectorAll<HTMLTextAreaElement>('textarea[name^="comment-"]')].filter(isTyped);

/** Binds the form with all actions on a request. */
export function bindRequest(form: HTMLFormElement): void {
  keepLineComments(form);
  let isIntended = false;
  document.addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a") : null;
    const opensHere = !event.ctrlKey && !event.metaKey && !event.shiftKey;
    isIntended = link !== null && opensHere;
    const canceled = link?.closest("#comment")?.querySelector("textarea");
    if (canceled && opensHere) canceled.value = "";
    // A link to the editor presses its button, which saves the comments first.
    const button = document.getElementById(link?.dataset.presses ?? "");
    if (!button || !opensHere || ![...form.elements].some(isTyped)) return;
    event.preventDefault();
    form.requestSubmit(button);
  });
  addEventListener("submit", ({ defaultPrevented }) => (isIntended = !defaultPrevented));
  // Comments are kept only as long as the tab.
  addEventListener("beforeunload", (event) => {
    if (!isIntended && [...form.elements].some(isTyped)) event.preventDefault();
  });
}

/** Restores the comments on lines on any page of the request. One whose line has no field there gets a field in the form. */
function keepLineComments(form: HTMLFormElement): void {
  const slot = `${form.dataset.keep} lines`;
  const left = take<{ comments: Unsent[]; sent: boolean }>(slot);
  const saved = [...document.querySelectorAll(".comment-text")].map((text) => text.textContent);
  const isUnsent = ({ text }: Unsent) => !left?.sent || (isReturning() && !saved.includes(text.trim()));
  for (const comment of left?.comments.filter(isUnsent) ?? []) {
    const field = form.elements.namedItem(comment.name) ?? addField(form, comment);
    if (field instanceof HTMLTextAreaElement && !isTyped(field)) field.value = comment.text;
  }
  let sent = false;
  form.addEventListener("submit", () => (sent = true));
  addEventListener("pageshow", () => (sent = false));
  addEventListener("pagehide", () => {
    const labelOf = (field: HTMLTextAreaElement) => (field.closest("#comment") ? form.dataset.lineLabel : field.labels[0]?.textContent);
    const comments = typedAtLines().map((field) => ({ name: field.name, label: labelOf(field) ?? "", text: field.value }));
    if (comments.length > 0) keep(slot, { comments, sent });
    else take(slot);
  });
}

/** Adds a field like that for the comment on the whole request, as the server does for a comment that it couldn't save. */
function addField(form: HTMLFormElement, { name, label }: Unsent): HTMLTextAreaElement {
  const general = form.querySelector<HTMLTextAreaElement>("#text")!;
  const field = Object.assign(document.createElement("textarea"), { id: name, name, rows: 2, dir: "auto", maxLength: general.maxLength });
  const box = Object.assign(document.createElement("div"), { className: "field" });
  box.append(Object.assign(document.createElement("label"), { htmlFor: name, textContent: label }), field);
  general.closest(".field")!.before(box);
  return field;
}
