package protocols

import (
	"fmt"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

func TestLabelCanaryReachesMatchingClients(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	east := connect(t, s, "10.1.2.3", map[string]string{"app_region": "hz", "app_env": "prod"})
	west := connect(t, s, "10.1.2.4", map[string]string{"app_region": "cd", "app_env": "prod"})
	east.ok("ConfigPublishRequest", `{"dataId":"a","group":"G","content":"for all"}`)
	const listen = `{"listen":true,"configListenContexts":[{"dataId":"a","group":"G","md5":"70c42bab18ea5cb23e07e4ed5c0d78b6"}]}`
	for _, c := range []*client{east, west} {
		c.ok("ConfigBatchListenRequest", listen)
	}
	rule := canary.LabelRule("region=hz,sh&&env=prod")
	d := config.PublishRequest{Key: config.Key{Namespace: "public", Group: "G", DataID: "a"}, Content: []byte("for the east"), Gray: &config.GrayTarget{Name: "tagv2_east", Rule: rule}}
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, d); err != nil {
		t.Fatal(err)
	}
	if m := east.nextPush(); m.Type != "ConfigChangeNotifyRequest" {
		t.Error(m)
	}
	for c, want := range map[*client]string{east: "for the east", west: "for all"} {
		if m := c.ok("ConfigQueryRequest", `{"dataId":"a","group":"G"}`); m.Text("content") != want {
			t.Errorf("%s, want %s", m, want)
		}
	}
}

func TestWideningPercentCanaryKeepsItsClients(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	const count = 40
	clients := make([]*client, count)
	for i := range clients {
		clients[i] = connect(t, s, fmt.Sprintf("10.1.2.%d", i+1), nil)
	}
	clients[0].ok("ConfigPublishRequest", `{"dataId":"a","group":"G","content":"for all"}`)
	for _, c := range clients {
		c.ok("ConfigBatchListenRequest", `{"listen":true,"configListenContexts":[{"dataId":"a","group":"G","md5":"70c42bab18ea5cb23e07e4ed5c0d78b6"}]}`)
	}
	had := map[*client]bool{}
	for _, percent := range []int{20, 60} {
		d := config.PublishRequest{
			Key: config.Key{Namespace: "public", Group: "G", DataID: "a"}, Content: []byte("for some"),
			Gray: &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(percent)},
		}
		if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, d); err != nil {
			t.Fatal(err)
		}
		has := 0
		for _, c := range clients {
			switch content := c.ok("ConfigQueryRequest", `{"dataId":"a","group":"G"}`).Text("content"); {
			case content == "for some":
				has++
				if !had[c] {
					if m := c.nextPush(); m.Type != "ConfigChangeNotifyRequest" {
						t.Error(m)
					}
				}
				had[c] = true
			case content != "for all" || had[c]:
				t.Errorf("at %d %%, a client received %q; had the canary: %t", percent, content, had[c])
			}
		}
		if want := count * percent / 100; has < want-8 || has > want+8 {
			t.Errorf("%d %% of %d clients are %d", percent, count, has)
		}
	}
}
