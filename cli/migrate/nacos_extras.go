package migrate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/resource"
)

// nacosPages returns the rows of all pages of a list.
func nacosPages[T any](ctx context.Context, s *nacosSource, path string, query url.Values) (all []T, err error) {
	err = eachRow(ctx, s, path, query, func(row T) { all = append(all, row) })
	return all, err
}

// eachRow calls visit for the rows of all pages of a list. It returns an error if there are fewer than Nacos counts.
func eachRow[T any](ctx context.Context, s *nacosSource, path string, query url.Values, visit func(T)) error {
	rows, total := 0, 0
	for number, pages := 1, 1; number <= pages; number++ {
		var page struct {
			PagesAvailable, TotalCount int
			PageItems                  []T
		}
		query.Set("pageNo", strconv.Itoa(number))
		if _, err := s.get(ctx, path, query, &page); err != nil {
			return err
		}
		for _, row := range page.PageItems {
			visit(row)
		}
		rows += len(page.PageItems)
		total = page.TotalCount
		pages = page.PagesAvailable
	}
	if rows < total {
		return &sourceError{http.StatusOK, fmt.Sprintf("Nacos at %s: GET %s returned %d of %d rows", s.base, path, rows, total)}
	}
	return nil
}

// path returns v3 if the source has the v3 API, otherwise v1.
func (s *nacosSource) path(v1, v3 string) string {
	if s.v3 {
		return v3
	}
	return v1
}

// ofConfig returns the parameters that select a configuration.
func (s *nacosSource) ofConfig(k resource.ConfigKey) url.Values {
	return s.in(k.Namespace, url.Values{"dataId": {k.DataID}, s.path("group", "groupName"): {k.Group}})
}

// sourceUser, sourceRole and sourcePermission are rows in Nacos list responses. Password is a bcrypt hash.
type (
	sourceUser       struct{ Username, Password string }
	sourceRole       struct{ Username, Role string }
	sourcePermission struct{ Role, Resource, Action string }
)

// accountQuery asks for large pages, because a row that moves between two pages would look deleted.
func accountQuery() url.Values {
	return url.Values{"search": {"accurate"}, "username": {""}, "role": {""}, "pageSize": {"10000"}}
}

// sourceAccounts has all accounts of the source.
type sourceAccounts struct {
	users       []sourceUser
	roles       map[string][]string // by user, sorted
	permissions []sourcePermission
}

func (s *nacosSource) accounts(ctx context.Context) (all sourceAccounts, err error) {
	all.users, err = nacosPages[sourceUser](ctx, s, s.path("/v1/auth/users", "/v3/auth/user/list"), accountQuery())
	if err != nil {
		return all, err
	}
	all.roles = make(map[string][]string)
	err = eachRow(ctx, s, s.path("/v1/auth/roles", "/v3/auth/role/list"), accountQuery(), func(r sourceRole) {
		all.roles[r.Username] = append(all.roles[r.Username], r.Role)
	})
	if err != nil {
		return all, err
	}
	for _, roles := range all.roles {
		slices.Sort(roles)
	}
	all.permissions, err = nacosPages[sourcePermission](ctx, s, s.path("/v1/auth/permissions", "/v3/auth/permission/list"), accountQuery())
	return all, err
}

// nacosTime is a Unix time in milliseconds. Nacos up to 2.x sends it as a date string.
type nacosTime int64

// UnmarshalJSON implements json.Unmarshaler.
func (t *nacosTime) UnmarshalJSON(text []byte) error {
	var s string
	if json.Unmarshal(text, &s) != nil {
		return json.Unmarshal(text, (*int64)(t))
	}
	if s == "" {
		return nil
	}
	for _, layout := range []string{"2006-01-02T15:04:05.999Z07:00", "2006-01-02T15:04:05.999-0700"} {
		if at, err := time.Parse(layout, s); err == nil {
			*t = nacosTime(at.UnixMilli())
			return nil
		}
	}
	return fmt.Errorf("%q is not a time", s)
}

// sourceVersion is a history entry. Entries in list responses have no content.
type sourceVersion struct {
	ID                             json.Number
	OpType, PublishType, GrayName  string
	Content, MD5, EncryptedDataKey string
	AppName, SrcIP, SrcUser        string
	ExtInfo                        string
	CreateTime, ModifyTime         nacosTime // Nacos 3
	CreatedTime, LastModifiedTime  nacosTime // earlier versions of Nacos

	key resource.ConfigKey
	// current reports whether the row belongs to the current configuration, not to a deleted one.
	current bool
}

func (v *sourceVersion) at() int64 { return int64(cmp.Or(v.ModifyTime, v.LastModifiedTime)) }

// op returns the kind of change: I (insert), U (update) or D (delete). Nacos pads the value with spaces.
func (v *sourceVersion) op() string { return strings.TrimSpace(v.OpType) }

