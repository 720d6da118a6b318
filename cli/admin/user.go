package admin

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
)

// UserCmd holds the commands for users.
type UserCmd struct {
	Ls            UserLsCmd        `cmd:"" help:"List users with their permissions."`
	Add           UserAddCmd       `cmd:"" help:"Create a user with permissions."`
	Grant         UserGrantCmd     `cmd:"" help:"Give a user permissions or roles."`
	Revoke        UserRevokeCmd    `cmd:"" help:"Revoke permissions or roles of a user."`
	Rm            UserRmCmd        `cmd:"" help:"Delete a user with its sessions and API tokens."`
	ResetPassword ResetPasswordCmd `cmd:"" name:"reset-password" help:"Set a new password for an administrator or another user, without logging in."`
	LDAPTest      LDAPTestCmd      `cmd:"" name:"ldap-test" help:"Check the LDAP settings and the login of a user."`
}

// ResetPasswordCmd sets the password of a user without a running server.
type ResetPasswordCmd struct {
	Name            string `arg:"" optional:"" help:"User name (default: the only administrator)."`
	Admin           bool   `help:"Make the user an administrator, and create the user if it does not exist."`
	RemoveTwoFactor bool   `name:"remove-two-factor" help:"Also turn off two-factor login, for a lost authenticator app."`
	storageFlags
}

// Help implements kong.HelpProvider.
func (*ResetPasswordCmd) Help() string {
	return `Asks for the new password, or reads it from standard input. All sessions, access tokens and API tokens of the user end.

Stop the server first, and start it afterwards: the password is set at the start. In a cluster, this is necessary on one node only, and the others keep serving. With an external database, the password is set immediately, and nodes with other data folders may keep running.

If there is no administrator any more, the user becomes one.`
}

// Run implements the command.
func (c *ResetPasswordCmd) Run(env *command.Env) error {
	set, err := c.load(env)
	if err != nil {
		return err
	}
	if err := platform.ActAsOwner(set.DataDir); err != nil {
		return err
	}
	log := command.NewLogger(settings.LogText, slog.LevelWarn, env.Stderr)
	done, err := env.ResetPassword(env.Context(), set, log, c.Name, c.Admin, c.RemoveTwoFactor, func(name string) (string, error) {
		return env.ReadPassword(fmt.Sprintf("New password for %s (at least 12 characters)", name), true)
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(env.Stdout, done)
	return err
}

// storageFlags select the data of a server, for commands that open it without a running server.
type storageFlags struct {
	Config      string `placeholder:"FILE" help:"Settings file of the server ($$NACRE_CONFIG)."`
	DataDir     string `name:"data-dir" placeholder:"DIR" help:"Data folder of the stopped server. Default ./data. ($$NACRE_DATA_DIR)"`
	MySQLDSN    string `name:"mysql-dsn" placeholder:"DSN" help:"Database of a server with MySQL storage: user:password@tcp(host:3306)/database. ($$NACRE_MYSQL_DSN)"`
	PostgresURL string `name:"postgres-url" placeholder:"URL" help:"Database of a server with PostgreSQL storage: postgres://user:password@host:5432/database. ($$NACRE_POSTGRES_URL)"`
}

// load returns the settings that locate the server's data. The other settings may be invalid, for example because
// they depend on the server's environment.
func (f *storageFlags) load(env *command.Env) (settings.Settings, error) {
	if f.MySQLDSN != "" && f.PostgresURL != "" {
		return settings.Settings{}, command.Usage("set either --mysql-dsn or --postgres-url")
	}
	flags := map[string]string{"config": f.Config, "data-dir": f.DataDir, "mysql-dsn": f.MySQLDSN, "postgres-url": f.PostgresURL}
	if f.MySQLDSN != "" {
		flags["storage"] = settings.StorageMySQL
	}
	if f.PostgresURL != "" {
		flags["storage"] = settings.StoragePostgres
	}
	return loadSettings(env, flags, func(name string) bool {
		return slices.Contains([]string{"config", "data-dir", "storage", "mysql-dsn", "mysql-dsn-file", "postgres-url", "postgres-url-file"}, name)
	})
}

// loadSettings loads the settings of the server, ignoring empty flags. It returns an error only if a required
// setting is invalid.
func loadSettings(env *command.Env, flags map[string]string, required func(string) bool) (settings.Settings, error) {
	maps.DeleteFunc(flags, func(_, value string) bool { return value == "" })
	command.ResolveSettingsFile(flags)
	set, _, err := settings.Load(settings.Input{Flags: flags, Environ: env.Environ})
	all := []error{err}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		all = joined.Unwrap()
	}
	for _, err := range all {
		if invalid, ok := errors.AsType[*settings.Error](err); ok && required(invalid.Setting) {
			return set, err
		}
	}
	return set, nil
}
