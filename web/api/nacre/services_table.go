package nacre

import (
	"net/http"
	"reflect"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/openapi"
)

var (
	exampleWeight  = 50.0
	exampleService = serviceRow{
		Namespace: "dev", Group: "DEFAULT_GROUP", Service: "orders", Ephemeral: true, Clusters: 1, Instances: 3, Healthy: 2, Overridden: 1, Subscribers: 4,
		Revision: 17, ChangedMs: exampleMs,
	}
	exampleInstance = instanceBody{
		IP: "10.0.0.7", Port: 8080, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true, Ephemeral: true, Metadata: map[string]string{"zone": "a"},
	}
	exampleOverride = overrideBody{Weight: &exampleWeight, Metadata: map[string]string{}, User: "alice", From: "10.0.0.7", AtMs: exampleMs}
	exampleDrained  = overrideBody{
		Metadata: map[string]string{}, User: "alice", From: "10.0.0.7", AtMs: exampleMs,
		Drain: &drainBody{State: "sinking", FromMs: exampleMs, UntilMs: exampleMs + 60_000, OfflineMs: exampleMs + 70_000},
	}
	exampleOverrideRow  = overrideRow{IP: "10.0.0.7", Port: 8080, Cluster: "DEFAULT", overrideBody: exampleOverride, Shown: &exampleInstance}
	exampleDrainRow     = overrideRow{IP: "10.0.0.7", Port: 8080, Cluster: "DEFAULT", overrideBody: exampleDrained, Shown: &exampleInstance}
	exampleNamingClient = namingClient{
		ID: "1720000000000_10.0.0.7_51234", Kind: "connection", IP: "10.0.0.7", Remote: "10.0.0.7:51234", AppName: "shop", SDK: "Nacos-Java-Client:v3.1.0",
		ConnectedMs: exampleMs, SeenMs: exampleMs, Revision: 2, Published: 1, Subscribed: 1,
	}
	exampleTargets = []targetGroup{{Targets: []string{"10.0.0.7:8080"}, Labels: map[string]string{
		"__meta_nacre_namespace": "dev", "__meta_nacre_group": "DEFAULT_GROUP", "__meta_nacre_service": "orders", "__meta_nacre_cluster": "DEFAULT",
		"__meta_nacre_ephemeral": "true", "__meta_nacre_weight": "1", "__meta_nacre_metadata_zone": "a",
	}}}
)

