package api

import (
	"encoding/json"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// appFile is the file that most rows change, in the terms of each door.
const (
	appFile      = "namespace={ns}&dataId=app.yaml"
	appFileV1    = "tenant={ns}&group=DEFAULT_GROUP&dataId=app.yaml"
	appFileV2    = "namespaceId={ns}&group=DEFAULT_GROUP&dataId=app.yaml"
	appFileV3    = "namespaceId={ns}&groupName=DEFAULT_GROUP&dataId=app.yaml"
	appFilePage  = "ns={ns}&group=DEFAULT_GROUP&dataId=app.yaml"
	appFileField = `"group":"DEFAULT_GROUP","dataId":"app.yaml"`
)

// givenAppFile publishes the contents one after the other. It sets {first}, and {revision}, {md5} and {change} for the last.
func givenAppFile(contents ...string) func(*world) {
	return func(w *world) {
		for i, content := range contents {
			body, _ := json.Marshal(map[string]string{"content": content, "type": "yaml"}) // strings can always be encoded
			published := w.call("PUT /config?"+appFile, string(body))
			if i == 0 {
				w.set("first", published.at("revision"))
			}
			w.set("revision", published.at("revision"))
			w.set("md5", published.at("md5"))
		}
		w.set("change", w.get("/versions?"+appFile).at("versions.0.change"))
	}
}

func colleaguePublishes(w *world) { w.publish(colleague, "app.yaml", "workers: 99") }

// rolloutSamples are the valid values of the inputs that start a rollout or a canary.
func rolloutSamples() sampleSet {
	return sampleSet{
		"rollout": {value: `{"steps":[50,100],"stepMs":60000}`},
		"gray":    {value: `{"percent":10}`},
		"step":    {value: "1m"},
	}
}

// reviewSamples are those of the console's review for a write to all clients, now.
func reviewSamples(more sampleSet) sampleSet {
	const otherChoice = "it belongs to a choice of clients that isn't selected, and is hidden until then"
	list := sampleSet{}
	for _, name := range []string{"by", "percent", "other-apps", "other-labels", "others", "steps", "stepTime"} {
		list[name] = sample{noEffect: otherChoice}
	}
	for name, s := range more {
		list[name] = s
	}
	return list
}

func configWrites() area {
	return area{
		actions: []action{
			publishAction(), conditionalPublishAction(), removeKeyAction(), deleteAction(), undoAction(), restoreVersionAction(),
			undeleteAction(), rollBackNamespaceAction(), revertSetAction(),
		},
		notPlayed: map[string]string{
			"POST /changes/applied":        "it changes no configuration; the rows of apply play it",
			"POST /validate":               "it only checks a content",
			"form /console/check":          "it only checks a content",
			"form /console/check/complete": "it only suggests keys",
			"form /console/check/describe": "it only describes a key",
			"form /console/layout":         "it only formats a content",
			"form /console/configs/export": "it only downloads files",
		},
	}
}

func changesSamples(more sampleSet) sampleSet {
	list := sampleSet{
		"approved": {noEffect: "it tells a dry run to assume an approval; the write itself still needs one"},
		"added":    {noEffect: "it tells a dry run about the files of earlier batches; the write counts the stored ones"},
		"exact":    {noEffect: "it matters only for unchanged files and rollouts; the rows of apply play it"},
		"apply":    {value: "guard", noEffect: "it marks the history, and protects only changes after such a mark"},
		"md5":      {value: wrongMD5},
		"rollout":  rolloutSamples()["rollout"],
	}
	for name, s := range more {
		list[name] = s
	}
	return list
}

func keySamples() sampleSet {
	return sampleSet{
		"rollout": {value: "50,100"}, "step": {value: "1m"}, "document": {value: "2"}, "as": {value: "string"},
		"fromFile": {value: "more={dir}/value"},
	}
}

func publishAction() action {
	return action{
		name: "publish a new value", given: givenAppFile("workers: 1"), stored: storedConfigs, meanwhile: colleaguePublishes,
		want: []string{`"content":"workers: 2"`, `"type":"yaml"`},
		doors: []door{
			{route: "PUT /config?" + appFile, body: `{"content":"workers: 2"}`, inputs: rolloutSamples()},
			{route: "POST /changes?namespace={ns}", body: `{"changes":[{` + appFileField + `,"content":"workers: 2"}]}`, inputs: changesSamples(nil)},
			{route: "POST /nacos/v1/cs/configs", body: appFileV1 + "&type=yaml&content=workers: 2"},
			{route: "POST /nacos/v2/cs/config", body: appFileV2 + "&type=yaml&content=workers: 2"},
			{route: "POST /nacos/v3/admin/cs/config", body: appFileV3 + "&type=yaml&content=workers: 2"},
			{
				command: words("put app.yaml -n {ns} --content", "workers: 2"),
				inputs: sampleSet{
					"rollout": {value: "50,100"}, "step": {value: "1m"}, "ifMd5": {value: wrongMD5, narrows: true},
					"noValidate": {noEffect: "the content is valid"},
				},
			},
			{
				page: "/console/config/edit?" + appFilePage,
				steps: []step{
					{form: "/console/config/review", set: map[string]string{"content": "workers: 2"}},
					{form: "/console/config/publish"},
				},
				inputs: reviewSamples(nil),
			},
			{
				route: "PATCH /config/keys?" + appFile, body: `{"keys":[{"key":"workers","value":"2"}]}`,
				inputs: sampleSet{"rollout": rolloutSamples()["rollout"], "document": {value: "2"}, "type": {value: "string"}},
			},
			{command: words("set app.yaml workers=2 -n {ns}"), files: map[string]string{"value": "1"}, inputs: keySamples()},
			{
				page:   "/console/configs/set-value?ns={ns}&search=key:workers&row=ns%3D{ns}%26group%3DDEFAULT_GROUP%26dataId%3Dapp.yaml",
				steps:  []step{{form: "/console/configs/set-value", set: map[string]string{"value": "2"}}},
				inputs: reviewSamples(sampleSet{"value": {value: "3"}}),
			},
		},
	}
}

func conditionalPublishAction() action {
	ifMatch := map[string]string{"If-Match": `"{md5}"`}
	sameCondition := sample{noEffect: "the row of a plain publish plays it"}
	return action{
		name: "publish on a condition", given: givenAppFile("workers: 1"), stored: storedConfigs, meanwhile: colleaguePublishes,
		want: []string{`"content":"workers: 2"`},
		doors: []door{
			{route: "PUT /config?" + appFile, header: ifMatch, body: `{"content":"workers: 2"}`, conditional: true, inputs: rolloutSamples()},
			{route: "PUT /config?ifRevision={revision}&" + appFile, body: `{"content":"workers: 2"}`, conditional: true, inputs: rolloutSamples()},
			{route: "POST /nacos/v1/cs/configs", header: map[string]string{"casMd5": "{md5}"}, body: appFileV1 + "&type=yaml&content=workers: 2", conditional: true},
			{
				command: words("put app.yaml -n {ns} --if-md5 {md5} --content", "workers: 2"), conditional: true,
				inputs: sampleSet{"rollout": {value: "50,100"}, "step": {value: "1m"}, "noValidate": sameCondition},
			},
		},
	}
}

func removeKeyAction() action {
	return action{
		name: "remove a key", given: givenAppFile("workers: 1\nqueue: 5\n"), stored: storedConfigs, gone: []string{"queue: 5"},
		repeatFails: "a missing key is not found",
		doors: []door{
			{
				route: "PATCH /config/keys?" + appFile, body: `{"keys":[{"key":"queue","delete":true}]}`,
				inputs: sampleSet{
					"rollout": rolloutSamples()["rollout"], "document": {value: "2"}, "value": {value: "1"},
					"type": {noEffect: "it describes a value, and a removal has none"},
				},
			},
			{command: words("unset app.yaml queue -n {ns}"), inputs: keySamples()},
		},
	}
}

func deleteAction() action {
	ignored := changesSamples(nil)
	for _, name := range []string{"content", "type", "appName", "tags", "desc", "use", "effect", "schema", "encryptedDataKey", "owner"} {
		ignored[name] = sample{noEffect: "a deletion stores no content or attributes, as the OpenAPI document says"}
	}
	return action{
		name: "delete a file", given: givenAppFile("workers: 1"), stored: storedConfigs, meanwhile: colleaguePublishes,
		gone: []string{`"content":"workers: 1"`},
		doors: []door{
			{route: "DELETE /config?" + appFile},
			{route: "DELETE /config?" + appFile, header: map[string]string{"If-Match": `"{md5}"`}, conditional: true},
			{route: "POST /changes?namespace={ns}", body: `{"changes":[{` + appFileField + `,"delete":true}]}`, inputs: ignored},
			{route: "DELETE /nacos/v1/cs/configs?" + appFileV1},
			{route: "DELETE /nacos/v2/cs/config?" + appFileV2},
			{route: "DELETE /nacos/v3/admin/cs/config?" + appFileV3},
			{
				command: words("rm app.yaml -n {ns} --yes"), asks: true, repeatFails: "without --force, a missing file is not found",
				inputs: sampleSet{"force": {noEffect: "it ignores missing files, and answers the question"}},
			},
			{page: appFileDeletion, steps: []step{{form: "/console/configs/delete"}}},
			{
				page:  "/console/configs?ns={ns}",
				steps: []step{{form: "/console/configs/delete", set: map[string]string{"row": "*"}, press: "Delete"}},
			},
		},
	}
}

// rollbackSamples are those of POST /rollback and nacre rollback.
func rollbackSamples(more sampleSet) sampleSet {
	list := sampleSet{
		"atMs": {value: "1700000000000"}, "at": {value: "1h"},
		"change": {value: "{change}"}, "dataId": {value: "app.yaml"}, "revision": {value: "{revision}"}, "to": {value: "{revision}"},
		"deleteCreated": {noEffect: "the undo of one change always deletes what that change created"},
	}
	for name, s := range more {
		list[name] = s
	}
	return list
}

func undoAction() action {
	const asRestore = "the history calls the undo of a file's last change a restore"
	return action{
		name: "undo a change", given: givenAppFile("workers: 1", "workers: 2"), stored: storedConfigs, meanwhile: colleaguePublishes,
		want: []string{`"content":"workers: 1"`}, inputs: rollbackSamples(nil),
		doors: []door{
			{route: "POST /rollback?namespace={ns}&change={change}"},
			{route: "POST /rollback?" + appFile, differs: asRestore},
			{route: "POST /rollback?" + appFile, header: map[string]string{"If-Match": `"{md5}"`}, conditional: true, differs: asRestore},
			{command: words("rollback --change {change} -n {ns} --yes"), asks: true},
			{command: words("rollback app.yaml -n {ns} --yes"), asks: true, differs: asRestore},
			{page: "/console/config/undo?nid={change}", steps: []step{{form: "/console/config/undo"}}},
		},
	}
}

func restoreVersionAction() action {
	ifMatch := map[string]string{"If-Match": `"{md5}"`}
	return action{
		name: "restore a version", given: givenAppFile("workers: 1", "workers: 2", "workers: 3"), stored: storedConfigs,
		meanwhile: colleaguePublishes, want: []string{`"content":"workers: 1"`, "restore by"}, inputs: rollbackSamples(nil),
		doors: []door{
			{route: "POST /rollback?revision={first}&" + appFile},
			{route: "POST /restore?revision={first}&" + appFile},
			{route: "POST /restore?revision={first}&" + appFile, header: ifMatch, conditional: true},
			{command: words("rollback app.yaml --to {first} -n {ns} --yes"), asks: true},
			{page: "/console/config/restore?v={first}&" + appFilePage, steps: []step{{form: "/console/config/restore"}}},
		},
	}
}

func undeleteAction() action {
	return action{
		name: "restore a deleted file", stored: storedConfigs, meanwhile: colleaguePublishes, want: []string{`"content":"workers: 1"`},
		given: func(w *world) {
			givenAppFile("workers: 1")(w)
			w.set("deletion", w.call("DELETE /config?"+appFile, "").at("revision"))
		},
		doors: []door{
			{route: "POST /restore?deleted=true&revision={deletion}&" + appFile, conditional: true, inputs: createsOnly()},
			{page: "/console/config/restore?deleted=1&v={deletion}&" + appFilePage, steps: []step{{form: "/console/config/restore"}}},
		},
	}
}

func rollBackNamespaceAction() action {
	return action{
		name: "roll a namespace back", stored: storedConfigs, meanwhile: colleaguePublishes, want: []string{`"content":"workers: 1"`},
		given: func(w *world) {
			givenAppFile("workers: 1")(w)
			at := passedMoment(w)
			w.set("atMs", at.UnixMilli())
			w.set("at", at.UTC().Format(time.RFC3339Nano))
			givenAppFile("workers: 2")(w)
			w.publish(operator, "later.yaml", "a: 1")
		},
		inputs: rollbackSamples(sampleSet{"deleteCreated": {}, "group": {value: "DEFAULT_GROUP", narrows: true}}),
		doors: []door{
			{route: "POST /rollback?namespace={ns}&atMs={atMs}"},
			{command: words("rollback --at {at} -n {ns} --yes"), asks: true},
			{
				page: "/console/config/rollback?scope=namespace&nid={change}", steps: []step{{form: "/console/config/rollback", with: "reviewed=1"}},
			},
		},
	}
}

// passedMoment returns a time that is after all earlier writes, and before all later ones.
// An external database records the history in whole seconds.
func passedMoment(w *world) time.Time {
	unit := time.Millisecond
	if storage() != "embedded" {
		unit = time.Second
	}
	at := time.Now().Truncate(unit).Add(unit)
	await.True(w.t, "the moment has passed", func() bool { return time.Since(at) > unit })
	return at
}

func revertSetAction() action {
	return action{
		name: "undo files that changed together", stored: storedConfigs, meanwhile: colleaguePublishes,
		want: []string{`"content":"workers: 1"`}, gone: []string{`"content":"a: 1"`},
		given: func(w *world) {
			givenAppFile("workers: 1")(w)
			const changes = `{` + appFileField + `,"content":"workers: 2"},{"group":"DEFAULT_GROUP","dataId":"new.yaml","content":"a: 1"}`
			w.set("set", w.call("POST /changes?namespace={ns}", `{"changes":[`+changes+`]}`).at("set"))
			w.set("change", w.get("/versions?"+appFile).at("versions.0.change"))
		},
		inputs: rollbackSamples(nil),
		doors: []door{
			{route: "POST /changes/revert?set={set}", conditional: true},
			{route: "POST /rollback?namespace={ns}&change={change}"},
			{page: "/console/config/undo?nid={change}", steps: []step{{form: "/console/config/undo"}}},
		},
	}
}

// appFileDeletion is the review that Delete on the page of app.yaml opens.
const appFileDeletion = "/console/configs/delete?ns={ns}&row=dataId%3Dapp.yaml%26group%3DDEFAULT_GROUP%26ns%3D{ns}"
