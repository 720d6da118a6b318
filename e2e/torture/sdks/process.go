package sdks

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
)

// process is a running program with an SDK, which prints its results as SUBJECT=VALUE.
type process struct {
	cmd   *exec.Cmd
	input io.Writer
	ended chan struct{}

	mu       sync.Mutex
	reported map[string]string // the last value of each subject, such as "holds changing"
}

// start runs the command, and appends its output to a file in dir. It calls observe with p.mu locked, before it
// stores a value.
func (p *process) start(cmd *exec.Cmd, dir string, observe func(subject, value string)) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	cmd.Env = append(cmd.Environ(), "no_proxy=*", "http_proxy=", "https_proxy=")
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Setpgid:   true,            // Python 0.1 starts a second process
		Pdeathsig: syscall.SIGKILL, // a forwarder or a suspended process doesn't notice the end of its input
	}
	input, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	log, err := os.OpenFile(filepath.Join(dir, "output"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return errors.Join(err, log.Close())
	}
	p.cmd, p.input, p.ended, p.reported = cmd, input, make(chan struct{}), map[string]string{}
	go func() {
		defer close(p.ended)
		defer log.Close()
		for lines := bufio.NewScanner(io.TeeReader(output, log)); lines.Scan(); {
			subject, value, _ := strings.Cut(lines.Text(), "=")
			p.mu.Lock()
			observe(subject, value)
			p.reported[subject] = value
			p.mu.Unlock()
		}
	}()
	return nil
}

// last returns the last value of a subject, or an error if there is none yet.
func (p *process) last(subject string) (string, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	value, ok := p.reported[subject]
	if !ok {
		return "", fmt.Errorf("has not reported %q", subject)
	}
	return value, nil
}

func (p *process) expect(subject, want string) error {
	got, err := p.last(subject)
	if err == nil && got != want {
		return fmt.Errorf("%s: got %q, want %q", subject, got, want)
	}
	return err
}

func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// kill ends the process and its children. It may be called again.
func (p *process) kill() {
	if p.cmd.ProcessState != nil {
		return
	}
	_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL)
	<-p.ended
	_ = p.cmd.Wait()
}
