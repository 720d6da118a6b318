package configs

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
)

// SearchCmd searches configurations.
type SearchCmd struct {
	Query     []string `arg:"" help:"Words, \"quoted text\", and operators such as key:spring.redis.host, type:yaml, group:, app:, owner: or changed:<7d. A minus excludes a term."`
	Namespace string   `short:"n" placeholder:"ID" help:"Only this namespace (default: all)."`
	Group     string   `short:"g" placeholder:"GROUP" help:"Only groups whose names contain this text."`
	Limit     int      `default:"100" placeholder:"N" help:"Maximum number of configurations, up to 500, or 0 for all."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*SearchCmd) Help() string {
	return `Searches names, descriptions, contents and key paths, ignoring case. Prints every matching line as NAMESPACE/GROUP/DATAID:LINE: TEXT, and names the configurations whose contents are hidden from you. key: matches whole parts of a path. Put -- in front of terms that start with a minus.

A word with a star, such as 'order-*', also matches whole data IDs.

Exit codes: 0 found, 3 nothing found, 1 failed or incomplete, 2 invalid usage.`
}

// searchResult is a configuration in the search results.
type searchResult struct {
	client.ConfigRow
	Hits    []apitypes.SearchHit `json:"hits"`
	Matches int                  `json:"matches"`
	Omitted int                  `json:"omitted"`
}

// Run implements the command.
func (c *SearchCmd) Run(env *command.Env, server *client.Client) error {
	if err := checkLimit(c.Limit); err != nil {
		return err
	}
	text := strings.Join(c.Query, " ")
	if c.Group != "" {
		if err := resource.CheckName(resource.FieldGroup, c.Group); err != nil {
			return command.Usage("--group: %v", err)
		}
		text = "group:" + c.Group + " " + text
	}
	query := url.Values{"q": {text}}
	if c.Namespace != "" {
		namespace, err := server.ExistingNamespace(env.Context(), c.Namespace)
		if err != nil {
			return client.AsNotFound(err)
		}
		query.Set("namespace", namespace)
	}
	page, err := c.find(env, server, query)
	if err != nil {
		return err
	}
	err = c.Print(env.Stdout, page.Configs, func() error {
		for i := range page.Configs {
			if _, err := fmt.Fprint(env.Stdout, page.Configs[i].lines()); err != nil {
				return err
			}
		}
		return nil
	})
	for _, u := range page.Unsearched {
		name := resource.ConfigKey{Namespace: u.Namespace, Group: u.Group, DataID: u.DataID}
		fmt.Fprintf(env.Stderr, "%s was not searched, because its content is hidden\n", name)
	}
	if err = cmp.Or(err, page.incomplete(c.Limit > 0)); err != nil {
		return err
	}
	if more := page.Total - len(page.Configs); more > 0 {
		fmt.Fprintf(env.Stderr, "%s not shown; --limit 0 shows all\n", output.Plural(more, "more configuration is", "more configurations are"))
	}
	if page.Total == 0 {
		return command.Exit(command.ExitNotFound, errors.New("nothing found"))
	}
	return nil
}

// searchPage is the server's response to a search.
type searchPage struct {
	Total, Pages int
	More         bool
	Unreached    []apitypes.UnreachedNode
	Configs      []searchResult
	Unsearched   []apitypes.UnsearchedConfig
}

// find returns the results of all pages, or the first ones up to --limit.
func (c *SearchCmd) find(env *command.Env, server *client.Client, query url.Values) (*searchPage, error) {
	all := &searchPage{Configs: []searchResult{}}
	query.Set("size", strconv.Itoa(cmp.Or(c.Limit, client.MaxPageSize)))
	for number := 1; ; number++ {
		query.Set("page", strconv.Itoa(number))
		var page searchPage
		if err := server.Get(env.Context(), "/search", query, &page); err != nil {
			return nil, err
		}
		all.Total, all.More, all.Unsearched = max(all.Total, page.Total), page.More, page.Unsearched
		all.Configs, all.Unreached = append(all.Configs, page.Configs...), append(all.Unreached, page.Unreached...)
		if c.Limit > 0 || number >= page.Pages {
			return all, nil
		}
	}
}

// incomplete returns an error if results are missing, other than those beyond --limit.
func (p *searchPage) incomplete(limited bool) error {
	switch {
	case len(p.Unreached) > 0:
		return fmt.Errorf("the results are incomplete: node %s did not respond", apitypes.NamesOf(p.Unreached))
	case slices.ContainsFunc(p.Configs, func(r searchResult) bool { return r.Omitted > 0 }):
		return errors.New("the results are incomplete: there are too many matches; use a more specific search")
	case !limited && (p.More || len(p.Configs) < p.Total):
		return errors.New("the results are incomplete: there are too many, or they changed during the search; use a more specific search")
	}
	return nil
}

// lines returns one line for each match in the content. If only other fields match, it returns just the
// configuration's name.
func (f *searchResult) lines() string {
	var b strings.Builder
	previous := ""
	for _, h := range f.Hits {
		if h.Field != "content" {
			continue
		}
		name := f.Key().String()
		if h.Variant != "" {
			name += " (canary " + h.Variant + ")"
		}
		line := fmt.Sprintf("%s:%d: %s\n", name, h.Line, output.Printable(strings.TrimSpace(h.Before+h.Match+h.After)))
		if line != previous { // a line can have several keys
			b.WriteString(line)
		}
		previous = line
	}
	if b.Len() == 0 {
		return f.Key().String() + "\n"
	}
	return b.String()
}
