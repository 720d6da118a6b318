package servertest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// TestProtectionThresholdMatchesManual checks "Protected lists" in docs/reference/services.md, with services of four instances.
func TestProtectionThresholdMatchesManual(t *testing.T) {
	t.Parallel()
	s := Start(t, With(func(s *settings.Settings) { s.DNSAddr = "127.0.0.1:0" }))
	options, _ := rpctest.NamingOptions(t, true)
	consumer, err := rpctest.Dial(t.Context(), s.GRPC, options)
	succeed(t, err)
	defer consumer.Close()

	for _, c := range []struct {
		service, threshold string
		// healthy is the true number of healthy instances. The others are the numbers that consumers get as healthy.
		healthy, inLists, inDNS int
	}{
		{"unsaved", "", 0, 0, 0},
		{"zero-with-one", "0", 1, 1, 1},
		{"zero-with-none", "0", 0, 4, 0},
		{"above-half", "0.5", 3, 3, 3},
		{"at-half", "0.5", 2, 4, 4},
		{"half-with-none", "0.5", 0, 4, 4},
	} {
		for n := range 4 {
			session := s.Naming().Open(naming.Client{ID: fmt.Sprint(c.service, n)}, silentClient{})
			succeed(t, session.Register(serviceKey(c.service), naming.Instance{IP: fmt.Sprint("127.0.0.", 21+n), Port: 80, Weight: 1, Healthy: n < c.healthy, Enabled: true}))
		}
		name := "?groupName=g&serviceName=" + c.service
		if c.threshold != "" {
			if status, body := httpDo(t, "PUT", s.URL+"/nacos/v1/ns/service"+name+"&protectThreshold="+c.threshold, ""); status != http.StatusOK {
				t.Fatalf("saving the threshold: %d %s", status, body)
			}
		}
		check := func(request, answer string, want int) {
			t.Helper()
			if got := strings.Count(answer, `"healthy":true`); got != want || !json.Valid([]byte(answer)) {
				t.Errorf("%s: %s has %d healthy instances, want %d: %s", c.service, request, got, want, answer)
			}
		}
		own := "/nacre/v1/naming/instances?group=g&service=" + c.service
		for path, want := range map[string]int{
			"/nacos/v1/ns/instance/list" + name:        c.inLists,
			"/nacos/v2/ns/instance/list" + name:        c.inLists,
			"/nacos/v3/client/ns/instance/list" + name: c.inLists,
			own + "&enabled=true":                      c.inLists,

			"/nacos/v1/ns/instance/list" + name + "&healthyOnly=true": c.healthy,
			"/nacos/v2/ns/instance/list" + name + "&healthyOnly=true": c.healthy,
			own + "&enabled=true&healthy=true":                        c.healthy,
			own:                                                       c.healthy,
		} {
			_, body := httpDo(t, "GET", s.URL+path, "")
			check(path, body, want)
		}
		for _, call := range []struct {
			request, option string
			want            int
		}{
			{"SubscribeServiceRequest", "subscribe", c.inLists},
			{"ServiceQueryRequest", "subscribe", c.inLists},
			{"ServiceQueryRequest", "healthyOnly", c.healthy},
		} {
			answer, err := consumer.Call(t.Context(), call.request, map[string]any{"namespace": "public", "groupName": "g", "serviceName": c.service, call.option: true})
			succeed(t, err)
			check(call.request+" with "+call.option, string(answer.Body), call.want)
		}
		resolver := dns.Client{Net: "tcp", Timeout: await.Limit}
		answer, _, err := resolver.ExchangeContext(t.Context(), new(dns.Msg).SetQuestion(c.service+".g.public.nacre.", dns.TypeA), s.DNS)
		succeed(t, err)
		if len(answer.Answer) != c.inDNS {
			t.Errorf("%s: DNS has %d addresses, want %d", c.service, len(answer.Answer), c.inDNS)
		}
	}
}
