package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/suggest"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// KeyQuery returns the API's parameters for a key.
func KeyQuery(k resource.ConfigKey) url.Values {
	return url.Values{"namespace": {k.Namespace}, "group": {k.Group}, "dataId": {k.DataID}}
}

// Config is a configuration on the server.
type Config struct {
	Published bool
	Content   string
	MD5       string
	Type      string
	AppName   string
	Tags      []string
	Desc      string
	Owner     string
	Use       string
	Effect    string
	Schema    string
	Revision  uint64
	// Grays has one element per canary.
	Grays []struct{}
	// EncryptedDataKey is the encrypted data key if the content uses client-side encryption, otherwise "". The
	// server can't decrypt it.
	EncryptedDataKey string
	// Raw is the whole response of the server.
	Raw json.RawMessage `json:"-"`
}

// ReadLatest requests the latest state, as confirmed by the leader of the cluster. If there is no leader, it prints a
// warning and returns the state of the node, which may be older, unless NeedsLatest is set.
func (c *Client) ReadLatest(ctx context.Context, path string, query url.Values, out any) error {
	query.Set("consistency", "strong")
	err := c.CallOnce(ctx, nil, http.MethodGet, path, query, nil, out)
	if StatusCode(err) != http.StatusServiceUnavailable || CodeOf(err) == backup.CodeMayBeLost {
		return err
	}
	if c.NeedsLatest {
		return c.Get(ctx, path, query, out) // a new leader may be elected meanwhile
	}
	query.Set("consistency", "local") // by default, the node would wait for another confirmation
	if err = c.Get(ctx, path, query, out); err == nil {
		c.Warn(apitypes.UnconfirmedRead)
	}
	return err
}

// Config returns a configuration, or nil if it doesn't exist.
func (c *Client) Config(ctx context.Context, k resource.ConfigKey) (*Config, error) {
	s := &Config{}
	err := c.ReadLatest(ctx, "/config", KeyQuery(k), &s.Raw)
	if HasKind(err, fault.NotFound) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(s.Raw, s)
	}
	if err != nil || !s.Published { // only canary releases exist
		return nil, err
	}
	return s, nil
}

// ConfigToWrite is like Config for a command that would create the configuration. It goes on, with a warning, where the
// server may have lost it. It fails for an unknown namespace, so that the user doesn't edit a text that can't be published.
func (c *Client) ConfigToWrite(ctx context.Context, k resource.ConfigKey) (*Config, error) {
	if err := c.requireNamespace(k.Namespace); err != nil {
		return nil, err
	}
	s, err := c.Config(ctx, k)
	if CodeOf(err) == backup.CodeMayBeLost {
		c.Warn(err.Error())
		return nil, nil
	}
	return s, err
}

// ExistingConfig is like Config, but returns an error with ExitNotFound if the configuration doesn't exist.
func (c *Client) ExistingConfig(ctx context.Context, k resource.ConfigKey) (*Config, error) {
	s, err := c.Config(ctx, k)
	if err == nil && s == nil {
		err = c.NotFoundError(ctx, k)
	}
	return s, err
}

// ListedConfig is like ExistingConfig for a row of a list that was just read. It asks the server to confirm that it is up to date only
// if the node's own version isn't the listed one.
func (c *Client) ListedConfig(ctx context.Context, row *ConfigRow) (*Config, error) {
	query := KeyQuery(row.Key())
	query.Set("consistency", "local")
	s := &Config{}
	if err := c.CallOnce(ctx, nil, http.MethodGet, "/config", query, nil, s); err == nil && s.Published && s.MD5 == row.MD5 {
		return s, nil
	}
	return c.ExistingConfig(ctx, row.Key())
}

// NotFoundError returns the error for a configuration that doesn't exist. It suggests configurations with the same data
// ID elsewhere, or else a similar data ID.
func (c *Client) NotFoundError(ctx context.Context, k resource.ConfigKey) error {
	text := fmt.Sprintf("configuration %s not found", k)
	if err := c.UnknownNamespace(k.Namespace); err != nil {
		return command.Exit(command.ExitNotFound, fmt.Errorf("%s: %w", text, err))
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.hintTimeout, 2*time.Second))
	defer cancel()
	var found Config
	err := c.CallOnce(ctx, nil, http.MethodGet, "/config", KeyQuery(k), nil, &found)
	if CodeOf(err) == backup.CodeMayBeLost {
		return err
	}
	if err == nil && !found.Published && len(found.Grays) > 0 {
		return configAbsent(text + ": it has only a canary, which the console shows; other clients get no content")
	}
	elsewhere, _, err := OnePage[ConfigRow](ctx, c, "/configs", url.Values{"namespace": {"*"}, "dataId": {k.DataID}, "size": {"5"}}, "configs")
	if err != nil {
		return configAbsent(text)
	}
	var names []string
	for _, r := range elsewhere {
		names = append(names, r.Key().String())
	}
	if len(names) == 0 {
		query := url.Values{"namespace": {k.Namespace}, "group": {k.Group}, "size": {strconv.Itoa(MaxPageSize)}}
		near, _, _ := OnePage[ConfigRow](ctx, c, "/configs", query, "configs") // after an error, there is no suggestion
		var ids []string
		for _, r := range near {
			ids = append(ids, r.DataID)
		}
		if suggestion := suggest.Nearest(k.DataID, slices.Values(ids)); suggestion != "" {
			names = append(names, suggestion)
		}
	}
	if len(names) > 0 {
		text += ", did you mean " + strings.Join(names, " or ") + "?"
	}
	return configAbsent(text)
}

func configAbsent(text string) error {
	return command.Exit(command.ExitNotFound, command.Classify(fault.NotFound, fault.CodeConfigAbsent, errors.New(text)))
}

// ConfigRow is a configuration in a list.
type ConfigRow struct {
	Namespace  string   `json:"namespace"`
	Group      string   `json:"group"`
	DataID     string   `json:"dataId"`
	Type       string   `json:"type"`
	MD5        string   `json:"md5"`
	AppName    string   `json:"appName"`
	Tags       []string `json:"tags"`
	Desc       string   `json:"desc"`
	Revision   uint64   `json:"revision"`
	ModifiedMs int64    `json:"modifiedMs"`
	ModifiedBy string   `json:"modifiedBy"`
}

// Key returns the key of the configuration.
func (l *ConfigRow) Key() resource.ConfigKey {
	return resource.ConfigKey{Namespace: l.Namespace, Group: l.Group, DataID: l.DataID}
}

// ListConfigs returns all configurations that query selects, sorted by name.
func (c *Client) ListConfigs(ctx context.Context, query url.Values) ([]ConfigRow, error) {
	all, err := AllPages[ConfigRow](ctx, c, "/configs", query, "configs")
	slices.SortFunc(all, func(a, b ConfigRow) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group),
			cmp.Compare(a.DataID, b.DataID))
	})
	// A change between two requests can shift a row to the next page, so that it appears twice.
	return slices.CompactFunc(all, func(a, b ConfigRow) bool { return a.Key() == b.Key() }), err
}
