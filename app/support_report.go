package app

import (
	"encoding/json"
	"fmt"
	"regexp"
	"runtime/pprof"
	"strings"

	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/web/console/signin"
)

// supportFiles returns the support files of this node: recent log lines, state, settings and metrics, without
// secrets.
func (s nodeStatus) supportFiles() []clusterquery.File {
	state := struct {
		Build version.Info
		Node  clusterquery.Node
		// Cluster is this node's view of the cluster. It is omitted on a standalone node.
		Cluster any `json:",omitempty"`
	}{Build: version.Get(), Node: s.nodes.LocalNode()}
	if s.cluster != nil {
		state.Cluster = s.ClusterState()
	}
	var settings, metrics, goroutines strings.Builder
	for _, l := range s.settings.Describe() {
		fmt.Fprintf(&settings, "%s = %s  (%s)\n", l.Name, l.Value, l.From)
	}
	if err := s.metrics.WriteText(&metrics); err != nil {
		fmt.Fprintln(&metrics, "#", err)
	}
	if err := pprof.Lookup("goroutine").WriteTo(&goroutines, 1); err != nil {
		fmt.Fprintln(&goroutines, "#", err)
	}
	now, err := json.MarshalIndent(state, "", "  ")
	if err != nil {
		now = []byte(err.Error())
	}
	files := []clusterquery.File{
		{Name: "log.txt", Text: s.logs.String()}, {Name: "requests.txt", Text: s.requestLogs.String()},
		{Name: "state.json", Text: string(now)}, {Name: "settings.txt", Text: settings.String()},
		{Name: "metrics.txt", Text: metrics.String()}, {Name: "goroutines.txt", Text: goroutines.String()},
	}
	redact := redactor(append(s.settings.Secrets(), s.adminPassword))
	for i := range files {
		files[i].Text = redact(files[i].Text)
	}
	return files
}

const redacted = "********"

// credentials matches credentials in log lines, which can occur because libraries quote requests that they
// can't parse.
var credentials = regexp.MustCompile(`(?i)((?:token|password|passwd|secret|authorization|cookie|nacre_session\w*)\\?["']?\s*[:=]\s*\\?["']?(?:bearer\s+|basic\s+)?|` +
	regexp.QuoteMeta(signin.SetUpPath("")) + `)[^\s&"'\\;,]+`)

// redactor returns a function that removes the given secrets, and anything that looks like one, from a text.
func redactor(secrets []string) func(string) string {
	var pairs []string
	for _, text := range secrets {
		if text != "" {
			pairs = append(pairs, text, redacted)
		}
	}
	known := strings.NewReplacer(pairs...)
	return func(text string) string { return credentials.ReplaceAllString(known.Replace(text), "${1}"+redacted) }
}
