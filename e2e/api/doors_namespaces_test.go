package api

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
)

const namespacePage = "/console/settings/namespaces/edit?id={ns}"

// storedNamespaces describes the namespaces that have the world's name in their ID or name, with all their settings.
func storedNamespaces(w *world) string {
	var lines []string
	o, server := w.Ops(), w.Ops().System()
	for _, n := range o.Namespaces.List(server) {
		if !strings.Contains(n.ID+n.Name, w.ns) {
			continue
		}
		id := n.ID
		if uuid.Validate(id) == nil {
			id = "generated"
		}
		previous, hasPrevious := w.Requests().Previous(n.ID)
		lines = append(lines,
			fmt.Sprintf("namespace %s name=%q desc=%q configs=%d", id, n.Name, n.Desc, o.Namespaces.CountConfigs(server, n.ID)),
			fmt.Sprintf("namespace %s production=%v preselect=%v", id, o.Namespaces.IsProduction(n.ID), o.Rollouts.IsDefault(n.ID)),
			fmt.Sprintf("namespace %s approval=%v", id, o.Requests.Requires(n.ID)),
			fmt.Sprintf("namespace %s previous=%q stored=%v access=%+v", id, previous, hasPrevious, w.Requests().Access(n.ID)))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func newNamespaceForm(fields map[string]string) door {
	return door{page: "/console/settings/namespaces", steps: []step{{form: "/console/settings/namespaces", set: fields}}}
}

func namespaceActions() []action {
	inputs := createsOnly()
	inputs["id"] = sample{value: "{ns}-other"}
	inputs["name"] = sample{value: "Other {ns}"}
	const createV3 = "POST /nacos/v3/admin/core/namespace"
	return []action{
		{
			name: "create a namespace", stored: storedNamespaces, inputs: inputs, repeatFails: answersExists,
			want:      []string{"namespace {ns}-test production=false"},
			meanwhile: func(w *world) { w.callAs(colleague, "POST /namespaces", `{"id":"{ns}-test","name":"Theirs"}`) },
			doors: []door{
				{route: "POST /namespaces", body: `{"id":"{ns}-test","name":"{ns}-test"}`},
				{route: createV3, body: "namespaceId={ns}-test&namespaceName={ns}-test"},
				{command: words("namespaces create {ns}-test")},
				newNamespaceForm(map[string]string{"name": "{ns}-test"}),
			},
		},
		{
			name: "create a namespace without an ID", stored: storedNamespaces, inputs: inputs,
			want: []string{`namespace generated name="Team {ns}"`}, unguarded: "names need not be unique",
			doors: []door{
				newNamespaceForm(map[string]string{"name": "Team {ns}"}),
				{route: "POST /namespaces", body: `{"name":"Team {ns}"}`, relative: "without an ID, each call asks for a new one"},
			},
		},
		{
			name: "delete a namespace", gone: []string{"namespace {ns}", "{ns}:*:*"}, given: givenTeam, meanwhile: colleaguePublishes,
			stored: func(w *world) string { return storedNamespaces(w) + storedUsers(w) },
			doors: []door{
				{route: "DELETE /namespaces/{ns}?ifEmpty=true", conditional: true},
				{route: "DELETE /nacos/v3/admin/core/namespace?namespaceId={ns}"},
				{command: words("namespaces rm {ns} --yes"), asks: true, repeatFails: answersNotFound},
				{page: namespacePage, steps: []step{{form: "/console/settings/namespaces/remove"}}},
			},
		},
	}
}

// settingsForm is the page of a namespace with one edited field.
func settingsForm(field, value string) door {
	return door{
		page: namespacePage, steps: []step{{form: "/console/settings/namespaces/edit", set: map[string]string{field: value}}},
		inputs: sampleSet{
			"name": {value: "Other {ns}"}, "networks": {value: "10.3.0.0/16"},
		},
	}
}

func namespaceSettingActions() []action {
	// A colleague's edit of another field must survive each of these saves.
	besideDescription := func(a action) action {
		a.stored, a.survives = storedNamespaces, `desc="theirs"`
		a.meanwhile = func(w *world) { w.callAs(colleague, "PUT /namespaces/{ns}", `{"name":"{ns}","desc":"theirs"}`) }
		return a
	}
	return []action{
		{
			name: "rename a namespace", stored: storedNamespaces, want: []string{`name="Shop {ns}"`},
			meanwhile: func(w *world) { w.callAs(colleague, "PUT /namespaces/{ns}", `{"name":"Theirs"}`) },
			doors: []door{
				{route: "PUT /namespaces/{ns}", body: `{"name":"Shop {ns}"}`},
				{route: "PUT /nacos/v3/admin/core/namespace", body: "namespaceId={ns}&namespaceName=Shop {ns}"},
				settingsForm("name", "Shop {ns}"),
			},
		},
		besideDescription(action{
			name: "mark production", want: []string{"production=true"}, inputs: sampleSet{"name": {value: "Other {ns}"}},
			doors: []door{{route: "PUT /namespaces/{ns}", body: `{"production":true}`}, settingsForm("production", "1")},
		}),
		besideDescription(action{
			name: "require an approval", want: []string{"approval=true"},
			inputs: sampleSet{"reason": {noEffect: "a reason is always required"}},
			doors:  []door{{route: "PUT /approvals?namespace={ns}&required=true"}, settingsForm("approval", "1")},
		}),
		besideDescription(action{
			name: "preselect rollouts", want: []string{"preselect=true"},
			doors: []door{{route: "PUT /rollout-default?namespace={ns}&guarded=true"}, settingsForm("rollout", "preselected")},
		}),
		besideDescription(action{
			name: "set the previous stage", want: []string{`previous="public" stored=true`},
			doors: []door{{route: "PUT /stages?namespace={ns}", body: `{"previous":"public"}`}, settingsForm("previous", "public")},
		}),
		{
			name: "limit the networks of instances", stored: storedNamespaces, want: []string{"Networks:[10.1.0.7/32]"},
			inputs:    sampleSet{"exempt": {value: "dubbo"}},
			meanwhile: func(w *world) { w.callAs(colleague, "PATCH /access?namespace={ns}", `{"networks":["10.2.0.0/16"]}`) },
			doors:     []door{{route: "PATCH /access?namespace={ns}", body: `{"networks":["10.1.0.7"]}`}, settingsForm("networks", "10.1.0.7")},
		},
	}
}
