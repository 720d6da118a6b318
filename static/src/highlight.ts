// Syntax highlighting for read-only contents. It is added after the page has loaded and doesn't change the
// text. Buttons and marks for secrets stay as they are.
import { highlightCode } from "@lezer/highlight";
import { readerOf } from "./editor-language.ts";
import { colours } from "./editor-theme.ts";

/** Contents with more characters than this are not highlighted. */
const most = 300_000;

/** Highlights a content by the type in data-language. Each line must be an element of its own. */
export async function highlight(box: HTMLElement): Promise<void> {
  const text = box.textContent;
  if (text.length > most) return;
  const language = await readerOf(box.dataset.language ?? "");
  if (!language) return;
  const lines = [...box.children];
  const kept = secrets(box);
  let from = 0; // offset of the next piece in the text
  let at = 0;
  let pieces: Node[] = [];
  const end = (more: string) => {
    lines[at++]?.replaceChildren(...pieces, more);
    pieces = [];
  };
  highlightCode(
    text,
    language.parser.parse(text),
    colours,
    (code, classes) => {
      for (const until = from + code.length; from < until; ) {
        const next = kept[0];
        if (next && next.from <= from) {
          if (next.from === from) pieces.push(next.element);
          from = Math.min(until, next.to);
          if (from === next.to) kept.shift();
          continue;
        }
        const to = Math.min(until, next?.from ?? until);
        pieces.push(coloured(text.slice(from, to), classes));
        from = to;
      }
    },
    () => {
      from++;
      end("\n");
    },
  );
  if (pieces.length > 0) end("");
}

function coloured(code: string, classes: string): Node {
  if (!classes) return document.createTextNode(code);
  const piece = document.createElement("span");
  piece.className = classes;
  piece.textContent = code;
  return piece;
}

/** Returns the elements that represent secrets, with their offsets in the text. */
function secrets(box: HTMLElement): { element: Element; from: number; to: number }[] {
  const before = document.createRange();
  before.selectNodeContents(box);
  return [...box.querySelectorAll(".secret")].map((element) => {
    before.setEndBefore(element);
    const from = before.toString().length;
    return { element, from, to: from + (element.textContent?.length ?? 0) };
  });
}
