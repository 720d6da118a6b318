// Package cli implements the command line of nacre: its commands and their exit codes.
//
// Every command is a struct with a field in root and a Run method, which takes a *command.Env and, if it calls
// a server, a *client.Client. Each family of commands has a package; what they share is in cli/internal.
package cli

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/nacre-server/nacre/cli/admin"
	"github.com/nacre-server/nacre/cli/backups"
	"github.com/nacre-server/nacre/cli/configs"
	"github.com/nacre-server/nacre/cli/demo"
	"github.com/nacre-server/nacre/cli/doctor"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/login"
	"github.com/nacre-server/nacre/cli/migrate"
	"github.com/nacre-server/nacre/cli/serve"
	"github.com/nacre-server/nacre/cli/services"
	"github.com/nacre-server/nacre/cli/transfer"
	"github.com/nacre-server/nacre/cli/watch"
)

// Env holds what commands need besides their arguments.
type Env = command.Env

// Exit codes of Main.
const (
	ExitOK       = command.ExitOK
	ExitFail     = command.ExitFail
	ExitUsage    = command.ExitUsage
	ExitNotFound = command.ExitNotFound
	ExitDiffers  = command.ExitDiffers
	ExitConflict = command.ExitConflict
)

// root lists the commands.
type root struct {
	PrintVersion versionFlag `name:"version" help:"Print the version."`

	Serve serve.Cmd `cmd:"" group:"start" default:"withargs" help:"Run a server. \"nacre\" without a command does the same."`
	Demo  demo.Cmd  `cmd:"" group:"start" help:"Try Nacre on a temporary cluster with sample applications."`

	Get        configs.GetCmd        `cmd:"" group:"configs" help:"Print a configuration, or the value of one key."`
	Put        configs.PutCmd        `cmd:"" group:"configs" help:"Publish a configuration from a file or standard input."`
	Set        configs.SetCmd        `cmd:"" group:"configs" help:"Set keys in a configuration."`
	Unset      configs.UnsetCmd      `cmd:"" group:"configs" help:"Remove keys from a configuration."`
	Edit       configs.EditCmd       `cmd:"" group:"configs" help:"Edit a configuration in your editor."`
	Ls         configs.LsCmd         `cmd:"" group:"configs" help:"List configurations."`
	Search     configs.SearchCmd     `cmd:"" group:"configs" help:"Search names, contents and keys of configurations."`
	History    configs.HistoryCmd    `cmd:"" group:"configs" help:"List the changes of a configuration."`
	Diff       configs.DiffCmd       `cmd:"" group:"configs" help:"Compare revisions, namespaces, or a file and the server."`
	Promote    configs.PromoteCmd    `cmd:"" group:"configs" help:"Carry changed keys to the next stage, or check what is pending."`
	Rollback   configs.RollbackCmd   `cmd:"" group:"configs" help:"Restore an earlier version of a configuration or namespace."`
	Rm         configs.RmCmd         `cmd:"" group:"configs" help:"Delete configurations."`
	Apply      configs.ApplyCmd      `cmd:"" group:"configs" help:"Make a namespace match a folder, for example of a git repository."`
	Request    configs.RequestCmd    `cmd:"" group:"configs" help:"List, review and publish requests for approval."`
	Rollout    configs.RolloutCmd    `cmd:"" group:"configs" help:"List and steer guarded rollouts."`
	Import     transfer.ImportCmd    `cmd:"" group:"configs" help:"Import configurations from a ZIP file or a folder; previews the changes."`
	Export     transfer.ExportCmd    `cmd:"" group:"configs" help:"Export the configurations of a namespace to a ZIP file or a folder."`
	Namespaces configs.NamespacesCmd `cmd:"" group:"configs" help:"List, create and delete namespaces."`
	Services   services.Cmd          `cmd:"" group:"configs" help:"List services, or the instances of one."`
	Instance   services.InstanceCmd  `cmd:"" group:"configs" help:"Take an instance offline, or bring it back."`
	Host       services.HostCmd      `cmd:"" group:"configs" help:"Take all instances at an address offline, or bring them back."`
	Watch      watch.Cmd             `cmd:"" group:"configs" help:"Print events of a server as they happen."`

	Login      login.Cmd        `cmd:"" group:"login" help:"Log in to a server, which other commands then use."`
	Logout     login.LogoutCmd  `cmd:"" group:"login" help:"End the login to a server, and remove its context."`
	Context    login.ContextCmd `cmd:"" group:"login" help:"List and select the servers that you logged in to."`
	Token      login.TokenCmd   `cmd:"" group:"login" help:"Create, list and revoke API tokens for scripts and CI."`
	Completion CompletionCmd    `cmd:"" group:"login" help:"Print a script that completes commands and names in your shell."`

	Config  serve.ConfigCmd    `cmd:"" group:"server" help:"Inspect settings."`
	Doctor  doctor.Cmd         `cmd:"" group:"server" help:"Check a server and its cluster, and suggest fixes."`
	Health  serve.HealthCmd    `cmd:"" group:"server" help:"Check whether the server on this machine is ready, for containers."`
	Backup  backups.BackupCmd  `cmd:"" group:"server" help:"Back up a running server to a file."`
	Backups backups.ListCmd    `cmd:"" group:"server" help:"List backups with their times and contents."`
	Restore backups.RestoreCmd `cmd:"" group:"server" help:"Restore a server from a backup; previews the changes."`
	Cluster admin.ClusterCmd   `cmd:"" group:"server" help:"Manage a cluster."`
	Secrets admin.SecretsCmd   `cmd:"" group:"server" help:"Manage the key that encrypts stored contents."`
	Migrate migrate.Cmd        `cmd:"" group:"server" help:"Move from Nacos: copy from a running server, or preview the changes to its tables."`
	Audit   admin.AuditCmd     `cmd:"" group:"server" help:"Work with the audit log."`
	User    admin.UserCmd      `cmd:"" group:"server" help:"Manage users and their permissions."`

	Maintenance serve.MaintenanceCmd `cmd:"" group:"server" help:"Stop or start the server in a container, without ending the container."`

	Version VersionCmd `cmd:"" group:"server" help:"Print the version."`
	Man     ManCmd     `cmd:"" hidden:"" help:"Write the man pages to a folder."`
}

