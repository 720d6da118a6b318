// Enhances server-rendered pages with copy buttons, filters, toasts and lazily loaded modules.
import { bindAccess } from "./access.ts";
import { bindFilters, bindSearch } from "./list.ts";
import { bindSelection } from "./selection.ts";
import { say, when, word } from "./page.ts";
import { bindPanel } from "./panels.ts";
import { bindSettings } from "./settings-form.ts";

const menus = "details.switcher, details.account, details.menu";

/** Enhances the elements below root that haven't been enhanced yet. */
export function enhance(root: ParentNode): void {
  for (const button of fresh<HTMLButtonElement>(root, "[data-copy-text], [data-copies]")) bindCopy(button);
  for (const input of fresh<HTMLInputElement>(root, "input[data-filter]")) bindFilter(input);
  for (const input of fresh<HTMLInputElement>(root, "input[type=file][data-max]")) bindFile(input);
  for (const slider of fresh<HTMLInputElement>(root, "input[data-slides]")) bindSlider(slider);
  for (const box of fresh<HTMLElement>(root, "[data-new-namespace]")) bindProposedID(box);
  for (const form of fresh<HTMLFormElement>(root, "form[data-access]")) bindAccess(form);
  for (const form of fresh<HTMLFormElement>(root, "form[data-settings]")) bindSettings(form);
  for (const toast of fresh<HTMLElement>(root, ".toast")) bindToast(toast);
  for (const form of fresh<HTMLFormElement>(root, "form[method=post]")) bindOnce(form);
  for (const box of fresh<HTMLElement>(root, "[data-select-all]")) bindSelection(box);
  for (const form of fresh<HTMLFormElement>(root, "form.filters[role=search]")) bindFilters(form);
  for (const form of fresh<HTMLFormElement>(root, "form[data-live-search]")) bindSearch(form);
  for (const menu of fresh<HTMLDetailsElement>(root, menus)) bindMenu(menu);
  for (const confirm of fresh<HTMLDetailsElement>(root, "details.sure")) bindConfirm(confirm);
  for (const panel of fresh<HTMLElement>(root, ".edit-panel")) bindPanel(panel);
  for (const box of fresh<HTMLElement>(root, "[data-editor]")) void import("./editor.ts").then((m) => m.mountEditor(box), () => box.classList.add("plain"));
  for (const part of fresh<HTMLElement>(root, "[data-edit]")) void import("./edit.ts").then((m) => m.bindEdit(part));
  // Select only pre elements, because the editor has the same attribute.
  for (const box of fresh<HTMLElement>(root, "pre[data-language]")) setTimeout(() => void import("./highlight.ts").then((m) => m.highlight(box)));
  for (const box of fresh<HTMLElement>(root, "[data-chart]")) void import("./chart.ts").then((m) => m.mountChart(box));
  for (const box of fresh<HTMLElement>(root, "[data-lanes]")) void import("./lanes.ts").then((m) => m.mountLanes(box));
  for (const box of fresh<HTMLElement>(root, "[data-activity]")) void import("./activity.ts").then((m) => m.mountActivity(box));
  for (const link of fresh<HTMLAnchorElement>(root, "a[data-rows]")) void import("./activity.ts").then((m) => m.loadBurst(link));
  for (const link of fresh<HTMLAnchorElement>(root, "a[data-diff]")) void import("./activity.ts").then((m) => m.loadDiff(link));
  // A selection such as that of the namespace changes the whole page.
  for (const select of fresh<HTMLSelectElement>(root, "[data-navigates] select")) {
    select.addEventListener("input", (event) => {
      event.stopPropagation();
      // With this parameter, the next page gives the focus back.
      const name = select.form?.dataset.navigates;
      if (name) select.after(Object.assign(document.createElement("input"), { type: "hidden", name, value: select.name }));
      select.form?.submit();
    });
  }
  // Links with this attribute preserve the line anchor of the current URL.
  for (const link of fresh<HTMLAnchorElement>(root, "a[data-same-line]")) link.addEventListener("click", () => (link.hash = location.hash));
  for (const link of fresh<HTMLAnchorElement>(root, "#namespace-list a")) link.addEventListener("click", () => keepFilters(link));
}

