package importexport

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/server/domain/config"
)

// metadataKeys are the keys of an item in .metadata.yml, in the order in which Nacos writes them.
var metadataKeys = func() []string {
	keys := []string{"dataId", "group"}
	for _, f := range config.AttributeFields {
		keys = append(keys, f.Name)
	}
	slices.Sort(keys)
	return keys
}()

// appendMetadata appends the .metadata.yml item for e to b. Nacos ignores unknown keys.
func appendMetadata(b []byte, e *config.Entry) []byte {
	indent := "- "
	add := func(key, value string) {
		b = append(b, indent...)
		b = append(b, key...)
		b = append(b, ": "...)
		b = append(b, scalar(value)...)
		b = append(b, '\n')
		indent = "  "
	}
	for _, key := range metadataKeys {
		switch f := config.FieldNamed(key); {
		case key == "dataId":
			add(key, e.Key.DataID)
		case key == "group":
			add(key, e.Key.Group)
		case f.ID == config.FieldType:
			add(key, cmp.Or(e.Type, config.TypeText))
		case f.ID == config.FieldAppName || e.Has(f.ID):
			add(key, e.Get(f.ID))
		}
	}
	return b
}

// appendLines appends the .meta.yml lines for e to b. It omits an application name that Nacos couldn't parse.
func appendLines(b []byte, e *config.Entry) []byte {
	n := Name{e.Key.Group, e.Key.DataID}
	if e.AppName != "" && !strings.ContainsAny(e.AppName, "=|\r\n") {
		b = append(b, lineKey(n, lineApp)+"="+e.AppName+"\r\n"...)
	}
	if e.Opaque() { // all other contents are exported unencrypted
		b = append(b, lineKey(n, lineDataKey)+"="+url.QueryEscape(e.EncryptedDataKey)+"\r\n"...)
	}
	return b
}

// scalar returns s as a YAML scalar, quoted only if necessary.
func scalar(s string) string {
	if s == "" {
		return "''"
	}
	if strings.IndexFunc(s, func(r rune) bool { return r != ' ' && !unicode.IsPrint(r) || r == unicode.ReplacementChar }) >= 0 {
		return doubleQuoted(s)
	}
	if plain(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", "''") + "'"
}

// plain reports whether s can be written without quotes. When in doubt, it returns false.
func plain(s string) bool {
	if strings.TrimSpace(s) != s || strings.Contains(s, ": ") || strings.Contains(s, " #") || strings.HasSuffix(s, ":") {
		return false
	}
	if c := s[0]; strings.IndexByte("-?:,[]{}#&*!|>'\"%@`=<~", c) >= 0 || c <= '9' && c != '/' && c != '_' && strings.Contains(s, ":") {
		return false
	}
	switch strings.ToLower(s) {
	case "y", "n", "yes", "no", "on", "off", "true", "false", "null":
		return false
	}
	var n yaml.Node
	if yaml.Unmarshal([]byte(s), &n) != nil || len(n.Content) != 1 {
		return false
	}
	return n.Content[0].Kind == yaml.ScalarNode && n.Content[0].Tag == "!!str" && n.Content[0].Value == s
}

func doubleQuoted(s string) string {
	const hex = "0123456789abcdef"
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteByte('\\')
			b.WriteRune(r)
		case r == '\n':
			b.WriteString(`\n`)
		case r == '\r':
			b.WriteString(`\r`)
		case r == '\t':
			b.WriteString(`\t`)
		case r == ' ' || unicode.IsPrint(r) && r != unicode.ReplacementChar:
			b.WriteRune(r)
		case r < 0x100:
			b.WriteString(`\x`)
			b.WriteByte(hex[r>>4])
			b.WriteByte(hex[r&15])
		default:
			b.WriteString(`\U`)
			for shift := 28; shift >= 0; shift -= 4 {
				b.WriteByte(hex[r>>shift&15])
			}
		}
	}
	b.WriteByte('"')
	return b.String()
}