// operations returns the operations on services, instances and their clients.
func (a servicesAPI) operations() []endpoint {
	limits := []int{http.StatusNotFound, http.StatusTooManyRequests}
	guarded := []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}
	const oneService = "Changes only this service. The header Nacre-Warning names the other services at the address and port that differ."
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listServices", Method: http.MethodGet, Path: "/naming/services", Summary: "List the services of a namespace by group and name.",
			Example: servicePage{Total: 1, Page: 1, Pages: 1, Services: []serviceRow{exampleService}},
		}, a.services),
		jsonEndpoint(openapi.Operation{
			ID: "getService", Method: http.MethodGet, Path: "/naming/service", Summary: "Get a service with its settings.",
			Faults: []int{http.StatusNotFound},
			Example: serviceDetail{
				serviceRow: exampleService, Described: true, ProtectThreshold: 0.3, Metadata: map[string]string{"owner": "shop"}, ModifiedBy: "alice", ModifiedMs: exampleMs,
				ClusterList: []clusterBody{{Name: "DEFAULT", Check: "TCP", CheckPort: 80, Metadata: map[string]string{}}},
			},
		}, a.service),
		jsonEndpoint(openapi.Operation{
			ID: "listInstances", Method: http.MethodGet, Path: "/naming/instances", Summary: "List the instances of a service.",
			Text:   "Without filters, returns all instances as operators see them. With healthy and enabled, returns the instances to call.",
			Faults: []int{http.StatusNotFound},
			Example: instancePage{
				Namespace: "dev", Group: "DEFAULT_GROUP", Service: "orders", Total: 1, Page: 1, Pages: 1, Instances: []instanceBody{exampleInstance},
			},
		}, a.instances),
		jsonEndpoint(openapi.Operation{
			ID: "getInstanceEvents", Method: http.MethodGet, Path: "/naming/instances/events", Summary: "Get the events of an instance.",
			Text:   "The last 16 events are kept, and for ten minutes after the instance was removed.",
			Faults: []int{http.StatusNotFound},
			Example: whyBody{
				Shown: &exampleInstance, Registered: &exampleInstance, ClientID: "1720000000000_10.0.0.7_51234", SinceMs: exampleMs, Others: []string{},
				Events: []noteBody{{AtMs: exampleMs, What: "registered", By: "1720000000000_10.0.0.7_51234"}},
			},
		}, a.events),
		jsonEndpoint(openapi.Operation{
			ID: "listOverrides", Method: http.MethodGet, Path: "/naming/overrides", Summary: "List the overrides of a service, including those of unregistered instances.",
			Example: overrideList{Overrides: []overrideRow{exampleOverrideRow}},
		}, a.overrides),
		jsonEndpoint(openapi.Operation{
			ID: "setOverride", Method: http.MethodPatch, Path: "/naming/override", Summary: "Override the registered values of an instance.",
			Text: "Overrides survive re-registration. Omitted fields keep their current override. The instance need not be registered. " +
				"Without a cluster, the change applies to all instances and overrides at the address. " +
				"enabled=true also ends a drain, and is stored only for an instance that has registered as offline. " + oneService,
			Faults: append(guarded, http.StatusNotFound), Example: exampleOverrideRow,
		}, a.setOverride),
		jsonEndpoint(openapi.Operation{
			ID: "clearOverride", Method: http.MethodDelete, Path: "/naming/override", Summary: "Remove all overrides of an instance, and stop draining it.",
			Text: oneService, Faults: guarded, Example: existedAnswer{Existed: true},
		}, a.clearOverride),
		jsonEndpoint(openapi.Operation{
			ID: "drainInstance", Method: http.MethodPost, Path: "/naming/drain", Summary: "Drain an instance: reduce its weight to 0, then take it offline.",
			Text: "Continues across re-registrations and server restarts, until it is stopped. " +
				"Repeating the request doesn't restart the drain. " + oneService,
			Faults: guarded, Example: exampleDrainRow,
		}, a.drain),
		jsonEndpoint(openapi.Operation{
			ID: "getDrain", Method: http.MethodGet, Path: "/naming/drain", Summary: "Get the drain status of an instance.",
			Faults: []int{http.StatusNotFound}, Example: exampleDrainRow,
		}, a.drainState),
		jsonEndpoint(openapi.Operation{
			ID: "stopDrain", Method: http.MethodDelete, Path: "/naming/drain", Summary: "Stop draining an instance, restore its weight and bring it online.",
			Text: oneService, Faults: limits, Example: existedAnswer{Existed: true},
		}, a.stopDrain),
		jsonEndpoint(openapi.Operation{
			ID: "getHold", Method: http.MethodGet, Path: "/naming/hold", Summary: "Count the instances that stay listed because many fell silent at once.",
			Example: holdAnswer{Instances: 60, SinceMs: exampleMs, UntilMs: exampleMs + 300_000, Unreached: []string{}},
		}, a.hold),
		jsonEndpoint(openapi.Operation{
			ID: "endHold", Method: http.MethodDelete, Path: "/naming/hold", Summary: "End the hold on all nodes, so that the silent instances expire.",
			Faults: []int{http.StatusServiceUnavailable}, Example: endHoldAnswer{Expired: 60},
		}, a.endHold),
		jsonEndpoint(openapi.Operation{
			ID: "listNamingClients", Method: http.MethodGet, Path: "/naming/clients", Summary: "List clients that register instances or subscribe to services.",
			Example: namingClientPage{Total: 1, Page: 1, Pages: 1, Clients: []namingClient{exampleNamingClient}},
		}, a.namingClients),
		jsonEndpoint(openapi.Operation{
			ID: "getNamingClient", Method: http.MethodGet, Path: "/naming/clients/{id}", Summary: "Get a client with its instances and subscriptions.",
			Faults: []int{http.StatusNotFound},
			Example: namingClientDetail{
				namingClient: exampleNamingClient,
				Publishes:    []publishedRow{{Namespace: "dev", Group: "DEFAULT_GROUP", Service: "orders", SinceMs: exampleMs, Instances: []instanceBody{exampleInstance}}},
				Subscribes:   []subscribedRow{{Namespace: "dev", Group: "DEFAULT_GROUP", Service: "stock", SinceMs: exampleMs, PushedMs: exampleMs, AckedMs: exampleMs + 3, InSync: true}},
			},
		}, a.namingClient),
		rawEndpoint(openapi.Operation{
			ID: "listTargets", Method: http.MethodGet, Path: "/sd/prometheus", Summary: "List healthy, enabled instances for the HTTP service discovery of Prometheus.",
			Text: "Send the ETag as If-None-Match to receive 304 while nothing has changed.",
			Out:  reflect.TypeFor[*[]targetGroup](), Media: fiber.MIMEApplicationJSON, Example: exampleTargets,
		}, a.targets),
	}
}
