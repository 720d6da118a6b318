// Confirmation dialogs that depend on the selection. Before a form or button with data-confirms is submitted, the
// script fetches a dialog from the server. Without JavaScript, the server responds to the submission with a
// confirmation page instead.
import { enhance } from "./enhance.ts";
import { when } from "./page.ts";

let asking = false;

/** Makes forms and buttons with data-confirms show the server's confirmation dialog, if there is one. */
export function bindConfirmations(): void {
  openLinked();
  addEventListener("hashchange", openLinked);
  document.addEventListener("submit", (event) => {
    const { target: form, submitter } = event;
    if (!(form instanceof HTMLFormElement) || ![form, submitter].some((e) => e?.hasAttribute("data-confirms"))) return;
    event.preventDefault();
    if (asking) return;
    asking = true;
    const action = submitter?.getAttribute("formaction") ?? form.getAttribute("action") ?? "";
    const fields = [...new FormData(form, submitter)].map(([name, value]): [string, string] => [name, typeof value === "string" ? value : ""]);
    void fetchDialog(action, fields).then((dialog) => {
      if (dialog) show(dialog, submitter);
      else submit(action, fields);
      // A second click must not repeat the action while the next page loads.
      setTimeout(() => (asking = false), dialog ? 0 : 2_000);
    });
  }, { capture: true });
}

/** Opens the dialog that the address names, but not again after a reload. */
function openLinked(): void {
  const details = document.getElementById(location.hash.slice(1));
  if (!(details instanceof HTMLDetailsElement) || !details.matches(".sure")) return;
  details.open = true;
  history.replaceState(history.state, "", location.pathname + location.search);
}

/**
 * Returns the dialog, or null if none is needed. Also returns null on error, so that the actual submission reports
 * the error.
 */
async function fetchDialog(action: string, fields: [string, string][]): Promise<HTMLDetailsElement | null> {
  try {
    const response = await fetch(action, { method: "POST", body: new URLSearchParams([...fields, ["dialog", "1"]]), redirect: "manual" });
    if (response.status !== 200) return null;
    return new DOMParser().parseFromString(await response.text(), "text/html").querySelector<HTMLDetailsElement>("body > details.sure");
  } catch {
    return null;
  }
}

function show(details: HTMLDetailsElement, opener: HTMLElement | null): void {
  details.querySelector("summary")?.setAttribute("hidden", "");
  when(details, "closes", () => {
    details.remove();
    // A click in the dialog has closed the menu that contains the opener.
    (opener?.closest("details:not([open])")?.querySelector("summary") ?? opener)?.focus();
  });
  details.open = true;
  document.body.append(details);
  enhance(document);
}

/** Submits a copy of the form, because a live update may have replaced the original in the meantime. */
function submit(action: string, fields: [string, string][]): void {
  const form = Object.assign(document.createElement("form"), { method: "post", action, hidden: true });
  for (const [name, value] of fields) form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
  document.body.append(form);
  form.submit();
}
