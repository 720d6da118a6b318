package format

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/notify"
)

func TestLongMessagesKeepTheirLink(t *testing.T) {
	const link = "https://nacre.example.com/console/changes?ns=prod"
	m := &notify.Message{Type: notify.ConfigChanged, Total: 50}
	for range 50 {
		m.Items = append(m.Items, notify.Item{Action: notify.ActionPublished, Group: "g", DataID: "a.yml", Comment: strings.Repeat("更多<@", 100)})
	}
	for kind, most := range map[notify.Kind]int{notify.WeCom: weComText, notify.DingTalk: dingTalkText} {
		b, err := Chat(kind, Of(m, "zh", link), "", time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		var body struct{ Text struct{ Content string } }
		if err := json.Unmarshal(b, &body); err != nil {
			t.Fatal(err)
		}
		if text := body.Text.Content; len(text) > most || !strings.HasSuffix(text, "\n"+link) || kind == notify.DingTalk && !strings.HasPrefix(text, "Nacre: ") {
			t.Errorf("%s: %d bytes, %q", kind, len(text), text)
		}
	}
}

func TestSlackTextIsTruncatedAfterEscaping(t *testing.T) {
	for _, tt := range []struct{ text, want string }{
		{"a&b", "a&amp;b"},
		{"a&bc", "a&amp;bc"},
		{"ab&cd", "ab&amp;…"},
		{"abc&&", "abc…"},
		{"<<<<<<", "&lt;…"},
		{"更多更多更多更多更多", "更多更多更多更…"},
	} {
		if got := escapeForSlack(tt.text, 8); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.text, got, tt.want)
		}
	}
}
