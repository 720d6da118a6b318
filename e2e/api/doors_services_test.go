package api

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
)

// The service `shop` and its instance at {ip}, in the terms of each door.
const (
	shopInstance      = "namespace={ns}&service=shop&ip={ip}&port=80"
	shopNacos         = "namespaceId={ns}&groupName=DEFAULT_GROUP&serviceName=shop"
	shopInstanceNacos = shopNacos + "&ip={ip}&port=80"
	shopQuery         = "?ns={ns}&group=DEFAULT_GROUP&name=shop"
	shopPage          = "/console/service" + shopQuery
	shopInstancePage  = "/console/instance" + shopQuery + "&ip={ip}&port=80"
	shopRow           = "cluster=DEFAULT&ip={ip}&port=80&group=DEFAULT_GROUP&name=shop&ns={ns}"
	shopHostPage      = "/console/services/host?ip={ip}"

	instancesForm = "/console/service/instances"
	hostForm      = "/console/services/host"
)

func serviceWrites() area {
	return area{
		actions: append(instanceActions(), serviceActions()...),
		notPlayed: map[string]string{
			"DELETE /naming/hold":             "a hold begins only after heartbeats have timed out, and ending it stores nothing",
			"form /console/services/end-hold": "a hold begins only after heartbeats have timed out, and ending it stores nothing",
		},
	}
}

func instanceActions() []action {
	return []action{
		takeOfflineAction(), keepOfflineAction(), takeLastOfflineAction(), zeroLastWeightAction(), setWeightAction(), setMetadataAction(),
		resetLastAction(),
		resetOverrideAction(), bringOnlineAction(), onlineAfterDrainAction(), forceOnlineAction(), drainAction(), stopDrainAction(),
		undoInstanceAction("undo taking an instance offline", "do=offline", nil),
		undoInstanceAction("undo a finished drain", "do=drain", map[string]string{"over": "0", "wait": "0"}),
		drainHostAction(), hostOfflineAction(), forceHostAction(), hostOnlineAction(),
		refusedHostAction("drain a host beside a draining instance", "POST /naming/drain?over=1h&", ""),
		refusedHostAction("drain a host beside an instance without weight", "PATCH /naming/override?", `{"weight":0}`),
	}
}

func (w *world) shop() naming.Key {
	return naming.Key{Namespace: w.ns, Group: "DEFAULT_GROUP", Name: "shop"}
}

// givenAddresses sets {ip} and {other} to addresses that no other world of the site uses.
func givenAddresses(w *world) {
	w.set("ip", fmt.Sprintf("127.1.%d.1", w.worlds))
	w.set("other", fmt.Sprintf("127.1.%d.2", w.worlds))
}

// registerShop registers an instance as a gRPC client does, so that it doesn't expire.
func (w *world) registerShop(address string, enabled bool) {
	ip := w.expand(address)
	client := w.Naming().Open(naming.Client{ID: fmt.Sprint(ip, enabled), IP: ip}, nil)
	if err := client.Register(w.shop(), naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: enabled}); err != nil {
		w.t.Fatal(err)
	}
}

// givenShop registers two instances, and sends requests of the form "METHOD PATH [BODY]".
func givenShop(requests ...string) func(*world) {
	return func(w *world) {
		givenAddresses(w)
		w.registerShop("{ip}", true)
		w.registerShop("{other}", true)
		for _, request := range requests {
			method, rest, _ := strings.Cut(request, " ")
			path, body, _ := strings.Cut(rest, " ")
			w.call(method+" "+path, body)
		}
	}
}

// Requests for givenShop.
const (
	shopOffline      = "PATCH /naming/override?" + shopInstance + ` {"enabled":false}`
	shopDraining     = "POST /naming/drain?over=1h&" + shopInstance
	otherDraining    = "POST /naming/drain?over=1h&namespace={ns}&service=shop&ip={other}&port=80"
	shopIsProduction = `PUT /namespaces/{ns} {"name":"{ns}","production":true}`
)

