// Shows a banner while the server doesn't respond or the page's user isn't signed in, and a message when both are back.
// The server's response contains the reason if it isn't ready.
import { clockOf, meta, root, word } from "./page.ts";
import { adoptToken, ownOrigin, ownerOf } from "./token.ts";

const every = 4_000;

function tell(banner: HTMLElement, text: string): void {
  const says = banner.querySelector("p")!;
  if (says.textContent !== text) says.textContent = text;
  banner.hidden = text === "";
}

/** Updates the numbers of incidents and requests in the menu. */
function showCounts(counts: string): void {
  for (const [key, count] of new URLSearchParams(counts)) {
    const item = document.querySelector(`.nav [data-go="${CSS.escape(key)}"]`);
    const shown = item?.querySelector(".nav-count");
    if (shown?.textContent === count) continue;
    shown?.remove();
    if (count) item?.append(Object.assign(document.createElement("span"), { className: "nav-count", textContent: count }));
  }
}

/** The names are those of the banner's texts. */
type State = "back" | "offline" | "ended" | "otherUser";

let state: State = "back";
/** The numbers of the newest question, and of the newest one whose answer is shown. */
let asked = 0;
let answered = 0;

/** Reports whether the server has last responded with a session of this page's user. */
export function isConnected(): boolean {
  return state === "back";
}

/** Shows one of the body's texts in the banner, and returns the banner. `value` replaces the text's placeholder. */
export function showBanner(name: string, value = ""): HTMLElement {
  const banner = document.getElementById("connection")!;
  banner.dataset.shows = name;
  const text = word(name).replace("%s", value);
  if (banner.textContent !== text) banner.textContent = text;
  banner.hidden = false;
  return banner;
}

/** Hides the banner if it shows this text. */
export function hideBanner(name: string): void {
  const banner = document.getElementById("connection")!;
  if (banner.dataset.shows === name) banner.hidden = true;
}

/** Says why and since when the page doesn't follow the server, unless the banner has something more urgent. */
export function showLag(lag?: { reason: "stale" | "paused"; since: Date }): void {
  const banner = document.getElementById("connection");
  if (!banner || !isConnected()) return;
  const isFree = banner.hidden || banner.dataset.shows !== "proxyLimit";
  if (lag && isFree) showBanner(lag.reason, clockOf(lag.since));
  if (!lag) ["stale", "paused"].forEach(hideBanner);
}

function enter(next: State): void {
  if (next === state) return;
  state = next;
  const banner = showBanner(state);
  if (state === "ended") {
    const link = { href: `${root}console/login`, target: "_blank", textContent: word("signIn") };
    banner.append(" ", Object.assign(document.createElement("a"), link));
  }
  if (state === "otherUser") document.documentElement.classList.add("of-other-user");
  if (state === "back") {
    document.documentElement.classList.remove("of-other-user");
    setTimeout(() => hideBanner("back"), 4_000);
  }
  document.dispatchEvent(new CustomEvent(isConnected() ? "nacre:back" : "nacre:lost"));
}

/** Asks for the server's state and the browser's session. Returns undefined if the server doesn't respond. */
export async function askServer(timeoutMs: number): Promise<{ text: string; headers: Headers } | undefined> {
  const address = `${root}console/standing?${new URLSearchParams({ lang: document.documentElement.lang, scope: word("scope") })}`;
  try {
    const answer = await fetch(address, { cache: "no-store", headers: ownOrigin, signal: AbortSignal.timeout(timeoutMs) });
    return answer.ok ? { text: await answer.text(), headers: answer.headers } : undefined;
  } catch {
    return undefined;
  }
}

function stateOf(token: string | null): State {
  if (token === null) return state === "offline" ? "back" : state; // the node can't tell
  if (token === "none") return "ended";
  return ownerOf(token) === ownerOf(meta("csrf")) ? "back" : "otherUser";
}

/** Asks the server, updates the banners and the page's token, and returns isConnected(). */
export async function checkConnection(timeoutMs = 3_000): Promise<boolean> {
  const question = ++asked;
  const answer = await askServer(timeoutMs);
  // A late failure says nothing if a later question was answered.
  if (question < answered && (!answer || state !== "offline")) return isConnected();
  answered = Math.max(answered, question);
  if (!answer) {
    enter("offline");
    return false;
  }
  const standing = document.querySelector<HTMLElement>("#standing .banner");
  if (standing) tell(standing, answer.text);
  showCounts(answer.headers.get("Nacre-Menu-Counts") ?? "");
  const token = answer.headers.get("Nacre-Form-Token");
  const next = stateOf(token);
  if (token && next === "back") adoptToken(token);
  enter(next);
  return isConnected();
}

/** Checks regularly whether the server responds, while the page is visible. */
export function watchConnection(): void {
  if (!document.body.classList.contains("app")) return;
  const look = () => document.hidden || checkConnection();
  setInterval(look, every);
  addEventListener("online", look);
  document.addEventListener("visibilitychange", look);
  document.addEventListener("nacre:posted", (event) => {
    const answer = (event as CustomEvent<Response>).detail;
    if (answer.status === 401 || answer.status === 403) void checkConnection();
    // The server's own refusal is JSON.
    if (answer.status === 413 && !answer.headers.get("Content-Type")?.includes("json")) showBanner("proxyLimit");
  });
}
