// Find and replace, in one line above the text.
import {
  closeSearchPanel, findNext, findPrevious, getSearchQuery, replaceAll, replaceNext, SearchQuery, selectMatches, setSearchQuery,
} from "@codemirror/search";
import { EditorState, type Extension } from "@codemirror/state";
import { type Command, type EditorView, type Panel, runScopeHandlers } from "@codemirror/view";
import { button, element, setText } from "./editor-dom.ts";
import { touchesPlaceholder } from "./editor-secrets.ts";

/** Matches are counted up to this number, and in texts up to this length. */
const maxMatches = 1_000;
const big = 512 << 10;

const options = [["caseSensitive", "Match case", "Aa"], ["wholeWord", "Whole words", "ab"], ["regexp", "Regular expression", ".*"]] as const;

const isVisible: SearchQuery["test"] = (_match, state, from, to) => !touchesPlaceholder(state, from, to);

/** Makes every search skip hidden values, also one that a shortcut starts from the selection. Replacing a match would overwrite the secret. */
export const skipHiddenValues: Extension = EditorState.transactionExtender.of(({ effects }) => {
  const query = effects.filter((effect) => effect.is(setSearchQuery)).at(-1)?.value;
  return query && query.test !== isVisible ? { effects: setSearchQuery.of(new SearchQuery({ ...query, test: isVisible })) } : null;
});

export function findPanel(view: EditorView): Panel {
  const word = (phrase: string) => view.state.phrase(phrase);
  const query = () => getSearchQuery(view.state);
  const change = (part: Partial<SearchQuery>) => view.dispatch({ effects: setSearchQuery.of(new SearchQuery({ ...query(), ...part })) });
  const labelled = <E extends HTMLElement>(label: string, made: E): E => {
    made.title = word(label);
    made.setAttribute("aria-label", made.title);
    return made;
  };
  const field = (label: string, name: "search" | "replace") => {
    const input = labelled(label, element("input", ""));
    input.placeholder = word(label);
    input.spellcheck = false;
    input.addEventListener("input", () => change({ [name]: input.value }));
    return input;
  };
  const action = (label: string, run: Command) => button("edit-tool", word(label), () => run(view));
  const iconAction = (label: string, path: string, run: Command) => labelled(label, button("icon-button", icon(path), () => run(view)));

  const search = field("Find", "search");
  search.setAttribute("main-field", "true");
  const replace = field("Replace with", "replace");
  const count = element("output", "num");
  const toggles = options.map(([name, label, sign]) => {
    const toggle = labelled(label, button("edit-tool", "", () => change({ [name]: !query()[name] })));
    toggle.dataset.sign = sign;
    return toggle;
  });
  const selectAll = action("Select all", () => (view.focus(), selectMatches(view)));
  selectAll.classList.add("edit-wide");
  const finding = element("div", "",
    element("div", "find-query", search, count, ...toggles),
    iconAction("Previous", "M6 15l6-6 6 6", findPrevious),
    iconAction("Next", "M6 9l6 6 6-6", findNext),
    selectAll);
  const replacing = element("div", "", replace, action("Replace", replaceNext), action("Replace all", replaceAll));
  replacing.hidden = view.state.readOnly;
  const dom = element("div", "find-bar", finding, replacing, iconAction("Close", "M6 6l12 12M18 6 6 18", closeSearchPanel));
  dom.setAttribute("role", "search");
  dom.addEventListener("keydown", (event) => {
    if (event.isComposing) return;
    if (runScopeHandlers(view, event, "search-panel")) return event.preventDefault();
    if (event.key !== "Enter" || !(event.target instanceof HTMLInputElement)) return;
    event.preventDefault();
    if (event.target === replace) replaceNext(view);
    else if (event.shiftKey) findPrevious(view);
    else findNext(view);
  });

  const show = () => {
    if (search.value !== query().search) search.value = query().search;
    if (replace.value !== query().replace) replace.value = query().replace;
    options.forEach(([name], i) => toggles[i]?.setAttribute("aria-pressed", String(query()[name])));
    setText(count, matchCount(view.state));
  };
  show();
  return {
    dom,
    top: true,
    mount() {
      search.focus();
      search.select();
    },
    update({ docChanged, selectionSet, startState }) {
      if (docChanged || selectionSet || getSearchQuery(startState) !== query()) show();
    },
  };
}

function matchCount(state: EditorState): string {
  const query = getSearchQuery(state);
  if (!query.search || state.doc.length > big) return "";
  if (!query.valid) return state.phrase("Invalid");
  const { from, to } = state.selection.main;
  const cursor = query.getCursor(state);
  let total = 0;
  let current = 0;
  for (let match = cursor.next(); !match.done && total <= maxMatches; match = cursor.next()) {
    total++;
    if (match.value.from === from && match.value.to === to) current = total;
  }
  const shown = total > maxMatches ? `${maxMatches}+` : total;
  return current ? state.phrase("$1 of $2", current, shown) : state.phrase("$ found", shown);
}

function icon(path: string): SVGElement {
  const namespace = "http://www.w3.org/2000/svg";
  const svg = document.createElementNS(namespace, "svg");
  svg.classList.add("icon");
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.setAttribute("aria-hidden", "true");
  svg.appendChild(document.createElementNS(namespace, "path")).setAttribute("d", path);
  return svg;
}
