package api

import (
	"compress/gzip"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
)

// The rows in this file change a whole server or cluster. Where worlds share one, `given` resets what an earlier world changed.

func startCluster(t *testing.T) *servertest.Server {
	return servertest.Cluster(t, 3, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true })).Nodes[0]
}

// givenCluster makes the site's node the leader, and sets {member} to the ID of another one.
func givenCluster(w *world) {
	var state answer
	await.Until(w.t, func() error {
		if state = w.get("/cluster"); fmt.Sprint(state.at("reached")) != "3" {
			return fmt.Errorf("want 3 voters that are up, got %s", state.line())
		}
		return nil
	})
	w.set("self", state.at("self"))
	w.call("POST /cluster/transfer", `{"to":"{self}"}`)
	for _, m := range state.list("members") {
		if m.at("id") != state.at("self") {
			w.set("member", m.at("id"))
		}
	}
	await.True(w.t, "the member is ready to lead", func() bool {
		return w.signIn(operator).get("/console/cluster").findForm("/console/cluster/transfer", w.expand("id={member}"), "", false) != nil
	})
}

// storedCluster waits until the cluster has a leader, and describes it and the role of {member}.
func storedCluster(w *world) string {
	var state answer
	await.True(w.t, "the cluster has a leader", func() bool {
		state = w.get("/cluster")
		return state.at("leader") != "" && fmt.Sprint(state.at("voters")) != "0"
	})
	leader := strings.NewReplacer(w.vars["self"], "self", w.vars["member"], "member").Replace(fmt.Sprint(state.at("leader")))
	text := fmt.Sprintf("%v voters, led by %s", state.at("voters"), leader)
	for _, m := range state.list("members") {
		if m.at("id") == w.vars["member"] && m.at("role") != "none" {
			text += ", with the member"
		}
	}
	return text
}

func transferLeaderAction() action {
	return action{
		name: "transfer leadership", start: startCluster, given: givenCluster, stored: storedCluster, want: []string{"led by member"},
		unguarded: "it names the new leader, whichever node leads now",
		doors: []door{
			{route: "POST /cluster/transfer", body: `{"to":"{member}"}`},
			{command: words("cluster transfer-leader {member}")},
			{page: "/console/cluster", steps: []step{{form: "/console/cluster/transfer", with: "id={member}"}}},
		},
	}
}

func removeMemberAction() action {
	return action{
		name: "remove a member", start: startCluster, alone: true, given: givenCluster, stored: storedCluster,
		want: []string{"2 voters"}, gone: []string{"with the member"}, repeatFails: "a removed member is not found",
		inputs:    sampleSet{"force": {noEffect: "the quorum is not at risk; see TestRemoveRejectsLossOfQuorum"}},
		unguarded: "the leader checks the quorum as it removes the member; see TestSimultaneousRemovalsKeepQuorum",
		doors: []door{
			{route: "POST /cluster/remove", body: `{"member":"{member}"}`},
			{command: words("cluster remove {member}")},
			{page: "/console/cluster", steps: []step{{form: "/console/cluster/remove", with: "id={member}"}}},
		},
	}
}

