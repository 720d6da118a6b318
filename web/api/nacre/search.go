package nacre

import (
	"context"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

const searchTimeout = 5 * time.Second

type searchIn struct {
	Q         string `query:"q" doc:"search terms (default: all configurations)" example:"ns:dev type:yaml spring.redis.host"`
	Namespace string `query:"namespace" doc:"namespace ID or name (default: all)" example:"dev"`
	pageIn
	readIn
}

// searchRow is a configuration in the search results.
type searchRow struct {
	configRow
	Published bool                 `json:"published" doc:"false if only canaries are published; the content fields are then empty"`
	Variants  int                  `json:"variants" doc:"number of canaries"`
	Size      int                  `json:"size" doc:"size of the content in bytes"`
	Hits      []apitypes.SearchHit `json:"hits" doc:"every match in the contents, after the words that were found in names or the description"`
	Matches   int                  `json:"matches" doc:"number of matching keys and lines in the contents"`
	Omitted   int                  `json:"omitted" doc:"number of matches that hits lacks, because a page lists only 100,000"`
}

type searchPage struct {
	Revision   uint64                      `json:"revision" doc:"latest revision on this server"`
	Total      int                         `json:"total"`
	Page       int                         `json:"page"`
	Pages      int                         `json:"pages"`
	More       bool                        `json:"more" doc:"true if the search ended early, so that there may be more results than total; only for users who don't see all secrets"`
	Configs    []searchRow                 `json:"configs"`
	Unsearched []apitypes.UnsearchedConfig `json:"unsearched,omitempty" doc:"configurations whose contents are hidden from the search"`
	// Unreached is omitted unless the search uses the "listener:" operator.
	Unreached []apitypes.UnreachedNode `json:"unreached,omitempty" doc:"nodes that did not respond; listener: ignores their clients"`
}

func (a *api) search(c *fiber.Ctx, in *searchIn) (*searchPage, error) {
	within := ""
	if in.Namespace != "" {
		within = nacos.Namespace(in.Namespace)
	}
	ctx, cancel := context.WithTimeout(c.UserContext(), searchTimeout)
	defer cancel()
	found, missing, err := a.Ops.Configs.SearchText(ctx, a.Caller(c), in.Q, within, in.Page, in.Size)
	if err != nil {
		return nil, err
	}
	out := &searchPage{Revision: a.Ops.Configs.Revision(), Total: found.Total, Page: found.Number, Pages: found.Pages(), More: found.More, Configs: make([]searchRow, 0, len(found.Items))}
	out.Unreached = unreached(missing)
	for _, k := range found.Unsearched {
		out.Unsearched = append(out.Unsearched, apitypes.UnsearchedConfig{Namespace: k.Namespace, Group: k.Group, DataID: k.DataID})
	}
	for i := range found.Items {
		out.Configs = append(out.Configs, searchRowOf(&found.Items[i]))
	}
	return out, nil
}

func searchRowOf(r *ops.Match) searchRow {
	e := r.Item.Formal
	out := searchRow{Published: e != nil, Variants: len(r.Item.Grays), Hits: make([]apitypes.SearchHit, 0, len(r.Hits))}
	if e == nil {
		e = &ops.Config{Key: r.Key}
	}
	out.configRow, out.Size = configRowOf(e), e.Content.Size()
	out.Matches, out.Omitted = r.Matches, r.Matches
	for _, h := range r.Hits {
		out.Omitted -= min(h.Number, 1)
		out.Hits = append(out.Hits, apitypes.SearchHit{
			Field: h.Field, Variant: h.Gray, Line: h.Line, Path: h.Path, Before: h.Text[:h.From], Match: h.Text[h.From:h.To], After: h.Text[h.To:],
		})
	}
	return out
}
