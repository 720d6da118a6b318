package secret

// Status is the state of the encryption of stored contents.
type Status struct {
	Enabled   bool   `json:"enabled" doc:"whether new contents are stored encrypted"`
	MasterKey string `json:"masterKey" doc:"ID of the master key in use, empty if there is none"`
	Waiting   string `json:"waiting" doc:"why contents are still stored in clear although a master key is configured, else empty"`
	Encrypted int    `json:"encrypted" doc:"configurations and canaries that are stored encrypted"`
	Total     int    `json:"total" doc:"all configurations and canaries"`
	History   bool   `json:"history" doc:"whether the history from before the encryption was enabled is encrypted, too"`
}
