package naming

import "time"

const (
	// ReturnTime is how long the slowest SDK takes to register again. nacos-sdk-python does that only every 30 s, and
	// skips a round in which it has no connection.
	ReturnTime = 65 * time.Second
	// Grace is how long the SDKs for Java and Go take at most, and how long those with heartbeats take to find another node.
	Grace = 15 * time.Second
	// refusedTime leaves clients some time although their port refuses connections, because firewalls also refuse.
	refusedTime = 10 * time.Second
	// reconnectTime is enough for Java clients, which register up to three seconds after they have connected.
	reconnectTime = 4 * time.Second
)

// cause says why no node is in contact with a client.
type cause uint8

const (
	// nodeLost means that the node of a gRPC client is down, cut off or restarted.
	nodeLost cause = iota
	// moved means that a gRPC client has left this node for another one.
	moved
	// restarted means that the instance is only known from before a restart of all nodes.
	restarted
	// reconnecting means that a gRPC client has disconnected just after its return, as SDKs do that reconnect twice.
	reconnecting
	// timedOut means that a gRPC client has stopped responding.
	timedOut
	// heartbeatsStopped means that the heartbeats of an instance have timed out.
	heartbeatsStopped
	// ownerLost means that the node of a client with heartbeats is down. Another node takes the client over.
	ownerLost
)

// absenceFacts is what a node knows about an absent client.
type absenceFacts struct {
	cause cause
	// answer is the result of the last probe.
	answer Answer
	// returnsQuickly is set if the SDK is known to register again within Grace.
	returnsQuickly bool
	// isHeld is set if the client fell silent in a mass failure.
	isHeld bool
	// silentFor is the time from the start of the absence to the last moment in which a member of the cluster was silent.
	// The client may have been talking to that member. It is 0 if no member has been silent since the start.
	silentFor time.Duration
	// hold is Config.Hold.
	hold time.Duration
}

// limit returns how long the client's instances stay. An open port alone proves little, because sidecars, balancers and
// the kernel of a hung process accept connections, too. So it buys more than ReturnTime only while a member is silent.
func (f absenceFacts) limit() time.Duration {
	mayAccept := f.answer == Accepts || f.answer == notProbed
	longest := max(f.hold, ReturnTime)
	switch {
	case f.isHeld && f.answer != Refuses:
		return f.hold
	case f.cause == reconnecting:
		return reconnectTime
	case f.cause == ownerLost:
		return Grace
	case f.cause == heartbeatsStopped && mayAccept && f.silentFor > 0:
		return min(f.silentFor+Grace, longest)
	case f.cause == heartbeatsStopped, f.cause == timedOut:
		return 0
	case mayAccept:
		return min(f.silentFor+ReturnTime, longest)
	case f.answer == Refuses:
		return refusedTime
	case f.answer == NoAnswer && f.returnsQuickly:
		return Grace
	}
	return ReturnTime
}

// needsProbe reports whether the answer of the client's port matters.
func (f absenceFacts) needsProbe() bool {
	if f.cause == heartbeatsStopped {
		return f.silentFor > 0 && !f.isHeld
	}
	return f.cause == nodeLost || f.cause == moved || f.cause == restarted
}

// mayBeCutOff reports whether the client may have lost its network, so that it counts towards a mass failure.
func (f absenceFacts) mayBeCutOff() bool {
	isUnexplained := f.cause == nodeLost || f.cause == timedOut || f.cause == heartbeatsStopped
	return isUnexplained && f.answer != Accepts && f.answer != Refuses
}
