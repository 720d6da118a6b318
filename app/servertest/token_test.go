package servertest

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// TestRevokedTokenIsRejectedOnAllNodes uses a token on each node, over HTTP, gRPC and the feed, and revokes it on
// another node.
func TestRevokedTokenIsRejectedOnAllNodes(t *testing.T) {
	// Not parallel: a node that other tests starve for seconds loses its leader, and then rightly answers 503.
	c := Cluster(t, 3, With(func(s *settings.Settings) { s.Auth = true }))
	users, ctx := c.Nodes[0].Users(), t.Context()
	if _, err := users.Setup.AddFirst(ctx, "nacos", "correct horse battery staple"); err != nil {
		t.Fatal(err)
	}
	by := auth.Actor{User: "nacos"}
	secret, token, err := users.APITokens.Create(ctx, by, auth.TokenRequest{Owner: "nacos", Name: "ci", Access: apitoken.AccessRead, Namespaces: []string{"dev"}})
	if err != nil {
		t.Fatal(err)
	}
	ask := func(s *Server, path string, more http.Header) int {
		t.Helper()
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+path, http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		maps.Copy(req.Header, more)
		req.Header.Set("Authorization", "Bearer "+secret)
		res, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		return res.StatusCode
	}
	status := func(s *Server) int {
		return ask(s, "/nacre/v1/configs?namespace=dev", http.Header{"Nacre-Namespace": {"id"}}) // dev is empty
	}
	feed := func(s *Server) int {
		return ask(s, "/ws/feed", http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"}, "Sec-Websocket-Key": {"dGhlIHNhbXBsZSBub25jZQ=="}})
	}
	query := func(client *rpctest.Client) string {
		m, err := client.CallWith(ctx, "ConfigQueryRequest", map[string]string{"accessToken": secret}, []byte(`{"tenant":"dev","group":"g","dataId":"none"}`))
		if err != nil {
			return err.Error()
		}
		return m.Text("message")
	}
	var clients []*rpctest.Client
	for _, s := range c.Nodes {
		await.Until(t, func() error {
			if got := status(s); got != http.StatusOK {
				return fmt.Errorf("the token is answered with %d", got)
			}
			return nil
		})
		client, err := rpctest.Dial(ctx, s.GRPC, rpctest.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		if text := query(client); !strings.Contains(text, "not exist") {
			t.Errorf("a query by gRPC is answered with %q", text)
		}
		if got := feed(s); got != http.StatusSwitchingProtocols {
			t.Errorf("the feed answers with %d", got)
		}
		clients = append(clients, client)
	}
	if revoked, err := c.Nodes[2].Users().APITokens.Revoke(ctx, by, token.ID); !revoked || err != nil {
		t.Fatal(revoked, err)
	}
	for i, s := range c.Nodes {
		// A node acknowledges a write only after it has applied all earlier ones, including the revocation.
		later := auth.TokenRequest{Owner: "nacos", Name: fmt.Sprint("later-", i), Access: apitoken.AccessRead}
		if _, _, err := s.Users().APITokens.Create(ctx, by, later); err != nil {
			t.Fatal(err)
		}
		if got := status(s); got != http.StatusUnauthorized {
			t.Errorf("node %d answers the revoked token with %d", i, got)
		}
		// The node also closes the connections that used the token, which may happen first.
		if text := query(clients[i]); strings.Contains(text, "not exist") {
			t.Errorf("a query on an existing connection is answered with %q", text)
		}
		await.Receive(t, "the end of the connection", clients[i].Ended())
		client, err := rpctest.Dial(ctx, s.GRPC, rpctest.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		if text := query(client); !strings.Contains(text, "token invalid") {
			t.Errorf("a query by gRPC is answered with %q", text)
		}
		if got := feed(s); got != http.StatusForbidden {
			t.Errorf("the feed answers with %d", got)
		}
	}
}
