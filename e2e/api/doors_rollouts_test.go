package api

import (
	"fmt"
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops"
)

func appKey(w *world) config.Key {
	return config.Key{Namespace: w.ns, Group: "DEFAULT_GROUP", DataID: "app.yaml"}
}

// subscriber is an application that fetches every change of app.yaml.
type subscriber struct {
	site    *site
	key     config.Key
	ip      string
	session *delivery.Session
}

// Notify implements delivery.Notifier.
func (s *subscriber) Notify() {
	v, _ := s.site.Configs().Read(s.key, canary.Client{IP: s.ip})
	_, _ = s.session.Listen([]delivery.Watch{{Key: s.key, MD5: v.MD5}}) // fails only after the session has ended
}

// subscribe gives app.yaml the clients that a rollout needs.
func subscribe(w *world) {
	for i := range 2 {
		s := &subscriber{site: w.site, key: appKey(w), ip: fmt.Sprint("127.0.1.", i+1)}
		s.session = w.Delivery().Open(delivery.Client{ID: w.ns + s.ip, IP: s.ip, App: "shop"}, s)
		s.Notify()
	}
}

// storedRollouts is storedRequests without the percentage of a rollout's canary, which depends on the hashes of its clients.
func storedRollouts(w *world) string {
	var out strings.Builder
	for line := range strings.Lines(storedRequests(w)) {
		kind, text, _ := strings.Cut(line, " ")
		if kind == "file" || kind == "rollout" {
			line = kind + " " + parseAnswer(text).line("percent", "rule")
		}
		out.WriteString(line)
	}
	for _, r := range w.Ops().Rollouts.List(w.Ops().CallerOf(w.Users().User(operator), ops.Origin{}), w.ns) {
		fmt.Fprintf(&out, "step of %d ms, with the comment %q\n", r.Plan.StepMs, r.Last().Detail)
	}
	return out.String()
}

const (
	threeKeys   = "workers: 1\nqueue: 5\nidle: 1\n"
	moreWorkers = `"content":"workers: 2\nqueue: 5\nidle: 1\n"`
	appFileURL  = "/console/config?" + appFilePage
	twoSteps    = `"rollout":{"steps":[50,100]}`
)

// givenCanary publishes app.yaml, and a canary with more workers for 10% of the clients.
func givenCanary(w *world) {
	givenAppFile(threeKeys)(w)
	w.set("canary", w.call("PUT /config?"+appFile, `{`+moreWorkers+`,"gray":{"percent":10}}`).at("revision"))
}

func colleagueEditsCanary(w *world) {
	w.callAs(colleague, "PUT /config?"+appFile, `{"content":"workers: 99\nqueue: 5\nidle: 1\n","gray":{"percent":10}}`)
}

func canarySamples() sampleSet {
	const otherRule = "it belongs to a way of selecting clients that isn't chosen, and is hidden until then"
	return sampleSet{
		"other-apps": {noEffect: otherRule}, "other-labels": {noEffect: otherRule}, "others": {noEffect: otherRule},
		"steps": {noEffect: otherRule}, "step": {noEffect: otherRule}, "await-start": {noEffect: otherRule},
		"ips": {value: "127.0.1.1"}, "tag": {value: "blue"}, "labels": {value: "region=hz"}, "name": {value: "mine"},
		"rollout":      rolloutSamples()["rollout"],
		"baseRevision": {noEffect: "it matters only for a later promotion, as TestPromoteKeepsHotFix shows"},
		"type":         {noEffect: "a canary has the type of its file; scripts send the type with every publish"},
	}
}

