package config

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// TypeText is the type of configurations that were published without a known type.
const TypeText = "text"

// ParseType returns the configuration type for word, which can be a type, a file extension or a media type,
// in upper or lower case. ok is false if word is unknown.
func ParseType(word string) (t string, ok bool) {
	word, _, _ = strings.Cut(word, ";") // parameters of a media type
	word = strings.TrimPrefix(strings.ToLower(strings.TrimSpace(word)), ".")
	if i := strings.LastIndexByte(word, '/'); i >= 0 {
		word = strings.TrimPrefix(word[i+1:], "x-")
	}
	switch word {
	case "properties", "xml", "json", "text", "html", "yaml", "toml", "unset":
		return word, true
	case "yml":
		return "yaml", true
	case "props", "property", "prop", "java-properties":
		return "properties", true
	case "htm":
		return "html", true
	case "txt", "plain":
		return TypeText, true
	}
	return "", false
}

// KnownType returns the configuration type for word, or TypeText if it is unknown, as Nacos does.
func KnownType(word string) string {
	if t, ok := ParseType(word); ok {
		return t
	}
	return TypeText
}

// CheckType returns the configuration type for word, "" for an empty word. It returns an Invalid fault if the
// type is unknown.
func CheckType(word string) (string, error) {
	t, ok := ParseType(word)
	if !ok && word != "" {
		return "", fault.New(fault.Invalid, "unknown type %.32q, must be one of text, yaml, properties, json, toml, xml, html and unset", word)
	}
	return t, nil
}
