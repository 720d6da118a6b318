// Shows times in the user's time zone. The server renders them in UTC.

/** Returns a function that formats dates. The formatter is created on first use, because that takes milliseconds. */
function formatter(options: Intl.DateTimeFormatOptions): (at: Date) => string {
  let format: Intl.DateTimeFormat | undefined;
  return (at) => (format ??= new Intl.DateTimeFormat(document.documentElement.lang, options)).format(at);
}

const moment = formatter({ dateStyle: "long", timeStyle: "long" });
const ofDate = formatter({ dateStyle: "full" });
const ofDay = formatter({ timeStyle: "medium", hourCycle: "h23" });

/** Converts the times below root that show a clock time or a full date. */
export function localTimes(root: ParentNode): void {
  for (const time of root.querySelectorAll<HTMLTimeElement>("time[data-clock], time[data-full]")) {
    const at = new Date(time.dateTime);
    if (!Number.isNaN(at.getTime())) time.textContent = time.dataset.full === undefined ? ofDay(at) : moment(at);
  }
  addTooltip(root.querySelector("time:hover")); // a refresh resets the tooltip
}

/** Gives a time element a tooltip with the local time and its zone. */
function addTooltip(time: EventTarget | null): void {
  if (!(time instanceof HTMLTimeElement)) return;
  const at = new Date(time.dateTime);
  if (!Number.isNaN(at.getTime())) time.title = moment(at);
}

// Lists have hundreds of times, so a tooltip is only formatted when it is needed.
document.addEventListener("pointerover", (event) => addTooltip(event.target));

/** Shows the user's time zone next to a date-time field, and adds a hidden field with the time in Unix milliseconds. */
export function bindZone(input: HTMLInputElement): void {
  const zone = input.parentElement?.querySelector("[data-zone]");
  if (zone) zone.textContent = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const ms = document.createElement("input");
  ms.type = "hidden";
  ms.name = `${input.name}Ms`;
  input.after(ms);
  const update = (): void => {
    ms.value = input.value === "" ? "" : String(new Date(input.value).getTime());
  };
  input.addEventListener("input", update);
  update();
}

/** Regroups the rows of a table by day in the user's time zone. The server groups them by day in UTC. */
export function bindDays(table: HTMLTableElement): void {
  const heading = table.querySelector("tr.day");
  const rows = [...table.querySelectorAll<HTMLElement>("tbody tr:not(.day)")];
  for (const body of table.querySelectorAll("tbody")) body.remove();
  let last = "";
  for (const row of rows) {
    const day = ofDate(new Date(row.querySelector("time")?.dateTime ?? 0));
    if (day !== last && heading) {
      const first = heading.cloneNode(true) as HTMLElement;
      first.querySelector("th")?.replaceChildren(day);
      table.createTBody().append(first);
      last = day;
    }
    table.tBodies[table.tBodies.length - 1]?.append(row);
  }
}
