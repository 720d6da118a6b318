package migrate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// maxNames is how many addresses of each server are remembered.
const maxNames = 32

// link is a Nacos server, a Nacre server, and the record that Nacre keeps about the pair.
type link struct {
	source *nacosSource
	server *client.Client
	// sourceUser is the value of --source-user.
	sourceUser string
	// readOnly means that nothing is recorded, as in a dry run.
	readOnly bool
	// serverID is the Nacre that the record belongs to. Only refresh changes it, which must not run concurrently.
	serverID string
	// access is the Nacre server's report of how applications can reach it, such as whether it listens only on a loopback
	// address.
	access apitypes.Access

	mu     sync.Mutex
	record apitypes.Bridge
	// recorded is false if Nacre has no record, because it could not store one or the link is read-only.
	recorded bool
}

// command returns the command line of a subcommand of nacre migrate for the same two servers.
func (l *link) command(name string, flags ...string) string {
	args := append([]string{"migrate", name, l.source.base}, flags...)
	if l.sourceUser != client.DefaultUser {
		args = append(args, "--source-user", l.sourceUser)
	}
	return l.server.Command(args...)
}

// state returns the record, and whether Nacre has it.
func (l *link) state() (record apitypes.Bridge, recorded bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.record, l.recorded
}

func (l *link) setState(record apitypes.Bridge, recorded bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.record = record
	l.recorded = recorded
}

// isShared reports whether both servers use one database.
func (l *link) isShared() bool {
	record, _ := l.state()
	return record.Source.Shared
}

// query returns the parameters that select the record.
func (l *link) query() url.Values {
	record, _ := l.state()
	return url.Values{"id": {record.ID}}
}

const copyComment = "copied from "

// comment marks copied configurations in the history.
func (l *link) comment() string { return copyComment + l.source.base }

// isCopy reports whether a version was copied from this Nacos, under any of its addresses.
func (l *link) isCopy(v *client.VersionRow) bool {
	record, _ := l.state()
	comment, _, _ := strings.Cut(v.Comment, apitypes.EmergencySeparator)
	address, ok := strings.CutPrefix(comment, copyComment)
	return ok && slices.Contains(record.Source.Addresses, address)
}

// listBridges returns Nacre's records. The server's ID is empty if the user may not read them.
func listBridges(ctx context.Context, server *client.Client) (all apitypes.Bridges, err error) {
	err = server.Get(ctx, "/bridges", url.Values{"consistency": {"strong"}}, &all)
	if client.StatusCode(err) == http.StatusServiceUnavailable { // instances are mirrored without a quorum, too
		err = server.Get(ctx, "/bridges", nil, &all)
	}
	if client.StatusCode(err) != http.StatusForbidden {
		return all, err
	}
	var status struct{ Node struct{ Storage string } }
	if err := server.Get(ctx, "/status", nil, &status); err != nil {
		return all, err
	}
	return apitypes.Bridges{MySQL: settings.IsExternal(status.Node.Storage)}, nil
}

// refresh reads the record again. It identifies the servers if Nacre is another one than before, or has no record.
func (l *link) refresh(ctx context.Context) error {
	all, err := listBridges(ctx, l.server)
	if err != nil {
		return err
	}
	l.source.avoid(all.Server)
	record, _ := l.state()
	if record.ID != "" && all.Server == l.serverID {
		if l.readOnly || all.Server == "" {
			return nil
		}
		if i := slices.IndexFunc(all.Bridges, func(b apitypes.Bridge) bool { return b.ID == record.ID }); i >= 0 {
			l.setState(all.Bridges[i], true)
			return nil
		}
	}
	if err := l.identify(ctx, all); err != nil {
		return err
	}
	l.serverID, l.access = all.Server, all.Access
	return nil
}

