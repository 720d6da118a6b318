// The editor's status bar: problems, conflicts, the cursor's position, secrets and receivers.
import type { Page } from "./edit-page.ts";
import type { Checked, Problem } from "./editor-check.ts";
import { button, element, setText } from "./editor-dom.ts";
import { keyPath } from "./editor-path.ts";
import { secretCount } from "./editor-secrets.ts";
import { nextConflict } from "./merge.ts";
import { getJSON } from "./page.ts";

export function bindStatus(page: Page): void {
  bindProblems(page);
  bindPlace(page);
  bindSecretCount(page);
  bindReceivers(page);
}

/** Counts and lists the problems in the content, together with the reasons why the form was refused. */
function bindProblems({ form, box, editor, words }: Page): void {
  const verdict = form.querySelector<HTMLElement>("[data-verdict]")!;
  const menu = form.querySelector<HTMLDetailsElement>("#problems details")!;
  const list = menu.querySelector("ul")!;
  const phrase = (text: string, ...values: number[]) => editor.view.state.phrase(text, ...values);
  const refusals = () => [...list.querySelectorAll<HTMLElement>("[data-refusal]")];
  let last: Checked | undefined;

  const item = ({ line, column, severity, text }: Problem) => {
    const place = button("problem-place", phrase("Line $1, column $2", line, column), () => {
      menu.open = false;
      editor.goTo(line, column);
    });
    return element("li", `problem-${severity}`, element("span", "unseen", words[severity] ?? ""), place, element("span", "", text));
  };
  const whyUnchecked = () => {
    if (last?.status === 401) return words.loginEnded;
    if (editor.isBig()) return words.big;
    if (!last) return "";
    if (last.status === 403) return words.checkDenied;
    // With 502 and 504, a proxy says that the server didn't respond.
    return last.status && ![200, 502, 504].includes(last.status) ? words.checkFailed : words.notChecked;
  };
  const show = () => {
    const count = list.children.length;
    const counted = phrase(count === 1 ? "1 problem" : "$ problems", count);
    const isChecked = last?.ok ?? false;
    menu.hidden = count === 0;
    setText(menu.querySelector("summary span"), counted);
    if (isChecked) setText(verdict, count ? counted : words.none);
    else setText(verdict, whyUnchecked());
    verdict.classList.toggle("unseen", isChecked && count > 0); // only for screen readers
    verdict.classList.toggle("edit-valid", isChecked && count === 0);
    if (isChecked && !list.querySelector(".problem-error")) {
      for (const alert of form.closest("[data-edit]")?.querySelectorAll(".problem") ?? []) alert.remove();
      form.querySelector("[data-has-conflict] > :first-child p > span")?.remove();
    }
  };
  box.addEventListener("nacre:checked", (event) => {
    last = (event as CustomEvent<Checked>).detail;
    const { problems } = last;
    const others = refusals().filter((refusal) => !problems.some((p) => p.text === refusal.lastElementChild?.textContent));
    list.replaceChildren(...others, ...problems.map(item));
    show();
  });
  form.addEventListener("input", ({ target }) => {
    if (!(target instanceof HTMLInputElement) || !target.closest(".wrong")) return;
    target.removeAttribute("aria-invalid");
    target.parentElement?.classList.remove("wrong");
    target.parentElement?.querySelector(".error")?.remove();
    refusals().find((refusal) => refusal.dataset.field === target.name)?.remove();
    show();
  });
  editor.onUpdate(({ docChanged }) => {
    if (!docChanged) return;
    menu.open = false;
    refusals().find((refusal) => refusal.dataset.field === "content")?.remove();
  });
  show();
}

function bindPlace({ form, editor }: Page): void {
  const conflicts = form.querySelector<HTMLElement>("[data-conflicts]")!;
  const check = form.querySelector<HTMLElement>("[data-check-now]")!;
  const position = form.querySelector(".edit-place span");
  const path = form.querySelector(".edit-place bdi")!;
  conflicts.addEventListener("click", () => nextConflict(editor.view));
  check.addEventListener("click", () => void editor.check());
  const show = () => {
    const { state } = editor.view;
    const left = editor.conflicts();
    conflicts.hidden = left === 0;
    setText(conflicts, state.phrase(left === 1 ? "1 conflict" : "$ conflicts", left));
    check.hidden = !editor.isBig();
    const { head } = state.selection.main;
    const line = state.doc.lineAt(head);
    setText(position, state.phrase("Line $1, column $2", line.number, head - line.from + 1));
    const names = left ? [] : keyPath(state, editor.type());
    const key = names.pop() ?? "";
    path.replaceChildren([...names, ""].join("."), element("b", "", key));
  };
  editor.onUpdate(({ transactions }) => transactions.length > 0 && show());
  show();
}

function bindSecretCount({ form, box, editor }: Page): void {
  const secrets = form.querySelector<HTMLElement>("#secrets");
  if (!secrets) return;
  const show = () => {
    const { state } = editor.view;
    const count = secretCount(state);
    secrets.hidden = count === 0;
    const counted = state.phrase(count === 1 ? "1 secret" : "$ secrets", count);
    secrets.querySelector("[data-secret-count]")?.replaceChildren(counted, element("span", "edit-wide", ` ${state.phrase("hidden")}`));
  };
  box.addEventListener("nacre:checked", show);
  show();
}

/** Shows who will receive the change. Clients may already subscribe to the name of a new configuration. */
function bindReceivers({ form, target }: Page): void {
  const receivers = form.querySelector<HTMLElement>("[data-receivers]");
  if (!receivers) return;
  const load = async () => {
    const query = target().toString();
    const found = await getJSON<{ count: string; text: string }>(`${receivers.dataset.receivers}?${query}`).catch(() => undefined);
    if (query !== target().toString()) return;
    setText(receivers.firstElementChild, found?.count);
    setText(receivers.lastElementChild, found?.text);
    receivers.lastElementChild?.classList.toggle("edit-wide", !!found?.count);
  };
  form.querySelector(".edit-names")?.addEventListener("change", load);
  document.addEventListener("nacre:back", load);
  void load();
}
