package api

import (
	"archive/zip"
	"strings"
)

func transferWrites() area {
	return area{
		actions: []action{
			createWithoutTypeAction(), createThroughNacosAction(), setTagsAction(), editContentAction(), pruneAction(),
			importNewAction(), importOverwriteAction(), importDumpAction(), copyAction(), cloneThroughNacosAction(),
			restoreCommandAction(), importEverythingAction(),
		},
		notPlayed: map[string]string{"POST /imports/plan": "it only previews an import"},
	}
}

// appFileRow selects app.yaml in the console's list.
const appFileRow = "ns={ns}&row=ns%3D{ns}%26group%3DDEFAULT_GROUP%26dataId%3Dapp.yaml"

// givenMarkedAppFile publishes app.yaml with the tag "web" and the mark of nacre apply --prune.
func givenMarkedAppFile(w *world) {
	w.set("id", w.call("PUT /config?"+appFile, `{"content":"workers: 1","tags":["web","apply"]}`).at("id"))
}

func putSamples() sampleSet {
	return sampleSet{"rollout": {value: "50,100"}, "step": {value: "1m"}, "noValidate": {noEffect: "the content is valid"}}
}

// applyDoor applies a folder with these files.
func applyDoor(files map[string]string, flags ...string) door {
	inFolder := map[string]string{}
	for name, content := range files {
		inFolder["folder/"+name] = content
	}
	samples := putSamples()
	samples["rootGroup"] = sample{value: "OTHER"}
	samples["diff"] = sample{noEffect: "it shows the changed lines"}
	samples["force"] = sample{noEffect: "it only lifts the limit of --prune, and warns without that flag"}
	samples["overwrite"] = sample{noEffect: "nobody has changed these files since an apply"}
	samples["name"] = sample{noEffect: "it names the mark, which only --prune adds; the row of --prune plays it"}
	samples["rollout"] = sample{noEffect: "files without subscribers are published at once, and named as untested"}
	return door{command: words("apply {dir}/folder -n {ns} --yes", flags...), files: inFolder, asks: true, inputs: samples}
}

// editDoor runs nacre edit with an editor that saves a content.
func editDoor(dataID, content string) door {
	return door{
		command: words("edit " + dataID + " -n {ns}"), environ: []string{"EDITOR=sh {dir}/editor"},
		files: map[string]string{"editor": `printf '` + content + `' >"$1"`},
	}
}

func createWithoutTypeAction() action {
	const file = `"group":"DEFAULT_GROUP","dataId":"app.props","content":"workers=2"`
	return action{
		name: "create a file without a type", stored: storedConfigs, want: []string{`"type":"properties"`},
		meanwhile: func(w *world) { w.publish(colleague, "app.props", "workers=99") },
		inputs: sampleSet{
			"If-None-Match": {noEffect: "the file is absent"}, "ifAbsent": {noEffect: "the file is absent"},
			"create": {noEffect: "the file is absent"},
		},
		doors: []door{
			{route: "PUT /config?namespace={ns}&dataId=app.props", body: `{"content":"workers=2"}`, inputs: rolloutSamples()},
			{route: "POST /changes?namespace={ns}", body: `{"changes":[{` + file + `}]}`, inputs: changesSamples(nil)},
			{command: words("put app.props -n {ns} --content workers=2"), inputs: putSamples()},
			editDoor("app.props", "workers=2"),
			applyDoor(map[string]string{"app.props": "workers=2"}),
			{
				page: "/console/config/new?ns={ns}",
				steps: []step{
					{form: "/console/config/review", set: map[string]string{"dataId": "app.props", "content": "workers=2"}},
					{form: "/console/config/publish"},
				},
				inputs: reviewSamples(nil),
			},
		},
	}
}

