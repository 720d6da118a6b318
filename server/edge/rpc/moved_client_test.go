package rpc

import (
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestInstancesOfARedirectedClientStayWithoutItsAnswer(t *testing.T) {
	t.Parallel()
	for _, redirected := range []bool{true, false} {
		_, p := connectSDK(t, goVersion, "naming")
		p.send("InstanceRequest", `{"type":"registerInstance","namespace":"public","groupName":"g","serviceName":"s","instance":{"ip":"127.0.0.1","port":1}}`)
		if redirected {
			p.mute.Store(true)
			p.conn.Redirect("", "")
			await.Receive(t, "the request to move", p.requests)
		}
		p.Close()
		k := naming.Key{Namespace: "public", Group: "g", Name: "s"}
		var absent []*naming.Instance
		await.True(t, "the server has kept or removed the instance", func() bool {
			var confirmed int
			confirmed, absent = p.registry.Queries.Confirmed(k)
			return confirmed == 0
		})
		if kept := len(absent) == 1; kept != redirected {
			t.Errorf("redirected: %t, the instance was kept: %t", redirected, kept)
		}
	}
}

func TestEndOfRedirectedClientIsAMoveOnlyIfItsSDKMayMove(t *testing.T) {
	t.Parallel()
	breakOff := func(p *sdkClient) error { p.conn.close(); return nil }
	tests := []struct {
		name, version string
		leave         func(*sdkClient) error
		wantInstances int
	}{
		{name: "Java breaks off", version: javaVersion, leave: breakOff, wantInstances: 1},
		{name: "Python breaks off", version: pythonVersion, leave: breakOff},
		{name: "Python ends its stream", version: pythonVersion, leave: (*sdkClient).CloseSend, wantInstances: 1},
		{
			name: "the server hangs up on Python", version: pythonVersion,
			leave: func(p *sdkClient) error { p.conn.Disconnect(); return nil }, wantInstances: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s, p := connectSDK(t, tt.version, moduleNaming)
			p.send("InstanceRequest", registration)
			p.conn.Redirect("", "")
			if err := tt.leave(p); err != nil {
				t.Fatal(err)
			}
			await.True(t, "the client is removed", func() bool { return s.Conn(p.ConnectionID) == nil })
			shutDown(t, s) // waits until the server has handled the end of the connection
			if n := p.instances(); n != tt.wantInstances {
				t.Errorf("%d instances are left, want %d", n, tt.wantInstances)
			}
		})
	}
}

// A process that crashes can't end its stream first. Only a client that does gets the time to register again; see
// naming.Session.Abandon.
func TestOnlyAClientThatEndsItsStreamHasCancelled(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name  string
		leave func(*sdkClient) error
		want  bool
	}{
		{name: "the stream ends", leave: func(p *sdkClient) error { return p.CloseSend() }, want: true},
		{name: "the connection ends", leave: func(p *sdkClient) error { p.conn.close(); return nil }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s, p := connectSDK(t, pythonVersion, "naming")
			if err := tt.leave(p); err != nil {
				t.Fatal(err)
			}
			await.True(t, "the client is removed", func() bool { return s.Conn(p.ConnectionID) == nil })
			if got := p.conn.hasCancelled.Load(); got != tt.want {
				t.Errorf("the client has cancelled = %t, want %t", got, tt.want)
			}
		})
	}
}
