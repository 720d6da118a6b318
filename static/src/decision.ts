// Lets the filled button of a review or a request, and the sentence above it, follow the fields.

/** The placeholders of views/publish/commit.go. */
const timeSlot = "\ue000";
const factSlot = "\ue001";

/** Formats the value of a time field as the server formats a planned time, as in "13 May, 06:00 UTC". */
function describe(value: string): string {
  const at = new Date(value);
  if (Number.isNaN(at.getTime())) return "…";
  const otherYear = at.getFullYear() === new Date().getFullYear() ? "" : String(at.getFullYear());
  const day = document.documentElement.lang.startsWith("zh")
    ? `${otherYear && `${otherYear}年`}${at.getMonth() + 1}月${at.getDate()}日`
    : `${at.getDate()} ${at.toLocaleString("en-US", { month: "short" })}${otherYear && ` ${otherYear}`},`;
  return `${day} ${at.toTimeString().slice(0, 5)} ${zoneName(-at.getTimezoneOffset())}`;
}

function zoneName(minutes: number): string {
  if (minutes === 0) return "UTC";
  const rest = Math.abs(minutes) % 60;
  return `UTC${minutes < 0 ? "-" : "+"}${Math.floor(Math.abs(minutes) / 60)}${rest ? `:${String(rest).padStart(2, "0")}` : ""}`;
}

/** Binds the form of a decision. It has the attribute data-timed while its time field is shown, which must then be filled in. */
export function bindDecision(form: HTMLFormElement): void {
  const timeField = () => form.querySelector<HTMLInputElement>("[name=publishAt]");
  let wantsTime = false;

  const update = () => {
    if (!form.isConnected) return;
    const field = timeField();
    wantsTime = field !== null && (wantsTime || field.value !== "" || field.hasAttribute("aria-invalid"));
    form.toggleAttribute("data-timed", wantsTime);
    if (field) field.required = wantsTime;
    if (wantsTime) field?.closest("details")?.setAttribute("open", "");
    for (const phrase of document.querySelectorAll<HTMLElement>("[data-later]")) {
      const { now = "", later = "", uses, unknown = "" } = phrase.dataset;
      const fact = form.querySelector<HTMLDataElement>(`[data-fact="${uses}"]`)?.value ?? unknown;
      const text = (wantsTime ? later : now).replace(timeSlot, describe(field?.value ?? "")).replace(factSlot, fact);
      if (phrase.textContent !== text) phrase.textContent = text;
    }
  };

  form.addEventListener("input", ({ target }) => {
    // The server counts the clients again. Until it has answered, the old number may be wrong.
    const counted = target instanceof Element ? target.closest(".way") : null;
    for (const fact of counted?.querySelectorAll("[data-fact]") ?? []) fact.remove();
    // There is room for one list: the clients that a percentage selects, or the values to select from.
    const isSelection = target instanceof HTMLSelectElement && target.name === "by";
    if (isSelection) form.querySelector("#matches details")?.toggleAttribute("open", target.value === "percent");
    update();
  });
  form.addEventListener("click", ({ target }) => {
    const button = target instanceof Element ? target.closest("#set-time, #remove-time") : null;
    const field = timeField();
    if (!button || !field) return;
    wantsTime = button.id === "set-time";
    if (!wantsTime) {
      field.value = "";
      field.removeAttribute("aria-invalid");
      form.querySelector("#time-error")?.remove();
    }
    update();
    (wantsTime ? field : form.querySelector<HTMLElement>("#set-time"))?.focus();
  });
  document.addEventListener("htmx:after:swap", update);
  addEventListener("pageshow", update); // the browser may have restored the field
  update();
}
