// Conflicts of a three-way merge. Markers in the content enclose both versions, and the user chooses with
// buttons:
// <<<<<<< mine   ||||||| common base   =======   >>>>>>> theirs
import { type EditorState, type Extension, type Range, StateField, type Text, type Transaction } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView, WidgetType } from "@codemirror/view";
import { diffLines } from "./editor-diff.ts";

/** A conflict. All fields are positions in the content. A marker's position is the start of its line. */
interface Conflict {
  mine: number;
  base: number | undefined;
  middle: number;
  theirs: number;
  /** The position after the last marker's line and its line break. */
  end: number;
}

const field = StateField.define<{ found: Conflict[]; shown: DecorationSet }>({
  create: (state) => read(state.doc),
  update: (held, step) => (step.docChanged && concerns(held.found, step) ? read(step.newDoc) : held),
  provide: (f) => EditorView.decorations.from(f, (value) => value.shown),
});

/** Shows conflicts and the buttons to resolve them. */
export const conflicts: Extension = field;

export function conflictCount(state: EditorState): number {
  return state.field(field).found.length;
}

/** Moves to the next conflict and focuses its first button. */
export function nextConflict(view: EditorView): boolean {
  const { found } = view.state.field(field);
  const { head } = view.state.selection.main;
  const next = found.find((c) => c.mine > head) ?? found[0];
  if (!next) return false;
  view.dispatch({ selection: { anchor: next.mine }, effects: EditorView.scrollIntoView(next.mine, { y: "center" }) });
  // The button may not exist yet, but it will by the time the editor measures its layout.
  view.requestMeasure({
    read: () => undefined,
    write: () => view.dom.querySelector<HTMLElement>(`[data-conflict="${next.mine}"] button`)?.focus(),
  });
  return true;
}

/**
 * Reports whether a change can add, move or remove conflicts. This avoids rescanning a large content after other
 * changes.
 */
function concerns(held: Conflict[], step: Transaction): boolean {
  let does = held.length > 0;
  step.changes.iterChanges((_a, _b, from, to) => {
    does ||= step.newDoc.sliceString(step.newDoc.lineAt(from).from, to).includes("<<<<<<<");
  });
  return does;
}

function read(doc: Text): { found: Conflict[]; shown: DecorationSet } {
  const found: Conflict[] = [];
  let open: Partial<Conflict> | undefined;
  let at = 0;
  for (const line of doc.iterLines()) {
    if (line.startsWith("<<<<<<<")) open = { mine: at };
    else if (open && line.startsWith("|||||||")) open.base = at;
    else if (open && line === "=======") open.middle = at;
    else if (open?.middle !== undefined && line.startsWith(">>>>>>>")) {
      found.push({ ...(open as Conflict), theirs: at, end: Math.min(at + line.length + 1, doc.length) });
      open = undefined;
    }
    at += line.length + 1;
  }
  return { found, shown: Decoration.set(found.flatMap((c) => decorate(doc, c)), true) };
}

function decorate(doc: Text, c: Conflict): Range<Decoration>[] {
  const made: Range<Decoration>[] = [Decoration.widget({ widget: new Choices(c.mine), block: true, side: -1 }).range(c.mine)];
  const markers = [c.mine, c.base, c.middle, c.theirs];
  const kinds = [markers[1] === undefined ? ["mine"] : ["mine", "base"], ["theirs"]].flat();
  let kind = "";
  for (let at = c.mine; at <= c.theirs; ) {
    const line = doc.lineAt(at);
    const isMarker = markers.includes(at);
    if (isMarker) kind = kinds.shift() ?? "";
    made.push(Decoration.line({ class: isMarker ? "cm-mark" : `cm-${kind}` }).range(at));
    at = line.to + 1;
  }
  return [...made, ...markDifferences(doc, c)];
}

/** The length of a conflict up to which its words are compared. That happens on each keystroke. */
const maxMarked = 20_000;

const changed = Decoration.mark({ class: "cm-changed-words" });
const differing = Decoration.mark({ class: "cm-differs" });

/** Marks the words in which the two sides differ, and those that each side has changed in the base. */
function markDifferences(doc: Text, c: Conflict): Range<Decoration>[] {
  if (c.theirs - c.mine > maxMarked) return [];
  const mine = wordsBetween(doc, c.mine, c.base ?? c.middle);
  const theirs = wordsBetween(doc, c.middle, c.theirs);
  const marks = compare(mine, theirs, differing);
  if (c.base === undefined) return marks;
  const base = wordsBetween(doc, c.base, c.middle);
  return [...marks, ...compare(base, mine, changed), ...compare(base, theirs, changed)];
}

/** The words and other characters of one side of a conflict. `starts` has their positions, and then the side's end. */
interface Words {
  words: string[];
  starts: number[];
}

function wordsBetween(doc: Text, marker: number, nextMarker: number): Words {
  const from = doc.lineAt(marker).to + 1;
  const matches = [...doc.sliceString(from, nextMarker).matchAll(/\(\(hidden[\w-]*\)\)|\w+| +|[^]/gu)];
  return { words: matches.map((m) => m[0]), starts: [...matches.map((m) => from + m.index), nextMarker] };
}

function compare(a: Words, b: Words, mark: Decoration): Range<Decoration>[] {
  const range = ({ starts }: Words, from: number, to: number) => (from < to ? [mark.range(starts[from]!, starts[to]!)] : []);
  return diffLines(a.words, b.words).flatMap((hunk) => [...range(a, hunk.fromA, hunk.toA), ...range(b, hunk.fromB, hunk.toB)]);
}

/** The buttons above a conflict. */
class Choices extends WidgetType {
  constructor(private readonly at: number) {
    super();
  }

  override eq(other: Choices): boolean {
    return other.at === this.at;
  }

  override ignoreEvent(): boolean {
    return true;
  }

  override toDOM(view: EditorView): HTMLElement {
    const dom = document.createElement("div");
    dom.className = "cm-take";
    dom.dataset.conflict = String(this.at);
    dom.setAttribute("role", "group");
    dom.setAttribute("aria-label", view.state.phrase("Both changed this part"));
    for (const [label, mine, theirs] of [["Take mine", true, false], ["Take theirs", false, true], ["Take both", true, true]] as const) {
      const button = document.createElement("button");
      button.type = "button";
      button.className = "cm-button";
      button.textContent = view.state.phrase(label);
      button.addEventListener("click", () => decide(view, view.posAtDOM(dom), mine, theirs));
      dom.append(button);
    }
    return dom;
  }
}

/** Replaces the conflict at a position with the chosen parts. The user can undo this. */
function decide(view: EditorView, at: number, mine: boolean, theirs: boolean): void {
  const { doc } = view.state;
  const c = view.state.field(field).found.find((each) => each.mine === at);
  if (!c || view.state.readOnly) return;
  const lines = (marker: number, to: number): string => doc.sliceString(doc.lineAt(marker).to + 1, to);
  let insert = (mine ? lines(c.mine, c.base ?? c.middle) : "") + (theirs ? lines(c.middle, c.theirs) : "");
  // If the last marker was at the end of the content with no trailing line break, don't add one.
  if (doc.lineAt(c.theirs).to === doc.length) insert = insert.replace(/\n$/, "");
  view.dispatch({ changes: { from: c.mine, to: c.end, insert }, selection: { anchor: c.mine }, userEvent: "input.merge" });
  view.focus();
}
