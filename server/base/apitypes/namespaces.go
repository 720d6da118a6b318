package apitypes

// NamespaceBody is a namespace.
type NamespaceBody struct {
	ID             string `json:"id"`
	Name           string `json:"name"`
	Desc           string `json:"desc"`
	Default        bool   `json:"default" doc:"whether this is the default namespace"`
	Configs        int64  `json:"configs" doc:"number of configurations"`
	CreatedMs      int64  `json:"createdMs" doc:"0 for the default namespace"`
	ModifiedMs     int64  `json:"modifiedMs" doc:"0 for the default namespace"`
	Production     bool   `json:"production" doc:"whether this is a production namespace"`
	GuardedRollout bool   `json:"guardedRollout,omitempty" doc:"whether the console suggests a guarded rollout; see setRolloutDefault"`
	Warning        string `json:"warning,omitempty" doc:"set if the ID that was asked for is also the name of another namespace"`
}

// CreateNamespaceBody asks for a new namespace.
type CreateNamespaceBody struct {
	ID         string `json:"id" optional:"true" doc:"up to 64 letters, digits, '_' and '-'; generated if missing"`
	Name       string `json:"name" doc:"up to 256 characters, without @#$%^&*"`
	Desc       string `json:"desc" optional:"true" doc:"up to 256 characters"`
	Production *bool  `json:"production,omitempty" optional:"true" doc:"needs an administrator; default: true if the ID or name looks like production"`
}

// NamespaceDeletion is what the deletion of a namespace does.
type NamespaceDeletion struct {
	Existed     bool                 `json:"existed" doc:"false if there was nothing to delete; this is not an error"`
	Preview     string               `json:"preview,omitempty" doc:"after the dry run for a namespace: the value for the parameter preview"`
	Ends        []NamespaceReference `json:"ends,omitempty" doc:"for a namespace: what ends with it"`
	Stays       []NamespaceReference `json:"stays,omitempty" doc:"for a namespace: what stays, and applies to a new one with its ID"`
	Users       []string             `json:"users,omitempty" doc:"for a namespace, only to administrators: who keeps access to its ID"`
	LosingUsers []string             `json:"losingUsers,omitempty" doc:"for a namespace, only to administrators: who loses a permission"`
}

// NamespaceReference is something that refers to the ID of a namespace.
type NamespaceReference struct {
	Kind string `json:"kind" enum:"policy,request,schedule,previousStage,nextStage,overrides,configs,services,rule,notificationTarget,permissions,token"`
	Name string `json:"name" doc:"ID of the policy or stage, number of the request, name of the rule, target or API token, or a count"`
	Text string `json:"text" doc:"description for people"`
}