// groups are the sections of the list of commands.
var groups = []kong.Group{
	{Key: "start", Title: "Getting started:"},
	{Key: "configs", Title: "Configurations and services:"},
	{Key: "login", Title: "Your shell:"},
	{Key: "server", Title: "Servers:"},
}

// readingCommands are the last words of the commands that read a server or its files, but don't change them.
var readingCommands = []string{
	"backup", "backups", "diff", "doctor", "export", "get", "history", "login", "ls", "members", "search", "services", "show", "status",
	"use", "verify", "watch",
}

// unusedCommands returns patterns that match all commands except the command in args, so that the parser Kong can skip them.
// It returns nil if args names no known command, or the command `man`. Kong would take ten milliseconds to read the flags of
// all commands.
func unusedCommands(args []string) []string {
	if len(args) == 0 || args[0] == "man" {
		return nil
	}
	var unused []string
	isKnown := false
	for field := range reflect.TypeFor[root]().Fields() {
		_, isCommand := field.Tag.Lookup("cmd")
		switch {
		case !isCommand:
		case strings.ToLower(field.Name) == args[0]:
			isKnown = true
		default:
			unused = append(unused, field.Name)
		}
	}
	if !isKnown {
		return nil
	}
	return []string{`^root\.(` + strings.Join(unused, "|") + `)$`}
}

// kongExit is a panic value. It passes the exit code that kong requests, for example after --help, to Main.
type kongExit int

// newParser returns the parser of all commands, except those that match the patterns in `unused`.
func newParser(env *Env, help kong.HelpPrinter, unused []string) *kong.Kong {
	commands := &root{}
	commands.Serve.Init()
	commands.Config.Check.Init()
	parser, err := kong.New(commands,
		kong.Name("nacre"),
		kong.Description("Nacre is a configuration and service-discovery server that is compatible with Nacos."),
		kong.Writers(output.Unguarded(env.Stdout), env.Stderr), // the help asks the terminal for its width
		kong.ExplicitGroups(groups),
		kong.KindMapper(reflect.Bool, switchMapper{}),
		kong.TypeMapper(reflect.TypeFor[time.Duration](), kong.MapperFunc(decodeDuration)),
		kong.Help(help),
		kong.PostBuild(addExamples),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}),
		kong.Exit(func(code int) { panic(kongExit(code)) }),
		kong.IgnoreFields(unused...),
	)
	if err != nil {
		panic(err) // a bug in the struct above, not a user error
	}
	return parser
}

// Main runs the command in the arguments `typed` and returns the exit code of the process. ctx must end when the
// process receives a stop signal.
func Main(ctx context.Context, typed []string, env Env) (code int) {
	help, args := helpPrinter(normalize(typed))
	env.Start(ctx)
	env.CheckStdout()
	env.GuardTerminal()
	env.LogJSON = serve.LogsJSON(args, &env)
	parser := newParser(&env, help, unusedCommands(args))
	defer func() {
		if r := recover(); r != nil {
			s, ok := r.(kongExit)
			if !ok {
				panic(r)
			}
			code = cmp.Or(int(s), env.Report(nil))
		}
	}()
	defer env.Close()
	tree := parser.Model.Node
	if len(args) > 0 && args[0] == completeCommand {
		complete(&env, tree, args[1:])
		return command.ExitOK
	}
	line := scanCommandLine(tree, args)
	env.ErrorsAsJSON = line.selectsJSON()
	var call *kong.Context
	err := cmp.Or(checkCommand(tree, args), line.checkDashes())
	if err == nil {
		call, err = parser.Parse(args)
	}
	env.Writes = err == nil && !slices.Contains(readingCommands, call.Selected().Name)
	if err == nil {
		err = checkEmptyValues(call)
	}
	if err != nil {
		hints := subcommandHint(tree, args) + flagOrderHint(tree, args) + line.foreignFlagHints(&env) + "\n" + usageHint(tree, args)
		return env.Report(withFormatHint(typed, command.Usage("%s", withoutLogins(clarifyError(err).Error()+hints, args))))
	}
	env.Args = args
	return env.Report(withFormatHint(typed, call.Run(&env)))
}
