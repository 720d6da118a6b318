package cli_test

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestDiffPairsFilesAsAPromotionDoes(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.do("namespaces create n1 --name blue, namespaces create n2 --name green")
	for name, content := range map[string]string{"order-blue.yml": "x: 1\nz: 1\n", "same-test.yml": "y: 1\n", "new-test.yml": "n: 1\n"} {
		s.publish("n1", name, content)
	}
	for name, content := range map[string]string{"order-green.yml": "x: 2\nz: 1\n", "same-prod.yml": "y: 1\n", "own.yml": "o: 1\n"} {
		s.publish("n2", name, content)
	}
	const order = "--- n1/DEFAULT_GROUP/order-blue.yml\n+++ n2/DEFAULT_GROUP/order-green.yml\n@@ -1,2 +1,2 @@\n-x: 1\n+x: 2\n"
	out := s.shell.Want(4, clitest.Words("diff -n n1 --with n2"), order,
		"new-test.yml\n+++ /dev/null", "/dev/null\n+++ n2/DEFAULT_GROUP/own.yml")
	if strings.Contains(out, "same-") {
		t.Errorf("got equal files in the diff, want none:\n%s", out)
	}
	s.shell.Want(4, clitest.Words("diff order-blue.yml -n n1 --with n2"), order)
	s.shell.Want(0, clitest.Words("diff same-test.yml -n n1 --with n2"))
	s.shell.Want(3, clitest.Words("diff new-test.yml -n n1 --with n2"), "not found")
	s.shell.Want(4, clitest.Words("diff -n n1 --with n2 -g DEFAULT*"), order)
	s.shell.Want(0, clitest.Words("diff -n n1 --with n2 -g other"))
}
