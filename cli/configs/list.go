package configs

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
)

// LsCmd lists configurations.
type LsCmd struct {
	Pattern       string `arg:"" optional:"" help:"Part of a data ID, or a pattern with *; GROUP/ in front selects a group."`
	AllNamespaces bool   `short:"A" help:"List all namespaces."`
	Type          string `placeholder:"TYPE" help:"Only this type, such as yaml."`
	App           string `placeholder:"NAME" help:"Only configurations of this application."`
	Tag           string `placeholder:"TAG" help:"Only configurations with this tag."`
	Quiet         bool   `short:"q" help:"Print only the names, one per line."`
	output.Flags
	client.ConfigFlags
}

// Run implements the command.
func (c *LsCmd) Run(env *command.Env, server *client.Client) error {
	query, err := c.query(env, server)
	if err != nil {
		return err
	}
	all, err := server.ListConfigs(env.Context(), query)
	if err != nil {
		return err
	}
	return c.Print(env.Stdout, all, func() error {
		if c.Quiet {
			for _, r := range all {
				if _, err := fmt.Fprintln(env.Stdout, r.Key()); err != nil {
					return err
				}
			}
			return nil
		}
		defer noteCanaries(env, server, query)
		if len(all) == 0 {
			fmt.Fprintf(env.Stderr, "No configurations found in namespace %s.\n", query.Get("namespace"))
			return nil
		}
		t := output.NewColumns(env.Stdout, "NAMESPACE", "GROUP", "DATA ID", "TYPE", "MODIFIED", "BY", "DESCRIPTION")
		for _, r := range all {
			t.Row(r.Namespace, r.Group, r.DataID, r.Type, output.LocalTime(r.ModifiedMs), output.OrDash(r.ModifiedBy), r.Desc)
		}
		return t.Flush()
	})
}

// query returns the parameters of the list.
func (c *LsCmd) query(env *command.Env, server *client.Client) (url.Values, error) {
	group, pattern, hasGroup := strings.Cut(c.Pattern, "/")
	switch {
	case !hasGroup:
		group, pattern = c.Group, c.Pattern
	case c.Group != "" && c.Group != group:
		return nil, command.Usage("%q contradicts --group=%s", c.Pattern, c.Group)
	}
	if pattern != "" && !strings.Contains(pattern, "*") {
		pattern = "*" + pattern + "*"
	}
	namespace := c.Namespace
	switch {
	case c.AllNamespaces && namespace != "":
		return nil, command.Usage("--all-namespaces contradicts --namespace=%s", namespace)
	case c.AllNamespaces:
		namespace = "*"
	case namespace != "*":
		var err error
		if namespace, err = server.ExistingNamespace(env.Context(), namespace); err != nil {
			return nil, client.AsNotFound(err)
		}
	}
	query := url.Values{"namespace": {namespace}}
	for name, value := range map[string]string{"group": group, "dataId": pattern, "type": c.Type, "appName": c.App, "tag": c.Tag} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return query, nil
}
