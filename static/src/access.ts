// The access table of a user or role. Permissions add up, so each row shows the sum of All namespaces, its own setting and other grants.

/** A set of action letters, such as "rw". */
type Actions = string;

interface Row {
  body: HTMLElement;
  select: HTMLSelectElement;
  /** What other grants allow, and the row's own setting as it is stored. */
  roles: Actions;
  saved: Actions;
}

/** Returns the union of sets in the server's order. Reading includes viewing. */
function add(...sets: Actions[]): Actions {
  const letters = sets.join("");
  return [..."rvwe"].filter((l) => letters.includes(l) && !(l === "v" && letters.includes("r"))).join("");
}

/** Removes the permission to publish without approval, which has a row of its own. */
const levelOf = (actions: Actions) => actions.replace("e", "");

const fill = (text = "", ...values: string[]) => text.replace(/%s/g, () => values.shift() ?? "");

function show(within: Element, selector: string, isShown: boolean): void {
  for (const element of within.querySelectorAll<HTMLElement>(selector)) element.hidden = !isShown;
}

class AccessForm {
  /** The edited settings, by the name of their field. They outlast a table that the server renders again. */
  private readonly edited = new Map<string, Actions>();
  private readonly names: Record<"configs" | "others", Record<string, string>>;
  private rows: Row[] = [];

  constructor(private readonly form: HTMLFormElement) {
    this.names = JSON.parse(form.querySelector<HTMLElement>("[data-names]")?.dataset.names ?? "{}") as AccessForm["names"];
    this.readRows();
    // The user may have chosen before this script was loaded.
    for (const row of this.rows) if (!row.select.selectedOptions[0]?.defaultSelected) this.choose(row);
    form.addEventListener("change", ({ target }) => {
      const row = this.rows.find((r) => r.select === target);
      if (row) this.choose(row);
      this.update();
    });
    form.addEventListener("click", ({ target }) => target instanceof Element && target.closest("[data-exclude]") && this.excludeProduction());
    form.addEventListener("formdata", ({ formData }) => this.sendOwnSettings(formData));
    document.addEventListener("htmx:after:swap", () => {
      this.readRows();
      this.update();
    });
    this.update();
  }

  private readRows(): void {
    this.rows = [...this.form.querySelectorAll<HTMLElement>("tbody[data-own]")].flatMap((body) => {
      const select = body.querySelector("select");
      return select ? [{ body, select, roles: body.dataset.roles ?? "", saved: body.dataset.own ?? "" }] : [];
    });
  }

  private own(row: Row): Actions {
    return this.edited.get(row.select.name) ?? row.saved;
  }

  /** Returns what All namespaces gives to a row. */
  private inherited(row: Row): Actions {
    const [all] = this.rows;
    return all && all !== row ? this.own(all) : "";
  }

  private choose(row: Row): void {
    const level = row.select.value;
    const addsNothing = level === levelOf(add(this.inherited(row), row.roles));
    const skipsApproval = row.saved.includes("e") && level.includes("w");
    this.edited.set(row.select.name, skipsApproval ? `${level}e` : addsNothing ? "" : level);
  }

  /** Moves the level of All namespaces to each namespace that exists and isn't production. */
  private excludeProduction(): void {
    const [all, ...others] = this.rows;
    if (!all) return;
    for (const row of others) {
      if (!row.body.matches("[data-production], [data-missing]")) this.edited.set(row.select.name, add(this.own(row), this.own(all)));
    }
    this.edited.set(all.select.name, "");
    this.update();
    others.find((row) => "production" in row.body.dataset)?.select.focus();
  }

  /** Replaces the effective levels in a submission with the settings behind them: all for a new user, otherwise the edited ones. */
  private sendOwnSettings(data: FormData): void {
    for (const row of this.rows) {
      data.delete(row.select.name);
      if (this.form.dataset.access === "new" || this.own(row) !== row.saved) data.set(row.select.name, this.own(row));
    }
  }

