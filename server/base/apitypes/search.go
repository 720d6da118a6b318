package apitypes

// SearchHit is a match within a configuration.
type SearchHit struct {
	Field   string `json:"field" enum:"dataId,group,desc,content"`
	Variant string `json:"variant" doc:"canary name, empty for the published content"`
	Line    int    `json:"line" doc:"line number, from 1"`
	Path    string `json:"path" doc:"key path of the line, empty for none"`
	Before  string `json:"before" doc:"text before the match in the line or field"`
	Match   string `json:"match"`
	After   string `json:"after"`
}

// UnsearchedConfig is a configuration whose whole content is hidden from a search.
type UnsearchedConfig struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
}
