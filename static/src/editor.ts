// The editor for a configuration's content. It visually replaces a textarea, which is still the field that the form
// submits.
import { closeBrackets, closeBracketsKeymap, completionStatus } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { bracketMatching, foldGutter, foldKeymap, indentOnInput } from "@codemirror/language";
import { lintKeymap } from "@codemirror/lint";
import { highlightSelectionMatches, search, searchKeymap } from "@codemirror/search";
import { Compartment, EditorState, Prec, type Extension, type Text } from "@codemirror/state";
import {
  drawSelection, EditorView, highlightActiveLine, highlightActiveLineGutter, highlightSpecialChars, keymap, lineNumbers, type ViewUpdate,
} from "@codemirror/view";
import { changeMarks, changesTo } from "./editor-changes.ts";
import { Checker, type Problem } from "./editor-check.ts";
import { ruleHelp } from "./editor-complete.ts";
import { element } from "./editor-dom.ts";
import { Drafts } from "./editor-draft.ts";
import { findPanel, skipHiddenValues } from "./editor-find.ts";
import { keepUnsaved } from "./editor-keep.ts";
import { languageOf } from "./editor-language.ts";
import { indentation, lineProblems } from "./editor-lines.ts";
import { lockMarks } from "./editor-secrets.ts";
import { theme } from "./editor-theme.ts";
import { conflictCount, conflicts, nextConflict } from "./merge.ts";
import { meta } from "./page.ts";

/**
 * Above this length in UTF-16 units, a content is neither highlighted nor wrapped, and only validated on
 * request.
 */
const big = 2 << 20;

const leaveHintID = "editor-help";

/** The methods of an editor for the page that contains it. */
export interface Editor {
  readonly view: EditorView;
  /** Returns the content with "\n" as line break. */
  text(): string;
  /** Replaces the whole content. The user can undo this. */
  replace(text: string): void;
  type(): string;
  setType(type: string): void;
  /** Reports whether the content is only validated on request. */
  isBig(): boolean;
  wraps(): boolean;
  setWraps(wanted: boolean): void;
  onUpdate(listener: (update: ViewUpdate) => void): void;
  /**
   * Moves the cursor to a line and column and focuses the editor. Both start at 1, and columns are in UTF-16
   * units.
   */
  goTo(line: number, column?: number): void;
  /** Validates the content now, regardless of its size. Returns null if the server doesn't respond. */
  check(): Promise<Problem[] | null>;
  /** Returns the number of unresolved merge conflicts. */
  conflicts(): number;
  /** Saves the draft now. */
  saveDraft(): Promise<void>;
  /** Must be called when data-draft changes to a URL that has no saved draft yet. */
  draftMoved(): void;
  /** Saves no draft until draftOver or draftMoved is called. */
  suspendDraft(): void;
  /** Resumes saving after a conflict, overwriting the draft with the given version. */
  draftOver(version: number): void;
  /**
   * Marks everything as saved, because the content was published or the draft was deleted. `version` is the version
   * of the draft that remains on the server, or 0 if there is none.
   */
  settled(version?: number): void;
  destroy(): void;
}

const mounted = new WeakMap<Element, Editor>();

/** Returns the editor in box, or undefined if there is none. */
export function editorOf(box: Element): Editor | undefined {
  return mounted.get(box);
}

/** Replaces the textarea in box with an editor. Repeated calls return the same editor. */
export function mountEditor(box: HTMLElement): Editor {
  const held = mounted.get(box);
  if (held) return held;
  const area = box.querySelector("textarea");
  if (!area) throw new Error("an editor needs a textarea");
  const editor = make(box, area);
  mounted.set(box, editor);
  return editor;
}

