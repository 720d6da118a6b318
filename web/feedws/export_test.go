package feedws

import "github.com/nacre-server/nacre/server/telemetry/feed"

// CheckMessage returns an error if a client's message is invalid and would close its connection.
func CheckMessage(b []byte) error {
	w, err := parseRequest(b)
	if err == nil && w.Type == "filter" {
		_, err = feed.ParseFilter(w.Namespace, w.Kinds, w.Text)
	}
	return err
}
