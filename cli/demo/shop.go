package demo

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
)

const (
	production, staging = "prod", "staging"
	// commonFile is used by all applications.
	commonFile                            = "common.yml"
	ordersFile, gatewayFile, paymentsFile = "orders.yml", "gateway.yml", "payments.yml"
)

// service is an application of the shop.
type service struct {
	name, description, owner string
	// replicas is the number in production. Staging has one.
	replicas int
	uses     []string
	settings string
}

func services() []service {
	return []service{
		{"gateway", "Routes and rate limits", "platform", 2, []string{"orders", "stock"}, "rate-limit:\n  per-second: 500\n"},
		{"orders", "Cart and checkout", "checkout", 6, []string{"payments", "stock"}, "shipping:\n  free-above: 50\n"},
		{"payments", "Payment providers", "checkout", 3, nil, "methods:\n  - card\n  - invoice\n"},
		{"stock", "Stock levels and reservations", "warehouse", 3, nil, "reservation:\n  expires: 15m\n"},
	}
}

func (s service) file() string { return s.name + ".yml" }

const serviceContent = `pool:
  size: %d # the health check fails below 1
database:
  url: jdbc:mysql://db.%s.example.com/%s
  password: %s
%s`

const commonContent = `http:
  timeout: 2s # the health check fails at 0s
cache:
  host: redis.%s.example.com
logging:
  level: %s
`

// stage is a namespace of the shop.
type stage struct {
	id, name, logLevel string
	poolSize           int
}

// seed creates the shop's namespaces, users and configurations, and a request for the visitor to review.
func seed(ctx context.Context, c *cluster) error {
	post := func(user, path string, query url.Values, body any) error {
		return c.as(user).Call(ctx, http.MethodPost, path, query, body, new(struct{}))
	}
	stages := []stage{{staging, "Staging", "debug", 5}, {production, "Production", "info", 20}}
	for _, s := range stages {
		namespace := object{"id": s.id, "name": s.name, "production": s.id == production}
		if err := post(adminUser, "/namespaces", url.Values{"operator": {adminUser}}, namespace); err != nil {
			return err
		}
	}
	for name, action := range map[string]string{"alice": "rw", "bob": "vw", "carol": "v"} {
		permissions := []apitypes.Permission{{Resource: production + ":*:*", Action: action}, {Resource: staging + ":*:*", Action: "rw"}}
		if err := post(adminUser, "/users", nil, object{"name": name, "password": c.password, "permissions": permissions}); err != nil {
			return err
		}
	}
	for _, s := range stages {
		query := url.Values{"namespace": {s.id}, "operator": {"alice"}, "comment": {"Set up the shop"}}
		if err := post("alice", "/changes", query, apitypes.ChangesBody{Changes: s.configs()}); err != nil {
			return err
		}
	}
	request := edit{user: "bob", file: "stock.yml", key: "reservation.expires", value: "30m", comment: "Keep carts for longer", needsReview: true}
	_, err := request.send(ctx, c)
	return err
}

func (s stage) configs() []apitypes.ChangeBody {
	config := func(file, description, owner, content string) apitypes.ChangeBody {
		attributes := apitypes.GivenAttributes{Type: new("yaml"), Desc: &description, Owner: &owner}
		return apitypes.ChangeBody{Group: resource.DefaultGroup, DataID: file, Content: content, GivenAttributes: attributes}
	}
	list := []apitypes.ChangeBody{config(commonFile, "Shared by all applications", "platform", fmt.Sprintf(commonContent, s.id, s.logLevel))}
	for _, a := range services() {
		content := fmt.Sprintf(serviceContent, s.poolSize, s.id, a.name, rand.Text(), a.settings)
		list = append(list, config(a.file(), a.description, a.owner, content))
	}
	return list
}

// edit sets one key.
type edit struct {
	// namespace is production by default.
	namespace                       string
	user, file, key, value, comment string
	needsReview                     bool
	rollout                         *apitypes.RolloutPlan
}

// send makes the edit. If that publishes it to all clients, it waits for them.
func (e edit) send(ctx context.Context, c *cluster) (answer apitypes.KeysAnswer, err error) {
	query := client.KeyQuery(resource.ConfigKey{Namespace: cmp.Or(e.namespace, production), Group: resource.DefaultGroup, DataID: e.file})
	query.Set("operator", e.user)
	query.Set("comment", e.comment)
	switch {
	case e.needsReview:
		query.Set("request", "true")
	case e.rollout == nil:
		query.Set("wait", "sync")
	}
	body := apitypes.KeysBody{Keys: []apitypes.KeyEdit{{Key: e.key, Value: &e.value}}, Rollout: e.rollout}
	err = c.as(e.user).Call(ctx, http.MethodPatch, "/config/keys", query, body, &answer)
	return answer, err
}
