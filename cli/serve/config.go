package serve

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/settings"
)

// ConfigCmd holds the commands for settings.
type ConfigCmd struct {
	Check CheckCmd `cmd:"" help:"Print each setting with its value and source; exits with 2 if a setting is invalid."`
}

// CheckCmd prints the settings that serve would use.
type CheckCmd struct {
	output.Flags
	settingFlags
}

// settingsReport is the result of nacre config check as JSON.
type settingsReport struct {
	Valid    bool          `json:"valid"`
	Settings []settingLine `json:"settings"`
	Warnings []string      `json:"warnings"`
	Errors   []string      `json:"errors"`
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
	if wrong == nil && s.External() {
		wrong = env.CheckDSN(s)
	}
	all := settingsReport{Valid: wrong == nil, Settings: []settingLine{}, Warnings: append([]string{}, warnings...), Errors: []string{}}
	for _, l := range s.Describe() {
		all.Settings = append(all.Settings, settingLine{l.Name, l.Value, string(l.From)})
	}
	if wrong != nil {
		all.Errors = strings.Split(wrong.Error(), "\n")
	}
	err := c.Print(env.Stdout, all, func() error { return printSettings(env.Stdout, all.Settings) })
	if err != nil {
		return err
	}
	for _, text := range warnings {
		fmt.Fprintf(env.Stderr, "nacre: warning: %s\n", text)
	}
	if wrong == nil {
		fmt.Fprintln(env.Stderr, "The settings are valid. Ports, databases and other nodes were not tried.")
	}
	return wrong
}

// printSettings prints the settings that were set, then the defaults. In a terminal, it only counts the defaults,
// which would scroll the others out of sight.
func printSettings(out io.Writer, lines []settingLine) error {
	var set, defaults []settingLine
	for _, l := range lines {
		if l.From == string(settings.FromDefault) {
			defaults = append(defaults, l)
		} else {
			set = append(set, l)
		}
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	printRows := func(rows []settingLine) {
		for _, l := range rows {
			fmt.Fprintf(w, "%s\t%s\t%s\n", l.Name, output.OrDash(l.Value), l.From)
		}
	}
	fmt.Fprintln(w, "SETTING\tVALUE\tFROM")
	printRows(set)
	if output.IsTerminal(out) {
		fmt.Fprintf(w, "\n%d settings have their defaults. To list them, add | more.\n", len(defaults))
	} else {
		printRows(defaults)
	}
	return w.Flush()
}
