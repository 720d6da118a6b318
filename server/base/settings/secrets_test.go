package settings

import (
	"strings"
	"testing"
)

func TestReplacingSecretKeysIsWarnedOf(t *testing.T) {
	for list, want := range map[string]bool{
		"+": false, "+pin, !a.token": false, "+密码": false, strings.ReplaceAll(listedDefaults, " ", ",") + ",pin": false, "pin": true, "!a.token": true,
	} {
		_, warnings, err := Load(Input{Flags: map[string]string{"secret-keys": list}})
		if got := strings.Contains(strings.Join(warnings, "\n"), "secret-keys replaces"); err != nil || got != want {
			t.Errorf("%q: %v, %v", list, warnings, err)
		}
	}
}