function make(box: HTMLElement, area: HTMLTextAreaElement): Editor {
  const ending = new AbortController();
  const language = new Compartment();
  const wrapping = new Compartment();
  const phrases = JSON.parse(box.dataset.phrases || "{}") as Record<string, string>;
  const isBig = (doc: Text): boolean => doc.length > big;
  let type = box.dataset.type ?? "text";
  let wraps = localStorage.getItem("wrap") !== "no";
  const listeners: ((update: ViewUpdate) => void)[] = [];
  // The server leaves the original empty if it equals the content.
  const original = () => (box.dataset.original === "" ? area.defaultValue : box.dataset.original);

  // When a content becomes too large, turn off highlighting in the same step, so that 10 MB of pasted text
  // are never highlighted.
  const plainWhenBig = EditorState.transactionExtender.of((step) => {
    if (!step.docChanged || isBig(step.newDoc) === isBig(step.startState.doc)) return null;
    return { effects: looks(step.newDoc) };
  });
  const wrapsIn = (doc: Text): Extension => (wraps && !isBig(doc) ? EditorView.lineWrapping : []);
  const speaks = (doc: Text): Extension => (isBig(doc) ? [] : languageOf(type, again));
  const looks = (doc: Text) => [language.reconfigure(speaks(doc)), wrapping.reconfigure(wrapsIn(doc))];
  const again = (): void => view.dispatch({ effects: looks(view.state.doc) });

  const doc = EditorState.create({ doc: area.value }).doc;
  const view = new EditorView({
    state: EditorState.create({
      doc,
      extensions: [
        EditorView.cspNonce.of(meta("csp-nonce")),
        EditorState.phrases.of(phrases),
        EditorState.readOnly.of(area.readOnly),
        EditorState.allowMultipleSelections.of(true),
        EditorState.tabSize.of(4),
        EditorView.contentAttributes.of(named(area)),
        lineNumbers(), changeMarks(original), foldGutter(), highlightSpecialChars(), history(), drawSelection(), indentOnInput(),
        bracketMatching(), closeBrackets(), highlightActiveLine(), highlightActiveLineGutter(),
        highlightSelectionMatches({ minSelectionLength: 2 }), search({ createPanel: findPanel }), skipHiddenValues,
        indentation, lineProblems, lockMarks(box.dataset.secretHint ?? ""),
        keymap.of([
          { key: "Mod-s", run: () => (void drafts.save(), true) },
          { key: "Mod-Enter", run: () => (area.readOnly || area.form?.requestSubmit(), true) },
          { key: "F7", run: nextConflict },
          ...closeBracketsKeymap, ...defaultKeymap, ...searchKeymap, ...historyKeymap, ...foldKeymap, ...lintKeymap, indentWithTab,
        ]),
        theme, conflicts, plainWhenBig, typedOver, leavesWithTab, ruleHelp(box, () => type),
        language.of(speaks(doc)),
        wrapping.of(wrapsIn(doc)),
        EditorView.updateListener.of((update) => {
          if (update.docChanged) {
            drafts.changed();
            checker.changed(isBig(update.state.doc));
          }
          for (const listener of listeners) listener(update);
        }),
      ],
    }),
  });

  const text = (): string => view.state.doc.toString();
  const toArea = (): void => {
    area.value = text();
  };
  const checker = new Checker(box, view, () => type);
  // The user may have changed the text and the other fields before this script loaded.
  const loaded = area.value === area.defaultValue ? doc : EditorState.create({ doc: area.defaultValue }).doc;
  const drafts = new Drafts(box, view, () => type, toArea, loaded);
  const leaveHint = element("small", "editor-help", view.state.phrase("Esc, then Tab leaves the editor"));
  leaveHint.id = leaveHintID;
  leaveHint.hidden = true;

  if (area.form) keepUnsaved(area.form, box, view, drafts, ending.signal);

  const focused = document.activeElement;
  // Browsers drop a pending autofocus when its element is hidden, and ignore it in URLs with a fragment.
  const typing = focused === area || (area.autofocus && (!focused || focused === document.body));
  const { selectionStart, selectionEnd, scrollTop } = area;
  area.hidden = true;
  area.autocomplete = "off"; // after a reload, show the draft instead of the value that the browser remembers
  area.required = false; // browsers can't show validation messages for hidden fields
  box.append(view.dom, leaveHint);
  const { signal } = ending;
  for (const label of area.labels) label.addEventListener("click", () => view.focus(), { signal });
  view.contentDOM.addEventListener("blur", () => isBig(view.state.doc) || toArea(), { signal });
  area.form?.addEventListener("submit", toArea, { signal, capture: true });
  area.form?.addEventListener("formdata", (e) => e.formData.set(area.name, text()), { signal });
  view.contentDOM.addEventListener("keyup", ({ key }) => (leaveHint.hidden = key !== "Tab"), { signal });
  view.contentDOM.addEventListener("blur", () => (leaveHint.hidden = true), { signal });
  document.addEventListener("nacre:back", () => isBig(view.state.doc) || void checker.check(), { signal });
  if (!isBig(doc)) checker.changed(false);
  if (drafts.unsaved) drafts.changed();
  if (typing) {
    const end = view.state.doc.length;
    view.dispatch({ selection: { anchor: Math.min(selectionStart, end), head: Math.min(selectionEnd, end) } });
    view.scrollDOM.scrollTop = scrollTop;
    view.focus();
  }

  return {
    view,
    text,
    replace: (insert) => view.dispatch({ changes: changesTo(view.state.doc, insert), userEvent: "input" }),
    isBig: () => isBig(view.state.doc),
    wraps: () => wraps,
    setWraps(wanted) {
      wraps = wanted;
      localStorage.setItem("wrap", wraps ? "yes" : "no");
      again();
    },
    onUpdate: (listener) => void listeners.push(listener),
    type: () => type,
    setType(wanted) {
      if (wanted === type) return;
      type = wanted;
      again();
      drafts.changed();
      checker.changed(isBig(view.state.doc));
    },
    goTo(line, column = 1) {
      const at = view.state.doc.line(Math.max(1, Math.min(line, view.state.doc.lines)));
      const anchor = Math.min(at.from + column - 1, at.to);
      view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: "center" }) });
      view.focus();
    },
    check: () => checker.check(),
    conflicts: () => conflictCount(view.state),
    saveDraft: () => drafts.save(),
    draftMoved: () => drafts.moved(),
    suspendDraft: () => drafts.suspend(),
    draftOver: (version) => drafts.over(version),
    settled: (version = 0) => drafts.settled(version),
    destroy() {
      toArea();
      ending.abort();
      checker.end();
      drafts.end();
      mounted.delete(box);
      view.destroy();
      leaveHint.remove();
      area.hidden = false;
    },
  };
}

