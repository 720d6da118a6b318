// Decorates lines with their indentation and their problems.
import { type Diagnostic, setDiagnosticsEffect } from "@codemirror/lint";
import { type Range, RangeSet, StateField, type Text } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView, gutterLineClass, GutterMarker, ViewPlugin, WidgetType } from "@codemirror/view";
import { element } from "./editor-dom.ts";

/** Draws indentation guides, and continues a wrapped line under its own indentation. */
export const indentation = ViewPlugin.define((view) => ({
  lines: indentsOf(view),
  update({ docChanged, viewportChanged }) {
    if (docChanged || viewportChanged) this.lines = indentsOf(view);
  },
}), { decorations: (value) => value.lines });

function indentsOf({ state: { doc }, visibleRanges }: EditorView): DecorationSet {
  const lines: Range<Decoration>[] = [];
  let at = 0;
  for (const { from, to } of visibleRanges) {
    for (at = Math.max(at, from); at <= to; ) {
      const line = doc.lineAt(at);
      at = line.to + 1;
      if (line.text.includes("\t")) continue; // a hanging indent would move the tab stops
      const style = `--indent: ${line.text.search(/[^ ]|$/)}ch`;
      lines.push(Decoration.line({ class: "line-indented", attributes: { style } }).range(line.from));
    }
  }
  return Decoration.set(lines);
}

/** The text of a problem. Styles draw it, so that it is never read as part of the content. */
class Reason extends WidgetType {
  constructor(private readonly text: string) {
    super();
  }

  override eq(other: Reason): boolean {
    return other.text === this.text;
  }

  override ignoreEvent(): boolean {
    return false;
  }

  override toDOM(): HTMLElement {
    const dom = element("span", "line-reason");
    dom.dataset.text = this.text;
    dom.setAttribute("aria-hidden", "true");
    return dom;
  }
}

class GutterTint extends GutterMarker {
  constructor(override readonly elementClass: string) {
    super();
  }
}

interface ProblemMarks {
  text: DecorationSet;
  gutter: RangeSet<GutterMarker>;
}

/** Shows on each line its first error, or else its first warning. */
export const lineProblems = StateField.define<ProblemMarks>({
  create: (state) => problemsOf(state.doc, []),
  update({ text, gutter }, step) {
    const found = step.effects.find((e) => e.is(setDiagnosticsEffect));
    return found ? problemsOf(step.newDoc, found.value) : { text: text.map(step.changes), gutter: gutter.map(step.changes) };
  },
  provide: (field) => [EditorView.decorations.from(field, (marks) => marks.text), gutterLineClass.from(field, (marks) => marks.gutter)],
});

function problemsOf(doc: Text, problems: readonly Diagnostic[]): ProblemMarks {
  const text: Range<Decoration>[] = [];
  const gutter: Range<GutterMarker>[] = [];
  const marked = new Set<number>();
  for (const problem of [...problems.filter((p) => p.severity === "error"), ...problems]) {
    const line = doc.lineAt(problem.from);
    if (marked.has(line.number)) continue;
    marked.add(line.number);
    const tint = problem.severity === "error" ? "line-error" : "line-warning";
    text.push(Decoration.line({ class: tint }).range(line.from));
    text.push(Decoration.widget({ widget: new Reason(problem.message), side: 1 }).range(line.to));
    gutter.push(new GutterTint(tint).range(line.from));
  }
  return { text: Decoration.set(text, true), gutter: RangeSet.of(gutter, true) };
}
