package servertest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/policy"
)

// policyWorld is the server that all rows of policyRows share. Each row has a namespace of its own.
type policyWorld struct {
	*Server
	opts []Option
	// token is the environment variable with which commands run as an administrator.
	token string
	// writes makes each content and new name differ from the earlier ones.
	writes int
	// awaitsClients means that the server has just started, so that policies must hold although no client is back.
	awaitsClients bool
}

// policyScene is a row of policyRows on the shared server.
type policyScene struct {
	*policyWorld
	policyRow
	policy.Policy
	t         *testing.T
	namespace string
}

func newPolicyWorld(t *testing.T) *policyWorld {
	w := &policyWorld{opts: []Option{withAuth(true), With(func(s *settings.Settings) { s.CapacityCheck = true })}}
	w.Server = Start(t, append(w.opts, AdminPassword(loginPassword))...)
	w.waitAdmin(t)
	ctx, root, accounts := t.Context(), auth.Actor{User: "nacos"}, w.Users().Accounts
	for user, actions := range map[string][]string{"writer": {auth.Read, auth.Write}, "oncall": {auth.Read, auth.Write, auth.Emergency}} {
		succeed(t, accounts.AddUser(ctx, root, user, loginPassword, user))
		for _, action := range actions {
			succeed(t, onlyError(accounts.Permit(ctx, root, false, auth.Permission{Role: user, Resource: "*:*:*", Action: action})))
		}
	}
	secret, _, err := w.Users().APITokens.Create(ctx, root, auth.TokenRequest{Owner: "nacos", Name: "policies", Access: apitoken.AccessAdmin})
	succeed(t, err)
	w.token = "NACRE_TOKEN=" + secret
	return w
}

// run runs a command that must succeed, and returns its output.
func (w *policyWorld) run(t *testing.T, command string) string {
	t.Helper()
	out, code := nacre(t, w.Server, w.token, strings.Fields(command)...)
	if code != 0 {
		t.Fatalf("nacre %s: exit code %d, want 0:\n%s", command, code, out)
	}
	return out
}

// each runs a subtest for each policy.
func (w *policyWorld) each(t *testing.T, name string, test func(s *policyScene)) {
	t.Helper()
	for i, p := range policy.List {
		t.Run(name+"/"+p.ID, func(t *testing.T) {
			row, ok := policyRows[p.ID]
			if !ok {
				t.Fatalf("the policy %s has no row, want one in policyRows", p.ID)
			}
			test(&policyScene{policyWorld: w, policyRow: row, Policy: p, t: t, namespace: fmt.Sprint("team-", i)})
		})
	}
}

func (s *policyScene) as(user string) ops.Caller {
	return s.Ops().CallerOf(s.Users().User(user), ops.Origin{Via: journal.ByOwnAPI})
}

func (s *policyScene) save(wanted ops.NamespaceSettings) {
	s.t.Helper()
	succeed(s.t, onlyError(s.Ops().Namespaces.SaveSettings(s.t.Context(), s.as("nacos"), s.namespace, wanted)))
}

func (s *policyScene) saveAccess(wanted review.AccessChange) {
	s.t.Helper()
	s.save(ops.NamespaceSettings{Access: wanted})
}

// file returns a configuration of the row's namespace, which it publishes past all policies.
func (s *policyScene) file() config.Key {
	s.t.Helper()
	r := config.PublishRequest{Key: config.Key{Namespace: s.namespace, Group: "g", DataID: "app"}, Content: []byte("0"), Unlimited: true}
	succeed(s.t, onlyError(s.Configs().Publish(s.t.Context(), journal.Actor{}, r)))
	return r.Key
}

// newKey returns the key of a configuration that doesn't exist.
func (s *policyScene) newKey() config.Key {
	s.writes++
	return config.Key{Namespace: s.namespace, Group: "g", DataID: fmt.Sprint("new", s.writes)}
}

// refuses publishes a content, and reports whether that is refused with this code. Any other error fails the test.
func (s *policyScene) refuses(user string, k config.Key, content string, code fault.Code) bool {
	s.t.Helper()
	change := ops.Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte(content)}}
	_, err := s.Ops().Configs.Write(s.t.Context(), s.as(user), change)
	return s.isRefusal(err, code)
}

func (s *policyScene) isRefusal(err error, code fault.Code) bool {
	s.t.Helper()
	if err != nil && fault.CodeOf(err) != code {
		s.t.Fatalf("the write failed with %v (code %q), want no error or the code %q", err, fault.CodeOf(err), code)
	}
	return err != nil
}

func (s *policyScene) wantTight(want bool) {
	s.t.Helper()
	if got := s.isTight(s); got != want {
		s.t.Errorf("the policy %s is tight: %t, want %t", s.ID, got, want)
	}
}

