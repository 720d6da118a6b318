package rehearsal

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
)

func TestPromotion(t *testing.T) {
	s := install(t, setup{})
	apps := make(map[string]*app)
	for _, stage := range []string{"dev", "test", namespace} {
		content := s.shopConfig("  database:\n", fmt.Sprintf("  database:\n    host: db.%s.internal\n    password: secret-of-%[1]s\n", stage))
		if stage == namespace {
			s.publish("orders.yml", content)
		} else {
			s.addStage(stage, "orders.yml", content)
		}
		apps[stage] = s.launch("spring", "orders", "-Dnacre.namespace="+stage,
			"-Dmanagement.endpoints.web.exposure.include=health,prometheus,env", "-Dmanagement.endpoint.env.show-values=always")
	}
	expect := func(stage, greeting string) {
		t.Helper()
		(&shop{site: s}).awaitGreeting(greeting, apps[stage])
		apps[stage].expectProperty("shop.database.host", "db."+stage+".internal")
		apps[stage].expectProperty("shop.database.password", "secret-of-"+stage)
	}
	for stage := range apps {
		expect(stage, "hello")
	}

	s.workstation.must("nacre set -n dev orders.yml shop.greeting=welcome")
	expect("dev", "welcome")
	s.workstation.must("nacre promote --to test --yes")
	expect("test", "welcome")

	if said := s.workstation.must("nacre promote --to prod --yes"); !strings.Contains(said, "requested 1 configuration as request 2") {
		t.Fatalf("the promotion wasn't requested: %s", said)
	}
	s.workstation.must("nacre promote --to prod --check && exit 1; [ $? = 4 ]")
	expect(namespace, "hello")
	s.api(reviewer, "POST /nacre/v1/requests/2?action=approve", nil, nil)
	s.api(admin, "POST /nacre/v1/requests/2?action=publish", nil, nil)
	expect(namespace, "welcome")
	s.workstation.must("nacre promote --to test --check && nacre promote --to prod --check")
}

// addStage creates a namespace without approvals, with one configuration.
func (s *site) addStage(id, dataID, content string) {
	s.t.Helper()
	s.api(admin, "POST /nacre/v1/namespaces", object{"id": id, "name": id}, nil)
	permission := url.Values{"role": {appUser}, "resource": {id + ":*:*"}, "action": {"rw"}}
	s.api(admin, "POST /nacos/v1/auth/permissions?"+permission.Encode(), nil, nil)
	s.api(admin, "PUT /nacre/v1/config?group=DEFAULT_GROUP&namespace="+id+"&dataId="+dataID, object{"content": content, "type": "yaml"}, nil)
}

// expectProperty checks a value in the environment of a Spring application.
func (a *app) expectProperty(name, want string) {
	a.t.Helper()
	var answer struct{ Property struct{ Value string } }
	noError(a.t, a.get("/actuator/env/"+name, &answer))
	if got := answer.Property.Value; got != want {
		a.t.Errorf("%s at %s has %s = %q, want %q", a.name, a.ip, name, got, want)
	}
}
