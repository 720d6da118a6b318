package nacre

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// notifyAPI are the operations on notifications.
type notifyAPI struct{ *api }

// notifyTargetBody is a target of notifications, without its URL and key.
type notifyTargetBody struct {
	Name       string   `json:"name"`
	Kind       string   `json:"kind" enum:"webhook,slack,teams,dingtalk,feishu,wecom,mail"`
	Disabled   bool     `json:"disabled"`
	Events     []string `json:"events" doc:"config.changed, approval.requested, approval.decided, rollout.paused, rollout.ended, client.stale, instance.crashed, instance.unhealthy, node.down or certificate.expiring"`
	Namespaces []string `json:"namespaces" doc:"IDs; if empty, all namespaces, and only production namespaces for config.changed"`
	Groups     []string `json:"groups" doc:"if empty, all groups"`
	Owner      string   `json:"owner" doc:"if not empty, only configurations of this owner"`
	StaleMs    int64    `json:"staleMs" doc:"how long a client must be out of date for client.stale"`
	Language   string   `json:"language" enum:"en,zh"`
	Recipients []string `json:"recipients" doc:"mail addresses"`
	Host       string   `json:"host" doc:"first part of the URL. The rest may contain a token and is never returned"`
	Signed     bool     `json:"signed" doc:"whether messages are signed with a key"`
	CreatedMs  int64    `json:"createdMs"`
	ModifiedMs int64    `json:"modifiedMs"`
}

func notifyTargetOf(t *notify.Target) notifyTargetBody {
	return notifyTargetBody{
		Name: t.Name, Kind: string(t.Kind), Disabled: t.Disabled, Events: texts(t.Events), Namespaces: texts(t.Namespaces), Groups: texts(t.Groups), Owner: t.Owner,
		StaleMs: t.StaleMs, Language: t.Language, Recipients: texts(t.Recipients), Host: t.Host, Signed: t.Signed, CreatedMs: t.CreatedMs, ModifiedMs: t.ModifiedMs,
	}
}

// texts converts list to a []string that is never nil.
func texts[T ~string](list []T) []string {
	out := make([]string, len(list))
	for i, s := range list {
		out[i] = string(s)
	}
	return out
}

type notifyTargetsIn struct{}

type notifyTargetList struct {
	Targets []notifyTargetBody `json:"targets" doc:"by name"`
}

func (a notifyAPI) notifyTargets(c *fiber.Ctx, _ *notifyTargetsIn) (*notifyTargetList, error) {
	targets, err := a.Ops.Notifications.Manage(a.Caller(c))
	if err != nil {
		return nil, err
	}
	out := &notifyTargetList{Targets: []notifyTargetBody{}}
	for _, t := range targets.Targets() {
		out.Targets = append(out.Targets, notifyTargetOf(t))
	}
	return out, nil
}

type notifyTargetIn struct {
	Name string `path:"name" doc:"name of the target" example:"operations"`
}

func (in *notifyTargetIn) findTarget(targets *ops.Targets) (*notify.Target, error) {
	if t := targets.Target(in.Name); t != nil {
		return t, nil
	}
	return nil, fault.New(fault.NotFound, "notification target %q not found", in.Name)
}

func (a notifyAPI) notifyTarget(c *fiber.Ctx, in *notifyTargetIn) (*notifyTargetBody, error) {
	targets, err := a.Ops.Notifications.Manage(a.Caller(c))
	if err != nil {
		return nil, err
	}
	t, err := in.findTarget(targets)
	if err != nil {
		return nil, err
	}
	b := notifyTargetOf(t)
	return &b, nil
}

type saveNotifyTargetIn struct {
	notifyTargetIn
	operatorIn
	Body saveNotifyTargetBody `body:"true"`
}

type saveNotifyTargetBody struct {
	Kind       string   `json:"kind" enum:"webhook,slack,teams,dingtalk,feishu,wecom,mail"`
	URL        string   `json:"url" optional:"true" doc:"required except for mail. Omit it to keep the URL of an existing target"`
	Key        string   `json:"key" optional:"true" doc:"signing key of a webhook (whsec_…), DingTalk or Feishu. Omit it to keep the key of an existing target"`
	Disabled   bool     `json:"disabled" optional:"true"`
	Events     []string `json:"events" doc:"config.changed, approval.requested, approval.decided, rollout.paused, rollout.ended, client.stale, instance.crashed, instance.unhealthy, node.down or certificate.expiring"`
	Namespaces []string `json:"namespaces" optional:"true" doc:"IDs, names or patterns with *; if empty, all namespaces, and only production namespaces for config.changed. Omit it to keep those of an existing target"`
	Groups     []string `json:"groups" optional:"true" doc:"names or patterns with *; if empty, all groups. Omit it to keep those of an existing target"`
	Owner      *string  `json:"owner" optional:"true" doc:"if not empty, only configurations of this owner. Omit it to keep that of an existing target"`
	StaleMs    int64    `json:"staleMs" optional:"true" doc:"how long a client must be out of date for client.stale (default: 300000)"`
	Language   string   `json:"language" optional:"true" enum:"en,zh" doc:"default: en"`
	Recipients []string `json:"recipients" optional:"true" doc:"mail addresses, for mail"`
}

