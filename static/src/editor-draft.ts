// Saves what the user types as a draft on the server, shortly after each pause.
import type { Text } from "@codemirror/state";
import type { EditorView } from "@codemirror/view";
import { keep, take } from "./kept.ts";
import { post } from "./page.ts";

/**
 * The detail of the event nacre:draft. After a conflict, or if a newly typed name is "occupied" by a draft, nothing is saved
 * until the user has chosen which draft to keep.
 */
export interface DraftEvent {
  state: "changed" | "saving" | "saved" | "failed" | "conflict" | "occupied";
  /** The version of the draft on the server, as far as it is known. */
  version: number;
  /** The HTTP status of a failed request, or 0 if there was no response. */
  status: number;
}

/** The last saved state: the content, its type, and the other fields as JSON. */
interface Kept {
  doc: Text;
  type: string;
  more: string;
}

type Fields = Record<string, string>;

/** Returns the configuration that the URL of a draft names. */
function keyOf(url = ""): string {
  const query = new URLSearchParams(url.split("?")[1]);
  return JSON.stringify(["ns", "group", "dataId"].map((name) => query.get(name)));
}

const pause = 1_000; // ms after the last keystroke
const bigPause = 10_000; // ms for contents above 1 MiB
const longestPause = 30_000; // maximum ms between retries
const parting = 60_000; // maximum bytes that browsers send when a page is closed
const maxUnanswered = 3; // saves without an answer that are remembered

/**
 * Saves the editor's content, and the fields listed in data-draft-with, as a draft. While there are unsaved
 * changes, the browser asks for confirmation before the user leaves the page. The constructor's `loaded` parameter
 * is the content that the server sent.
 */
export class Drafts {
  #saved: Kept;
  /** The draft that this editor continues. After a change of the name, it stays until the text is saved under the new one. */
  #draft: { url: string; version: number };
  /** Saves that may have arrived, although no answer did. They outlast a reload. */
  #unanswered: Fields[];
  #timer = 0;
  #failures = 0;
  #saving?: Promise<void>;
  #stopped = false;
  #leaving = false;
  readonly #ending = new AbortController();

