package cli

import (
	"cmp"
	"fmt"
	"io"

	"github.com/alecthomas/kong"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/version"
)

// VersionCmd prints the version.
type VersionCmd struct {
	output.Flags
}

// versionResult is the result of VersionCmd for scripts. Unknown values are "".
type versionResult struct {
	Version  string `json:"version"`
	Tag      string `json:"tag"`
	Commit   string `json:"commit"`
	Date     string `json:"date"`
	Modified bool   `json:"modified"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// Run implements the command.
func (c *VersionCmd) Run(env *command.Env) error {
	i := version.Get()
	return c.Print(env.Stdout, versionResult(i), func() error { return printVersion(env.Stdout) })
}

// versionFlag is the flag --version, which does the same as the command.
type versionFlag bool

// BeforeReset implements kong's hook, which runs before arguments are validated.
func (versionFlag) BeforeReset(app *kong.Kong) error {
	if err := printVersion(app.Stdout); err != nil {
		return err
	}
	app.Exit(command.ExitOK)
	return nil
}

func printVersion(w io.Writer) error {
	i := version.Get()
	_, err := fmt.Fprintf(w, "nacre %s\ncommit %s\n%s %s\ntag %s\ndate %s\n",
		i.Version, cmp.Or(i.Commit, "unknown"), i.Go, i.Platform, cmp.Or(i.Tag, "none"), cmp.Or(i.Date, "unknown"))
	return err
}
