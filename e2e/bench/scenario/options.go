package scenario

import (
	"flag"
	"time"
)

// Options are the options of a scenario. Each has a flag, and can also be set for a single scenario:
// "longpoll-idle?concurrency=5000&duration=20s".
type Options struct {
	Concurrency int
	Pace        int
	Duration    time.Duration
	WarmUp      time.Duration
	JVMWarmUp   time.Duration
	Size        int
	Configs     int
	History     int
	MySQL       bool
	Postgres    bool
	Total       int
	Listens     int
	Services    int
	Instances   int
	Connections int
	Subscribers int
	Repeats     int
	StartAt     int64
	Step        time.Duration
	Settle      time.Duration
	Rest        time.Duration
	Heartbeat   time.Duration
	Timeout     time.Duration
	Visible     time.Duration
	Keep        bool
	Read        bool
	Leader      bool
	TLS         bool
	Ping        bool
	VaryTimeout bool

	Apps       int
	Replicas   int
	Memory     int
	Rate       int
	Cold       bool
	Cluster    bool
	SDKTimeout time.Duration
	Uptime     time.Duration
	Observe    time.Duration

	operations int // replaces Duration in tests; see load.Plan.Operations
}

// DefaultOptions returns the default values of the flags.
func DefaultOptions() Options {
	return Options{
		Concurrency: 32,
		Duration:    10 * time.Second,
		WarmUp:      2 * time.Second,
		JVMWarmUp:   45 * time.Second,
		Size:        1024,
		Configs:     1000,
		History:     1_000_000,
		Total:       10000,
		Listens:     10,
		Services:    100,
		Instances:   10,
		Connections: 4,
		Subscribers: 1000,
		Repeats:     5,
		Step:        5 * time.Second,
		Settle:      time.Second,
		Heartbeat:   5 * time.Second,
		Timeout:     20 * time.Second,
		Apps:        5000,
		Replicas:    500,
		Rate:        50,
		SDKTimeout:  3 * time.Second,
		Uptime:      65 * time.Second,
		Observe:     55 * time.Second,
		Visible:     10 * time.Second,
	}
}

// Bind defines a flag for each option. The current values are the defaults.
func (o *Options) Bind(fs *flag.FlagSet) {
	fs.IntVar(&o.Concurrency, "concurrency", o.Concurrency, "number of workers, or of listeners or connections in idle and fan-out scenarios")
	fs.IntVar(&o.Pace, "pace", o.Pace, "operations per second, or reads in steady-*; 0 for as many as the server answers")
	fs.DurationVar(&o.Duration, "duration", o.Duration, "measured time")
	fs.DurationVar(&o.WarmUp, "warmup", o.WarmUp, "time of load before the measured time")
	fs.DurationVar(&o.JVMWarmUp, "jvm-warmup", o.JVMWarmUp, "replaces -warmup for the server named nacos, whose JVM compiles under load")
	fs.IntVar(&o.Size, "size", o.Size, "size of a configuration in bytes")
	fs.IntVar(&o.Configs, "configs", o.Configs, "number of configurations to publish or read")
	fs.IntVar(&o.History, "history", o.History, "number of history rows in age and age-restore")
	fs.BoolVar(&o.MySQL, "mysql", o.MySQL, "store the data of age and age-restore in a new MariaDB")
	fs.BoolVar(&o.Postgres, "postgres", o.Postgres, "store the data of age and age-restore in a new PostgreSQL")
	fs.IntVar(&o.Total, "total", o.Total, "number of configurations in scale-load")
	fs.IntVar(&o.Listens, "listens", o.Listens, "number of listeners per connection in grpc-idle")
	fs.IntVar(&o.Services, "services", o.Services, "number of services in instance-register-*")
	fs.IntVar(&o.Instances, "instances", o.Instances, "number of instances per service in instance-list-http")
	fs.IntVar(&o.Connections, "connections", o.Connections, "number of gRPC connections that the workers share; cluster-* rounds it up to a multiple of three")
	fs.IntVar(&o.Repeats, "repeats", o.Repeats, "number of changes in overview, quiet and fan-out scenarios")
	fs.IntVar(&o.Subscribers, "subscribers", o.Subscribers, "number of subscribers in grpc-clients, deployment and busy")
	fs.Int64Var(&o.StartAt, "start-at", o.StartAt,
		"Unix time in seconds at which grpc-clients starts to measure, to synchronize several processes")
	fs.DurationVar(&o.Step, "step", o.Step, "with -start-at, time for each of the three steps of a round")
	fs.DurationVar(&o.Settle, "settle", o.Settle, "pause before a measurement")
	fs.DurationVar(&o.Rest, "rest", o.Rest,
		"also measure the memory after this time without load, with the data but without listeners; 0 skips it")
	fs.DurationVar(&o.Heartbeat, "heartbeat", o.Heartbeat,
		"heartbeat interval of a connection in grpc-idle and grpc-clients; 0 for none")
	fs.DurationVar(&o.Timeout, "timeout", o.Timeout, "timeout for notifying a listener")
	fs.DurationVar(&o.Visible, "visible", o.Visible, "timeout for reads to return a write")
	fs.BoolVar(&o.Leader, "leader", o.Leader, "connect only to the leader in cluster-*, instead of evenly to all nodes; kill it in failover")
	fs.BoolVar(&o.TLS, "tls", o.TLS, "use TLS for gRPC, with a self-signed certificate; needs -start, and skips HTTP scenarios. Scenarios with applications also encrypt the stored data")
	fs.BoolVar(&o.Read, "read", o.Read, "in grpc-fanout, a listener counts only when it has read the new content")
	fs.BoolVar(&o.Ping, "ping", o.Ping, "send an HTTP/2 PING when data arrives, as grpc-go does")
	fs.BoolVar(&o.VaryTimeout, "vary-timeout", o.VaryTimeout, "vary the header grpc-timeout, as the Go SDK does")
	fs.IntVar(&o.Apps, "apps", o.Apps, "number of applications in overview, quiet, storm, failover, busy and overload")
	fs.IntVar(&o.Rate, "rate", o.Rate, "publishes per second in steady-* and busy")
	fs.IntVar(&o.Replicas, "replicas", o.Replicas, "number of instances in deployment and busy")
	fs.IntVar(&o.Memory, "memory", o.Memory, "memory limit in MiB in overload; 0 limits the open files instead")
	fs.BoolVar(&o.Cold, "cold", o.Cold, "in storm, the applications restart together with the server")
	fs.BoolVar(&o.Cluster, "cluster", o.Cluster, "in quiet, start three nodes and add up their figures")
	fs.DurationVar(&o.SDKTimeout, "sdk-timeout", o.SDKTimeout, "time after which an application retries a call")
	fs.DurationVar(&o.Uptime, "uptime", o.Uptime, "age of the cluster at the failover; nodes report no incidents in their first minute")
	fs.DurationVar(&o.Observe, "observe", o.Observe, "time after the failover in which no instance may be dropped and no incident may start")
	fs.BoolVar(&o.Keep, "keep", o.Keep, "keep the data on the server")
}
