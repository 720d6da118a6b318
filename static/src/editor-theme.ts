// The look of the editor, based on the console's custom properties. The colors of code are in editor.css.
import { syntaxHighlighting } from "@codemirror/language";
import { EditorView } from "@codemirror/view";
import { tagHighlighter, tags } from "@lezer/highlight";

/** Assigns CSS classes to syntax tokens. Their colors are in editor.css. */
export const colours = tagHighlighter([
  { tag: [tags.comment, tags.processingInstruction, tags.documentMeta], class: "code-comment" },
  { tag: [tags.propertyName, tags.attributeName, tags.tagName, tags.heading, tags.definition(tags.variableName)], class: "code-key" },
  { tag: [tags.string, tags.attributeValue, tags.special(tags.string)], class: "code-string" },
  { tag: [tags.number, tags.bool, tags.null, tags.atom, tags.unit, tags.literal], class: "code-number" },
  { tag: [tags.keyword, tags.typeName, tags.labelName, tags.meta, tags.escape], class: "code-word" },
  { tag: [tags.punctuation, tags.separator, tags.bracket, tags.operator], class: "code-sign" },
  { tag: tags.invalid, class: "code-wrong" },
]);

const look = EditorView.theme({
  "&": { height: "100%", backgroundColor: "var(--surface)", color: "var(--ink)", fontSize: "0.8125rem" },
  "&.cm-focused": { outline: "none" }, // the cursor shows the focus
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "var(--code-line)", scrollbarWidth: "thin" },
  ".cm-content": { padding: "0.375rem 0 var(--s7)", caretColor: "var(--ink)" },
  ".cm-line": { padding: "0 var(--s2) 0 calc(2px + var(--hang, 0px))" },
  ".cm-lineWrapping": { wordBreak: "break-all" },
  ".cm-lineNumbers .cm-gutterElement": { minWidth: "var(--code-numbers)", padding: "0 0 0 var(--s1)", fontSize: "var(--text-1)" },
  ".cm-cursor": { borderLeftColor: "var(--ink)", borderLeftWidth: "2px" },
  ".cm-gutters": { backgroundColor: "var(--surface)", color: "var(--soft)", border: "0" },
  ".cm-activeLine": { backgroundColor: "var(--tint, var(--code-here))" },
  ".cm-activeLineGutter": { backgroundColor: "var(--tint, var(--code-here))", color: "var(--reason, var(--ink))" },
  "&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground": {
    background: "var(--code-selected)",
  },
  ".cm-selectionMatch, &.cm-focused .cm-matchingBracket": { backgroundColor: "var(--accent-soft)", outline: "1px solid var(--accent)" },
  "&.cm-focused .cm-nonmatchingBracket": { backgroundColor: "var(--bad-soft)" },
  ".cm-searchMatch": { backgroundColor: "var(--code-selected)", borderRadius: "3px" },
  ".cm-searchMatch-selected": { outline: "1px solid var(--accent)" },
  "&:has(.cm-searchMatch) .cm-selectionMatch": { backgroundColor: "transparent", outline: "none" },
  ".cm-specialChar": { color: "var(--bad)" },
  ".cm-foldPlaceholder": { backgroundColor: "var(--sunken)", border: "1px solid var(--line)", color: "var(--soft)", padding: "0 0.4em" },
  ".cm-foldGutter": { width: "var(--code-folds)", textAlign: "center" },
  ".cm-foldGutter span": { color: "var(--soft)" },
  ".cm-panels": { backgroundColor: "var(--surface)", color: "var(--ink)" },
  ".cm-panels-top": { borderBottom: "1px solid var(--line)" },
  ".cm-panels-bottom": { borderTop: "1px solid var(--line)" },
  ".cm-textfield": {
    width: "min(20rem, 100%)", minHeight: "1.75rem", padding: "0 0.4rem",
    backgroundColor: "var(--surface)", border: "1px solid var(--edge)", borderRadius: "4px", color: "var(--ink)", fontSize: "inherit",
  },
  ".cm-button": {
    minHeight: "1.75rem", padding: "0 0.6rem", background: "var(--surface)", border: "1px solid var(--line)", borderRadius: "4px",
    color: "var(--ink)", fontSize: "inherit", fontWeight: "normal",
  },
  ".cm-button:active": { background: "var(--accent-soft)" },
  ".cm-panel.cm-panel-lint [name=close]": {
    top: "0.3rem", right: "0.3rem", width: "1.75rem", height: "1.75rem", color: "var(--soft)", fontSize: "1.1rem", cursor: "pointer",
  },
  ".cm-tooltip": {
    maxWidth: "min(36rem, 90vw)", backgroundColor: "var(--raised)", border: "1px solid var(--line)", borderRadius: "6px",
    boxShadow: "var(--lift)", fontFamily: "var(--sans)",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { maxHeight: "16rem", fontFamily: "var(--mono)", fontSize: "0.8125rem" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": { padding: "0.15rem 0.5rem" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]": { backgroundColor: "var(--accent-soft)", color: "var(--ink)" },
  ".cm-completionDetail": { color: "var(--soft)", fontStyle: "normal" },
  ".cm-completionMatchedText": { textDecoration: "none", fontWeight: "600" },
  ".cm-tooltip.cm-completionInfo": { padding: "0" },
  ".key-about": { maxWidth: "min(28rem, 55vw)", padding: "0.35rem 0.6rem", overflowWrap: "anywhere" },
  ".key-about p": { margin: "0.1rem 0" },
  ".key-about .soft": { fontSize: "0.75rem" },
  ".cm-diagnostic": { padding: "0.35rem 0.6rem", whiteSpace: "pre-wrap" },
  ".cm-diagnostic-error": { borderLeftColor: "var(--bad)" },
  ".cm-diagnostic-warning": { borderLeftColor: "var(--wait)" },
  ".cm-lintRange-error, .cm-lintRange-warning": {
    backgroundImage: "none", textDecoration: "underline wavy var(--bad)", textUnderlineOffset: "0.2em", textDecorationSkipInk: "none",
  },
  ".cm-lintRange-warning": { textDecorationColor: "var(--wait)" },
  ".cm-lintRange-active": { backgroundColor: "var(--bad-soft)" },
  ".cm-panel.cm-panel-lint ul": { maxHeight: "9rem" },
  ".cm-panel.cm-panel-lint ul [aria-selected], .cm-panel.cm-panel-lint ul:focus [aria-selected]": {
    backgroundColor: "var(--accent-soft)", color: "var(--ink)",
  },
  ".cm-mark, .cm-mark *": { color: "var(--soft)" },
  ".cm-mine": { backgroundColor: "var(--plus-soft)" },
  ".cm-theirs": { backgroundColor: "var(--accent-soft)" },
  ".cm-base": { color: "var(--soft)" },
  ".cm-changed-words, .cm-changed-words *": { color: "var(--ink)" },
  ".cm-mine .cm-changed-words": { backgroundColor: "var(--plus-mark)" },
  ".cm-base .cm-changed-words": { backgroundColor: "var(--minus-mark)" },
  ".cm-theirs .cm-changed-words": { backgroundColor: "color-mix(in srgb, var(--accent) 28%, var(--surface))" },
  ".cm-differs": { fontWeight: "600", textDecoration: "underline", textUnderlineOffset: "3px" },
  ".cm-take": { display: "flex", flexWrap: "wrap", gap: "0.35rem", padding: "0.3rem 0.4rem", fontFamily: "var(--sans)" },
});

export const theme = [look, syntaxHighlighting(colours)];
