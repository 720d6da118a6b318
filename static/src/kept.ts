// Keeps typed text in the tab while its page is reloaded or left. Browsers write that storage to disk, and the text may
// contain secrets, so it is encrypted with a key that only the pages of the same user have.
// The browser's own ciphers need HTTPS and are asynchronous, which is too late for a page that is closing.
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { meta } from "./page.ts";
import { inputKey, ownerOf } from "./token.ts";

const prefix = "nacre-left ";
const loginNote = "nacre-login";
const nonceSize = 12;
/** Browsers store about 5 million characters. */
const most = 5 << 20;

const bytesOf = (text: string) => Uint8Array.from(text, (c) => c.charCodeAt(0));
const slotOf = (name: string) => `${prefix}${ownerOf(meta("csrf"))} ${name}`;

function textOf(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += 8192) text += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return text;
}

/** Stores a value, unless it is too large or the browser allows no storage. */
export function keep(name: string, value: object): void {
  const data = new TextEncoder().encode(JSON.stringify(value));
  if (data.length > most || !meta("csrf")) return;
  const nonce = crypto.getRandomValues(new Uint8Array(nonceSize));
  const sealed = chacha20poly1305(inputKey(), nonce).encrypt(data);
  try {
    sessionStorage.setItem(slotOf(name), textOf(nonce) + textOf(sealed));
  } catch {
    // An editor has asked before it was left.
  }
}

/** Returns and deletes a value that this user has stored. */
export function take<T>(name: string): T | undefined {
  try {
    const stored = bytesOf(sessionStorage.getItem(slotOf(name)) ?? "");
    sessionStorage.removeItem(slotOf(name));
    const data = chacha20poly1305(inputKey(), stored.subarray(0, nonceSize)).decrypt(stored.subarray(nonceSize));
    return JSON.parse(new TextDecoder().decode(data)) as T;
  } catch {
    return undefined;
  }
}

let followsLogin = false;

/** Deletes all values if the user has signed out in this tab, and notes whether a login has led to this page. */
export function trackLogin(): void {
  try {
    if (meta("csrf")) {
      followsLogin = sessionStorage.getItem(loginNote) !== null;
      sessionStorage.removeItem(loginNote);
    } else if (new URLSearchParams(location.search).has("left")) {
      for (const name of Object.keys(sessionStorage)) if (name.startsWith(prefix)) sessionStorage.removeItem(name);
    } else {
      sessionStorage.setItem(loginNote, "");
    }
  } catch {
    // The browser allows no storage.
  }
}

/** Returns the address of the page, as a name for its values. A login changes the order of the parameters. */
export function here(): string {
  const query = new URLSearchParams(location.search);
  query.sort();
  return `${location.pathname}?${query}`;
}

/** Reports whether the user came to this page with Back, Forward or reload, or through a login. */
export function isReturning(): boolean {
  const [visit] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  return followsLogin || visit?.type === "back_forward" || visit?.type === "reload";
}

/** The values of a form's visible fields. */
export type Fields = Record<string, string | boolean>;

type Field = HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement;

const isChoice = (field: Field): field is HTMLInputElement => field.type === "checkbox" || field.type === "radio";
const nameOf = (field: Field) => (isChoice(field) ? `${field.name}=${field.value}` : field.name);

/** A confirmation must be typed again. */
const keptFields = ":is(input, textarea, select)[name]:not([type=hidden], [hidden], [name=typed], [name=content])";

/** The comment on a line stands outside of its form. */
const fieldsOf = (form: Element) => [
  ...form.querySelectorAll<Field>(keptFields),
  ...document.querySelectorAll<Field>(`textarea[form="${form.getAttribute("id")}"]`),
];

export function readFields(form: HTMLFormElement): Fields {
  return Object.fromEntries([...fieldsOf(form)].map((field) => [nameOf(field), isChoice(field) ? field.checked : field.value]));
}

/** Sets the fields of a form or of a part of it, and unfolds a choice that differs from the default. */
export function writeFields(form: Element, values: Fields): void {
  for (const field of fieldsOf(form)) {
    const value = values[nameOf(field)];
    if (value === undefined) continue;
    if (isChoice(field)) field.checked = value === true;
    else field.value = String(value);
    if (isChoice(field) && field.checked !== field.defaultChecked) field.closest("details.unfold")?.setAttribute("open", "");
  }
}
