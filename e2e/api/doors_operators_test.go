package api

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func operatorWrites() area {
	return area{
		actions: []action{
			createRuleAction(), editRuleAction(), deleteRuleAction(),
			createTargetAction(), editTargetAction(), deleteTargetAction(), testTargetAction(), retryDeliveryAction(),
			acquireLockAction(), renewLockAction(), releaseLockAction(), dismissIncidentAction(),
			transferLeaderAction(), removeMemberAction(), rotateKeyAction(), importRowsAction(), restoreUploadAction(),
			saveBridgeAction(), forgetBridgeAction(), reportBridgeAction(), saveCopiesAction(), followRowsAction(),
			startProbeAction(), endProbeAction(), followNacosAction(), returnToNacosAction(),
			changePasswordAction(), endSessionAction(), signOutSelfAction(), turnOffOwnTwoFactorAction(),
		},
		notPlayed: map[string]string{
			"POST /schemas":                      "it only tries a rule",
			"form /console/settings/rules/check": "it only checks a schema",
			"POST /archive/tickets":              "it is a login",
			"DELETE /archive/tickets":            "it ends a login",
			"POST /archive/parts":                "it only uploads the file for a restore, whose row uses it",
			"DELETE /login":                      "it ends a login; see TestCredentialsEndWithTheirEvents",
			"form /console/login":                "it is a login",
			"form /console/login/code":           "it is a login",
			"nacre login":                        "it is a login; see TestLoginSavesTokenForLaterCommands",
			"nacre logout":                       "it ends a login; see TestCredentialsEndWithTheirEvents",
			"nacre serve":                        "it is the server",
			"form /console/*":                    "it only answers that a page is not found",
			"nacre demo":                         "it runs its own temporary servers",

			"form /console/account/two-factor": "its code depends on the secret that the page shows; see TestTwoFactorLoginCanBeRequired",
			"form /console/setup/:token":       "it needs a server without an administrator; see TestSetupLinkCreatesFirstAdminOnce",
			"DELETE /archive/restore":          "it needs a server that refuses all other writes; see TestServerStartsEmptyOnPurpose",
			"nacre cluster recover":            "it needs a stopped node; see TestRunbookLostQuorum",
			"nacre user reset-password":        "it needs a stopped server; see TestRunbookLostPassword",
			"nacre maintenance":                "it stops the server's process; see TestRunbooksForLostQuorumAndPassword",
		},
	}
}

// The rules and locks of a world have the name {ns}.
const (
	portSchema   = `{"properties":{"port":{"maximum":65535}}}`
	ruleFields   = `"namespaces":["{ns}"],"schema":"{\"properties\":{\"port\":{\"maximum\":65535}}}"`
	ruleEditPage = "/console/settings/rules/edit"
)

func storedRule(w *world) string { return w.get("/schemas/{ns}").line() }

func givenRule(w *world) { w.call("PUT /schemas/{ns}", `{`+ruleFields+`,"dataId":"app.yaml"}`) }

func colleagueSavesRule(w *world) {
	w.callAs(colleague, "PUT /schemas/{ns}", `{`+ruleFields+`,"dataId":"app.yaml","enforced":true}`)
}

func createRuleAction() action {
	return action{
		name: "create a validation rule", stored: storedRule, meanwhile: colleagueSavesRule,
		want:   []string{`"dataId":"*.yaml"`, `"group":"*"`, `"version":1`, "65535"},
		inputs: sampleSet{"ifVersion": {value: "7"}},
		doors: []door{
			{route: "PUT /schemas/{ns}", body: `{` + ruleFields + `,"dataId":"*.yaml"}`},
			{route: "PUT /schemas/{ns}?ifVersion=0", body: `{` + ruleFields + `,"dataId":"*.yaml"}`, conditional: true},
			{page: ruleEditPage, steps: []step{
				{form: ruleEditPage, set: map[string]string{"name": "{ns}", "namespaces": "{ns}", "dataId": "*.yaml", "schema": portSchema}},
			}},
		},
	}
}

func editRuleAction() action {
	return action{
		name: "edit a validation rule", given: givenRule, stored: storedRule, meanwhile: colleagueSavesRule,
		want: []string{`"dataId":"*.yaml"`, `"version":2`},
		doors: []door{
			{route: "PUT /schemas/{ns}?ifVersion=1", body: `{` + ruleFields + `,"dataId":"*.yaml"}`, conditional: true},
			{
				page: ruleEditPage + "?name={ns}", steps: []step{{form: ruleEditPage, set: map[string]string{"dataId": "*.yaml"}}},
				inputs: sampleSet{"namespaces": {value: "public"}, "schema": {value: `{"type":"object"}`}},
			},
		},
	}
}

