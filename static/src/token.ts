// The secrets that the server writes into a page.
import { meta } from "./page.ts";

/** The header with which a request proves that it comes from this page, and tells the server the page's address. */
export const ownOrigin = { "Nacre-Origin": location.origin };

function decode(base64url: string): Uint8Array {
  return Uint8Array.from(atob(base64url.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
}

/** Removes the mask, which differs on each page. */
function secretOf(token: string): string {
  const masked = decode(token.split(".")[0] ?? "");
  return String.fromCharCode(...masked.subarray(masked.length / 2).map((byte, i) => byte ^ masked[i]!));
}

/** Returns the mark of the user that a CSRF token belongs to. */
export function ownerOf(token: string): string {
  return token.split(".")[1] ?? "";
}

/** Returns the key for what the user has typed. */
export function inputKey(): Uint8Array {
  return decode(secretOf(meta("input-key")));
}

/** Makes the page and its forms use the CSRF token of a new session. */
export function adoptToken(token: string): void {
  if (secretOf(token) === secretOf(meta("csrf"))) return;
  document.querySelector('meta[name="csrf"]')?.setAttribute("content", token);
  for (const field of document.querySelectorAll<HTMLInputElement>("input[name=csrf]")) field.value = token;
}
