// Keeps what the server has no draft of: the text of a canary or a request, or whatever was typed while the server was absent.
import type { EditorView } from "@codemirror/view";
import { isConnected } from "./connection.ts";
import type { Drafts } from "./editor-draft.ts";
import { type Fields, here, isReturning, keep, readFields, take, writeFields } from "./kept.ts";

interface Unsaved {
  text: string;
  fields: Fields;
  /** The revision that the text is based on, and the version of the draft that it continues. */
  base: string;
  draft: string;
  /** How often the request that the text edits had been updated. */
  updates: string;
  /** Whether the form was sent, and whether saving the draft had failed. */
  sent: boolean;
  failed: boolean;
}

/** Restores the unsaved state of this page, and stores it when the page is left. */
export function keepUnsaved(form: HTMLFormElement, box: HTMLElement, view: EditorView, drafts: Drafts, signal: AbortSignal): void {
  const field = (name: string) => form.querySelector<HTMLInputElement>(`input[name=${name}]`) ?? { value: "" };
  const base = field("base");
  const draft = field("draft");
  const updates = field("updates");
  addEventListener("pagehide", () => {
    if (!drafts.unsaved) return;
    const state: Unsaved = {
      text: view.state.doc.toString(), fields: readFields(form), base: base.value, draft: draft.value, updates: updates.value,
      sent: drafts.leaving, failed: drafts.failing || !isConnected(),
    };
    keep(form.dataset.address ?? here(), state); // while the review is shown, the page has its address
  }, { signal });

  const left = take<Unsaved>(here());
  if (!left || view.state.readOnly) return;
  const neverArrived = left.failed && !left.sent;
  const serverIsNewer = left.sent && box.dataset.draft && (left.draft !== draft.value || left.base !== base.value);
  if (serverIsNewer || !(isReturning() || "resumes" in box.dataset || neverArrived)) return;
  const loaded = JSON.stringify(readFields(form));
  writeFields(form, left.fields);
  if (left.text === view.state.doc.toString() && loaded === JSON.stringify(readFields(form))) return;
  // If the configuration has been changed since this revision, the review merges.
  base.value = left.base;
  updates.value = left.updates;
  if (box.dataset.draft) box.dataset.draft = box.dataset.draft.replace(/([?&]base=)\d+/, (_, name: string) => name + left.base);
  view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: left.text } });
  // A draft was saved meanwhile. With the earlier version, the server refuses to replace it. If it is another tab's, the user chooses.
  if (Number(draft.value) > 0 && left.draft !== draft.value) {
    draft.value = left.draft;
    drafts.over(Number(left.draft));
  }
}
