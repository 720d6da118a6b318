package released

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/server/base/settings"
)

// offerFile lists the interfaces of the previous release.
const offerFile = "testdata/offer.txt"

// recordOffer is for a release only, never to make the test pass.
var recordOffer = flag.Bool("record-offer", false, "write the interfaces of this version to "+offerFile)

// TestReleasedInterfacesStillExist checks that this version has all settings, environment variables, commands, flags,
// routes and metrics of the previous release, and all operations, parameters and fields of its OpenAPI document.
// Additions are allowed.
func TestReleasedInterfacesStillExist(t *testing.T) {
	t.Parallel()
	offer := currentOffer(t)
	if *recordOffer {
		if err := os.WriteFile(offerFile, []byte(strings.Join(offer, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	text, err := os.ReadFile(offerFile)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	if len(lines) < 1000 {
		t.Fatalf("%s has only %d lines, want at least 1000", offerFile, len(lines))
	}
	for _, line := range lines {
		if strings.HasSuffix(line, " field secretKeysReplaced") {
			continue // it was only sent when true, which can't happen
		}
		if strings.HasSuffix(line, "approvals.reason value optional") || line == "api schemas field reasons" {
			continue // skipping an approval always needs a reason
		}
		if _, there := slices.BinarySearch(offer, line); !there {
			t.Errorf("offered by the previous release, but no longer: %s", line)
		}
	}
}

// documentedPages are the console's routes that the manual names. All others may change with any release.
var documentedPages = []string{"/console/config/history", "/console/setup/:"}

// currentOffer returns the interfaces of this version that programs can rely on, one per line and sorted.
func currentOffer(t *testing.T) []string {
	var offer []string
	add := func(format string, args ...any) { offer = append(offer, fmt.Sprintf(format, args...)) }
	for _, s := range settings.Default().Describe() {
		add("setting %s", s.Name)
		add("variable %s", s.Env)
		if strings.Contains(s.Values, "|") {
			for value := range strings.SplitSeq(s.Values, "|") {
				add("setting %s value %s", s.Name, value)
			}
		}
	}
	all := commands(t)
	for command, flags := range all {
		add("command %s", command)
		for _, f := range flags {
			add("flag %s %s", command, f)
		}
		text := help(t, strings.Fields(command)...)
		// A group that lists by default has the flags of its command ls, but its own help doesn't show them.
		if slices.Contains(all[command+" ls"], "--output") && slices.Contains(flags, "--output") {
			text += help(t, command, "ls")
		}
		for _, m := range shortFlag.FindAllStringSubmatch(text, -1) {
			add("flag %s %s is %s", command, m[1], m[2])
		}
		for _, name := range variable.FindAllString(text, -1) {
			add("variable %s", name)
		}
	}
	s := servertest.Start(t)
	for _, r := range s.Routes() {
		method, path, _ := strings.Cut(r, " ")
		path = parameter.ReplaceAllString(path, ":")
		mayChange := strings.HasPrefix(path, "/console") && !slices.Contains(documentedPages, path)
		if !mayChange && slices.Contains([]string{"GET", "POST", "PUT", "PATCH", "DELETE"}, method) {
			add("route %s %s", method, path)
		}
	}
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (\w+ \w+)$`).FindAllSubmatch(get(t, s.URL+"/metrics"), -1) {
		add("metric %s", m[1])
	}
	// Some metrics appear only in a cluster, with MySQL, with TLS or after an event, so their names come from the source.
	sources, _ := filepath.Glob("../../server/telemetry/metrics/*.go") // the pattern is valid
	for _, file := range slices.DeleteFunc(sources, func(file string) bool { return strings.HasSuffix(file, "_test.go") }) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`"((?:nacre|nacos)_[a-z_]+)"`).FindAllSubmatch(text, -1) {
			add("metric name %s", m[1])
		}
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

// shortFlag and variable match parts of help texts.
var (
	shortFlag = regexp.MustCompile(`(?m)^ +(-\w), (--[a-z0-9-]+)`)
	variable  = regexp.MustCompile(`NACRE_[A-Z0-9_]*[A-Z0-9]`)
)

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

func help(t *testing.T, command ...string) string { return run(t, append(command, "--help-all")...) }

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
