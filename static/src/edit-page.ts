// The parts of an editor's page that its modules share.
import type { Editor } from "./editor.ts";

export interface Page {
  form: HTMLFormElement;
  box: HTMLElement;
  editor: Editor;
  words: Record<string, string>;
  /** Shows a status text in the header. */
  tell(text?: string, isFailure?: boolean): void;
  /** Returns the fields that say which version of which configuration is edited. */
  target(): URLSearchParams;
}
