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
	online := &naming.Override{
		Key: naming.Key{Namespace: "public", Group: "g", Name: "orders"},
		Of:  naming.InstanceID{IP: "127.0.0.1", Port: 8080, Cluster: "DEFAULT"}, Enabled: new(true), User: "nacos", AtMs: 1,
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
			end := func() {
				if existed, _ := s.Naming().Overrides.Clear(t.Context(), naming.Actor{}, online.Key, online.Of); existed {
					hasEnded.Store(true)
				}
			}
			verified := load(t, endsWhen{t.Context(), end, func() bool { return !hasEnded.Load() }}, s, root, ticket)
			if !hasEnded.Load() || verified.Rows != 1 {
				t.Errorf("the override has ended: %t, and %d were verified; want true and 1", hasEnded.Load(), verified.Rows)
			}
		})
	}
}
