package cli

import (
	"testing"
)

func TestRoffEscapesText(t *testing.T) {
	if got, want := roff(".a-b\n'c \\d"), "\\&.a\\-b\n\\&'c \\ed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
