// Package services has the commands for services and their instances.
package services

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// Cmd lists services, or the instances of one.
type Cmd struct {
	Name      string `arg:"" optional:"" complete:"service" help:"Service whose instances to list; GROUP/ in front selects a group."`
	Unhealthy bool   `help:"Only services with unhealthy instances or an open incident."`
	Healthy   bool   `help:"With NAME: only healthy instances."`
	output.Flags
	client.ConfigFlags
}

// Help implements kong.HelpProvider.
func (*Cmd) Help() string {
	return `Without NAME, lists the services of a namespace. With NAME, lists its instances.
The states are those of the console: an instance has one state for all services at its address and port.

Exit codes: 0 listed, 3 the service or namespace does not exist, 1 failed, 2 invalid usage.`
}

type service struct {
	Namespace   string    `json:"namespace"`
	Group       string    `json:"group"`
	Service     string    `json:"service"`
	Instances   int       `json:"instances"`
	Healthy     int       `json:"healthy"`
	Disabled    int       `json:"disabled"`
	Absent      int       `json:"absent"`
	Subscribers int       `json:"subscribers"`
	Protected   bool      `json:"protected"`
	Incident    *incident `json:"incident,omitempty"`

	States stateCounts `json:"states,omitempty"`
	// Unreached has the nodes whose subscribers are not counted. The server's warning names them.
	Unreached []apitypes.UnreachedNode `json:"unreached,omitempty"`
}

// counts returns the service's instances by state. A service that was added for its incident has only the registry's numbers.
func (s *service) counts() (instances int, states stateCounts) {
	if s.States != nil {
		return s.States.total(), s.States
	}
	return s.Instances, stateCounts{stateFailing: s.Instances - s.Healthy, stateNoContact: s.Absent, stateOffline: s.Disabled}
}

// subscriberCount formats the number of subscribers, which is only a lower bound while a node doesn't respond.
func (s *service) subscriberCount() string {
	switch {
	case len(s.Unreached) == 0:
		return strconv.Itoa(s.Subscribers)
	case s.Subscribers == 0:
		return "unknown"
	}
	return strconv.Itoa(s.Subscribers) + "+"
}

// Run implements the command.
func (c *Cmd) Run(env *command.Env, server *client.Client) error {
	var err error
	if c.Namespace != "*" {
		if c.Namespace, err = server.FindNamespace(env.Context(), c.Namespace); err != nil {
			return err
		}
	}
	if c.Name != "" {
		return c.instances(env, server)
	}
	query := url.Values{"namespace": {c.Namespace}, "group": {c.Group}, "unhealthy": {strconv.FormatBool(c.Unhealthy)}}
	all, err := listWithLastKnown[service](env.Context(), server, "services", query)
	if err == nil && len(all) == 0 { // services without instances don't make a namespace known
		err = server.UnknownNamespace(c.Namespace)
	}
	if err != nil {
		return client.AsNotFound(err)
	}
	if all, err = c.addIncidents(env.Context(), server, all); err != nil {
		return err
	}
	return c.Print(env.Stdout, all, func() error {
		if len(all) == 0 {
			fmt.Fprintf(env.Stderr, "No services found in namespace %s.\n", query.Get("namespace"))
			return nil
		}
		t := output.NewColumns(env.Stdout, "GROUP", "SERVICE", "INSTANCES", "SUBSCRIBERS", "STATE")
		for _, s := range all {
			var states []string
			if s.Incident != nil {
				states = append(states, s.Incident.String())
			}
			instances, counts := s.counts()
			states = append(states, counts.notOnline()...)
			if s.Protected {
				states = append(states, "protection active")
			}
			t.Row(s.Group, s.Service, instances, s.subscriberCount(), strings.Join(states, "; "))
		}
		return t.Flush()
	})
}

// listWithLastKnown returns all "services" or "instances" that match a query. They include the last known ones.
func listWithLastKnown[T any](ctx context.Context, server *client.Client, list string, query url.Values) ([]T, error) {
	withLastKnown := maps.Clone(query)
	withLastKnown.Set("lastKnown", "true")
	return client.AllPages[T](ctx, server, "/naming/"+list, withLastKnown, list)
}

type instance struct {
	IP        string            `json:"ip"`
	Port      int               `json:"port"`
	Cluster   string            `json:"cluster"`
	Weight    float64           `json:"weight"`
	Healthy   bool              `json:"healthy"`
	Enabled   bool              `json:"enabled"`
	Ephemeral bool              `json:"ephemeral"`
	Metadata  map[string]string `json:"metadata"`
	// NoContactMs is 0 while a node is in contact with the client.
	NoContactMs int64 `json:"noContactMs,omitempty"`
	// InstanceState is the state over all services at the address and port.
	InstanceState string `json:"instanceState,omitempty"`
}

// serviceQuery returns the parameters for a service whose name may start with GROUP/.
func serviceQuery(namespace, group, name string) (url.Values, error) {
	if before, after, ok := strings.Cut(name, "/"); ok {
		if before == "" && group == "" {
			return nil, command.Usage("%q has an empty group; use SERVICE or GROUP/SERVICE", name)
		}
		if group == "" || group == before { // beside another group, the slash belongs to the name
			group, name = before, after
		}
	}
	return url.Values{"namespace": {namespace}, "group": {cmp.Or(group, resource.DefaultGroup)}, "service": {name}}, nil
}

// instances lists the instances of a service.
func (c *Cmd) instances(env *command.Env, server *client.Client) error {
	query, err := serviceQuery(c.Namespace, c.Group, c.Name)
	if err != nil {
		return err
	}
	query.Set("healthy", strconv.FormatBool(c.Healthy))
	all, err := listWithLastKnown[instance](env.Context(), server, "instances", query)
	if client.HasKind(err, fault.NotFound) {
		err = cmp.Or(server.UnknownNamespace(c.Namespace), err)
	}
	if err != nil {
		return client.AsNotFound(err)
	}
	serving := "healthy"
	for _, i := range openIncidents(env.Context(), server, c.Namespace) {
		if i.Group == query.Get("group") && i.Service == query.Get("service") {
			server.Warn(fmt.Sprintf("%s has an open %s", i.Service, &i))
			// During an incident, instances are called "online" and not "healthy", because the registry doesn't know which
			// of them fail their health checks.
			serving = "online"
		}
	}
	return c.Print(env.Stdout, all, func() error {
		t := output.NewColumns(env.Stdout, "ADDRESS", "STATE", "WEIGHT", "CLUSTER", "METADATA")
		for _, i := range all {
			state := cmp.Or(stateText(i.InstanceState), serving)
			switch {
			case !i.Enabled && stateText(i.InstanceState) != "":
				state = "offline in this service"
			case !i.Enabled:
				state = "offline"
			case !i.Healthy:
				state = "unhealthy"
			case i.NoContactMs > 0:
				state = fmt.Sprint("no contact for ", (time.Duration(i.NoContactMs) * time.Millisecond).Round(time.Second))
			}
			var metadata []string
			for _, name := range slices.Sorted(maps.Keys(i.Metadata)) {
				metadata = append(metadata, name+"="+i.Metadata[name])
			}
			t.Row(fmt.Sprintf("%s:%d", i.IP, i.Port), state, i.Weight, i.Cluster, strings.Join(metadata, " "))
		}
		return t.Flush()
	})
}