/**
 * Replaces the selection with typed text. Browsers would preserve the look of the replaced text with inline
 * styles, which the content security policy forbids.
 */
const typedOver = EditorView.domEventHandlers({
  beforeinput(event, view) {
    const { main } = view.state.selection;
    const { data } = event;
    if (event.inputType !== "insertText" || event.isComposing || main.empty || !data) return false;
    const insert = () => view.state.update(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
    if (!view.state.facet(EditorView.inputHandler).some((handle) => handle(view, main.from, main.to, data, insert))) view.dispatch(insert());
    return true;
  },
});

/**
 * Lets the user leave the editor with Escape and then Tab, unless Escape closed the suggestions. CodeMirror does
 * this itself, except while suggestions are pending.
 */
const leavesWithTab = Prec.highest(EditorView.domEventHandlers({
  keydown(event, view) {
    if (event.key === "Escape" && completionStatus(view.state) !== "active") view.setTabFocusMode(2000);
    return false;
  },
}));

/** Returns attributes that give the editor the accessible name and description of the textarea. */
function named(area: HTMLTextAreaElement): Record<string, string> {
  const label = area.getAttribute("aria-label") ?? area.labels[0]?.textContent?.trim() ?? area.name;
  const described = `${area.getAttribute("aria-describedby") ?? ""} ${leaveHintID}`;
  return { "aria-label": label, dir: "ltr", tabindex: "0", "aria-describedby": described };
}
