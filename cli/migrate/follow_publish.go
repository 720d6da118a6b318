package migrate

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/resource"
)

// changedHere returns the reason why a configuration must not be replaced, or "" if it hasn't been changed on this
// server since it was copied. `to` is nil if the configuration doesn't exist on this server.
func (f *follower) changedHere(ctx context.Context, k resource.ConfigKey, to *client.Config) (string, error) {
	if to != nil {
		f.mu.Lock()
		c, ok := f.compared[k]
		f.mu.Unlock()
		if ok && c.reason == "" && c.revision == to.Revision {
			return "", nil // it was in sync, and only the source has changed
		}
	}
	agreed := f.bases.get(configCopy(k))
	wasCopied := agreed != base{}
	if to != nil && wasCopied && agreed.Revision == to.Revision {
		return "", nil
	}
	last, err := f.lastChange(ctx, k)
	switch {
	case err != nil || last != nil && f.link.isCopy(last):
		return "", err
	case last == nil && to == nil && wasCopied: // the history has expired
		return "deleted on this server", nil
	case last == nil && to == nil:
		return "", nil
	case last == nil:
		return "exists on this server with other content", nil
	case to == nil:
		return "deleted on this server" + byOperator(last), nil
	}
	return "changed on this server" + byOperator(last), nil
}

// lastChange returns the last change of a configuration on this server, or nil if there was none. It skips the history that
// --everything copied.
func (f *follower) lastChange(ctx context.Context, k resource.ConfigKey) (*client.VersionRow, error) {
	const copied = 1 << 51 // copied versions have revisions of at least this value
	for before := uint64(0); ; {
		list, err := f.server.Versions(ctx, k, before, output.MaxShown)
		if err != nil || len(list) == 0 {
			return nil, err
		}
		for i := range list {
			if list[i].GrayName == "" && list[i].Revision < copied {
				return &list[i], nil
			}
		}
		if len(list) < output.MaxShown {
			return nil, nil
		}
		before = list[len(list)-1].Revision
	}
}

// hadVersion reports whether this server has had a configuration as it is at Nacos. Without a base, only the content counts.
func (f *follower) hadVersion(ctx context.Context, k resource.ConfigKey, there *sourceConfig) (bool, error) {
	sum := md5Of(there.Content)
	if agreed := f.bases.get(configCopy(k)); agreed != (base{}) {
		return agreed.MD5 == sum && isUnsetOr(agreed.Attributes, there.attributeDigest()), nil
	}
	versions, err := f.server.Versions(ctx, k, 0, client.MaxPageSize)
	return slices.ContainsFunc(versions, func(v client.VersionRow) bool { return v.GrayName == "" && v.MD5 == sum }), err
}

func byOperator(v *client.VersionRow) string {
	if v.Operator == "" {
		return ""
	}
	return " by " + v.Operator
}

// body returns the content and attributes as the API takes them.
func (s *sourceConfig) body() map[string]any {
	body := map[string]any{
		"content": s.Content, "appName": s.AppName, "desc": s.Desc, "use": s.Use, "effect": s.Effect, "schema": s.Schema, "tags": s.tags(),
	}
	if s.Type != "" {
		body["type"] = s.Type
	}
	if s.EncryptedDataKey != "" {
		body["encryptedDataKey"] = s.EncryptedDataKey
	}
	return body
}

// refusal returns why this server would refuse the source configuration `from`, or "". For a login that can only read,
// nothing is checked.
func (f *follower) refusal(ctx context.Context, k resource.ConfigKey, from *sourceConfig) (string, error) {
	change := from.body()
	change["group"], change["dataId"] = k.Group, k.DataID
	var resp struct{ Changes []struct{ Refused string } }
	query := url.Values{"namespace": {k.Namespace}, "dryRun": {"true"}}
	err := f.server.Call(ctx, http.MethodPost, "/changes", query, map[string]any{"changes": []any{change}}, &resp)
	switch code := client.StatusCode(err); {
	case code == http.StatusForbidden:
		f.unchecked.Do(func() { fmt.Fprintf(f.env.Stderr, "nacre: warning: rules and quotas were not checked: %v\n", err) })
		return "", nil
	case code == http.StatusBadRequest || code == http.StatusRequestEntityTooLarge:
		return err.Error(), nil
	case err != nil || len(resp.Changes) == 0:
		return "", err
	}
	return resp.Changes[0].Refused, nil
}

// publish publishes the source configuration `from` on this server, provided that the local configuration still has
// the revision of `to`. If `to` is nil, the configuration must not exist yet.
func (f *follower) publish(ctx context.Context, k resource.ConfigKey, from *sourceConfig, to *client.Config) (revision uint64, err error) {
	query, header := client.KeyQuery(k), http.Header{}
	query.Set("comment", f.link.comment())
	query.Set("operator", "nacre migrate")
	if to == nil {
		header.Set("If-None-Match", "*")
	} else {
		query.Set("ifRevision", strconv.FormatUint(to.Revision, 10))
	}
	var resp struct{ Revision uint64 }
	err = f.server.CallOnce(ctx, header, http.MethodPut, "/config", query, from.body(), &resp)
	return resp.Revision, err
}

// remove deletes a configuration that no longer exists at the source, if it was copied and not changed since.
func (f *follower) remove(ctx context.Context, k resource.ConfigKey, own *client.ConfigRow) error {
	f.mu.Lock()
	known := f.foreign[k] == own.Revision
	f.mu.Unlock()
	if known {
		return nil
	}
	last, err := f.lastChange(ctx, k)
	if err != nil {
		return err
	}
	agreed := f.bases.get(configCopy(k))
	isUnchanged := agreed != base{} && agreed.Revision == own.Revision
	isCopy := last != nil && f.link.isCopy(last)
	if !isUnchanged && !isCopy {
		f.mu.Lock()
		f.foreign[k] = own.Revision
		f.mu.Unlock()
		return nil
	}
	// The list may be incomplete, for example because the user lost permissions.
	if from, err := f.source.config(ctx, k); err != nil || from != nil {
		return f.copy(ctx, k, sourceStamp{}, false, own)
	}
	return f.deleteCopy(ctx, k, own.Revision)
}

// deleteCopy deletes a configuration on this server, provided that it still has this revision.
func (f *follower) deleteCopy(ctx context.Context, k resource.ConfigKey, revision uint64) error {
	// Not f.verified: the address may have been switched since the pass began.
	if err := f.link.verify(ctx); err != nil {
		return err
	}
	if !f.DryRun {
		query := url.Values{"namespace": {k.Namespace}, "comment": {f.link.comment()}, "operator": {"nacre migrate"}}
		// Unlike DELETE /config, a change set can have a condition.
		change := map[string]any{"group": k.Group, "dataId": k.DataID, "delete": true, "ifRevision": revision}
		err := f.server.CallOnce(ctx, nil, http.MethodPost, "/changes", query, map[string]any{"changes": []any{change}}, &struct{}{})
		if isRejection(err) {
			f.differs(k, err.Error())
			return nil
		}
		if err != nil {
			return err
		}
	}
	f.changed("deleted", k)
	f.bases.set(configCopy(k), base{})
	return nil
}
