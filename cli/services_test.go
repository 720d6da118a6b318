package cli_test

import (
	"net/http"
	"testing"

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
