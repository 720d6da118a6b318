package manual

import (
	"crypto/md5"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// tutorial is not run like the other guides, because it uses several terminals.
const tutorial = "docs/tutorial.md"

var (
	fencedBlock = regexp.MustCompile("(?ms)^```(.*?)\n(.*?)\n```$")
	padding     = regexp.MustCompile(" +") // aligns the columns of a table
)

// followTutorial runs the commands of the tutorial, and then stops its application. It compares each ```text block with
// the output of the application, or that of the previous command.
func followTutorial(t *testing.T, s *shell) {
	var output, appOutput string
	var stopApp func()
	for _, m := range fencedBlock.FindAllStringSubmatch(read(t, tutorial), -1) {
		switch info, text := m[1], m[2]; {
		case text == "sh app.sh":
			stopApp = s.start(t, text, "app.log")
		case info == "sh":
			output = s.must(t, text)
		case info != "text":
			t.Errorf("no test runs this block:\n%s", text)
		case strings.Contains(text, "/console/setup/"):
			// TestServerGreetsInATerminal compares it.
		case strings.HasPrefix(text, "app uses "):
			appOutput += text + "\n"
			eventually(t, appOutput, func() string {
				log, _ := os.ReadFile(filepath.Join(s.dir, "app.log")) // missing at first
				return string(log)
			})
			// A reader is slower than the application, which listens again before the next command.
			eventually(t, fmt.Sprintf("…%x…", md5.Sum([]byte(strings.TrimPrefix(text, "app uses ")))), func() string {
				return s.must(t, "curl -fsS 'http://127.0.0.1:8848/nacos/v1/cs/configs/listener?dataId=orders.yml&group=DEFAULT_GROUP'")
			})
		case !matches(padding.ReplaceAllString(text, " "), padding.ReplaceAllString(output, " ")):
			t.Errorf("the output is\n%s\nthe tutorial shows\n%s", output, text)
		}
	}
	if appOutput == "" {
		t.Fatal("the tutorial shows no output of the application")
	}
	stopApp()
	eventually(t, `…"hosts":[]…`, func() string {
		return s.must(t, "curl -fsS 'http://127.0.0.1:8848/nacos/v1/ns/instance/list?serviceName=orders'")
	})
}

// eventually waits until the output matches a text of a page.
func eventually(t *testing.T, text string, output func() string) {
	t.Helper()
	await.Until(t, func() error {
		if got := output(); !matches(text, got) {
			return fmt.Errorf("the output is\n%s\nthe page shows\n%s", got, text)
		}
		return nil
	})
}
