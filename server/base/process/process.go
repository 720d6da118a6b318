// Package process groups the connections of clients into processes and names their applications. SDKs open one
// connection for configurations and another for services, and many don't report an application.
package process

import (
	"slices"
	"strings"
)

// Connection is what a connected, polling or heartbeat client reports.
type Connection struct {
	// IP is the reported address and App the reported application, "" for none.
	IP, App string
	// Service is the first service, by name, in which the connection has registered an instance, "" for none.
	Service string
	// DataIDs are the configurations that it subscribes to.
	DataIDs []string
	// Language is the result of LanguageOf for its client library.
	Language string
}

// ID identifies a process. App is "" if the process is unnamed.
type ID struct{ IP, App string }

// AppName returns a reported application name, or "" if it is the placeholder of an SDK.
func AppName(app string) string {
	if app = strings.TrimSpace(app); app == "unknown" {
		return ""
	}
	return app
}

// Group returns the process of each connection, in the same order. The list must have all connections of an IP address.
//
// Connections with the same IP address and application are one process. An unnamed connection that registers a service
// takes its name, unless it is the missing half of the only named process at its address. Other unnamed connections join
// the process whose file they subscribe to, or the only one that they can belong to. A connection never gets its name from
// one in another language.
func Group(list []Connection) []ID {
	ids := make([]ID, len(list))
	// The connections of an address form a list, from its last one through `previous`. Both count from 1.
	last := make(map[string]int32, len(list))
	previous := make([]int32, len(list))
	for i, c := range list {
		ids[i] = ID{c.IP, AppName(c.App)}
		previous[i], last[c.IP] = last[c.IP], int32(i+1)
	}
	var at []int32
	var languages []string // of the unnamed connections at an address
	var h host
	for _, next := range last {
		for at = at[:0]; next > 0; next = previous[next-1] {
			at = append(at, next-1)
		}
		slices.Reverse(at)
		languages = languages[:0]
		for _, i := range at {
			if ids[i].App == "" && len(languages) < maxLanguages && !slices.Contains(languages, list[i].Language) {
				languages = append(languages, list[i].Language)
			}
		}
		for _, language := range languages {
			h.describe(list, at, language)
			for _, i := range at {
				if ids[i].App == "" && list[i].Language == language {
					ids[i].App = h.nameOf(&list[i])
				}
			}
		}
	}
	return ids
}

// host describes the connections of one IP address.
type host struct {
	// apps are the reported applications, and services those that unnamed connections register.
	apps, services []string
	// dubboApps are the applications whose Dubbo overrides an unnamed connection subscribes to.
	dubboApps []string
	// subscribers has the names of the applications at this address that have a connection which only subscribes: the
	// connection reports its application's name, but registers no service instance.
	subscribers []string
	// appRegisters is set by a named connection, and unnamedSubscribes by an unnamed one.
	appRegisters, unnamedSubscribes bool
}

// These limits bound the work for an address behind which there are very many applications.
const (
	maxNames     = 200
	maxLanguages = 16
)

// describe fills h from the connections with the indexes `at` that can belong to a program in this language.
func (h *host) describe(list []Connection, at []int32, language string) {
	*h = host{apps: h.apps[:0], services: h.services[:0], dubboApps: h.dubboApps[:0], subscribers: h.subscribers[:0]}
	for _, i := range at {
		if c := &list[i]; mayShareProcess(c.Language, language) {
			h.add(AppName(c.App), c)
		}
	}
	// A service that is named after an application belongs to it.
	h.services = slices.DeleteFunc(h.services, func(service string) bool { return slices.Contains(h.apps, service) })
	if h.hasOnlyDubboInterfaces() {
		h.services = append(h.services, h.dubboApps[0])
	}
	if h.hasOneDubboApp() {
		h.services = slices.DeleteFunc(h.services, IsDubboInterface)
	}
}

func withName(names []string, name string) []string {
	if name == "" || len(names) == maxNames || slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

func (h *host) add(app string, c *Connection) {
	if app != "" {
		h.apps = withName(h.apps, app)
		h.appRegisters = h.appRegisters || c.Service != ""
		if c.Service == "" {
			h.subscribers = withName(h.subscribers, app)
		}
		return
	}
	h.services = withName(h.services, c.Service)
	h.unnamedSubscribes = h.unnamedSubscribes || len(c.DataIDs) > 0
	for _, dataID := range c.DataIDs {
		name, isOverride := strings.CutSuffix(dataID, ".configurators")
		if isOverride && !strings.Contains(name, ":") { // those of an interface have colons
			h.dubboApps = withName(h.dubboApps, name)
		}
	}
}

// hasOneDubboApp reports whether all Dubbo interfaces at the address belong to one of its services. Dubbo registers an
// application and its interfaces over separate connections.
func (h *host) hasOneDubboApp() bool {
	return len(h.dubboApps) == 1 && slices.Contains(h.services, h.dubboApps[0])
}

// hasOnlyDubboInterfaces reports whether the address has exactly one Dubbo application and no other application, and has
// services that are all Dubbo interfaces. This is typical of Dubbo 2.7, which registers no service for the application
// itself.
func (h *host) hasOnlyDubboInterfaces() bool {
	hasOthers := len(h.apps) > 0 || slices.ContainsFunc(h.services, func(service string) bool { return !IsDubboInterface(service) })
	return len(h.dubboApps) == 1 && len(h.services) > 0 && !hasOthers
}

// IsDubboInterface reports whether a service name stands for a single Dubbo interface, and not for a whole application.
func IsDubboInterface(service string) bool {
	return strings.HasPrefix(service, "providers:") || strings.HasPrefix(service, "consumers:")
}

// nameOf returns the application of an unnamed connection, "" if it is unknown.
func (h *host) nameOf(c *Connection) string {
	hasUnnamedProcess := len(h.services) > 0 && (h.appRegisters || h.unnamedSubscribes)
	if len(h.apps) == 1 && !hasUnnamedProcess {
		return h.apps[0]
	}
	if IsDubboInterface(c.Service) && h.hasOneDubboApp() {
		return h.dubboApps[0]
	}
	if c.Service != "" {
		return c.Service
	}
	if owner := h.ownerOfFiles(c.DataIDs); owner != "" {
		return owner
	}
	if len(h.services) == 1 && (len(h.apps) == 0 || len(c.DataIDs) > 0) {
		return h.services[0]
	}
	return ""
}

// ownerOfFiles guesses the application of an unnamed connection from its data IDs: order.yml points to the service or
// application "order" at the same address. It skips applications that already subscribe through a named connection, and
// returns "" if nothing matches.
func (h *host) ownerOfFiles(dataIDs []string) string {
	longest := "" // order-service.yml also looks like a profile of the service "order"
	for _, names := range [...][]string{h.services, h.apps} {
		for _, name := range names {
			if len(name) > len(longest) && HasFileOf(dataIDs, name) && !slices.Contains(h.subscribers, name) {
				longest = name
			}
		}
	}
	return longest
}

// HasFileOf reports whether a data ID is named after an application as Spring does it: orders, orders.yml, orders-prod.yml.
func HasFileOf(dataIDs []string, app string) bool {
	return app != "" && slices.ContainsFunc(dataIDs, func(dataID string) bool {
		rest, ok := strings.CutPrefix(dataID, app)
		return ok && (rest == "" || rest[0] == '.' || rest[0] == '-')
	})
}