/** Adds the filters of the current list to a link that shows it in another namespace. */
function keepFilters(link: HTMLAnchorElement): void {
  if (link.pathname !== location.pathname || link.search.includes("dataId=")) return;
  const query = new URLSearchParams(link.search);
  for (const [name, value] of new URLSearchParams(location.search)) {
    if (value && !["ns", "all", "in", "page", "next", "before", "burst"].includes(name)) query.append(name, value);
  }
  link.search = query.toString();
}

/** The enhanced elements by selector. An element can match several selectors. */
const seen = new Map<string, WeakSet<Element>>();

function* fresh<E extends HTMLElement>(root: ParentNode, selector: string): Generator<E> {
  const known = seen.get(selector) ?? new WeakSet<Element>();
  seen.set(selector, known);
  for (const element of root.querySelectorAll<E>(selector)) {
    if (known.has(element)) continue;
    known.add(element);
    yield element;
  }
}

/** Copies the text in data-copy-text, or the text of the element that data-copies selects. */
function bindCopy(button: HTMLButtonElement): void {
  const label = [...button.childNodes];
  button.addEventListener("click", async () => {
    const of = document.querySelector<HTMLElement>(button.dataset.copies || "none");
    if (!(await copy(button.dataset.copyText ?? of?.textContent ?? "", of))) return;
    const warning = of?.textContent?.includes("((hidden") ? button.dataset.copiedHidden : undefined;
    button.textContent = warning ?? word("copied");
    say(button.textContent);
    setTimeout(() => {
      button.replaceChildren(...label);
      say("");
    }, warning ? 8000 : 1600);
  });
}

/**
 * Copies a text and reports whether that worked. Browsers offer the clipboard API only with HTTPS or on
 * localhost. Otherwise the text is copied through a selection.
 */
export async function copy(text: string, shown?: HTMLElement | null): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const area = document.createElement("textarea");
    area.value = text;
    area.className = "unseen";
    document.body.append(area);
    area.select();
    const done = document.execCommand("copy");
    area.remove();
    // Select the text, so that the user can copy it manually.
    if (!done && shown) getSelection()?.selectAllChildren(shown);
    return done;
  }
}

/**
 * Keeps a slider and a number field in sync. If the field is empty, the slider shows the value in its
 * placeholder.
 */
function bindSlider(slider: HTMLInputElement): void {
  const field = document.getElementById(slider.dataset.slides ?? "") as HTMLInputElement | null;
  if (!field) return;
  const follow = () => (slider.value = field.value.trim() || field.placeholder);
  follow();
  field.addEventListener("input", follow);
  slider.addEventListener("input", () => (field.value = slider.value));
}

/** Shows the ID that a new namespace gets from its name, as the placeholder of the empty field. */
function bindProposedID(box: HTMLElement): void {
  const name = box.querySelector<HTMLInputElement>("#name");
  const id = box.querySelector<HTMLInputElement>("#id");
  if (!name || !id) return;
  const propose = () => (id.placeholder = /^[\w-]{1,64}$/.exec(name.value.trim())?.[0] ?? "");
  name.addEventListener("input", propose);
  propose();
}

/** Hides the entries of a list that don't contain the typed text. */
function bindFilter(input: HTMLInputElement): void {
  const list = document.querySelector(input.dataset.filter ?? "");
  const apply = () => {
    const text = input.value.trim().toLowerCase();
    for (const item of list?.querySelectorAll<HTMLElement>("[data-name]") ?? []) {
      item.hidden = !item.dataset.name?.toLowerCase().includes(text);
    }
  };
  input.addEventListener("input", apply);
  input.addEventListener("keydown", (event) => {
    const links = [...(list?.querySelectorAll<HTMLAnchorElement>("[data-name]:not([hidden]) a") ?? [])];
    if (event.key === "Enter") {
      event.preventDefault(); // the field can be part of a form
      links[0]?.click();
    } else if (event.key === "ArrowDown") {
      event.preventDefault();
      links[0]?.focus();
    }
  });
}

