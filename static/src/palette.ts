// The command palette: one input that finds pages, configurations, keys, applications, namespaces, clients and actions.
import { getJSON, root, word } from "./page.ts";
import { address, except, iconNamed, noteOpened, type Shortcut, stored } from "./shortcuts.ts";

interface Entry extends Shortcut {
  /** The kind of its group, for results from the server. */
  kind?: string;
  /** Other names of a page, in lower case. */
  aliases?: string[];
}

interface Group {
  title: string;
  entries: Entry[];
}

const most = 8;
/** The icons for search results from the server, by kind. */
const icons: Record<string, string> = { verbs: "config", activity: "feed", keys: "config", applications: "clients", configs: "config", services: "services", namespaces: "namespaces", clients: "clients", users: "user", manual: "manual", actions: "search" };

/** Opens the palette on Ctrl+K, ⌘K or a click on the search box at the top of the page. */
export function bindPalette(): void {
  const dialog = document.getElementById("palette");
  if (!(dialog instanceof HTMLDialogElement)) return;
  const input = dialog.querySelector("input");
  const list = dialog.querySelector<HTMLElement>("[role=listbox]");
  if (!input || !list) return;
  let chosen = 0;
  let asked: AbortController | undefined;
  let searching: Promise<void> | undefined;
  let turn = 0; // incremented when the user types or opens the palette
  let edited: Entry[] = []; // what the user has changed last, in any browser
  let moved = false; // whether the user has pressed an arrow key since typing

  const options = () => [...list.querySelectorAll<HTMLElement>("[role=option]")];
  const mark = (at: number) => {
    const all = options();
    chosen = all.length === 0 ? 0 : (at + all.length) % all.length;
    for (const [i, option] of all.entries()) option.setAttribute("aria-selected", String(i === chosen));
    const now = all[chosen];
    input.setAttribute("aria-activedescendant", now?.id ?? "");
    now?.scrollIntoView({ block: "nearest" });
  };
  /** Shows the groups. The entry whose URL is `keep` stays selected. */
  const show = (groups: Group[], keep = "") => {
    const filled = groups.filter((g) => g.entries.length > 0);
    list.replaceChildren(...filled.map((g, i) => groupOf(g, i)));
    if (filled.length === 0) {
      const none = document.createElement("p");
      none.textContent = dialog.dataset.none ?? "";
      list.append(none);
    }
    mark(Math.max(0, options().findIndex((o) => address(o.dataset.href) === keep)));
  };
  const go = (option: HTMLElement | undefined) => {
    const href = option?.dataset.href;
    if (!href || new URL(href, location.href).origin !== location.origin) return;
    const { kind } = option.dataset;
    // Configurations and applications note their visits themselves, and most other entries are of no use later.
    if (kind === "services" || kind === "namespaces") noteOpened({ text: option.dataset.text ?? "", where: option.dataset.where, href, icon: option.dataset.icon });
    dialog.close();
    location.assign(href);
  };
  const search = async () => {
    asked?.abort();
    const text = input.value.trim();
    let local = localGroups(dialog, text, edited);
    show([...local.first, ...local.rest]);
    if (text.length === 1) return;
    asked = new AbortController();
    try {
      const remote = await getJSON<{ groups: { kind: string; title?: string; entries: Entry[] }[] }>(
        `${root}console/find?${new URLSearchParams({ q: text, ns: word("ns") })}`,
        asked.signal,
      );
      if (!remote) return;
      // Keep the entry that the user has selected meanwhile.
      const keep = chosen > 0 ? address(options()[chosen]?.dataset.href) : "";
      const found = remote.groups.map((g) => ({ title: g.title ?? dialog.dataset[g.kind] ?? "", entries: g.entries.map((e) => ({ ...e, href: root + e.href.slice(1), icon: icons[g.kind], kind: g.kind })) }));
      if (text === "") {
        edited = found.splice(0).flatMap((g) => g.entries);
        local = localGroups(dialog, text, edited);
      }
      show(withoutRepeats([...local.first, ...found, ...local.rest]), keep);
    } catch {
      // The user has typed another letter, or the server doesn't respond. Keep the entries that are shown.
    }
  };
  const open = () => {
    if (dialog.open) return;
    input.value = "";
    dialog.showModal();
    typed();
  };

  const typed = () => {
    moved = false;
    turn++;
    const now = search().finally(() => searching === now && (searching = undefined));
    searching = now;
  };
  input.addEventListener("input", (event) => {
    if (!(event instanceof InputEvent && event.isComposing)) typed();
  });
  input.addEventListener("compositionend", typed);
  input.addEventListener("keydown", (event) => {
    if (event.isComposing) return;
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      event.preventDefault();
      moved = true;
      mark(chosen + (event.key === "ArrowDown" ? 1 : -1));
    } else if (event.key === "Enter") {
      event.preventDefault();
      // Wait for a running search, because its results can change which entry is first.
      const asked = turn;
      const answer = moved ? undefined : searching;
      void Promise.resolve(answer).then(() => asked === turn && dialog.open && go(options()[chosen]));
    }
  });
  list.addEventListener("click", (event) => {
    if (event.target instanceof Element) go(event.target.closest<HTMLElement>("[role=option]") ?? undefined);
  });
  dialog.addEventListener("click", (event) => {
    if (event.target === dialog) dialog.close();
  });
  document.getElementById("palette-open")?.addEventListener("click", (event) => {
    event.preventDefault();
    open();
  });
  document.addEventListener("keydown", (event) => {
    if ((event.ctrlKey || event.metaKey) && !event.altKey && !event.shiftKey && event.key.toLowerCase() === "k") {
      event.preventDefault();
      open();
    }
  });
}

