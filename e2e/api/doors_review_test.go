package api

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
)

func reviewWrites() area {
	return area{
		actions: slices.Concat(requestActions(), canaryActions(), rolloutActions(), promotionActions(), editorActions()),
		notPlayed: map[string]string{
			"form /console/instance/reveal":      "it only shows secrets",
			"form /console/config/reveal":        "it only shows secrets",
			"form /console/config/edit/reveal":   "it only shows secrets",
			"form /console/config/clients/again": "it notifies clients again, and stores nothing",
			"form /console/changes/set":          "it only leads to the undo of a change set",
			"form /console/undo":                 "only the message after a deletion has it; TestDeleteCanBeUndone plays it",
			"form /console/draft/holds":          "it only reads",
			"form /console/draft":                "only a script sends it; TestDraftsAreSavedOfferedAndDiscarded plays two tabs",
		},
	}
}

// merged returns the samples of all sets. Later ones win.
func merged(sets ...sampleSet) sampleSet {
	all := sampleSet{}
	for _, set := range sets {
		maps.Copy(all, set)
	}
	return all
}

// editorDoor changes app.yaml to "workers: 2" in the editor, and submits the review with these fields.
func editorDoor(review map[string]string, press string, inputs sampleSet) door {
	return door{
		page: "/console/config/edit?" + appFilePage,
		steps: []step{
			{form: "/console/config/review", set: map[string]string{"content": "workers: 2"}},
			{form: "/console/config/publish", set: review, press: press},
		},
		inputs: inputs,
	}
}

// setKeyDoor sets workers to 2 from the list, and submits the review with these fields.
func setKeyDoor(review map[string]string, inputs sampleSet) door {
	return door{
		page:   "/console/configs/set-value?search=key:workers&value=2&" + appFileRow,
		steps:  []step{{form: "/console/configs/set-value", set: review}},
		inputs: merged(inputs, sampleSet{"value": {value: "3"}}),
	}
}

const (
	requestPage = "/console/requests/request?id={request}"
	requestForm = "/console/requests/request"
	newWorkers  = `{"changes":[{` + appFileField + `,"content":"workers: 2"}]}`
	setWorkers  = `{"keys":[{"key":"workers","value":"2"}]}`
)

// storedRequests is storedConfigs with the contents of the requests, and the attributes of the canaries.
// It leaves out generated titles; see typedComment.
func storedRequests(w *world) string {
	var out strings.Builder
	for line := range strings.Lines(storedConfigs(w)) {
		if !strings.HasPrefix(line, "request ") {
			out.WriteString(line)
		}
	}
	if item := w.Configs().Item(appKey(w)); item != nil {
		for _, g := range item.Grays { // the API doesn't show these attributes
			fmt.Fprintf(&out, "canary %s of the application %q, with the data key %q\n", g.Name, g.AppName, g.EncryptedDataKey)
		}
	}
	for _, listed := range w.get("/requests?namespace={ns}").list("requests") {
		r := w.get(fmt.Sprint("/requests/", listed.at("id"), "?contents=true"))
		dropServerComments(r)
		fmt.Fprintf(&out, "request %q %s", typedComment(r), r.line("comment", "progress", "sees", "disturbs"))
	}
	return out.String()
}

// dropServerComments removes the comments that the server adds to a stale request by itself, within a second.
func dropServerComments(request answer) {
	if comments, ok := request.at("comments").([]any); ok {
		request.value.(map[string]any)["comments"] = slices.DeleteFunc(comments, func(c any) bool { return isEmpty(answer{c}.at("user")) })
	}
}

func requireApproval(w *world) { w.call("PUT /approvals?namespace={ns}&required=true", "") }

// givenRequest opens a request for "workers: 2" as the operator, on which the colleague then takes these actions.
// It has a condition, so any other change of the file makes it stale.
func givenRequest(actions ...string) func(*world) {
	return func(w *world) {
		givenAppFile(threeKeys)(w)
		requireApproval(w)
		changes := `{"changes":[{` + appFileField + `,` + moreWorkers + `,"ifMd5":"` + config.MD5([]byte(threeKeys)) + `"}]}`
		w.set("request", w.call("POST /requests?namespace={ns}", changes).at("id"))
		for _, action := range actions {
			w.callAs(colleague, "POST /requests/{request}?action="+action, "")
		}
	}
}

