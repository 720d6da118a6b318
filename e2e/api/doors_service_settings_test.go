package api

import "net/url"

func serviceActions() []action {
	return []action{
		createServiceAction(), setThresholdAction(), deleteServiceAction(), setHealthCheckAction(), addClusterAction(),
		addInstanceAction(), removeInstanceAction(), undoRemovalAction(), markUnhealthyAction(),
	}
}

const (
	shopSettingsPage = "/console/service/settings" + shopQuery
	shopClusterPage  = "/console/service/cluster" + shopQuery
	// shopCluster sets the health check of the default cluster through Nacos' API. Append the checker.
	shopCluster = shopNacos + "&clusterName=DEFAULT&checkPort=80&useInstancePort4Check=true&healthChecker="
)

// givenPersistentShop creates the service without health checks, and registers persistent instances at the addresses.
func givenPersistentShop(addresses ...string) func(*world) {
	return func(w *world) {
		givenAddresses(w)
		w.call("POST /nacos/v2/ns/service?ephemeral=false&"+shopNacos, "")
		w.call("PUT /nacos/v1/ns/cluster?"+shopCluster+url.QueryEscape(`{"type":"NONE"}`), "")
		for _, ip := range addresses {
			w.call("POST /nacos/v1/ns/instance?ephemeral=false&port=80&ip="+ip+"&"+shopNacos, "")
		}
	}
}

func colleagueSetsOwner(w *world) {
	w.callAs(colleague, "PUT /nacos/v2/ns/service?"+shopNacos+"&metadata="+url.QueryEscape(`{"owner":"theirs"}`), "")
}

func serviceSamples() sampleSet {
	return sampleSet{
		"threshold": {value: "0.25"}, "metadata": {value: `{"zone":"b"}`}, "expression": {value: "CONSUMER.label.a = PROVIDER.label.a"},
	}
}

// clusterSamples returns samples for the fields of a cluster, whose names start with a prefix.
func clusterSamples(prefix string) sampleSet {
	samples := sampleSet{}
	for name, value := range map[string]string{
		"port": "81", "path": "/up", "headers": "a:b", "expected": "202", "metadata": `{"zone":"b"}`,
		"user": "probe", "password": "secret", "command": "SELECT 2",
	} {
		samples[prefix+name] = sample{value: value}
	}
	return samples
}

// defaultCluster is the prefix of the default cluster's fields in the settings of a service.
const defaultCluster = "cluster.DEFAULT."

func settingsSamples() sampleSet { return merged(serviceSamples(), clusterSamples(defaultCluster)) }

func createServiceAction() action {
	form := step{form: "/console/services/new", set: map[string]string{"name": "shop", "threshold": "0.5"}}
	return action{
		name: "create a service", given: givenAddresses, stored: storedShop, want: []string{"threshold=0.5"}, inputs: serviceSamples(),
		repeatFails: "the service exists already",
		meanwhile:   func(w *world) { w.callAs(colleague, "POST /nacos/v2/ns/service?ephemeral=true&"+shopNacos, "") },
		doors: []door{
			{page: "/console/services/new?ns={ns}", steps: []step{form}},
			{route: "POST /nacos/v2/ns/service?ephemeral=true&protectThreshold=0.5&" + shopNacos},
			{route: "POST /nacos/v3/admin/ns/service?ephemeral=true&protectThreshold=0.5&" + shopNacos},
		},
	}
}

func setThresholdAction() action {
	return action{
		name: "set a protection threshold", given: givenPersistentShop(), stored: storedShop, inputs: settingsSamples(),
		want: []string{"threshold=0.5"}, meanwhile: colleagueSetsOwner, survives: "{owner theirs}",
		doors: []door{
			{page: shopSettingsPage, steps: []step{{form: "/console/service/settings", set: map[string]string{"threshold": "0.5"}}}},
			{route: "PUT /nacos/v1/ns/service?protectThreshold=0.5&" + shopNacos},
			{route: "PUT /nacos/v2/ns/service?protectThreshold=0.5&" + shopNacos},
			{route: "PUT /nacos/v3/admin/ns/service?protectThreshold=0.5&" + shopNacos},
		},
	}
}

func deleteServiceAction() action {
	return action{
		name: "delete a service", given: givenPersistentShop(), stored: storedShop, gone: []string{"service", "cluster"},
		meanwhile: colleagueSetsOwner, repeatFails: "the service is not found",
		doors: []door{
			{page: shopPage, steps: []step{{form: "/console/service/delete"}}},
			{route: "DELETE /nacos/v1/ns/service?" + shopNacos},
			{route: "DELETE /nacos/v2/ns/service?" + shopNacos},
			{route: "DELETE /nacos/v3/admin/ns/service?" + shopNacos},
		},
	}
}

