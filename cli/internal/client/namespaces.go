package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/nacre-server/nacre/server/base/fault"
)

// NamespaceExists reports whether a namespace exists. The default namespace always does. If the user has no
// permission for the namespace, it returns the server's error.
func (c *Client) NamespaceExists(ctx context.Context, id string) (bool, error) {
	var ns struct{ ID string }
	err := c.Get(ctx, "/namespaces/"+url.PathEscape(id), nil, &ns)
	if HasKind(err, fault.NotFound) {
		_, err = c.CountConfigs(ctx, id) // the server also hides namespaces for which the user has no permission
		return false, err
	}
	return err == nil && ns.ID == id, err // the server also finds a namespace that has id as its name
}

// CreateNamespace creates a namespace unless it exists.
func (c *Client) CreateNamespace(ctx context.Context, id, name, desc string) error {
	var ns struct{ ID string }
	err := c.Call(ctx, http.MethodPost, "/namespaces", nil, map[string]string{"id": id, "name": name, "desc": desc}, &ns)
	if HasKind(err, fault.Conflict) {
		return nil // created by someone else meanwhile
	}
	return err
}

// CountConfigs returns the number of configurations in a namespace.
func (c *Client) CountConfigs(ctx context.Context, namespace string) (int, error) {
	var page struct{ Total int }
	err := c.Get(ctx, "/configs", url.Values{"namespace": {namespace}, "size": {"1"}}, &page)
	return page.Total, err
}

// NamespaceRow is a namespace in a list.
type NamespaceRow struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Desc    string `json:"desc"`
	Configs int64  `json:"configs"`
}

// Namespaces returns all namespaces that the user can see.
func (c *Client) Namespaces(ctx context.Context) ([]NamespaceRow, error) {
	return AllPages[NamespaceRow](ctx, c, "/namespaces", url.Values{}, "namespaces")
}
