package apitypes

// ChangeBody is one change in the request body: a publish or a deletion.
type ChangeBody struct {
	Group   string `json:"group" doc:"group, for example DEFAULT_GROUP"`
	DataID  string `json:"dataId"`
	Delete  bool   `json:"delete,omitzero" optional:"true" doc:"delete the configuration with its canaries; content and attributes are then ignored"`
	Content string `json:"content,omitzero" optional:"true" doc:"new content, must not be blank"`
	GivenAttributes
	IfMD5      string       `json:"ifMd5,omitzero" empty:"refused" optional:"true" doc:"only if the current content has this MD5"`
	IfRevision uint64       `json:"ifRevision,omitzero" empty:"refused" optional:"true" doc:"only if the configuration has this revision"`
	IfAbsent   bool         `json:"ifAbsent,omitzero" optional:"true" doc:"only if the configuration does not exist"`
	Rollout    *RolloutPlan `json:"rollout,omitempty" doc:"publish the content as a guarded rollout; all changes must have the same one, and are rolled out together"`
	MD5        string       `json:"md5,omitzero" optional:"true" doc:"with dryRun: MD5 that stands in for the content; rules, quotas and approvals are then not checked. If all changes have one, the permission to view is enough"`
}

// ChangesBody is a list of changes that are made together.
type ChangesBody struct {
	Changes []ChangeBody `json:"changes" doc:"1 to 1000 changes of different configurations"`
	DryRunBody
}

// ChangeRow is the plan or the result of one change.
type ChangeRow struct {
	Group    string        `json:"group"`
	DataID   string        `json:"dataId"`
	Existed  bool          `json:"existed" doc:"true if it existed before"`
	MD5      string        `json:"md5" doc:"MD5 of the new content, empty after a deletion"`
	Revision uint64        `json:"revision" doc:"revision of the change, 0 if nothing was there to delete"`
	Rollout  string        `json:"rollout,omitempty" doc:"ID of the guarded rollout"`
	Refused  string        `json:"refused,omitempty" doc:"with dryRun: why the change would be refused"`
	State    string        `json:"state,omitempty" enum:"new,same,changed,deleted,denied,invalid,conflict" doc:"with dryRun: what the change would do; conflict: a condition fails"`
	Unsure   bool          `json:"unsure,omitempty" doc:"with dryRun: at most secrets change, which the caller may not compare"`
	Differs  []string      `json:"differs,omitempty" doc:"in a preview: what changes in an existing configuration: content, and names of attributes"`
	Disturbs []Disturbance `json:"disturbs,omitempty" doc:"rollouts, canaries, schedules and requests that the change affects"`
	Direct   bool          `json:"direct,omitempty" doc:"with exact and a rollout: the change is published at once, before the rollout"`
	Untested string        `json:"untested,omitempty" doc:"with exact and a rollout: why the rollout can't test the change"`
}

// ChangesAnswer is the response to a ChangesBody.
type ChangesAnswer struct {
	Set        string      `json:"set" doc:"ID of the changes as a whole, for /changes and /changes/revert"`
	Changes    []ChangeRow `json:"changes" doc:"in the order of the request"`
	SecretKeys string      `json:"secretKeys,omitempty" doc:"with dryRun: the setting secret-keys, for a client that prints contents"`
	WarningAnswer
}

// The values of the parameter apply, which says that changes are the files of a folder.
const (
	ApplyGuard     = "guard"
	ApplyOverwrite = "overwrite"
	ApplyCheck     = "check"
)

// AppliedBody lists configurations that equal the files of a folder.
type AppliedBody struct {
	Files []AppliedFile `json:"files"`
}

// AppliedFile is the version of a configuration that equals its file.
type AppliedFile struct {
	Group    string `json:"group"`
	DataID   string `json:"dataId"`
	Revision uint64 `json:"revision" doc:"0 if the configuration is deleted, like its file"`
}

// DryRunBody lets a dry run span several requests.
type DryRunBody struct {
	Added map[string]int64 `json:"added,omitzero" optional:"true" doc:"with dryRun: how many configurations earlier requests would have added to each group, for the quotas"`
}

// RolloutPlan is the course of a guarded rollout.
type RolloutPlan struct {
	Steps      []int `json:"steps,omitzero" optional:"true" doc:"ascending percentages of the clients, ending with 100 (default: 10, 50, 100)"`
	StepMs     int64 `json:"stepMs,omitzero" optional:"true" doc:"duration of each step, from 1 second to 24 hours (default: 5 minutes)"`
	AwaitStart bool  `json:"awaitStart,omitzero" optional:"true" doc:"extend the last step until a process has started with the change"`
}