func canaryActions() []action {
	notOutdated := sampleSet{"force": {noEffect: "the canary includes the published version"}}
	banner := func(form, press string) door {
		return door{page: appFileURL, steps: []step{{form: form, press: press}}}
	}
	return []action{
		{
			name: "start a canary", given: givenAppFile("workers: 1"), stored: storedRequests, meanwhile: colleagueEditsCanary,
			want: []string{`"content":"workers: 1"`, `"percent" `}, inputs: canarySamples(),
			doors: []door{
				{route: "PUT /config?" + appFile, body: `{"content":"workers: 2","gray":{"percent":25}}`},
				editorDoor(map[string]string{"for": "some", "percent": "25"}, "", nil),
			},
		},
		{
			name: "widen a canary", given: givenCanary, stored: storedRequests, meanwhile: colleagueEditsCanary, inputs: canarySamples(),
			doors: []door{
				{route: "PUT /config?" + appFile, body: `{` + moreWorkers + `,"gray":{"percent":50}}`},
				{
					page:  appFileURL + "&widen=percent",
					steps: []step{{form: "/console/config/canary/widen", set: map[string]string{"percent": "50"}}},
				},
			},
		},
		{
			name: "stop a canary", given: givenCanary, stored: storedRequests, meanwhile: colleagueEditsCanary, gone: []string{`"grays"`},
			doors: []door{{route: "DELETE /config?gray=percent&" + appFile}, banner("/console/config/canary/stop", "")},
		},
		{
			name: "publish a canary to all clients", given: givenCanary, stored: storedRequests, meanwhile: colleagueEditsCanary,
			want: []string{`file {` + moreWorkers}, repeatFails: "the canary is not found", inputs: notOutdated,
			doors: []door{
				{route: "POST /promote?gray=percent&" + appFile, inputs: sampleSet{"ifRevision": {value: "{first}"}}},
				{route: "POST /promote?gray=percent&ifRevision={canary}&" + appFile, conditional: true},
				banner("/console/config/canary/promote", ""),
			},
		},
		{
			name: "merge the published version into a canary", stored: storedRequests, meanwhile: colleagueEditsCanary,
			want: []string{`workers: 2\nqueue: 5\nidle: 2`},
			given: func(w *world) {
				givenCanary(w)
				changesIdle("2")(w)
			},
			doors: []door{{route: "POST /update-gray?gray=percent&" + appFile}, banner("/console/config/canary/steer", "do=update")},
		},
	}
}

// givenRollout starts a rollout of more workers, and takes these actions on it.
func givenRollout(actions ...string) func(*world) {
	return func(w *world) {
		givenAppFile(threeKeys)(w)
		subscribe(w)
		w.set("rollout", w.call("PUT /config?"+appFile, `{`+moreWorkers+`,`+twoSteps+`}`).at("rollout"))
		for _, action := range actions {
			w.call("POST /rollouts/{rollout}?action="+action, "")
		}
	}
}

// colleagueStartsAnother replaces the rollout with one of another content.
func colleagueStartsAnother(w *world) {
	w.callAs(colleague, "POST /rollouts/{rollout}?action=stop", "")
	w.callAs(colleague, "PUT /config?"+appFile, `{"content":"workers: 99\nqueue: 5\nidle: 1\n",`+twoSteps+`}`)
}

func planSamples() sampleSet {
	return merged(reviewSamples(nil), sampleSet{
		"stepMs": {value: "60000"}, "step": {value: "1m"}, "gray": rolloutSamples()["gray"],
		"ip": {noEffect: "it belongs to a canary, and is hidden until that is selected"},
	})
}

