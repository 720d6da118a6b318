package apitypes

// KeyAnswer is the value of one key in a configuration.
type KeyAnswer struct {
	Key      string `json:"key"`
	Value    string `json:"value" doc:"a string without quotes and escapes, or any other value as it is written"`
	Type     string `json:"type" enum:"string,number,boolean,null,list,object" doc:"list and object only if they are empty"`
	Hidden   bool   `json:"hidden" doc:"true if the value is or contains a placeholder for a secret"`
	Line     int    `json:"line" doc:"line of the key, from 1"`
	Revision uint64 `json:"revision" doc:"revision of the configuration"`
}

// KeysBody is the body of a request that sets and removes keys.
type KeysBody struct {
	Keys    []KeyEdit    `json:"keys" doc:"1 to 1000 edits, which are made in order"`
	Rollout *RolloutPlan `json:"rollout,omitempty" doc:"publish the result as a guarded rollout"`
}

// KeyEdit sets or removes one key.
type KeyEdit struct {
	Key      string  `json:"key" doc:"path such as pool.size or servers[0].host"`
	Value    *string `json:"value,omitzero" optional:"true" doc:"new value as a text; the server adds quotes and escapes"`
	Type     string  `json:"type,omitzero" optional:"true" enum:"string,number,boolean" doc:"default: the value keeps its type, and one of another type is refused unless it is a placeholder such as ${PORT}; for a new key, 20 is a number and true a boolean"`
	Delete   bool    `json:"delete,omitzero" optional:"true" doc:"remove the key, instead of giving a value"`
	Document int     `json:"document,omitzero" optional:"true" doc:"number of the document in YAML or properties, from 1 (default: the one that has the key)"`
}

// KeysAnswer is the result of setting and removing keys.
type KeysAnswer struct {
	Result   string        `json:"result" enum:"updated,unchanged,started,requested" doc:"started: a guarded rollout; requested: an approval"`
	Keys     []KeyResult   `json:"keys" doc:"in the order of the request"`
	MD5      string        `json:"md5"`
	Revision uint64        `json:"revision" doc:"revision of the change or, if nothing was published, of the configuration"`
	Rollout  string        `json:"rollout,omitempty" doc:"ID of the guarded rollout"`
	Joined   bool          `json:"joined,omitempty" doc:"the rollout already had this content, so nothing was written"`
	Request  uint64        `json:"request,omitempty" doc:"number of the request"`
	Existing string        `json:"existing,omitempty" doc:"status of the request, if it already had these changes"`
	Disturbs []Disturbance `json:"disturbs,omitempty" doc:"other changes in progress that this one affects"`
	SyncAnswer
}

// KeyResult is what happened to one key.
type KeyResult struct {
	Key    string `json:"key" doc:"as the content spells it"`
	Effect string `json:"effect" enum:"added,changed,removed,unchanged"`
}
