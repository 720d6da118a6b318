package suggest

import (
	"slices"
	"testing"
)

func TestNearest(t *testing.T) {
	candidates := []string{"serve", "get", "ls", "put", "history", "max-config-size"}
	for name, want := range map[string]string{
		"sreve": "serve", "gett": "get", "gte": "get", "pt": "put", "lst": "ls", "histroy": "history", "max-conf-size": "max-config-size",
		"x": "", "": "", "gnu": "", "something": "",
	} {
		if got := Nearest(name, slices.Values(candidates)); got != want {
			t.Errorf("%q: %q, want %q", name, got, want)
		}
	}
}
