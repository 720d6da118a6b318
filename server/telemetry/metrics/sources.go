package metrics

import "github.com/prometheus/client_golang/prometheus"

// Writes counts the results of configuration changes since the start.
type Writes struct{ Published, Removed, Refused, Failed uint64 }

// Held has the statistics of the cached configurations.
type Held struct {
	Configs, Grays, Namespaces int64
	// ContentBytes is the size of all contents in memory.
	ContentBytes int64
}

// Database has the node's statistics of its external database.
type Database struct {
	// Up is set if the database is available.
	Up bool
	// Transactions is the number of transactions committed since the start, and Seconds their total duration.
	Transactions uint64
	Seconds      float64
	// Revision is the revision of the last change in memory. SeenSeconds is the time since the database was
	// last polled for changes.
	Revision    uint64
	SeenSeconds float64
}

// Others has the statistics of the other cluster members.
type Others struct {
	// Known is the number of other members, and Reached the number of those that are reachable.
	Known, Reached int
	// Differing is the number of nodes, including this one, whose configurations differ from those of the other
	// nodes at the same revision.
	Differing int
}

// Image reports how far the database lags behind the in-memory state.
type Image struct {
	// Applied is the last journal index applied in memory, and Written the last one in the database.
	Applied, Written uint64
	// BehindBytes is the size of the changes that are not in the database yet.
	BehindBytes uint64
}

// Polls counts long polls that had to wait, by result.
type Polls struct{ Answered, TimedOut, Gone, Refused int64 }

// Conns has the statistics of HTTP connections.
type Conns struct{ Open, Accepted int64 }

// Sources are the functions that provide the values on each scrape. They must be safe for concurrent use and
// not hold locks for long. If a function is nil, its metrics are omitted.
type Sources struct {
	Writes func() Writes
	Held   func() Held
	// Waiting returns the number of pending long polls and of the keys that they watch.
	Waiting func() (polls, keys int64)
	Polls   func() Polls
	Conns   func() Conns
	// GRPC, Delivery, Feed and Naming provide the statistics about clients.
	GRPC     func() GRPC
	Delivery func() Delivery
	Feed     func() Feed
	Naming   func() Naming
	// Notifications provides the statistics of notifications.
	Notifications func() Notifications
	// Incidents returns the number of open incidents.
	Incidents func() int
	// Rollouts returns the number of guarded rollouts by state.
	Rollouts func() map[string]int
	// Groups returns the number of committed command groups and of the commands in them.
	Groups func() (groups, commands uint64)
	// Queued returns how many commands are waiting for the next group.
	Queued func() int
	// Fsyncs returns the number of journal fsyncs.
	Fsyncs func() uint64
	Image  func() Image
	// Ready reports whether the node accepts requests.
	Ready func() bool
	// Database provides the statistics of the external database; nil with embedded storage.
	Database func() Database
	// CertificateUntil returns when the TLS certificate expires, in seconds since 1970; nil without TLS.
	CertificateUntil func() float64
	// Checks provides the results of the server's checks.
	Checks func() Checks
	// BackupAge returns the age of the newest backup in seconds; nil without scheduled backups.
	BackupAge func() float64
	// Leader reports whether the node is the leader.
	Leader func() bool
	// Others provides the statistics of the other nodes; nil for a standalone node.
	Others func() Others
	// DataBytes returns the sizes of the database and the log in the data folder.
	DataBytes func() (database, log int64)
}

// sourceCollector calls each source once per scrape, so that values from the same source are consistent.
type sourceCollector struct {
	descs   []*prometheus.Desc
	collect []func(chan<- prometheus.Metric)
}

func newSourceCollector(s Sources) *sourceCollector {
	c := &sourceCollector{}
	if s.Writes != nil {
		publishes := c.desc("nacre_config_publishes_total", "Configuration publishes, by result.", "result")
		removes := c.desc("nacre_config_removes_total", "Configurations and canaries deleted.")
		c.add(func(ch chan<- prometheus.Metric) {
			w := s.Writes()
			counter(ch, publishes, w.Published, "ok")
			counter(ch, publishes, w.Refused, "refused")
			counter(ch, publishes, w.Failed, "failed")
			counter(ch, removes, w.Removed)
		})
	}
	if s.Held != nil {
		configs := c.desc("nacre_configs", "Configurations, excluding canaries.")
		grays := c.desc("nacre_config_grays", "Canaries.")
		namespaces := c.desc("nacre_namespaces", "Namespaces, including the default one.")
		bytes := c.desc("nacre_config_cache_bytes", "Size of cached configuration contents.")
		c.add(func(ch chan<- prometheus.Metric) {
			h := s.Held()
			gauge(ch, configs, float64(h.Configs))
			gauge(ch, grays, float64(h.Grays))
			gauge(ch, namespaces, float64(h.Namespaces))
			gauge(ch, bytes, float64(h.ContentBytes))
		})
	}
	if s.Waiting != nil {
		polls := c.desc("nacre_longpoll_waiting", "Pending long polls.")
		keys := c.desc("nacre_longpoll_waiting_keys", "Configurations watched by pending long polls; each poll counts separately.")
		c.add(func(ch chan<- prometheus.Metric) {
			p, k := s.Waiting()
			gauge(ch, polls, float64(p))
			gauge(ch, keys, float64(k))
		})
	}
	c.web(s)
	c.clients(s)
	c.naming(s)
	c.journal(s)
	c.node(s)
	c.checks(s)
	return c
}

