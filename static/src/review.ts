// The review, and what keeps the input of forms through Back, reload and an absent server.
import { checkConnection, isConnected } from "./connection.ts";
import { bindDecision } from "./decision.ts";
import { type Fields, here, isReturning, keep, readFields, take, trackLogin, writeFields } from "./kept.ts";
import { replayInput, root } from "./page.ts";
import { bindRequest } from "./request.ts";

export function bindReview(): void {
  trackLogin();
  replacePost();
  document.querySelectorAll<HTMLFormElement>("form[data-keep]").forEach(keepFields);
  document.querySelectorAll<HTMLFormElement>("form[data-decision]").forEach(bindDecision);
  document.querySelectorAll<HTMLFormElement>("form#decision").forEach(bindRequest);
  sendOnlyWhileConnected();
  const form = document.querySelector<HTMLFormElement>("form#review");
  // Escape returns to the editor, unless it closes something.
  document.addEventListener("keydown", (event) => {
    const isFree = !event.defaultPrevented && !event.repeat && !event.isComposing && !document.querySelector("dialog[open], details.menu[open]");
    if (event.key === "Escape" && isFree) document.querySelector<HTMLElement>(".review-back")?.click();
  });
  if (!form) return;
  // After a reload, the editor's entry in the history belongs to this document, too.
  const { pathname } = location;
  addEventListener("popstate", () => location.pathname !== pathname && location.reload());
  bindForm(form);
}

/** Binds a review that the editor has put into its own page. The result stores the user's input for the next review. */
export function bindInsertedReview(form: HTMLFormElement): () => void {
  const keepInput = keepFields(form, 0);
  bindForm(form);
  form.querySelector<HTMLElement>("#comment")?.focus({ preventScroll: true });
  queueMicrotask(() => replayInput(form)); // once htmx listens, so that it counts the clients of a restored choice
  return keepInput;
}

function bindForm(form: HTMLFormElement): void {
  // Autofocus would scroll past the diff on a narrow screen.
  if (document.activeElement === document.body && !form.querySelector("[autofocus]")) form.querySelector<HTMLElement>("#comment")?.focus({ preventScroll: true });
  bindSelectAll(form);
  bindDecision(form);
  // After a change of the target or a name, the diff is outdated until it is shown again.
  form.addEventListener("input", ({ target }) => {
    if (!(target instanceof Element) || !target.closest('[data-inputs=""]')) return;
    document.getElementById("refresh")?.classList.add("primary");
    for (const button of form.querySelectorAll<HTMLButtonElement>("button:not(#refresh)")) button.disabled = true;
  });
  // Enter presses the button next to a field, if it has one, and not the one that publishes now.
  form.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.isComposing || !(event.target instanceof HTMLInputElement)) return;
    if ((event.ctrlKey || event.metaKey) && event.target.closest("[data-inputs=live]")) return;
    const button = event.target.closest("[data-inputs]") && document.getElementById("refresh");
    if (!button) return;
    event.preventDefault();
    event.stopPropagation();
    button.click();
  });
}

function bindSelectAll(form: HTMLFormElement): void {
  const update = (event?: Event) => {
    const all = form.querySelector<HTMLInputElement>("#take-all");
    if (!all) return;
    const boxes = [...form.querySelectorAll<HTMLInputElement>("[name=take]")];
    if (event?.target === all) for (const box of boxes) box.checked = all.checked;
    all.checked = boxes.every((box) => box.checked);
  };
  form.addEventListener("change", update);
  document.addEventListener("htmx:after:swap", update);
  update();
}

/** Gives the answer to a form an address that the browser can load again: its own, or that of the form. */
function replacePost(): void {
  const own = document.querySelector<HTMLLinkElement>("link[rel=canonical]")?.href;
  if (!own) return;
  const useReferrer = new URL(own).pathname === root && document.referrer.startsWith(location.origin + root);
  history.replaceState(history.state, "", useReferrer ? document.referrer : own);
}

/** The comments of an author and of a reviewer. */
const commentFields = ["comment", "text"];

/** Takes over the comment of an earlier review. Its time, canary or rollout must not silently become a publish to all clients now. */
function continueReview(form: HTMLFormElement, earlier: Fields): void {
  const kept = form.matches("#review") ? [...commentFields, "publishAt"] : commentFields;
  writeFields(form, Object.fromEntries(Object.entries(earlier).filter(([field, value]) => value && kept.includes(field))));
  const way = ["some", "guarded"].find((name) => earlier[`for=${name}`]);
  const target = way && form.querySelector(`.target:has([name=for][value=${way}])`);
  if (target) writeFields(target, earlier);
}

/** Restores the fields when the user returns, and some of them when the user edits and reviews again. The result stores them. */
function keepFields(form: HTMLFormElement, index: number): () => void {
  const name = form.dataset.keep || `${here()} ${index}`;
  const left = take<{ fields: Fields; address: string; sent: boolean }>(name);
  if (left?.address === here() && isReturning()) writeFields(form, left.fields);
  else if (left && !left.sent) continueReview(form, left.fields);
  let sent = false;
  form.addEventListener("submit", (event) => (sent = !event.submitter?.hasAttribute("formaction")));
  const address = here();
  const keepInput = () => keep(name, { fields: readFields(form), address, sent });
  addEventListener("pagehide", () => form.isConnected && keepInput());
  return keepInput;
}

/** Reports whether to ask the server before a form is sent: always for long texts, and otherwise if there is doubt. */
function needsCheck(form: HTMLFormElement): boolean {
  if (form.matches("[data-keep], #edit")) return true;
  return !isConnected() && form.matches(':has(input[name=csrf]):not([action$="/logout"])');
}

/** Holds a form back without a server or a session, because the browser would replace the page with an error. */
function sendOnlyWhileConnected(): void {
  let state: "idle" | "asking" | "sending" = "idle";
  document.addEventListener("submit", async (event) => {
    const { target: form, submitter } = event;
    if (state === "sending" || !(form instanceof HTMLFormElement) || !needsCheck(form)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    if (state === "asking" || form.hasAttribute("aria-busy")) return;
    state = "asking";
    submitter?.setAttribute("aria-busy", "true");
    try {
      const responds = await checkConnection(30_000);
      submitter?.removeAttribute("aria-busy");
      if (!responds) return form.closest("dialog")?.close(); // it would cover the banner
      if (submitter && !submitter.isConnected) return; // a refresh has removed the action
      state = "sending";
      form.requestSubmit(submitter);
    } finally {
      state = "idle";
    }
  }, { capture: true });
}
