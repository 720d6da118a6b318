package console_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

func (s *site) setAccess(t *testing.T, namespace string, ch review.AccessChange) {
	t.Helper()
	if err := s.Requests().SetAccess(t.Context(), review.Actor{User: admin}, namespace, ch); err != nil {
		t.Fatal(err)
	}
}

func TestDeletingNamespaceNamesWhatEndsAndStays(t *testing.T) {
	t.Parallel()
	const page, remove = "/console/settings/namespaces/edit?id=shop", "/console/settings/namespaces/remove"
	const stays, users = "Kept for a new namespace with this ID: required rollout.", "Users who keep access to this ID: carl."
	const losing = "Users who lose permissions: anna."
	s := signedIn(t)
	s.namespace("shop", "Shop")
	s.member(t, "anna", "shop:*:*", "r")
	s.member(t, "ben", "other:*:*", "rw")
	s.member(t, "carl", "sh*:*:*", "r")
	s.setAccess(t, "shop", review.AccessChange{PublicMCP: new(true), RequireRollout: new(true)})
	shown := s.get(page).is(http.StatusOK, "Ends with it: public MCP list, 1 permission.", losing, stays, users)

	s.setAccess(t, "shop", review.AccessChange{Exempt: []string{"dubbo"}})
	s.post(remove, shown.form(remove, "typed", "Shop")).is(http.StatusConflict, "Shop was not deleted", "exemptions from approval")
	done := s.follow(s.post(remove, s.get(page).form(remove, "typed", "Shop")))
	want := "Deleted Shop. Ended with it: exemptions from approval, public MCP list, 1 permission. " + losing + " " + stays + " " + users
	if !strings.Contains(done.body, want) {
		t.Errorf("the page after the deletion lacks the message %q: %s", want, done.body)
	}
}

func TestRequiredRolloutCanBeEditedAfterAConflict(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	for i := range 10 {
		s.pod(fmt.Sprint("127.0.0.", i+1), "shop", nil, "a.txt")
	}
	s.setAccess(t, "public", review.AccessChange{RequireRollout: new(true)})
	anna := s.member(t, "anna", "public:*:*", "rw")
	wantRefusals := func(n int) {
		t.Helper()
		page, err := s.Audit().Find(t.Context(), audit.Filter{Action: "access.denied"}, 0, 9)
		if err != nil || len(page.Entries) != n {
			t.Errorf("the audit log has the refusals %+v (%v), want %d", page.Entries, err, n)
		}
	}
	edit := func(query string, fields ...string) answer {
		form := anna.get(editPath+query).form(reviewPath, fields...)
		return anna.postParts(reviewPath, form, nil).is(http.StatusOK)
	}
	proposed := edit(keyQuery("a.txt"), "content", "two\r\n")
	wantRefusals(0)
	anna.postParts(publishPath, proposed.form(publishPath, "for", "all"), nil).is(http.StatusForbidden, "requires a guarded rollout")
	wantRefusals(1)
	anna.postParts(publishPath, proposed.form(publishPath), nil).is(http.StatusSeeOther)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "fixed\n", "bob")

	rule := s.gray("a.txt", canary.GrayPercent).Rule
	proposed = edit(keyQuery("a.txt", "gray", canary.GrayPercent), "content", "fixed, two\r\n")
	anna.postParts(publishPath, proposed.form(publishPath, "percent", "100"), nil).is(http.StatusForbidden, "must keep the percentage")
	anna.postParts(publishPath, proposed.form(publishPath, "includes", "3"), nil).is(http.StatusSeeOther)
	if g := s.gray("a.txt", canary.GrayPercent); string(g.Content) != "fixed, two\n" || g.Rule != rule {
		t.Errorf("the canary has %q for %s%%, want the edit for %s%%", g.Content, g.Rule.Expr, rule.Expr)
	}
	anna.get("/console/config"+keyQuery("a.txt")).is(http.StatusOK, "Rollout paused", "Resume")
}

func TestCommentDoesNotSkipRequiredRollout(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "one\n", "alice")
	for i := range 10 {
		s.pod(fmt.Sprint("127.0.0.", i+1), "shop", nil, "a.txt")
	}
	s.setAccess(t, "public", review.AccessChange{RequireRollout: new(true)})
	const label = "Reason to skip the rollout"
	anna := s.member(t, "anna", "public:*:*", "rw")
	anna.postParts(reviewPath, anna.get(editPath+keyQuery("a.txt")).form(reviewPath, "content", "two\n"), nil).is(http.StatusOK).hides(label)
	proposed := s.editAndReview("a.txt", "content", "two\n").is(http.StatusOK, label)
	commented := proposed.form(publishPath, "for", "all", "comment", "more")
	s.postParts(publishPath, commented, nil).is(http.StatusBadRequest, "requires a guarded rollout", label)
	commented.Set("skipRollout", "outage")
	s.postParts(publishPath, commented, nil).is(http.StatusSeeOther)
	s.get("/console/config/history"+keyQuery("a.txt")).is(http.StatusOK, "more; emergency: outage")
}
