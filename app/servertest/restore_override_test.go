package servertest

import (
	"bytes"
	"context"
	"encoding/json"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// The server ends an override that brings an instance online as soon as it isn't needed, also before the import has read it back.
func TestOverrideThatEndsAtOnceFailsNoImportOrRestore(t *testing.T) {
	t.Parallel()
	t.Run("nothing else is lost", func(t *testing.T) { loadOverrideThatEnds(t, nil, clearOverride, true) })
	t.Run("its weight is left", func(t *testing.T) { loadOverrideThatEnds(t, new(2.0), deregisterInstanceOf, true) })
	t.Run("its weight is lost", func(t *testing.T) { loadOverrideThatEnds(t, new(2.0), clearOverride, false) })
}

// clearOverride removes all of an override.
func clearOverride(ctx context.Context, r *naming.Registry, o *naming.Override) error {
	_, err := r.Overrides.Clear(ctx, naming.Actor{}, o.Key, o.Of)
	return err
}

// deregisterInstanceOf lets the instance of an override come and go, so that the server itself decides what is left.
func deregisterInstanceOf(ctx context.Context, r *naming.Registry, o *naming.Override) error {
	offline := naming.Instance{IP: o.Of.IP, Port: o.Of.Port, Cluster: o.Of.Cluster, Weight: 1}
	if err := r.RegisterPersistent(ctx, naming.Actor{}, o.Key, offline); err != nil {
		return err
	}
	_, err := r.DeregisterPersistent(ctx, naming.Actor{}, o.Key, o.Of.IP, o.Of.Port)
	return err
}

// loadOverrideThatEnds imports and restores an override, and calls `end` between its write and its verification.
func loadOverrideThatEnds(t *testing.T, weight *float64, end func(context.Context, *naming.Registry, *naming.Override) error, wantSame bool) {
	t.Parallel()
	online := &naming.Override{
		Key: naming.Key{Namespace: "public", Group: "g", Name: "orders"},
		Of:  naming.InstanceID{IP: "127.0.0.1", Port: 8080, Cluster: "DEFAULT"}, Enabled: new(true), Weight: weight, User: "nacos", AtMs: 1,
	}
	later := backup.ProductionRow{Namespace: "public", Production: true} // its write consults the context
	type load func(t *testing.T, ctx context.Context, s *Server, root ops.Caller, ticket string) (verified backup.Count)
	for name, load := range map[string]load{
		"import": func(t *testing.T, ctx context.Context, s *Server, root ops.Caller, ticket string) backup.Count {
			first, err := json.Marshal(online)
			succeed(t, err)
			second, err := json.Marshal(later)
			succeed(t, err)
			rows := []backup.Line{{Kind: backup.Overrides, Row: first}, {Kind: backup.Production, Row: second}}
			result, err := s.Ops().Backups.Import(ctx, root, ticket, true, true, rows)
			succeed(t, err)
			return result.Existing[backup.Overrides]
		},
		"restore": func(t *testing.T, ctx context.Context, s *Server, root ops.Caller, ticket string) (verified backup.Count) {
			var file bytes.Buffer
			w, err := backup.NewWriter(&file, backup.Header{MadeMs: 1})
			succeed(t, err)
			succeed(t, w.Add(naming.OverrideChange{After: online}), w.Add(later), w.Close())
			succeed(t, s.Ops().Backups.Upload(ticket, 0, file.Bytes()))
			report, err := s.Ops().Backups.Restore(ctx, root, ticket, backup.RestoreOptions{Namespace: "public"})
			succeed(t, err)
			for _, k := range report.Kinds {
				if k.Kind == backup.Overrides {
					verified = k.Server
				}
			}
			return verified
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, root := startWithAdmin(t)
			ticket, _, err := s.Ops().Backups.OpenTicket(t.Context(), root, backup.Credentials{User: "nacos", Password: loginPassword})
			succeed(t, err)
			var hasEnded atomic.Bool
			isOnline := func() bool { return s.Naming().State().Override(online.Key, online.Of).EndsWithInstance() }
			endOverride := func() {
				if err := end(t.Context(), s.Naming(), online); err != nil {
					t.Errorf("ending the override: %v", err)
				}
				hasEnded.Store(!isOnline())
			}
			verified := load(t, endsWhen{t.Context(), endOverride, isOnline}, s, root, ticket)
			if !hasEnded.Load() {
				t.Fatal("the override didn't end before its verification")
			}
			archive := backup.Count{Rows: 1, Digest: backup.DigestOf(naming.OverrideChange{After: online}, backup.Seconds)}
			if isSame := verified == archive; isSame != wantSame {
				t.Errorf("the checksums of archive and server are the same = %t, want %t", isSame, wantSame)
			}
		})
	}
}

// An import compares the server with the archive in a dry run of its own, which may come after the override has ended.
func TestComparisonAfterImportAcceptsOverrideThatHasEnded(t *testing.T) {
	t.Parallel()
	key := naming.Key{Namespace: "public", Group: "g", Name: "orders"}
	instance := naming.InstanceID{IP: "127.0.0.1", Port: 8080, Cluster: "DEFAULT"}
	override := func(enabled *bool, weight *float64) *naming.Override {
		return &naming.Override{Key: key, Of: instance, Enabled: enabled, Weight: weight, User: "nacos", AtMs: 1}
	}
	tests := []struct {
		name               string
		archived, onServer *naming.Override
		wantState          string
		wantSame           bool
	}{
		{name: "nothing is left", archived: override(new(true), nil), wantState: backup.StateNew, wantSame: true},
		{
			name: "the weight is left", archived: override(new(true), new(2.0)), onServer: override(nil, new(2.0)),
			wantState: backup.StateSame, wantSame: true,
		},
		{name: "the weight is missing", archived: override(new(true), new(2.0)), wantState: backup.StateNew},
		{
			name: "the weight differs", archived: override(new(true), new(2.0)), onServer: override(nil, new(3.0)),
			wantState: backup.StateConflict,
		},
		{name: "offline never ends", archived: override(new(false), nil), wantState: backup.StateNew},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s, root := startWithAdmin(t)
			ticket, _, err := s.Ops().Backups.OpenTicket(t.Context(), root, backup.Credentials{User: "nacos", Password: loginPassword})
			succeed(t, err)
			send := func(o *naming.Override, write bool) *backup.ImportResult {
				row, err := json.Marshal(o)
				succeed(t, err)
				result, err := s.Ops().Backups.Import(t.Context(), root, ticket, write, false, []backup.Line{{Kind: backup.Overrides, Row: row}})
				succeed(t, err)
				return result
			}
			if tt.onServer != nil {
				send(tt.onServer, true)
			}
			result := send(tt.archived, false)
			archive := backup.Count{Rows: 1, Digest: backup.DigestOf(naming.OverrideChange{After: tt.archived}, backup.Seconds)}
			if isSame := result.Existing[backup.Overrides] == archive; isSame != tt.wantSame {
				t.Errorf("the checksums of archive and server are the same = %t, want %t", isSame, tt.wantSame)
			}
			if got := result.Rows[0].State; got != tt.wantState {
				t.Errorf("state of the row = %s, want %s", got, tt.wantState)
			}
		})
	}
}