// wantListed checks that the output of a restore or import lists the policy with two values and a result.
func (s *policyScene) wantListed(out, result string) {
	s.t.Helper()
	scope := "namespace " + s.namespace
	if s.isOfServer {
		scope = "server"
	}
	pattern := fmt.Sprintf(`(?m)^ *%s  +%s  +\S.*  +\S.*  +%s$`, scope, s.Name, result)
	if !regexp.MustCompile(pattern).MatchString(out) {
		s.t.Errorf("the output has no line like %q:\n%s", pattern, out)
	}
}

// wantNamed checks that the output of a deletion lists the policy under a heading.
func (s *policyScene) wantNamed(out, heading string) {
	s.t.Helper()
	pattern := fmt.Sprintf(`(?m)^%s:\n(  .*\n)*  %s( \(.*\))?$`, heading, s.Name)
	if !regexp.MustCompile(pattern).MatchString(out) {
		s.t.Errorf("the output doesn't list %q under %q:\n%s", s.Name, heading, out)
	}
}

// recreate deletes the namespace with its configurations, and creates it again. It returns the output of the deletion.
func (s *policyScene) recreate() string {
	s.t.Helper()
	var keys []config.Key
	s.Configs().Each(func(k config.Key, _ *config.Item) bool {
		keys = append(keys, k)
		return true
	})
	for _, k := range slices.DeleteFunc(keys, func(k config.Key) bool { return k.Namespace != s.namespace }) {
		succeed(s.t, onlyError(s.Configs().Remove(s.t.Context(), journal.Actor{}, k, "", config.Note{})))
	}
	out := s.run(s.t, "namespaces rm --yes "+s.namespace)
	s.create()
	return out
}

func (s *policyScene) create() {
	s.t.Helper()
	wanted := ops.NamespaceChange{ID: s.namespace, Name: s.namespace}
	succeed(s.t, onlyError(s.Ops().Namespaces.Create(s.t.Context(), s.as("nacos"), wanted, false)))
}

// TestPoliciesHold tightens each policy of policy.List. It fails if a restore, a start or the deletion of the namespace
// loosens one without naming it. The steps build on each other.
func TestPoliciesHold(t *testing.T) {
	t.Parallel()
	w := newPolicyWorld(t)
	tighten := func(s *policyScene) {
		s.set(s, true)
		s.wantTight(true)
	}
	w.each(t, "create", (*policyScene).create)
	unset := export(t, w.Server, w.token)
	w.each(t, "loosen", func(s *policyScene) {
		s.set(s, false)
		s.wantTight(false)
	})
	loose := export(t, w.Server, w.token)
	w.each(t, "tighten", tighten)
	tight := export(t, w.Server, w.token)

	out := w.run(t, "restore --yes "+loose)
	w.each(t, "restore a looser backup", func(s *policyScene) {
		s.wantTight(true)
		s.wantListed(out, "stays")
	})
	w.run(t, "restore --yes --allow-empty "+unset)
	w.each(t, "restore a backup without policies", func(s *policyScene) { s.wantTight(true) })

	out = w.run(t, "restore --yes --policies "+loose)
	w.each(t, "restore looser policies", func(s *policyScene) {
		s.wantTight(false)
		s.wantListed(out, "changes")
	})
	if out = w.run(t, "restore --yes --allow-empty --policies "+unset); !regexp.MustCompile(`access +\S+ +this turns its policies off`).MatchString(out) {
		t.Errorf("the restore must say what the deletion of an access row means, but printed:\n%s", out)
	}
	w.each(t, "restore no policies", func(s *policyScene) {
		if s.Effect == policy.Protects {
			s.wantTight(false)
		}
	})
	w.run(t, "restore --yes "+tight)
	w.each(t, "restore a tighter backup", func(s *policyScene) { s.wantTight(true) })

	out = w.run(t, "import --everything --policy overwrite "+loose)
	w.each(t, "import a looser archive", func(s *policyScene) {
		if !s.isTight(s) {
			s.wantListed(out, "changes")
		}
		tighten(s)
	})

	w.Server = restart(t, w.Server, append(w.opts, OnClock(clock.NewFixed(time.Now())))...) // its first minute never ends
	w.awaitsClients = true
	w.each(t, "restart", func(s *policyScene) { s.wantTight(true) })

	w.each(t, "delete and recreate the namespace", func(s *policyScene) {
		out := s.recreate()
		s.wantTight(true)
		if s.Effect == policy.Protects && !s.isOfServer {
			s.wantNamed(out, "Kept for a new namespace with this ID")
		}
	})
	w.each(t, "delete and recreate an opened namespace", func(s *policyScene) {
		if s.Effect != policy.Opens {
			return
		}
		s.set(s, false)
		s.wantTight(false)
		s.wantNamed(s.recreate(), "Ended with it")
		s.wantTight(true)
	})
}
