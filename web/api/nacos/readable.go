package nacos

import (
	"math"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// The functions below restrict lists to what the user may read. Users who may read everything in a list skip
// the filtering.

// SeesNamespace reports whether the user may read or write at least one resource in a namespace.
func (d *Deps) SeesNamespace(c *fiber.Ctx, id string) bool { return d.AccessOf(c).SeesNamespace(id) }

// ReadableConfigs returns auth.Access.ReadableConfigs for the user who sent a request.
func (d *Deps) ReadableConfigs(c *fiber.Ctx, namespace string) func(config.Key) bool {
	return d.AccessOf(c).ReadableConfigs(namespace)
}

// ReadableServices returns auth.Access.ReadableServices for the user who sent a request.
func (d *Deps) ReadableServices(c *fiber.Ctx, namespace string) func(naming.Key) bool {
	return d.AccessOf(c).ReadableServices(namespace)
}

// ServiceNames returns a page of the service names in a group that the user may read, and their total number.
func (d *Deps) ServiceNames(c *fiber.Ctx, namespace, group string, page, size int) (names []string, total int) {
	access := d.AccessOf(c)
	if access.May(auth.Read, auth.Resource{Namespace: namespace, Group: group, Kind: auth.Services}) {
		return d.Naming.Services(namespace, group, page, size)
	}
	all, _ := d.Naming.Services(namespace, group, 1, math.MaxInt)
	all = slices.DeleteFunc(all, func(name string) bool {
		return !access.May(auth.Read, auth.OfService(naming.Key{Namespace: namespace, Group: group, Name: name}))
	})
	return PageOfList(all, page, size), len(all)
}

// ServicesOfClient returns a registry client, including only the services that the user may read. It returns false
// if the client is unknown or the user may read none of its services.
func (d *Deps) ServicesOfClient(c *fiber.Ctx, id string) (naming.ClientState, bool) {
	return d.Nodes.For(d.AccessOf(c)).ServicesOf(c.UserContext(), id)
}

// NamingClients returns a page of registry clients and their total number. A client is included only if the user
// may read at least one of its services.
func (d *Deps) NamingClients(c *fiber.Ctx, text string, page, size int) ([]naming.ClientSummary, int) {
	return d.Nodes.For(d.AccessOf(c)).RegistryClients(naming.ClientFilter{Text: text}, (page-1)*size, size)
}
