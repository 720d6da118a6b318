// Maps a Nacos content type to an editor language.
import { xml } from "@codemirror/lang-xml";
import { yaml } from "@codemirror/lang-yaml";
import { indentUnit, type Language, type LanguageSupport, StreamLanguage } from "@codemirror/language";
import { properties } from "@codemirror/legacy-modes/mode/properties";
import { toml } from "@codemirror/legacy-modes/mode/toml";
import type { Extension } from "@codemirror/state";
import { json } from "./editor-json.ts";

const languages: Record<string, () => LanguageSupport | Language> = {
  yaml,
  json,
  xml,
  toml: () => StreamLanguage.define(toml),
  properties: () => StreamLanguage.define(properties),
};
const held = new Map<string, Extension>();

/**
 * Returns the highlighting and indentation for a type, or nothing for plain text. HTML support is large and rarely
 * used, so it is loaded lazily. The content stays plain until it has loaded, and then `ready` is called.
 */
export function languageOf(type: string, ready: () => void): Extension {
  const known = held.get(type);
  if (known) return known;
  if (type === "html") {
    void import("@codemirror/lang-html").then(({ html }) => {
      held.set(type, [html(), indentUnit.of("  ")]);
      ready();
    }, () => undefined); // if loading fails, the content stays plain
    return [];
  }
  const language = languages[type];
  if (!language) return [];
  const made = [language(), indentUnit.of("  ")];
  held.set(type, made);
  return made;
}

/** Returns the language for a read-only content, or undefined for plain text. */
export async function readerOf(type: string): Promise<Language | undefined> {
  const language = type === "html" ? (await import("@codemirror/lang-html")).html() : languages[type]?.();
  return language && "language" in language ? language.language : language;
}