// changesIdle publishes a change that can be merged with those of the rows.
func changesIdle(idle string) func(*world) {
	return func(w *world) { w.publish(colleague, "app.yaml", "workers: 1\nqueue: 5\nidle: "+idle+"\n") }
}

// updatesRequest gives the request other contents than the page has shown, on which the colleague then takes these actions.
func updatesRequest(actions ...string) func(*world) {
	return func(w *world) {
		changesIdle("9")(w)
		w.call("POST /requests/{request}?action=update", "")
		for _, action := range actions {
			w.callAs(colleague, "POST /requests/{request}?updates=1&action="+action, "")
		}
	}
}

func openRequestSamples() sampleSet {
	return merged(createsOnly(), changesSamples(nil), sampleSet{
		"reuse": {noEffect: "it only turns off the warning that the request exists already"},
		"merge": {noEffect: "it only matters for a change with a condition, after a later change of its file"},
	})
}

func requestActions() []action {
	flags := sampleSet{"rollout": {value: "50,100"}, "step": {value: "1m"}, "noValidate": {noEffect: "the content is valid"}}
	keys := sampleSet{"rollout": rolloutSamples()["rollout"], "document": {value: "2"}, "type": {value: "string"}}
	tomorrow := map[string]string{"publishAt": "{tomorrow}"}
	withApproval := func(w *world) {
		givenAppFile("workers: 1")(w)
		requireApproval(w)
	}
	return append([]action{
		{
			name: "request an approval", given: withApproval, stored: storedRequests, meanwhile: colleaguePublishes,
			want: []string{`"status":"open"`, `file {"content":"workers: 1"`},
			doors: []door{
				{route: "POST /requests?namespace={ns}", body: newWorkers, inputs: openRequestSamples()},
				{route: "PATCH /config/keys?request=true&" + appFile, body: setWorkers, inputs: keys},
				{command: words("put app.yaml -n {ns} --request --content", "workers: 2"), inputs: flags},
				{command: words("set app.yaml workers=2 -n {ns} --request"), files: map[string]string{"value": "1"}, inputs: keySamples()},
				editorDoor(nil, "", reviewSamples(nil)),
				setKeyDoor(nil, reviewSamples(nil)),
			},
		},
		{
			name: "request a deletion", given: withApproval, stored: storedRequests, meanwhile: colleaguePublishes,
			want: []string{`"delete":true`, `file {"content":"workers: 1"`},
			doors: []door{
				{page: appFileDeletion, steps: []step{{form: "/console/configs/delete"}}},
				{command: words("rm app.yaml -n {ns} --request"), inputs: sampleSet{"force": {noEffect: "it ignores missing files"}}},
			},
		},
		{
			name: "schedule a change", given: givenAppFile("workers: 1"), stored: storedRequests, meanwhile: colleaguePublishes,
			want: []string{`"status":"scheduled"`, `file {"content":"workers: 1"`},
			doors: []door{
				{route: "POST /requests?namespace={ns}&direct=true&publishMs={tomorrowMs}", body: newWorkers, inputs: openRequestSamples()},
				editorDoor(tomorrow, "", reviewSamples(nil)),
				setKeyDoor(tomorrow, reviewSamples(nil)),
			},
		},
		{
			name: "schedule a change without its approval", given: withApproval, stored: storedRequests, meanwhile: colleaguePublishes,
			want: []string{`"status":"scheduled"`, `"emergency":true`, `file {"content":"workers: 1"`},
			doors: []door{
				{
					route: "POST /requests?namespace={ns}&direct=true&publishMs={tomorrowMs}", body: newWorkers,
					header: map[string]string{"Nacre-Reason": "outage"}, inputs: openRequestSamples(),
				},
				editorDoor(map[string]string{"publishAt": "{tomorrow}", "comment": "outage"}, "do=bypass", reviewSamples(nil)),
			},
		},
		{
			name: "schedule with a malformed time", given: givenAppFile("workers: 1"), stored: storedRequests, refused: true,
			doors: []door{
				{route: "POST /requests?namespace={ns}&direct=true&publishMs=tomorrow", body: newWorkers},
				editorDoor(map[string]string{"publishAt": "tomorrow"}, "", nil),
				setKeyDoor(map[string]string{"publishAt": "tomorrow"}, nil),
			},
		},
		{
			name: "schedule a merge into a canary", given: givenCanary, stored: storedRequests, refused: true,
			doors: []door{editorDoor(map[string]string{"publishAt": "{tomorrow}", "merge": "1"}, "", nil)},
		},
	}, requestSteps()...)
}

