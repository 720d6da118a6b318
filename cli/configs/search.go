package configs

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/resource"
)

// SearchCmd searches configurations.
type SearchCmd struct {
	Query     []string `arg:"" help:"Words, \"quoted text\", and operators such as key:spring.redis.host, type:yaml, group:, app:, owner: or changed:<7d. A minus excludes a term."`
	Namespace string   `short:"n" placeholder:"ID" help:"Only this namespace (default: all)."`
	Group     string   `short:"g" placeholder:"GROUP" help:"Only groups whose names contain this text."`
	Limit     int      `default:"100" placeholder:"N" help:"Maximum number of configurations, up to 500."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*SearchCmd) Help() string {
	return `Searches names, descriptions, contents and key paths, ignoring case. Prints one line per match: NAMESPACE/GROUP/DATAID:LINE: TEXT. Put -- in front of terms that start with a minus.

Exit codes: 0 found, 3 nothing found, 1 failed, 2 invalid usage.`
}

// searchResult is a configuration in the search results.
type searchResult struct {
	client.ConfigRow
	Hits []struct {
		Field   string `json:"field"`
		Variant string `json:"variant"`
		Line    int    `json:"line"`
		Path    string `json:"path"`
		Before  string `json:"before"`
		Match   string `json:"match"`
		After   string `json:"after"`
	} `json:"hits"`
}

// Run implements the command.
func (c *SearchCmd) Run(env *command.Env, server *client.Client) error {
	if c.Limit < 1 || c.Limit > 500 {
		return command.Usage("--limit is %d, must be 1 to 500", c.Limit)
	}
	text := strings.Join(c.Query, " ")
	if c.Group != "" {
		if err := resource.CheckName(resource.FieldGroup, c.Group); err != nil {
			return command.Usage("--group: %v", err)
		}
		text = "group:" + c.Group + " " + text
	}
	query := url.Values{"q": {text}, "size": {strconv.Itoa(c.Limit)}}
	if c.Namespace != "" {
		query.Set("namespace", c.Namespace)
	}
	page := struct {
		Total   int
		Configs []searchResult
	}{Configs: []searchResult{}}
	if err := server.Get(env.Context(), "/search", query, &page); err != nil {
		return err
	}
	err := c.Print(env.Stdout, page.Configs, func() error {
		for i := range page.Configs {
			if _, err := fmt.Fprint(env.Stdout, page.Configs[i].lines()); err != nil {
				return err
			}
		}
		if more := page.Total - len(page.Configs); more > 0 {
			fmt.Fprintf(env.Stderr, "%s not shown; use --limit or a more specific search\n", output.Plural(more, "more configuration is", "more configurations are"))
		}
		return nil
	})
	if err == nil && page.Total == 0 {
		return command.Exit(command.ExitNotFound, errors.New("nothing found"))
	}
	return err
}

// lines returns one line for each match in the content. If only other fields match, it returns just the
// configuration's name.
func (f *searchResult) lines() string {
	var b strings.Builder
	for _, h := range f.Hits {
		if h.Field != "content" {
			continue
		}
		name := f.Key().String()
		if h.Variant != "" {
			name += " (canary " + h.Variant + ")"
		}
		fmt.Fprintf(&b, "%s:%d: %s\n", name, h.Line, output.Printable(strings.TrimSpace(h.Before+h.Match+h.After)))
	}
	if b.Len() == 0 {
		return f.Key().String() + "\n"
	}
	return b.String()
}
