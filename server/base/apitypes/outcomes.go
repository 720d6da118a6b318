package apitypes

// Outcome is what became of a change.
type Outcome struct {
	Change    int64  `json:"change" doc:"history row that was asked for, or that of the last change; for /rollback"`
	Namespace string `json:"namespace,omitempty"`
	Group     string `json:"group,omitempty"`
	DataID    string `json:"dataId,omitempty"`
	Revision  uint64 `json:"revision,omitempty" doc:"revision of the change; for a rollout, of its last step"`
	AtMs      int64  `json:"atMs,omitempty" doc:"time of that revision"`
	Stage     string `json:"stage" enum:"canary,rollingOut,paused,published,stopped,rolledBack,undone,superseded,unknown" doc:"unknown: the history has expired, or the caller may not view the configuration"`

	Clients    int  `json:"clients" doc:"clients that should have the change, including lost ones; 0 once it is no longer current"`
	Received   int  `json:"received" doc:"those that have fetched it"`
	Lost       int  `json:"lost" doc:"those that were served it and have disconnected since, without deregistering"`
	OnCanary   int  `json:"onCanary" doc:"other clients, which get a canary"`
	Incomplete bool `json:"incomplete,omitempty" doc:"a node did not respond, so its clients are not counted"`

	Unreached []UnreachedNode `json:"unreached,omitempty" doc:"the nodes that did not respond"`

	Readers []string `json:"readers,omitempty" doc:"recent readers that don't subscribe, empty if unnamed; beside clients, those that wait"`

	MayHaveReaders bool `json:"mayHaveReaders,omitempty" doc:"a running application may use the file, although no read of it is recorded"`

	Start string `json:"start,omitempty" enum:"started,notYet,unknown" doc:"whether a running process has started with the change; unknown if a client polls or has reconnected since; missing if it has no clients"`

	Health   string    `json:"health" enum:",checking,healthy,notChecked,unknown,degraded,failed" doc:"degraded: a service that uses the configuration fails for another reason; empty if there is nothing to judge"`
	Checked  int       `json:"checked,omitempty" doc:"instances that passed a health check after the change"`
	Failure  *Failure  `json:"failure,omitempty" doc:"the failing service, for failed and degraded"`
	Failures []Failure `json:"failures,omitempty" doc:"all failing services, if there are several"`

	Undo     *ChangeRef  `json:"undo,omitempty" doc:"change that took this one back, or ended its canary"`
	Promoted []ChangeRef `json:"promoted,omitempty" doc:"changes that carried this one to other stages"`
}

// Failure is an incident, or instances that fail their checks before one has started.
type Failure struct {
	Incident  string `json:"incident,omitempty" doc:"ID of the incident, once one has started"`
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	Service   string `json:"service"`
	StartMs   int64  `json:"startMs"`
	EndMs     int64  `json:"endMs,omitempty"`
	Recovered bool   `json:"recovered" doc:"whether it ended because the service is healthy again"`
	Instances int    `json:"instances" doc:"healthy instances before the failure"`
	Failed    int    `json:"failed"`
}

// ChangeRef names a change.
type ChangeRef struct {
	Change    int64  `json:"change" doc:"history row"`
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	Revision  uint64 `json:"revision"`
	Operator  string `json:"operator" doc:"empty for the server itself, and without logins"`
	AtMs      int64  `json:"atMs"`
}

// Outcomes is a list of outcomes.
type Outcomes struct {
	Outcomes []Outcome `json:"outcomes" doc:"in the order of the request"`
}
