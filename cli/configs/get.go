// Package configs has the commands that read and change configurations, such as get, put, diff and apply.
package configs

import (
	"encoding/json"
	"errors"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
)

// GetCmd prints a configuration.
type GetCmd struct {
	Name     string  `arg:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID."`
	Path     *string `arg:"" optional:"" name:"key" complete:"key" help:"Print only the value of this key, such as pool.size."`
	Document int     `placeholder:"N" help:"With a key: document of YAML or properties, from 1."`
	Revision uint64  `placeholder:"N" help:"Print the content of an earlier revision, as listed by nacre history."`
	output.Flags
	client.ConfigFlags
}

// Help implements kong.HelpProvider.
func (*GetCmd) Help() string {
	return `Prints exactly the stored bytes, so that nacre get X > file and nacre put X file change nothing. In a terminal, control characters are escaped. -o json prints the attributes and canaries, too.

` + client.NameHelp + `

Exit codes: 0 printed, 3 not found, 1 failed, 2 invalid usage.`
}

// Run implements the command.
func (c *GetCmd) Run(env *command.Env, server *client.Client) error {
	k, err := c.Key(env.Context(), server, c.Name)
	if err != nil {
		return err
	}
	server = server.AsReader()
	if c.Path != nil {
		return c.printKey(env, server, k)
	}
	if c.Document != 0 {
		return command.Usage("--document needs a key")
	}
	found := &client.Config{}
	if c.Revision == 0 {
		found, err = server.ExistingConfig(env.Context(), k)
	} else if err = server.Version(env.Context(), k, c.Revision, &found.Raw); err == nil {
		var v client.VersionRow
		err = errors.Join(json.Unmarshal(found.Raw, found), json.Unmarshal(found.Raw, &v))
		if err == nil && c.IsText() {
			err = v.CheckContent(k)
		}
	}
	if err != nil {
		return err
	}
	return c.Print(env.Stdout, found.Raw, func() error { return output.WriteContent(env.Stdout, found.Content) })
}
