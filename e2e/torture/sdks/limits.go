package sdks

import "time"

// The manual's times until a dead provider leaves the lists.
const (
	// pushTime is the second in which subscribers are notified, and a margin.
	pushTime      = 3 * time.Second
	heartbeatTime = 15 * time.Second
	// detectionTime is how long the nodes take to notice that one of them is lost.
	detectionTime = 4 * time.Second
	// refusedTime is how long a gRPC client without a node stays if its port refuses connections.
	refusedTime = 10 * time.Second
	// unansweredTime replaces refusedTime if the probes get no answer, and the SDK returns quickly.
	unansweredTime = 15 * time.Second
)

// These limits include the time to detect an event and to push the list.
const (
	// longestAbsence applies whatever answers at the port, unless a node is silent. The nodes wait 65 s.
	longestAbsence = 70 * time.Second
	// crashAfterMoveTime applies to a connection that ends just after it took an instance over. The nodes wait 4 s.
	crashAfterMoveTime = 5 * time.Second
	// hungTime applies to a provider whose heartbeats end. The nodes wait heartbeatTime.
	hungTime = 20 * time.Second
)

// nodeLossLimit returns how long a provider may stay listed that has ended together with its node.
func (f *fleet) nodeLossLimit(provider *member) time.Duration {
	switch {
	case f.options.Way == Forwarder, f.options.Way == Firewall && provider.sdk.returnsSlowly:
		return longestAbsence
	case provider.sdk.heartbeats:
		return detectionTime + heartbeatTime + pushTime
	case f.options.Way == Firewall:
		return detectionTime + unansweredTime + pushTime
	}
	return detectionTime + refusedTime + pushTime
}

// forConsumers adds what a consumer's SDK needs to the limit of a provider: its polling interval, and the time to
// subscribe again if it used cutOffNode, which ended at lostAt.
func forConsumers(lostAt time.Time, limit func(provider *member) time.Duration) func(provider, consumer *member) time.Duration {
	return func(provider, consumer *member) time.Duration {
		longest := limit(provider)
		if consumer.home == cutOffNode && consumer.sdk.resubscribeDelay > 0 {
			subscribedAt := lostAt.Add(consumer.sdk.resubscribeDelay + pushTime)
			longest = max(longest, subscribedAt.Sub(provider.killed)+pushTime)
		}
		return longest + consumer.sdk.pollInterval
	}
}

func forAllProviders(limit time.Duration) func(*member) time.Duration {
	return func(*member) time.Duration { return limit }
}
