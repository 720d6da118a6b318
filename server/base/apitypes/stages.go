package apitypes

// Stage is an environment with its place in a chain.
type Stage struct {
	ID       string   `json:"id" doc:"namespace ID, followed by a slash and a word if stages share the namespace"`
	Name     string   `json:"name"`
	Previous string   `json:"previous" doc:"ID of the stage before it, empty for none"`
	Next     []string `json:"next"`
	Stored   bool     `json:"stored" doc:"whether an administrator has set previous; otherwise it follows from the names"`
}

// StageList has stages, each after its predecessor.
type StageList struct {
	Stages []Stage `json:"stages"`
}

// StageChange is a change in one stage.
type StageChange struct {
	Change   int64  `json:"change" doc:"history row, 0 if it is unknown"`
	Revision uint64 `json:"revision"`
	Operator string `json:"operator"`
	Comment  string `json:"comment"`
	AtMs     int64  `json:"atMs"`
	Incident string `json:"incident,omitempty" doc:"ID of an incident that followed the change"`
}

// StageKey is a key that differs between two stages.
type StageKey struct {
	Key     string  `json:"key" doc:"empty for a whole content"`
	Profile string  `json:"profile,omitempty" doc:"profile of the key's document"`
	Answer  string  `json:"answer" enum:"carry,decide,leave" doc:"what a promotion does with it by default"`
	State   string  `json:"state" enum:"pending,own,undone,hotFix,lasting,missing,kept,unknown"`
	Source  *string `json:"source,omitempty" doc:"value in the source, with secrets hidden; missing if it lacks the key"`
	Target  *string `json:"target,omitempty" doc:"value in the target"`

	Selected   bool     `json:"selected" doc:"whether the promotion carries it"`
	Caution    string   `json:"caution,omitempty" enum:"secret,stage,address,removal,blocked,invalid,changedAgain,conflict,list,order,ambiguous,noBase,moved,reversal,partial,old,notImported,failed" doc:"why it needs a decision"`
	Decision   string   `json:"decision,omitempty" enum:"take,skip,keep" doc:"what the choices say about it"`
	Added      []string `json:"added,omitempty" doc:"items that the target's list gains, as JSON; its other items stay"`
	Removed    []string `json:"removed,omitempty" doc:"items that the target's list loses if the source's change is promoted, as JSON"`
	NeedsValue bool     `json:"needsValue,omitempty" doc:"whether it can only be promoted with a value for the target"`
	MovedFrom  string   `json:"movedFrom,omitempty" doc:"former name of the key, whose value in the target it gets"`
	Overwrites bool     `json:"overwrites,omitempty" doc:"whether promoting it replaces the whole content"`

	Proposed      *string  `json:"proposed,omitempty" doc:"value that the target gets if that is not the source's, with secrets hidden"`
	InTheWay      string   `json:"inTheWay,omitempty" doc:"for blocked: the target's key that is in the way"`
	Partners      []string `json:"partners,omitempty" doc:"up to 5 keys that belong with it and would stay behind, as FILE:KEY or FILE"`
	LeftChange    bool     `json:"leftChange,omitempty" doc:"whether the source changed it, and the answer is leave"`
	SecretChanged bool     `json:"secretChanged,omitempty" doc:"whether the source changed a hidden value; it is not compared with the target's"`

	Change *StageChange `json:"change,omitempty" doc:"its last change in the source or, for hotFix and undone, in the target"`
}

// StageFile is a configuration that differs between two stages.
type StageFile struct {
	Group        string     `json:"group"`
	DataID       string     `json:"dataId"`
	TargetGroup  string     `json:"targetGroup"`
	TargetDataID string     `json:"targetDataId"`
	New          bool       `json:"new" doc:"whether the target lacks the configuration"`
	Waits        bool       `json:"waits,omitempty" doc:"whether nothing of it is promoted, because a key needs a decision"`
	WaitsFor     []string   `json:"waitsFor,omitempty" doc:"keys of waiting files that belong with it, as FILE:KEY"`
	Keys         []StageKey `json:"keys"`
	Diff         string     `json:"diff,omitempty" doc:"what the promotion does to the target, as a unified diff with secrets hidden"`
	Problem      string     `json:"problem,omitempty" doc:"why it can't be promoted"`
	OpenRequest  uint64     `json:"openRequest,omitempty" doc:"number of an open request that changes the target's configuration"`
	Revision     uint64     `json:"revision,omitempty" doc:"revision that the promotion published"`
	Rollout      string     `json:"rollout,omitempty" doc:"ID of the rollout that it started"`
	Joined       bool       `json:"joined,omitempty" doc:"the rollout already had this content, so nothing was written"`
}