func rotateKeyAction() action {
	var file, keys string
	var rootKeys int
	addKey := func(t *testing.T) {
		keys = rand.Text() + rand.Text() + "\n" + keys
		if err := os.WriteFile(file, []byte(keys), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return action{
		name: "rotate the master key",
		start: func(t *testing.T) *servertest.Server {
			file = filepath.Join(t.TempDir(), "master.key")
			addKey(t)
			return start(t, servertest.With(func(s *settings.Settings) { s.MasterKeyFile = file }))
		},
		given: func(w *world) {
			w.set("key", w.call("POST /secrets/keys/rotate", "").at("masterKey"))
			givenTicket(w)
			rootKeys = countRootKeys(w)
			addKey(w.t)
		},
		stored: func(w *world) string {
			isNew := w.get("/secrets/keys").at("masterKey") != w.vars["key"]
			return fmt.Sprintf("new master key %t, %d new root keys", isNew, countRootKeys(w)-rootKeys)
		},
		want:      []string{"new master key true, 1 new root keys"},
		unguarded: "its goal is the first key in the nodes' files, which the page doesn't show",
		doors: []door{
			{route: "POST /secrets/keys/rotate"},
			{command: words("secrets rotate")},
			{page: "/console/settings/backup", steps: []step{{form: "/console/cluster/rotate-key"}}},
		},
	}
}

// countRootKeys returns the number of root keys in a backup. Each rotation adds one.
func countRootKeys(w *world) int {
	unpacked, err := gzip.NewReader(strings.NewReader(callWithTicket(w, "GET /archive", "")))
	if err != nil {
		w.t.Fatal(err)
	}
	rows, err := io.ReadAll(unpacked)
	if err != nil {
		w.t.Fatal(err)
	}
	return strings.Count(string(rows), `{"kind":"rootKey","row"`)
}

// givenTicket sets {ticket}, and closes that of the site's previous world, because a server has only a few.
func givenTicket(w *world) {
	if previous := w.tokens["ticket"]; previous != "" {
		w.set("ticket", previous)
		callWithTicket(w, "DELETE /archive/tickets", "")
	}
	w.set("ticket", w.call("POST /archive/tickets", `{"token":"`+w.token(operator)+`"}`).at("ticket"))
	w.tokens["ticket"] = w.vars["ticket"]
}

func callWithTicket(w *world, route, body string) string {
	req := w.newRequest(w.expand(route), w.expand(body))
	req.Header.Set("Nacre-Ticket", w.vars["ticket"])
	status, text := w.do(req)
	if status != http.StatusOK {
		w.t.Fatalf("%s: want 200, got %d %s", route, status, text)
	}
	return text
}

func importRowsAction() action {
	const row = `{"kind":"config","row":{"namespace":"{ns}","group":"DEFAULT_GROUP","dataId":"%s","content":"workers: 2","md5":"{sum}"}}`
	return action{
		name: "import the rows of an archive", stored: storedConfigs, want: []string{`"content":"workers: 1"`, `"content":"workers: 2"`},
		given: func(w *world) {
			givenAppFile("workers: 1")(w)
			givenTicket(w)
			w.set("sum", config.MD5([]byte("workers: 2")))
		},
		doors: []door{{
			route: "POST /archive/rows", header: map[string]string{"Nacre-Ticket": "{ticket}"},
			body: `{"rows":[` + fmt.Sprintf(row, "app.yaml") + "," + fmt.Sprintf(row, "new.yaml") + `]}`,
		}},
	}
}

func restoreUploadAction() action {
	ticket := map[string]string{"Nacre-Ticket": "{ticket}"}
	return action{
		name: "restore an uploaded backup", stored: storedConfigs, meanwhile: colleaguePublishes,
		want: []string{`"content":"workers: 1"`}, gone: []string{`"content":"workers: 2"`},
		given: func(w *world) {
			givenAppFile("workers: 1")(w)
			givenTicket(w)
			backup := base64.StdEncoding.EncodeToString([]byte(callWithTicket(w, "GET /archive", "")))
			w.publish(operator, "app.yaml", "workers: 2")
			callWithTicket(w, "POST /archive/parts", `{"offset":0,"data":"`+backup+`"}`)
			w.set("seen", parseAnswer(callWithTicket(w, "POST /archive/restore?dryRun=true", `{"namespace":"{ns}"}`)).at("id"))
		},
		inputs: sampleSet{
			"seen": {value: wrongMD5}, "keepWaiting": {noEffect: "the server doesn't wait for a restore"},
			"policies": {noEffect: "no policy differs; see TestPoliciesHold"},
			"accounts": {},
		},
		doors: []door{
			{route: "POST /archive/restore", header: ticket, body: `{"namespace":"{ns}"}`},
			{route: "POST /archive/restore", header: ticket, body: `{"namespace":"{ns}","seen":"{seen}"}`, conditional: true},
		},
	}
}
