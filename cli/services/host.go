package services

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
)

// HostCmd takes all instances at an address offline, or brings them back.
type HostCmd struct {
	State   string        `arg:"" enum:"offline,online" help:"offline or online."`
	Address string        `arg:"" help:"IP address or host name that the instances registered."`
	Drain   time.Duration `placeholder:"DURATION" help:"With offline: lower the weights to 0 over this time first, and go offline 10 seconds later."`
	Force   bool          `help:"With offline: continue if a service has no serving instance on another host."`
	OfflineFlags
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*HostCmd) Help() string {
	return `Covers all services in all namespaces, and needs rw on each. offline returns when the callers' caches have expired, so that the host can be stopped. The instances stay offline when they register again with the same port, as after a reboot.

online undoes only that. Instances that were drained or taken offline separately stay offline.

Exit codes: 0 done, 3 no instance has this address, 5 a service would have no instance left, 1 failed, 2 invalid usage.`
}

type hostInstance struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	Service   string `json:"service"`
	Port      int    `json:"port"`
	Cluster   string `json:"cluster"`
	State     string `json:"state"`
}

// Run implements the command.
func (c *HostCmd) Run(env *command.Env, server *client.Client) error {
	if err := c.checkState(c.State, c.Drain, c.Force); err != nil {
		return err
	}
	var list []hostInstance
	var err error
	if c.State == "online" {
		list, err = c.call(env.Context(), server, http.MethodDelete, url.Values{})
	} else {
		list, err = c.takeOffline(env, server)
	}
	if err != nil {
		return client.AsNotFound(adviseForce(err))
	}
	return c.Print(env.Stdout, list, func() error {
		if len(list) == 0 {
			_, err := fmt.Fprintf(env.Stdout, "%s is %s. It has no registered instances now.\n", output.Printable(c.Address), c.State)
			return err
		}
		t := output.NewColumns(env.Stdout, "NAMESPACE", "GROUP", "SERVICE", "PORT", "STATE")
		for _, i := range list {
			t.Row(i.Namespace, i.Group, i.Service, i.Port, i.State)
		}
		return t.Flush()
	})
}

func (c *HostCmd) call(ctx context.Context, server *client.Client, method string, query url.Values) ([]hostInstance, error) {
	var answer struct{ Instances []hostInstance }
	query.Set("ip", c.Address)
	err := server.Call(ctx, method, "/naming/host", query, nil, &answer)
	return answer.Instances, err
}

func (c *HostCmd) takeOffline(env *command.Env, server *client.Client) ([]hostInstance, error) {
	ctx := env.Context()
	query := url.Values{"over": {c.Drain.String()}, "force": {strconv.FormatBool(c.Force)}}
	if c.Drain == 0 {
		query.Set("wait", "0s")
	}
	list, err := c.call(ctx, server, http.MethodPost, query)
	if err != nil {
		return nil, err
	}
	refresh := func() (err error) {
		if list, err = c.call(ctx, server, http.MethodGet, url.Values{}); err != nil {
			return fmt.Errorf("the drain continues on the server, but its state is unknown: %w", err)
		}
		return nil
	}
	for slices.ContainsFunc(list, func(i hostInstance) bool { return i.State == "draining" }) {
		select {
		case <-ctx.Done():
		case <-time.After(500 * time.Millisecond):
		}
		if err := refresh(); err != nil {
			return nil, err
		}
	}
	if err := checkHostOffline(list); err != nil {
		return nil, err
	}
	err = c.awaitLastCalls(env, func() error {
		if err := refresh(); err != nil {
			return err
		}
		return checkHostOffline(list)
	})
	return list, err
}

func checkHostOffline(list []hostInstance) error {
	for _, i := range list {
		if i.State == "online" || i.State == "draining" {
			const isOnline = "%s is online on port %d: it registered meanwhile, or its drain was stopped; run the command again"
			return fmt.Errorf(isOnline, output.Printable(i.Service), i.Port)
		}
	}
	return nil
}
