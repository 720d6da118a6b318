package api

import (
	"fmt"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
)

// The bridge of a world has the ID {ns}. Its address is only recorded, and never contacted.
const bridgeAddress = "http://{ns}.example.com:8848"

func givenBridge(w *world) {
	w.call("PUT /bridges?id={ns}", `{"addresses":["`+bridgeAddress+`/nacos"]}`)
}

func storedBridge(w *world) (text string) {
	for _, b := range w.get("/bridges").list("bridges") {
		if b.at("id") == w.ns {
			text = b.line()
		}
	}
	return text + w.get("/bridges/rows?id={ns}&kinds=config,permission,uncopied").line()
}

func saveBridgeAction() action {
	return action{
		name: "record a bridge", stored: storedBridge, want: []string{bridgeAddress},
		inputs: sampleSet{
			"targets": {value: "http://nacre.example.com"}, "members": {value: "nacos-0:8848"},
			"samples": {value: `[{"namespace":"{ns}","group":"g","dataId":"a","identity":"1@1"}]`},
		},
		doors: []door{{route: "PUT /bridges?id={ns}", body: `{"addresses":["` + bridgeAddress + `/nacos"]}`}},
	}
}

func forgetBridgeAction() action {
	return action{
		name: "forget a bridge", given: givenBridge, stored: storedBridge, gone: []string{bridgeAddress},
		repeatFails: "a forgotten bridge is not found",
		doors:       []door{{route: "DELETE /bridges?id={ns}"}, {command: words("migrate forget " + bridgeAddress)}},
	}
}

func reportBridgeAction() action {
	return action{
		name: "report the state of a bridge", given: givenBridge, stored: storedBridge, want: []string{`"onNacos":12`},
		inputs: sampleSet{
			"error": {value: "no answer"}, "uncopied": {value: "3"},
			"workedMs": {noEffect: "the server sets it, and a bridge sends it with each report"},
		},
		doors: []door{{route: "PUT /bridges/run?id={ns}", body: `{"onNacos":12}`}},
	}
}

func saveCopiesAction() action {
	return action{
		name: "record what a bridge has copied", given: givenBridge, stored: storedBridge, want: []string{`"base":"copied"`},
		inputs: sampleSet{"part": {value: "beta"}},
		doors: []door{{
			route: "PUT /bridges/copies?id={ns}",
			body:  `{"copies":[{"key":{"kind":"config","namespace":"{ns}","group":"g","name":"a"},"base":"copied"}]}`,
		}},
	}
}

func followRowsAction() action {
	const row = `{"key":{"kind":"service","namespace":"{ns}","group":"DEFAULT_GROUP","name":"%s"},` +
		`"row":{"Key":{"Namespace":"{ns}","Group":"DEFAULT_GROUP","Name":"%[1]s"},"ProtectThreshold":0.5}}`
	return action{
		name: "apply the rows of a bridge", want: []string{"edited 0.25", "new 0.5"},
		given: func(w *world) {
			givenBridge(w)
			w.call("POST /nacos/v1/ns/service", "namespaceId={ns}&serviceName=edited&protectThreshold=0.25")
		},
		stored: func(w *world) (text string) {
			for _, name := range []string{"edited", "new"} {
				text += fmt.Sprintln(name, w.get("/naming/service?namespace={ns}&service="+name).at("protectThreshold"))
			}
			return text
		},
		inputs: sampleSet{"part": {noEffect: "it names a canary, address, cluster or action, and the row of a service has none"}},
		doors: []door{
			{route: "POST /bridges/rows?id={ns}", body: `{"rows":[` + fmt.Sprintf(row, "new") + "," + fmt.Sprintf(row, "edited") + `]}`},
		},
	}
}

func storedProbe(w *world) string { return w.get("/namespaces/nacre-database-probe").line("name") }

func startProbeAction() action {
	return action{
		name: "start the probe of a bridge", given: func(w *world) { w.call("DELETE /bridges/probe", "") }, stored: storedProbe,
		want: []string{"Temporary"}, doors: []door{{route: "PUT /bridges/probe"}},
	}
}

func endProbeAction() action {
	return action{
		name: "end the probe of a bridge", given: func(w *world) { w.call("PUT /bridges/probe", "") }, stored: storedProbe,
		gone: []string{"Temporary"}, doors: []door{{route: "DELETE /bridges/probe"}},
	}
}

// migration has a second Nacre that stands in for Nacos, whose API it offers.
type migration struct{ nacos *site }

func (m *migration) start(t *testing.T) *servertest.Server {
	m.nacos = newSite(t, &action{})
	return start(t)
}

// callNacos is like world.call for the stand-in.
func (m *migration) callNacos(w *world, route, body string) answer {
	there := &world{site: m.nacos, t: w.t, vars: w.vars}
	return there.call(route, body)
}

// given gives app.yaml another content on each server, and ends the earlier worlds' bridges, which remember their flags.
func (m *migration) given(w *world) {
	for _, b := range w.get("/bridges").list("bridges") {
		w.call(fmt.Sprint("DELETE /bridges?id=", b.at("id")), "")
	}
	w.set("nacos", m.nacos.URL)
	w.publish(operator, "app.yaml", "from: nacre")
	m.callNacos(w, "POST /namespaces", `{"id":"{ns}","name":"{ns}"}`)
	m.callNacos(w, "PUT /config?"+appFile, `{"content":"from: nacos"}`)
}

func (m *migration) stored(w *world) string {
	here, there := w.get("/config?"+appFile), m.callNacos(w, "GET /config?"+appFile, "")
	return fmt.Sprintf("Nacre has %q and %d canaries, Nacos has %q", here.at("content"), len(here.list("grays")), there.at("content"))
}

func migrationSamples() sampleSet {
	return sampleSet{
		"source-user": {value: "{ns}"},
		"everything":  {partial: "the stand-in returns no password hashes, so the command copies the rest, and lists the users"},
		"verbose":     {noEffect: "it formats the answer"},
		"interval":    {noEffect: "it is the pause between runs, and --once makes only one"},
	}
}

func followNacosAction() action {
	m := &migration{}
	return action{
		name: "copy from Nacos", start: m.start, stored: m.stored, inputs: migrationSamples(),
		given: func(w *world) {
			m.given(w)
			m.callNacos(w, "PUT /config?"+appFile, `{"content":"for: some","gray":{"ips":"127.0.0.9"}}`)
		},
		want:  []string{`Nacre has "from: nacos" and 0 canaries, Nacos has "from: nacos"`},
		doors: []door{{command: words("migrate follow {nacos} --once --overwrite"), environ: []string{"NACOS_PASSWORD={password}"}}},
	}
}

func returnToNacosAction() action {
	m := &migration{}
	return action{
		name: "copy back to Nacos", start: m.start, given: m.given, stored: m.stored, inputs: migrationSamples(),
		want:  []string{`Nacre has "from: nacre" and 0 canaries, Nacos has "from: nacre"`},
		doors: []door{{command: words("migrate back {nacos} --overwrite"), environ: []string{"NACOS_PASSWORD={password}"}}},
	}
}
