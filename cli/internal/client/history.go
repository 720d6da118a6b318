package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
)

// VersionRow is a change of a configuration.
type VersionRow struct {
	Change       int64            `json:"change,omitempty"`
	Revision     uint64           `json:"revision"`
	GrayName     string           `json:"grayName"`
	Op           string           `json:"op"`
	Kind         string           `json:"kind"`
	FromRevision uint64           `json:"fromRevision"`
	Comment      string           `json:"comment"`
	Operator     string           `json:"operator"`
	From         string           `json:"from"`
	AtMs         int64            `json:"atMs"`
	Known        bool             `json:"known"`
	MD5          string           `json:"md5"`
	Origin       *apitypes.Origin `json:"origin,omitempty"`
	Size         int64            `json:"size"`
}

// Versions returns the changes of a configuration and its canary releases, newest first. If `before` is not 0, only
// changes before that revision are returned.
func (c *Client) Versions(ctx context.Context, k resource.ConfigKey, before uint64, limit int) ([]VersionRow, error) {
	query := KeyQuery(k)
	query.Set("size", strconv.Itoa(limit))
	if before > 0 {
		query.Set("before", strconv.FormatUint(before, 10))
	}
	page := struct{ Versions []VersionRow }{}
	err := c.ReadLatest(ctx, "/versions", query, &page)
	return page.Versions, err
}

// Version reads the content of a revision.
func (c *Client) Version(ctx context.Context, k resource.ConfigKey, revision uint64, out any) error {
	query := KeyQuery(k)
	query.Set("revision", strconv.FormatUint(revision, 10))
	return AsNotFound(c.ReadLatest(ctx, "/version", query, out))
}

// KeysOfChange returns the configurations of a change, which is named by the number of one of its history rows.
func (c *Client) KeysOfChange(ctx context.Context, change int64) ([]resource.ConfigKey, error) {
	var row struct {
		resource.ConfigKey
		ExtInfo string
	}
	if err := c.Get(ctx, "/history/"+strconv.FormatInt(change, 10), nil, &row); err != nil {
		return nil, err
	}
	var note struct{ Set string }
	if json.Unmarshal([]byte(row.ExtInfo), &note) != nil || note.Set == "" { // rows of Nacos may have no JSON
		return []resource.ConfigKey{row.ConfigKey}, nil
	}
	var set struct{ Changes []resource.ConfigKey }
	err := c.Get(ctx, "/changes", url.Values{"set": {note.Set}}, &set)
	return slices.Compact(set.Changes), err
}

// CheckContent returns an error with ExitNotFound if the server has no content for the revision, otherwise nil.
func (v *VersionRow) CheckContent(k resource.ConfigKey) error {
	switch {
	case v.Op == "D":
		return command.Exit(command.ExitNotFound, fmt.Errorf("%s was deleted in revision %d", k, v.Revision))
	case !v.Known:
		return command.Exit(command.ExitNotFound, fmt.Errorf("the content of revision %d of %s is no longer stored", v.Revision, k))
	}
	return nil
}