  constructor(
    private readonly box: HTMLElement,
    private readonly view: EditorView,
    private readonly type: () => string,
    private readonly toArea: () => void,
    loaded: Text,
  ) {
    this.#saved = { doc: loaded, type: type(), more: JSON.stringify(this.#more("defaultValue")) };
    // After a reload, show the draft instead of the values that the browser remembers.
    for (const name of this.#names()) this.#field(name)?.setAttribute("autocomplete", "off");
    this.#draft = { url: box.dataset.draft ?? "", version: Number(box.dataset.draftVersion ?? 0) };
    this.#unanswered = take<Fields[]>(`unanswered ${keyOf(box.dataset.draft)}`) ?? [];
    const { signal } = this.#ending;
    addEventListener("beforeunload", (e) => this.box.isConnected && this.unsaved && !this.#leaving && e.preventDefault(), { signal });
    addEventListener("pagehide", () => this.#part(), { signal });
    addEventListener("online", () => this.#failures && void this.save(), { signal });
    document.addEventListener("nacre:back", () => void this.save(), { signal });
    document.addEventListener("visibilitychange", () => document.hidden && void this.save(), { signal });
    box.closest("form")?.addEventListener("input", (e) => {
      if (e.target instanceof HTMLInputElement && this.#names().includes(e.target.name)) this.changed();
    }, { signal });
    // This listener runs after all others. If none of them has canceled the event, the browser sends the form
    // with the content and leaves the page, so no confirmation is needed.
    addEventListener("submit", (e) => {
      const hasText = e.target === box.closest("form") || e.target === document.getElementById("review");
      this.#leaving = hasText && !e.defaultPrevented;
    }, { signal });
  }

  get unsaved(): boolean {
    const now = this.#now();
    return !now.doc.eq(this.#saved.doc) || now.type !== this.#saved.type || now.more !== this.#saved.more;
  }

  /** Whether the form is on its way to the server. */
  get leaving(): boolean {
    return this.#leaving;
  }

  /** Whether the last attempt to save has failed. */
  get failing(): boolean {
    return this.#failures > 0;
  }

  changed(): void {
    this.#leaving = false;
    if (this.#failures) return;
    if (!this.#stopped && !this.#saving) this.#tell("changed");
    this.#plan(this.view.state.doc.length > 1 << 20 ? bigPause : pause);
  }

  /** Saves unsaved changes. It never throws; the event nacre:draft reports the result. */
  async save(): Promise<void> {
    while (this.#saving) await this.#saving;
    const url = this.box.dataset.draft;
    // A form that is on its way saves the draft itself, so this request would conflict with it.
    if (!url || this.#stopped || this.#leaving || !this.unsaved) return;
    clearTimeout(this.#timer);
    this.#saving = this.#send(url).finally(() => (this.#saving = undefined));
    await this.#saving;
  }

  over(version: number): void {
    this.#continue(this.box.dataset.draft ?? "", version);
    this.#stopped = false;
    this.#saved = { ...this.#saved, more: "" };
    void this.save();
  }

  /** Saves nothing until `over` or `moved` is called. */
  suspend(): void {
    this.#stopped = true;
  }

  /** Must be called when data-draft changes to a URL that has no saved draft yet. */
  moved(): void {
    this.#stopped = false;
    this.#saved = { ...this.#saved, more: "" };
    this.changed();
  }

  settled(version: number): void {
    clearTimeout(this.#timer);
    this.#draft = { url: this.box.dataset.draft ?? "", version };
    this.#stopped = false;
    this.#saved = this.#now();
    this.#failures = 0;
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#stopped = true;
    this.#ending.abort();
  }

  #plan(ms: number): void {
    clearTimeout(this.#timer);
    if (!this.#stopped && this.box.dataset.draft) this.#timer = window.setTimeout(() => void this.save(), ms);
  }

  /** Whether the name has changed since the last save. */
  get #hasMoved(): boolean {
    return keyOf(this.box.dataset.draft) !== keyOf(this.#draft.url);
  }

  get #version(): number {
    return this.#hasMoved ? 0 : this.#draft.version;
  }

  /** Makes a draft the one that this editor continues, and discards the one under an earlier name. */
  #continue(url: string, version: number): void {
    const before = this.#draft;
    this.#draft = { url, version };
    if (before.version === 0 || keyOf(before.url) === keyOf(url)) return;
    post(before.url.replace("?", "/drop?"), { version: String(before.version) }).catch(() => undefined);
  }

  /** Reports whether the server's draft is the result of a save without an answer. */
  async #isOwn(url: string): Promise<boolean> {
    for (const fields of this.#unanswered) {
      const answer = await post(url.replace("?", "/holds?"), fields).catch(() => undefined);
      const body = (await answer?.json().catch(() => undefined)) as { holds?: boolean } | undefined;
      if (body?.holds) return true;
    }
    return false;
  }

  /** Saves the draft. `mayRetry` allows a second attempt if the server's draft is gone, or is this editor's own. */
  async #send(url: string, mayRetry = true): Promise<void> {
    const sent = this.#now();
    const fields = this.#fields();
    const hasMoved = this.#hasMoved;
    const earlier = this.#unanswered;
    const isRepeat = JSON.stringify(earlier.at(-1)) === JSON.stringify(fields);
    if (!isRepeat) this.#unanswered = [...earlier, fields].slice(-maxUnanswered);
    this.#tell("saving");
    const answer = await post(url, fields, { signal: this.#ending.signal }).catch(() => undefined);
    const body = (await answer?.json().catch(() => undefined)) as { version?: number } | undefined;
    if (this.#ending.signal.aborted) return;
    if (answer && answer.status < 500) this.#unanswered = earlier;
    const isRenamed = () => keyOf(url) !== keyOf(this.box.dataset.draft);
    if (answer?.status === 409) {
      const now = body?.version ?? 0;
      const losesNothing = mayRetry && (now === 0 || (await this.#isOwn(url)));
      if (isRenamed()) return this.#tell("changed");
      if (losesNothing) {
        if (now > 0 || !hasMoved) this.#continue(url, now);
        return this.#send(url, false);
      }
      this.#stopped = true;
      this.#tell(hasMoved ? "occupied" : "conflict", 409, now);
    } else if (answer?.ok && body?.version !== undefined) {
      this.#continue(url, body.version);
      this.#unanswered = [];
      this.#failures = 0;
      if (!isRenamed()) {
        this.#saved = sent;
        this.#tell("saved");
      }
      if (this.unsaved) {
        this.#tell("changed");
        this.changed();
      }
    } else {
      this.#failures++;
      this.#tell("failed", answer?.status);
      this.#plan(Math.min(pause * 2 ** (this.#failures - 1), longestPause));
    }
  }

  #fields(): Fields {
    return { ...this.#more(), content: this.view.state.doc.toString(), type: this.type(), version: String(this.#version) };
  }

  #now(): Kept {
    return { doc: this.view.state.doc, type: this.type(), more: JSON.stringify(this.#more()) };
  }

  #names(): string[] {
    return this.box.dataset.draftWith?.split(" ") ?? [];
  }

  /**
   * Returns the other fields of the form that are saved with the content. Browsers remove line breaks from the value
   * of an input, but not from its defaultValue.
   */
  #more(value: "value" | "defaultValue" = "value"): Record<string, string> {
    return Object.fromEntries(this.#names().map((name) => [name, (this.#field(name)?.[value] ?? "").replace(/[\r\n]/g, "")]));
  }

  #field(name: string): HTMLInputElement | null {
    return (this.box.closest("form")?.elements.namedItem(name) ?? null) as HTMLInputElement | null;
  }

  /**
   * Sends the draft when the page is closed, if it is small enough. It also copies the content to the
   * textarea, and keeps the saves without an answer, in case the user returns to the page.
   */
  #part(): void {
    const url = this.box.dataset.draft;
    if (url && !this.#stopped && !this.#leaving && this.unsaved && this.view.state.doc.length <= parting) {
      this.toArea();
      const fields = this.#fields();
      if (new URLSearchParams(fields).toString().length <= parting) {
        this.#unanswered.push(fields);
        post(url, fields, { keepalive: true }).catch(() => undefined);
      }
    }
    // Large contents would take the space of the unsaved text itself.
    const small = this.#unanswered.filter(({ content = "" }) => content.length <= 1 << 18);
    if (small.length > 0) keep(`unanswered ${keyOf(url)}`, small);
  }

  #tell(state: DraftEvent["state"], status = 0, version = this.#version): void {
    this.box.dispatchEvent(new CustomEvent<DraftEvent>("nacre:draft", { bubbles: true, detail: { state, version, status } }));
  }
}
