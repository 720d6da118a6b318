package services

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
)

// InstanceCmd takes instances offline, or brings them back.
type InstanceCmd struct {
	State   string        `arg:"" enum:"offline,online" help:"offline or online."`
	Service string        `arg:"" complete:"service" help:"Service of the instance; GROUP/ in front selects a group."`
	Address string        `arg:"" help:"IP:PORT, or IP for all of the service's instances there."`
	Drain   time.Duration `placeholder:"DURATION" help:"With offline: lower the weight to 0 over this time first, and go offline 10 seconds later."`
	Force   bool          `help:"With offline: continue if this is the last serving instance of a service in a production namespace."`
	OfflineFlags
	client.ConfigFlags
}

// Help implements kong.HelpProvider.
func (*InstanceCmd) Help() string {
	return `Changes only this service. If the instance has others, as a Dubbo provider does, a warning names those that differ, and the commands for them follow.

offline returns when the callers' caches have expired. The process can be stopped once all its services are offline. The instance stays offline when it registers again.

online also ends a drain, and the application can go offline itself again.

Exit codes: 0 done, 3 the instance is not registered, 5 a service in production would have no instance left, 1 failed, 2 invalid usage.`
}

// Run implements the command.
func (c *InstanceCmd) Run(env *command.Env, server *client.Client) error {
	if err := c.checkState(c.State, c.Drain, c.Force); err != nil {
		return err
	}
	ctx := env.Context()
	namespace, err := server.FindNamespace(ctx, c.Namespace)
	if err != nil {
		return err
	}
	service, err := serviceQuery(namespace, c.Group, c.Service)
	if err != nil {
		return err
	}
	found, err := c.find(ctx, server, service)
	if err != nil {
		return client.AsNotFound(cmp.Or(server.UnknownNamespace(namespace), err))
	}
	if len(found) == 0 {
		list := server.Command("services", service.Get("group")+"/"+service.Get("service"), "-n", namespace)
		return command.Exit(command.ExitNotFound, fmt.Errorf("%s has no instance at %s; list them with `%s`", c.Service, c.Address, list))
	}
	var commands []advice.Command
	offlineFor := make([]time.Duration, len(found))
	for n, i := range found {
		answer, err := c.set(ctx, server, service, i)
		if err != nil {
			return c.explain(err, i, n, len(found))
		}
		if !i.Enabled {
			offlineFor[n] = time.Duration(answer.OfflineForMs) * time.Millisecond
		}
		for _, port := range answer.OtherServices.Ports {
			if !slices.ContainsFunc(found, func(other instance) bool { return other.Port == port }) {
				server.Warn(fmt.Sprintf("the process at %s also gets calls at port %d; don't stop it yet", i.address(), port))
			}
		}
		if isFirstAtPort := n == 0 || i.Port != found[n-1].Port; isFirstAtPort {
			commands = append(commands, answer.OtherServices.Advice...)
		}
	}
	if c.Drain > 0 {
		if err := c.awaitOffline(ctx, server, service); err != nil {
			return err
		}
	}
	if c.State == "offline" {
		if err := c.awaitLastCalls(env, slices.Min(offlineFor), func() error { return c.checkOffline(ctx, server, service) }); err != nil {
			return err
		}
	}
	for _, i := range found {
		fmt.Fprintf(env.Stdout, "%s of %s is %s.\n", output.Printable(i.address()), c.Service, c.State)
	}
	c.printAdvice(env, server, commands)
	return nil
}

// changed is the server's answer to the change of an instance in one service.
type changed struct {
	OfflineForMs  int64
	OtherServices struct {
		Advice []advice.Command
		Ports  []int
	}
}

// explain returns the error for an instance that couldn't be changed, after `done` of `all` were.
func (c *InstanceCmd) explain(err error, i instance, done, all int) error {
	isLast := isLastInstance(err)
	if isLast { // the server's message advises the API's parameter
		err = fmt.Errorf("not changed, because no other instance of %s is serving", c.Service)
	}
	err = fmt.Errorf("%s: %w", i.address(), err)
	if done > 0 {
		err = fmt.Errorf("%w; %d of %d instances were changed, run the command again to finish", err, done, all)
	}
	if isLast {
		return adviseForce(err)
	}
	return err
}

// printAdvice prints the commands for the other services of the instances. The server's warning has named these services.
func (c *InstanceCmd) printAdvice(env *command.Env, server *client.Client, commands []advice.Command) {
	if len(commands) == 0 {
		return
	}
	if c.State == "offline" {
		fmt.Fprintln(env.Stderr, "Its other services are still online. Before you stop the process, run:")
	} else {
		fmt.Fprintln(env.Stderr, "To bring its other services online, run:")
	}
	for _, next := range commands {
		if c.CallerCache != nil {
			next = next.With("--caller-cache", c.CallerCache.String())
		}
		fmt.Fprintln(env.Stderr, " ", output.Printable(server.Command(next.Args...)))
	}
}

func (i instance) address() string { return net.JoinHostPort(i.IP, strconv.Itoa(i.Port)) }

// find returns the instances at the address, including those that consumers still get after a restart of the server.
func (c *InstanceCmd) find(ctx context.Context, server *client.Client, service url.Values) ([]instance, error) {
	all, err := listWithLastKnown[instance](ctx, server, "instances", service)
	return slices.DeleteFunc(all, func(i instance) bool { return c.Address != i.IP && c.Address != i.address() }), err
}

func (c *InstanceCmd) set(ctx context.Context, server *client.Client, service url.Values, i instance) (answer changed, err error) {
	query := url.Values{
		"namespace": service["namespace"], "group": service["group"], "service": service["service"],
		"ip": {i.IP}, "port": {strconv.Itoa(i.Port)}, "cluster": {i.Cluster},
	}
	if c.Force {
		query.Set("force", "true")
	}
	if c.Drain > 0 {
		query.Set("over", c.Drain.String())
		err = server.Call(ctx, http.MethodPost, "/naming/drain", query, nil, &answer)
		return answer, err
	}
	err = server.Call(ctx, http.MethodPatch, "/naming/override", query, map[string]bool{"enabled": c.State == "online"}, &answer)
	return answer, err
}

func (c *InstanceCmd) checkOffline(ctx context.Context, server *client.Client, service url.Values) error {
	found, err := c.find(ctx, server, service)
	switch {
	case client.HasKind(err, fault.NotFound): // the service has gone with its last instance
		return nil
	case err != nil:
		return fmt.Errorf("%s was taken offline, but its state is unknown now: %w", c.Address, err)
	case slices.ContainsFunc(found, func(i instance) bool { return i.Enabled }):
		return fmt.Errorf("%s is online again; another user may have brought it back", c.Address)
	}
	return nil
}

func (c *InstanceCmd) awaitOffline(ctx context.Context, server *client.Client, service url.Values) error {
	overdue := time.After(c.Drain + time.Minute)
	for {
		found, err := c.find(ctx, server, service)
		if err != nil {
			return fmt.Errorf("the drain continues on the server, but its state is unknown: %w", err)
		}
		if !slices.ContainsFunc(found, func(i instance) bool { return i.Enabled }) {
			return nil
		}
		select {
		case <-overdue:
			return fmt.Errorf("%s is still online; another user may have stopped the drain", c.Address)
		case <-time.After(500 * time.Millisecond):
		}
	}
}