func createThroughNacosAction() action {
	return action{
		name: "create a file without a type through the APIs of Nacos", stored: storedConfigs, want: []string{`"type":"text"`},
		doors: []door{
			{route: "POST /nacos/v1/cs/configs", body: appFileV1 + "&content=workers: 2"},
			{route: "POST /nacos/v2/cs/config", body: appFileV2 + "&content=workers: 2"},
			{route: "POST /nacos/v3/admin/cs/config", body: appFileV3 + "&content=workers: 2"},
		},
	}
}

func setTagsAction() action {
	const typed = " x, y ,,x"
	const content = `"content":"workers: 1","tags":[" x"," y ","","x"]`
	const metadata = "metadata:\n- {dataId: app.yaml, group: DEFAULT_GROUP, configTags: '" + typed + "'}\n"
	return action{
		name: "set tags with blanks and repetitions", given: givenAppFile("workers: 1"), stored: storedConfigs,
		meanwhile: colleaguePublishes, want: []string{`"tags":["x","y"]`},
		doors: []door{
			{route: "PUT /config?" + appFile, body: `{` + content + `}`, inputs: rolloutSamples()},
			{route: "POST /changes?namespace={ns}", body: `{"changes":[{` + appFileField + `,` + content + `}]}`, inputs: changesSamples(nil)},
			{route: "POST /nacos/v1/cs/configs", body: appFileV1 + "&content=workers: 1&config_tags=" + typed},
			{route: "POST /nacos/v3/admin/cs/config", body: appFileV3 + "&content=workers: 1&configTags=" + typed},
			{command: words("put app.yaml -n {ns} --content", "workers: 1", "--tag", typed), inputs: putSamples()},
			applyDoor(map[string]string{"app.yaml": "workers: 1", ".metadata.yml": metadata}),
			{
				page: "/console/config/edit?" + appFilePage,
				steps: []step{
					{form: "/console/config/review", set: map[string]string{"tags": typed}},
					{form: "/console/config/publish"},
				},
				inputs: reviewSamples(sampleSet{"content": {value: "workers: 3"}}),
			},
			{
				page:   "/console/configs/tag?" + appFileRow,
				steps:  []step{{form: "/console/configs/tag", set: map[string]string{"add": typed}}, {form: "/console/configs/tag"}},
				inputs: reviewSamples(sampleSet{"add": {value: "z"}, "remove": {value: "x"}}),
			},
		},
	}
}

func editContentAction() action {
	return action{
		name: "edit a content", given: givenAppFile("workers: 1"), stored: storedConfigs, meanwhile: colleaguePublishes,
		want: []string{`"content":"workers: 2"`},
		doors: []door{
			editDoor("app.yaml", "workers: 2"),
			applyDoor(map[string]string{"app.yaml": "workers: 2"}),
			{
				page: "/console/configs/replace?search=workers&" + appFileRow,
				steps: []step{
					{form: "/console/configs/replace", set: map[string]string{"find": "1", "with": "2"}},
					{form: "/console/configs/replace"},
				},
				inputs: reviewSamples(sampleSet{"find": {value: "s: 1"}, "with": {value: "3"}}),
			},
		},
	}
}

func pruneAction() action {
	prune := applyDoor(map[string]string{"kept.yaml": "a: 1"}, "--prune")
	prune.inputs["name"] = sample{value: "git"}
	return action{
		name: "prune a file", stored: storedConfigs, meanwhile: colleaguePublishes, doors: []door{prune},
		given: func(w *world) {
			givenMarkedAppFile(w)
			w.call("PUT /config?namespace={ns}&dataId=kept.yaml", `{"content":"a: 1","tags":["apply"]}`)
			w.publish(operator, "by-hand.yaml", "b: 1")
		},
		want: []string{`"content":"a: 1"`, `"content":"b: 1"`}, gone: []string{`"content":"workers: 1"`},
	}
}

// importedFiles are an export of app.yaml from a namespace that nacre apply --prune manages.
func importedFiles() map[string]string {
	return map[string]string{
		"DEFAULT_GROUP/app.yaml": "workers: 2",
		".metadata.yml":          "metadata:\n- {dataId: app.yaml, group: DEFAULT_GROUP, configTags: 'web, apply'}\n",
	}
}

