package api

import "fmt"

// The world's namespace is the target of its promotions, and {ns}-test is their source.
const (
	stagesQuery = "from={ns}-test&to={ns}"
	stagesFlags = "--from {ns}-test --to {ns}"
	promoteForm = "/console/configs/promote"
)

func publishInSource(w *world, user, content string) {
	w.callAs(user, "PUT /config?namespace={ns}-test&dataId=app.yaml", fmt.Sprintf(`{"content":%q,"type":"yaml"}`, content))
}

// givenPendingChange has "workers: 2" in the source, and "workers: 1" in the target.
func givenPendingChange(w *world) {
	w.call("POST /namespaces", `{"id":"{ns}-test","name":"{ns}-test"}`)
	givenAppFile("workers: 1")(w)
	subscribe(w)
	publishInSource(w, operator, "workers: 1")
	publishInSource(w, operator, "workers: 2")
}

func colleagueChangesSource(w *world) { publishInSource(w, colleague, "workers: 99") }

// storedPromotion is storedRollouts with what is pending.
func storedPromotion(w *world) string {
	text := storedRollouts(w)
	for _, f := range w.get("/promotions?all=true&" + stagesQuery).list("targets.0.files") {
		for _, k := range f.list("keys") {
			text += fmt.Sprintf("key %s is %s, with %s in the source\n", k.at("key"), k.at("state"), k.at("source"))
		}
	}
	return text
}

func promotionSamples() sampleSet {
	const listing = "it only changes what the answer lists"
	return merged(reviewSamples(nil), sampleSet{
		"value": {value: "3"},
		"file":  {value: "other.yaml"}, "app": {value: "other"}, "change": {value: "{change}"}, "plan": {value: wrongMD5},
		"all": {noEffect: listing}, "diff": {noEffect: listing},
		"choices": {value: `[{"key":"workers","skip":true}]`},
		"skip":    {value: "workers"}, "keep": {value: "workers"}, "unkeep": {value: "workers"},
		"key": {value: "other"}, "include": {value: "other"}, "set": {value: "workers=3"}, "fromFile": {value: "workers={dir}/value"},
		"overwrite": {noEffect: "the lines can be merged"},
		"stepMs":    {value: "60000"},
	})
}

// promotionDoors promote the pending change. `rollout` is whether they start a rollout with it.
func promotionDoors(rollout bool) []door {
	route := door{route: "POST /promotions?" + stagesQuery, body: `{}`, inputs: sampleSet{"rollout": rolloutSamples()["rollout"]}}
	command := door{
		command: words("promote --yes " + stagesFlags), asks: true, files: map[string]string{"value": "3"},
		inputs: sampleSet{"rollout": {value: "50,100"}, "step": {value: "1m"}},
	}
	const hidden = "it belongs to a rollout, and is hidden until that is selected"
	form := door{
		page: promoteForm + "?" + stagesQuery, steps: []step{{form: promoteForm, with: "reviewed=1"}},
		inputs: sampleSet{"step": {noEffect: hidden}, "await-start": {noEffect: hidden}},
	}
	if rollout {
		route.body = `{` + twoSteps + `}`
		command.command = append(command.command, "--rollout", "50,100")
		form.inputs = sampleSet{"step": {value: "1m"}}
		form.steps[0].set = map[string]string{"for": "guarded", "steps": "50, 100"}
	}
	return []door{route, command, form}
}

func promotionActions() []action {
	rows := []action{
		{name: "promote a change", given: givenPendingChange, want: []string{`"content":"workers: 2"`}, doors: promotionDoors(false)},
		{
			name: "promote a change with a rollout", want: []string{`"state":"running"`, "step of 300000 ms"}, doors: promotionDoors(true),
			given: givenPendingChange,
		},
		{
			name: "request a promotion", want: []string{`"status":"open"`}, doors: promotionDoors(false),
			given: func(w *world) {
				givenPendingChange(w)
				requireApproval(w)
			},
		},
		{
			name: "keep the target's value", given: givenPendingChange, want: []string{"workers is kept"},
			doors: []door{
				{
					route: "POST /promotions/keep?" + stagesQuery, body: `{"choices":[{"key":"workers"}]}`,
					inputs: sampleSet{"skip": {}, "profile": {value: "dev"}, "keep": {noEffect: "the route keeps anyway"}},
				},
				{page: "/console/configs/compare?" + stagesQuery, steps: []step{{form: "/console/configs/compare/keep"}}},
			},
		},
	}
	for i := range rows {
		rows[i].stored = storedPromotion
		rows[i].meanwhile = colleagueChangesSource
		rows[i].inputs = promotionSamples()
	}
	return rows
}