func (c *sourceCollector) web(s Sources) {
	if s.Polls != nil {
		polls := c.desc("nacre_longpolls_total", "Completed long polls that had to wait, by reason.", "end")
		c.add(func(ch chan<- prometheus.Metric) {
			p := s.Polls()
			counter(ch, polls, uint64(p.Answered), "changed")
			counter(ch, polls, uint64(p.TimedOut), "timeout")
			counter(ch, polls, uint64(p.Gone), "gone")
			counter(ch, polls, uint64(p.Refused), "refused")
		})
	}
	if s.Conns != nil {
		open := c.desc("nacre_http_connections", "Open connections.")
		accepted := c.desc("nacre_http_connections_accepted_total", "Accepted connections.")
		c.add(func(ch chan<- prometheus.Metric) {
			n := s.Conns()
			gauge(ch, open, float64(n.Open))
			counter(ch, accepted, uint64(n.Accepted))
		})
	}
}

func (c *sourceCollector) journal(s Sources) {
	if s.Groups != nil {
		groups := c.desc("nacre_journal_groups_total", "Command batches committed.")
		commands := c.desc("nacre_journal_commands_total", "Commands committed.")
		c.add(func(ch chan<- prometheus.Metric) {
			g, n := s.Groups()
			counter(ch, groups, g)
			counter(ch, commands, n)
		})
	}
	if s.Queued != nil {
		queued := c.desc("nacre_journal_queued_commands", "Commands waiting for the next batch.")
		c.add(func(ch chan<- prometheus.Metric) { gauge(ch, queued, float64(s.Queued())) })
	}
	if s.Fsyncs != nil {
		fsyncs := c.desc("nacre_journal_fsyncs_total", "Fsyncs of the Raft log.")
		c.add(func(ch chan<- prometheus.Metric) { counter(ch, fsyncs, s.Fsyncs()) })
	}
	if s.Image != nil {
		applied := c.desc("nacre_journal_applied_index", "Index of the last log entry applied in memory.")
		entries := c.desc("nacre_image_lag_entries", "Log entries applied in memory but not yet written to the database.")
		bytes := c.desc("nacre_image_lag_bytes", "Size of changes applied in memory but not yet written to the database.")
		c.add(func(ch chan<- prometheus.Metric) {
			i := s.Image()
			gauge(ch, applied, float64(i.Applied))
			gauge(ch, entries, float64(i.Applied-min(i.Written, i.Applied)))
			gauge(ch, bytes, float64(i.BehindBytes))
		})
	}
}

func (c *sourceCollector) node(s Sources) {
	if s.Database != nil {
		up := c.desc("nacre_database_up", "1 if the external database can be read and written, else 0.")
		n := c.desc("nacre_database_transactions_total", "Transactions committed in the external database.")
		took := c.desc("nacre_database_seconds_total", "Total duration of committed transactions.")
		revision := c.desc("nacre_database_revision", "Revision of the last change read from the external database.")
		seen := c.desc("nacre_database_tail_lag_seconds", "Time since the external database was last polled for changes successfully.")
		c.add(func(ch chan<- prometheus.Metric) {
			d := s.Database()
			gauge(ch, up, boolValue(d.Up))
			counter(ch, n, d.Transactions)
			ch <- prometheus.MustNewConstMetric(took, prometheus.CounterValue, d.Seconds)
			gauge(ch, revision, float64(d.Revision))
			gauge(ch, seen, d.SeenSeconds)
		})
	}
	if s.Ready != nil {
		ready := c.desc("nacre_ready", "1 if the node is ready to accept requests, else 0.")
		c.add(func(ch chan<- prometheus.Metric) { gauge(ch, ready, boolValue(s.Ready())) })
	}
	if s.CertificateUntil != nil {
		until := c.desc("nacre_tls_certificate_expires_timestamp_seconds", "Expiry time of the TLS certificate, in seconds since 1970.")
		c.add(func(ch chan<- prometheus.Metric) { gauge(ch, until, s.CertificateUntil()) })
	}
	if s.Leader != nil {
		leader := c.desc("nacre_journal_leader", "1 if this node is the leader, else 0.")
		c.add(func(ch chan<- prometheus.Metric) { gauge(ch, leader, boolValue(s.Leader())) })
	}
	if s.Others != nil {
		members := c.desc("nacre_cluster_members", "Other cluster members, by whether they are reachable from this node.", "reached")
		differing := c.desc("nacre_cluster_nodes_differing", "Nodes whose configurations differ from the other nodes at the same revision, checked every 10 seconds. Any value above 0 means that a node is damaged.")
		c.add(func(ch chan<- prometheus.Metric) {
			o := s.Others()
			gauge(ch, members, float64(o.Reached), "yes")
			gauge(ch, members, float64(o.Known-o.Reached), "no")
			gauge(ch, differing, float64(o.Differing))
		})
	}
	if s.DataBytes != nil {
		size := c.desc("nacre_data_bytes", "Size of the data folder.", "part")
		c.add(func(ch chan<- prometheus.Metric) {
			database, log := s.DataBytes()
			gauge(ch, size, float64(database), "database")
			gauge(ch, size, float64(log), "log")
		})
	}
}

func (c *sourceCollector) desc(name, help string, labels ...string) *prometheus.Desc {
	d := prometheus.NewDesc(name, help, labels, nil)
	c.descs = append(c.descs, d)
	return d
}

func (c *sourceCollector) add(f func(chan<- prometheus.Metric)) { c.collect = append(c.collect, f) }

// Describe implements prometheus.Collector. Without sources it sends nothing. Prometheus then accepts the
// collector without checking its metrics.
func (c *sourceCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range c.descs {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c *sourceCollector) Collect(ch chan<- prometheus.Metric) {
	for _, f := range c.collect {
		f(ch)
	}
}

func counter(ch chan<- prometheus.Metric, d *prometheus.Desc, v uint64, labels ...string) {
	ch <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(v), labels...)
}

func gauge(ch chan<- prometheus.Metric, d *prometheus.Desc, v float64, labels ...string) {
	ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
