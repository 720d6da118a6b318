package config

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func FuzzParsePosition(f *testing.F) {
	for _, text := range []string{"1842.0-9f3c1a2b", "0.0.0-00000000", "007.1-0000000a", "now", "12", "99999999999999999999.0-00000000", "1.0-9f3c1a2b\n"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ParsePosition(text)
		if err != nil {
			if fault.KindOf(err) != fault.Invalid {
				t.Fatalf("ParsePosition(%q) = %v, want an Invalid fault", text, err)
			}
			return
		}
		if again, err := ParsePosition(p.String()); again != p || err != nil {
			t.Fatalf("%q is written as %s, which reads as %+v (%v), want %+v", text, p, again, err, p)
		}
	})
}

// Readers store positions, so a later version must compute the same ones.
func TestPositionOfARowStaysTheSame(t *testing.T) {
	const want = "1842.0-e72db4a4"
	row := History{Key: testKey, Op: OpUpdate, Revision: 1842, SrcUser: "alice", SrcIP: "10.0.0.1", ExtInfo: `{"was":7}`, ModifiedMs: 1_798_881_976_000}
	for name, change := range map[string]func(*History){
		"as written":               func(*History) {},
		"with another origin":      func(h *History) { h.ExtInfo = `{"origin":{"namespace":"hidden"}}` },
		"with its ID":              func(h *History) { h.NID = 9 },
		"with another content":     func(h *History) { h.Content, h.MD5 = []byte("secret"), MD5([]byte("secret")) },
		"in the hour that repeats": func(h *History) { h.ModifiedMs -= 3_600_000 },
	} {
		h := row
		change(&h)
		if got := (Position{}).next(&h).String(); got != want {
			t.Errorf("position of the row %s = %s, want %s", name, got, want)
		}
	}
}

func TestScanMarkChangesOnlyThePosition(t *testing.T) {
	for _, info := range []string{"", `{"type":"yaml"}`, "{}\n"} {
		plain := History{Key: testKey, Op: OpUpdate, Revision: 7, ExtInfo: info}
		marked := plain
		marked.ExtInfo += NewScanMark()
		if (Position{}).next(&marked) == (Position{}).next(&plain) {
			t.Errorf("the row with %q has the same position with a mark, want another", info)
		}
		if marked.Info() != info || marked.IsImported() {
			t.Errorf("the marked row shows %q (imported: %t), want %q and not imported", marked.Info(), marked.IsImported(), info)
		}
	}
}
