// Functions that all modules use.

/**
 * The server's root path, with a slash at the end. It is longer than "/" if a reverse proxy adds a prefix.
 */
export const root = new URL("..", import.meta.url).pathname;

/** Returns a text that the server wrote into a data attribute of the body. */
export function word(name: string): string {
  return document.body.dataset[name] ?? "";
}

/** Returns the content of a meta element. */
export function meta(name: string): string {
  return document.querySelector<HTMLMetaElement>(`meta[name="${name}"]`)?.content ?? "";
}

/** Formats a time of day, with the date unless it is today. */
export function clockOf(time: Date): string {
  return time.toDateString() === new Date().toDateString() ? time.toLocaleTimeString("sv") : time.toLocaleString("sv");
}

/** Announces a text to users of screen readers. */
export function say(text: string): void {
  const said = document.getElementById("said");
  if (said) said.textContent = text;
}

/**
 * Calls `react` whenever the element opens or closes, before the next key is handled. Use it to move the focus: the
 * events toggle and close can arrive after that key.
 */
export function when(element: HTMLDetailsElement | HTMLDialogElement, change: "opens" | "closes", react: () => void): void {
  new MutationObserver(() => element.open === (change === "opens") && react()).observe(element, { attributeFilter: ["open"] });
}

const offset = Number(meta("server-ms")) - Date.now();

/**
 * Returns the server's time in ms. With it, relative times are correct even if the browser's clock is wrong.
 */
export function serverNow(): number {
  return Date.now() + offset;
}

/** The number of UTF-16 units that are encoded in one task. */
const encodedAtOnce = 1 << 18;

/** Sends a POST request with this page's CSRF token. Throws if there is no response. */
export async function post(url: string, fields: Record<string, string>, init: RequestInit = {}): Promise<Response> {
  const large = Object.values(fields).some((value) => value.length > encodedAtOnce);
  const answer = await fetch(url, {
    method: "POST",
    headers: { Accept: "application/json", "X-CSRF-Token": meta("csrf") },
    body: large ? await encodeInSteps(fields) : new URLSearchParams(fields),
    ...init,
  });
  document.dispatchEvent(new CustomEvent("nacre:posted", { detail: answer }));
  return answer;
}

/** Encodes a form in several tasks, so that the user can type while a draft of 10 MB is saved. */
async function encodeInSteps(fields: Record<string, string>): Promise<Blob> {
  const parts: (string | Blob)[] = [];
  for (const [name, value] of Object.entries(fields)) {
    parts.push(`${parts.length ? "&" : ""}${encodeURIComponent(name)}=`);
    for (let from = 0, to = 0; from < value.length; from = to) {
      to = from + encodedAtOnce;
      if ((value.codePointAt(to - 1) ?? 0) > 0xffff) to++; // keep surrogate pairs together
      parts.push(new Blob([new URLSearchParams({ "": value.slice(from, to) }).toString().slice(1)]));
      // Timers of hidden pages are throttled, and there is no typing to yield to.
      if (!document.hidden) await new Promise((done) => setTimeout(done));
    }
  }
  return new Blob(parts, { type: "application/x-www-form-urlencoded" });
}

/** Loads JSON from the server. Returns undefined if the server responds with an error. */
export async function getJSON<T>(url: string, signal?: AbortSignal): Promise<T | undefined> {
  const answer = await fetch(url, { headers: { Accept: "application/json" }, signal });
  return answer.ok ? ((await answer.json()) as T) : undefined;
}

export function isChanged(field: HTMLInputElement | HTMLSelectElement): boolean {
  if (field instanceof HTMLSelectElement) return field.selectedIndex !== Math.max(0, [...field.options].findIndex((o) => o.defaultSelected));
  if (["checkbox", "radio"].includes(field.type)) return field.checked !== field.defaultChecked;
  return ["text", "search", "number"].includes(field.type) && field.value !== field.defaultValue;
}

/** Repeats the input event of each field that the user changed before its listeners were added. */
export function replayInput(root: ParentNode): void {
  for (const field of root.querySelectorAll<HTMLInputElement | HTMLSelectElement>("input, select")) {
    if (isChanged(field)) field.dispatchEvent(new Event("input", { bubbles: true }));
  }
}

/** Reports whether keystrokes go into a field or an editor. */
export function isTyping(target: EventTarget | null): boolean {
  return target instanceof HTMLElement && (target.isContentEditable || target.matches("input:not([type=checkbox]):not([type=radio]), textarea, select"));
}
