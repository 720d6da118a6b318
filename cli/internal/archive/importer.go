package archive

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// Importer sends the rows of an archive to a server and counts the results.
type Importer struct {
	Env *command.Env
	// Server must have an open ticket; see client.Client.OpenTicket.
	Server *client.Client
	// File is the archive that SendAll reads.
	File *os.File
	// Overwrite replaces rows that differ. Verbose reports all problems instead of only the first few.
	Overwrite, Verbose bool
	// SkipAccounts makes SendAll treat the archive as if it had no accounts.
	SkipAccounts bool

	// planned has the positions of the rows that the last call of SendAll would replace. If confirmed is not nil, it has
	// the only configurations and canaries that may be replaced.
	planned, confirmed map[int64]bool

	skippedRequests int64

	rows     int64
	states   map[backup.Kind]map[string]int64
	existing backup.Counts
	problems []Problem // the first few conflicting or refused rows
	policies []backup.PolicyDifference
	shown    []KindCounts // the table that Show printed last
}

// KeepToPlan binds the import to the plan that SendAll has made and a user has seen. It fails with ExitConflict if the
// server's rows have changed since. A configuration that changes later, during the import, is kept as a conflict.
func (m *Importer) KeepToPlan() error {
	seen := m.existing
	if _, err := m.SendAll("checking", true); err != nil {
		return err
	}
	for _, kind := range backup.Kinds {
		if kind != backup.History && seen[kind] != m.existing[kind] { // the history expires, and is never replaced
			return command.Changed(fmt.Errorf("nothing was changed: rows of the kind %s have changed since the preview", kind))
		}
	}
	m.confirmed = m.planned
	return nil
}

// WriteAndCompare writes the planned changes and compares the server with the archive.
func (m *Importer) WriteAndCompare(all *Summary) error {
	if _, err := m.SendAll("writing", false); err != nil {
		return client.Unfinished(err, fmt.Sprintf("%d of %d rows were imported", m.rows, all.Counts.Total()), "continue")
	}
	fmt.Fprintln(m.Env.Stdout, "\nwritten:")
	m.Show()
	if _, err := m.SendAll("comparing", true); err != nil {
		return fmt.Errorf("all rows were written, but the comparison failed: %w\nRun the command again to compare.", err)
	}
	return Compare(m.Env.Stdout, all.Counts, m.existing, !output.IsTerminal(m.Env.Stdout)) // scripts get all rows
}

// NewBatch discards the results so far and returns a batch for new rows. If dry is set, the server only reports
// what it would do with the rows.
func (m *Importer) NewBatch(dry bool) *Batch {
	m.states, m.existing, m.problems, m.rows = make(map[backup.Kind]map[string]int64), backup.Counts{}, nil, 0
	m.planned, m.policies = make(map[int64]bool), nil
	return &Batch{m: m, dry: dry}
}

// SendAll sends all rows of the archive to the server, which writes them or, if dry is set, only plans the
// changes. It stops when the context of env ends.
func (m *Importer) SendAll(label string, dry bool) (*Summary, error) {
	progress := output.NewProgressBar(m.Env.Stderr, label, m.total())
	batch := m.NewBatch(dry)
	batch.sent = progress.Add
	all, err := Read(m.File, func(l backup.Line, c journal.Change) error {
		if m.skips(l.Kind) {
			return nil
		}
		second := int64(0)
		if l.Kind == backup.History {
			second = backup.SecondOf(c)
		}
		l.Row = append([]byte(nil), l.Row...)
		return batch.Add(l, second)
	})
	if err == nil {
		m.skippedRequests = all.Counts[backup.Requests].Rows
		maps.DeleteFunc(all.Counts, func(k backup.Kind, _ backup.Count) bool { return m.skips(k) })
		err = batch.Flush()
	}
	progress.End()
	return all, err
}

// skips reports whether SendAll treats the archive as if it had no rows of a kind.
func (m *Importer) skips(k backup.Kind) bool {
	return k == backup.Requests || m.SkipAccounts && k.IsAccount()
}

// SkippedRequests returns the number of requests in the archive, which no import takes.
func (m *Importer) SkippedRequests() int { return int(m.skippedRequests) }

// total returns the number of rows that the last call of SendAll sent, or 0 before the first call.
func (m *Importer) total() int {
	n := 0
	for _, states := range m.states {
		for _, k := range states {
			n += int(k)
		}
	}
	return n
}

