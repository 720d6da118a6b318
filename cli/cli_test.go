//nacre:test norace
//nacre:test first

package cli_test

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestVersionAndHelp(t *testing.T) {
	code, out, _ := clitest.Run(t, nil, "version")
	if code != command.ExitOK || !strings.HasPrefix(out, "nacre ") || !strings.Contains(out, "commit ") || !strings.Contains(out, "go1") {
		t.Errorf("exit %d:\n%s", code, out)
	}
	if code, same, _ := clitest.Run(t, nil, "--version"); code != command.ExitOK || same != out {
		t.Errorf("--version: exit %d:\n%s", code, same)
	}
	_, out, _ = clitest.Run(t, nil, "import", "--help")
	if code, same, _ := clitest.Run(t, nil, "help", "import"); code != command.ExitOK || same != out {
		t.Errorf("help import: exit %d:\n%s", code, same)
	}
	code, out, _ = clitest.Run(t, nil, "serve", "--help-all")
	if code != command.ExitOK {
		t.Errorf("exit %d", code)
	}
	for _, l := range settings.Default().Describe() {
		if !strings.Contains(out, "--"+l.Name) || !strings.Contains(out, "$"+l.Env) {
			t.Errorf("the help of serve does not have %s and %s", l.Name, l.Env)
		}
	}
	if code, out, _ = clitest.Run(t, nil, "--help"); code != command.ExitOK || !strings.Contains(out, "version") {
		t.Errorf("exit %d:\n%s", code, out)
	}
}

func TestHelpFitsTwoScreens(t *testing.T) {
	t.Setenv("COLUMNS", "120")
	for line, common := range map[string]string{"--help": "rollback", "serve --help": "--backup-dir"} {
		_, out, _ := clitest.Run(t, nil, clitest.Words(line)...)
		if strings.Count(out, "\n") > 70 || !strings.Contains(out, common) || !strings.Contains(out, "--help-all") {
			t.Errorf("nacre %s:\n%s", line, out)
		}
	}
}
