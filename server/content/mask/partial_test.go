package mask

import (
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

func TestResolvePartlyFillsWhatItCanAndLocatesTheRest(t *testing.T) {
	const stored = "main:\n  host: a\n  password: &p Tulip-1\n"
	const shown = "main:\n  host: a\n  password: &p ((hidden))\n"
	for _, c := range []struct {
		name, added, start string
		lines              []int
	}{
		{"no refusal", "port: 1\n", stored, nil},
		{"two copies", "b:\n  password: ((hidden))\nc:\n  password: ((hidden))\n", stored, []int{5, 7}},
		{"under a visible key", "note: ((hidden))\n", stored, []int{4}},
		{"damaged", "token: ((hidden)\n", stored, []int{4}},
		{"alias", "note: *p\n", shown, []int{4}},
	} {
		t.Run(c.name, func(t *testing.T) {
			yaml := Either(format.YAML)
			e := Edit{Version: Version{Type: yaml, Text: []byte(shown + c.added)}, Now: Version{Type: yaml, Text: []byte(stored)}}
			text, refusals, err := Default().ResolvePartly(e)
			var lines []int
			for _, r := range refusals {
				lines = append(lines, lineOf(e.Text, r.From))
			}
			if err != nil || string(text) != c.start+c.added || !slices.Equal(lines, c.lines) {
				t.Errorf("got %q, refusals in lines %v, error %v", text, lines, err)
			}
			if _, err := Default().Resolve(e); (err != nil) != (len(refusals) > 0) {
				t.Errorf("Resolve disagrees: %v", err)
			}
		})
	}
}
