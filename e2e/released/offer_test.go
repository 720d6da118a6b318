// Package released tests compatibility with the released version: its interfaces must still exist, and data stored by it
// must still be readable.
package released

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/server/base/settings"
)

// update replaces the list of released interfaces with those of this version. Use it only for a release, never to make
// the test pass.
var update = flag.Bool("update", false, "write testdata/offer.txt anew")

const offerFile = "testdata/offer.txt"

// TestReleasedInterfacesStillExist checks that this version has all settings, commands, flags, routes and
// metrics of the released version, and all operations, parameters and fields of its OpenAPI document.
// Additions are allowed.
func TestReleasedInterfacesStillExist(t *testing.T) {
	offer := currentOffer(t)
	if *update {
		if err := os.WriteFile(offerFile, []byte(strings.Join(offer, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	released, err := os.ReadFile(offerFile)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(released)), "\n")
	if len(lines) < 1000 {
		t.Fatalf("%s has only %d lines", offerFile, len(lines))
	}
	for _, line := range lines {
		if strings.HasSuffix(line, "cache-budget") {
			continue // deprecated: still accepted, but no longer listed
		}
		if _, there := slices.BinarySearch(offer, line); !there {
			t.Errorf("no longer offered: %s", line)
		}
	}
}

// currentOffer returns the interfaces of this version that programs can rely on, one per line and sorted.
func currentOffer(t *testing.T) []string {
	var offer []string
	add := func(format string, args ...any) { offer = append(offer, fmt.Sprintf(format, args...)) }
	for _, s := range settings.Default().Describe() {
		add("setting %s", s.Name)
	}
	for command, flags := range commands(t) {
		add("command %s", command)
		for _, f := range flags {
			add("flag %s %s", command, f)
		}
	}
	s := servertest.Start(t)
	for _, r := range s.Routes() {
		if method, path, _ := strings.Cut(r, " "); slices.Contains([]string{"GET", "POST", "PUT", "PATCH", "DELETE"}, method) {
			add("route %s %s", method, parameter.ReplaceAllString(path, ":"))
		}
	}
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (\w+ \w+)$`).FindAllSubmatch(get(t, s.URL+"/metrics"), -1) {
		add("metric %s", m[1])
	}
	var doc map[string]any
	if err := json.Unmarshal(get(t, s.URL+"/nacre/openapi.json"), &doc); err != nil {
		t.Fatal(err)
	}
	for path, operations := range doc["paths"].(map[string]any) {
		for method, operation := range operations.(map[string]any) {
			shape("api "+method+" "+path, operation, add)
		}
	}
	if components, ok := doc["components"].(map[string]any); ok {
		shape("api schemas", components["schemas"], add)
	}
	slices.Sort(offer)
	return slices.Compact(offer)
}

// parameter matches the name of a path parameter in a route. Clients don't see these names, so they may change.
var parameter = regexp.MustCompile(`:\w+`)

// shape calls `add` for each parameter, field and enum value in a part of the OpenAPI document. `at` is the prefix
// for the resulting lines.
func shape(at string, part any, add func(string, ...any)) {
	switch part := part.(type) {
	case map[string]any:
		if name, ok := part["name"].(string); ok && part["in"] != nil {
			add("%s parameter %s", at, name)
			at += "." + name
		}
		for key, value := range part {
			switch key {
			case "description", "summary", "example", "examples", "tags", "required", "maximum", "minimum", "default", "format", "title":
			case "properties":
				fields, _ := value.(map[string]any)
				for name, field := range fields {
					add("%s field %s", at, name)
					shape(at+"."+name, field, add)
				}
			case "enum":
				for _, v := range value.([]any) {
					add("%s value %v", at, v)
				}
			case "$ref":
				add("%s is %v", at, value)
			case "responses":
				for code, answer := range value.(map[string]any) {
					shape(at+" "+code, answer, add)
				}
			default:
				shape(at, value, add)
			}
		}
	case []any:
		for _, item := range part {
			shape(at, item, add)
		}
	}
}

// commands returns the flags of each command, read from the help texts.
func commands(t *testing.T) map[string][]string {
	all := make(map[string][]string)
	command := regexp.MustCompile(`(?m)^  ([a-z-]+(?: [a-z-]+)?)(?: <\w+>| \[<\w+>\])*(?:  |$)`)
	for _, m := range command.FindAllStringSubmatch(help(t), -1) {
		for _, f := range regexp.MustCompile(`(?m)^ +(?:-\w, )?(--(?:\[no-\])?[a-z0-9-]+)`).FindAllStringSubmatch(help(t, strings.Fields(m[1])...), -1) {
			all[m[1]] = append(all[m[1]], f[1])
		}
		// A command group can have a default command. That command's flags appear only in the shell completion, not
		// in the help.
		if group, _, ok := strings.Cut(m[1], " "); ok && all[group] == nil {
			for line := range strings.Lines(run(t, "__complete", group, "--")) {
				all[group] = append(all[group], strings.Fields(line)[0])
			}
		}
	}
	if len(all) < 10 {
		t.Fatalf("the help shows only %d commands", len(all))
	}
	return all
}

func help(t *testing.T, command ...string) string { return run(t, append(command, "--help")...) }

func run(t *testing.T, args ...string) string {
	var out bytes.Buffer
	if code := cli.Main(t.Context(), args, cli.Env{Stdout: &out, Stderr: &out}); code != cli.ExitOK {
		t.Fatalf("nacre %v: exit code %d: %s", args, code, out.String())
	}
	return out.String()
}

func get(t *testing.T, url string) []byte {
	t.Helper()
	res, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		t.Fatalf("%s: %d %s %v", url, res.StatusCode, body, err)
	}
	return body
}
