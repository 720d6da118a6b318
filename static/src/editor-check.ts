// Validates the content on the server while the user types.
import { setDiagnostics, type Diagnostic } from "@codemirror/lint";
import type { EditorView } from "@codemirror/view";
import { post } from "./page.ts";

/**
 * A problem that the server found. Lines and columns start at 1. Columns are in UTF-16 units, and endColumn is
 * exclusive.
 */
export interface Problem {
  line: number;
  column: number;
  endColumn: number;
  severity: "error" | "warning";
  text: string;
}

/**
 * The detail of the event nacre:checked. If ok is false, the result is unknown, because the request failed
 * or the content has become too large for automatic validation.
 */
export interface Checked {
  ok: boolean;
  type: string;
  problems: Problem[];
  /** Whether validation rules apply, so that the server can suggest keys. */
  completes?: boolean;
  /** The HTTP status of a failed request. */
  status?: number;
}

const pause = 150; // ms after the last keystroke
const again = 5_000; // ms until a retry if the server didn't respond

/** Validates the content on the server and shows the problems. */
export class Checker {
  #timer = 0;
  #asking?: AbortController;
  #known = true; // whether the last event had a result

  constructor(
    private readonly box: HTMLElement,
    private readonly view: EditorView,
    private readonly type: () => string,
  ) {}

  /**
   * Must be called after each change. It cancels a running validation and schedules a new one. A content that
   * is too large is not validated automatically, so its old problems are removed.
   */
  changed(big: boolean): void {
    this.end();
    if (!this.box.dataset.check) return;
    if (big) {
      if (this.#known) queueMicrotask(() => this.#unknown());
    } else this.#plan(pause);
  }

  async check(): Promise<Problem[] | null> {
    const url = this.box.dataset.check;
    if (!url) return [];
    this.end();
    const { signal } = (this.#asking = new AbortController());
    let status: number | undefined;
    try {
      const answer = await post(url, { type: this.type(), content: this.view.state.doc.toString() }, { signal });
      status = answer.status;
      if (!answer.ok) throw new Error(answer.statusText);
      const { type, problems, completes } = (await answer.json()) as Checked;
      if (signal.aborted) return null;
      this.#show(problems);
      this.#tell({ ok: true, type, problems, completes });
      return problems;
    } catch {
      if (signal.aborted) return null;
      this.#unknown(status);
      this.#plan(again);
      return null;
    }
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#asking?.abort();
  }

  #plan(ms: number): void {
    this.#timer = window.setTimeout(() => void this.check(), ms);
  }

  #unknown(status?: number): void {
    this.#show([]);
    this.#tell({ ok: false, type: this.type(), problems: [], status });
  }

  #tell(detail: Checked): void {
    this.#known = detail.ok;
    this.box.dispatchEvent(new CustomEvent<Checked>("nacre:checked", { bubbles: true, detail }));
  }

  #show(problems: Problem[]): void {
    const { doc } = this.view.state;
    const place = (p: Problem): Diagnostic => {
      const line = doc.line(Math.max(1, Math.min(p.line, doc.lines)));
      const from = Math.min(line.from + Math.max(p.column, 1) - 1, line.to);
      const to = Math.min(line.from + Math.max(p.endColumn, p.column, 1) - 1, line.to);
      // An empty range, such as at the end of a line, would be invisible. Mark the character before it
      // instead.
      return { from: from === to ? Math.max(line.from, from - 1) : from, to, severity: p.severity, message: p.text };
    };
    this.view.dispatch(setDiagnostics(this.view.state, problems.map(place)));
  }
}