func setHealthCheckAction() action {
	form := step{
		form: "/console/service/settings",
		set:  map[string]string{defaultCluster + "checker": "HTTP", defaultCluster + "path": "/health", defaultCluster + "expected": "204"},
	}
	checker := url.QueryEscape(`{"type":"HTTP","path":"/health","expectedResponseCode":204}`)
	return action{
		name: "set a health check", given: givenPersistentShop(), stored: storedShop, want: []string{"Type:HTTP Path:/health"},
		meanwhile: func(w *world) {
			metadata := "&metadata=" + url.QueryEscape(`{"by":"colleague"}`)
			w.callAs(colleague, "PUT /nacos/v1/ns/cluster?"+shopCluster+url.QueryEscape(`{"type":"NONE"}`)+metadata, "")
		},
		survives: "{by colleague}",
		inputs:   settingsSamples(),
		doors: []door{
			{page: shopSettingsPage, steps: []step{form}},
			{route: "PUT /nacos/v1/ns/cluster?" + shopCluster + checker},
			{route: "PUT /nacos/v3/admin/ns/cluster?" + shopCluster + checker},
		},
	}
}

func addClusterAction() action {
	form := step{form: "/console/service/cluster", set: map[string]string{"cluster": "EAST", "checker": "HTTP"}}
	return action{
		name: "add a cluster", given: givenPersistentShop(), stored: storedShop, want: []string{"cluster EAST"}, inputs: clusterSamples(""),
		meanwhile: colleagueSetsOwner, survives: "{owner theirs}",
		doors: []door{{page: shopClusterPage, steps: []step{form}}},
	}
}

func addInstanceAction() action {
	form := step{form: "/console/service/add", set: map[string]string{"ip": "{ip}", "port": "80"}}
	return action{
		name: "add a persistent instance", given: givenPersistentShop(), stored: storedShop, inputs: instanceSamples(nil),
		want: []string{"instance {ip}:80 enabled=true healthy=true"}, unguarded: "the form shows no state, and registers as Nacos' APIs do",
		doors: []door{
			{page: "/console/service/add" + shopQuery, steps: []step{form}},
			{route: "POST /nacos/v1/ns/instance?ephemeral=false&" + shopInstanceNacos},
			{route: "POST /nacos/v2/ns/instance?ephemeral=false&" + shopInstanceNacos},
			{route: "POST /nacos/v3/admin/ns/instance?ephemeral=false&" + shopInstanceNacos},
		},
	}
}

func removeInstanceAction() action {
	return action{
		name: "remove a persistent instance", given: givenPersistentShop("{ip}", "{other}"), stored: storedShop,
		gone: []string{"instance {ip}"},
		// The dialog has said that the other instance keeps serving.
		meanwhile: func(w *world) { w.callAs(colleague, "POST /naming/host?ip={other}", "") },
		doors: []door{
			{page: shopInstancePage, steps: []step{{form: "/console/instance/remove"}}},
			{route: "DELETE /nacos/v1/ns/instance?ephemeral=false&" + shopInstanceNacos},
			{route: "DELETE /nacos/v2/ns/instance?ephemeral=false&" + shopInstanceNacos},
			{route: "DELETE /nacos/v3/admin/ns/instance?ephemeral=false&" + shopInstanceNacos},
		},
	}
}

func undoRemovalAction() action {
	return action{
		name: "undo the removal of an instance", stored: storedShop, want: []string{"instance {ip}:80"},
		given: func(w *world) {
			givenPersistentShop("{ip}", "{other}")(w)
			submitWithoutLooking(w, shopInstancePage, step{form: "/console/instance/remove"})
		},
		meanwhile: func(w *world) {
			w.callAs(colleague, "POST /nacos/v1/ns/instance?ephemeral=false&weight=9&"+shopInstanceNacos, "")
		},
		doors: []door{{page: shopPage, steps: []step{{form: "/console/instance/undo"}}}},
	}
}

func markUnhealthyAction() action {
	return action{
		name: "mark an instance unhealthy", given: givenPersistentShop("{ip}"), stored: storedShop, want: []string{"healthy=false"},
		unguarded: namesGoal,
		doors: []door{
			instanceButton("unhealthy"),
			{route: "PUT /nacos/v1/ns/health/instance?healthy=false&" + shopInstanceNacos},
			{route: "PUT /nacos/v2/ns/health/instance?healthy=false&" + shopInstanceNacos},
		},
	}
}