func zipOfFiles(files map[string]string) string {
	var out strings.Builder // writing to it never fails
	archive := zip.NewWriter(&out)
	for name, content := range files {
		file, _ := archive.Create(name)
		_, _ = file.Write([]byte(content))
	}
	_ = archive.Close()
	return out.String()
}

func importSamples() sampleSet {
	return sampleSet{
		"allowMissingKeys": {noEffect: "no file is encrypted"},
		"added":            changesSamples(nil)["added"],
		"repeats":          {noEffect: "it only tells promotions that the import isn't the first"},
		"archive":          {noEffect: "it only tells promotions which files the import lacks"},
		"createNamespace":  {noEffect: "the namespace exists"},
		"strict":           {noEffect: "no file is skipped"},
		"verbose":          {noEffect: "it lists all files"},
		"dialect":          {noEffect: "it is for SQL dumps, and warns otherwise; the row of a dump plays it"},
		"rootGroup":        {noEffect: "no file is outside a group's folder"},
	}
}

// importDoors import importedFiles. `ticked` are the fields that the user sets in the console's review.
func importDoors(policy string, ticked map[string]string) []door {
	inFolder := map[string]string{}
	for name, content := range importedFiles() {
		inFolder["folder/"+name] = content
	}
	return []door{
		{
			route: "POST /imports?namespace={ns}&policy=" + policy,
			body:  `{"configs":[{` + appFileField + `,"content":"workers: 2","tags":["web"," apply"]}]}`,
		},
		{command: words("import {dir}/folder -n {ns} --yes --policy " + policy), files: inFolder, asks: policy == "overwrite"},
		{
			page: "/console/transfer?ns={ns}",
			steps: []step{
				{form: "/console/transfer/import", upload: map[string][2]string{"file": {"export.zip", zipOfFiles(importedFiles())}}},
				{form: "/console/transfer/confirm", set: ticked},
			},
			inputs: reviewSamples(nil),
		},
	}
}

func importNewAction() action {
	samples := importSamples()
	samples["keep"] = sample{noEffect: "it keeps the attributes of an existing file"}
	samples["ifMd5"] = sample{noEffect: "it guards only an existing content, so that a file that was deleted since the plan is imported"}
	return action{
		name: "import a new file", stored: storedConfigs, meanwhile: colleaguePublishes, inputs: samples, doors: importDoors("abort", nil),
		want: []string{`"content":"workers: 2"`, `"tags":["web"]`, `"type":"yaml"`},
	}
}

func importOverwriteAction() action {
	return action{
		name: "import over a file", given: givenAppFile("workers: 1"), stored: storedConfigs, meanwhile: colleaguePublishes,
		inputs: importSamples(), doors: importDoors("overwrite", map[string]string{"take": "*"}),
		want: []string{`"content":"workers: 2"`, `"tags":["web"]`},
	}
}

func importDumpAction() action {
	// MySQL reads a line break here, and PostgreSQL a backslash.
	const dump = `INSERT INTO config_info (tenant_id, group_id, data_id, content) VALUES ('', 'DEFAULT_GROUP', 'app.yaml', 'path: C:\new');`
	samples := importSamples()
	samples["policy"] = sample{noEffect: "no file exists"}
	samples["rootGroup"] = sample{value: "OTHER"}
	return action{
		name: "import an SQL dump", stored: storedConfigs, meanwhile: colleaguePublishes, inputs: samples,
		want: []string{`"content":"path: C:\\new"`},
		doors: []door{
			{command: words("import {dir}/nacos.sql -n {ns} --dialect postgres"), files: map[string]string{"nacos.sql": dump}},
			{
				page: "/console/transfer?ns={ns}",
				steps: []step{
					{form: "/console/transfer/import", upload: map[string][2]string{"file": {"nacos.sql", dump}}},
					{form: "/console/transfer/dialect", press: "dialect=postgres"},
					{form: "/console/transfer/dump", press: "here=public"},
					{form: "/console/transfer/confirm"},
				},
				inputs: reviewSamples(nil),
			},
		},
	}
}

