package sdks

// The ways in which applications and nodes reach each other.
const (
	// Direct gives the SDKs a list of all nodes.
	Direct = "direct"
	// Nginx gives them only the address of the manual's proxy.
	Nginx = "nginx"
	// Forwarder is Direct with a proxy in front of each provider, which accepts connections even if the provider is dead.
	Forwarder = "forwarder"
	// Firewall is Direct with a firewall that drops the nodes' probes of the providers.
	Firewall = "firewall"
)

// Ways returns the names of all ways.
func Ways() []string { return []string{Direct, Nginx, Forwarder, Firewall} }
