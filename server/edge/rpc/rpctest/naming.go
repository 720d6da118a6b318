package rpctest

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// ServiceInfo is the serviceInfo that a client receives.
type ServiceInfo struct {
	Name, GroupName, Clusters string
	CacheMillis, LastRefTime  int64
	Hosts                     []struct {
		InstanceID  string `json:"instanceId"`
		IP          string
		Port        int
		Weight      float64
		Healthy     bool
		Enabled     bool
		Ephemeral   bool
		ClusterName string
		ServiceName string
		Metadata    map[string]string
	}
	AllIPs                   *bool `json:"allIPs"`
	AllIps                   *bool `json:"allIps"`
	ReachProtectionThreshold bool
}

// InfoOf returns the serviceInfo of a response or push. The test fails if a required field is missing.
func InfoOf(t *testing.T, m Message) (i ServiceInfo) {
	t.Helper()
	var body struct{ ServiceInfo json.RawMessage }
	if err := json.Unmarshal(m.Body, &body); err != nil || len(body.ServiceInfo) == 0 {
		t.Fatalf("%s: %v", m, err)
	}
	if err := json.Unmarshal(body.ServiceInfo, &i); err != nil {
		t.Fatalf("%s: %v", m, err)
	}
	if i.AllIPs == nil || i.AllIps == nil || i.Hosts == nil {
		t.Errorf("a field is missing: %s", m)
	}
	return i
}

// Ports returns the ports of the hosts, each followed by a space.
func (i ServiceInfo) Ports() string {
	text := ""
	for _, h := range i.Hosts {
		text += fmt.Sprint(h.Port, " ")
	}
	return text
}

// NamingSetup is the setup request of the Java SDK's naming client.
var NamingSetup = map[string]any{"clientVersion": "Nacos-Java-Client:v3.1.1", "tenant": "", "labels": map[string]any{"source": "sdk", "module": "naming", "AppName": "shop"}, "abilityTable": map[string]any{}}

// NamingOptions returns the options of a naming client and a channel of its service pushes.
// The client acknowledges these pushes only if acks is true.
func NamingOptions(t *testing.T, acks bool) (Options, chan ServiceInfo) {
	pushes := make(chan ServiceInfo, 1000)
	return Options{Setup: NamingSetup, Push: func(m Message) bool {
		if m.Type == "NotifySubscriberRequest" {
			pushes <- InfoOf(t, m)
			return acks
		}
		return true
	}}, pushes
}

// WaitForPorts reads pushes until one has exactly the wanted ports.
func WaitForPorts(t *testing.T, pushes chan ServiceInfo, want string) ServiceInfo {
	t.Helper()
	last := ""
	for end := time.After(await.Limit); ; {
		select {
		case i := <-pushes:
			if last = i.Ports(); last == want {
				return i
			}
		case <-end:
			t.Fatalf("the last push had the ports %q, want %q", last, want)
		}
	}
}
