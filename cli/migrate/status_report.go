package migrate

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
)

// statusReport is the result of StatusCmd.
type statusReport struct {
	Source string `json:"source"`
	Server string `json:"server"`
	// CanSwitch is about the applications, CanSwitchOff about Nacos. Both are false if the answer is unknown.
	CanSwitch    bool           `json:"canSwitch"`
	CanSwitchOff bool           `json:"canSwitchOff"`
	Instances    instanceCounts `json:"instances"`
	Applications []*application `json:"applications"`
	// Unknown has what couldn't be checked, and why.
	Unknown []string `json:"unknown"`
	// Pending has the changes at Nacos that Nacre lacks.
	Pending []string `json:"pending"`
	// Unreachable says why applications can't connect to Nacre.
	Unreachable []string `json:"unreachable"`
	// Logins has the reasons why Nacre may refuse applications.
	Logins []string `json:"logins"`
	// Refused has the applications that Nacre is refusing. No flag ignores them.
	Refused []string `json:"refused"`
	// Bridge says why the providers at Nacos are no longer mirrored.
	Bridge []string `json:"bridge"`
	// InvalidNames lists the services that have instances at Nacos, but whose names Nacre refuses.
	InvalidNames []string `json:"invalidNames"`
	// LeftBehind has what only Nacos has, and no command copies.
	LeftBehind []string `json:"leftBehind"`
	// Detached has what was changed only in Nacre, so that it no longer follows Nacos. It changes neither answer.
	Detached []string `json:"detached"`

	// switchIsUnknown means that a part of Unknown concerns CanSwitch.
	switchIsUnknown bool
	notCopied       string
}

func (r *statusReport) addLogin(format string, args ...any) {
	r.Logins = append(r.Logins, fmt.Sprintf(format, args...))
}

// answer is yes unless there are obstacles, or the check is incomplete.
type answer struct {
	obstacles []string
	isUnknown bool
}

func (a answer) isYes() bool { return len(a.obstacles) == 0 && !a.isUnknown }

func (a answer) String() string {
	switch {
	case len(a.obstacles) > 0:
		return "No: " + strings.Join(a.obstacles, "; ") + "."
	case a.isUnknown:
		return "Unknown: the check is incomplete."
	}
	return "Yes."
}

// err returns the error with the exit code of the answer.
func (a answer) err() error {
	switch {
	case len(a.obstacles) > 0:
		return command.Exit(command.ExitDiffers, errors.New(strings.Join(a.obstacles, "; ")))
	case a.isUnknown:
		return errors.New("no obstacle was found, but the check is incomplete")
	}
	return nil
}

// toSwitch answers whether applications can switch to Nacre.
func (r *statusReport) toSwitch() answer {
	a := answer{isUnknown: r.switchIsUnknown}
	if n := len(r.Pending); n > 0 {
		a.obstacles = append(a.obstacles, output.Plural(n, "change at Nacos is", "changes at Nacos are")+" not on Nacre")
	}
	if len(r.Unreachable) > 0 {
		a.obstacles = append(a.obstacles, "applications can't reach Nacre (if a proxy forwards their requests, add --ignore reach)")
	}
	if len(r.Logins) > 0 {
		a.obstacles = append(a.obstacles, "applications may be unable to log in (once they all can, add --ignore logins)")
	}
	if len(r.Refused) > 0 {
		a.obstacles = append(a.obstacles, "Nacre is refusing applications")
	}
	if len(r.Bridge) > 0 {
		a.obstacles = append(a.obstacles, "the bridge doesn't mirror the providers at Nacos")
	}
	if n := len(r.InvalidNames); n > 0 {
		a.obstacles = append(a.obstacles, output.Plural(n, "service has a name", "services have names")+" that Nacre refuses")
	}
	if len(r.LeftBehind) > 0 {
		a.obstacles = append(a.obstacles, "AI resources exist only at Nacos (if none is needed, add --ignore ai)")
	}
	return a
}

// toSwitchOff answers whether Nacos can be switched off.
func (r *statusReport) toSwitchOff() answer {
	a := answer{obstacles: r.toSwitch().obstacles, isUnknown: len(r.Unknown) > 0}
	if n := len(r.Applications); n > 0 {
		a.obstacles = slices.Insert(a.obstacles, 0, output.Plural(n, "application still uses Nacos", "applications still use Nacos"))
	}
	return a
}

func (r *statusReport) show(out io.Writer, l *link, verbose bool) error {
	if len(r.Applications) > 0 {
		table := output.NewColumns(out, "APPLICATION", "ADDRESSES", "PROVIDES", "SUBSCRIBES TO", "LISTENS TO")
		for _, a := range r.Applications {
			table.Row(cmp.Or(a.Name, "unknown"), brief(a.Addresses), brief(a.Provides), brief(a.Subscribes), brief(a.Listens))
		}
		if err := table.Flush(); err != nil {
			return err
		}
		fmt.Fprintln(out)
	}
	printLines(out, "pending  ", r.Pending, verbose)
	printLines(out, "detached  ", r.Detached, verbose)
	printLines(out, "unreachable  ", r.Unreachable, verbose)
	printLines(out, "login  ", r.Logins, verbose)
	printLines(out, "refused  ", r.Refused, verbose)
	printLines(out, "bridge  ", r.Bridge, verbose)
	printLines(out, "invalid name  ", r.InvalidNames, verbose)
	printLines(out, "left behind  ", r.LeftBehind, verbose)
	printLines(out, "unknown  ", r.Unknown, true)
	fmt.Fprintln(out, r.Instances)
	fmt.Fprint(out, r.notCopied)
	fmt.Fprintf(out, "\nCan applications switch?    %s\n", r.toSwitch())
	_, err := fmt.Fprintf(out, "Can Nacos be switched off?  %s\n", r.toSwitchOff())
	switch {
	case r.CanSwitchOff:
		_, err = fmt.Fprintf(out, "Stop following Nacos, run `%s` for a last comparison, and switch Nacos off.\n", l.command("follow", "--once"))
	case len(r.Pending) > 0:
		_, err = fmt.Fprintf(out, "`%s` copies changes; with --overwrite, it also replaces what was changed in Nacre.\n", l.command("follow", "--once"))
	case r.Instances.Nacos > r.Instances.MirroredToNacre:
		_, err = fmt.Fprintf(out, "Switch the applications that call each other together, or run `%s`.\n", l.command("follow", "--instances"))
	}
	return err
}

// brief returns the first entry of a list, and the number of the others.
func brief(list []string) string {
	switch len(list) {
	case 0:
		return "-"
	case 1:
		return list[0]
	}
	return fmt.Sprintf("%s and %d more", list[0], len(list)-1)
}
