package format

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/domain/notify"
)

// Event is the body of a request to a webhook. Its form follows Standard Webhooks.
type Event struct {
	Type notify.Type `json:"type"`
	// Timestamp is when the event happened, in RFC 3339.
	Timestamp time.Time `json:"timestamp"`
	Data      EventData `json:"data"`
}

// EventData describes an event.
type EventData struct {
	// Phase is "started" or "ended" for a condition, and empty for a one-time event.
	Phase string `json:"phase,omitempty"`
	Title string `json:"title"`
	URL   string `json:"url,omitempty"`
	Total int    `json:"total"`
	// Items lists at most notify.MaxItems items; Total counts all of them.
	Items   []notify.Item `json:"items"`
	AfterMs int64         `json:"afterMs,omitempty"`
}

// Webhook returns the body of a request to a webhook.
func Webhook(m *notify.Message, t Text) ([]byte, error) {
	items := m.Items
	if items == nil {
		items = []notify.Item{}
	}
	return json.Marshal(Event{m.Type, time.UnixMilli(m.AtMs).UTC(), EventData{m.Phase, t.Title, t.Link, m.Total, items, m.AfterMs}})
}

// Sign returns the webhook-timestamp and webhook-signature headers, as defined by Standard Webhooks. id is the
// request's webhook-id header. key must be valid according to notify.KeyBytes.
func Sign(key, id string, now time.Time, body []byte) (timestamp, signature string) {
	secret, _ := notify.KeyBytes(key)
	timestamp = strconv.FormatInt(now.Unix(), 10)
	mac := hmac.New(sha256.New, secret)
	_, _ = mac.Write([]byte(id + "." + timestamp + "."))
	_, _ = mac.Write(body)
	return timestamp, "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
}
