package servertest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

func TestAccessIsSavedWholeOnAllNodes(t *testing.T) {
	t.Parallel()
	saveAccessOnAllNodes(t)
}

func TestAccessIsSavedWholeOnAllNodesOnMySQL(t *testing.T) {
	t.Parallel()
	saveAccessOnAllNodes(t, OnDatabase(mariadbtest.Shared(t).Database(t)))
}

func TestAccessIsSavedWholeOnAllNodesOnPostgres(t *testing.T) {
	t.Parallel()
	saveAccessOnAllNodes(t, OnDatabase(postgrestest.Shared(t).Database(t)))
}

// saveAccessOnAllNodes lets all nodes change the same user at once.
func saveAccessOnAllNodes(t *testing.T, opts ...Option) {
	const namespaces = 500
	c := Cluster(t, 3, append(opts, AdminPassword(loginPassword), withAuth(true))...)
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	for _, s := range c.Nodes {
		s.waitAdmin(t)
	}
	everywhere := func(action string, shown *string) (g auth.Grants) {
		for i := range namespaces {
			g.Levels = append(g.Levels, auth.Level{Namespace: fmt.Sprint("team", i), Action: action, Shown: shown})
		}
		return g
	}
	// atOnce returns the nodes whose call succeeded. The others must be refused with the code.
	atOnce := func(refusal fault.Code, call func(node int, users *auth.Service) error) (winners []int) {
		t.Helper()
		errs := make([]error, len(c.Nodes))
		var calls sync.WaitGroup
		for i, s := range c.Nodes {
			calls.Go(func() { errs[i] = call(i, s.Users()) })
		}
		calls.Wait()
		for i, err := range errs {
			if err == nil {
				winners = append(winners, i)
			} else if refusal == "" || fault.CodeOf(err) != refusal {
				t.Fatalf("node %d returned %v, want success or the code %q", i, err, refusal)
			}
		}
		return winners
	}
	awaitRoles := func(want int, suffix string) {
		t.Helper()
		await.Until(t, func() error {
			for i, s := range c.Nodes {
				u := s.Users().User("anna")
				if u == nil || len(u.Roles) != want || slices.ContainsFunc(u.Roles, func(r string) bool { return !strings.HasSuffix(r, suffix) }) {
					return fmt.Errorf("node %d has the user %.300v, want %d roles that end with %q", i, u, want, suffix)
				}
				if !s.Users().May(u, auth.View, auth.InNamespace("team499")) {
					return fmt.Errorf("on node %d, anna may not view team499", i)
				}
			}
			return nil
		})
	}

	succeed(t, c.Nodes[0].Users().Accounts.AddUserWith(ctx, by, "anna", newPassword, everywhere(auth.ReadWrite, nil)))
	awaitRoles(namespaces, "-editor")

	actions, suffixes := []string{auth.Read, auth.View, auth.ViewWrite}, []string{"-reader", "-viewer", "-masked-editor"}
	winners := atOnce(auth.CodeAccessChanged, func(node int, users *auth.Service) error {
		_, err := users.Accounts.Grant(ctx, by, "anna", everywhere(actions[node], new(auth.ReadWrite)))
		return err
	})
	if len(winners) != 1 {
		t.Fatalf("the nodes %v saved over the same shown access, want one", winners)
	}
	awaitRoles(namespaces, suffixes[winners[0]])

	atOnce("", func(node int, users *auth.Service) error {
		own := auth.Permission{Resource: fmt.Sprintf("node%d:*:*", node), Action: auth.Read}
		_, err := users.Accounts.Grant(ctx, by, "anna", auth.Grants{Permissions: []auth.Permission{own}})
		return err
	})
	_, err := c.Nodes[1].Users().Accounts.SetRole(ctx, by, "oncall", false, "anna")
	succeed(t, err)
	awaitRoles(namespaces+len(c.Nodes)+1, "")

	winners = atOnce(auth.CodeExists, func(_ int, users *auth.Service) error {
		_, _, err := users.APITokens.Create(ctx, by, auth.TokenRequest{Owner: "anna", Name: "ci", Access: apitoken.AccessRead})
		return err
	})
	if len(winners) != 1 {
		t.Errorf("the nodes %v created a token with the same name, want one", winners)
	}
}
