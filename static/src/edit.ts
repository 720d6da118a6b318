// The page of the configuration editor: validation, draft, type, and the names of a new configuration.
import { closeSearchPanel, openSearchPanel, searchPanelOpen } from "@codemirror/search";
import type { Page } from "./edit-page.ts";
import { bindReviewInPlace } from "./edit-review.ts";
import { bindStatus } from "./edit-status.ts";
import type { Checked } from "./editor-check.ts";
import { setText } from "./editor-dom.ts";
import type { DraftEvent } from "./editor-draft.ts";
import { type Editor, mountEditor } from "./editor.ts";
import { nextConflict } from "./merge.ts";
import { post } from "./page.ts";

/** The status with which the server refuses a draft under the name of an existing configuration. */
const nameTaken = 422;

const targetFields = ["ns", "group", "dataId", "gray", "base", "eol", "request"];

/** Binds the editor's form. The data-edit attribute of `part` contains the form's selector. */
export function bindEdit(part: HTMLElement): void {
  const form = part.querySelector<HTMLFormElement>(part.dataset.edit || "form");
  const box = form?.querySelector<HTMLElement>("[data-editor]");
  if (!form || !box) return;
  const state = form.querySelector<HTMLElement>("[data-draft-state]");
  const page: Page = {
    form,
    box,
    editor: mountEditor(box),
    words: JSON.parse(form.dataset.says || "{}") as Record<string, string>,
    tell(text, isFailure = false) {
      setText(state, text);
      state?.classList.toggle("failure", isFailure);
    },
    target: () => new URLSearchParams(targetFields.map((name) => [name, input(form, name)?.value.trim() ?? ""])),
  };
  bindDraft(page);
  bindStatus(page);
  bindType(page);
  bindNames(page);
  bindTools(part, page.editor);
  bindRewrites(page);
  if ("reviews" in form.dataset) bindReviewInPlace(part, form, page.editor); // the form of a validation rule saves at once
  nextConflict(page.editor.view);
  // Links from a line of the content open the editor at this line.
  const line = /^#l(\d+)$/.exec(location.hash)?.[1];
  if (line) page.editor.goTo(Number(line));
  const [anchor = 0, head] = (box.dataset.select ?? "").split("-").map(Number);
  const { view } = page.editor;
  if (head !== undefined && head <= view.state.doc.length) {
    page.editor.goTo(view.state.doc.lineAt(anchor).number);
    view.dispatch({ selection: { anchor, head } });
  }
}

function input(form: HTMLFormElement, name: string): HTMLInputElement | undefined {
  const element = form.elements.namedItem(name);
  return element instanceof HTMLInputElement ? element : undefined;
}

/**
 * Shows the state of the draft. If another tab has changed the draft, or this text doesn't continue it, the user chooses which
 * version to keep.
 */
function bindDraft({ form, box, editor, words, tell, target }: Page): void {
  const discard = form.querySelector<HTMLButtonElement>("[form=discard]");
  const elsewhere = form.querySelector<HTMLElement>("[data-elsewhere]");
  const otherDraft = form.querySelector<HTMLElement>("[data-other-draft]");
  let held = Number(otherDraft?.dataset.otherDraft ?? 0);
  if (held > 0) editor.suspendDraft();
  let saving = false;
  box.addEventListener("nacre:draft", (event) => {
    const { state, version, status } = (event as CustomEvent<DraftEvent>).detail;
    saving = state === "saving";
    held = version;
    if (status === nameTaken) tell(); // its field says so
    else tell(status === 401 ? words.draftLoginEnded : words[state], state === "failed");
    if (state === "saved" && discard) discard.hidden = version === 0;
    if (elsewhere) elsewhere.hidden = state !== "conflict";
    if (otherDraft) otherDraft.hidden = state !== "occupied";
    const field = input(form, "draft");
    if (state === "saved" && field) field.value = String(version);
    // Change the URL, so that the draft is loaded after a reload or a return from the review page.
    const { again, choices = "" } = form.dataset;
    if (state === "saved" && version > 0 && again && !history.state?.review) history.replaceState(history.state, "", again + choices);
  });
  for (const notice of [elsewhere, otherDraft]) {
    notice?.querySelector("[data-mine]")?.addEventListener("click", () => {
      notice.hidden = true;
      editor.draftOver(held);
      editor.view.focus();
    });
    notice?.querySelector("[data-other]")?.addEventListener("click", () => {
      editor.settled();
      location.assign(form.dataset.again ?? "");
    });
  }
  // The review page uses the draft on the server, so wait until the draft is saved.
  form.addEventListener("submit", (event) => {
    if (!saving) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    const { submitter } = event;
    void editor.saveDraft().then(() => form.requestSubmit(submitter));
  }, { capture: true });
  form.querySelector("[data-save]")?.addEventListener("click", () => void editor.saveDraft());
  discard?.addEventListener("click", async (event) => {
    event.preventDefault();
    if (saving) await editor.saveDraft(); // otherwise the request in flight could recreate the draft
    editor.settled();
    // The names of a new configuration may have changed since the page was loaded.
    for (const [name, value] of target()) discard.form?.querySelector(`[name=${name}]`)?.setAttribute("value", value);
    discard.form?.querySelector("[name=version]")?.setAttribute("value", input(form, "draft")?.value ?? "");
    discard.form?.requestSubmit();
  });
}

