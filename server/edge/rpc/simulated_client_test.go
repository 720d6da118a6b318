package rpc_test

import (
	"context"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/edge/rpc"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

type fields = map[string]any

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

// simulatedClient returns a naming client of a simulated server and a channel of its service pushes.
func simulatedClient(t *testing.T, s rpc.Simulated, acks bool) (*rpctest.Client, chan rpctest.ServiceInfo) {
	t.Helper()
	o, told := rpctest.NamingOptions(t, acks)
	o.Dial = s.Dial
	return dial(t, "pipe", o), told
}

func instanceAt(port int, more fields) fields {
	i := fields{"ip": "10.0.0.1", "port": port}
	for k, v := range more {
		i[k] = v
	}
	return i
}

func service(name string, more fields) fields {
	f := fields{"namespace": "public", "groupName": "g", "serviceName": name}
	for k, v := range more {
		f[k] = v
	}
	return f
}
