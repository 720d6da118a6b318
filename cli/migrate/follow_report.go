package migrate

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/archive"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// followReport is the result of a pass.
type followReport struct {
	Source      string             `json:"source"`
	Server      string             `json:"server"`
	DryRun      bool               `json:"dryRun"`
	Shared      bool               `json:"sharedDatabase,omitempty"`
	Configs     int                `json:"configs"`    // configurations at the source
	Namespaces  int                `json:"namespaces"` // namespaces at the source
	Changes     []followChange     `json:"changes"`
	Differences []followDifference `json:"differences"`
	// Kinds and Problems are the results of --everything.
	Kinds    []archive.KindCounts `json:"kinds,omitempty"`
	Problems []archive.Problem    `json:"problems,omitempty"`
}

// subject is a configuration or, if Row is set, something else.
type subject struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	Row       string `json:"row,omitempty"` // kind and name
}

func subjectOf(k resource.ConfigKey) subject {
	return subject{Namespace: k.Namespace, Group: k.Group, DataID: k.DataID}
}

func subjectOfRow(k apitypes.CopyKey) subject {
	return subject{Namespace: k.Namespace, Row: k.String()}
}

func subjectOfNamespace(id string) subject { return subject{Namespace: id, Row: "namespace " + id} }

func (s subject) name() string { return cmp.Or(s.Row, s.Namespace+"/"+s.Group+"/"+s.DataID) }

// followChange is a change. Result is created, updated or deleted, or names Nacos if that was changed.
type followChange struct {
	Result string `json:"result"`
	subject
}

// followDifference is something that differs between the servers and was not copied.
type followDifference struct {
	subject
	Reason string `json:"reason"`
	// local means that only Nacre has changed it, so nothing is lost with Nacos.
	local bool
}

func (f *follower) addDifference(d followDifference) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.differences = append(f.differences, d)
}

func (f *follower) addChange(c followChange) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.changes = append(f.changes, c)
}

func (f *follower) differs(k resource.ConfigKey, reason string) {
	f.addDifference(followDifference{subject: subjectOf(k), Reason: reason})
}

func (f *follower) changed(result string, k resource.ConfigKey) {
	f.addChange(followChange{result, subjectOf(k)})
}

// takeReport returns the changes since the last report, and the differences.
func (f *follower) takeReport(configs, namespaces int) *followReport {
	r := &followReport{Source: f.source.base, Server: f.server.URL, DryRun: f.DryRun, Shared: f.link.isShared(), Configs: configs, Namespaces: namespaces}
	f.mu.Lock()
	defer f.mu.Unlock()
	r.Changes = append([]followChange{}, f.changes...)
	r.Differences = append([]followDifference{}, f.differences...)
	f.changes = nil
	slices.SortFunc(r.Changes, func(a, b followChange) int { return strings.Compare(a.name(), b.name()) })
	slices.SortFunc(r.Differences, func(a, b followDifference) int { return strings.Compare(a.name(), b.name()) })
	return r
}

// lines returns a line for each difference and change.
func (r *followReport) lines() (lines []string) {
	for _, d := range r.Differences {
		lines = append(lines, fmt.Sprintf("differs  %s: %s", d.name(), d.Reason))
	}
	would := ""
	if r.DryRun {
		would = "would be "
	}
	for _, c := range r.Changes {
		lines = append(lines, fmt.Sprintf("%s%s  %s", would, c.Result, c.name()))
	}
	return lines
}

// warn prints one line to standard error.
func (f *follower) warn(format string, args ...any) {
	f.printing.Lock()
	defer f.printing.Unlock()
	fmt.Fprintf(f.env.Stderr, "nacre: %s\n", strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", " "))
}

// printLines prints the first lines of a list, or all of them if verbose is set.
func printLines(out io.Writer, prefix string, lines []string, verbose bool) {
	for i, line := range lines {
		if i == output.MaxShown && !verbose {
			fmt.Fprintf(out, "… and %d more; use --verbose to list all\n", len(lines)-i)
			break
		}
		line = strings.ReplaceAll(line, "\n", " ") // errors have their advice on a second line
		fmt.Fprintln(out, prefix+output.Printable(line))
	}
}

// show prints the result of a pass.
func (f *follower) show(out io.Writer, report *followReport) error {
	f.printing.Lock()
	defer f.printing.Unlock()
	return f.Print(out, report, func() error {
		printLines(out, "", report.lines(), f.Verbose)
		_, err := fmt.Fprintf(out, "%s %s in %s: %s\n", clock.System{}.Now().Format(time.TimeOnly),
			output.Plural(report.Configs, "configuration", "configurations"), output.Plural(report.Namespaces, "namespace", "namespaces"), f.summary(report))
		if f.extras != nil {
			f.extras.showResult(out)
		} else if f.Once {
			fmt.Fprint(out, f.link.notCopied())
		}
		if f.Once {
			fmt.Fprintf(out, "`%s` checks whether applications can switch, including their logins.\n", f.link.command("status"))
		}
		return err
	})
}

// notCopied returns a line about what the commands don't cover without --everything, or "".
func (l *link) notCopied() string {
	switch record, _ := l.state(); {
	case record.Everything:
		return ""
	case record.Source.Shared:
		return "Not in the database: persistent instances and service settings; --everything adds them.\n"
	}
	return "Not copied: canary releases, history, users, permissions and services; --everything adds them.\n"
}

func (f *follower) summary(report *followReport) string {
	switch {
	case len(report.Differences) > 0:
		return output.Plural(len(report.Differences), "difference remains", "differences remain")
	case f.extras != nil && f.extras.Count(backup.StateRefused) > 0:
		return "other data was refused, see below"
	case f.wouldChange(report):
		return "nothing was changed"
	case report.Shared:
		return "in the database that both servers share, so they are not copied"
	}
	return "in sync with Nacos"
}

// remaining returns an error with ExitDiffers if the server differs from the source after the pass.
func (f *follower) remaining(report *followReport) error {
	if n := len(report.Differences); n > 0 {
		noun := "configuration"
		if slices.ContainsFunc(report.Differences, func(d followDifference) bool { return d.Row != "" }) {
			noun = "item"
		}
		return command.Exit(command.ExitDiffers, errors.New(output.Plural(n, noun+" differs from Nacos", noun+"s differ from Nacos")))
	}
	if f.extras != nil {
		if n := int(f.extras.Count(backup.StateRefused)); n > 0 {
			return command.Exit(command.ExitDiffers, fmt.Errorf("%s not copied, see above", output.Plural(n, "row was", "rows were")))
		}
	}
	if f.wouldChange(report) {
		return command.Exit(command.ExitDiffers, nil)
	}
	return nil
}

// wouldChange reports whether a dry run found something to copy.
func (f *follower) wouldChange(report *followReport) bool {
	hasRows := f.extras != nil && f.extras.Count(backup.StateNew)+f.extras.Count(backup.StateReplaced) > 0
	return f.DryRun && (len(report.Changes) > 0 || hasRows)
}