/** Changes the type for highlighting and validation. If the user selects none, the detected type is used. */
function bindType({ form, box, editor, words, target }: Page): void {
  const select = form.elements.namedItem("type");
  if (!(select instanceof HTMLSelectElement)) return;
  const options = [...select.options];
  const auto = options.find((o) => o.value === "");
  const address = () => {
    const query = target();
    if (!select.value) query.set("auto", "1");
    box.dataset.check = `${box.dataset.check?.split("?")[0]}?${query}`;
    setText(form.querySelector("[data-type-name]"), select.selectedOptions[0]?.text);
  };
  select.addEventListener("change", () => {
    address();
    if (select.value) editor.setType(select.value);
    else void editor.check();
  });
  for (const name of ["group", "dataId"]) {
    input(form, name)?.addEventListener("change", () => {
      address();
      void editor.check(); // the type or validation rules may have changed
    });
  }
  box.addEventListener("nacre:checked", (event) => {
    const { ok, type } = (event as CustomEvent<Checked>).detail;
    if (!ok || select.value || !auto) return;
    auto.textContent = (words.auto ?? "").replace("%s", options.find((o) => o.value === type)?.text ?? type);
    editor.setType(type);
  });
  address();
  if (select.value) editor.setType(select.value); // the user may have changed it before this script loaded
}

/** Saves the draft of a new configuration under the data ID and group that are currently entered. */
function bindNames({ form, box, editor }: Page): void {
  const dataId = input(form, "dataId");
  const group = input(form, "group");
  const draft = input(form, "draft");
  if (!dataId || !group || !draft || dataId.type === "hidden") return;
  const rename = () => {
    const named = dataId.value.trim() && group.value.trim() && dataId.checkValidity() && group.checkValidity();
    const before = box.dataset.draft ?? "";
    const key = new URLSearchParams({ ns: input(form, "ns")?.value ?? "", group: group.value.trim(), dataId: dataId.value.trim() });
    const now = named ? `${form.dataset.drafts}?${key}` : "";
    if (now === before) return;
    box.dataset.draft = now;
    form.dataset.again = `${form.dataset.again?.split("?")[0]}?${key}`;
    draft.value = "0";
    editor.draftMoved();
  };
  dataId.addEventListener("input", rename);
  group.addEventListener("input", rename);
  if (!box.dataset.draft) rename(); // the user may have entered names before this script was loaded
}

/** Binds Find, Wrap lines and the menu. */
function bindTools(part: HTMLElement, editor: Editor): void {
  const { view } = editor;
  const find = part.querySelector("[data-find]");
  find?.addEventListener("click", () => (searchPanelOpen(view.state) ? closeSearchPanel(view) : openSearchPanel(view)));
  editor.onUpdate(({ state }) => find?.setAttribute("aria-expanded", String(searchPanelOpen(state))));
  const wrap = part.querySelector("[data-wrap]");
  wrap?.setAttribute("aria-pressed", String(editor.wraps()));
  wrap?.addEventListener("click", () => {
    editor.setWraps(!editor.wraps());
    wrap.setAttribute("aria-pressed", String(editor.wraps()));
  });
  const menu = part.querySelector<HTMLDetailsElement>(".edit-head .menu");
  menu?.querySelector(".menu-items")?.addEventListener("click", ({ target }) => {
    if (target instanceof Element && target.closest(".sure")) return; // its dialog is a part of the menu
    menu.open = false;
    view.focus();
  });
}

/** Binds Format and Reveal, for which the server rewrites the text. The user can undo both. */
function bindRewrites({ form, box, editor, words, tell, target }: Page): void {
  const rewrite = async (url: string, fields: Record<string, string>): Promise<void> => {
    const content = editor.text();
    const answer = await post(url, { ...fields, type: editor.type(), content }).catch(() => undefined);
    const body = (await answer?.json().catch(() => undefined)) as { content?: string; original?: string; error?: string } | undefined;
    if (answer?.status === 401) return tell(words.loginEnded, true);
    if (body?.content === undefined) return tell(body?.error ?? words.requestFailed, true);
    if (content !== editor.text()) return rewrite(url, fields); // the user has continued typing
    if (body.original) box.dataset.original = body.original;
    if (body.content !== content) editor.replace(body.content);
    if (editor.view.state.readOnly) editor.settled();
  };
  form.querySelector("[data-lay]")?.addEventListener("click", (event) => {
    event.preventDefault();
    void rewrite(form.dataset.layOut ?? "", {});
  });
  const reveal = form.querySelector<HTMLButtonElement>("[data-reveal]");
  reveal?.addEventListener("click", (event) => {
    event.preventDefault();
    editor.view.focus();
    void rewrite(reveal.form?.action ?? "", Object.fromEntries(target()));
  });
}
