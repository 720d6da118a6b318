package apitypes

import "encoding/json"

// HeaderNotServer names a server that a request must not reach, by Bridges.Server. That server responds with the status
// 508, so a bridge notices when the address of Nacos leads to Nacre.
const HeaderNotServer = "Nacre-Not-Server"

// MirrorKey is the metadata that marks the mirror of an instance.
const MirrorKey = "nacre.mirror"

// ProbeNamespace exists while a bridge checks whether Nacos reads Nacre's database.
const ProbeNamespace = "nacre-database-probe"

// Bridges lists the Nacos servers that `nacre migrate follow` has followed.
type Bridges struct {
	Server  string   `json:"server" doc:"ID of this cluster or standalone server"`
	MySQL   bool     `json:"mysql" doc:"whether this server uses an external database, which Nacos may use, too"`
	Bridges []Bridge `json:"bridges"`
	Access  Access   `json:"access"`
}

// Access describes whether applications on other machines can reach a node, and which of them need a login.
type Access struct {
	LocalHTTP  bool     `json:"localHttp" doc:"HTTP is served only on a loopback address, and trusted-proxies is empty"`
	LocalGRPC  bool     `json:"localGrpc" doc:"the same for gRPC"`
	ProxyLogin bool     `json:"proxyLogin" doc:"auth is off, but requests for the host name of a trusted proxy need a login"`
	Networks   []string `json:"networks,omitempty" optional:"true" doc:"networks whose applications need no login; only for administrators"`
}

// Bridge is a followed Nacos server.
type Bridge struct {
	ID         string       `json:"id"`
	Source     BridgeSource `json:"source"`
	Everything bool         `json:"everything" doc:"whether canaries, accounts and persistent services are followed"`
	Runs       []BridgeRun  `json:"runs" doc:"last reports of the commands that are expected to run"`
}

// BridgeSource identifies a Nacos server, which has no ID of its own.
type BridgeSource struct {
	Addresses []string       `json:"addresses,omitempty" optional:"true" doc:"addresses under which it was followed, the latest last"`
	Targets   []string       `json:"targets,omitempty" optional:"true" doc:"addresses that the bridge has used for this server"`
	Members   []string       `json:"members,omitempty" optional:"true" doc:"addresses that its nodes report"`
	Samples   []BridgeSample `json:"samples,omitempty" optional:"true" doc:"some of its configurations"`
	Shared    bool           `json:"shared" optional:"true" doc:"whether it uses this server's database"`
}

// BridgeSample is a configuration by which a Nacos server is recognized.
type BridgeSample struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	Identity  string `json:"identity" doc:"its row ID and time"`
}

// BridgeRun is the report of a running command.
type BridgeRun struct {
	Instances bool   `json:"instances" optional:"true" doc:"whether it mirrors instances"`
	OnNacos   int    `json:"onNacos" optional:"true" doc:"instances of Nacos that have a mirror on this server"`
	Error     string `json:"error" optional:"true" doc:"why it doesn't work, else empty"`
	Uncopied  int    `json:"uncopied,omitempty" optional:"true" doc:"changes at Nacos that it can't copy; only in requests"`
	Ended     bool   `json:"ended,omitempty" optional:"true" doc:"no further reports are expected"`
	WorkedMs  int64  `json:"workedMs" optional:"true" doc:"time of the last report without an error; set by the server"`
}

// BridgeProbe is the state of ProbeNamespace.
type BridgeProbe struct {
	Name string `json:"name" doc:"random name of the namespace; empty if it didn't exist"`
}

// CopyKey identifies something that was copied from Nacos.
type CopyKey struct {
	Kind      string `json:"kind" enum:"config,namespace,gray,user,permission,instance,service,cluster"`
	Namespace string `json:"namespace,omitempty" optional:"true"`
	Group     string `json:"group,omitempty" optional:"true" doc:"group or role"`
	Name      string `json:"name,omitempty" optional:"true" doc:"data ID, service, user or resource"`
	Part      string `json:"part,omitempty" optional:"true" doc:"canary, address, cluster or action"`
}

// String returns the kind and the name.
func (k CopyKey) String() string {
	text := k.Kind + " "
	switch {
	case k.Namespace != "":
		text += k.Namespace + "/" + k.Group + "/"
	case k.Group != "":
		text += k.Group + " "
	}
	text += k.Name
	if k.Part != "" {
		text += " " + k.Part
	}
	return text
}

// Copy records the state in which both servers last agreed on something.
type Copy struct {
	Key  CopyKey `json:"key"`
	Base string  `json:"base" doc:"opaque text; empty to delete the record"`
}

// Copies is a list of records.
type Copies struct {
	Copies []Copy `json:"copies" max:"500"`
}

// FollowedRow is the state of a row at Nacos.
type FollowedRow struct {
	Key CopyKey         `json:"key"`
	Row json.RawMessage `json:"row,omitempty" optional:"true" doc:"the row as in an archive; missing if it was deleted"`
}

// FollowedRows is a list of rows.
type FollowedRows struct {
	Rows []FollowedRow `json:"rows" max:"500"`
}

// FollowResult is what became of a FollowedRow.
type FollowResult struct {
	State  string `json:"state" enum:"new,same,replaced,deleted,kept,conflict,refused" doc:"kept: only this server has changed it"`
	Reason string `json:"reason,omitempty" optional:"true"`
}

// FollowResults has one result per row.
type FollowResults struct {
	Rows []FollowResult `json:"rows"`
}