// edit returns the change that the body asks for. A missing filter is kept, so that leaving it out doesn't widen it.
func (b *saveNotifyTargetBody) edit(name string) notify.TargetEdit {
	var events []notify.Type
	for _, e := range b.Events {
		events = append(events, notify.Type(e))
	}
	e := notify.TargetEdit{
		Name: name, Kind: notify.Kind(b.Kind), Secrets: notify.Secrets{URL: b.URL, Key: b.Key}, Disabled: &b.Disabled,
		Events: &events, Recipients: &b.Recipients, Owner: b.Owner, Language: &b.Language, StaleMs: &b.StaleMs,
	}
	if b.Namespaces != nil {
		e.Namespaces = &b.Namespaces
	}
	if b.Groups != nil {
		e.Groups = &b.Groups
	}
	return e
}

type savedNotifyTarget struct {
	Target notifyTargetBody `json:"target"`
	Key    string           `json:"key" doc:"signing key that was created for a new webhook. It can't be read later"`
}

func (a notifyAPI) saveNotifyTarget(c *fiber.Ctx, in *saveNotifyTargetIn) (*savedNotifyTarget, error) {
	targets, err := a.Ops.Notifications.Manage(a.CallerAs(c, in.Operator))
	if err != nil {
		return nil, err
	}
	b := &in.Body
	if slices.ContainsFunc(b.Groups, func(g string) bool { return strings.TrimSpace(g) == "" }) {
		c.Response().Header.Add(nacos.HeaderWarning, "groups has an empty name, which matches nothing")
	}
	for i, ns := range b.Namespaces {
		b.Namespaces[i] = cmp.Or(strings.TrimSpace(ns), resource.DefaultNamespace)
	}
	if err := a.resolveAll(c, b.Namespaces); err != nil {
		return nil, err
	}
	key, err := targets.Save(c.UserContext(), b.edit(in.Name))
	if err != nil {
		return nil, err
	}
	saved, err := in.findTarget(targets)
	if err != nil {
		return nil, err
	}
	group, owner := targets.Unused(saved)
	if group != "" {
		c.Response().Header.Add(nacos.HeaderWarning, fmt.Sprintf("no configuration or service has the group %+q", group))
	}
	if owner != "" {
		c.Response().Header.Add(nacos.HeaderWarning, fmt.Sprintf("no configuration has the owner %+q", owner))
	}
	return &savedNotifyTarget{notifyTargetOf(saved), key}, nil
}

type removeNotifyTargetIn struct {
	notifyTargetIn
	operatorIn
}

func (a notifyAPI) removeNotifyTarget(c *fiber.Ctx, in *removeNotifyTargetIn) (*existedAnswer, error) {
	targets, err := a.Ops.Notifications.Manage(a.CallerAs(c, in.Operator))
	if err != nil {
		return nil, err
	}
	err = targets.Remove(c.UserContext(), in.Name, 0)
	if fault.KindOf(err) == fault.NotFound {
		return &existedAnswer{Existed: false}, nil
	}
	return &existedAnswer{Existed: true}, err
}

// notifyDeliveryBody is a delivery in the log of a target.
type notifyDeliveryBody struct {
	ID       string `json:"id" doc:"the same in all attempts; receivers get it as webhook-id"`
	Type     string `json:"type"`
	Phase    string `json:"phase" doc:"started or ended, for conditions that last"`
	AtMs     int64  `json:"atMs"`
	Total    int    `json:"total" doc:"number of changes, subscriptions, instances or nodes in the message"`
	Status   string `json:"status" enum:"pending,delivered,failed"`
	Attempts int    `json:"attempts"`
	LastMs   int64  `json:"lastMs" doc:"time of the last attempt"`
	TookMs   int64  `json:"tookMs" doc:"duration of the last attempt"`
	NextMs   int64  `json:"nextMs" doc:"time of the next attempt, 0 for none or immediately"`
	Code     int    `json:"code" doc:"HTTP or SMTP status of the last response, 0 for none"`
	Reason   string `json:"reason" doc:"why the last attempt failed"`
}

type notifyDeliveryList struct {
	Deliveries []notifyDeliveryBody `json:"deliveries" doc:"newest first: all pending ones and the last 100 others"`
}

func (a notifyAPI) notifyDeliveries(c *fiber.Ctx, in *notifyTargetIn) (*notifyDeliveryList, error) {
	targets, err := a.Ops.Notifications.Manage(a.Caller(c))
	if err != nil {
		return nil, err
	}
	if _, err := in.findTarget(targets); err != nil {
		return nil, err
	}
	out := &notifyDeliveryList{Deliveries: []notifyDeliveryBody{}}
	list := targets.Deliveries(in.Name)
	for i := len(list) - 1; i >= 0; i-- {
		d := list[i]
		out.Deliveries = append(out.Deliveries, notifyDeliveryBody{
			ID: d.ID, Type: string(d.Message.Type), Phase: d.Message.Phase, AtMs: d.Message.AtMs, Total: d.Message.Total, Status: string(d.Status), Attempts: d.Attempts,
			LastMs: d.LastMs, TookMs: d.TookMs, NextMs: d.NextMs, Code: d.Code, Reason: d.Reason,
		})
	}
	return out, nil
}

