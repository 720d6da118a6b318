//nacre:test norace

package command

import (
	"strings"
	"testing"
)

func TestPasswordIsFirstLineOfStdin(t *testing.T) {
	for in, want := range map[string]string{
		"correct horse":                  "correct horse",
		"correct horse\n":                "correct horse",
		"\xff\xfep\x00w\x00\r\x00\n\x00": "pw",            // written by PowerShell
		"\ufeffcorrect horse\r\nmore":    "correct horse", // saved by an editor on Windows
		" spaces count \n":               " spaces count ",
	} {
		env := &Env{Stdin: strings.NewReader(in)}
		if got, err := env.ReadPassword("Password", true); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", in, got, err, want)
		}
	}
	for _, in := range []string{"", "\n", "\r\n"} {
		env := &Env{Stdin: strings.NewReader(in)}
		if got, err := env.ReadPassword("Password", true); err == nil || !strings.Contains(err.Error(), "no password") {
			t.Errorf("%q: got %q, %v; want an error", in, got, err)
		}
	}
}
