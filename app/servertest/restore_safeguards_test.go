package servertest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/backup"
)

func startWithAdmin(t *testing.T) (*Server, ops.Caller) {
	s := Start(t, AdminPassword(loginPassword))
	s.waitAdmin(t)
	return s, s.Ops().CallerOf(s.Users().User("nacos"), ops.Origin{Via: journal.ByOwnAPI})
}

func publishIn(t *testing.T, s *Server, namespace string) config.Key {
	t.Helper()
	k := config.Key{Namespace: namespace, Group: "g", DataID: "a"}
	succeed(t, onlyError(s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: k, Content: []byte("good")})))
	return k
}

// asEarlierRelease copies an archive as a release wrote it that named no source and kept the canaries of rollouts. It adds that
// canary, unless it is nil.
func asEarlierRelease(t *testing.T, path string, g *config.Gray) string {
	t.Helper()
	in, err := os.Open(path)
	succeed(t, err)
	defer in.Close()
	r, err := backup.NewReader(in)
	succeed(t, err)
	out, err := os.Create(filepath.Join(t.TempDir(), "earlier.gz"))
	succeed(t, err)
	w, err := backup.NewWriter(out, backup.Header{MadeMs: r.Header.MadeMs})
	succeed(t, err)
	if g != nil {
		succeed(t, w.Add(config.GrayChange{After: g}))
	}
	for {
		_, c, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		succeed(t, err, w.Add(c))
	}
	succeed(t, w.Close(), out.Close())
	return out.Name()
}

func TestRestoreLeavesOutCanariesOfRollouts(t *testing.T) {
	t.Parallel()
	s, root := startWithAdmin(t)
	ctx, k := t.Context(), publishIn(t, s, "public")
	subscriber := s.Delivery().Open(delivery.Client{ID: "c", IP: "127.0.0.1", Transport: delivery.GRPC}, silentClient{})
	defer subscriber.Close()
	succeed(t, onlyError(subscriber.Listen([]delivery.Watch{{Key: k, MD5: config.MD5([]byte("good"))}})))
	change := ops.Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte("bad")}, Rollout: rollout.DefaultPlan()}
	started, err := s.Ops().Configs.Write(ctx, root, change)
	succeed(t, err)
	current := export(t, s, admin)
	earlier := asEarlierRelease(t, current, s.Configs().Item(k).Gray(canary.GrayPercent))
	wantRestore(t, s, admin, 0, "--dry-run "+current, `\(percent\) +this stops its rollout`)
	succeed(t, onlyError(s.Ops().Rollouts.Act(ctx, root, started.Rollout, ops.Steering{Action: ops.ActStop})))

	// A manual canary is backed up, unless its history shows that a rollout has widened it.
	publishCanary := func(comment string) string {
		r := config.PublishRequest{Key: k, Content: []byte("bad " + comment), Note: config.Note{Comment: comment}}
		r.Gray = &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(50)}
		succeed(t, onlyError(s.Configs().Publish(ctx, journal.Actor{}, r)))
		path := export(t, s, admin)
		succeed(t, onlyError(s.Configs().Remove(ctx, journal.Actor{}, k, canary.GrayPercent, config.Note{})))
		return path
	}
	manual, widened := publishCanary("by hand"), publishCanary("Rollout widened to 50%: passed")
	const leftOut = `gray +public/g/a.*percent.* +it is the canary of a rollout`
	for _, c := range []struct {
		name, command, output string
		code                  int
		isServed              bool
	}{
		{name: "backup", command: "restore --yes " + current, output: leftOut},
		{name: "earlier backup", command: "restore --yes " + earlier, output: leftOut},
		{name: "namespace of an earlier backup", command: "restore --yes -n public " + earlier, output: leftOut},
		{name: "rollout known only from the history", command: "restore --yes " + widened, output: leftOut},
		{name: "import", command: "import --everything --policy overwrite " + earlier, output: leftOut, code: 1},
		{name: "manual canary", command: "restore --yes " + manual, output: `to be added`, isServed: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantCommand(t, s, c.code, c.command, c.output)
			if g := s.Configs().Item(k).Gray(canary.GrayPercent); (g != nil) != c.isServed {
				t.Errorf("after nacre %s, the canary is %+v, want one: %t", c.command, g, c.isServed)
			}
		})
	}
}

// endsWhen is a context that is canceled as soon as it is consulted while a condition holds.
type endsWhen struct {
	context.Context
	cancel    context.CancelFunc
	condition func() bool
}

func (c endsWhen) Done() <-chan struct{} {
	if c.condition() {
		c.cancel()
	}
	return c.Context.Done()
}

