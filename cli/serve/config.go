package serve

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/installation"
	"github.com/nacre-server/nacre/server/base/settings"
)

// ConfigCmd holds the commands for settings.
type ConfigCmd struct {
	Check CheckCmd `cmd:"" help:"Check the settings, and print those that were set with their value and source; exits with 2 if a setting is invalid."`
}

// CheckCmd prints the settings that serve would use.
type CheckCmd struct {
	All *bool `help:"Also print the settings that have their defaults. --all=off omits them in a pipe, too."`
	output.Flags
	settingFlags
}

// Help implements kong.HelpProvider.
func (*CheckCmd) Help() string {
	return "With --all, with --output json or yaml, and in a pipe, it also prints the defaults.\n\n" +
		"As root, it also checks that the server's user can use the files and folders. With --config " + settings.ServiceFile +
		", that is the user of the systemd unit. Otherwise, it warns of what the owner of data-dir can't use."
}

// settingsReport is the result of nacre config check as JSON.
type settingsReport struct {
	Valid    bool          `json:"valid"`
	Settings []settingLine `json:"settings"`
	Warnings []string      `json:"warnings"`
	Errors   []string      `json:"errors"`
	// Database is nil with embedded storage.
	Database *settings.DatabaseSummary `json:"database,omitempty"`
}

// settingLine is one setting in the report. From is "default", or the flag, variable or file that sets it. Secrets
// are masked.
type settingLine struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	From  string `json:"from"`
}

// Run implements the command. It doesn't start a server or access any data.
func (c *CheckCmd) Run(env *command.Env) error {
	input := c.input(env.Environ)
	input.Service = true
	s, warnings, wrong := settings.Load(input)
	if wrong == nil {
		var more []string
		more, wrong = checkFiles(env.Context(), s)
		warnings = append(warnings, more...)
	}
	var database *settings.DatabaseSummary
	if wrong == nil {
		database, wrong = env.CheckStorage(s)
	}
	if wrong == nil {
		warnings = append(warnings, s.Takeover().Conflicts...)
	}
	all := settingsReport{Valid: wrong == nil, Database: database, Settings: []settingLine{}, Warnings: append([]string{}, warnings...), Errors: []string{}}
	showsDefaults := c.showsDefaults(env.Stdout)
	omitted := 0
	for _, l := range s.Describe() {
		if l.From == settings.FromDefault && !showsDefaults {
			omitted++
			continue
		}
		all.Settings = append(all.Settings, settingLine{l.Name, l.Value, string(l.From)})
	}
	if wrong != nil {
		all.Errors = strings.Split(wrong.Error(), "\n")
	}
	err := c.Print(env.Stdout, all, func() error { return printSettings(env.Stdout, append(all.Settings, databaseLines(database)...)) })
	if err != nil {
		return err
	}
	if omitted > 0 {
		fmt.Fprintf(env.Stderr, "%d settings have their defaults. To list them, add --all.\n", omitted)
	}
	for _, text := range warnings {
		fmt.Fprintf(env.Stderr, "nacre: warning: %s\n", text)
	}
	if wrong == nil {
		fmt.Fprintln(env.Stderr, "The settings are valid. Ports, databases and other nodes were not tried.")
		if s.Config == "" && installation.HasService() {
			fmt.Fprintf(env.Stderr, "These are not the settings of the service. To check those, add --config %s.\n", settings.ServiceFile)
		}
		if s.Takeover().JDBCParams != "" {
			fmt.Fprintln(env.Stderr, "To compare the time zone with the history of Nacos, run `nacre migrate plan` with the same settings.")
		}
	}
	return wrong
}

// databaseLines returns the rows that show the parts of the masked DSN.
func databaseLines(d *settings.DatabaseSummary) []settingLine {
	if d == nil {
		return nil
	}
	return []settingLine{
		{"database.host", d.Host.Value, d.Host.From},
		{"database.name", d.Name.Value, d.Name.From},
		{"database.time-zone", cmp.Or(d.TimeZone.Value, "known at the start"), d.TimeZone.From},
		{"database.encryption", d.Encryption.Value, d.Encryption.From},
	}
}

// showsDefaults reports whether settings that have their default value are printed too. If --all is given, its value is
// the answer. Otherwise, they are left out only of text on a terminal, because scripts rely on the full list.
func (c *CheckCmd) showsDefaults(out io.Writer) bool {
	if c.All != nil {
		return *c.All
	}
	return !c.IsText() || !output.IsTerminal(out)
}

// printSettings prints the settings that were set, then the defaults.
func printSettings(out io.Writer, lines []settingLine) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "SETTING\tVALUE\tFROM")
	for _, defaults := range []bool{false, true} {
		for _, l := range lines {
			if isDefault := l.From == string(settings.FromDefault); isDefault == defaults {
				fmt.Fprintf(w, "%s\t%s\t%s\n", l.Name, output.OrDash(l.Value), l.From)
			}
		}
	}
	return w.Flush()
}
