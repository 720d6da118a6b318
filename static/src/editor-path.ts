// Finds the key at the cursor, for the status bar.
import { syntaxTree } from "@codemirror/language";
import type { EditorState } from "@codemirror/state";

/** Beyond this position, no key is looked for. */
const far = 512 << 10;

/** Returns the names that lead to the key at the cursor, without list indexes. */
export function keyPath(state: EditorState, type: string): string[] {
  const { head } = state.selection.main;
  const line = state.doc.lineAt(head);
  if (line.to > far || /^\s*([#!]|$)/.test(line.text)) return [];
  const at = Math.max(head, line.from + line.text.search(/[^\s-]/) + 1);
  switch (type) {
    case "yaml":
    case "xml":
      return treePath(state, at);
    case "json":
      return jsonPath(state.sliceDoc(0, line.to), at);
    case "properties":
      return keyOf(line.text);
    case "toml": {
      const table = [...state.sliceDoc(0, line.to).matchAll(/^[ \t]*\[+([\w.-]+)\]/gm)].at(-1)?.[1];
      return [...(table?.split(".") ?? []), ...keyOf(line.text)];
    }
    default:
      return [];
  }
}

function keyOf(line: string): string[] {
  return /^\s*([^\s=:]+)\s*[=:]/.exec(line)?.[1]?.split(".") ?? [];
}

function treePath(state: EditorState, at: number): string[] {
  const names: string[] = [];
  for (let node = syntaxTree(state).resolveInner(at, -1); node.parent; node = node.parent) {
    const name = node.name === "Element" ? node.firstChild?.getChild("TagName") : node.getChild("Key");
    if (name) names.unshift(state.sliceDoc(name.from, name.to));
  }
  return names;
}

/** Reads JSON by tokens, because it may have comments. */
function jsonPath(text: string, at: number): string[] {
  const names: string[] = [];
  for (const { 0: token, 1: name = "", 2: colon, index } of text.matchAll(/"((?:[^"\\\n]|\\.)*)"?(\s*:)?|\/\/.*|\/\*[^]*?(?:\*\/|$)|[{}]/g)) {
    if (index >= at) break;
    if (token === "{") names.push("");
    else if (token === "}") names.pop();
    else if (colon) names.splice(-1, 1, name);
  }
  return names.filter(Boolean);
}
