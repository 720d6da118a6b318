package cli_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

// offlineShell returns a shell whose commands must fail before they send a request.
func offlineShell(t *testing.T) *clitest.Shell {
	return serve(t, func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the server got %s %s, want no request", r.Method, r.URL)
	})
}

// TestEveryConsulFlagGetsAdvice has the flags of https://developer.hashicorp.com/consul/commands/kv.
func TestEveryConsulFlagGetsAdvice(t *testing.T) {
	t.Parallel()
	const shared = " ca-file ca-path client-cert client-key datacenter http-addr namespace partition stale tls-server-name" +
		" token token-file help"
	for _, tt := range []struct{ command, arguments, flags string }{
		{command: "get", arguments: "g/a", flags: "base64 detailed keys recurse separator"},
		{command: "put", arguments: "g/a --content 1", flags: "acquire base64 cas flags modify-index release session"},
		{command: "delete", arguments: "g/a", flags: "cas modify-index recurse"},
		{command: "export"},
		{command: "import", arguments: "@values.json", flags: "prefix"},
	} {
		sh := offlineShell(t)
		for flag := range strings.FieldsSeq(tt.flags + shared) {
			t.Run(tt.command+" -"+flag, func(t *testing.T) {
				for _, value := range []string{"", "=hunter2"} {
					code, _, stderr := sh.Run(clitest.Words("kv " + tt.command + " -" + flag + value + " " + tt.arguments)...)
					want := "nacre: unknown flag -" + flag + "\nnacre: Instead of -" + flag + ": "
					if code != cli.ExitUsage || !strings.HasPrefix(stderr, want) || strings.Contains(stderr, "hunter2") {
						t.Errorf("exit %d with %q, want exit 2 with %q, and not the flag's value", code, stderr, want)
					}
				}
			})
		}
	}
}

func TestAdviceSaysWhatToTypeInstead(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ line, want string }{
		{line: "kv get -recurse g/", want: "`nacre ls GROUP/ --server http://"},
		{line: "kv get --recurse g/", want: "Instead of --recurse: "},
		{line: "kv delete -recurse g/ -n test --server prod", want: "`nacre rm NAME -n test --server prod`"},
		{line: "kv get -namespace=test g/a", want: "Instead of -namespace: use --namespace."},
		{line: "kv put -cas -modify-index=3 -http-addr=a:1 g/a", want: "Instead of -http-addr: use --server"},
		{line: "put -modify-index=3 g/a --content 1", want: "--if-revision N"},
		{line: "rollback -dry-run g/a", want: "Instead of -dry-run: use --dry-run."},
		{line: "kv put g/a 5", want: "use --content"},
		{line: "kv export g/", want: "--group GROUP"},
		{line: "kv import @values.json", want: "not Consul's JSON"},
	} {
		t.Run(tt.line, func(t *testing.T) { offlineShell(t).Want(cli.ExitUsage, clitest.Words(tt.line), tt.want) })
	}
}

func TestShortFlagsKeepAttachedValues(t *testing.T) {
	t.Parallel()
	sh := clitest.NewShell(t, servertest.Start(t).URL)
	sh.Want(cli.ExitOK, clitest.Words("kv put -gorders -mreason a --content=-recurse"), "Created public/orders/a")
	sh.Want(cli.ExitOK, clitest.Words("kv put --content 1 -- -recurse"), "Created public/DEFAULT_GROUP/-recurse")
}