/** Removes the entries that an earlier group has. Commands stay, because they say what to do at their address. */
function withoutRepeats(groups: Group[]): Group[] {
  const seen: Entry[] = [];
  return groups.map((g) => {
    if (g.entries[0]?.kind === "verbs") return g;
    const entries = except(g.entries, seen);
    seen.push(...entries);
    return { ...g, entries };
  });
}

function groupOf(group: Group, index: number): HTMLElement {
  const box = document.createElement("div");
  box.setAttribute("role", "group");
  const title = document.createElement("span");
  title.textContent = group.title;
  title.id = `palette-group-${index}`;
  box.setAttribute("aria-labelledby", title.id);
  box.append(title);
  for (const [i, entry] of group.entries.entries()) {
    const option = document.createElement("div");
    option.setAttribute("role", "option");
    option.id = `palette-${index}-${i}`;
    option.dataset.href = entry.href;
    option.dataset.text = entry.text;
    if (entry.kind) option.dataset.kind = entry.kind;
    if (entry.where) option.dataset.where = entry.where;
    const icon = entry.icon && iconNamed(entry.icon);
    if (icon) {
      option.dataset.icon = entry.icon;
      option.append(icon);
    }
    const text = document.createElement("bdi");
    text.textContent = entry.text;
    option.append(text);
    if (entry.where) {
      const where = document.createElement("span");
      where.className = "where";
      where.textContent = entry.where;
      option.append(where);
    }
    box.append(option);
  }
  return box;
}

/**
 * Returns the matching entries that need no server request: recent entries, pages, namespaces and actions. `first`
 * contains the most likely matches: starred and recent entries, and pages whose names start with the text.
 */
function localGroups(dialog: HTMLElement, text: string, edited: Entry[]): { first: Group[]; rest: Group[] } {
  const data = dialog.dataset;
  const links = (selector: string, icon?: string): Entry[] =>
    [...document.querySelectorAll<HTMLAnchorElement>(selector)].map((a) => ({ text: (a.querySelector(".switcher-name, span:not(.dot)") ?? a).textContent?.trim() ?? "", href: a.href, icon: icon ?? iconIn(a), aliases: a.dataset.aliases?.split(",") }));
  const named = (selector: string, format = "%s"): Entry[] =>
    [...document.querySelectorAll<HTMLAnchorElement>(selector)].map((a) => ({ text: format.replace("%s", a.getAttribute("aria-label") ?? a.textContent ?? ""), href: a.href, icon: iconIn(a) ?? "language" }));
  const actions: Entry[] = [
    { text: data.new ?? "", href: `${root}console/config/new?${new URLSearchParams({ ns: word("ns") })}`, icon: "plus" },
    ...named(".side [data-theme-choice]", data.themeWord),
    ...named(".side [hreflang]", data.languageWord),
  ];
  const lower = text.toLowerCase();
  const matches = (e: Entry) => fuzzy(e.text.toLowerCase(), lower) || e.aliases?.some((name) => name.startsWith(lower));
  const match = (entries: Entry[], always = false) => {
    const found = text === "" ? (always ? entries : []) : entries.filter(matches);
    return found.slice(0, most);
  };
  const pages = match(links("nav .nav a, #palette-icons a"), true);
  const begun = (entry: Entry) => text === "" || entry.text.toLowerCase().startsWith(lower) || entry.aliases?.includes(lower);
  const hasWords = (e: Entry) => lower.split(/\s+/).every((part) => `${e.text} ${e.where ?? ""}`.toLowerCase().includes(part));
  const isNamed = (e: Entry) => hasWords(e) && e.text.toLowerCase().includes(lower.split(/\s/)[0]!);
  const starred = stored("starred");
  const recent = except([...edited, ...except(stored("opened"), edited)], starred);
  const own = [
    { title: data.starred ?? "", entries: starred.filter(isNamed) },
    { title: data.recent ?? "", entries: recent.filter(isNamed).slice(0, most) },
  ];
  const begunPages = { title: data.pages ?? "", entries: pages.filter(begun) };
  return {
    first: text === "" ? [...own, begunPages] : [begunPages, ...own],
    rest: [
      { title: data.pages ?? "", entries: pages.filter((entry) => !begun(entry)) },
      { title: data.namespaces ?? "", entries: match(links("#namespace-list a", "namespaces")) },
      { title: data.actions ?? "", entries: match(actions, true) },
    ],
  };
}

/** Returns the name of the icon in a link. */
function iconIn(link: HTMLElement): string | undefined {
  return [...(link.querySelector(".icon")?.classList ?? [])].find((name) => name.startsWith("icon-"))?.slice(5);
}

/** Reports whether `long` contains the letters of `short` in the same order. */
function fuzzy(long: string, short: string): boolean {
  let at = 0;
  for (const letter of short) {
    if (letter === " ") continue;
    at = long.indexOf(letter, at) + 1;
    if (at === 0) return false;
  }
  return true;
}