// LeftOut counts what a promotion leaves as it is, or can't compare.
type LeftOut struct {
	Differences  int  `json:"differences" doc:"number of keys that the target has, and whose answer is leave"`
	MissingKeys  int  `json:"missingKeys" doc:"number of keys that the target lacks, and whose answer is leave"`
	MissingFiles int  `json:"missingFiles" doc:"number of files that the target lacks, and whose answer is leave"`
	SecretFiles  int  `json:"secretFiles" doc:"number of files that can't be compared, because they are secret or encrypted as a whole"`
	Unviewable   bool `json:"unviewable" doc:"whether there may be files that you may not view"`
}

// PromotionTarget is the preview or the result for one target.
type PromotionTarget struct {
	Stage    string      `json:"stage"`
	Name     string      `json:"name"`
	Result   string      `json:"result" enum:"unchanged,planned,published,started,requested,refused,unknown" doc:"started is a rollout"`
	Error    string      `json:"error,omitempty" doc:"why the result is refused or unknown, or why the kept values were not saved"`
	Approval bool        `json:"approval" doc:"whether changes of the target need an approval"`
	Request  uint64      `json:"request,omitempty" doc:"number of the request that was opened"`
	Existing string      `json:"existing,omitempty" doc:"status of the request, if it already had these changes"`
	Pending  int         `json:"pending" doc:"number of keys to carry or to decide before the promotion; a new file counts once"`
	HotFixes int         `json:"hotFixes"`
	Left     []string    `json:"left" doc:"keys that wait for a decision, as FILE:KEY"`
	Warnings []string    `json:"warnings,omitempty" doc:"what a reviewer should know, such as that a value was rolled back before"`
	LeftOut  LeftOut     `json:"leftOut"`
	Files    []StageFile `json:"files"`
}

// PromotionAnswer is the preview or the result of a promotion.
type PromotionAnswer struct {
	From    string            `json:"from"`
	Name    string            `json:"name" doc:"name of the source"`
	SinceMs int64             `json:"sinceMs" doc:"start of the history; older changes can look like lasting differences"`
	Plan    string            `json:"plan" doc:"identifies what is carried and kept; pass it as the parameter plan to publish exactly that"`
	Set     string            `json:"set,omitempty" doc:"ID of the change set that was published"`
	Keys    int               `json:"keys,omitempty" doc:"number of keys and files that the choices keep, over all targets"`
	Targets []PromotionTarget `json:"targets"`
}

// PromotionChoice is a decision about a key, a section or a file.
type PromotionChoice struct {
	Key       string  `json:"key,omitempty" optional:"true" doc:"key or section; empty for the whole file"`
	File      string  `json:"file,omitempty" optional:"true" doc:"DATAID or GROUP/DATAID in the source (default: each in which the key is pending)"`
	Profile   string  `json:"profile,omitempty" optional:"true" doc:"profile of the key's document (default: all)"`
	Value     *string `json:"value,omitempty" optional:"true" doc:"value for the target, JSON for a list; without a key, the whole content"`
	Skip      bool    `json:"skip,omitempty" optional:"true" doc:"leave it out; when keeping values, stop keeping it"`
	Keep      bool    `json:"keep,omitempty" optional:"true" doc:"keep the target's value until the source changes it again; wins over skip"`
	Overwrite bool    `json:"overwrite,omitempty" optional:"true" doc:"agree to replace a content whose lines can't be merged"`
}

// PromotionBody corrects what a promotion carries by default.
type PromotionBody struct {
	Only    bool              `json:"only,omitempty" optional:"true" doc:"carry nothing but the choices"`
	Choices []PromotionChoice `json:"choices,omitempty" optional:"true"`
	Rollout *RolloutPlan      `json:"rollout,omitempty" optional:"true" doc:"publish as a guarded rollout"`
}

// KeepBody names the differences that stay.
type KeepBody struct {
	Choices []PromotionChoice `json:"choices"`
}

// KeepAnswer is the result of keeping values.
type KeepAnswer struct {
	Keys   int      `json:"keys" doc:"number of keys and files, over all targets"`
	Unkept []string `json:"unkept" doc:"those that were kept and no longer are, as FILE:KEY or FILE"`
}

// Origin is the version in another stage from which a change was promoted.
type Origin struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	Revision  uint64 `json:"revision"`
	// Only requests have the following.
	Change   *StageChange `json:"change,omitempty" doc:"in a request: the newest change that was carried"`
	Progress *Progress    `json:"progress,omitempty" doc:"in a request: how that change went in the source"`
}