func TestInterruptedRestoreIsReportedAndFinished(t *testing.T) {
	t.Parallel()
	source, _ := startWithAdmin(t)
	k := publishIn(t, source, "shop")
	for _, id := range []string{"billing", "shop"} { // the write that is interrupted may still take effect
		succeed(t, source.Requests().SetAccess(t.Context(), review.Actor{}, id, review.AccessChange{PublicMCP: new(true)}))
	}
	succeed(t, source.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "anna", loginPassword))
	path := export(t, source, admin)
	file, err := os.ReadFile(path)
	succeed(t, err, source.Stop())

	s, root := startWithAdmin(t)
	ticket, _, err := s.Ops().Backups.OpenTicket(t.Context(), root, backup.Credentials{User: "nacos", Password: loginPassword})
	succeed(t, err, s.Ops().Backups.Upload(ticket, 0, file))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	hasFile := func() bool { return s.Configs().Item(k) != nil }
	_, err = s.Ops().Backups.Restore(endsWhen{ctx, cancel, hasFile}, root, ticket, backup.RestoreOptions{})
	if !strings.Contains(fault.TextOf(err), "only partly done, so run it again") || s.Requests().Access("shop").PublicMCP {
		t.Fatalf("the restore returned %v with the access %+v, want it to stop before the access", err, s.Requests().Access("shop"))
	}

	s = restart(t, s)
	wantFinding := func(want bool) {
		await.Until(t, func() error {
			if _, body := httpDo(t, http.MethodGet, s.URL+"/nacre/v1/findings", ""); strings.Contains(body, "restore-interrupted") != want {
				return fmt.Errorf("the findings are %s, want restore-interrupted: %t", body, want)
			}
			return nil
		})
	}
	wantFinding(true)
	wantRestore(t, s, admin, 0, "--yes "+path, "An earlier restore has not finished", "shop +public MCP list +off +on +changes")
	if !s.Requests().Access("shop").PublicMCP {
		t.Error("the repeated restore left the MCP list closed, want all policies of the backup on a server that was empty")
	}
	if s.Users().User("anna") == nil {
		t.Error("the repeated restore left out anna, want the accounts of the backup on a server that was empty")
	}
	wantFinding(false)
}

func TestRestoreKeepsProductionThatFollowsFromName(t *testing.T) {
	t.Parallel()
	s, root := startWithAdmin(t)
	namespaces := s.Ops().Namespaces
	succeed(t, onlyError(namespaces.Create(t.Context(), root, ops.NamespaceChange{ID: "shop", Name: "test"}, false)))
	path := export(t, s, admin)
	succeed(t,
		onlyError(namespaces.Update(t.Context(), root, ops.NamespaceChange{ID: "shop", Name: "prod"})),
		onlyError(namespaces.Create(t.Context(), root, ops.NamespaceChange{ID: "pre-prod", Name: "pre-prod", Production: new(false)}, false)))

	wantRestore(t, s, admin, 0, "--yes "+path, `differ \(1\)`, "namespace shop +production mark +on +off +stays")
	if name, isProduction := namespaces.NameOf("shop"), namespaces.IsProduction("shop"); name != "test" || !isProduction {
		t.Errorf("after the restore, the name is %q and production is %t, want test and true", name, isProduction)
	}
	wantRestore(t, s, admin, 0, "--yes --policies "+path, `differ \(1\)`, "namespace shop +production mark +on +off +changes")
	if shop, later := namespaces.IsProduction("shop"), namespaces.IsProduction("pre-prod"); shop || later {
		t.Errorf("after --policies, production is %t for shop and %t for pre-prod, want false for both", shop, later)
	}
}

func TestRestoreNamesNamespacesThatEndWithTheirFiles(t *testing.T) {
	t.Parallel()
	s, root := startWithAdmin(t)
	publishIn(t, s, "older")
	path := export(t, s, admin)
	succeed(t, onlyError(s.Ops().Namespaces.Create(t.Context(), root, ops.NamespaceChange{ID: "created", Name: "created"}, false)))
	publishIn(t, s, "created")
	publishIn(t, s, "used")

	wantRestore(t, s, admin, 0, "--yes "+path, `(?s)deleted \(3\).*namespace +used +it was never created.*kept \(1\)\s+namespace +created`)
	for id, want := range map[string]bool{"older": true, "created": true, "used": false} {
		if got := s.Ops().Namespaces.Exists(root, id); got != want {
			t.Errorf("after the restore, the namespace %s exists: %t, want %t", id, got, want)
		}
	}
}

func TestRestoreRaisesNoLimitAboveItsDefault(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword(loginPassword), With(func(s *settings.Settings) { s.CapacityCheck = true }))
	s.waitAdmin(t)
	publishIn(t, s, "team")
	withoutLimits := export(t, s, admin)
	for _, c := range []struct {
		name           string
		archived, want [2]int64 // the quota and the size limit
	}{
		{name: "higher quota", archived: [2]int64{50_000, 10}, want: [2]int64{0, 10}},
		{name: "higher size limit", archived: [2]int64{10, 9_000_000}, want: [2]int64{10, 0}},
	} {
		t.Run(c.name, func(t *testing.T) {
			limits := config.CapacityLimits{Quota: &c.archived[0], MaxSize: &c.archived[1]}
			succeed(t, s.Configs().SetCapacity(t.Context(), journal.Actor{}, "team", "", limits))
			file := export(t, s, admin)
			wantCommand(t, s, 0, "restore --yes --policies "+withoutLimits)
			wantCommand(t, s, 0, "restore --yes "+file, `default +\d+( bytes)? +stays`, `default +10( bytes)? +changes`)
			if now := s.Configs().Limits("team", ""); [2]int64{now.Quota, now.MaxSize} != c.want {
				t.Errorf("after the restore, the limits are %d and %d, want %v", now.Quota, now.MaxSize, c.want)
			}
		})
	}
}

func TestImportedNameEndsNoProduction(t *testing.T) {
	t.Parallel()
	s, root := startWithAdmin(t)
	succeed(t, onlyError(s.Ops().Namespaces.Create(t.Context(), root, ops.NamespaceChange{ID: "abc", Name: "test"}, false)))
	file := export(t, s, admin)
	succeed(t, onlyError(s.Ops().Namespaces.Update(t.Context(), root, ops.NamespaceChange{ID: "abc", Name: "production"})))

	wantCommand(t, s, 0, "import --everything --policy overwrite "+file)
	if name, isProduction := s.Ops().Namespaces.NameOf("abc"), s.Ops().Namespaces.IsProduction("abc"); name != "test" || !isProduction {
		t.Errorf("after the import, the namespace is named %q and is production: %t, want test and true", name, isProduction)
	}
}
