// The selection in a list: rows, the matches of a search within a row, and the whole result beyond this page.

function named(parent: Element | null | undefined, name: string): HTMLInputElement[] {
  return [...(parent?.querySelectorAll<HTMLInputElement>(`input[type=checkbox][name=${name}]`) ?? [])];
}

const matchesOf = (row: HTMLInputElement) => named(row.closest("tr"), "match");

/** Ticks a row with all its matches. */
function tickRow(row: HTMLInputElement, checked: boolean): void {
  for (const box of [row, ...matchesOf(row)]) box.checked = checked;
}

/** Returns the values of the ticked boxes. A row counts only if all its matches are ticked. */
export function ticked(list: Element | null): Set<string> {
  const boxes = ["row", "match", "every"].flatMap((name) => named(list, name));
  return new Set(boxes.flatMap((box) => (box.checked && !box.indeterminate ? [box.value] : [])));
}

/** Restores a result of `ticked`. */
export function tick(list: Element | null, values: Set<string>): void {
  for (const box of [...named(list, "match"), ...named(list, "every")]) box.checked = values.has(box.value);
  for (const row of named(list, "row")) {
    row.checked = false;
    if (values.has(row.value)) tickRow(row, true);
  }
  list?.querySelector("[data-select-all]")?.dispatchEvent(new Event("change"));
}

/** The number of matches or rows that some boxes stand for. */
const weight = (boxes: HTMLInputElement[]) => boxes.reduce((sum, box) => sum + Number(box.dataset.count ?? 1), 0);

/** Says how much is selected: matches if some are, and otherwise rows. */
function describe(box: HTMLElement, status: HTMLElement): string {
  const countsMatches = named(box, "match").some((match) => match.checked);
  const boxes = named(box, countsMatches ? "match" : "row");
  let count = weight(boxes.filter((b) => b.checked));
  const [result] = named(box, "every");
  if (result?.checked) {
    const total = Number(countsMatches ? result.dataset.matches : result.dataset.configs);
    if (!total) return status.dataset.selectedResult ?? "";
    count += total - weight(boxes);
  }
  return ((countsMatches ? status.dataset.selectedMatches : status.dataset.selected) ?? "").replace("%s", String(count));
}

/** Handles a selection. The bar with bulk actions shows how much is selected, and Shift selects a range of rows. */
export function bindSelection(box: HTMLElement): void {
  const rows = () => named(box, "row");
  const selectsResult = () => named(box, "every").some((result) => result.checked);
  const update = () => {
    for (const row of rows()) {
      const matches = matchesOf(row);
      if (matches.length > 0) row.checked = matches.some((match) => match.checked);
      row.indeterminate = row.checked && matches.some((match) => !match.checked);
    }
    const bar = box.querySelector<HTMLElement>(".bulk");
    if (bar) bar.hidden = !selectsResult() && !rows().some((row) => row.checked);
    const status = box.querySelector<HTMLElement>("[data-selected]");
    if (status) status.textContent = describe(box, status);
  };
  let last = -1;
  box.addEventListener("click", ({ target, shiftKey }) => {
    if (!(target instanceof HTMLInputElement) || target.name !== "row") return;
    const all = rows();
    const at = all.indexOf(target);
    const from = shiftKey && last >= 0 ? last : at;
    for (const row of all.slice(Math.min(from, at), Math.max(from, at) + 1)) tickRow(row, target.checked);
    last = at;
    update();
  });
  box.addEventListener("change", ({ target }) => {
    if (target instanceof HTMLInputElement && target.name === "row") tickRow(target, target.checked);
    if (target instanceof HTMLInputElement && target.matches("[data-every], [name=every]")) {
      for (const row of rows()) tickRow(row, target.checked);
      for (const page of box.querySelectorAll<HTMLInputElement>("[data-every]")) page.checked = target.checked;
      if (!target.checked) for (const result of named(box, "every")) result.checked = false;
    }
    update();
  });
  document.addEventListener("htmx:after:swap", update);
  // Forms don't send boxes that aren't ticked, but the whole result must leave them out.
  box.closest("form")?.addEventListener("formdata", ({ formData }) => {
    if (!box.isConnected || !selectsResult()) return;
    for (const row of rows()) {
      const unticked = row.checked ? matchesOf(row).filter((match) => !match.checked) : [row];
      for (const { value } of unticked) formData.append("except", value);
    }
  });
  update();
}
