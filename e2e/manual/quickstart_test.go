package manual

import (
	"crypto/md5"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/aged"
)

// quickStartStep matches the commands of a README's quick start, and their output after the edit.
var quickStartStep = regexp.MustCompile("(?s)```sh quickstart\n(.*?)```.*?```text\n(.*?)```")

// followQuickStart runs the listener of the README, makes the edit that it waits for, and stops it.
func followQuickStart(t *testing.T, s *shell) {
	steps := quickStartStep.FindAllStringSubmatch(read(t, "README.md"), -1)
	chinese := quickStartStep.FindAllStringSubmatch(read(t, "README.zh.md"), -1)
	if len(steps) != 1 || len(chinese) != 1 || !slices.Equal(steps[0][1:], chinese[0][1:]) {
		t.Fatalf("the READMEs have %d and %d listeners, want one, and the same in both", len(steps), len(chinese))
	}
	if err := os.Symlink(s.bin, filepath.Join(s.dir, "bin")); err != nil {
		t.Fatal(err)
	}
	script, output := steps[0][1], steps[0][2]
	const created = "Created public/DEFAULT_GROUP/hello.yml, revision 1: 1 line\n"
	terminal := func() string { return s.must(t, "cat listener.log") }
	awaitPoll := func(content string) {
		eventually(t, fmt.Sprintf("…%x…", md5.Sum([]byte(content))), func() string {
			return s.must(t, "curl -fsS 'http://127.0.0.1:8848/nacos/v1/cs/configs/listener?dataId=hello.yml&group=DEFAULT_GROUP'")
		})
	}
	stop := s.start(t, "exec 2>&1\n"+script, "listener.log")
	awaitPoll("currency: EUR")
	if got := terminal(); got != created+"EUR\n" {
		t.Fatalf("before the edit, the terminal shows %q, want the currency once", got)
	}
	s.must(t, "nacre put hello.yml --content 'currency: USD'")
	awaitPoll("currency: USD")
	eventually(t, `…"clients":1,"received":1…`, func() string { return s.outcome(t, "hello.yml") })
	stop()
	if got := terminal(); got != created+output {
		t.Errorf("after Ctrl+C, the terminal shows %q, want only %q", got, created+output)
	}
}

func (s *shell) outcome(t *testing.T, dataID string) string {
	t.Helper()
	return s.must(t, "curl -fsS 'http://127.0.0.1:8848/nacre/v1/outcome?dataId="+dataID+"'")
}

// alarm matches a red status, and the texts that ask for attention.
var alarm = regexp.MustCompile(`class="[^"]*(-bad|\bfailure)\b[^"]*"[^>]*>[^<]*|Failing now|needs? attention|>Suspect<`)

func TestFirstMinutesEndWithoutAlarm(t *testing.T) {
	t.Parallel()
	for dataID, follow := range map[string]func(*testing.T, *shell){"hello.yml": followQuickStart, "orders.yml": followTutorial} {
		t.Run(dataID, func(t *testing.T) {
			t.Parallel()
			offset := filepath.Join(t.TempDir(), "offset")
			s := newShell(t, "NACRE_TEST_CLOCK_OFFSET="+offset)
			browser, err := aged.SignIn(s.server.URL, "nacos", password, nil)
			if err != nil {
				t.Fatal(err)
			}
			wantNoAlarm := func(when string) {
				t.Helper()
				for _, path := range []string{"/", "/console/activity", "/console/configs", "/console/services", "/console/config?group=DEFAULT_GROUP&dataId=" + dataID} {
					page, err := browser.Get(path)
					if found := alarm.FindString(page); err != nil || found != "" {
						t.Errorf("%s, %s has %q (%v), want no alarm", when, path, found, err)
					}
				}
			}
			follow(t, s)
			wantNoAlarm("at the end")
			// A client that stops polling counts for ten more seconds of real time, whatever the clock says.
			eventually(t, `…"received":0…`, func() string { return s.outcome(t, dataID) })
			wantNoAlarm("after the client has left")
			if err := os.WriteFile(offset, []byte("5m"), 0o600); err != nil {
				t.Fatal(err)
			}
			time.Sleep(2 * time.Second) // not a wait: the server reads the file once a second
			wantNoAlarm("five minutes later")
		})
	}
}
