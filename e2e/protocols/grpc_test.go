package protocols

import (
	"context"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

func dial(t *testing.T, addr string, o rpctest.Options) *rpctest.Client {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	c, err := rpctest.Dial(ctx, addr, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func call(t *testing.T, c *rpctest.Client, typ string, body any) rpctest.Message {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	m, err := c.Call(ctx, typ, body)
	if err != nil {
		t.Fatalf("%s: %v", typ, err)
	}
	return m
}

type fields = map[string]any

func TestPublishIsPushedAndReadable(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	for name, addr := range map[string]string{"gRPC's own port": s.GRPC, "the HTTP port": s.URL[len("http://"):]} {
		t.Run(name, func(t *testing.T) {
			pushes := make(chan rpctest.Message, 100)
			c := dial(t, addr, rpctest.Options{Push: func(m rpctest.Message) bool { pushes <- m; return true }})
			if m := await.Receive(t, "the first message", pushes); m.Type != "SetupAckRequest" {
				t.Fatal(m)
			}
			if m := call(t, c, "ConfigBatchListenRequest", fields{"listen": true, "configListenContexts": []fields{{"dataId": "a", "group": "g", "tenant": "", "md5": ""}}}); m.Int("resultCode") != 200 {
				t.Fatal(m)
			}
			if m := call(t, c, "ConfigPublishRequest", fields{"dataId": "a", "group": "g", "content": "hello " + name}); m.Int("resultCode") != 200 {
				t.Fatal(m)
			}
			if m := await.Receive(t, "a push", pushes); m.Type != "ConfigChangeNotifyRequest" || m.Text("dataId") != "a" {
				t.Fatal(m)
			}
			if m := call(t, c, "ConfigQueryRequest", fields{"dataId": "a", "group": "g"}); m.Text("content") != "hello "+name {
				t.Fatal(m)
			}
			if m := call(t, c, "ConfigRemoveRequest", fields{"dataId": "a", "group": "g"}); m.Int("resultCode") != 200 {
				t.Fatal(m)
			}
			await.Receive(t, "a push of the removal", pushes)
		})
	}
}