func rolloutActions() []action {
	guarded := map[string]string{"for": "guarded", "steps": "50, 100"}
	givenClients := func(w *world) {
		givenAppFile("workers: 1")(w)
		subscribe(w)
	}
	return append([]action{
		{
			name: "start a rollout", given: givenClients, stored: storedRollouts, meanwhile: colleaguePublishes, inputs: planSamples(),
			want: []string{`"content":"workers: 1"`, `"state":"running"`, `"steps":[50,100]`, "step of 300000 ms"},
			doors: []door{
				{route: "PUT /config?" + appFile, body: `{"content":"workers: 2",` + twoSteps + `}`},
				{
					route:  "POST /changes?namespace={ns}",
					body:   `{"changes":[{` + appFileField + `,"content":"workers: 2",` + twoSteps + `}]}`,
					inputs: changesSamples(nil),
				},
				{
					route: "PATCH /config/keys?" + appFile, body: `{"keys":[{"key":"workers","value":"2"}],` + twoSteps + `}`,
					inputs: sampleSet{"document": {value: "2"}, "type": {value: "string"}},
				},
				{
					command: words("put app.yaml -n {ns} --rollout 50,100 --content", "workers: 2"),
					inputs:  sampleSet{"noValidate": {noEffect: "the content is valid"}},
				},
				{
					command: words("set app.yaml workers=2 -n {ns} --rollout 50,100"),
					files:   map[string]string{"value": "1"}, inputs: keySamples(),
				},
				editorDoor(guarded, "", nil),
				setKeyDoor(guarded, nil),
			},
		},
		{
			name: "repeat a rollout with other steps, or with a condition", given: givenRollout(), stored: storedRollouts, refused: true,
			doors: []door{
				{route: "PUT /config?" + appFile, body: `{` + moreWorkers + `,"rollout":{"steps":[20,100]}}`},
				{
					route: "PUT /config?" + appFile, body: `{` + moreWorkers + `,` + twoSteps + `}`,
					header: map[string]string{"If-Match": `"{md5}"`},
				},
				{command: words("set app.yaml workers=2 -n {ns} --rollout 50,100 --step 1m")},
				{command: words("set app.yaml workers=2 -n {ns} --rollout 50,100 --if-revision {revision}")},
			},
		},
		{
			name: "start a rollout with a malformed plan", given: givenClients, stored: storedRollouts, refused: true,
			doors: []door{
				{route: "PUT /config?" + appFile, body: `{"content":"workers: 2","rollout":{"steps":[]}}`},
				{command: words("set app.yaml workers=2 -n {ns} --rollout 50,100 --step 1us")},
				editorDoor(map[string]string{"for": "guarded", "step": "soon"}, "", nil),
				setKeyDoor(map[string]string{"for": "guarded", "steps": "half, 100"}, nil),
			},
		},
	}, rolloutSteps()...)
}

// rolloutSteps are the rows of the actions on a rollout.
func rolloutSteps() []action {
	route := func(action string) door { return door{route: "POST /rollouts/{rollout}?action=" + action} }
	command := func(name string) door { return door{command: words("rollout " + name + " app.yaml -n {ns}")} }
	banner := func(form, press string) door {
		return door{page: appFileURL, steps: []step{{form: form, press: press}}}
	}
	const steer = "/console/config/canary/steer"
	rows := []action{
		{
			name: "pause a rollout", given: givenRollout(), meanwhile: colleagueStartsAnother, want: []string{`"state":"paused"`},
			doors: []door{route("pause"), command("pause"), banner(steer, "do=pause")},
		},
		{
			name: "resume a rollout", given: givenRollout("pause"), want: []string{`"cause":"user"`},
			meanwhile: func(w *world) {
				w.callAs(colleague, "POST /rollouts/{rollout}?action=resume", "")
				w.callAs(colleague, "POST /rollouts/{rollout}?action=pause&comment=errors", "")
			},
			doors: []door{route("resume"), command("resume"), banner(steer, "do=resume")},
		},
		{
			name: "finish a rollout", given: givenRollout(), meanwhile: colleagueStartsAnother,
			want:  []string{`"state":"completed"`, `file {` + moreWorkers},
			doors: []door{route("promote"), command("finish"), command("promote"), banner("/console/config/canary/promote", "")},
		},
		{
			name: "roll a rollout back", given: givenRollout(), meanwhile: colleagueStartsAnother, want: []string{`"state":"stopped"`},
			doors: []door{route("stop"), command("rollback"), command("stop"), banner("/console/config/canary/stop", "")},
		},
		{
			name: "merge the published version into a rollout", meanwhile: colleagueStartsAnother,
			want: []string{`workers: 2\nqueue: 5\nidle: 2`},
			given: func(w *world) {
				givenRollout("pause")(w)
				// Unlike the operations, the domain doesn't merge a publish into the rollout.
				fix := config.PublishRequest{
					Key: appKey(w), Keep: config.AllFields,
					Content: []byte(strings.Replace(threeKeys, "idle: 1", "idle: 2", 1)),
				}
				if _, err := w.Configs().Publish(w.t.Context(), journal.Actor{User: colleague}, fix); err != nil {
					w.t.Fatal(err)
				}
			},
			doors: []door{route("update"), command("update"), banner(steer, "do=update")},
		},
	}
	for i := range rows {
		rows[i].stored = storedRollouts
		rows[i].inputs = sampleSet{"force": {noEffect: "it matters only when a rollout that lacks the published version is finished"}}
	}
	return rows
}