/** Reports a file that is too large before it is sent, because the server would abort the upload. */
function bindFile(input: HTMLInputElement): void {
  input.addEventListener("change", () => {
    const size = input.files?.[0]?.size ?? 0;
    input.setCustomValidity(size > Number(input.dataset.max) ? (input.dataset.tooLarge ?? "") : "");
    input.reportValidity();
  });
}

/** Removes a toast after ten seconds, unless the pointer or the focus is on it. */
function bindToast(toast: HTMLElement): void {
  const close = document.createElement("button");
  close.type = "button";
  close.className = "icon-button";
  close.setAttribute("aria-label", word("close"));
  close.textContent = "×";
  close.addEventListener("click", () => toast.remove());
  toast.append(close);
  let timer = setTimeout(() => toast.remove(), 10_000);
  const hold = () => clearTimeout(timer);
  const release = () => {
    hold();
    timer = setTimeout(() => toast.remove(), 10_000);
  };
  toast.addEventListener("pointerenter", hold);
  toast.addEventListener("pointerleave", release);
  toast.addEventListener("focusin", hold);
  toast.addEventListener("focusout", release);
}

/** Prevents a form from being sent twice. It can be sent again when the user returns to the page. */
function bindOnce(form: HTMLFormElement): void {
  form.addEventListener("submit", (event) => {
    // Downloads may be repeated, because the page stays open.
    if (event.defaultPrevented || event.submitter?.hasAttribute("data-download")) return;
    if (form.getAttribute("aria-busy") === "true") {
      event.preventDefault();
      return;
    }
    const busy = [form, event.submitter];
    for (const element of busy) element?.setAttribute("aria-busy", "true");
    // Allow another attempt if the page wasn't left.
    setTimeout(() => busy.forEach((element) => element?.removeAttribute("aria-busy")), 10_000);
  });
}

addEventListener("pageshow", () => {
  for (const busy of document.querySelectorAll("[aria-busy=true]")) busy.removeAttribute("aria-busy");
});

/** Closes a menu when the user presses Escape, and focuses its first field when it opens. */
function bindMenu(menu: HTMLDetailsElement): void {
  when(menu, "opens", () => menu.querySelector<HTMLInputElement>("input:not([type=hidden])")?.focus());
  menu.addEventListener("keydown", (event) => {
    if (event.key !== "Escape" || !menu.open || menu.querySelector("dialog[open]")) return;
    menu.open = false;
    menu.querySelector("summary")?.focus();
    event.stopPropagation();
  });
}

/**
 * Shows a confirmation as a modal dialog while its <details> element is open. Focuses the input field or, if there
 * is none, the cancel button.
 */
function bindConfirm(details: HTMLDetailsElement): void {
  const dialog = details.querySelector("dialog");
  if (!dialog) return;
  const show = () => {
    if (!details.open || dialog.open) return;
    dialog.showModal();
    const first = dialog.querySelector<HTMLElement>("input:not([type=hidden]), select, [data-dismiss]");
    (dialog.querySelector<HTMLElement>("[autofocus]") ?? first)?.focus();
  };
  when(details, "opens", show);
  when(dialog, "closes", () => {
    details.open = false;
    details.querySelector("summary")?.focus();
  });
  dialog.addEventListener("click", (event) => {
    if (event.target === dialog || (event.target instanceof Element && event.target.closest("[data-dismiss]"))) dialog.close();
  });
  show();
}

// Ignore Enter on a checkbox, because it would press the first button of the form, which may have any effect.
document.addEventListener("keydown", (event) => {
  if (event.key === "Enter" && event.target instanceof HTMLInputElement && event.target.type === "checkbox") event.preventDefault();
});

document.addEventListener("click", (event) => {
  for (const menu of document.querySelectorAll<HTMLDetailsElement>(menus)) {
    if (menu.open && event.target instanceof Node && !menu.contains(event.target)) menu.open = false;
  }
});
