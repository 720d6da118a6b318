package apitypes

// PlanBody is the request for the preview of an import.
type PlanBody struct {
	Configs []PlanItem `json:"configs" max:"10000" doc:"up to 10000 configurations"`
}

// PlanItem is a configuration to import.
type PlanItem struct {
	Group  string `json:"group"`
	DataID string `json:"dataId"`
	MD5    string `json:"md5" doc:"MD5 of the new content"`
	Size   int64  `json:"size,omitzero" optional:"true" doc:"size of the new content in bytes"`
	GivenAttributes
}

// PlanRow is the expected result for one configuration.
type PlanRow struct {
	Group    string   `json:"group"`
	DataID   string   `json:"dataId"`
	State    string   `json:"state" enum:"new,same,conflict,invalid" doc:"conflict: it exists with another content or other attributes; invalid: would be refused"`
	MD5      string   `json:"md5" doc:"MD5 of the existing content, empty for none"`
	Revision uint64   `json:"revision" doc:"revision of the existing configuration, 0 for none"`
	Reason   string   `json:"reason" doc:"reason if invalid, else empty"`
	Unsure   bool     `json:"unsure,omitempty" doc:"the content may be the same: it has secrets that the caller may not compare"`
	Differs  []string `json:"differs,omitempty" doc:"in a preview: what changes in an existing configuration: content, and names of attributes"`

	AddsSecret bool `json:"addsSecret,omitempty" doc:"the existing configuration would get the tag secret"`
}

// PlanAnswer is the preview of an import.
type PlanAnswer struct {
	Revision uint64    `json:"revision" doc:"latest revision on the server at the time of the plan"`
	New      int       `json:"new"`
	Same     int       `json:"same"`
	Conflict int       `json:"conflict"`
	Invalid  int       `json:"invalid"`
	Configs  []PlanRow `json:"configs" doc:"in the order of the request"`
	Next     []string  `json:"next,omitempty" doc:"stages to which changes of the namespace can be promoted"`
}

// ImportBody is a list of independent publishes.
type ImportBody struct {
	Configs []ImportItem `json:"configs" max:"1000" doc:"up to 1000 configurations, published in this order"`
	Archive []string     `json:"archive,omitempty" optional:"true" doc:"all configurations of the whole import as GROUP/DATAID, also unchanged ones; send it with the last request, whose configs may be empty"`
	DryRunBody
}

// ImportItem is one configuration of an import.
type ImportItem struct {
	Group   string `json:"group"`
	DataID  string `json:"dataId"`
	Content string `json:"content"`
	IfMD5   string `json:"ifMd5,omitzero" empty:"refused" optional:"true" doc:"replace the existing content only if it has this MD5, as returned by the plan"`
	Keep    bool   `json:"keep,omitzero" optional:"true" doc:"keep the type, description, tags and other attributes of existing configurations; the given ones apply to new configurations only"`
	GivenAttributes
}

// ImportRow is the result for one configuration.
type ImportRow struct {
	Group    string        `json:"group"`
	DataID   string        `json:"dataId"`
	Result   string        `json:"result" enum:"created,updated,same,skipped,aborted,refused" doc:"same: already up to date, nothing was written; aborted: stopped at this or an earlier conflict"`
	MD5      string        `json:"md5" doc:"MD5 of the given content, empty if refused"`
	Revision uint64        `json:"revision" doc:"revision of the change, 0 if nothing changed"`
	Reason   string        `json:"reason" doc:"reason for a refusal, else empty"`
	Warning  string        `json:"warning,omitempty" doc:"validation warnings"`
	Disturbs []Disturbance `json:"disturbs,omitempty" doc:"rollouts, canaries, schedules and requests that the change affects"`
}

// ImportAnswer is the result of an import.
type ImportAnswer struct {
	Revision uint64      `json:"revision" doc:"latest revision on the server after the import"`
	Created  int         `json:"created"`
	Updated  int         `json:"updated"`
	Same     int         `json:"same"`
	Skipped  int         `json:"skipped"`
	Aborted  int         `json:"aborted"`
	Refused  int         `json:"refused"`
	Configs  []ImportRow `json:"configs" doc:"in the order of the request"`
	Next     []string    `json:"next,omitempty" doc:"stages to which changes of the namespace can be promoted"`
	Absent   []string    `json:"absent,omitempty" doc:"with archive: the other configurations of a namespace that precedes a stage. They stay, but a promotion asks before it creates one"`
	WarningAnswer
}
