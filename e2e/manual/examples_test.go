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
curl -fsS http://127.0.0.1:8848/nacos/v1/ns/instance -d 'serviceName=orders&ip=127.0.0.1&port=8080' \
  --data-urlencode 'metadata={"preserved.heart.beat.timeout":"3600000","preserved.ip.delete.timeout":"3600000"}'
export EDITOR='sed -i s/EUR/USD/'
`

// asAdministrator logs in even where the server needs no login.
const asAdministrator = "export NACRE_PASSWORD='" + password + "'\n"

// familyData creates what only the examples of one top-level command refer to.
var familyData = map[string]string{
	"request": asAdministrator + `echo 'a long password for anna' | nacre user add anna prod=rw
for size in 6 7; do NACRE_PASSWORD='a long password for anna' nacre set app.yaml pool.size=$size -n prod --request --user anna; done
nacre put new.yaml local.yaml -n prod --request`,
	"context": "nacre login http://127.0.0.1:8848 --name local",
	"config":  "echo 'auth: on' >nacre.yml",
	"backups": "cp backup.gz backups/nacre.gz",
	"migrate": asAdministrator + "export NACOS_PASSWORD=\"$NACRE_PASSWORD\"",
	"user":    "echo 'a long password for ben' >password.txt",
}

// unrunnable matches the examples that need more than a single server, with the reason. TestExamplesParse in cli parses them.
var unrunnable = regexp.MustCompile("^nacre (" + strings.Join([]string{
	"demo", "migrate follow .* --instances", // they run until they are stopped
	"rollout (status|pause|resume|update|finish|rollback|promote|stop)", // a rollout with clients
	"cluster (members|remove|transfer-leader|recover)",                  // a cluster
	"secrets rotate",                 // a master key
	"migrate plan", "user ldap-test", // a database, a directory
	"health", "maintenance", "audit verify", "user reset-password", // the server's own settings and data folder
}, "|") + `)\b`)

// TestExamplesWork runs the examples in the help, those of each top-level command on a server of their own. The reference has
// the help texts.
func TestExamplesWork(t *testing.T) {
	t.Parallel()
	families := map[string][]string{}
	for _, section := range strings.Split(read(t, "docs/reference/commands.md"), "\n### nacre ")[1:] {
		name, help, _ := strings.Cut(section, "\n")
		lines := example.FindAllStringSubmatch(help, -1)
		if len(lines) < 1 || len(lines) > 3 {
			t.Errorf("nacre %s has %d examples, want one to three", name, len(lines))
		}
		family, _, _ := strings.Cut(name, " ")
		for _, line := range lines {
			if !unrunnable.MatchString(line[1]) {
				families[family] = append(families[family], line[1])
			}
		}
	}
	if len(families) < 30 {
		t.Errorf("%d top-level commands have examples that run, want at least 30", len(families))
	}
	for family, lines := range families {
		t.Run(family, func(t *testing.T) {
			t.Parallel()
			s := newShell(t)
			s.must(t, exampleData+familyData[family])
			for _, line := range lines {
				s.runExample(t, line)
			}
		})
	}
}

func (s *shell) runExample(t *testing.T, line string) {
	t.Helper()
	if strings.HasPrefix(line, "nacre watch") { // it ends only after an event
		const publish = "n=0; while kill -0 $! 2>/dev/null; do n=$((n + 1)); nacre set app.yaml n=$n -n test; sleep 0.2; done; wait $!"
		line += " --count 1 &\n" + publish
	}
	if strings.HasPrefix(line, "nacre user add") { // it asks for a password
		line = "echo 'a long password for the example' | " + line
	}
	line = strings.ReplaceAll(line, " 127.0.0.1:8848", " "+strings.TrimPrefix(s.server.URL, "http://"))
	out, err := s.run(t, line)
	exit, _ := errors.AsType[*exec.ExitError](err)
	foundDifferences := exit != nil && exit.ExitCode() == cli.ExitDiffers
	if err != nil && !foundDifferences {
		t.Errorf("%s: %v, want success\n%s", line, err, out)
	}
}