// versions returns the history of a configuration without contents, newest first.
func (s *nacosSource) versions(ctx context.Context, k resource.ConfigKey) ([]*sourceVersion, error) {
	query := s.ofConfig(k)
	query.Set("search", "accurate")
	query.Set("pageSize", "500")
	return nacosPages[*sourceVersion](ctx, s, s.path("/v1/cs/history", "/v3/admin/cs/history/list"), query)
}

// version returns a row of the history with its content, or nil if it no longer exists.
func (s *nacosSource) version(ctx context.Context, of *sourceVersion) (*sourceVersion, error) {
	query := s.ofConfig(of.key)
	query.Set("nid", of.ID.String())
	v := &sourceVersion{}
	found, err := s.get(ctx, s.path("/v1/cs/history", "/v3/admin/cs/history"), query, v)
	if err != nil || !found {
		return nil, err
	}
	v.key = of.key
	v.current = of.current
	return v, nil
}

// sourceCanary is a canary release. Rule is the rule as JSON.
type sourceCanary struct {
	Content, MD5, EncryptedDataKey string
	AppName, CreateUser, CreateIP  string
	BetaIPs, GrayRule              string
	CreateTime, ModifyTime         int64
}

// canaryRule selects the clients of a canary release.
type canaryRule struct{ Type, Expr string }

// rule returns the rule, which is zero if it can't be read.
func (c *sourceCanary) rule() (r canaryRule) {
	if c.GrayRule == "" && c.BetaIPs != "" {
		return canaryRule{betaName, c.BetaIPs}
	}
	_ = json.Unmarshal([]byte(c.GrayRule), &r)
	return r
}

// beta returns the beta release of a configuration, or nil if there is none.
func (s *nacosSource) beta(ctx context.Context, k resource.ConfigKey) (*sourceCanary, error) {
	query, c := s.ofConfig(k), &sourceCanary{}
	query.Set("beta", "true")
	found, err := s.get(ctx, s.path("/v1/cs/configs", "/v3/admin/cs/config/beta"), query, c)
	if err != nil || !found {
		return nil, err
	}
	return c, nil
}

// canary returns the canary release that `last` is the latest history entry of, or nil if there is none. It returns a
// sourceError if this version of Nacos can't tell.
func (s *nacosSource) canary(ctx context.Context, last *sourceVersion) (*sourceCanary, error) {
	if s.v3 {
		query, c := s.ofConfig(last.key), &sourceCanary{}
		query.Set("grayName", last.GrayName)
		found, err := s.get(ctx, "/v3/admin/cs/config/gray", query, c)
		if found {
			return c, nil
		}
		if !hasStatus(err, http.StatusNotFound) && !hasStatus(err, http.StatusMethodNotAllowed) { // older versions of Nacos lack it
			return nil, err
		}
	}
	tag, isTag := strings.CutPrefix(last.GrayName, "tag_")
	switch {
	case !isTag:
		return nil, &sourceError{http.StatusOK, "Nacos' API doesn't return canary releases of this type"}
	case strings.HasPrefix(last.key.DataID, "cipher-"):
		return nil, &sourceError{http.StatusOK, "encrypted, and Nacos doesn't return the data key: publish it here again"}
	}
	return s.tagged(ctx, last, tag)
}

// tagged is canary for the v1 API, which Nacos has up to 3.1. It asks as a client with the tag.
func (s *nacosSource) tagged(ctx context.Context, last *sourceVersion, tag string) (*sourceCanary, error) {
	if err := s.logIn(ctx); err != nil {
		return nil, err
	}
	k, tenant := last.key, last.key.Namespace
	if tenant == resource.DefaultNamespace {
		tenant = ""
	}
	resp, body, err := s.exchange(ctx, http.MethodGet, "/v1/cs/configs", url.Values{"dataId": {k.DataID}, "group": {k.Group}, "tenant": {tenant}, "tag": {tag}}, nil, nil)
	switch {
	case err != nil:
		return nil, err
	case resp.StatusCode == http.StatusNotFound && bytes.Contains(body, []byte("config data not exist")):
		return nil, nil
	case resp.StatusCode != http.StatusOK:
		return nil, &sourceError{resp.StatusCode, fmt.Sprintf("Nacos returned status %d for the tag %s: publish it here again", resp.StatusCode, tag)}
	case resp.Header.Get("isBeta") == "true":
		return nil, &sourceError{http.StatusOK, "Nacos returns the beta release to this machine: run the command on another one"}
	}
	rule, err := json.Marshal(map[string]any{"type": "tag", "version": "1.0.0", "expr": tag, "priority": 1<<31 - 2})
	return &sourceCanary{Content: string(body), GrayRule: string(rule), AppName: last.AppName, CreateUser: last.SrcUser, CreateIP: last.SrcIP, ModifyTime: last.at()}, err
}