// requestSteps are the rows of the actions on a request.
func requestSteps() []action {
	inputs := sampleSet{
		"text": {value: "for a reason"}, "updates": {value: "7"}, "change": {value: "1"}, "line": {value: "1"},
	}
	route := func(query, as string) door { return door{route: "POST /requests/{request}?action=" + query, as: as} }
	command := func(name, as string) door { return door{command: words("request " + name + " {request}"), as: as} }
	form := func(press, as string, set map[string]string) door {
		return door{page: requestPage, steps: []step{{form: requestForm, with: "updates=0", press: press, set: set}}, as: as}
	}
	tomorrow := map[string]string{"publishAt": "{tomorrow}"}
	rows := []action{
		{
			name: "approve a request", given: givenRequest(), meanwhile: updatesRequest(), want: []string{`"status":"approved"`},
			doors: []door{route("approve", colleague), command("approve", colleague), form("do=approve", colleague, nil)},
		},
		{
			name: "approve and publish a request", given: givenRequest(), meanwhile: updatesRequest(),
			want:  []string{`"status":"published"`},
			doors: []door{form("", colleague, nil)},
		},
		{
			name: "reject a request", given: givenRequest(), meanwhile: updatesRequest(), want: []string{`"status":"rejected"`},
			doors: []door{route("reject", colleague), command("reject", colleague), form("do=reject", colleague, nil)},
		},
		{
			name: "withdraw a request", given: givenRequest("approve"), meanwhile: updatesRequest(), want: []string{`"status":"withdrawn"`},
			doors: []door{route("withdraw", ""), command("withdraw", ""), form("do=withdraw", "", nil)},
		},
		{
			name: "publish a request", given: givenRequest("approve"), meanwhile: updatesRequest("approve"),
			want:  []string{`"status":"published"`, `file {"content":"workers: 2`},
			doors: []door{route("publish", ""), command("publish", ""), form("do=publish", "", nil)},
		},
		{
			name: "schedule an approved request", given: givenRequest("approve"), meanwhile: updatesRequest("approve"),
			want:  []string{`"status":"scheduled"`, `file {"content":"workers: 1`},
			doors: []door{route("schedule&publishMs={tomorrowMs}", ""), form("", "", tomorrow)},
		},
		{
			name: "cancel a schedule", given: givenRequest("approve", "schedule&publishMs={tomorrowMs}"),
			meanwhile: updatesRequest("approve"), want: []string{`"status":"approved"`},
			doors: []door{route("cancel", ""), form("do=cancel", "", nil)},
		},
		{
			name: "update a request", want: []string{`"updates":1`, `"status":"open"`},
			given: func(w *world) {
				givenRequest()(w)
				changesIdle("2")(w)
			},
			unguarded: "an update merges the latest version, and its result must be approved",
			doors:     []door{route("update", ""), form("do=update", "", nil)},
		},
		{
			name: "edit a request", given: givenRequest("approve"), meanwhile: updatesRequest(),
			want: []string{`"updates":1`, `"status":"open"`, `workers: 8`},
			doors: []door{{
				page: "/console/config/edit/request?request={request}&" + appFilePage,
				steps: []step{
					{form: "/console/config/review", set: map[string]string{"content": "workers: 8"}},
					{form: "/console/config/publish"},
				},
			}},
		},
		{
			name: "edit a rejected request as a new one", given: givenRequest("reject"), meanwhile: colleaguePublishes,
			want: []string{`"status":"rejected"`, `"status":"open"`, `workers: 8`},
			doors: []door{{
				page: "/console/config/edit/request?request={request}&" + appFilePage,
				steps: []step{
					{form: "/console/config/review", set: map[string]string{"content": "workers: 8"}},
					{form: "/console/config/publish"},
				},
			}},
		},
		{
			name: "comment on a request", given: givenRequest(), want: []string{`"text":"why?"`}, unguarded: "a comment replaces nothing",
			doors: []door{route("comment&text=why%3F", colleague), form("do=comment", colleague, map[string]string{"text": "why?"})},
		},
	}
	for i := range rows {
		rows[i].stored = storedRequests
		rows[i].inputs = inputs
	}
	return rows
}