// send sends rows of one kind. Those that may be replaced and the others need separate requests.
func (m *Importer) send(lines []backup.Line, dry bool) error {
	kind := lines[0].Kind
	if m.confirmed == nil || kind != backup.Configs && kind != backup.Grays {
		return m.request(lines, dry, m.Overwrite)
	}
	byConfirmation := make(map[bool][]backup.Line)
	for i, l := range lines {
		isConfirmed := m.confirmed[m.rows+int64(i)]
		byConfirmation[isConfirmed] = append(byConfirmation[isConfirmed], l)
	}
	for _, overwrite := range []bool{true, false} {
		if part := byConfirmation[overwrite]; part != nil {
			if err := m.request(part, dry, overwrite); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *Importer) request(lines []backup.Line, dry, overwrite bool) error {
	query := url.Values{"policy": {"skip"}}
	if overwrite {
		query.Set("policy", "overwrite")
	}
	if dry {
		query.Set("dryRun", "true")
	}
	var resp struct {
		Rows []backup.Row
		Held []struct {
			Kind   backup.Kind
			Rows   int64
			Digest backup.Digest
		}
	}
	if err := m.Server.Call(m.Env.Context(), http.MethodPost, "/archive/rows", query, map[string]any{"rows": lines}, &resp); err != nil {
		return err
	}
	if len(resp.Rows) != len(lines) {
		return fmt.Errorf("%s returned results for %d of %d rows", m.Server.URL, len(resp.Rows), len(lines))
	}
	for i, r := range resp.Rows {
		if r.State == backup.StateReplaced {
			m.planned[m.rows+int64(i)] = true
		}
		m.policies = append(m.policies, r.Policies...)
		m.record(lines[0].Kind, r, m.Verbose || len(m.problems) < output.MaxShown)
	}
	for _, h := range resp.Held {
		n := m.existing[h.Kind]
		m.existing[h.Kind] = backup.Count{Rows: n.Rows + h.Rows, Digest: n.Digest.Add(h.Digest)}
	}
	m.rows += int64(len(lines))
	return nil
}

// record counts the result of a row. If report is set, a conflict or refusal is added to the problems.
func (m *Importer) record(kind backup.Kind, r backup.Row, report bool) {
	if m.states[kind] == nil {
		m.states[kind] = make(map[string]int64)
	}
	m.states[kind][r.State]++
	if report && (r.State == backup.StateConflict || r.State == backup.StateRefused) {
		m.problems = append(m.problems, Problem{string(kind), r.Name, r.State, r.Reason})
	}
}

// Record counts the result of a row that was sent in another way.
func (m *Importer) Record(kind backup.Kind, r backup.Row) {
	m.record(kind, r, m.Verbose || r.State == backup.StateRefused || len(m.problems) < output.MaxShown)
}

// Refuse records a row that can't be sent.
func (m *Importer) Refuse(kind backup.Kind, name, reason string) {
	m.record(kind, backup.Row{State: backup.StateRefused, Name: name, Reason: reason}, true)
}

// Problems returns the rows that are in conflict or were refused.
func (m *Importer) Problems() []Problem { return m.problems }

// Shown returns the table that Show printed last, or nil.
func (m *Importer) Shown() []KindCounts { return m.shown }

// Count returns the number of rows in a state.
func (m *Importer) Count(state string) (n int64) {
	for _, states := range m.states {
		n += states[state]
	}
	return n
}

// Show prints the results of the last call of SendAll.
func (m *Importer) Show() {
	m.shown = m.Kinds()
	ShowKinds(m.Env.Stdout, m.shown)
	t := output.NewTable(m.Env.Stdout)
	for i, o := range m.problems {
		if i == 0 {
			fmt.Fprintln(m.Env.Stdout)
		}
		t.Row(o.State, o.Kind, output.Printable(o.Name), o.Reason)
	}
	t.Flush()
	ShowPolicies(m.Env.Stdout, m.policies)
}

// ShowKinds prints the number of rows in each state as a table.
func ShowKinds(w io.Writer, kinds []KindCounts) {
	t := output.NewTable(w)
	t.Row("kind", "new", "same", "replaced", "conflict", "refused")
	for _, k := range kinds {
		if k != (KindCounts{Kind: k.Kind}) || !output.IsTerminal(w) { // scripts get all rows
			t.Row(k.Kind, k.New, k.Same, k.Replaced, k.Conflict, k.Refused)
		}
	}
	t.Flush()
}

// Compare prints the checksums of an archive and a server, and returns an error if they differ.
// Kinds that neither of them has are listed only if withEmpty is set.
func Compare(w io.Writer, archive, server backup.Counts, withEmpty bool) error {
	fmt.Fprintln(w, "\ncompared, contents by MD5:")
	t := output.NewTable(w)
	t.Row("kind", "archive", "server", "archive checksum", "server checksum", "")
	differ := 0
	for _, k := range backup.Kinds {
		want, got := archive[k], server[k]
		if want.Rows == 0 && got.Rows == 0 && !withEmpty {
			continue
		}
		word := "same"
		if want != got {
			word = "DIFFERS"
			differ++
		}
		t.Row(k, want.Rows, got.Rows, want.Digest, got.Digest, word)
	}
	t.Flush()
	if differ > 0 {
		return fmt.Errorf("the server differs from the archive in %s", output.Plural(differ, "kind", "kinds"))
	}
	return nil
}

// KindCounts has the number of rows of one kind in each state.
type KindCounts struct {
	Kind     string `json:"kind"`
	New      int64  `json:"new"`
	Same     int64  `json:"same"`
	Replaced int64  `json:"replaced"`
	Conflict int64  `json:"conflict"`
	Refused  int64  `json:"refused"`
}

// Problem is a row that is in conflict or was refused.
type Problem struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	State  string `json:"state"`
	Reason string `json:"reason"`
}

// Kinds returns the results of the last call of SendAll.
func (m *Importer) Kinds() []KindCounts {
	list := []KindCounts{}
	for _, k := range backup.Kinds {
		if s := m.states[k]; s != nil {
			list = append(list, KindCounts{string(k), s[backup.StateNew], s[backup.StateSame], s[backup.StateReplaced], s[backup.StateConflict], s[backup.StateRefused]})
		}
	}
	return list
}
