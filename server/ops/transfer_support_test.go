package ops_test

import (
	"archive/zip"
	"bytes"
	"context"
	"log/slog"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
)

// domain is the real config service on an in-memory journal.
type domain struct {
	*config.Service
	state    *config.State
	journal  *journaltest.Journal
	commands int // number of commands decided
	largest  int // size of the largest command in bytes
	calls    []int
	notes    []config.Note // notes of the history entries
	// failAt is the 1-based number of the command that fails with "no leader", or 0 for none.
	failAt int
	// intercept, if set, answers commands in place of the journal.
	intercept func(journal.Command) journal.Result
}

func newDomain() *domain { return newDomainWith(config.Quota{}) }

func newDomainWith(q config.Quota) *domain {
	d := &domain{}
	d.Service, d.state = config.New(clock.NewFixed(time.UnixMilli(1_700_000_000_000)), config.Options{MaxContent: 1 << 20, Quota: q})
	d.journal = journaltest.New(d.state)
	d.journal.OnApply(d.record)
	d.Use(d, listQueries{domain: d})
	return d
}

// listQueries is a config.Queries that supports only List.
type listQueries struct {
	config.Queries
	domain *domain
}

// List implements config.Queries.
func (q listQueries) List(ctx context.Context, f config.Filter) (config.Page[*config.Entry], error) {
	return q.domain.List(ctx, f)
}

// Submit implements journal.Journal.
func (d *domain) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	if d.failAt == d.commands+1 {
		return journal.Result{}, fault.New(fault.Unavailable, "there is no leader")
	}
	if d.intercept != nil {
		return d.intercept(cmd), nil
	}
	result, err := d.journal.Submit(ctx, cmd)
	if err == nil {
		d.calls = append(d.calls, len(result.Outcome.(config.Outcome).Items))
	}
	return result, err
}

func (d *domain) record(cmd journal.Command, changes []journal.Change) {
	for _, c := range changes {
		if h, ok := c.(config.HistoryAdded); ok {
			d.notes = append(d.notes, h.Row.Note())
		}
	}
	d.commands++
	d.largest = max(d.largest, len(cmd.Body))
}

// List implements the part of config.Queries that exports and clones use.
func (d *domain) List(_ context.Context, f config.Filter) (config.Page[*config.Entry], error) {
	var page config.Page[*config.Entry]
	d.state.Each(func(k config.Key, it *config.Item) bool {
		e := it.Formal
		ok := e != nil
		if len(f.IDs) > 0 {
			ok = ok && slices.Contains(f.IDs, e.ID)
		} else {
			ok = ok && k.Namespace == f.Namespace && like(f.DataID, k.DataID) && like(f.Group, k.Group) && (f.AppName == "" || f.AppName == e.AppName)
		}
		if ok {
			row := *e
			row.Content = nil
			page.Items = append(page.Items, &row)
		}
		return true
	})
	slices.SortFunc(page.Items, func(a, b *config.Entry) int { return int(a.ID - b.ID) })
	page.Total = len(page.Items)
	return page, nil
}

// like approximates SQL's LIKE, where '_' matches one character.
func like(pattern, s string) bool {
	ok, _ := path.Match(strings.ReplaceAll(pattern, "_", "?"), s)
	return pattern == "" || ok
}

// transfers returns the operations on d. The namespaces whose IDs start with ns exist.
func (d *domain) transfers() ops.Configs { return d.with(importexport.Limits{}).Configs }

func (d *domain) with(limits importexport.Limits) *ops.Ops {
	namespaces, state := namespace.New(clock.System{}, namespace.Options{})
	for _, id := range []string{"ns", "ns1", "ns2", "nsdots", "nskeys"} {
		state.Load(namespace.Change{After: &namespace.Namespace{ID: id, Name: id}})
	}
	return ops.New(ops.Deps{Configs: d.Service, Namespaces: namespaces, Limits: limits, Clock: clock.NewFixed(exportedAt), Log: slog.New(slog.DiscardHandler)})
}

var (
	testActor  = journal.Actor{User: "alice", IP: "10.0.0.1"}
	anonymous  = ops.New(ops.Deps{}).CallerOf(nil, ops.Origin{Operator: testActor.User, IP: testActor.IP})
	exportedAt = time.Date(2024, 1, 2, 3, 4, 5, 0, time.UTC)
)

// export returns the archive of a selection.
func (d *domain) export(sel importexport.Selection, form importexport.Form) ([]byte, error) {
	o := d.transfers()
	list, err := o.Select(context.Background(), anonymous, auth.Read, sel)
	var b bytes.Buffer
	o.Export(anonymous, list, form)(&b)
	return b.Bytes(), err
}

// publish publishes a configuration with attributes. If the data ID marks it as encrypted, its data key is "k=".
func (d *domain) publish(t testing.TB, ns, group, dataID, content string) *config.Entry {
	t.Helper()
	app, desc, key := "app1", "dd", ""
	if importexport.IsEncrypted(dataID) {
		key = "k="
	}
	_, err := d.Publish(t.Context(), journal.Actor{User: "u", IP: "1.1.1.1"}, config.PublishRequest{
		Key: config.Key{Namespace: ns, Group: group, DataID: dataID}, Content: []byte(content), Attributes: config.Attributes{Type: "yaml", AppName: app, Desc: &desc, Tags: []string{"x", "y"}, EncryptedDataKey: key},
	})
	if err != nil {
		t.Fatal(err)
	}
	return d.entry(ns, group, dataID)
}

func (d *domain) entry(ns, group, dataID string) *config.Entry {
	if it := d.Item(config.Key{Namespace: ns, Group: group, DataID: dataID}); it != nil {
		return it.Formal
	}
	return nil
}

// file is an entry of an archive.
type file struct{ name, content string }

func zipOf(t testing.TB, files ...file) *bytes.Reader {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, f := range files {
		w, err := z.Create(f.name)
		if err == nil {
			_, err = w.Write([]byte(f.content))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return bytes.NewReader(b.Bytes())
}

func unzip(t testing.TB, b []byte) []file {
	t.Helper()
	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		t.Fatal(err)
	}
	var out []file
	for _, f := range z.File {
		in, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		var c bytes.Buffer
		if _, err := c.ReadFrom(in); err != nil {
			t.Fatal(err)
		}
		out = append(out, file{f.Name, c.String()})
	}
	return out
}

const publicNS = resource.DefaultNamespace
