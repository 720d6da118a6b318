// Package migrate has the commands for moving from Nacos.
package migrate

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/settings"
)

// Cmd holds the commands for moving from Nacos.
type Cmd struct {
	Plan   PlanCmd   `cmd:"" default:"withargs" help:"Print the changes that a start makes to the tables of an external database; also without a command."`
	Follow FollowCmd `cmd:"" help:"Copy the configurations of a running Nacos server, and keep copying changes; --instances also mirrors instances."`
	Status StatusCmd `cmd:"" help:"Check whether applications can switch from a Nacos server, and whether it can be switched off."`
	Back   BackCmd   `cmd:"" help:"Copy the changes of all namespaces back to a running Nacos server, and list what it won't have."`
	Forget ForgetCmd `cmd:"" help:"End the move from a Nacos server, so that a stopped bridge is no longer reported."`
}

// SourceFlags select the Nacos server.
type SourceFlags struct {
	Source     string `arg:"" help:"Address of the Nacos server, such as http://nacos.example.com:8848."`
	SourceUser string `name:"source-user" default:"nacos" placeholder:"NAME" help:"User at Nacos, if it requires a login; set the password in NACOS_PASSWORD."`

	startup startup
}

// open connects to both servers, and identifies them.
func (f *SourceFlags) open(env *command.Env, target *client.ServerFlags, readOnly bool) (*link, error) {
	ctx := env.Context()
	var server *client.Client
	err := f.startup.try(ctx, func() (err error) {
		server, err = target.ProvideClient(env)
		return err
	})
	if err != nil {
		return nil, err
	}
	server.Transport.MaxIdleConnsPerHost = 2 * followWorkers
	transport := server.Transport.Clone()
	transport.TLSClientConfig.ServerName = "" // it may be the name of a local Nacre
	env.OnClose(transport.CloseIdleConnections)
	var source *nacosSource
	err = f.startup.try(ctx, func() (err error) {
		source, err = openNacos(ctx, f.Source, f.SourceUser, env.Getenv("NACOS_PASSWORD"), transport)
		return err
	})
	if err != nil {
		return nil, err
	}
	if source.base == server.URL+"/nacos" {
		return nil, command.Usage("%s is also the target; set the address of Nacre with --server", f.Source)
	}
	l := &link{source: source, server: server, readOnly: readOnly, sourceUser: f.SourceUser}
	return l, f.startup.try(ctx, func() error { return l.refresh(ctx) })
}

// PlanCmd prints the changes that the server would make to the tables of an external database at startup.
type PlanCmd struct {
	DryRun      bool   `name:"dry-run" help:"No effect: the command never executes the statements. The server does so when it starts."`
	MySQLDSN    string `name:"mysql-dsn" env:"NACRE_MYSQL_DSN" placeholder:"DSN" help:"MySQL DSN: user:password@tcp(host:3306)/database."`
	PostgresURL string `name:"postgres-url" env:"NACRE_POSTGRES_URL" placeholder:"URL" help:"PostgreSQL URL: postgres://user:password@host:5432/database."`
}

// Help implements kong.HelpProvider.
func (*PlanCmd) Help() string {
	return "With --storage mysql or postgres, the server updates the tables of its database at startup, including tables created by Nacos. This command prints the SQL statements. " +
		"Without a DSN or URL, it finds the database as the server does: in the environment, the settings file or the mounted files of Nacos."
}

// Validate implements kong.Validatable.
func (c *PlanCmd) Validate() error {
	if c.MySQLDSN != "" && c.PostgresURL != "" {
		return errors.New("set either --mysql-dsn or --postgres-url")
	}
	return nil
}

// database returns settings for the database that --postgres-url or --mysql-dsn names. Without these flags, it uses the
// database in the server's own settings.
func (c *PlanCmd) database(env *command.Env) (settings.Settings, error) {
	set := settings.Default()
	switch {
	case c.PostgresURL != "":
		set.UseDatabase(settings.StoragePostgres, c.PostgresURL)
	case c.MySQLDSN != "":
		set.UseDatabase(settings.StorageMySQL, c.MySQLDSN)
	default:
		flags := make(map[string]string)
		command.ResolveSettingsFile(flags)
		set, _, err := settings.Load(settings.Input{Flags: flags, Environ: env.Environ, Service: true})
		if dsn, _ := set.DSN(); dsn != "" {
			// Errors in other settings are ignored, because the plan needs only the database.
			return set, nil
		}
		return set, cmp.Or(err, command.Usage("the server's settings name no database; set --mysql-dsn or --postgres-url"))
	}
	return set, nil
}

// Run implements the command.
func (c *PlanCmd) Run(env *command.Env) error {
	set, err := c.database(env)
	if err != nil {
		return err
	}
	if err := set.CheckDSN(); err != nil {
		return err
	}
	plan, err := env.Plan(env.Context(), set)
	if err != nil {
		return err
	}
	if len(plan) == 0 {
		fmt.Fprintln(env.Stdout, "-- tables are up to date")
	}
	if len(plan) > 0 {
		fmt.Fprintln(env.Stderr, "-- Nacos and Nacre don't share through the database: instances, service settings, and canary releases by label or percentage.")
	}
	for _, statement := range plan {
		// An SQL comment is a note for the operator. It goes to standard error, so that it is seen even if the statements
		// are redirected to a file.
		if strings.HasPrefix(statement, "-- ") {
			fmt.Fprintln(env.Stderr, statement)
			continue
		}
		fmt.Fprintf(env.Stdout, "%s;\n", strings.TrimSuffix(strings.TrimSpace(statement), ";"))
	}
	return nil
}
