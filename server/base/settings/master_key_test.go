package settings

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

const testMasterKey = "0123456789abcdef0123456789abcdef"

func TestMasterKeyFileMayHaveByteOrderMark(t *testing.T) {
	little, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(testMasterKey + "\r\n")
	big, _ := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(testMasterKey + "\r\n")
	for _, content := range []string{little, big, "\ufeff" + testMasterKey + "\r\n"} {
		text, _, err := Settings{MasterKeyFile: write(t, content)}.MasterKeys(t.Context())
		former, _, _ := strings.Cut(content, "\n") // stored data may be encrypted with this form
		if err != nil || !slices.Equal(strings.Split(text, "\r\n\n"), []string{testMasterKey, former}) {
			t.Errorf("%q is read as %q, %v", content, text, err)
		}
	}
}

func TestMasterKeyCommandRunsWithoutShell(t *testing.T) {
	printf, err := exec.LookPath("printf")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", t.TempDir())
	text, _, err := Settings{MasterKeyCommand: printf + ` '%s|' -field="a b" '$c' ""`}.MasterKeys(t.Context())
	if err != nil || text != "-field=a b|$c||" {
		t.Errorf("%q, %v", text, err)
	}
	for _, rest := range []string{" a | cat", ` "$KEY"`, " 'open"} {
		_, _, err := Settings{MasterKeyCommand: printf + rest}.MasterKeys(t.Context())
		if err == nil || !strings.Contains(err.Error(), "has no shell") {
			t.Errorf("%s: %v", rest, err)
		}
	}
}
