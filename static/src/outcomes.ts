// Keeps the visible outcomes of changes up to date, with one request for all that are due.
import { noteAnswer, noteAsked } from "./following.ts";
import { root } from "./page.ts";
import { keepFocus, released } from "./steady.ts";

/** The most outcomes in one request. */
const most = 100;
/** The ms after which a request is given up. */
const timeout = 30_000;

const refreshed = new WeakMap<Element, number>();

function isDue(line: HTMLElement, now: number): boolean {
  if (!refreshed.has(line)) refreshed.set(line, now);
  if (now - refreshed.get(line)! < Number(line.dataset.outcomePace) - 500) return false;
  const box = line.getBoundingClientRect();
  return box.width > 0 && box.bottom > 0 && box.top < innerHeight;
}

async function refresh(): Promise<void> {
  const now = performance.now();
  const due = [...document.querySelectorAll<HTMLElement>("[data-outcome]")].filter((line) => isDue(line, now)).slice(0, most);
  if (due.length === 0) return noteAnswer(document.body, "discarded");
  const ids = [...new Set(due.map((line) => line.dataset.outcome))].join();
  noteAsked(document.body);
  const signal = AbortSignal.timeout(timeout);
  const answer = await fetch(`${root}console/activity/outcomes?ids=${ids}`, { headers: { "Nacre-By-Timer": "1" }, signal });
  noteAnswer(document.body, answer.ok ? "current" : "failed");
  const lines = document.createElement("template");
  lines.innerHTML = await answer.text();
  await released();
  for (const line of due) {
    if (answer.ok) refreshed.set(line, now);
    const fresh = lines.content.querySelector<HTMLElement>(`[data-outcome="${line.dataset.outcome}"]`);
    line.classList.toggle("outdated", !fresh);
    if (!fresh) continue;
    line.title = fresh.title;
    line.dataset.outcomePace = fresh.dataset.outcomePace;
    if (line.innerHTML === fresh.innerHTML) continue;
    keepFocus(line);
    line.innerHTML = fresh.innerHTML;
  }
}

export function watchOutcomes(): void {
  const next = async () => {
    if (!document.hidden) await refresh().catch(() => {}); // the page says itself that no answer comes
    setTimeout(next, 1000);
  };
  void next();
}
