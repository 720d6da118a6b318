// Saves what the user types as a draft on the server, shortly after each pause.
import type { Text } from "@codemirror/state";
import type { EditorView } from "@codemirror/view";
import { post } from "./page.ts";

/**
 * The detail of the event nacre:draft. After a conflict, nothing is saved until the user has chosen which
 * draft to keep.
 */
export interface DraftEvent {
  state: "changed" | "saving" | "saved" | "failed" | "conflict";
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

const pause = 1_000; // ms after the last keystroke
const bigPause = 10_000; // ms for contents above 1 MiB
const longestPause = 30_000; // maximum ms between retries
const parting = 60_000; // maximum bytes that browsers send when a page is closed

/**
 * Saves the editor's content, and the fields listed in data-draft-with, as a draft. While there are unsaved
 * changes, the browser asks for confirmation before the user leaves the page. The constructor's `loaded` parameter
 * is the content that the server sent.
 */
export class Drafts {
  #saved: Kept;
  #version: number;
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
    this.#version = Number(box.dataset.draftVersion ?? 0);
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
    this.#version = version;
    this.#stopped = false;
    void this.save();
  }

  /** Must be called when data-draft changes to a URL that has no saved draft yet. */
  moved(): void {
    this.#version = 0;
    this.#stopped = false;
    this.#saved = { ...this.#saved, more: "" };
    this.changed();
  }

  settled(version: number): void {
    clearTimeout(this.#timer);
    this.#version = version;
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

  async #send(url: string): Promise<void> {
    const sent = this.#now();
    this.#tell("saving");
    const answer = await post(url, this.#fields(), { signal: this.#ending.signal }).catch(() => undefined);
    const body = (await answer?.json().catch(() => undefined)) as { version?: number } | undefined;
    if (this.#ending.signal.aborted) return;
    if (answer?.status === 409) {
      this.#stopped = true;
      this.#tell("conflict", 409, body?.version);
    } else if (answer?.ok && body?.version !== undefined) {
      this.#version = body.version;
      this.#saved = sent;
      this.#failures = 0;
      this.#tell("saved");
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

  #fields(): Record<string, string> {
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
   * textarea, in case the user returns to the page.
   */
  #part(): void {
    const url = this.box.dataset.draft;
    if (!url || this.#stopped || this.#leaving || !this.unsaved || this.view.state.doc.length > parting) return;
    this.toArea();
    const fields = this.#fields();
    if (new URLSearchParams(fields).toString().length <= parting) post(url, fields, { keepalive: true }).catch(() => undefined);
  }

  #tell(state: DraftEvent["state"], status = 0, version = this.#version): void {
    this.box.dispatchEvent(new CustomEvent<DraftEvent>("nacre:draft", { bubbles: true, detail: { state, version, status } }));
  }
}