  private update(): void {
    for (const row of this.rows) this.updateRow(row);
    const [all] = this.rows;
    if (!all) return;
    show(all.body, "[data-with-all]", all.select.value !== "");
    show(all.body, "[data-without-all]", all.select.value === "");
    show(all.body, "[data-exclude]", this.own(all) !== "");
    this.updateBar(all);
  }

  private updateRow(row: Row): void {
    const { body, select } = row;
    const inherited = this.inherited(row);
    const own = this.own(row);
    const effective = add(inherited, own, row.roles);
    const least = levelOf(add(inherited, row.roles));
    for (const option of select.options) option.disabled = add(option.value, least) !== option.value;
    select.value = levelOf(effective);
    show(body, "[data-from=all]", inherited !== "");
    let ofTeams = "";
    for (const role of body.querySelectorAll<HTMLElement>("[data-from=own-role]")) {
      const allows = role.dataset.allows ?? "";
      role.hidden = add(allows, own) !== own; // the user leaves a role that allows more
      if (!role.hidden) ofTeams = add(ofTeams, allows);
    }
    show(body, "[data-from=own]", own !== ofTeams && effective !== inherited);
    show(body, "[data-from=roles]", effective !== add(inherited, own));
    show(body, "[data-skips-approval]", effective.includes("e"));
    for (const part of body.querySelectorAll<HTMLElement>("[data-actions]")) {
      const names = "noSecrets" in part.dataset ? this.names.others : this.names.configs;
      const name = names[add(effective, part.dataset.actions ?? "")] ?? "";
      part.hidden = name === names[effective];
      part.querySelector(".access-fixed")?.replaceChildren(name);
    }
    const isPartial = body.querySelector(".access-part:not([hidden])") !== null;
    select.options[0]?.replaceChildren(this.names.configs[isPartial ? "partial" : ""] ?? "");
    const before = add(row === this.rows[0] ? "" : (this.rows[0]?.saved ?? ""), row.saved, row.roles);
    body.classList.toggle("changed", "missing" in body.dataset ? own !== row.saved : effective !== before);
  }

  private updateBar(all: Row): void {
    const bar = this.form.querySelector<HTMLElement>(".unsaved");
    const title = bar?.querySelector<HTMLElement>("[data-many]");
    const details = bar?.querySelector<HTMLElement>("[data-pair]");
    if (!bar || !title || !details) return;
    const describe = ({ body, select }: Row) => {
      const parts = [...body.querySelectorAll(".access-part:not([hidden]) th")].map((th) => th.textContent.trim());
      const level = [select.selectedOptions[0]?.text ?? "", ...parts].join(" + ");
      return fill(details.dataset.pair, body.querySelector("th bdi")?.textContent ?? "", level);
    };
    const namespaces = this.rows.slice(1);
    const changed = namespaces.filter((row) => row.body.classList.contains("changed"));
    const production = namespaces.filter((row) => "production" in row.body.dataset);
    const notes = changed.filter((row) => !production.includes(row)).slice(0, 3).map(describe).join(" · ");
    const left = [...this.form.querySelectorAll("[data-from=own-role][hidden] bdi")];
    const lines = [
      ...left.map((role) => fill(details.dataset.leaves, role.textContent)),
      production.length > 0 ? fill(details.dataset.production, production.map(describe).join(" · ")) : "",
      this.own(all) !== all.saved ? fill(details.dataset.new, all.select.selectedOptions[0]?.text ?? "") : "",
      notes,
    ];
    bar.classList.toggle("has-changes", this.rows.some((row) => this.own(row) !== row.saved));
    title.textContent = changed.length === 1 ? (title.dataset.one ?? "") : fill(title.dataset.many, String(changed.length));
    details.textContent = lines.filter(Boolean).join("\n");
  }
}

export function bindAccess(form: HTMLFormElement): void {
  new AccessForm(form);
}
