//nacre:test system
//nacre:test priority // its nodes have the timeouts of production

// Package demo tests the command nacre demo.
package demo

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

var binary string

func TestMain(m *testing.M) { os.Exit(process.Main(m, &binary)) }

type demo struct {
	*testing.T
	cmd    *exec.Cmd
	output *os.File
	lines  *bufio.Scanner
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// start runs a demo that has dir for all its folders, with variables that would break it.
func start(t *testing.T, dir string) *demo {
	output, w, err := os.Pipe()
	must(t, err)
	defer w.Close()
	cmd := exec.Command(binary, "demo", "--pause", "0s")
	cmd.Dir = dir
	cmd.Env = []string{"TMPDIR=" + dir, "HOME=" + dir, "NACRE_CONFIG=missing.yml", "NACRE_DATA_DIR=real", "NACRE_STORAGE=mysql", "NACRE_SERVER=%", "NACRE_TOKEN=wrong"}
	cmd.Stdout = w
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
		_ = output.Close()
	})
	return &demo{t, cmd, output, bufio.NewScanner(output)}
}

// prints returns the next match in the output.
func (d *demo) prints(pattern string) string {
	d.Helper()
	must(d.T, d.output.SetReadDeadline(time.Now().Add(2*await.Limit)))
	wanted := regexp.MustCompile(pattern)
	for d.lines.Scan() {
		d.Log(d.lines.Text())
		if match := wanted.FindString(d.lines.Text()); match != "" {
			return match
		}
		if strings.Contains(d.lines.Text(), "This step failed") {
			break
		}
	}
	d.Fatalf("the demo didn't print %q: %v", pattern, d.lines.Err())
	return ""
}

// awaitNothingLeft waits until dir is empty and no process has it as an argument.
func awaitNothingLeft(t *testing.T, dir string) {
	t.Helper()
	await.Until(t, func() error {
		processes, _ := filepath.Glob("/proc/*/cmdline")
		for _, path := range processes {
			if line, _ := os.ReadFile(path); strings.Contains(string(line), dir) {
				return fmt.Errorf("still running: %q", line)
			}
		}
		files, err := os.ReadDir(dir)
		if len(files) > 0 {
			return fmt.Errorf("files are left: %v", files)
		}
		return err
	})
}

func TestDemoGivesItsTourAndLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	abandoned := filepath.Join(dir, "nacre-demo-1")
	must(t, os.Mkdir(abandoned, 0o700))
	must(t, os.WriteFile(filepath.Join(abandoned, "demo.lock"), []byte("1\n"), 0o600))
	d := start(t, dir)
	link := d.prints(`http://\S+`)
	server := d.prints(`http://\S+`)

	jar, err := cookiejar.New(nil)
	must(t, err)
	browser := &http.Client{Jar: jar, Timeout: await.Limit}
	shows := func(address, want string) (page string) {
		t.Helper()
		await.Until(t, func() error {
			res, err := browser.Get(address)
			must(t, err)
			defer res.Body.Close()
			body, err := io.ReadAll(res.Body)
			page = string(body)
			if res.StatusCode != http.StatusOK || !strings.Contains(page, want) {
				return fmt.Errorf("%s lacks %q: %s\n%s", address, want, res.Status, page)
			}
			return err
		})
		return page
	}
	shows(server+"/console/login", "Start tour") // it waits for the visitor
	follow := func(label, want string) (address string) {
		t.Helper()
		notice := shows(server+"/console/announcement", label)
		address = regexp.MustCompile(`href="([^"]+)">` + label).FindStringSubmatch(notice)[1]
		shows(address, want)
		return address
	}
	checkPast(t, server)
	checkCharts(t, server)
	shows(link, "Tour 1/8")
	d.prints("4 of 4 instances have received it")
	second := follow("Next", "max-weight-kg")
	shows(second, "Tour 2/8") // a second click doesn't move on
	shows(server+"/console/services?lang=zh-CN", "导览 2/8")
	shows(server+"/console/services?lang=en", "Tour 2/8")
	follow("Next", "Tested in Staging")
	follow("Next", "Tour 4/8")
	d.prints("2 canary clients failed, so Nacre rolled the change back")
	follow("Next", "Tour 5/8")
	d.prints("3 applications are failing")
	checkOneCause(t, server)
	checkFailingCount(t, server)
	follow("Next", "Tour 6/8")
	d.prints("The applications have recovered")
	follow("Next", "Tour 7/8")
	d.prints(`127\.0\.0\.1:\d+ is down.* reached 4 of 4`)
	follow("Next", "Tour 8/8")
	d.prints("rejoined")
	follow("Finish", "Sign out")
	d.prints("Your turn")
	if notice := shows(server+"/console/announcement", ""); notice != "" {
		t.Errorf("after the tour, pages show %s", notice)
	}

	// A second demo stops when its output is closed, and deletes only its own folder.
	folders := filepath.Join(dir, "nacre-demo-*")
	before, err := filepath.Glob(folders)
	must(t, err)
	piped := start(t, dir)
	piped.prints("Starting")
	must(t, piped.output.Close())
	await.Until(t, func() error {
		after, err := filepath.Glob(folders)
		if len(after) != 1 || !slices.Equal(after, before) {
			return fmt.Errorf("folders are %v, were %v; want only that of the first demo", after, before)
		}
		return err
	})

	must(t, syscall.Kill(-d.cmd.Process.Pid, syscall.SIGINT))
	d.prints("Stopped the demo")
	must(t, d.cmd.Wait())
	awaitNothingLeft(t, dir)
}

func TestKilledDemoLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	killed := start(t, dir)
	killed.prints("Ctrl")
	must(t, syscall.Kill(-killed.cmd.Process.Pid, syscall.SIGKILL))
	awaitNothingLeft(t, dir)
}
