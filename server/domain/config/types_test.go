package config

import "testing"

func TestParseTypeAcceptsCommonSpellings(t *testing.T) {
	for word, want := range map[string]string{
		"yaml": "yaml", "yml": "yaml", "YAML": "yaml", ".yaml": "yaml", " Yml ": "yaml", "application/x-yaml": "yaml", "text/yaml; charset=utf-8": "yaml",
		"props": "properties", ".properties": "properties", "text/x-java-properties": "properties", "application/json": "json", "JSON": "json", "text/plain": "text", "txt": "text",
		"text/html": "html", "htm": "html", "application/xml": "xml", "toml": "toml", "unset": "unset", "jsn": "", "": "", "x/y": "",
	} {
		if got, ok := ParseType(word); got != want || ok != (want != "") {
			t.Errorf("%q is %q, %t; want %q", word, got, ok, want)
		}
	}
}
