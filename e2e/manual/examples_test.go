package manual

import (
	"errors"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli"
)

// example matches a command line in the help, after its comment.
var example = regexp.MustCompile(`(?m)^ +# .+\n +(nacre .+)$`)

// exampleData creates what the examples refer to. The first two revisions are those of app.yaml.
const exampleData = `
nacre login http://127.0.0.1:8848
printf 'currency: EUR\npool:\n  size: 5\n' >local.yaml
nacre put app.yaml local.yaml
nacre set app.yaml pool.size=10
nacre namespaces create test
nacre namespaces create prod
nacre put app.yaml local.yaml -n test
nacre put app.yaml local.yaml -n prod
nacre set app.yaml pool.size=8 -n test
nacre export --out export.zip
nacre backup backup.gz
mkdir -p backups config/orders
cp local.yaml config/orders/shop.yaml
curl -fsS http://127.0.0.1:8848/nacos/v1/ns/instance -d 'serviceName=orders&ip=127.0.0.1&port=8080'
export EDITOR='sed -i s/EUR/USD/'
`

// TestExamplesWork runs the examples of each command's help on a server of their own. The reference has the help texts.
func TestExamplesWork(t *testing.T) {
	t.Parallel()
	commands := 0
	for _, section := range strings.Split(read(t, "docs/reference/commands.md"), "\n### nacre ")[1:] {
		name, help, _ := strings.Cut(section, "\n")
		lines := example.FindAllStringSubmatch(help, -1)
		if lines == nil {
			continue
		}
		commands++
		if len(lines) < 2 || len(lines) > 3 {
			t.Errorf("nacre %s has %d examples, want two or three", name, len(lines))
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShell(t)
			s.must(t, exampleData)
			for _, line := range lines {
				s.runExample(t, line[1])
			}
		})
	}
	if commands < 20 {
		t.Errorf("%d commands have examples, want at least 20", commands)
	}
}

func (s *shell) runExample(t *testing.T, line string) {
	t.Helper()
	if strings.HasPrefix(line, "nacre watch") { // it ends only after an event
		const publish = "n=0; while kill -0 $! 2>/dev/null; do n=$((n + 1)); nacre set app.yaml n=$n -n test; sleep 0.2; done; wait $!"
		line += " --count 1 &\n" + publish
	}
	line = strings.ReplaceAll(line, " 127.0.0.1:8848", " "+strings.TrimPrefix(s.server.URL, "http://"))
	out, err := s.run(t, line)
	exit, _ := errors.AsType[*exec.ExitError](err)
	foundDifferences := exit != nil && exit.ExitCode() == cli.ExitDiffers
	if err != nil && !foundDifferences {
		t.Errorf("%s: %v, want success\n%s", line, err, out)
	}
}
