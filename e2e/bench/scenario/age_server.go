package scenario

import (
	"bufio"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/aged"
	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/proc"
	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/server/base/settings"
)

const agedUser, agedPassword = "nacos", "correct horse battery"

// agedServer is a Nacre that requires logins. Options.TLS adds TLS and encryption at rest.
type agedServer struct {
	*process.Process
	env      *Env
	dir      string
	config   process.Config
	trust    *tls.Config
	database *peer.Database // nil with embedded storage
	cleanups []func()
}

// startAged starts an empty server. The caller must close it.
func (e *Env) startAged() (_ *agedServer, err error) {
	if e.target.Name == peer.Nacos || e.target.Name == peer.RNacos || e.target.Name == peer.Etcd {
		return nil, fmt.Errorf("this scenario is only for Nacre: %w", openapi.ErrUnsupported)
	}
	s := &agedServer{env: e}
	if s.dir, err = os.MkdirTemp("", "nacre-aged"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.close()
		}
	}()
	s.config = process.Config{Binary: e.target.Binary, Dir: s.path("data"), Args: []string{"--auth", "on"}, Env: []string{"NACRE_ADMIN_PASSWORD=" + agedPassword}}
	if e.opts.TLS {
		if s.trust, err = peer.WriteCertificate(s.path("tls.pem")); err != nil {
			return nil, err
		}
		s.config.Args = append(s.config.Args, "--tls-cert-file", s.path("tls.pem"), "--tls-key-file", s.path("tls.pem"))
		s.config.Env = append(s.config.Env, "NACRE_MASTER_KEY="+base64.StdEncoding.EncodeToString([]byte("a master key only for benchmarks")))
	}
	if e.opts.MySQL || e.opts.Postgres {
		if err := s.startDatabase(); err != nil {
			return nil, err
		}
	}
	return s, s.restart()
}

func (s *agedServer) path(name string) string { return filepath.Join(s.dir, name) }

func (s *agedServer) startDatabase() (err error) {
	storage := settings.StorageMySQL
	if s.env.opts.Postgres {
		storage = settings.StoragePostgres
	}
	if s.database, err = peer.StartDatabase(s.env.ctx, storage, s.path("db")); err != nil {
		return err
	}
	s.cleanups = append(s.cleanups, s.database.Stop)
	s.config.Env = append(s.config.Env, s.database.Env...)
	return nil
}

func (s *agedServer) restart() (err error) {
	if s.Process != nil {
		s.Kill()
	}
	if s.Process, err = process.Try(s.config); err != nil {
		return err
	}
	if s.trust != nil {
		s.URL = strings.Replace(s.URL, "http:", "https:", 1)
	}
	return nil
}

func (s *agedServer) close() {
	if s.Process != nil {
		s.Kill()
	}
	for _, cleanup := range slices.Backward(s.cleanups) {
		cleanup()
	}
	if !s.env.opts.Keep {
		_ = os.RemoveAll(s.dir)
	}
}

// cpu returns the CPU time of the server and its database.
func (s *agedServer) cpu() (time.Duration, error) {
	own, err := proc.CPU(s.PID())
	database, databaseErr := s.database.CPU()
	return own + database, errors.Join(err, databaseErr)
}

// cpuOf returns the CPU time that the server and its database use during f.
func (s *agedServer) cpuOf(f func() error) (time.Duration, error) {
	before, err := s.cpu()
	if err != nil {
		return 0, err
	}
	if err := f(); err != nil {
		return 0, err
	}
	after, err := s.cpu()
	return after - before, err
}

// commandCost is what a command of the CLI has used.
type commandCost struct {
	server, cli time.Duration
	peak        uint64 // the server's anonymous memory in bytes
	output      []byte
}

func (s *agedServer) command(args ...string) (c commandCost, _ error) {
	args = append(args, "--server", s.URL, "--user", agedUser)
	if s.trust != nil {
		args = append(args, "--ca-cert", s.path("tls.pem"))
	}
	cmd := exec.CommandContext(s.env.ctx, s.config.Binary, args...)
	cmd.Env = append(os.Environ(), "NACRE_PASSWORD="+agedPassword)
	watch, err := proc.NewWatch(s.PID())
	if err != nil {
		return c, err
	}
	defer watch.Stop()
	c.server, err = s.cpuOf(func() (err error) {
		c.output, err = cmd.CombinedOutput()
		return err
	})
	if err != nil {
		return c, fmt.Errorf("nacre %s: %w: %s", args[0], err, c.output[max(len(c.output)-500, 0):])
	}
	c.cli = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	c.peak = watch.Peak().Anon
	return c, nil
}

// seed restores a backup with a history.
func (s *agedServer) seed(h aged.History) (commandCost, error) {
	file, err := os.Create(s.path("seed.gz"))
	if err != nil {
		return commandCost{}, err
	}
	w := bufio.NewWriter(file)
	if err := errors.Join(h.WriteBackup(w), w.Flush(), file.Close()); err != nil {
		return commandCost{}, err
	}
	return s.command("restore", file.Name(), "--yes")
}
