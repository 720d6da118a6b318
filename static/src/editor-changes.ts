// Marks in the gutter what differs from the version that the user started from.
import { type ChangeSpec, type Extension, type Range, RangeSet, StateEffect, StateField, type Text } from "@codemirror/state";
import { gutter, GutterMarker, ViewPlugin } from "@codemirror/view";
import { diffLines } from "./editor-diff.ts";
import { placeholders } from "./editor-secrets.ts";

/** Above this length in UTF-16 units, texts aren't compared. */
const big = 1 << 20;
const pause = 150; // ms after the last keystroke

class Mark extends GutterMarker {
  constructor(override readonly elementClass: string) {
    super();
  }
}

const changed = new Mark("line-changed");
const removedAbove = new Mark("line-removed");
const removedBelow = new Mark("line-removed line-last");
const setMarks = StateEffect.define<RangeSet<Mark>>();

/** Returns the gutter. `original` returns undefined if there is nothing to compare with. */
export function changeMarks(original: () => string | undefined): Extension {
  const marks = StateField.define<RangeSet<Mark>>({
    create: (state) => marksOf(original(), state.doc),
    update: (before, step) => step.effects.find((e) => e.is(setMarks))?.value ?? before.map(step.changes),
  });
  const comparer = ViewPlugin.define((view) => {
    let timer = 0;
    return {
      update({ docChanged }) {
        if (!docChanged) return;
        clearTimeout(timer);
        timer = window.setTimeout(() => view.dispatch({ effects: setMarks.of(marksOf(original(), view.state.doc)) }), pause);
      },
      destroy: () => clearTimeout(timer),
    };
  });
  return [marks, comparer, gutter({ class: "line-changes", markers: (view) => view.state.field(marks) })];
}

function marksOf(original: string | undefined, doc: Text): RangeSet<Mark> {
  if (original === undefined || doc.length > big) return RangeSet.empty;
  // The number in a placeholder changes with every revision.
  const linesOf = (text: string) => text.replace(placeholders, "((hidden))").split("\n");
  const marks: Range<Mark>[] = [];
  for (const { fromB, toB } of diffLines(linesOf(original), linesOf(doc.toString()))) {
    if (fromB === doc.lines) marks.push(removedBelow.range(doc.line(fromB).from));
    else if (fromB === toB) marks.push(removedAbove.range(doc.line(fromB + 1).from));
    for (let i = fromB; i < toB; i++) marks.push(changed.range(doc.line(i + 1).from));
  }
  return RangeSet.of(marks, true);
}

/** Returns the changes that turn doc into text. They leave equal lines alone, so that the cursor keeps its place. */
export function changesTo(doc: Text, text: string): ChangeSpec {
  if (Math.max(doc.length, text.length) > big) return { from: 0, to: doc.length, insert: text };
  const linesOf = (whole: string) => whole.split(/(?<=\n)/);
  const lines = linesOf(text);
  const start = (index: number) => (index < doc.lines ? doc.line(index + 1).from : doc.length);
  return diffLines(linesOf(doc.toString()), lines).map((h) => ({ from: start(h.fromA), to: start(h.toA), insert: lines.slice(h.fromB, h.toB).join("") }));
}
