package configs

import (
	"cmp"
	"fmt"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/resource"
)

// HistoryCmd lists the changes of a configuration.
type HistoryCmd struct {
	Name  string `arg:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID. It may be deleted."`
	Limit int    `default:"20" placeholder:"N" help:"Maximum number of changes, up to 500, or 0 for all."`
	output.Flags
	client.ConfigFlags
}

// Run implements the command.
func (c *HistoryCmd) Run(env *command.Env) error {
	if err := checkLimit(c.Limit); err != nil {
		return err
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	k, err := c.Key(env.Context(), server, c.Name)
	if err != nil {
		return err
	}
	list, err := c.versions(env, server, k)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return server.NotFoundError(env.Context(), k)
	}
	return c.Print(env.Stdout, list, func() error {
		t := output.NewColumns(env.Stdout, "REVISION", "TIME", "BY", "CHANGE", "SIZE", "COMMENT")
		for _, v := range list {
			size := "-"
			if v.Op != "D" && v.Known {
				size = output.Bytes(v.Size)
			}
			t.Row(v.Revision, output.LocalTime(v.AtMs), output.OrDash(cmp.Or(v.Operator, v.From)), describeChange(&v), size, v.Comment)
		}
		return t.Flush()
	})
}

// checkLimit checks the flag --limit, which is 0 for all.
func checkLimit(limit int) error {
	if limit < 0 || limit > client.MaxPageSize {
		return command.Usage("--limit is %d, must be 1 to %d, or 0 for all", limit, client.MaxPageSize)
	}
	return nil
}

// versions returns all changes of a configuration, or the newest up to --limit.
func (c *HistoryCmd) versions(env *command.Env, server *client.Client, k resource.ConfigKey) ([]client.VersionRow, error) {
	var all []client.VersionRow
	size := min(cmp.Or(c.Limit, client.MaxPageSize)+1, client.MaxPageSize) // one more shows whether there are older ones
	for before := uint64(0); ; {
		page, err := server.Versions(env.Context(), k, before, size)
		if all = append(all, page...); c.Limit > 0 && len(all) > c.Limit {
			fmt.Fprintln(env.Stderr, "older changes are not shown; --limit 0 shows all")
			return all[:c.Limit], nil
		}
		if err != nil || len(page) < size {
			return all, err
		}
		last := page[len(page)-1].Revision
		if last == before || last == 0 {
			return nil, fmt.Errorf("cannot read the history of %s before revision %d; use --limit", k, last)
		}
		before = last
	}
}

// describeChange describes a change, such as "created" or "updated (restore of 41)".
func describeChange(v *client.VersionRow) string {
	text := map[string]string{"I": "created", "U": "updated", "D": "deleted"}[v.Op]
	switch {
	case v.Kind == "undo" && v.FromRevision > 0: // that revision is the one it returns to
		text += fmt.Sprintf(" (undo, back to %d)", v.FromRevision)
	case v.Kind != "" && v.FromRevision > 0:
		text += fmt.Sprintf(" (%s of %d)", v.Kind, v.FromRevision)
	case v.Kind != "":
		text += " (" + v.Kind + ")"
	}
	if o := v.Origin; o != nil {
		text += fmt.Sprintf(" from %s, revision %d", o.Namespace, o.Revision)
	}
	if v.GrayName != "" {
		text += ", canary " + v.GrayName
	}
	return text
}
