package process

import (
	"slices"
	"testing"
)

func TestGroup(t *testing.T) {
	for name, tc := range map[string]struct {
		list []Connection
		want []string
	}{
		"joins the only named one":     {[]Connection{{"a", "shop", "", nil, ""}, {"a", "unknown", "orders", nil, ""}, {"b", "", "", nil, ""}}, []string{"shop", "shop", ""}},
		"takes the name of a service":  {[]Connection{{"a", "", "", nil, ""}, {"a", "", "orders", nil, ""}}, []string{"orders", "orders"}},
		"several named ones":           {[]Connection{{"a", "x", "", nil, ""}, {"a", "y", "", nil, ""}, {"a", "x", "", nil, ""}, {"a", "", "orders", nil, ""}, {"a", "", "", nil, ""}}, []string{"x", "y", "x", "orders", ""}},
		"several services at one host": {[]Connection{{"a", "", "x", nil, ""}, {"a", "", "y", nil, ""}, {"a", "", "", nil, ""}}, []string{"x", "y", ""}},
		"files name their service":     {[]Connection{{"a", "", "x", nil, ""}, {"a", "", "x-y", nil, ""}, {"a", "", "", []string{"x-y.yml"}, ""}, {"a", "", "", []string{"x-prod.yml"}, ""}}, []string{"x", "x-y", "x-y", "x"}},
		"beside a named one":           {[]Connection{{"a", "shop", "shop", nil, ""}, {"a", "", "y", nil, ""}, {"a", "", "", []string{"db.yml"}, ""}}, []string{"shop", "y", "y"}},
		"interfaces of Dubbo": {
			[]Connection{{"a", "", "x", nil, ""}, {"a", "", "providers:X::", nil, ""}, {"a", "", "", []string{"x.configurators", "X::.configurators"}, ""}, {"a", "", "", []string{"db.yml"}, ""}},
			[]string{"x", "x", "x", "x"},
		},
		"Dubbo without a service of its own": {
			[]Connection{{"a", "", "providers:X::", nil, ""}, {"a", "", "consumers:Y::", nil, ""}, {"a", "", "", []string{"x.configurators"}, ""}, {"a", "", "", nil, ""}},
			[]string{"x", "x", "x", "x"},
		},
		"only the registrations have names": {
			[]Connection{{"a", "x", "providers:X::", nil, ""}, {"a", "y", "providers:Y::", nil, ""}, {"a", "", "z", nil, ""}, {"a", "", "", []string{"x.configurators"}, ""}, {"a", "", "", []string{"y.yml"}, ""}},
			[]string{"x", "y", "z", "x", "y"},
		},
		"file of a named subscriber": {
			[]Connection{{"a", "x", "x", nil, ""}, {"a", "x", "", nil, ""}, {"a", "", "z", nil, ""}, {"a", "", "", []string{"x-common.yml"}, ""}},
			[]string{"x", "x", "z", "z"},
		},
		"interfaces of a neighbor": {
			[]Connection{{"a", "", "x", nil, ""}, {"a", "", "providers:Y::", nil, ""}, {"a", "", "", []string{"y.configurators"}, ""}},
			[]string{"x", "providers:Y::", ""},
		},
	} {
		var got []string
		for _, id := range Group(tc.list) {
			got = append(got, id.App)
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestGroupJoinsOnlyOneLanguage(t *testing.T) {
	const (
		java       = "Nacos-Java-Client:v2.5.1"
		python     = "Nacos-Python-Client:v1.0.0"
		nodeConfig = "nodejs-diamond-client/2.6.0"
		nodeNaming = "Nacos-Java-Client:v1.0.0"
	)
	listens := func(app, library, dataID string) Connection {
		return Connection{IP: "a", App: app, DataIDs: []string{dataID}, Language: LanguageOf(library)}
	}
	registers := func(library, service string) Connection {
		return Connection{IP: "a", Service: service, Language: LanguageOf(library)}
	}
	for name, tc := range map[string]struct {
		list []Connection
		want []string
	}{
		"beside a named application":     {[]Connection{listens("orders", java, "orders.yml"), listens("", python, "mailer.yml")}, []string{"orders", ""}},
		"with the neighbor's file":       {[]Connection{registers(java, "orders"), listens("", python, "orders.yml")}, []string{"orders", ""}},
		"Node.js registers as Java":      {[]Connection{listens("orders", java, "orders.yml"), registers(nodeNaming, "web")}, []string{"orders", "web"}},
		"the two halves of Node.js":      {[]Connection{registers(nodeNaming, "web"), listens("", nodeConfig, "db.yml")}, []string{"web", "web"}},
		"the two halves of Java 1.0.0":   {[]Connection{registers(nodeNaming, "web"), listens("", "Nacos-Java-Client:v1.x", "db.yml")}, []string{"web", "web"}},
		"each finds its own application": {[]Connection{registers(java, "x"), registers(python, "y"), listens("", python, "db.yml"), listens("", java, "db.yml")}, []string{"x", "y", "y", "x"}},
		"an unknown library":             {[]Connection{listens("orders", java, "orders.yml"), registers("", "orders-api")}, []string{"orders", "orders"}},
	} {
		var got []string
		for _, id := range Group(tc.list) {
			got = append(got, id.App)
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: applications = %q, want %q", name, got, tc.want)
		}
	}
}
