package manual

import (
	"bufio"
	"fmt"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
)

var tutorialGreeting = regexp.MustCompile("(?s)nacre serve --auth off\n```\n```text\n(.*?)```")

func TestServerGreetsInATerminal(t *testing.T) {
	t.Parallel()
	port, err := porttest.Free(1000)
	if err != nil {
		t.Fatal(err)
	}
	address := fmt.Sprint("127.0.0.1:", port)
	server := exec.CommandContext(t.Context(), binary, "serve", "--auth", "off", "--http-addr", address)
	server.Dir = t.TempDir()
	terminal, err := pty.Start(server)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Wait() // the context has killed it
		terminal.Close()
	})
	giveUp := time.AfterFunc(await.Limit, func() { _ = server.Process.Kill() })
	defer giveUp.Stop()
	lines := bufio.NewScanner(terminal)
	readUntil := func(text string) (all string) {
		for !strings.Contains(all, text) && lines.Scan() {
			all += lines.Text() + "\n"
		}
		return all
	}

	want := strings.ReplaceAll(tutorialGreeting.FindStringSubmatch(read(t, tutorial))[1], "127.0.0.1:8848", address)
	greeting := readUntil("/console/setup/")
	if !matches(want, greeting) || strings.Contains(greeting, "level=") {
		t.Fatalf("the terminal shows\n%s\nthe tutorial shows\n%s", greeting, want)
	}
	put := exec.CommandContext(t.Context(), binary, "put", "a.yml", "--content", "a: 1", "--server", address)
	if out, err := put.CombinedOutput(); err != nil {
		t.Fatalf("nacre put: %v\n%s", err, out)
	}
	words := strings.Fields(greeting)
	for _, url := range []string{words[len(words)-1], "http://" + address + "/nacre/v1/unknown"} {
		res, err := http.Get(url)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
	}
	if log := readUntil("/nacre/v1/unknown"); !matches("time=… msg=request method=GET path=/nacre/v1/unknown …", log) || strings.Count(log, "msg=") > 1 {
		t.Errorf("the terminal then shows\n%s\nwant only the request that came from neither the console nor the command line", log)
	}
}

func TestLogInAPipeHasNoGreeting(t *testing.T) {
	t.Parallel()
	s := process.Start(t, process.Config{Binary: binary, Dir: t.TempDir(), Args: []string{"--log-level", "info"}})
	const want = `time=… msg=starting … msg="no administrator yet, open this one-time link to set a password" url=… msg=serving …`
	eventually(t, want, s.Log)
}
