package client

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

func TestCommandHasTargetAndQuotes(t *testing.T) {
	test := Target{server: "test"}
	refused := apitypes.Finding{Problem: "The application `nacre restore` is refused.", Fix: "Run `nacre migrate forget http://[::1]`."}
	refused.Advice = []advice.Command{advice.New("migrate", "forget", "http://[::1]")}
	for _, c := range []struct{ got, want string }{
		{Target{}.Command("put", "订单", "it's $HOME", ""), `nacre put 订单 'it'\''s $HOME' ''`},
		{Target{"a,b", "anna", "my ca.pem"}.Command("ls"), "nacre ls --server a,b --user anna --ca-cert 'my ca.pem'"},
		{test.Command("ls", "--server=test"), "nacre ls --server=test"},
		{test.Command("put", "--", "-a"), "nacre put --server test -- -a"},
		{quote(`C:\Temp\a`, "windows"), `C:\Temp\a`},
		{quote(`C:\My files\a`, "windows"), `"C:\My files\a"`},
		{test.FindingText(refused), refused.Problem + " Run `nacre migrate forget 'http://[::1]' --server test`."},
	} {
		if c.got != c.want {
			t.Errorf("got %s, want %s", c.got, c.want)
		}
	}
}
