package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// FindNamespace returns the ID of the namespace that the user typed, by ID or name. "" is the namespace of the
// context. If the namespace is unknown, it returns the text as the ID, and UnknownNamespace has the reason: the
// history outlives a namespace.
//
// All other requests take a namespace literally, so every text from the user must pass through here.
func (c *Client) FindNamespace(ctx context.Context, text string) (string, error) {
	text = cmp.Or(text, c.Namespace, resource.DefaultNamespace)
	if id, ok := c.namespaceIDs[text]; ok || text == resource.DefaultNamespace {
		return cmp.Or(id, text), nil
	}
	if c.namespaceIDs == nil {
		c.namespaceIDs, c.unknown = make(map[string]string), make(map[string]error)
	}
	ns := apitypes.NamespaceBody{ID: text}
	switch err := c.Get(ctx, "/namespaces/"+url.PathEscape(text), nil, &ns); {
	case HasKind(err, fault.Invalid), HasKind(err, fault.NotFound) && resource.CheckNamespace(text) != nil:
		return "", command.Usage("%w", err)
	case HasKind(err, fault.NotFound):
		c.unknown[text] = err
	case err != nil:
		return "", err
	case ns.Warning != "":
		c.Warn(ns.Warning)
	}
	c.namespaceIDs[text] = ns.ID
	return ns.ID, nil
}

// UnknownNamespace returns an error that names the nearest match if FindNamespace didn't find id, otherwise nil.
func (c *Client) UnknownNamespace(id string) error { return c.unknown[id] }

// ExistingNamespace is like FindNamespace, but returns an error of the kind fault.NotFound for an unknown namespace,
// or the server's refusal if the user has no permission for it. The ID is valid together with the former.
func (c *Client) ExistingNamespace(ctx context.Context, text string) (string, error) {
	id, err := c.FindNamespace(ctx, text)
	if err != nil || c.unknown[id] == nil {
		return id, err
	}
	if _, err := c.CountConfigs(ctx, id); err != nil && !HasKind(err, fault.NotFound) {
		return "", errors.Join(err, c.unknown[id])
	}
	return id, c.unknown[id]
}

// requireNamespace returns an error with advice if FindNamespace didn't find id.
func (c *Client) requireNamespace(id string) error {
	if err := c.unknown[id]; err != nil {
		return fmt.Errorf("%w\nTo create it, run `%s`.", err, c.Command("namespaces", "create", id))
	}
	return nil
}

// NamespaceToWrite is like ExistingNamespace, but its error also says how to create the namespace.
func (c *Client) NamespaceToWrite(ctx context.Context, text string) (string, error) {
	id, err := c.permittedNamespace(ctx, text)
	return id, cmp.Or(err, c.requireNamespace(id))
}

// permittedNamespace is like FindNamespace, but fails if the user has no permission at all for the namespace. Unlike
// the refusal of a later request, the error names the nearest match.
func (c *Client) permittedNamespace(ctx context.Context, text string) (string, error) {
	id, err := c.FindNamespace(ctx, text)
	if CodeOf(c.unknown[id]) == fault.CodeNamespaceHidden {
		return c.ExistingNamespace(ctx, text)
	}
	return id, err
}

// WarnIfUnknown prints a warning if FindNamespace didn't find id. `effect` says what the command did anyway.
func (c *Client) WarnIfUnknown(id, effect string) {
	if err := c.unknown[id]; err != nil {
		c.Warn(err.Error())
		c.Warn(effect)
	}
}

// sameNamespace reports whether two texts, such as an ID and a name, are known to mean the same namespace.
func (c *Client) sameNamespace(ctx context.Context, a, b string) bool {
	a, errA := c.FindNamespace(ctx, a)
	b, errB := c.FindNamespace(ctx, b)
	return errA == nil && errB == nil && a == b
}
