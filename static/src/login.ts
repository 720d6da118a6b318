// Sends the forms that start a session. They have no secret of a session yet, and a neighbouring host can set cookies.
// So behind a proxy that replaces Host, only a header can prove that they come from this page.
import { askServer, hideBanner, showBanner } from "./connection.ts";
import { root } from "./page.ts";
import { ownOrigin } from "./token.ts";

const entryToken = "input[name=entry]";

export function bindLogin(): void {
  if (!document.querySelector(entryToken)) return;
  checkSingleSignOn();
  document.addEventListener("submit", (event) => {
    const form = event.target;
    if (!(form instanceof HTMLFormElement) || !form.querySelector(entryToken)) return;
    event.preventDefault();
    if (!form.hasAttribute("aria-busy")) void send(form, event.submitter);
  }, { capture: true });
  // The user may have signed in in another tab.
  document.addEventListener("visibilitychange", async () => {
    if (document.hidden) return;
    const token = (await askServer(3_000))?.headers.get("Nacre-Form-Token");
    if (token && token !== "none") proceed();
  });
}

/** Opens the page that the user had asked for. The login page redirects there, and checks the address. */
function proceed(): void {
  const back = document.querySelector<HTMLInputElement>("input[name=back]")?.value ?? "/";
  // With an unchanged query, the browser would only scroll to the fragment.
  location.replace(`${root}console/login?${new URLSearchParams({ back, done: String(Date.now()) })}${location.hash}`);
}

/** Posts a form, and returns the answer with its page. The page is empty if the server doesn't respond. */
async function post(action: string, body: URLSearchParams): Promise<{ answer: Response | undefined; next: HTMLTemplateElement }> {
  const answer = await fetch(action, { method: "POST", headers: ownOrigin, body, redirect: "manual" }).catch(() => undefined);
  const next = document.createElement("template");
  next.innerHTML = (await answer?.text().catch(() => "")) ?? "";
  return { answer, next };
}

async function send(form: HTMLFormElement, button: HTMLElement | null): Promise<void> {
  const body = new URLSearchParams([...form.querySelectorAll("input")].map(({ name, value }) => [name, value]));
  for (const element of [form, button]) element?.setAttribute("aria-busy", "true");
  let { answer, next } = await post(form.action, body);
  // The form's cookie has expired, or another tab has replaced it. The refusal has the token of the current one.
  const current = next.content.querySelector<HTMLInputElement>(entryToken)?.value;
  if (answer?.status === 403 && current && current !== body.get("entry")) {
    body.set("entry", current);
    ({ answer, next } = await post(form.action, body));
  }
  if (answer?.type === "opaqueredirect") return proceed();

  for (const element of [form, button]) element?.removeAttribute("aria-busy");
  const main = next.content.querySelector("main#content");
  if (!main) return void showBanner("noAnswer");
  hideBanner("noAnswer");
  document.title = next.content.querySelector("title")?.text ?? document.title;
  document.getElementById("content")!.replaceWith(main);
  main.querySelector<HTMLElement>("[autofocus]")?.focus();
  checkSingleSignOn();
}

/** Says what a proxy lacks if the identity provider would send the user back to another host. */
function checkSingleSignOn(): void {
  const advice = document.querySelector<HTMLElement>("[data-sso-return]");
  if (!advice) return;
  const address = advice.dataset.ssoReturn!;
  advice.hidden = URL.canParse(address) && new URL(address).host === location.host;
}