type testNotifyTargetIn struct {
	notifyTargetIn
	operatorIn
}

type notifyQueued struct {
	ID string `json:"id" doc:"ID of the delivery"`
}

func (a notifyAPI) testNotifyTarget(c *fiber.Ctx, in *testNotifyTargetIn) (*notifyQueued, error) {
	targets, err := a.Ops.Notifications.Manage(a.CallerAs(c, in.Operator))
	if err != nil {
		return nil, err
	}
	id, err := targets.Test(c.UserContext(), in.Name)
	if err != nil {
		return nil, err
	}
	return &notifyQueued{id}, nil
}

type retryNotifyDeliveryIn struct {
	notifyTargetIn
	ID string `query:"id" required:"true" doc:"ID of a failed or pending delivery" example:"0197d2b8-5c7e-7d34-9a4e-1f2a3b4c5d6e"`
	operatorIn
}

func (a notifyAPI) retryNotifyDelivery(c *fiber.Ctx, in *retryNotifyDeliveryIn) (*notifyQueued, error) {
	targets, err := a.Ops.Notifications.Manage(a.CallerAs(c, in.Operator))
	if err != nil {
		return nil, err
	}
	status, err := targets.Retry(c.UserContext(), in.Name, in.ID)
	if err != nil {
		return nil, err
	}
	if status == notify.Delivered {
		c.Response().Header.Add(nacos.HeaderWarning, "the message has already been delivered, and is not sent again")
	}
	return &notifyQueued{in.ID}, nil
}

var exampleNotifyTarget = notifyTargetBody{
	Name: "operations", Kind: "slack", Events: []string{"config.changed", "node.down"}, Namespaces: []string{}, Groups: []string{}, StaleMs: 300_000, Language: "en",
	Recipients: []string{}, Host: "https://hooks.slack.com", CreatedMs: exampleMs, ModifiedMs: exampleMs,
}

const exampleDeliveryID = "0197d2b8-5c7e-7d34-9a4e-1f2a3b4c5d6e"

func (a notifyAPI) operations() []endpoint {
	writes := []int{http.StatusForbidden, http.StatusTooManyRequests, http.StatusServiceUnavailable}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listNotifyTargets", Method: http.MethodGet, Path: "/notifications", Summary: "List the targets of notifications. Requires an administrator.",
			Example: notifyTargetList{Targets: []notifyTargetBody{exampleNotifyTarget}},
		}, a.notifyTargets),
		jsonEndpoint(openapi.Operation{
			ID: "getNotifyTarget", Method: http.MethodGet, Path: "/notifications/{name}", Summary: "Get a target of notifications.",
			Faults: []int{http.StatusNotFound}, Example: exampleNotifyTarget,
		}, a.notifyTarget),
		jsonEndpoint(openapi.Operation{
			ID: "putNotifyTarget", Method: http.MethodPut, Path: "/notifications/{name}", Summary: "Create or replace a target of notifications.",
			Faults: append(writes, http.StatusNotFound), Example: savedNotifyTarget{Target: exampleNotifyTarget},
		}, a.saveNotifyTarget),
		jsonEndpoint(openapi.Operation{
			ID: "deleteNotifyTarget", Method: http.MethodDelete, Path: "/notifications/{name}", Summary: "Delete a target of notifications with its deliveries.",
			Faults: writes, Example: existedAnswer{Existed: true},
		}, a.removeNotifyTarget),
		jsonEndpoint(openapi.Operation{
			ID: "listNotifyDeliveries", Method: http.MethodGet, Path: "/notifications/{name}/deliveries", Summary: "List the deliveries to a target, newest first.",
			Faults: []int{http.StatusNotFound},
			Example: notifyDeliveryList{Deliveries: []notifyDeliveryBody{{
				ID: exampleDeliveryID, Type: "config.changed", AtMs: exampleMs, Total: 1, Status: "delivered", Attempts: 1, LastMs: exampleMs + 9, TookMs: 120, Code: 200,
			}}},
		}, a.notifyDeliveries),
		jsonEndpoint(openapi.Operation{
			ID: "testNotifyTarget", Method: http.MethodPost, Path: "/notifications/{name}/test", Summary: "Send a test message to a target.",
			Faults: append(writes, http.StatusNotFound), Example: notifyQueued{exampleDeliveryID},
		}, a.testNotifyTarget),
		jsonEndpoint(openapi.Operation{
			ID: "retryNotifyDelivery", Method: http.MethodPost, Path: "/notifications/{name}/retry", Summary: "Retry a failed or pending delivery.",
			Text:   "All pending deliveries of the target are then tried at once, in order. One that is delivered is not sent again.",
			Faults: append(writes, http.StatusNotFound, http.StatusConflict), Example: notifyQueued{exampleDeliveryID},
		}, a.retryNotifyDelivery),
	}
}