func deleteRuleAction() action {
	return action{
		name: "delete a validation rule", given: givenRule, stored: storedRule, meanwhile: colleagueSavesRule,
		gone: []string{"app.yaml"},
		doors: []door{
			{route: "DELETE /schemas/{ns}"},
			{page: ruleEditPage + "?name={ns}", steps: []step{{form: "/console/settings/rules/remove"}}},
		},
	}
}

func storedLock(w *world) string {
	l := w.get("/locks/{ns}")
	return fmt.Sprint("lease ", l.at("leaseMs"), " ", l.line("token", "leftMs"))
}

func givenLock(w *world) {
	w.set("token", w.call("POST /locks", `{"key":"{ns}","owner":"job-1","leaseMs":1800000}`).at("token"))
}

func acquireLockAction() action {
	return action{
		name: "acquire a lock", stored: storedLock, want: []string{`"owner":"job-1"`, "lease 1800000"},
		repeatFails: "the lock is held; two processes that use one name by mistake must not both get it",
		inputs: sampleSet{
			"waitMs": {noEffect: "it limits the wait for a lock that is held"}, "If-None-Match": createsOnly()["If-None-Match"],
		},
		doors: []door{{route: "POST /locks", body: `{"key":"{ns}","owner":"job-1","leaseMs":1800000}`}},
	}
}

func colleagueTakesLock(w *world) {
	w.callAs(colleague, "DELETE /locks/{ns}?force=true", "")
	w.callAs(colleague, "POST /locks", `{"key":"{ns}","owner":"job-2","leaseMs":1800000}`)
}

func renewLockAction() action {
	return action{
		name: "renew a lock", given: givenLock, stored: storedLock, meanwhile: colleagueTakesLock,
		want: []string{`"renewals":1`, "lease 900000"}, relative: "each call restarts the lease",
		doors: []door{{route: "PUT /locks/{ns}", body: `{"token":{token},"leaseMs":900000}`, conditional: true}},
	}
}

func releaseLockAction() action {
	return action{
		name: "release a lock", given: givenLock, stored: storedLock, meanwhile: colleagueTakesLock, gone: []string{"job-1"},
		doors: []door{
			{
				route: "DELETE /locks/{ns}?token={token}", conditional: true,
				inputs: sampleSet{"force": {noEffect: "the token holds the lock; the next door plays another token"}},
			},
			{route: "DELETE /locks/{ns}?force=true", inputs: sampleSet{"token": {value: "1"}}},
			{page: "/console/services/locks?text={ns}", steps: []step{{form: "/console/services/locks/release"}}},
		},
	}
}

func dismissIncidentAction() action {
	now := clock.NewFixed(time.Now())
	return action{
		name: "dismiss an incident",
		start: func(t *testing.T) *servertest.Server {
			if storage() != "embedded" {
				t.Skip("the row moves the server's clock, which must agree with that of a database")
			}
			return start(t, servertest.OnClock(now))
		},
		given: func(w *world) { causeIncident(w, now) },
		stored: func(w *world) string {
			return fmt.Sprint(w.get("/incidents?namespace={ns}").at("total"), " open")
		},
		gone: []string{"1 open"}, repeatFails: "an incident that has ended is not found",
		unguarded: "the form names its incidents by their IDs, which are never used again",
		doors: []door{
			{route: "DELETE /incidents/{incident}"},
			{page: "/console/activity?ns={ns}&kind=incident", steps: []step{{form: "/console/activity/dismiss"}}},
		},
	}
}

// causeIncident lets a service lose all its instances, and sets {incident}.
func causeIncident(w *world, now *clock.Fixed) {
	recorder := w.Recorder()
	pass := func() {
		recorder.Sample()
		now.Add(70 * time.Second)
		recorder.Sample()
		if err := recorder.Store(w.t.Context()); err != nil {
			w.t.Fatal(err)
		}
		now.Add(time.Millisecond) // a sample of the same millisecond would count as stored
	}
	provider := w.Naming().Open(naming.Client{ID: w.ns, IP: "127.0.0.1"}, nil)
	service := naming.Key{Namespace: w.ns, Group: "DEFAULT_GROUP", Name: "orders"}
	if err := provider.Register(service, naming.Instance{IP: "127.0.0.1", Port: 80, Weight: 1, Healthy: true, Enabled: true}); err != nil {
		w.t.Fatal(err)
	}
	pass()
	provider.Close("test")
	pass()
	w.set("incident", w.get("/incidents?namespace={ns}").at("incidents.0.id"))
}
