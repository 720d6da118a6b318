package admin

import (
	"errors"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/ldap"
	"github.com/nacre-server/nacre/server/base/settings"
)

// LDAPTestCmd checks the settings of the LDAP directory.
type LDAPTestCmd struct {
	Name     string `arg:"" optional:"" help:"User name, as typed at a login."`
	Password bool   `help:"Also ask for the password and check it."`
	Config   string `placeholder:"FILE" help:"Settings file of the server ($$NACRE_CONFIG)."`
}

// Help implements kong.HelpProvider.
func (*LDAPTestCmd) Help() string {
	return `Goes through the steps of a login with the ldap settings of this machine and prints the result of each: connection, search account, user, groups and roles. No server needs to run, and nothing is changed.

In a container: docker exec CONTAINER nacre user ldap-test NAME

Exit codes: 0 a login would work, 1 errors found, 2 invalid settings.`
}

// Run implements the command.
func (c *LDAPTestCmd) Run(env *command.Env) error {
	set, err := c.load(env)
	if err != nil {
		return err
	}
	cfg, err := set.LDAP()
	if err != nil {
		return command.Exit(command.ExitUsage, err)
	}
	password := ""
	if c.Password {
		if c.Name == "" {
			return command.Usage("--password requires a user name")
		}
		if password, err = env.ReadPassword("Password of "+c.Name, false); err != nil {
			return err
		}
	}
	failed := 0
	t := output.NewTable(env.Stdout)
	for _, f := range ldap.New(cfg, clock.System{}).Check(env.Context(), c.Name, password) {
		state := "ok"
		if !f.OK {
			state = "error"
			failed++
		}
		t.Row(state, f.Step, output.Printable(f.Text))
	}
	t.Flush()
	if failed > 0 {
		return errors.New(output.Plural(failed, "error", "errors") + " found")
	}
	return nil
}

// load returns the settings. Only those for LDAP must be valid, because others can depend on the environment of the server.
func (c *LDAPTestCmd) load(env *command.Env) (settings.Settings, error) {
	set, err := loadSettings(env, map[string]string{"config": c.Config}, func(name string) bool {
		return name == "config" || strings.HasPrefix(name, "ldap-")
	})
	if err == nil && len(set.LDAPURL) == 0 {
		return set, command.Usage("no LDAP server is configured: set ldap-url in the settings file or NACRE_LDAP_URL")
	}
	return set, err
}
