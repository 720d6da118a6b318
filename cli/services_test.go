package cli_test

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestStatesOfServicesAreBelowTheirHeader(t *testing.T) {
	t.Parallel()
	const services = `{"pages":1,"services":[{"group":"g","service":"cart","instances":1,"healthy":1},
		{"group":"g","service":"orders","instances":2,"healthy":1}]}`
	got := serve(t, answer(http.StatusOK, services)).Want(cli.ExitOK, clitest.Words("services"))
	const want = "" +
		"GROUP  SERVICE  INSTANCES  SUBSCRIBERS  STATE\n" +
		"g      cart     1          0\n" +
		"g      orders   2          0            1 unhealthy\n"
	if got != want {
		t.Errorf("the table is\n%s\nwant\n%s", got, want)
	}
}

func TestServicesOfAServerWithoutLastKnown(t *testing.T) {
	t.Parallel()
	server, err := url.Parse(servertest.Start(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	registration := url.Values{"serviceName": {"orders"}, "ip": {"127.0.0.1"}, "port": {"8080"}}
	resp, err := http.PostForm(server.String()+"/nacos/v1/ns/instance", registration)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	for _, release := range []struct{ name, refusal string }{
		{name: "with codes", refusal: `"message":"unknown parameter \"lastKnown\"","code":"unknownParameter"`},
		{name: "without codes", refusal: `"message":"unknown parameter \"lastKnown\", expected one of namespace, group"`},
	} {
		for _, tt := range []struct{ line, want string }{
			{line: "services", want: "orders"},
			{line: "services orders", want: "127.0.0.1:8080"},
			{line: "instance online orders 127.0.0.1:8080", want: "127.0.0.1:8080"},
		} {
			t.Run(release.name+", "+tt.line, func(t *testing.T) {
				sh := serve(t, func(w http.ResponseWriter, r *http.Request) {
					if r.URL.Query().Has("lastKnown") {
						answer(http.StatusBadRequest, `{"error":{"kind":"invalid",`+release.refusal+`}}`)(w, r)
						return
					}
					httputil.NewSingleHostReverseProxy(server).ServeHTTP(w, r)
				})
				sh.Want(cli.ExitOK, clitest.Words(tt.line), tt.want)
			})
		}
	}
}

func TestServicesRepeatsNoInvalidRequest(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	sh := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/naming/services") {
			requests.Add(1)
		}
		answer(http.StatusBadRequest, `{"error":{"kind":"invalid","message":"invalid group","code":"invalid"}}`)(w, r)
	})
	sh.Want(cli.ExitFail, clitest.Words("services"), "invalid group")
	if got := requests.Load(); got != 1 {
		t.Errorf("the server got %d requests for its services, want 1", got)
	}
}
