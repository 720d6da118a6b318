package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// file is a generated configuration. The extension of its name selects the format.
type file struct {
	name string
	keys int
}

// The files besides those of the applications. `busy` has a long history in one stage, and `promoted` in two.
var (
	busy     = file{name: "busy.yml", keys: smallKeys}
	promoted = file{name: "promoted.yml", keys: 600}
)

const (
	smallKeys      = 70
	largeKeys      = 2000
	keysPerSection = 10
)

// extensions has the formats of the applications' files in their proportions.
var extensions = []string{"yml", "yml", "properties", "yml", "json", "yml", "properties"}

func appName(n int) string { return fmt.Sprintf("app-%04d", n) }

func appFile(n int) file { return file{appName(n) + "." + extensions[n%len(extensions)], smallKeys} }

func (s *site) largeFile(extension string) file {
	return file{"large." + extension, largeKeys * s.scale}
}

// format returns the type of the configuration.
func (f file) format() string { return strings.Replace(path.Ext(f.name)[1:], "yml", "yaml", 1) }

// content returns a version of the file, with about 45 bytes per key. Stages differ in a host and a password, and versions in pool.size.
func (f file) content(stage string, version int) string {
	sections := map[string]map[string]string{
		"datasource": {"url": "jdbc:mysql://db-" + stage + ".example.com/shop", "username": f.name, "password": "Zx-" + stage + "-" + f.name},
		"pool":       {"size": fmt.Sprint(10 + version)},
	}
	for k := range f.keys {
		name := fmt.Sprintf("section%04d", k/keysPerSection)
		if sections[name] == nil {
			sections[name] = make(map[string]string)
		}
		sections[name][fmt.Sprintf("option-%05d", k)] = fmt.Sprintf("value %03d of %s", k*7%997, f.name)
	}
	format := f.format()
	if format == "json" {
		text, _ := json.MarshalIndent(sections, "", "  ") // it has only texts
		return string(text) + "\n"
	}
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(sections)) {
		prefix, separator := name+".", "="
		if format == "yaml" {
			prefix, separator = "  ", ": "
			text.WriteString(name + ":\n")
		}
		for _, key := range slices.Sorted(maps.Keys(sections[name])) {
			text.WriteString(prefix + key + separator + sections[name][key] + "\n")
		}
	}
	return text.String()
}
