package rpc

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

const (
	goVersion     = "Nacos-Go-Client:v2.2.7"
	javaVersion   = "Nacos-Java-Client:v3.1.1"
	pythonVersion = "Nacos-Python-Client:v3.2.0"
)

// sdkClient is a client with the version of an SDK. It acknowledges all requests of the server, unless it is mute.
type sdkClient struct {
	*rpctest.Client
	registry *naming.Registry
	t        *testing.T
	conn     *Conn
	requests chan rpctest.Message
	mute     atomic.Bool
}

func connectSDK(t *testing.T, version, module string) (*Server, *sdkClient) {
	t.Helper()
	domains := memoryDomains()
	domains.Naming, _ = naming.New(naming.Config{Node: "n1"})
	s, addr := startOn(t, domains)
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	p := &sdkClient{t: t, registry: domains.Naming, requests: make(chan rpctest.Message, 100)}
	var err error
	if p.Client, err = rpctest.Dial(ctx, addr, rpctest.Options{
		Setup: map[string]any{"clientVersion": version, "labels": map[string]string{"source": "sdk", "module": module}},
		Push:  func(m rpctest.Message) bool { p.requests <- m; return !p.mute.Load() },
	}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	await.True(t, "the client is registered", func() bool { p.conn = s.Conn(p.ConnectionID); return p.conn != nil })
	return s, p
}

func (p *sdkClient) send(typ, body string) {
	p.t.Helper()
	if _, err := p.Call(p.t.Context(), typ, []byte(body)); err != nil {
		p.t.Fatal(err)
	}
}

func (p *sdkClient) listen(dataID string) {
	p.t.Helper()
	p.send("ConfigBatchListenRequest", fmt.Sprintf(`{"configListenContexts":[{"dataId":%q,"group":"g","md5":""}]}`, dataID))
}

func (p *sdkClient) read(dataID string) {
	p.t.Helper()
	p.send("ConfigQueryRequest", fmt.Sprintf(`{"dataId":%q,"group":"g"}`, dataID))
}

// notifiedOf returns the data IDs of the notifications that the server has sent since the last call.
func (p *sdkClient) notifiedOf() (ids []string) {
	p.t.Helper()
	p.conn.Reset("", "", nil) // a marker
	for {
		switch m := await.Receive(p.t, "the marker", p.requests); m.Type {
		case "ConnectResetRequest":
			return ids
		case "ConfigChangeNotifyRequest":
			ids = append(ids, m.Text("dataId"))
		}
	}
}

func TestPythonClientIsRemindedOfWhatItReadsWithoutListening(t *testing.T) {
	t.Parallel()
	s, p := connectSDK(t, pythonVersion, "config")
	p.listen("listened")
	p.read("listened")
	p.read("forgotten")
	s.checkLinks(s.appendLinks(nil), s.mono()+int64(reminderDelay))
	if m := await.Receive(t, "the reminder", p.requests); m.Type != "ConfigChangeNotifyRequest" || m.Text("dataId") != "forgotten" || m.Text("group") != "g" {
		t.Fatalf("got %s, want a notification for forgotten", m)
	}
	p.listen("forgotten")
	p.notifiedOf() // those that were sent before it listened
	p.conn.sendReminders(s.mono() + int64(reminderWindow))
	if ids := p.notifiedOf(); len(ids) > 0 {
		t.Errorf("reminders after the client has listened: %q", ids)
	}
}

func TestRemindersAreLimited(t *testing.T) {
	t.Parallel()
	s := inMemory()
	_, c := attachClient(s, "127.0.0.1")
	c.reminders = &reminders{until: s.mono()}
	name := configName{dataID: "late", group: "g"}
	if c.recordRead(name.key()); len(c.reminders.due) > 0 {
		t.Error("a read after the window needs no reminder")
	}
	c.reminders.until += int64(await.Limit)
	for i := range maxReminders + 1 {
		name.dataID = fmt.Sprint(i)
		c.recordRead(name.key())
	}
	if c.sendReminders(0); len(c.reminders.due) != maxReminders {
		t.Errorf("%d reminders wait, want %d", len(c.reminders.due), maxReminders)
	}
	// The client acknowledges nothing, so only some fit.
	if c.sendReminders(s.mono() + int64(reminderDelay)); len(c.questions) == 0 || len(c.questions) == maxReminders || len(c.reminders.due) != maxReminders {
		t.Errorf("%d reminders were sent and %d wait, want only some sent and all kept", len(c.questions), len(c.reminders.due))
	}
}

func TestOnlyPythonClientsAreReminded(t *testing.T) {
	t.Parallel()
	for version, want := range map[string][]string{pythonVersion: {"a", "a", "a"}, goVersion: nil, javaVersion: nil} {
		s, p := connectSDK(t, version, "config")
		p.read("a")
		for i := range int64(reminderAttempts + 1) {
			p.conn.sendReminders(s.mono() + (i+1)*int64(reminderWindow))
		}
		if got := p.notifiedOf(); !slices.Equal(got, want) {
			t.Errorf("%s was reminded of %q, want %q", version, got, want)
		}
	}
}
