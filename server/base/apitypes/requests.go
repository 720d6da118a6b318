package apitypes

// ApprovalBody is a request for approval.
type ApprovalBody struct {
	ID         uint64 `json:"id" doc:"number of the request"`
	Namespace  string `json:"namespace"`
	Comment    string `json:"comment" doc:"reason for the changes"`
	Author     string `json:"author"`
	CreatedMs  int64  `json:"createdMs"`
	Status     string `json:"status" enum:"open,approved,scheduled,published,rejected,withdrawn,stale,failed,rolledBack" doc:"stale: a configuration has changed in a way that is not merged automatically; update it, unless it is closed. published: its rollout may still run, see progress"`
	Updates    uint64 `json:"updates,omitempty" doc:"how often the request was edited or updated"`
	PublishMs  int64  `json:"publishMs" doc:"when the changes are published, 0 for no fixed time"`
	Emergency  bool   `json:"emergency" doc:"whether the changes are published without the required approval or rollout"`
	Reviewer   string `json:"reviewer" doc:"user who approved or rejected the request"`
	ReviewedMs int64  `json:"reviewedMs"`
	ClosedMs   int64  `json:"closedMs" doc:"0 while the request is open, approved or scheduled"`
	Reason     string `json:"reason" doc:"why the request was rejected, failed or was rolled back"`
	Set        string `json:"set" doc:"ID of the published changes, for /changes and /changes/revert"`
	Rollout    bool   `json:"rollout,omitempty" doc:"whether the approval of this canary also covers widening and promoting it"`

	Progress *Progress     `json:"progress,omitempty" doc:"what became of a published request; in listRequests only the stage of a canary or rollout"`
	Sees     []string      `json:"sees,omitempty" doc:"what its rollout would see of each application; only in getRequest"`
	Disturbs []Disturbance `json:"disturbs,omitempty" doc:"what publishing would affect; only in getRequest"`
	Existing string        `json:"existing,omitempty" doc:"its status, if it already had these changes; only in openRequest"`

	Changes  []RequestChange  `json:"changes"`
	Comments []RequestComment `json:"comments"`
}

// RequestChange is the change of one configuration in a request.
type RequestChange struct {
	Group    string `json:"group"`
	DataID   string `json:"dataId"`
	Delete   bool   `json:"delete"`
	GrayName string `json:"grayName" doc:"name of the canary to publish, empty for the configuration itself"`
	Revision uint64 `json:"revision" doc:"revision that the change replaces, 0 for a new configuration"`
	MD5      string `json:"md5" doc:"MD5 of the new content, empty for a delete; a checksum without the permission to read"`
	Size     int64  `json:"size" doc:"size of that content in bytes"`

	Old *RequestSide `json:"old,omitempty" doc:"with contents=true: what the change replaces"`
	New *RequestSide `json:"new,omitempty" doc:"with contents=true: the result, merged with later changes of other keys"`

	Origin *Origin `json:"origin,omitempty" doc:"with contents=true: the version in another stage from which it is promoted"`
}

// RequestSide is the old or the new version in a RequestChange.
type RequestSide struct {
	Content    string            `json:"content" doc:"((hidden-changed)) stands for a secret that changes"`
	Attributes map[string]string `json:"attributes"`
	Rule       string            `json:"rule,omitempty" doc:"rule of a canary, as JSON"`
	Rollout    *RolloutPlan      `json:"rollout,omitempty" doc:"plan of a guarded rollout"`
}

// RequestComment is a comment on a request, or on one of its lines.
type RequestComment struct {
	User   string `json:"user"`
	AtMs   int64  `json:"atMs"`
	Text   string `json:"text"`
	Change int    `json:"change" doc:"number of the change, from 1; 0 for the whole request"`
	Side   string `json:"side" enum:",old,new"`
	Line   int    `json:"line" doc:"line of the old or new content, 0 for none"`
}

// EmergencySeparator stands between the comment of a change and the reason for which it skips an approval or a rollout.
const EmergencySeparator = "; emergency: "
