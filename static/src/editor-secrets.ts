// Shows the placeholders of secrets as lock marks. The text keeps the placeholders, also when it is copied.
import { forEachDiagnostic } from "@codemirror/lint";
import { EditorState, type Extension, type Range, Transaction } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView, ViewPlugin, WidgetType } from "@codemirror/view";
import { element } from "./editor-dom.ts";

export const placeholders = /\(\(hidden(?:-\d+)?\)\)/g;
const longestPlaceholder = 64;

function placeholdersIn(state: EditorState, from: number, to: number, pattern = placeholders): { from: number; to: number }[] {
  return [...state.sliceDoc(from, to).matchAll(pattern)].map((m) => ({ from: from + m.index, to: from + m.index + m[0].length }));
}

function placeholderAt(state: EditorState, at: number) {
  return placeholdersIn(state, Math.max(0, at - longestPlaceholder), at + longestPlaceholder).find((p) => p.from === at || p.to === at);
}

/** Reports whether a range has a part of a placeholder. */
export function touchesPlaceholder(state: EditorState, from: number, to: number): boolean {
  return placeholdersIn(state, Math.max(0, from - longestPlaceholder), to + longestPlaceholder).some((p) => p.from < to && from < p.to);
}

/** In the editor of a request, this stands for a secret of that request. It stays text, so that it differs from a published one. */
const requested = /\(\(hidden-changed\)\)/g;

/** Counts the placeholders that the server hasn't refused. */
export function secretCount(state: EditorState): number {
  const refused = new Map<number, number>();
  forEachDiagnostic(state, ({ severity }, from, to) => severity === "error" && refused.set(from, to));
  const all = [placeholders, requested].flatMap((pattern) => placeholdersIn(state, 0, state.doc.length, pattern));
  return all.filter((p) => refused.get(p.from) !== p.to).length;
}

class Lock extends WidgetType {
  constructor(private readonly hint: string) {
    super();
  }

  override toDOM(view: EditorView): HTMLElement {
    const dom = element("span", "lock-mark", view.state.phrase("hidden"));
    dom.title = this.hint;
    dom.addEventListener("mousedown", (event) => {
      const found = placeholderAt(view.state, view.posAtDOM(dom));
      if (!found) return;
      event.preventDefault();
      view.dispatch({ selection: { anchor: found.from, head: found.to } });
      view.focus();
    });
    return dom;
  }
}

/** Replaces a mark with a value that is typed or pasted next to it. Syntax around the value, such as a comma, leaves it alone. */
const typingReplaces = EditorState.transactionFilter.of((step) => {
  const userEvent = step.annotation(Transaction.userEvent);
  const { main, ranges } = step.startState.selection;
  const isTyped = userEvent === "input.type" || userEvent === "input.paste";
  if (!isTyped || !main.empty || ranges.length > 1) return step;
  const found = placeholderAt(step.startState, main.head);
  if (!found) return step;
  const typed = step.newDoc.sliceString(main.head, step.changes.mapPos(main.head, 1));
  const isValue = /^[^\s"',;:=&@<\]}].*$/.test(typed);
  const continuesKey = main.head === found.from && /\w/.test(step.startState.sliceDoc(Math.max(0, found.from - 1), found.from));
  return isValue && !continuesKey ? [step, { changes: found }] : step;
});

/** Returns the extension. `hint` is the tooltip of each mark. */
export function lockMarks(hint: string): Extension {
  const lock = Decoration.replace({ widget: new Lock(hint) });
  const marksOf = ({ state, visibleRanges }: EditorView): DecorationSet => {
    const { anchor, head } = state.selection.main;
    const marks: Range<Decoration>[] = [];
    for (const { from, to } of visibleRanges.flatMap((range) => placeholdersIn(state, range.from, range.to))) {
      // The cursor is inside a placeholder while the user types one, or after a search.
      if (![anchor, head].some((at) => from < at && at < to)) marks.push(lock.range(from, to));
    }
    return Decoration.set(marks);
  };
  const plugin = ViewPlugin.define((view) => ({
    marks: marksOf(view),
    update() {
      this.marks = marksOf(view);
    },
  }), { decorations: (value) => value.marks });
  return [plugin, EditorView.atomicRanges.of((view) => view.plugin(plugin)?.marks ?? Decoration.none), typingReplaces];
}
