package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/config_client"
)

// repetition repeats the restart check with many clients, and counts the changes that their listeners miss.
type repetition struct {
	event                               string
	servers, clients, listeners, rounds int
	limit                               time.Duration
	logs                                string

	trials, connections, misses, listened atomic.Int64
}

// repeat runs the mode "repeat". It returns an error if a listener missed a change.
func repeat(args []string) (err error) {
	var r repetition
	flags := flag.NewFlagSet("repeat", flag.ExitOnError)
	flags.StringVar(&r.event, "event", "stop", "stop (SIGTERM), kill (SIGKILL) or move (the server redirects its clients)")
	flags.IntVar(&r.servers, "servers", 4, "servers that run at the same time")
	flags.IntVar(&r.clients, "clients", 25, "clients per server")
	flags.IntVar(&r.listeners, "listeners", 1, "listeners per client, at most 20")
	flags.IntVar(&r.rounds, "rounds", 10, "events per server")
	flags.DurationVar(&r.limit, "limit", patience, "time after which a change counts as missed")
	_ = flags.Parse(args) // exits on errors
	if !slices.Contains([]string{"stop", "kill", "move"}, r.event) || min(r.servers, r.clients, r.listeners, r.rounds) < 1 || r.listeners > 20 {
		flags.Usage()
		return errors.New("invalid options")
	}
	if r.logs, err = os.MkdirTemp("", "nacre-sdk-repeat"); err != nil {
		return err
	}
	errs := make([]error, r.servers)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { errs[i] = r.runServer(i) })
	}
	all.Wait()
	fmt.Printf("%s: %d trials, %d new connections, %d misses; in %d of them, the client had listened on its last connection\n",
		r.event, r.trials.Load(), r.connections.Load(), r.misses.Load(), r.listened.Load())
	if r.misses.Load() > 0 {
		errs = append(errs, errors.New("listeners missed changes"))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("%w; the debug logs are in %s", err, r.logs)
	}
	return os.RemoveAll(r.logs)
}

// application is a client with its listeners. Its name appears in the server's log.
type application struct {
	name   string
	client config_client.IConfigClient
	seen   []*seen
	missed bool // it is replaced in the next round
}

func (a *application) dataID(listener int) string { return fmt.Sprintf("%s.%d", a.name, listener) }

// series is a server with its clients.
type series struct {
	*repetition
	server *server
	apps   []*application
}

func (r *repetition) runServer(number int) error {
	s, err := newLoggedServer(filepath.Join(r.logs, fmt.Sprintf("server-%d.log", number)))
	if err != nil {
		return err
	}
	defer s.close()
	x := &series{repetition: r, server: s, apps: make([]*application, r.clients)}
	defer func() {
		for _, a := range x.apps {
			if a != nil {
				a.client.CloseClient()
			}
		}
	}()
	for round := range r.rounds {
		for i, a := range x.apps {
			if a != nil && !a.missed {
				continue
			}
			if a != nil {
				a.client.CloseClient()
			}
			if x.apps[i], err = x.newApplication(fmt.Sprintf("s%d-c%d-r%d", number, i, round)); err != nil {
				return err
			}
		}
		if err := x.runRound(round); err != nil {
			return fmt.Errorf("server %d, round %d: %w", number, round, err)
		}
	}
	return nil
}

func (x *series) newApplication(name string) (a *application, err error) {
	settings := settingsOf(x.server.known(), x.server.dir, user, password)
	settings.App, settings.LogDir, settings.LogLevel = name, x.logs, "debug" // all clients share one log
	a = &application{name: name, seen: make([]*seen, x.listeners)}
	if a.client, err = clients.NewConfigClient(settings.Param()); err != nil {
		return nil, err
	}
	for i := range a.seen {
		if a.seen[i], err = listen(a.client, a.dataID(i)); err != nil {
			return a, err
		}
	}
	return a, nil
}

// runRound changes each client's first configuration before the event and during it, and its last one afterwards.
func (x *series) runRound(round int) error {
	change := func(a *application, listener int, step string) error {
		return x.change(a, listener, fmt.Sprintf("%s %d", step, round))
	}
	if err := x.each(func(_ int, a *application) error { return change(a, 0, "before") }); err != nil {
		return err
	}
	before, err := x.server.logLines(connected)
	if err != nil {
		return err
	}
	if err := x.disturb(); err != nil {
		return err
	}
	err = x.each(func(i int, a *application) error {
		x.trials.Add(1)
		if x.event == "move" {
			time.Sleep(time.Duration(i) * 200 * time.Millisecond / time.Duration(x.clients)) // not a wait: changes at all stages of a move
		}
		if err := change(a, 0, "meanwhile"); err != nil {
			return err
		}
		if x.event == "move" {
			if err := x.awaitMove(a, before); err != nil {
				return err
			}
		}
		return change(a, x.listeners-1, "after")
	})
	after, logErr := x.server.logLines(connected)
	x.connections.Add(int64(len(after) - len(before)))
	return errors.Join(err, logErr)
}

// each calls f for all clients at the same time.
func (x *series) each(f func(int, *application) error) error {
	errs := make([]error, len(x.apps))
	var all sync.WaitGroup
	for i, a := range x.apps {
		all.Go(func() { errs[i] = f(i, a) })
	}
	all.Wait()
	return errors.Join(errs...)
}

func (x *series) disturb() error {
	switch x.event {
	case "stop":
		return x.server.restart(syscall.SIGTERM)
	case "kill":
		return x.server.restart(syscall.SIGKILL)
	}
	_, err := x.server.get("/nacos/v2/core/loader/reloadCurrent?" + form("count", "0", "redirectAddress", x.server.address()).Encode())
	return err
}

// awaitMove waits until the client has closed the connection that it had at the end of the log lines `before`.
func (x *series) awaitMove(a *application, before []string) error {
	return poll(patience, func() error {
		body, err := x.server.get("/nacos/v2/core/loader/current")
		if err != nil {
			return err
		}
		var open map[string]struct{}
		if err := json.Unmarshal(body, &open); err != nil {
			return err
		}
		if _, stays := open[lastConnection(before, a.name)]; stays {
			return fmt.Errorf("%s has not moved", a.name)
		}
		return nil
	})
}

// change publishes a change and waits for the listener. A miss is reported and counted, and is not an error.
func (x *series) change(a *application, listener int, content string) error {
	if a.missed {
		return nil
	}
	id := a.dataID(listener)
	if err := x.server.publish(form("dataId", id, "group", group, "content", content)); err != nil {
		return err
	}
	if a.seen[listener].until(content, x.limit) == nil {
		return nil
	}
	a.missed = true
	x.misses.Add(1)
	connection, requests, err := x.server.listenRequests(a.name, id)
	if requests > 0 {
		x.listened.Add(1)
	}
	fmt.Printf("MISSED %q of %s: %d listen requests for it arrived on the last connection, %s\n", content, id, requests, connection)
	return err
}
