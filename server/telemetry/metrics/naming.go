package metrics

import "github.com/prometheus/client_golang/prometheus"

// Naming has the statistics of the service registry. Fields that end with Total are totals since the start.
type Naming struct {
	Services, Instances, Subscriptions int64
	// Connections, Beating, Persistent and Datagram are the numbers of clients by type: gRPC, HTTP heartbeats,
	// persistent instances and UDP.
	Connections, Beating, Persistent, Datagram int64
	// Waiting is the number of changed services whose subscribers have not been notified yet. Behind is the
	// number of clients that have not acknowledged a push.
	Waiting, Behind int64
	// Held is the number of silent instances that are kept after a mass failure.
	Held int64
	// Absent is the number of listed instances with whose clients no node is in contact. It includes the held ones.
	Absent int64

	RegisteredTotal, DeregisteredTotal, HeartbeatsTotal, UnhealthyTotal, ExpiredTotal uint64
	PushesTotal, AcksTotal, ResentTotal                                               uint64
}

func (c *sourceCollector) naming(s Sources) {
	if s.Naming == nil {
		return
	}
	services := c.desc("nacre_naming_services", "Services.")
	instances := c.desc("nacre_naming_instances", "Registered instances.")
	held := c.desc("nacre_naming_instances_held", "Silent instances that stay listed because many fell silent at once.")
	absent := c.desc("nacre_naming_instances_absent", "Instances that stay listed although no node is in contact with their clients.")
	subscriptions := c.desc("nacre_naming_subscriptions", "Service subscriptions.")
	clients := c.desc("nacre_naming_clients", "Clients that registered instances or subscribed to services, by type.", "kind")
	waiting := c.desc("nacre_naming_services_waiting", "Changed services whose subscribers have not been notified yet.")
	behind := c.desc("nacre_naming_clients_behind", "Service pushes pending acknowledgment.")
	changes := c.desc("nacre_naming_changes_total", "Instance events, by type.", "kind")
	heartbeats := c.desc("nacre_naming_heartbeats_total", "Instance heartbeats received over HTTP.")
	pushes := c.desc("nacre_naming_pushes_total", "Service changes pushed to subscribers, including retries.")
	acks := c.desc("nacre_naming_push_acks_total", "Service pushes acknowledged by subscribers.")
	resent := c.desc("nacre_naming_push_resends_total", "Service pushes retried because the subscriber did not acknowledge them.")
	c.add(func(ch chan<- prometheus.Metric) {
		n := s.Naming()
		gauge(ch, services, float64(n.Services))
		gauge(ch, instances, float64(n.Instances))
		gauge(ch, held, float64(n.Held))
		gauge(ch, absent, float64(n.Absent))
		gauge(ch, subscriptions, float64(n.Subscriptions))
		gauge(ch, clients, float64(n.Connections), "grpc")
		gauge(ch, clients, float64(n.Beating), "http")
		gauge(ch, clients, float64(n.Persistent), "persistent")
		gauge(ch, clients, float64(n.Datagram), "udp")
		gauge(ch, waiting, float64(n.Waiting))
		gauge(ch, behind, float64(n.Behind))
		counter(ch, changes, n.RegisteredTotal, "registered")
		counter(ch, changes, n.DeregisteredTotal, "deregistered")
		counter(ch, changes, n.UnhealthyTotal, "unhealthy")
		counter(ch, changes, n.ExpiredTotal, "expired")
		counter(ch, heartbeats, n.HeartbeatsTotal)
		counter(ch, pushes, n.PushesTotal)
		counter(ch, acks, n.AcksTotal)
		counter(ch, resent, n.ResentTotal)
	})
}