// storedShop describes the settings, clusters, instances and overrides of the service.
func storedShop(w *world) string {
	var out strings.Builder
	state := w.Naming().State()
	if d := state.Service(w.shop()); d != nil {
		labels, _ := d.Selector.Labels() // it was checked when it was stored
		fmt.Fprintf(&out, "service ephemeral=%t threshold=%v metadata=%v labels=%v\n", d.Ephemeral, d.ProtectThreshold, d.Metadata, labels)
	}
	for _, c := range state.Clusters(w.shop()) {
		fmt.Fprintf(&out, "cluster %s port=%d own=%t %+v metadata=%v\n", c.Name, c.CheckPort, c.UseInstancePort, c.Checker, c.Metadata)
	}
	for _, i := range w.Naming().Instances(w.shop(), "") {
		own := w.Naming().Queries.Diagnose(w.shop(), i.Of()).Registered
		fmt.Fprintf(&out, "instance %s enabled=%t healthy=%t", i.Of(), i.Enabled, i.Healthy)
		fmt.Fprintf(&out, " weight=%v metadata=%v\n", own.Weight, own.Metadata)
	}
	for _, o := range state.Overrides(w.shop()) {
		fmt.Fprintf(&out, "override %s: %s metadata=%v temporary=%t", o.Of, o, o.Metadata, o.Brief)
		fmt.Fprintf(&out, " withHost=%t alsoHost=%t%s\n", o.HostDrain, o.HostAlsoDrained, restartOf(w, o))
	}
	return strings.NewReplacer(w.vars["ip"], "{ip}", w.vars["other"], "{other}").Replace(out.String())
}

// restartOf says whether a drain has other times than when it was first seen.
func restartOf(w *world, o *naming.Override) string {
	name, times := "drain of "+o.Of.String(), fmt.Sprint(o.Drain)
	if o.Drain == (naming.Drain{}) {
		return ""
	}
	if w.vars[name] == "" {
		w.set(name, times)
	}
	if w.vars[name] != times {
		return " restarted"
	}
	return ""
}

func colleagueDrainsHost(w *world) {
	w.callAs(colleague, "POST /naming/host?ip={ip}&over=0s&wait=0s&force=true", "")
}

func colleagueSetsMetadata(w *world) {
	w.callAs(colleague, "PATCH /naming/override?"+shopInstance, `{"metadata":{"by":"colleague"}}`)
}

func instanceSamples(more sampleSet) sampleSet {
	list := sampleSet{
		"cluster": {value: "EAST"}, "weight": {value: "7"}, "metadata": {value: `{"zone":"b"}`}, "over": {value: "7"}, "wait": {value: "7"},
		"replaceMetadata": {noEffect: "the override has no metadata; the row that sets a weight plays it"},
		"dropKeys":        {noEffect: "the override has no metadata; the row that sets a weight plays it"},
		"force":           {noEffect: "another instance serves; the rows of the last instance play it"},
	}
	for name, s := range more {
		list[name] = s
	}
	return list
}

func rampSamples() sampleSet { return sampleSet{"over": {value: "7s"}, "wait": {value: "7s"}} }

// awaitsGracePeriod is the sample of --drain for instances that are online.
func awaitsGracePeriod() sampleSet {
	return sampleSet{"drain": {noEffect: "it would wait 10 seconds; the row that keeps an instance offline plays it"}}
}

const (
	namesGoal        = "the button names its goal, and discards nothing that a colleague has set"
	listIsLive       = "the list refreshes itself, and its buttons name their goal"
	temporaryInNacos = "overrides from Nacos' APIs end with their instance, as in Nacos"
)

// listButton is the button in the first row on the application's page.
func listButton(do string) door {
	if do == "online" {
		return door{page: shopPage, steps: []step{{form: "/console/instance/reset", with: "do=" + do}}}
	}
	return door{page: shopPage, steps: []step{{form: instancesForm, with: "do=" + do}}, unguarded: listIsLive}
}

// selectionButton ticks the instance on the application's page, and presses a button below the list.
func selectionButton(do string) door {
	ticked := step{form: instancesForm, set: map[string]string{"row": shopRow}, press: "do=" + do}
	return door{page: shopPage, steps: []step{ticked}, unguarded: listIsLive}
}

func instanceButton(do string) door {
	path := instancesForm
	if do == "online" || do == "clear" || do == "undrain" {
		path = "/console/instance/reset"
	}
	return door{page: shopInstancePage, steps: []step{{form: path, with: "do=" + do}}}
}

func overrideForm(field, value string) door {
	form := step{form: "/console/instance", with: "edit=" + field, set: map[string]string{field: value}}
	return door{page: shopInstancePage + "&edit=" + field, steps: []step{form}}
}