// RollbackRow is what going back does to one configuration.
type RollbackRow struct {
	Namespace string         `json:"namespace,omitempty" doc:"set if it is not that of the request, as after a promotion to several namespaces"`
	Group     string         `json:"group"`
	DataID    string         `json:"dataId"`
	Canary    string         `json:"canary,omitempty" doc:"canary that is reverted instead of the published version"`
	Action    string         `json:"action" enum:"revert,recreate,delete,keep,stop" doc:"keep: created later, and deleteCreated is not set; stop: only a canary or rollout ends"`
	Revision  uint64         `json:"revision" doc:"revision that is replaced, 0 for none"`
	Restores  uint64         `json:"restores" doc:"revision that is restored, 0 for none"`
	Reverts   int            `json:"reverts" doc:"number of later changes"`
	Stops     []string       `json:"stops,omitempty" doc:"canaries that are stopped"`
	Refused   string         `json:"refused,omitempty" doc:"in a preview: why the change would be refused"`
	Disturbs  []Disturbance  `json:"disturbs,omitempty" doc:"rollouts, canaries, schedules and requests that the change affects"`
	Result    *PublishAnswer `json:"result,omitempty" doc:"after the change was made"`
}

// RollbackAnswer is the preview or the result of going back.
type RollbackAnswer struct {
	Preview  string        `json:"preview" doc:"ID of this preview"`
	Approval bool          `json:"approval" doc:"whether the namespace requires an approval"`
	Changes  []RollbackRow `json:"changes"`
	Set      string        `json:"set,omitempty" doc:"ID of the published changes, for /changes/revert"`
	Request  uint64        `json:"request,omitempty" doc:"number of the request that was opened"`
	Existing string        `json:"existing,omitempty" doc:"status of the request, if it already had these changes"`
	UndoneBy uint64        `json:"undoneBy,omitempty" doc:"with only dataId: revision that has already undone the last change"`
	WarningAnswer
}

// Disturbance is a side effect of a change on running clients or on another change in progress, such as a rollout that it stops.
type Disturbance struct {
	Kind    string `json:"kind" enum:"rollout,canary,schedule,request,rollback,incident,clients,readers"`
	Effect  string `json:"effect" enum:"merged,bypassed,paused,stopped,replaced,stale,repeated,kept,needsRestart,restarted,precedes,missed" doc:"missed: the deleted configuration was read in the last 30 days; precedes: that schedule is published first, and makes this request stale; restarted: the rollout pauses at its first step; kept, needsRestart: Java clients may keep the values of removed keys; repeated: it was rolled back, or caused an incident; merged: its clients get the change, too; bypassed: they keep their content"`
	Canary  string `json:"canary,omitempty" doc:"name of the canary"`
	Rollout string `json:"rollout,omitempty" doc:"ID of the rollout"`
	Request uint64 `json:"request,omitempty" doc:"number of the request or schedule"`
	Clients int    `json:"clients,omitempty" doc:"subscribed clients that keep their content"`
	Text    string `json:"text" doc:"all this in a sentence"`

	Keys    []string `json:"keys,omitempty" doc:"the removed or repeated keys"`
	Readers []string `json:"readers,omitempty" doc:"applications or users that have read the deleted configuration; empty for an unnamed one"`
}

// Progress says how far a change has come, and which clients have it.
type Progress struct {
	Change     int64   `json:"change" doc:"first history row of the change, for /rollback; 0 if it has expired"`
	Stage      string  `json:"stage" enum:"canary,rollingOut,paused,published,stopped,rolledBack,undone,replaced,unknown"`
	Rollout    string  `json:"rollout,omitempty" doc:"ID of the rollout"`
	Reason     string  `json:"reason,omitempty" doc:"why the rollout is in this stage"`
	Files      []Reach `json:"files,omitempty"`
	Incomplete bool    `json:"incomplete,omitempty" doc:"a node did not respond, so its clients are not counted"`

	Unreached []UnreachedNode `json:"unreached,omitempty" doc:"the nodes that did not respond"`
}

// Reach counts the subscribers of one file of a change.
type Reach struct {
	Group    string `json:"group"`
	DataID   string `json:"dataId"`
	Clients  int    `json:"clients" doc:"subscribed clients"`
	Have     int    `json:"have" doc:"those that have fetched a version with the change"`
	OnCanary int    `json:"onCanary" doc:"those that get a canary without it, although it is published"`
}
