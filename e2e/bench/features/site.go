package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/aged"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/proc"
	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// site is a server with logins, its database and its users.
type site struct {
	options
	ctx      context.Context
	dir      string
	config   process.Config
	server   *process.Process
	database *peer.Database // nil without options.mysql, like `status`
	status   *sql.DB
	cleanups []func()

	// guest may only read some files of two stages.
	admin, guest *aged.Browser
	// apiToken spares commands the cost of checking a password.
	apiToken string
	// releaseStart is the time before the changes that are pending.
	releaseStart time.Time
	// lastVersion numbers the contents that rows publish.
	lastVersion int
}

// openSite starts an empty server. The caller must close it.
func openSite(ctx context.Context, binary string, o options) (_ *site, err error) {
	s := &site{options: o, ctx: ctx, lastVersion: 10_000}
	if s.config.Binary, err = filepath.Abs(binary); err != nil {
		return nil, err
	}
	if s.dir, err = os.MkdirTemp("", "nacre-features"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.close()
		}
	}()
	s.config.Dir = filepath.Join(s.dir, "data")
	s.config.Env = []string{"NACRE_AUTH=on", "NACRE_ADMIN_PASSWORD=" + peer.Password}
	if o.mysql {
		if s.database, err = peer.StartDatabase(ctx, settings.StorageMySQL, filepath.Join(s.dir, "db")); err != nil {
			return nil, err
		}
		s.cleanups = append(s.cleanups, s.database.Stop)
		s.config.Env = append(s.config.Env, s.database.Env...)
		if s.status, err = dbtest.Connect(s.database.DSN); err != nil {
			return nil, err
		}
		s.cleanups = append(s.cleanups, func() { _ = s.status.Close() })
	}
	if err := s.start(); err != nil {
		return nil, err
	}
	s.admin, err = aged.SignIn(s.server.URL, peer.Admin, peer.Password, nil)
	return s, err
}

// start starts the server, after the first time with the same data and ports.
func (s *site) start() error {
	p, err := process.Try(s.config)
	if err != nil {
		return err
	}
	s.server, s.config.HTTP, s.config.GRPC = p, strings.TrimPrefix(p.URL, "http://"), p.GRPC
	return nil
}

func (s *site) stop() error {
	p := s.server
	s.server = nil
	return p.Stop()
}

func (s *site) close() {
	if s.server != nil {
		s.server.Kill()
	}
	for _, cleanup := range slices.Backward(s.cleanups) {
		cleanup()
	}
	_ = os.RemoveAll(s.dir)
}

// object is a JSON object.
type object = map[string]any

// call sends a request to Nacre's API as the administrator. It decodes the response into `answer`, unless that is nil.
func (s *site) call(method, address string, body object, answer any) error {
	if err := s.ctx.Err(); err != nil {
		return err
	}
	var request []byte
	if body != nil {
		request, _ = json.Marshal(body) // it has only texts, numbers and lists
	}
	text, err := s.admin.Send(method, "/nacre/v1"+address, "application/json", string(request))
	if err != nil || answer == nil {
		return err
	}
	return json.Unmarshal([]byte(text), answer)
}

// used returns the costs since the start of the server and of the database.
func (s *site) used() (c cost, err error) {
	if c.cpu, err = s.database.CPU(); err != nil {
		return c, err
	}
	if s.status != nil {
		var name string
		if err := s.status.QueryRowContext(s.ctx, "SHOW GLOBAL STATUS LIKE 'Questions'").Scan(&name, &c.queries); err != nil {
			return c, err
		}
	}
	if s.server == nil {
		return c, nil
	}
	own, err := proc.CPU(s.server.PID())
	c.cpu += own
	return c, err
}

func (s *site) costOf(do func() error) (cost, error) {
	before, err := s.used()
	if err != nil {
		return cost{}, err
	}
	if err := do(); err != nil {
		return cost{}, err
	}
	time.Sleep(2 * time.Millisecond) // the time of a running thread is not yet counted
	after, err := s.used()
	const statusQueries = 1 // that of `after` counts itself
	return cost{after.cpu - before.cpu, max(after.queries-before.queries-statusQueries, 0)}, err
}

// awaitIdle waits until the work in the background has ended, whose CPU time would count for the next row.
func (s *site) awaitIdle() error {
	const limit = 600
	idle := time.Duration(30+5*s.scale) * time.Millisecond
	for range limit {
		c, err := s.costOf(func() error {
			time.Sleep(time.Second)
			return s.ctx.Err()
		})
		if err != nil || c.cpu < idle {
			return err
		}
	}
	return fmt.Errorf("the server is still busy after %d s", limit)
}

// measure runs a row. Of its repetitions, it reports the cheapest, because work in the background only adds.
func (s *site) measure(r row) (result, error) {
	if s.server == nil && !r.starts {
		return result{}, errors.New("the server is not running")
	}
	res := result{name: r.name}
	for range 1 + r.repetitions {
		if r.prepare != nil {
			if err := r.prepare(); err != nil {
				return res, fmt.Errorf("prepare: %w", err)
			}
		}
		c, err := s.costOf(r.do)
		switch {
		case err != nil:
			return res, err
		case len(res.costs) < 2:
			res.costs = append(res.costs, c)
		case c.cpu < res.costs[1].cpu:
			res.costs[1] = c
		}
		if len(res.costs) == 2 && c.cpu > time.Second { // the background doesn't matter
			break
		}
	}
	if r.writes {
		return res, s.awaitIdle()
	}
	return res, nil
}
