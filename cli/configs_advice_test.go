package cli_test

import (
	"regexp"
	"testing"

	"github.com/nacre-server/nacre/cli/internal/clitest"
)

// followAdvice runs a command, and then the command that it advises, which is the first group of the pattern.
func (s *stage) followAdvice(line, pattern string) {
	s.t.Helper()
	_, _, stderr := s.shell.Run(clitest.Words(line)...)
	advice := regexp.MustCompile(pattern).FindStringSubmatch(stderr)
	if advice == nil {
		s.t.Fatalf("nacre %s: no match for %q in\n%s", line, pattern, stderr)
	}
	s.shell.Want(0, clitest.Words(advice[1]))
}

func TestAdviceToUndoAllFilesWorksInAnyNamespace(t *testing.T) {
	t.Parallel()
	for _, before := range []string{"--dry-run", "--yes"} {
		s := newStages(t)
		s.do("set -n test a.yaml x=5, promote --from test --to prod --to prod-eu")
		s.followAdvice("rollback -n prod a.yaml "+before, `nacre (rollback .*) undoes all`)
		s.has("prod", "a.yaml", "x: 3\nz: 1\n")
		s.has("prod-eu", "a.yaml", "x: 3\nz: 1\n")
	}
}

func TestAdviceToDeleteNamesTheNamespace(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.publish("public", "new.yaml", "n: 1\n")
	s.publish("prod", "new.yaml", "n: 2\n")
	s.followAdvice("rollback -n prod new.yaml", `which created it; nacre (rm \S+)`)
	s.has("prod", "new.yaml", "-")

	s.do("rollback -n prod new.yaml")
	s.do("rollback -n prod new.yaml") // a repeat
	s.has("prod", "new.yaml", "n: 2\n")
	s.has("public", "new.yaml", "n: 1\n")
}
