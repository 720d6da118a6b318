package services

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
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
	// InstanceState is the state over all services at the port.
	InstanceState string `json:"instanceState,omitempty"`
}

// host is the server's answer about a host. Instances has a row for each service of each instance.
type host struct {
	Instances    []hostInstance
	States       stateCounts
	OfflineForMs int64
}

// summary returns a text such as "3 instances: 2 online, 1 offline".
func (h host) summary() string {
	states := h.States.notOnline()
	if online := h.States[stateOnline]; online > 0 {
		states = append([]string{fmt.Sprint(online, " online")}, states...)
	}
	if h.States.total() == 1 {
		return "1 instance: " + strings.TrimPrefix(strings.Join(states, ""), "1 ")
	}
	return fmt.Sprintf("%d instances: %s", h.States.total(), strings.Join(states, ", "))
}

func (i hostInstance) getsCalls() bool { return i.State == "online" || i.State == "draining" }

// Run implements the command.
func (c *HostCmd) Run(env *command.Env, server *client.Client) error {
	if err := c.checkState(c.State, c.Drain, c.Force); err != nil {
		return err
	}
	var h host
	var err error
	if c.State == "online" {
		h, err = c.call(env.Context(), server, http.MethodDelete, url.Values{})
	} else {
		h, err = c.takeOffline(env, server)
	}
	if isLastInstance(err) {
		return adviseForce(err)
	}
	if err != nil {
		return client.AsNotFound(err)
	}
	return c.Print(env.Stdout, h.Instances, func() error {
		if len(h.Instances) == 0 {
			_, err := fmt.Fprintf(env.Stdout, "%s is %s. It has no registered instances now.\n", output.Printable(c.Address), c.State)
			return err
		}
		t := output.NewColumns(env.Stdout, "NAMESPACE", "GROUP", "SERVICE", "PORT", "STATE")
		for _, i := range h.Instances {
			state := i.State
			if state == "online" && i.InstanceState != statePartlyOffline { // the other rows show which part is offline
				state = cmp.Or(stateText(i.InstanceState), state)
			}
			t.Row(i.Namespace, i.Group, i.Service, i.Port, state)
		}
		err := t.Flush()
		if len(h.States) > 0 {
			fmt.Fprintf(env.Stderr, "%s has %s.\n", output.Printable(c.Address), h.summary())
		}
		return err
	})
}

func (c *HostCmd) call(ctx context.Context, server *client.Client, method string, query url.Values) (answer host, err error) {
	query.Set("ip", c.Address)
	err = server.Call(ctx, method, "/naming/host", query, nil, &answer)
	return answer, err
}

func (c *HostCmd) takeOffline(env *command.Env, server *client.Client) (host, error) {
	ctx := env.Context()
	before, err := c.call(ctx, server, http.MethodGet, url.Values{})
	if err != nil {
		return host{}, err
	}
	query := url.Values{"over": {c.Drain.String()}, "force": {strconv.FormatBool(c.Force)}}
	if c.Drain == 0 {
		query.Set("wait", "0s")
	}
	h, err := c.call(ctx, server, http.MethodPost, query)
	if err != nil {
		return host{}, err
	}
	refresh := func() (err error) {
		if h, err = c.call(ctx, server, http.MethodGet, url.Values{}); err != nil {
			return fmt.Errorf("the drain continues on the server, but its state is unknown: %w", err)
		}
		return nil
	}
	for slices.ContainsFunc(h.Instances, func(i hostInstance) bool { return i.State == "draining" }) {
		select {
		case <-ctx.Done():
		case <-time.After(500 * time.Millisecond):
		}
		if err := refresh(); err != nil {
			return host{}, err
		}
	}
	if err := checkHostOffline(h.Instances); err != nil {
		return host{}, err
	}
	var offlineFor time.Duration
	if !slices.ContainsFunc(before.Instances, hostInstance.getsCalls) {
		offlineFor = time.Duration(h.OfflineForMs) * time.Millisecond
	}
	err = c.awaitLastCalls(env, offlineFor, func() error {
		if err := refresh(); err != nil {
			return err
		}
		return checkHostOffline(h.Instances)
	})
	return h, err
}

func checkHostOffline(list []hostInstance) error {
	for _, i := range list {
		if i.getsCalls() {
			const isOnline = "%s is online on port %d: it registered meanwhile, or its drain was stopped; run the command again"
			return fmt.Errorf(isOnline, output.Printable(i.Service), i.Port)
		}
	}
	return nil
}
