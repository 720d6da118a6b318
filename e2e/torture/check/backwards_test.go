package check

import (
	"testing"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

func TestListenersMustNotStepBackwardsBetweenNodes(t *testing.T) {
	// The key has the values a and b, is deleted at 6 s, and then has the values x and c.
	for name, c := range map[string]struct {
		values []string
		at     int64
		want   int
	}{
		"all changes":                    {[]string{"", "a", "b", "", "x", "c"}, 50, 0},
		"skipped and repeated values":    {[]string{"a", "c", "c"}, 50, 0},
		"older value":                    {[]string{"b", "a", "b", "a"}, 50, 2},
		"older value without an answer":  {[]string{"c", "x"}, 50, 1},
		"earlier deletion":               {[]string{"c", ""}, 50, 1},
		"deletion before it was sent":    {[]string{"b", ""}, 5, 1},
		"deleted value returns":          {[]string{"b", "", "a", "b", ""}, 50, 0},
		"older value after such a value": {[]string{"b", "", "b", "a"}, 50, 1},
	} {
		h := validHistory()
		h.Notifications = nil
		for i, value := range c.values {
			h.Notifications = append(h.Notifications, &history.Notification{Listener: 1, Session: i, Node: 1 + i%3, Key: "k", Value: value, At: c.at * second})
		}
		if got := stepsBackwards(newBook(h, limits())); len(got) != c.want {
			t.Errorf("%s: got %q, want %d violations", name, got, c.want)
		}
	}
}