func takeOfflineAction() action {
	return action{
		name: "take an instance offline", given: givenShop(), stored: storedShop, inputs: instanceSamples(nil),
		want: []string{"{ip}:80 enabled=false", "{other}:80 enabled=true"}, meanwhile: colleagueSetsMetadata, survives: "{by colleague}",
		doors: []door{
			{route: "PATCH /naming/override?" + shopInstance, body: `{"enabled":false}`},
			{command: words("instance offline shop {ip}:80 -n {ns} --caller-cache 0s"), inputs: awaitsGracePeriod()},
			listButton("offline"), selectionButton("offline"), instanceButton("offline"), overrideForm("enabled", "false"),
			{route: "PUT /nacos/v1/ns/instance?enabled=false&" + shopInstanceNacos, differs: temporaryInNacos},
			{route: "PUT /nacos/v2/ns/instance?enabled=false&" + shopInstanceNacos, differs: temporaryInNacos},
			{route: "PUT /nacos/v3/admin/ns/instance?enabled=false&" + shopInstanceNacos, differs: temporaryInNacos},
		},
	}
}

// keepOfflineAction drains an instance that gets no calls, so its drain is complete at once.
func keepOfflineAction() action {
	return action{
		name: "keep an instance offline that has registered so", stored: storedShop,
		inputs: instanceSamples(sampleSet{"drain": {value: "1h"}}),
		given: func(w *world) {
			givenShop()(w)
			w.registerShop("{ip}", false)
		},
		want: []string{"override {ip}:80"},
		doors: []door{
			{command: words("instance offline shop {ip}:80 -n {ns} --caller-cache 0s")},
			{command: words("instance offline shop {ip}:80 -n {ns} --drain 1h --caller-cache 0s"), differs: "it stores a finished drain"},
			{
				command: words("host offline {ip} --drain 1h --caller-cache 0s"), differs: "it stores a finished drain of the host",
				inputs: sampleSet{"force": {noEffect: "another host serves"}},
			},
		},
	}
}

func takeLastOfflineAction() action {
	confirmed := instanceButton("offline")
	confirmed.steps = append(confirmed.steps, step{form: instancesForm, with: "sure=1"})
	return action{
		name: "take the last serving instance offline", given: givenShop(shopIsProduction, otherDraining), stored: storedShop,
		want: []string{"{ip}:80 enabled=false"}, meanwhile: colleagueSetsMetadata, inputs: instanceSamples(nil),
		doors: []door{
			{route: "PATCH /naming/override?force=true&" + shopInstance, body: `{"enabled":false}`},
			{command: words("instance offline shop {ip}:80 -n {ns} --force --caller-cache 0s"), inputs: awaitsGracePeriod()},
			confirmed,
			{route: "PUT /nacos/v1/ns/instance?enabled=false&" + shopInstanceNacos, differs: temporaryInNacos},
		},
	}
}

func zeroLastWeightAction() action {
	return action{
		name: "edit the last serving instance out of service", given: givenShop(shopIsProduction, otherDraining), stored: storedShop,
		refused: true,
		doors: []door{
			overrideForm("weight", "0"), overrideForm("enabled", "false"),
			{route: "PATCH /naming/override?" + shopInstance, body: `{"weight":0}`},
			{route: "PATCH /naming/override?" + shopInstance, body: `{"enabled":false}`},
			{route: "POST /naming/drain?" + shopInstance},
			{command: words("instance offline shop {ip}:80 -n {ns}")},
			{command: words("instance offline shop {ip} -n {ns} --drain 1s")},
		},
	}
}

// resetLastAction removes the override that keeps the last serving instance online.
func resetLastAction() action {
	return action{
		name: "reset the last serving instance to offline", stored: storedShop, refused: true,
		given: func(w *world) {
			givenShop(shopIsProduction, otherDraining)(w)
			w.registerShop("{ip}", false)
			w.call("PATCH /naming/override?"+shopInstance, `{"enabled":true}`)
		},
		doors: []door{{route: "DELETE /naming/override?" + shopInstance}},
	}
}

