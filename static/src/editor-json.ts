// Highlighting, indentation and folding for JSON with comments, which CodeMirror's own JSON grammar rejects.
import { foldService, LanguageSupport, StreamLanguage, type StringStream, syntaxTree } from "@codemirror/language";
import type { EditorState } from "@codemirror/state";

interface State {
  inComment: boolean;
  /** The indentation of the line of each open bracket. */
  indents: number[];
}

function token(stream: StringStream, state: State): string | null {
  if (state.inComment || stream.match("/*")) {
    state.inComment = !stream.match(/^.*?\*\//);
    if (state.inComment) stream.skipToEnd();
    return "comment";
  }
  if (stream.eatSpace()) return null;
  if (stream.match(/^\/\/.*/)) return "comment";
  if (stream.match(/^"(?:[^"\\]|\\.)*"?/)) return stream.match(/^\s*:/, false) ? "propertyName" : "string";
  if (stream.match(/^(?:-?\d[\d.eE+-]*|true|false|null)/)) return "literal";
  if (stream.eat(/[,:]/)) return "separator";
  if (stream.eat(/[{[]/)) {
    state.indents.push(stream.indentation());
    return "bracket";
  }
  if (stream.eat(/[}\]]/)) {
    state.indents.pop();
    return "bracket";
  }
  if (!stream.eatWhile(/\w/)) stream.next();
  return null;
}

const language = StreamLanguage.define<State>({
  name: "json",
  startState: () => ({ inComment: false, indents: [] }),
  token,
  indent(state, textAfter, context) {
    const outer = state.indents.at(-1);
    if (state.inComment || outer === undefined) return null;
    return /^\s*[}\]]/.test(textAfter) ? outer : outer + context.unit;
  },
  languageData: {
    closeBrackets: { brackets: ["[", "{", '"'] },
    commentTokens: { line: "//", block: { open: "/*", close: "*/" } },
    indentOnInput: /^\s*[}\]]$/,
  },
});

/** Returns the inside of the last object or array that a line leaves open. */
function fold(state: EditorState, lineStart: number, lineEnd: number): { from: number; to: number } | null {
  const open: number[] = [];
  const cursor = syntaxTree(state).cursorAt(lineStart, 1);
  if (cursor.type.isTop && !cursor.childAfter(lineStart)) return null;
  do {
    if (cursor.from > lineEnd && open.length === 0) return null;
    if (cursor.name !== "bracket") continue;
    for (let at = cursor.from; at < cursor.to; at++) { // adjacent brackets are one node
      if ("{[".includes(state.sliceDoc(at, at + 1))) {
        open.push(at);
        continue;
      }
      const start = open.pop();
      if (start !== undefined && start < lineEnd && at > lineEnd) return { from: start + 1, to: at };
    }
  } while (cursor.next());
  return null;
}

export function json(): LanguageSupport {
  return new LanguageSupport(language, foldService.of(fold));
}