// identify finds or creates the record of the source.
func (l *link) identify(ctx context.Context, all apitypes.Bridges) error {
	if _, err := l.source.namespaces(ctx); err != nil { // it explains wrong addresses and logins
		return err
	}
	members, err := l.source.members(ctx)
	if err != nil {
		return err
	}
	record, recorded, err := l.findIn(ctx, all.Bridges, members)
	if err != nil {
		return err
	}
	before := record.Source
	record.Source.Addresses = withLatest(before.Addresses, l.source.base)
	record.Source.Targets = withLatest(before.Targets, hostOf(l.server.URL))
	if len(members) > 0 {
		record.Source.Members = members
	}
	if l.readOnly {
		l.setState(record, recorded)
		return nil
	}
	if record.Source.Shared, err = l.sharesDatabase(ctx, all); err != nil {
		return err
	}
	if !reflect.DeepEqual(before, record.Source) {
		err = l.save(ctx, record)
	}
	// A cluster without a quorum, or a user who may only read.
	tolerated := []int{http.StatusServiceUnavailable, http.StatusForbidden}
	if err != nil && !slices.Contains(tolerated, client.StatusCode(err)) {
		return err
	}
	if err != nil && !recorded {
		l.server.Warn("Nacre can't record this bridge, so it won't notice if the bridge stops, and only configurations and mirrors are kept up: " + err.Error())
	}
	l.setState(record, recorded || err == nil)
	return nil
}

func (l *link) save(ctx context.Context, record apitypes.Bridge) error {
	return l.server.CallOnce(ctx, nil, http.MethodPut, "/bridges", url.Values{"id": {record.ID}}, record.Source, &struct{}{})
}

// withLatest returns a list of names that ends with this one.
func withLatest(names []string, name string) []string {
	names = slices.DeleteFunc(slices.Clone(names), func(n string) bool { return n == name })
	names = append(names, name)
	return names[max(0, len(names)-maxNames):]
}

// sharesDatabase reports whether Nacos sees a namespace that Nacre has just created. Comparing existing rows couldn't
// tell a shared database from a copy.
func (l *link) sharesDatabase(ctx context.Context, all apitypes.Bridges) (bool, error) {
	if !all.MySQL {
		return false, nil
	}
	const failure = "cannot check whether Nacos uses Nacre's database"
	var created, deleted apitypes.BridgeProbe
	if err := l.server.Call(ctx, http.MethodPut, "/bridges/probe", nil, nil, &created); err != nil {
		return false, fmt.Errorf("%s: %w", failure, err)
	}
	seen, err := l.source.awaitProbe(ctx, created.Name)
	cleanup, cancel := context.WithTimeout(context.WithoutCancel(ctx), registryTimeout)
	defer cancel()
	deletion := l.server.Call(cleanup, http.MethodDelete, "/bridges/probe", nil, nil, &deleted)
	if err := errors.Join(err, deletion); err != nil {
		return false, fmt.Errorf("%s: %w", failure, err)
	}
	if !seen && deleted != created {
		return false, errors.New(failure + ": another command is checking it; try again")
	}
	return seen, nil
}

// copies lists what was copied of some kinds. `name` is "" for all. Only the path /bridges/rows has accounts.
func (l *link) copies(ctx context.Context, path, name string, kinds ...backup.Kind) ([]apitypes.Copy, error) {
	if _, recorded := l.state(); !recorded {
		return nil, nil
	}
	var names []string
	for _, k := range kinds {
		names = append(names, string(k))
	}
	query := l.query()
	query.Set("kinds", strings.Join(names, ","))
	query.Set("name", name)
	query.Set("consistency", "strong")
	var list apitypes.Copies
	err := l.server.CallOnce(ctx, nil, http.MethodGet, path, query, nil, &list)
	return list.Copies, err
}

// copiedInstances returns the addresses of a service's persistent instances that were copied to Nacre.
func (l *link) copiedInstances(ctx context.Context, k resource.ServiceKey) (map[string]bool, error) {
	list, err := l.copies(ctx, "/bridges/copies", k.Name, backup.Instances)
	addresses := make(map[string]bool)
	for _, c := range list {
		if c.Key.Namespace == k.Namespace && c.Key.Group == k.Group {
			addresses[c.Key.Part] = true
		}
	}
	return addresses, err
}

// report tells Nacre whether the command works.
func (l *link) report(ctx context.Context, run apitypes.BridgeRun) error {
	if _, recorded := l.state(); !recorded {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, registryTimeout)
	defer cancel()
	return l.server.CallOnce(ctx, nil, http.MethodPut, "/bridges/run", l.query(), run, &struct{}{})
}
