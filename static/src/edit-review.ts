// Shows the review in the editor's page. The editor only hides, so going back keeps its cursor, scroll position and undo history.
import htmx from "htmx.org";
import type { Editor } from "./editor.ts";
import { here } from "./kept.ts";
import { bindInsertedReview } from "./review.ts";

interface Review {
  address: string;
  title: string;
  content: HTMLElement;
  form: HTMLFormElement;
}

/** Asks for the review. Returns undefined if the server answers with anything else, such as errors, a merge or the login. */
async function fetchReview(form: HTMLFormElement): Promise<Review | undefined> {
  try {
    // With these types, the server gives the review an address that can be reloaded.
    const answer = await fetch(form.action, { method: "POST", body: new FormData(form), headers: { Accept: "text/html,application/xhtml+xml" } });
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    const review = page.querySelector<HTMLFormElement>("form#review[data-submit-key]");
    if (!answer.ok || !answer.redirected || !review) return undefined;
    for (const part of page.querySelectorAll("noscript")) part.remove();
    const content = document.createElement("div");
    content.append(...(page.querySelector("main")?.childNodes ?? []));
    return { address: answer.url, title: page.title, content, form: review };
  } catch {
    return undefined;
  }
}

/** Binds the editor's form. `part` is the element that hides while the review is shown. */
export function bindReviewInPlace(part: HTMLElement, form: HTMLFormElement, editor: Editor): void {
  let close: (() => void) | undefined;
  let leavesPage = false;
  let editorAddress = here();
  if (history.state?.review) history.replaceState(null, ""); // the review has expired, and its address led here
  // htmx would load the page again whenever the user goes back to it.
  document.addEventListener("htmx:before:history:restore", (event) => event.preventDefault());

  const show = (review: Review, isNewEntry: boolean) => {
    const { title } = document;
    const scroll = editor.view.scrollSnapshot();
    if (isNewEntry) {
      editorAddress = here();
      history.pushState({ review: true }, "", review.address);
    } else {
      history.replaceState({ review: true }, "", review.address);
    }
    form.dataset.address = editorAddress;
    part.hidden = true;
    part.after(review.content);
    document.title = review.title;
    scrollTo(0, 0);
    const keepInput = bindInsertedReview(review.form);
    review.content.dispatchEvent(new Event("nacre:inserted", { bubbles: true }));
    htmx.process(review.content);
    review.content.querySelector("[name=do][value=back]")?.addEventListener("click", (event) => {
      event.preventDefault();
      history.back();
    });
    close = () => {
      keepInput();
      review.content.remove();
      part.hidden = false;
      document.title = title;
      editor.view.focus();
      editor.view.dispatch({ effects: scroll });
    };
  };

  const open = async (isNewEntry: boolean) => {
    await editor.saveDraft();
    const text = editor.text();
    const field = form.querySelector<HTMLInputElement>("input[name=draft]");
    const review = await fetchReview(form);
    for (const busy of part.querySelectorAll("[aria-busy=true]")) busy.removeAttribute("aria-busy");
    // The server saves the draft if the editor couldn't.
    const draft = review?.form.querySelector<HTMLInputElement>("input[name=draft]")?.value;
    if (field && draft && Number(draft) > Number(field.value)) {
      field.value = draft;
      editor.draftOver(Number(draft));
    }
    if (text !== editor.text()) return form.requestSubmit(); // the user has continued typing
    if (review) return show(review, isNewEntry);
    leavesPage = true;
    form.requestSubmit();
  };

  // On the document, this runs after the form's own listeners have checked it and filled its fields.
  document.addEventListener("submit", (event) => {
    if (event.target !== form || event.defaultPrevented || event.submitter?.hasAttribute("name")) return;
    if (leavesPage) return void (leavesPage = false);
    event.preventDefault();
    void open(!history.state?.review);
  });
  addEventListener("popstate", () => {
    close?.();
    close = undefined;
    if (history.state?.review) form.requestSubmit(); // Forward: the text may have changed since that review
    else delete form.dataset.address;
  });
}
