package nacos

import (
	"math"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// NamingHandlers are the handlers for services, instances and their clients that v2 and v3 share. Where the
// versions respond with different fields, a handler takes a function that builds the items of its response.
type NamingHandlers struct {
	Services
	Service KeyParser
}

// ForInstance returns a handler that parses an instance from the form and passes it to `do`.
func (h *NamingHandlers) ForInstance(do func(*fiber.Ctx, *Params, *InstanceForm) error) Handler {
	return OKAfter(func(c *fiber.Ctx, p *Params) error {
		var f InstanceForm
		if err := h.InstanceForm(c, p, &f, h.Ops.Services.Switches().DefaultInstanceEphemeral); err != nil {
			return err
		}
		return do(c, p, &f)
	})
}

// ForService returns a handler that parses the settings of a service from the form and passes them to `do`.
func (h *NamingHandlers) ForService(do func(*fiber.Ctx, *Params, ops.ServiceWriter, naming.Service) error) Handler {
	return OKAfter(func(c *fiber.Ctx, p *Params) error {
		w, err := h.Change(c, p, (*Params).ServiceField)
		if err != nil {
			return err
		}
		s, err := h.ServiceForm(p)
		if err != nil {
			return err
		}
		return do(c, p, w, s)
	})
}

// CreateService creates a service.
func (d Services) CreateService(c *fiber.Ctx, _ *Params, w ops.ServiceWriter, s naming.Service) error {
	return w.Create(Context(c), s)
}

// RemoveService removes a service without instances.
func (h *NamingHandlers) RemoveService(c *fiber.Ctx, p *Params) error {
	w, err := h.Change(c, p, h.Service)
	if err != nil {
		return err
	}
	if err := w.Remove(Context(c)); err != nil {
		return err
	}
	return OK(c, "ok")
}

// ChangeMetadata returns a handler that sets metadata of several instances or, if drop is true, removes
// metadata keys.
func (h *NamingHandlers) ChangeMetadata(drop bool) Handler {
	return func(c *fiber.Ctx, p *Params) error {
		updated, err := h.UpdateMetadata(c, p, drop)
		if err != nil {
			return err
		}
		return OK(c, updated)
	}
}

// Switches responds with the switches of the registry.
func (h *NamingHandlers) Switches(c *fiber.Ctx, _ *Params) error {
	return OK(c, h.NamingSwitches())
}

// Metrics returns a handler that responds with metrics of the registry; see NamingMetrics.
func (h *NamingHandlers) Metrics(legacy bool) Handler {
	return func(c *fiber.Ctx, p *Params) error {
		only, err := p.BoolField("onlyStatus", true)
		if err != nil {
			return err
		}
		return OK(c, h.NamingMetrics(only, legacy))
	}
}

// Clients responds with the IDs of all clients.
func (h *NamingHandlers) Clients(c *fiber.Ctx, _ *Params) error {
	list, err := h.Ops.Services.List(h.Caller(c), "")
	if err != nil {
		return err
	}
	all, _ := list.Clients(naming.ClientFilter{}, 0, math.MaxInt)
	ids := make([]string, len(all))
	for i := range all {
		ids[i] = all[i].ID
	}
	return OK(c, ids)
}

// Client responds with the client that a request names.
func (h *NamingHandlers) Client(c *fiber.Ctx, p *Params) error {
	client, err := h.client(c, p)
	if err != nil {
		return err
	}
	return OK(c, ClientInfoOf(&client))
}

func (h *NamingHandlers) client(c *fiber.Ctx, p *Params) (client naming.ClientState, err error) {
	list, err := h.Ops.Services.List(h.Caller(c), "")
	if err != nil {
		return client, err
	}
	id, err := p.Argument("clientId", "String")
	if err != nil {
		return client, err
	}
	client, ok, missing := list.Client(Context(c), id)
	WarnOfMissing(c, missing)
	if !ok {
		return client, Refuse(fiber.StatusNotFound, ResourceNotFound, "clientId [ "+id+" ] not exist")
	}
	return client, nil
}

// PublishedBy returns a handler that responds with the instances that a client registered.
func (h *NamingHandlers) PublishedBy(item func(naming.Key, *naming.Instance) any) Handler {
	return func(c *fiber.Ctx, p *Params) error {
		client, err := h.client(c, p)
		if err != nil {
			return err
		}
		out := []any{}
		for _, one := range client.Published {
			for _, i := range one.Instances {
				out = append(out, item(one.Key, i))
			}
		}
		return OK(c, out)
	}
}

// SubscribedBy returns a handler that responds with the services that a client subscribes to.
func (h *NamingHandlers) SubscribedBy(item func(naming.Key, Subscriber) any) Handler {
	return func(c *fiber.Ctx, p *Params) error {
		client, err := h.client(c, p)
		if err != nil {
			return err
		}
		out := []any{}
		for _, one := range client.Subscribed {
			out = append(out, item(one.Key, subscriber(&client.Client)))
		}
		return OK(c, out)
	}
}

// PublishersOf returns a handler that responds with the instances of a service and the clients that
// registered them.
func (h *NamingHandlers) PublishersOf(item func(client string, i *naming.Instance) any) Handler {
	return func(c *fiber.Ctx, p *Params) error {
		service, filter, err := p.ServiceWithFilter(h.Read(c, p, h.Service))
		if err != nil {
			return err
		}
		out := []any{}
		for _, one := range service.Publishers() {
			for _, i := range one.Instances {
				if filter.Matches(i.IP, i.Port) {
					out = append(out, item(one.Client.ID, i))
				}
			}
		}
		return OK(c, out)
	}
}

// Subscriber is a subscribed client and its address as Nacos shows it; see SubscriberOf.
type Subscriber struct {
	*naming.Client
	IP      string
	Port    int
	Address string
}

func subscriber(c *naming.Client) Subscriber {
	ip, port, address := SubscriberOf(c)
	return Subscriber{c, ip, port, address}
}

// SubscribersOf returns a handler that responds with the subscribers of a service.
func (h *NamingHandlers) SubscribersOf(item func(Subscriber) any) Handler {
	return func(c *fiber.Ctx, p *Params) error {
		service, filter, err := p.ServiceWithFilter(h.Read(c, p, h.Service))
		if err != nil {
			return err
		}
		out := []any{}
		subscribers, missing := service.Subscribers(Context(c))
		WarnOfMissing(c, missing)
		for i := range subscribers {
			if s := subscriber(&subscribers[i].Client); filter.Matches(s.IP, s.Port) {
				out = append(out, item(s))
			}
		}
		return OK(c, out)
	}
}
