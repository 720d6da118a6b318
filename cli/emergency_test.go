package cli_test

import (
	"testing"

	"github.com/nacre-server/nacre/server/domain/review"
)

func TestAdministratorSkipsApprovalOnlyWithEmergency(t *testing.T) {
	t.Parallel()
	server, run := startWithLogins(t)
	applied, imported := t.TempDir(), t.TempDir()
	write(t, applied, map[string]string{"g/a.yml": "applied: 1"})
	write(t, imported, map[string]string{"g/b.yml": "imported: 1"})
	run(0, "put g/a.yml --content 1")
	if err := server.Requests().SetPolicy(t.Context(), review.Actor{User: "nacos"}, "public", true); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		"apply " + applied, "set g/a.yml added=2", "unset g/a.yml applied", "rollback g/a.yml --yes", "put g/a.yml --content 3",
		"import -n public " + imported, "rm g/b.yml",
	} {
		before := server.ConfigRevisions()
		run(1, line+" -m deploy", "--emergency REASON")
		run(2, line+" --emergency=", "--emergency is empty")
		if server.ConfigRevisions() != before {
			t.Fatalf("%s has changed something without --emergency", line)
		}
		run(0, line+" -m deploy --emergency 数据库过载")
		if server.ConfigRevisions() == before {
			t.Fatalf("%s has changed nothing with --emergency", line)
		}
	}
	run(0, "history g/a.yml", "deploy; emergency: 数据库过载")
}

func TestAdministratorSkipsRolloutOnlyWithEmergency(t *testing.T) {
	t.Parallel()
	server, run := startWithLogins(t)
	run(0, "put g/a --content 1")
	startApps(server, 0, 20)
	required := review.AccessChange{RequireRollout: new(true)}
	if err := server.Requests().SetAccess(t.Context(), review.Actor{User: "nacos"}, "public", required); err != nil {
		t.Fatal(err)
	}
	run(1, "put g/a --content 2 -m deploy", "requires a guarded rollout", "--emergency REASON")
	run(1, "put g/a --content 2 -m deploy --request", "--emergency REASON")
	run(0, "put g/a --content 2 -m deploy --request --emergency outage", "Opened request 1")
	run(0, "request show 1", "deploy; emergency: outage")
	run(1, "rm g/a", "--emergency REASON")
	run(0, "rm g/a --request", "Opened request 2")

	run(0, "put g/a --content 3 --rollout 10,100")
	run(1, "rollout finish g/a -m deploy", "--emergency REASON")
	run(0, "rollout finish g/a --emergency outage")
	run(0, "get g/a", "3")
}
