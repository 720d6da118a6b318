package canary

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

// FuzzGrayRule parses rules that other servers may have written to the database. Each must be rejected
// cleanly or survive a round trip.
func FuzzGrayRule(f *testing.F) {
	for _, s := range []string{
		BetaRule("10.0.0.1,10.0.0.2").JSON(), TagRule("blue").JSON(), LabelRule("region=hz,sh&&env=prod||a=b").JSON(), `{"type":"beta","version":"1.0.0","expr":"1.1.1.1","priority":"2147483647"}`,
		`{}`, `null`, `[]`, `{"type":1}`, `{"priority":1e40}`, "{\"expr\":\"\xff\"}", `{"type":"tag","expr":"","priority":-1}`,
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		r, err := ParseRule(text)
		if err != nil {
			if fault.KindOf(err) != fault.Invalid || fault.CodeOf(err) != CodeGrayRuleFormat {
				t.Fatalf("%q: %v", text, err)
			}
			return
		}
		again, err := ParseRule(r.JSON())
		if err != nil || again != r {
			t.Fatalf("%+v came back as %+v, %v", r, again, err)
		}
		for i, c := range []Client{{}, {IP: "10.0.0.1"}, {Tag: "blue"}, {Labels: map[string]string{"app_region": "hz"}}} {
			if r.Matches(c) && (i == 0 || r.Expr == "") {
				t.Fatalf("%+v matches %+v", r, c)
			}
		}
	})
}
