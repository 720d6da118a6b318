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
	return `offline returns when the callers' caches have expired, so that the process can be stopped. The instance stays offline when it registers again.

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
	for n, i := range found {
		switch err := c.set(ctx, server, service, i); {
		case err != nil && n > 0:
			const partly = "%s: %w; %d of %d instances were changed, run the command again to finish"
			return adviseForce(fmt.Errorf(partly, i.address(), err, n, len(found)))
		case err != nil:
			return adviseForce(fmt.Errorf("%s: %w", i.address(), err))
		}
	}
	if c.Drain > 0 {
		if err := c.awaitOffline(ctx, server, service); err != nil {
			return err
		}
	}
	if c.State == "offline" {
		if err := c.awaitLastCalls(env, func() error { return c.checkOffline(ctx, server, service) }); err != nil {
			return err
		}
	}
	for _, i := range found {
		fmt.Fprintf(env.Stdout, "%s of %s is %s.\n", output.Printable(i.address()), c.Service, c.State)
	}
	return nil
}

func (i instance) address() string { return net.JoinHostPort(i.IP, strconv.Itoa(i.Port)) }

// find returns the instances at the address, including those that consumers still get after a restart of the server.
func (c *InstanceCmd) find(ctx context.Context, server *client.Client, service url.Values) ([]instance, error) {
	all, err := listWithLastKnown[instance](ctx, server, "instances", service)
	return slices.DeleteFunc(all, func(i instance) bool { return c.Address != i.IP && c.Address != i.address() }), err
}

func (c *InstanceCmd) set(ctx context.Context, server *client.Client, service url.Values, i instance) error {
	query := url.Values{
		"namespace": service["namespace"], "group": service["group"], "service": service["service"],
		"ip": {i.IP}, "port": {strconv.Itoa(i.Port)}, "cluster": {i.Cluster},
	}
	if c.Force {
		query.Set("force", "true")
	}
	if c.Drain > 0 {
		query.Set("over", c.Drain.String())
		return server.Call(ctx, http.MethodPost, "/naming/drain", query, nil, &struct{}{})
	}
	return server.Call(ctx, http.MethodPatch, "/naming/override", query, map[string]bool{"enabled": c.State == "online"}, &struct{}{})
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
