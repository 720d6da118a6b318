package apitypes

import (
	"cmp"
	"strings"
)

// GivenAttributes are the attributes in a request. Missing ones keep their values, except for
// EncryptedDataKey.
type GivenAttributes struct {
	Type             *string  `json:"type,omitzero" optional:"true" doc:"text, yaml, properties, json, toml, xml, html or unset; aliases such as yml are accepted. Default for a new configuration: from the extension of its data ID"`
	AppName          *string  `json:"appName,omitzero" optional:"true"`
	Tags             []string `json:"tags,omitzero" optional:"true" doc:"up to 5 tags of up to 64 characters, without commas"`
	Desc             *string  `json:"desc,omitzero" optional:"true" doc:"up to 128 characters"`
	Use              *string  `json:"use,omitzero" optional:"true" doc:"up to 32 characters"`
	Effect           *string  `json:"effect,omitzero" optional:"true" doc:"up to 32 characters"`
	Schema           *string  `json:"schema,omitzero" optional:"true" doc:"up to 32768 characters"`
	EncryptedDataKey string   `json:"encryptedDataKey,omitzero" optional:"true" doc:"data key of content encrypted by the client. If missing, a publish clears it; an import keeps the existing key if the content is unchanged"`
	Owner            *string  `json:"owner,omitzero" optional:"true" doc:"responsible team, up to 128 characters"`
}

// PublishBody is the body of a publish request. Missing attributes keep their values, except for
// EncryptedDataKey. Empty attributes are cleared.
type PublishBody struct {
	Content string `json:"content" doc:"content, must not be blank"`
	GivenAttributes
	Gray    *GrayDraft   `json:"gray,omitempty" doc:"publish a canary for some clients instead of the configuration"`
	Rollout *RolloutPlan `json:"rollout,omitempty" doc:"publish the content in steps, and take it back if clients fail"`
}

// GrayDraft selects the clients of a canary release by exactly one of IPs, Tag, Labels and Percent.
type GrayDraft struct {
	IPs    string `json:"ips,omitzero" optional:"true" doc:"comma-separated IP addresses and CIDR ranges; creates the canary beta"`
	Tag    string `json:"tag,omitzero" optional:"true" doc:"tag sent by clients; creates the canary tag_ followed by the tag"`
	Labels string `json:"labels,omitzero" optional:"true" doc:"conditions on client labels, such as region=hz,sh&&env=prod||app=pay; creates a canary with a name starting with tagv2_"`
	// Percent is 0 if the clients are selected otherwise.
	Percent int    `json:"percent,omitzero" optional:"true" max:"100" doc:"percentage of the clients, from 1 to 100; raising it later keeps the clients that already match; creates the canary percent"`
	Name    string `json:"name,omitzero" optional:"true" doc:"canary name, only with labels (default: derived from the labels)"`
	// BaseRevision is ops.Change.Base.
	BaseRevision uint64 `json:"baseRevision,omitzero" optional:"true" doc:"revision of the configuration that the content includes (default: the published one for a new canary, otherwise as before)"`
}

// PublishAnswer is the result of a publish.
type PublishAnswer struct {
	ID       int64  `json:"id"`
	MD5      string `json:"md5"`
	Revision uint64 `json:"revision"`
	Created  bool   `json:"created" doc:"true if it did not exist before"`
	Rollout  string `json:"rollout,omitempty" doc:"ID of the guarded rollout"`
	Joined   bool   `json:"joined,omitempty" doc:"the rollout already had this content, so nothing was written"`
	// NotRestored is only set after restoring a deleted configuration.
	NotRestored []NotRestored `json:"notRestored,omitempty" doc:"canaries that could not be restored, with the reason"`
	Disturbs    []Disturbance `json:"disturbs,omitempty" doc:"rollouts, canaries, schedules and requests that the change affects"`
	SyncAnswer
	WarningAnswer
}

// RemoveAnswer is the result of a deletion.
type RemoveAnswer struct {
	Existed  bool          `json:"existed" doc:"false if it did not exist; this is not an error"`
	Revision uint64        `json:"revision" doc:"revision of the change, 0 if nothing changed"`
	Disturbs []Disturbance `json:"disturbs,omitempty" doc:"rollouts, canaries, schedules and requests that the change affects"`
	SyncAnswer
}

// SyncAnswer is the number of clients that had received a change when the response was sent. If the request
// did not wait, all fields are missing.
type SyncAnswer struct {
	InSync    *int            `json:"inSync,omitempty" doc:"subscribed clients that have fetched their version; Nacre can't see whether they applied it; only with wait=sync"`
	Listeners *int            `json:"listeners,omitempty" doc:"subscribed clients on all nodes that responded, and the lost ones; only with wait=sync"`
	Lost      int             `json:"lost,omitempty" doc:"clients that disconnected since the change; only with wait=sync"`
	OnCanary  int             `json:"onCanary,omitempty" doc:"clients that receive a canary, not the published version; only with wait=sync"`
	Unreached []UnreachedNode `json:"unreached,omitempty" doc:"nodes that did not respond; their clients are neither counted nor waited for; only with wait=sync"`
}

// NamesOf joins the addresses of nodes. A node without a known address has its ID.
func NamesOf(nodes []UnreachedNode) string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = cmp.Or(n.Address, n.Node)
	}
	return strings.Join(names, ", ")
}

// UnreachedNode is a node that did not respond.
type UnreachedNode struct {
	Node    string `json:"node" doc:"node ID"`
	Address string `json:"address"`
	Reason  string `json:"reason"`
}

// WarningAnswer is part of the responses to changes that create an unknown namespace.
type WarningAnswer struct {
	Warning string `json:"warning,omitempty" doc:"set if the namespace did not exist"`
}

// NotRestored is a canary that was not restored with its configuration.
type NotRestored struct {
	Gray   string `json:"gray" doc:"canary name"`
	Reason string `json:"reason"`
}

// UnconfirmedRead is the warning for a read that a node has answered without knowing that it is up to date.
const UnconfirmedRead = "the cluster cannot confirm that this is the latest state, so it may be out of date"
