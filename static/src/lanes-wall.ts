// The dashboard on a wall screen: its clock, and its alarm when no data arrives.
import { minuteTime } from "./chart-data.ts";

/** After this time without data, the screen stops saying how the cluster is. */
const silenceMs = 30_000;

/** Keeps the clock and the alarm up to date. Call the result whenever data has arrived. */
export function watchWall(wall: HTMLElement): () => void {
  const alarm = wall.querySelector<HTMLElement>(".wall-silence")!;
  const clock = wall.querySelector(".wall-clock time")!;
  wall.querySelector(".wall-clock span")!.textContent = location.host;
  let receivedMs = Date.now();

  function show(part: Element, text: string): void {
    if (part.textContent !== text) part.textContent = text;
  }

  function tick(): void {
    show(clock, minuteTime.format(Date.now()));
    alarm.hidden = Date.now() - receivedMs < silenceMs;
    show(alarm, alarm.hidden ? "" : (alarm.dataset.text ?? "").replace("%s", minuteTime.format(receivedMs)));
    // The type shrinks until all nodes fit on the screen.
    document.documentElement.style.setProperty("--wall-nodes", String(wall.querySelectorAll(".node").length));
  }

  tick();
  setInterval(tick, 1000);
  return () => {
    receivedMs = Date.now();
    tick();
  };
}