// storedDrafts is storedRequests with the operator's drafts.
func storedDrafts(w *world) string {
	text := storedRequests(w)
	for _, d := range w.Drafts().Of(operator) {
		if d.Key.Namespace == w.ns {
			text += fmt.Sprintf("draft %s %s\n", d.Key.DataID, d.Digest)
		}
	}
	return text
}

// saveDraft saves a draft of app.yaml, as the editor does before it shows the review.
func saveDraft(content string) func(*world) {
	return func(w *world) {
		d := formDoor{door: &door{
			page:  "/console/config/edit?" + appFilePage,
			steps: []step{{form: "/console/config/review", set: map[string]string{"content": content}}},
		}}
		if answer := d.open(w)(); answer.failed {
			w.t.Fatalf("want a draft, got %s", answer.text)
		}
	}
}

// editorActions are the rows of drafts, and of the reviews that only the console has.
func editorActions() []action {
	givenDraft := func(w *world) {
		givenAppFile("workers: 1")(w)
		saveDraft("workers: 2")(w)
	}
	fromList := func(path string, set map[string]string, inputs sampleSet) door {
		return door{page: path + "?search=workers&" + appFileRow, steps: []step{{form: path, set: set}, {form: path}}, inputs: reviewSamples(inputs)}
	}
	return []action{
		{
			name: "publish drafts", given: givenDraft, stored: storedDrafts, meanwhile: saveDraft("workers: 3"),
			want: []string{`"content":"workers: 2"`}, gone: []string{"draft app.yaml"},
			doors: []door{{page: "/console/configs/drafts?ns={ns}", steps: []step{{form: "/console/configs/drafts"}}}},
		},
		{
			name: "discard a draft", given: givenDraft, stored: storedDrafts, meanwhile: saveDraft("workers: 3"),
			gone:  []string{"draft app.yaml"},
			doors: []door{{page: "/console/config/edit?" + appFilePage, steps: []step{{form: "/console/draft/drop"}}}},
		},
		{
			name: "replace a text", given: givenAppFile("workers: 1"), stored: storedRequests, meanwhile: colleaguePublishes,
			want: []string{`"content":"workers: 2"`},
			doors: []door{
				fromList("/console/configs/replace", map[string]string{"find": "1", "with": "2"}, sampleSet{
					"find": {value: "w"}, "with": {value: "3"},
				}),
			},
		},
		{
			name: "remove the selected keys", given: givenAppFile("workers: 1\nqueue: 5\n"), stored: storedRequests, meanwhile: colleaguePublishes,
			want: []string{`"content":"queue: 5\n"`},
			doors: []door{{
				page:  "/console/configs/remove-keys?search=key:workers&" + appFileRow,
				steps: []step{{form: "/console/configs/remove-keys"}}, inputs: reviewSamples(nil),
			}},
		},
		{
			name: "add a tag", given: givenAppFile("workers: 1"), stored: storedRequests, meanwhile: colleaguePublishes,
			want: []string{`"tags":["blue"]`},
			doors: []door{
				fromList("/console/configs/tag", map[string]string{"add": "blue"}, sampleSet{
					"add": {value: "red"}, "remove": {noEffect: "the file has no tag to remove"},
				}),
			},
		},
		{
			name: "edit a key in the table", stored: storedRequests, meanwhile: colleaguePublishes,
			want: []string{`"content":"workers: 2"`},
			given: func(w *world) {
				givenAppFile("workers: 1")(w)
				table := w.signIn(operator).get(w.expand("/console/config/keys?" + appFilePage))
				for _, n := range elements(table.root, "input", "textarea") {
					if name := attribute(n, "name"); strings.HasPrefix(name, "cell ") {
						w.set("cell", name)
					}
				}
			},
			doors: []door{{
				page: "/console/config/keys?" + appFilePage,
				steps: []step{
					{form: "/console/config/keys/review", set: map[string]string{"{cell}": "2"}},
					{form: "/console/config/keys/review"},
				},
			}},
		},
	}
}
