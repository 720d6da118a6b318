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

// quickStartStep matches the commands of a step in a README's quick start, and the output after the edit.
var quickStartStep = regexp.MustCompile("(?s)```sh quickstart\n(.*?)```.*?```text\n(.*?)```")

// followQuickStart runs the listener and the long poll of the README, and makes the edits that they wait for.
func followQuickStart(t *testing.T, s *shell) {
	steps := quickStartStep.FindAllStringSubmatch(read(t, "README.md"), -1)
	chinese := quickStartStep.FindAllStringSubmatch(read(t, "README.zh.md"), -1)
	if len(steps) != 2 || !slices.EqualFunc(steps, chinese, func(a, b []string) bool { return slices.Equal(a[1:], b[1:]) }) {
		t.Fatalf("the READMEs have %d and %d steps, want the same two", len(steps), len(chinese))
	}
	if err := os.Symlink(s.bin, filepath.Join(s.dir, "bin")); err != nil {
		t.Fatal(err)
	}
	listener, poll := steps[0], steps[1]
	stop := s.start(t, listener[1], "listener.log")
	eventually(t, "…nacre_feed_readers 1…", func() string { return s.must(t, "curl -fsS http://127.0.0.1:8848/metrics") })
	eventually(t, "…\nEUR", func() string { return s.must(t, "cat listener.log") })
	s.must(t, "nacre put hello.yml --content 'currency: USD'")
	eventually(t, "…\n"+listener[2], func() string { return s.must(t, "cat listener.log") })
	stop()

	defer s.start(t, poll[1], "poll.log")()
	eventually(t, fmt.Sprintf("…%x…", md5.Sum([]byte("currency: USD"))), func() string {
		return s.must(t, "curl -fsS 'http://127.0.0.1:8848/nacos/v1/cs/configs/listener?dataId=hello.yml&group=DEFAULT_GROUP'")
	})
	if early := s.must(t, "cat poll.log"); early != "" {
		t.Fatalf("curl returned before the edit:\n%s", early)
	}
	s.must(t, "nacre put hello.yml --content 'currency: GBP'")
	eventually(t, poll[2], func() string { return s.must(t, "cat poll.log") })
	eventually(t, `…"clients":1,"received":1…`, func() string { return s.outcome(t, "hello.yml") })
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