func setWeightAction() action {
	return action{
		name: "set a weight", given: givenShop("PATCH /naming/override?" + shopInstance + ` {"metadata":{"zone":"a"}}`), stored: storedShop,
		want: []string{"weight 5", "{zone a}"}, meanwhile: colleagueDrainsHost, survives: "withHost=true",
		inputs: instanceSamples(sampleSet{"enabled": {value: "false"}, "replaceMetadata": {}, "dropKeys": {value: "zone"}}),
		doors: []door{
			{route: "PATCH /naming/override?" + shopInstance, body: `{"weight":5}`},
			overrideForm("weight", "5"),
			{route: "PUT /nacos/v1/ns/instance?weight=5&" + shopInstanceNacos},
			{route: "PATCH /nacos/v1/ns/instance?weight=5&" + shopInstanceNacos},
		},
	}
}

func setMetadataAction() action {
	return action{
		name: "set metadata", given: givenShop(), stored: storedShop, want: []string{"{zone b}"},
		meanwhile: colleagueDrainsHost, survives: "withHost=true",
		doors: []door{overrideForm("metadata", `{"zone":"b"}`)},
	}
}

func resetOverrideAction() action {
	return action{
		name: "reset an override", given: givenShop(shopOffline), stored: storedShop, inputs: instanceSamples(nil),
		gone: []string{"override"}, meanwhile: colleagueDrainsHost,
		doors: []door{{route: "DELETE /naming/override?" + shopInstance}, instanceButton("clear"), selectionButton("clear")},
	}
}

// onlineDoors are the doors that bring an instance online, whatever has taken it offline.
func onlineDoors() []door {
	form := overrideForm("enabled", "true")
	form.unguarded = "the form saves only the edited field; the row that sets a weight plays that"
	return []door{
		{route: "PATCH /naming/override?" + shopInstance, body: `{"enabled":true}`},
		{command: words("instance online shop {ip}:80 -n {ns}"), inputs: sampleSet{"drain": {value: "1s"}}},
		listButton("online"), selectionButton("online"), instanceButton("online"), form,
	}
}

func bringOnlineAction() action {
	return action{
		name: "bring an instance online", given: givenShop(shopOffline), stored: storedShop, inputs: instanceSamples(nil),
		want: []string{"{ip}:80 enabled=true"}, gone: []string{"override"}, meanwhile: colleagueDrainsHost,
		doors: append(onlineDoors(),
			door{route: "PUT /nacos/v1/ns/instance?enabled=true&" + shopInstanceNacos},
			door{route: "PUT /nacos/v2/ns/instance?enabled=true&" + shopInstanceNacos},
			door{route: "PUT /nacos/v3/admin/ns/instance?enabled=true&" + shopInstanceNacos},
		),
	}
}

func onlineAfterDrainAction() action {
	return action{
		name: "bring a drained instance online", given: givenShop("POST /naming/drain?over=0s&wait=0s&" + shopInstance), stored: storedShop,
		want: []string{"{ip}:80 enabled=true"}, gone: []string{"override"}, meanwhile: colleagueDrainsHost, inputs: instanceSamples(nil),
		doors: onlineDoors(),
	}
}

func forceOnlineAction() action {
	return action{
		name: "bring an instance online that has registered as offline", stored: storedShop, inputs: instanceSamples(nil),
		given: func(w *world) {
			givenShop()(w)
			w.registerShop("{ip}", false)
		},
		want: []string{"{ip}:80 enabled=true", "temporary=true"}, meanwhile: colleagueDrainsHost,
		doors: append(onlineDoors(), door{route: "PUT /nacos/v1/ns/instance?enabled=true&" + shopInstanceNacos}),
	}
}

func drainAction() action {
	return action{
		name: "drain an instance", given: givenShop(), stored: storedShop, inputs: instanceSamples(nil), unguarded: namesGoal,
		want: []string{"drained within 60 s, offline 10 s later"},
		doors: []door{
			{route: "POST /naming/drain?" + shopInstance, inputs: rampSamples()},
			instanceButton("drain"),
			{page: shopPage, steps: []step{{form: instancesForm + "/drain"}, {form: instancesForm, with: "do=drain"}}},
		},
	}
}

func stopDrainAction() action {
	return action{
		name: "stop a drain", given: givenShop(shopDraining), stored: storedShop, inputs: instanceSamples(nil),
		gone: []string{"override"}, meanwhile: colleagueDrainsHost,
		doors: []door{{route: "DELETE /naming/drain?" + shopInstance}, instanceButton("undrain")},
	}
}