// unmarkedCopy is how a copy of the file of givenMarkedAppFile ends in what is stored.
const unmarkedCopy = `"tags":["web"],"type":"yaml"}`

func copyAction() action {
	const nameField = "name dataId=app.yaml&group=DEFAULT_GROUP&ns={ns}"
	return action{
		name: "copy a file", given: givenMarkedAppFile, stored: storedConfigs, meanwhile: colleaguePublishes,
		want: []string{`"dataId":"app-copy.yaml"`, unmarkedCopy},
		doors: []door{{
			page:   "/console/configs/clone?" + appFileRow,
			steps:  []step{{form: "/console/configs/clone"}, {form: "/console/configs/clone"}},
			inputs: reviewSamples(sampleSet{nameField: {value: "other.yaml"}}),
		}},
	}
}

func cloneThroughNacosAction() action {
	asJSON := map[string]string{"Content-Type": "application/json"}
	return action{
		name: "clone a file through the APIs of Nacos", given: givenMarkedAppFile, stored: storedConfigs,
		want: []string{`"dataId":"copy.yaml"`, unmarkedCopy},
		doors: []door{
			{route: "POST /nacos/v1/cs/configs?clone=true&tenant={ns}", header: asJSON, body: `[{"cfgId":{id},"dataId":"copy.yaml"}]`},
			{route: "POST /nacos/v3/admin/cs/config/clone?namespaceId={ns}", header: asJSON, body: `[{"configId":{id},"targetDataId":"copy.yaml"}]`},
		},
	}
}

// givenBackupFile writes {dir}/backup.gz with "workers: 1" in app.yaml, and other.yaml. Then it changes app.yaml.
func givenBackupFile(w *world) {
	givenAppFile("workers: 1")(w)
	w.publish(operator, "other.yaml", "a: 1")
	if answer := (commandDoor{door: &door{command: words("backup {dir}/backup.gz")}}).open(w)(); answer.failed {
		w.t.Fatalf("nacre backup: want a file, got %s", answer.text)
	}
	w.publish(operator, "app.yaml", "workers: 2")
}

func restoreCommandAction() action {
	return action{
		name: "restore a namespace from a file", given: givenBackupFile, stored: storedConfigs, meanwhile: colleaguePublishes,
		want: []string{`"content":"workers: 1"`}, gone: []string{`"content":"workers: 2"`},
		inputs: sampleSet{
			"verbose": {noEffect: "it lists all rows"}, "allowEmpty": {noEffect: "the backup has data"},
			"keepWaiting": {noEffect: "the server doesn't wait for a restore"},
			"policies":    {noEffect: "no policy differs; see TestPoliciesHold"},
			"accounts":    {},
		},
		doors: []door{{command: words("restore {dir}/backup.gz -n {ns} --yes"), asks: true}},
	}
}

func importEverythingAction() action {
	samples := importSamples()
	samples["namespace"] = sample{value: "{ns}", narrows: true}
	samples["rootGroup"] = sample{value: "OTHER"}
	samples["createNamespace"] = sample{}
	samples["operator"] = sample{value: "alice"}
	samples["dialect"] = sample{noEffect: "the archive is no SQL dump"}
	return action{
		name: "import everything", given: givenBackupFile, stored: storedConfigs, inputs: samples,
		meanwhile: func(w *world) { w.publish(colleague, "other.yaml", "a: 99") },
		want:      []string{`"content":"workers: 1"`}, gone: []string{`"content":"workers: 2"`},
		doors: []door{{command: words("import --everything {dir}/backup.gz --policy overwrite --yes"), asks: true}},
	}
}
