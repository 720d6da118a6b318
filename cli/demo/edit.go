package demo

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
)

func keyOf(namespace, file string) resource.ConfigKey {
	return resource.ConfigKey{Namespace: namespace, Group: resource.DefaultGroup, DataID: file}
}

// post makes a change in the name of a user.
func (c *cluster) post(ctx context.Context, user, path string, query url.Values, body any) error {
	query.Set("operator", user)
	return c.as(user).Call(ctx, http.MethodPost, path, query, body, new(struct{}))
}

// edit is a change of one file.
type edit struct {
	user, file, comment string
	keys                []apitypes.KeyEdit
	needsReview         bool
	rollout             *apitypes.RolloutPlan
}

// set builds edits from alternating keys and values, as in set("timeout", "3s", "retries", "2").
func set(pairs ...string) (keys []apitypes.KeyEdit) {
	for i := 0; i < len(pairs); i += 2 {
		keys = append(keys, apitypes.KeyEdit{Key: pairs[i], Value: &pairs[i+1]})
	}
	return keys
}

func (e edit) query(namespace string) url.Values {
	query := client.KeyQuery(keyOf(namespace, e.file))
	query.Set("operator", e.user)
	query.Set("comment", e.comment)
	switch {
	case e.needsReview:
		query.Set("request", "true")
	case e.rollout == nil:
		query.Set("wait", "sync")
	}
	return query
}

// send makes the edit in one namespace after the other, and returns the server's last answer. It waits until the
// instances have received the edit, unless the edit starts a rollout or needs an approval.
func (e edit) send(ctx context.Context, c *cluster, namespaces ...string) (answer apitypes.KeysAnswer, err error) {
	for _, namespace := range namespaces {
		body := apitypes.KeysBody{Keys: e.keys, Rollout: e.rollout}
		if err := c.as(e.user).Call(ctx, http.MethodPatch, "/config/keys", e.query(namespace), body, &answer); err != nil {
			return answer, err
		}
	}
	return answer, nil
}

// insertRoute adds a route for the application `name` to the gateway's configuration, before the route of the application `next`.
func (e edit) insertRoute(ctx context.Context, c *cluster, namespace, name, next string) error {
	const start = "        - id: "
	route := fmt.Sprintf(start+"%[1]s\n          uri: lb://%[1]s\n          predicates: [Path=/api/%[1]s/**]\n", name)
	current, err := c.anonymous(c.console).ExistingConfig(ctx, keyOf(namespace, e.file))
	if err != nil {
		return err
	}
	body := apitypes.PublishBody{Content: strings.Replace(current.Content, start+next, route+start+next, 1)}
	return c.as(e.user).Call(ctx, http.MethodPut, "/config", e.query(namespace), body, new(struct{}))
}

// promote promotes files from Staging to Production as the demo user alice. It changes nothing if the files have already
// been promoted.
func (c *cluster) promote(ctx context.Context, comment string, files ...string) error {
	query := url.Values{"to": {production}, "file": files, "operator": {"alice"}, "comment": {comment}}
	var answer apitypes.PromotionAnswer
	if err := c.as("alice").Call(ctx, http.MethodPost, "/promotions", query, apitypes.PromotionBody{}, &answer); err != nil {
		return err
	}
	for _, to := range answer.Targets {
		if to.Result != "published" && to.Result != "unchanged" {
			return fmt.Errorf("the promotion is %s %s", to.Result, to.Error)
		}
	}
	return nil
}

// undo rolls back the last change of a file in Production as the demo user alice.
func (c *cluster) undo(ctx context.Context, file string) error {
	return c.post(ctx, "alice", "/rollback", client.KeyQuery(keyOf(production, file)), nil)
}