// submitWithoutLooking submits a form, and leaves the message about it for the operator's next page.
func submitWithoutLooking(w *world, page string, s step) {
	b := w.signIn(operator)
	f := b.get(w.expand(page)).findForm(s.form, s.with, "", false)
	for name, value := range s.set {
		if err := f.enter(name, value); err != nil {
			w.t.Fatal(err)
		}
	}
	b.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	if shown := b.submit(f); shown.status != http.StatusSeeOther {
		w.t.Fatalf("form %s: want a redirect, got %s", s.form, shown)
	}
	console, _ := url.Parse(w.URL + "/console/") // signIn has parsed it
	w.sessions[operator] = b.client.Jar.Cookies(console)
}

func undoInstanceAction(name, button string, values map[string]string) action {
	return action{
		name: name, stored: storedShop, gone: []string{"override"}, meanwhile: colleagueDrainsHost,
		given: func(w *world) {
			givenShop()(w)
			submitWithoutLooking(w, shopInstancePage, step{form: instancesForm, with: button, set: values})
		},
		doors: []door{{page: shopPage, steps: []step{{form: "/console/instance/undo"}}}},
	}
}

func hostSamples() sampleSet {
	return sampleSet{"force": {noEffect: "another host serves; the row of the last instances plays it"}}
}

func drainHostAction() action {
	api := rampSamples()
	api["force"] = hostSamples()["force"]
	return action{
		name: "drain a host", given: givenShop(), stored: storedShop, inputs: instanceSamples(nil),
		want:      []string{"drained within 60 s, offline 10 s later", "withHost=true"},
		meanwhile: func(w *world) { w.callAs(colleague, "POST /naming/host?ip={other}", "") },
		doors: []door{
			{route: "POST /naming/host?ip={ip}", inputs: api},
			{page: shopHostPage, steps: []step{{form: hostForm, with: "do=drain"}}},
		},
	}
}

func hostOfflineAction() action {
	command := awaitsGracePeriod()
	command["force"] = hostSamples()["force"]
	return action{
		name: "take a host offline", given: givenShop(), stored: storedShop, want: []string{"{ip}:80 enabled=false", "withHost=true"},
		doors: []door{
			{route: "POST /naming/host?ip={ip}&over=0s&wait=0s", inputs: hostSamples()},
			{command: words("host offline {ip} --caller-cache 0s"), inputs: command},
		},
	}
}

func forceHostAction() action {
	forced := step{form: hostForm, with: "do=drain", set: map[string]string{"over": "0", "wait": "0", "force": "true"}}
	return action{
		name: "drain the last instances with their host", given: givenShop(otherDraining), stored: storedShop,
		want: []string{"{ip}:80 enabled=false"},
		// The page hasn't shown that this service would lose its only instance, too.
		meanwhile: func(w *world) {
			w.callAs(colleague, "POST /nacos/v1/ns/instance?namespaceId={ns}&serviceName=mail&ip={ip}&port=81", "")
			w.callAs(colleague, "PATCH /naming/override?namespace={ns}&service=shop&ip={other}&port=80", `{"weight":2}`)
		},
		doors: []door{
			{route: "POST /naming/host?ip={ip}&over=0s&wait=0s&force=true"},
			{command: words("host offline {ip} --force --caller-cache 0s"), inputs: awaitsGracePeriod()},
			{page: shopHostPage, steps: []step{forced}},
		},
	}
}

func refusedHostAction(name, route, body string) action {
	return action{
		name: name, given: givenShop(route + "namespace={ns}&service=shop&ip={other}&port=80 " + body), stored: storedShop, refused: true,
		doors: []door{
			{route: "POST /naming/host?ip={ip}"},
			{command: words("host offline {ip} --caller-cache 0s")},
			{page: shopHostPage, steps: []step{{form: hostForm, with: "do=drain"}}},
		},
	}
}

func hostOnlineAction() action {
	return action{
		name: "bring a host online", given: givenShop("POST /naming/host?ip={ip}&over=0s&wait=0s"), stored: storedShop,
		gone: []string{"withHost=true"}, meanwhile: colleagueSetsMetadata, survives: "{by colleague}",
		doors: []door{
			{route: "DELETE /naming/host?ip={ip}"},
			{command: words("host online {ip}"), inputs: sampleSet{"drain": {value: "1s"}}},
			{page: shopHostPage, steps: []step{{form: hostForm, with: "do=undrain"}}},
		},
	}
}
