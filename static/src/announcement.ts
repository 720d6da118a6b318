// Keeps the announcement of an open page up to date.
import { root } from "./page.ts";
import { keepFocus, released } from "./steady.ts";

const every = 1_000;

/** Polls the announcement while the page is visible, if the server has an announcement file. */
export function watchAnnouncement(): void {
  const region = document.getElementById("announcement");
  if (!region) return;
  const address = `${root}console/announcement?${new URLSearchParams({ lang: document.documentElement.lang })}`;
  const refresh = async () => {
    const answer = await fetch(address, { redirect: "error", signal: AbortSignal.timeout(5_000) });
    if (!answer.ok) return;
    const { body } = new DOMParser().parseFromString(await answer.text(), "text/html");
    await released();
    if (body.innerHTML === region.innerHTML) return;
    keepFocus(region);
    region.replaceChildren(...body.childNodes);
  };
  const poll = async () => {
    if (!document.hidden) await refresh().catch(() => {}); // connection.ts reports an absent server
    setTimeout(poll, every);
  };
  setTimeout(poll, every);
}
