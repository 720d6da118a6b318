package cli_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
	"github.com/nacre-server/nacre/web/api/apierror"
)

var update = flag.Bool("update", false, "rewrite the generated parts of docs/reference")

// generatedMark is an invisible line of Markdown. The rest of the page is generated.
const generatedMark = "[//]: # (Generated from here on by: go test ./cli -run Reference -update)\n"

func TestReferenceMatchesCode(t *testing.T) {
	s := servertest.Start(t)
	for name, list := range map[string]string{
		"settings": listSettings(t), "commands": listCommands(t), "metrics": listMetrics(t), "api": listRequests(t, s), "nacos": listNacosPaths(s),
	} {
		page := "docs/reference/" + name + ".md"
		b, err := os.ReadFile("../" + page)
		if err != nil {
			t.Fatal(err)
		}
		text, _, isMarked := strings.Cut(string(b), generatedMark)
		if !isMarked {
			t.Fatalf("%s must have this line above its generated part: %s", page, generatedMark)
		}
		switch want := text + generatedMark + "\n" + list; {
		case want == string(b):
		case !*update:
			t.Errorf("%s is out of date; run go test ./cli -run Reference -update", page)
		default:
			if err := os.WriteFile("../"+page, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

var cellEscapes = strings.NewReplacer("|", `\|`)

// row returns a line of a Markdown table.
func row(cells ...string) string {
	for i := range cells {
		cells[i] = cellEscapes.Replace(cells[i])
	}
	return "| " + strings.Join(cells, " | ") + " |\n"
}

// table returns a heading and the head of its table.
func table(heading string, columns ...string) string {
	return heading + "\n\n" + row(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

func code(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

// settingGroups are the sections of the list of settings. A setting belongs to the first one that matches its name.
var settingGroups = []struct{ title, names string }{
	{"Basics", `mode|data-dir|backup-dir|backup-interval|storage|mysql-dsn|mysql-dsn-file|postgres-url|postgres-url-file|config|nacos-env|drain-timeout|shutdown-delay`},
	{"Addresses", `(http|grpc|dns|console|advertise)-addr`},
	{"Cluster", `members|node-name|cluster-.*|address-server|(peer|raft|gossip)-addr|rebalance-skew`},
	{"Logins and TLS", `auth|insecure|network-users|tls-.*|two-factor|oidc-.*|ldap-.*|nacos-token-key|console-session-idle`},
	{"Secrets", `secret-keys|master-key-.*`},
	{"Proxies and clients", `.*-path|path-prefix|trusted-proxies|http-idle-timeout|udp-push|probe-networks|instance-hold|api-compat-.*`},
	{"Health of applications", `health-.*`},
	{"Notifications", `console-url|announcement-file|smtp-.*`},
	{"Logs, metrics and retention", `.*log.*|metrics|history-.*|audit.*`},
	{"Quotas", `capacity-check|quota-.*`},
	{"Limits", `.*max-.*`},
	{"Development", `console-gallery`},
}

func listSettings(t *testing.T) string {
	out, rest := "## All settings\n", settings.Default().Describe()
	for _, g := range settingGroups {
		out += "\n" + table("### "+g.title, "Setting", "Default", "Effect")
		names := regexp.MustCompile("^(" + g.names + ")$")
		rest = slices.DeleteFunc(rest, func(l settings.Line) bool {
			if !names.MatchString(l.Name) {
				return false
			}
			out += row(code(l.Name)+" "+code(l.Values), code(l.Default), l.Help)
			return true
		})
	}
	for _, l := range rest {
		t.Errorf("add the setting %s to settingGroups", l.Name)
	}
	return out
}

var (
	listedCommand = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*(?: [a-z-]+)*)  `)
	// flagHelp matches the lines of a flag in the help of a command.
	flagHelp   = regexp.MustCompile(`(?m)^(?:  -\w, |      )--([a-z-]+).*\n(?: {7,}.*\n)*`)
	blankLines = regexp.MustCompile(`\n{3,}`)
)

func listCommands(t *testing.T) string {
	t.Setenv("COLUMNS", "100")
	help := func(command string) string {
		var out strings.Builder
		if code := cli.Main(t.Context(), append(strings.Fields(command), "--help-all"), cli.Env{Stdout: &out, Stderr: &out}); code != cli.ExitOK {
			t.Fatalf("nacre %s --help: %s", command, &out)
		}
		return out.String()
	}
	out := "## All commands\n\nCommands that call a server also have the flags [`--server`, `--user` and `--ca-cert`](../cli.md#log-in).\n" +
		"`serve` and `config check` have a flag for each [setting](settings.md#all-settings).\n"
	for _, m := range listedCommand.FindAllStringSubmatch(help(""), -1) {
		text := help(m[1])
		hasSettings := strings.Contains(text, "--raft-addr")
		text = flagHelp.ReplaceAllStringFunc(text, func(lines string) string {
			if hasSettings || slices.Contains([]string{"help", "version", "server", "user", "ca-cert"}, flagHelp.FindStringSubmatch(lines)[1]) {
				return ""
			}
			return lines
		})
		text = strings.TrimSuffix(strings.TrimSpace(blankLines.ReplaceAllString(text, "\n\n")), "\n\nFlags:")
		out += fmt.Sprintf("\n### nacre %s\n\n```text\n%s\n```\n", m[1], strings.Replace(text, "Flags:\n\n", "Flags:\n", 1))
	}
	return out
}

// listMetrics lists the metrics of a registry that has all sources.
func listMetrics(t *testing.T) string {
	var sources metrics.Sources
	for _, field := range reflect.ValueOf(&sources).Elem().Fields() {
		field.Set(reflect.MakeFunc(field.Type(), func([]reflect.Value) (zeros []reflect.Value) {
			for result := range field.Type().Outs() {
				zeros = append(zeros, reflect.Zero(result))
			}
			return zeros
		}))
	}
	// Metrics with labels appear only if they have a value.
	sources.Rollouts = func() map[string]int { return map[string]int{"running": 0} }
	sources.Checks = func() metrics.Checks { return metrics.Checks{Passed: []finding.Passed{{Check: "disk"}}, DiskTotal: 1} }
	r := metrics.New()
	r.AddSources(sources)
	r.Reads("v1")
	r.Refused("login")
	r.Requests().Count("/", http.StatusOK)
	var text strings.Builder
	if err := r.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	out := table("## All metrics", "Metric", "Type", "Meaning")
	for _, m := range metricFamily.FindAllStringSubmatch(text.String(), -1) {
		var labels []string
		for _, l := range metricLabel.FindAllStringSubmatch(m[4], -1) {
			if l[1] != "le" {
				labels = append(labels, l[1])
			}
		}
		if len(labels) > 0 {
			m[1] += "{" + strings.Join(labels, ",") + "}"
		}
		out += row(code(m[1]), m[3], m[2])
	}
	return out
}

var (
	metricFamily = regexp.MustCompile(`(?m)^# HELP (nacre_\w+) (.*)\n# TYPE \w+ (\w+)\n(.*)`)
	metricLabel  = regexp.MustCompile(`(\w+)="`)
)

func listRequests(t *testing.T, s *servertest.Server) string {
	res, err := http.Get(s.URL + "/nacre/openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	var doc struct {
		Paths map[string]map[string]struct{ Summary string }
	}
	if err := json.NewDecoder(res.Body).Decode(&doc); err != nil {
		t.Fatal(err)
	}
	out := table("## Error codes\n\nThe `code` of an [error](../api.md#errors) is its `kind`, or one of these.", "Code", "Meaning")
	for _, c := range apierror.Codes {
		out += row(code(string(c.Name)), c.Meaning)
	}
	out += "\n" + table("## All requests\n\nAll paths start with `/nacre/v1`. `/nacre/openapi.json` has their parameters and fields.", "Request", "Effect")
	for _, p := range slices.Sorted(maps.Keys(doc.Paths)) {
		for _, method := range []string{"get", "post", "put", "patch", "delete"} {
			if o, ok := doc.Paths[p][method]; ok {
				out += row(code(strings.ToUpper(method)+" "+strings.TrimPrefix(p, "/nacre/v1")), o.Summary)
			}
		}
	}
	return out
}

// listNacosPaths lists the routes below /nacos, with one row for those that differ only in their last part.
func listNacosPaths(s *servertest.Server) string {
	ends := map[string][]string{}
	for _, route := range s.Routes() {
		if p, ok := strings.CutPrefix(route, "POST /nacos/"); ok && !strings.Contains(p, "*") {
			dir, end := path.Split("/" + p)
			ends[dir] = append(ends[dir], code(end))
		}
	}
	out := table("## All paths\n\nAll paths start with `/nacos`, and have the methods of Nacos. Others return 404, or 501 under `/v1/ns`.", "Start", "Ends")
	for _, dir := range slices.Sorted(maps.Keys(ends)) {
		out += row(code(dir), strings.Join(slices.Compact(slices.Sorted(slices.Values(ends[dir]))), ", "))
	}
	return out
}
