package send_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/notifytest"
	"github.com/nacre-server/nacre/server/domain/notify/send"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// request is a request recorded by a receiver.
type request struct {
	header http.Header
	query  string
	body   string
}

// receiver is an HTTP server on loopback that records requests.
type receiver struct {
	*httptest.Server
	mu  sync.Mutex
	got []request
}

// receive starts a receiver. The `answer` callback gets the request's number, starting at 1.
func receive(t *testing.T, answer func(n int, w http.ResponseWriter, r *http.Request)) *receiver {
	v := &receiver{}
	v.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		v.mu.Lock()
		v.got = append(v.got, request{r.Header, r.URL.RawQuery, string(body)})
		n := len(v.got)
		v.mu.Unlock()
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		answer(n, w, r)
	}))
	t.Cleanup(v.Close)
	return v
}

func (v *receiver) requests() []request {
	v.mu.Lock()
	defer v.mu.Unlock()
	return append([]request(nil), v.got...)
}

func reply(text string) func(int, http.ResponseWriter, *http.Request) {
	return func(_ int, w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, text) }
}

// hang never responds.
func hang(_ int, _ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

// run delivers the messages of s until the test ends.
func run(t *testing.T, s *notify.Service, c send.Config) *send.Sender {
	c.Service, c.Clock, c.Log = s, clock.System{}, slog.New(slog.DiscardHandler)
	if c.Dial == nil {
		c.Dial = new(net.Dialer).DialContext
	}
	c.Link = func(*notify.Message) string { return "http://127.0.0.1:8848/console/x?a=1&b=2" }
	if c.Timeout == 0 {
		c.Timeout = await.Limit
	}
	if c.FirstRetry == 0 {
		c.FirstRetry = time.Millisecond
	}
	if c.Pause == nil {
		c.Pause = func(notify.Kind) time.Duration { return 0 }
	}
	sender := send.New(c)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- sender.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return sender
}

// finished waits until a target has n finished deliveries.
func finished(t *testing.T, s *notify.Service, target string, n int) (list []*notify.Delivery) {
	t.Helper()
	await.Until(t, func() error {
		list = s.Deliveries(target)
		count := 0
		for _, d := range list {
			if d.Status != notify.Pending {
				count++
			}
		}
		if count != n {
			return fmt.Errorf("%s has %d finished deliveries, want %d: %+v", target, count, n, list)
		}
		return nil
	})
	return list
}

// hostile returns a message whose user-supplied texts contain mentions, markup and a mail header.
func hostile() notify.Message {
	return notify.Message{Type: notify.ConfigChanged, AtMs: 1_720_000_000_000, Total: 1, Items: []notify.Item{{
		Action: notify.ActionPublished, Namespace: "prod", NamespaceName: "Prod", Group: "g", DataID: "a<!channel>.yml", User: "<@U1> @all",
		Comment: "*bold* [x](http://127.0.0.1)\r\nBcc: a@b.c <b>&</b> <at user_id=\"all\">",
	}}}
}

func queue(t *testing.T, s *notify.Service, target string, messages ...notify.Message) {
	t.Helper()
	var u notify.Update
	for _, m := range messages {
		u.Deliveries = append(u.Deliveries, notify.NewDelivery(target, m))
	}
	if err := s.Record(t.Context(), u); err != nil {
		t.Fatal(err)
	}
}

func sign(key []byte, text string) string {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

func TestEachChatGetsItsFormat(t *testing.T) {
	t.Parallel()
	const comment = `*bold* [x](http://127.0.0.1) Bcc: a@b.c <b>&</b> <at user_id="all">`
	ok := `{"errcode":0,"errmsg":"ok"}`
	slackEscaped := strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace
	for _, tt := range []struct {
		kind   notify.Kind
		key    string
		answer string
		check  func(t *testing.T, r request, body map[string]any)
	}{
		{notify.Slack, "", "ok", func(t *testing.T, _ request, body map[string]any) {
			blocks := body["blocks"].([]any)
			text := blocks[1].(map[string]any)["text"].(map[string]any)
			if text["type"] != "plain_text" || !strings.Contains(text["text"].(string), slackEscaped(comment)) || !strings.Contains(text["text"].(string), slackEscaped("a<!channel>.yml")) {
				t.Errorf("section %v", text)
			}
			if link := blocks[2].(map[string]any)["text"].(map[string]any)["text"]; link != "<http://127.0.0.1:8848/console/x?a=1&amp;b=2|Open in Nacre>" {
				t.Errorf("link %v", link)
			}
		}},
		{notify.Teams, "", "", func(t *testing.T, _ request, body map[string]any) {
			card := body["attachments"].([]any)[0].(map[string]any)
			run := card["content"].(map[string]any)["body"].([]any)[1].(map[string]any)["inlines"].([]any)[0].(map[string]any)
			if card["contentType"] != "application/vnd.microsoft.card.adaptive" || run["type"] != "TextRun" || !strings.Contains(run["text"].(string), comment) {
				t.Errorf("card %v", card)
			}
		}},
		{notify.DingTalk, "SEC1", ok, func(t *testing.T, r request, body map[string]any) {
			var token, timestamp, signature string
			req := httptest.NewRequest("POST", "/?"+r.query, nil)
			token, timestamp, signature = req.URL.Query().Get("access_token"), req.URL.Query().Get("timestamp"), req.URL.Query().Get("sign")
			if token != "t1" || signature != sign([]byte("SEC1"), timestamp+"\nSEC1") {
				t.Errorf("query %s", r.query)
			}
			if text := body["text"].(map[string]any)["content"].(string); body["at"] != nil || !strings.Contains(text, comment) {
				t.Errorf("text %q", text)
			}
		}},
		{notify.Feishu, "k", `{"code":0,"msg":"success"}`, func(t *testing.T, _ request, body map[string]any) {
			if stamp := body["timestamp"].(string); body["sign"] != sign([]byte(stamp+"\nk"), "") {
				t.Errorf("sign %v", body["sign"])
			}
			post := body["content"].(map[string]any)["post"].(map[string]any)["zh_cn"].(map[string]any)["content"].([]any)
			if part := post[0].([]any)[0].(map[string]any); part["tag"] != "text" || !strings.Contains(part["text"].(string), comment) {
				t.Errorf("text %v", part)
			}
		}},
		{notify.WeCom, "", ok, func(t *testing.T, _ request, body map[string]any) {
			text := body["text"].(map[string]any)
			if content := text["content"].(string); strings.Contains(content, "<@") || !strings.Contains(content, comment) || text["mentioned_list"] != nil {
				t.Errorf("text %v", text)
			}
		}},
	} {
		t.Run(string(tt.kind), func(t *testing.T) {
			s, _ := notifytest.New(nil)
			// The first response is an error, which the chats report with status 200.
			v := receive(t, func(n int, w http.ResponseWriter, r *http.Request) {
				if n == 1 && tt.kind != notify.Slack && tt.kind != notify.Teams {
					reply(`{"errcode":130101,"code":130101,"errmsg":"send too fast"}`)(n, w, r)
					return
				}
				reply(tt.answer)(n, w, r)
			})
			notifytest.Save(t, s, "chat", tt.kind, notify.Secrets{URL: v.URL + "/send?access_token=t1", Key: tt.key}, nil)
			run(t, s, send.Config{})
			queue(t, s, "chat", hostile())
			if d := finished(t, s, "chat", 1)[0]; d.Status != notify.Delivered {
				t.Fatalf("delivery %+v", d)
			}
			all := v.requests()
			var body map[string]any
			if err := json.Unmarshal([]byte(all[len(all)-1].body), &body); err != nil {
				t.Fatal(err)
			}
			tt.check(t, all[len(all)-1], body)
		})
	}
}

func TestWebhooksAreSignedRetriedAndIndependent(t *testing.T) {
	t.Parallel()
	s, j := notifytest.New(nil)
	key := notify.NewKey()
	flaky := receive(t, func(n int, w http.ResponseWriter, _ *http.Request) {
		if n <= 2 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	hanging := receive(t, hang)
	elsewhere := receive(t, reply("ok"))
	for name, x := range map[string]struct {
		to string
	}{
		"flaky": {flaky.URL}, "hanging": {hanging.URL},
		"redirecting": {receive(t, func(_ int, w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, elsewhere.URL, http.StatusTemporaryRedirect)
		}).URL},
		"refusing": {receive(t, func(_ int, w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusGone) }).URL},
		"refused":  {strings.Replace(elsewhere.URL, "127.0.0.1", "127.0.0.9", 1)},
	} {
		notifytest.Save(t, s, name, notify.Webhook, notify.Secrets{URL: x.to + "/hook/secret-token", Key: key}, nil)
	}
	sender := run(t, s, send.Config{Timeout: time.Hour, Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
		if strings.HasPrefix(address, "127.0.0.9:") {
			return nil, send.ErrNotPermitted
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}})
	for _, target := range s.Targets() {
		queue(t, s, target.Name, hostile(), notify.Message{Type: notify.NodeDown, Phase: notify.Started})
	}
	first := finished(t, s, "flaky", 2)
	got := flaky.requests()
	if len(got) != 4 || first[0].Attempts != 3 || first[1].Attempts != 1 || first[0].Code != 200 || first[0].Reason != "" {
		t.Fatalf("%d requests, deliveries %+v and %+v", len(got), first[0], first[1])
	}
	secret, _ := notify.KeyBytes(key)
	for i, r := range got {
		id, stamp := r.header.Get("webhook-id"), r.header.Get("webhook-timestamp")
		if want := "v1," + sign(secret, id+"."+stamp+"."+r.body); r.header.Get("webhook-signature") != want || id != first[i/3].ID {
			t.Errorf("request %d has the id %s and the signature %s, want %s", i, id, r.header.Get("webhook-signature"), want)
		}
	}
	var body struct {
		Type      string
		Timestamp time.Time
		Data      struct {
			Title, URL string
			Total      int
			Items      []notify.Item
		}
	}
	if err := json.Unmarshal([]byte(got[0].body), &body); err != nil || body.Type != "config.changed" || body.Timestamp.UnixMilli() != 1_720_000_000_000 ||
		body.Data.Title != "Configuration changed in Prod" || body.Data.Total != 1 || body.Data.Items[0].DataID != "a<!channel>.yml" {
		t.Errorf("body %s: %v", got[0].body, err)
	}
	for name, want := range map[string]string{"redirecting": "redirects to another URL", "refusing": "status 410", "refused": "probe-networks"} {
		for _, d := range finished(t, s, name, 2) {
			if d.Status != notify.Failed || d.Attempts != 1 || !strings.Contains(d.Reason, want) {
				t.Errorf("%s: %+v", name, d)
			}
		}
	}
	if n := len(elsewhere.requests()); n != 0 {
		t.Errorf("%d requests followed a redirect or went to a refused address", n)
	}
	await.True(t, "the hanging target has its request", func() bool { return len(hanging.requests()) == 1 })
	checkLogHasNoToken(t, j)
	if n := sender.Stats(); n.Delivered != 2 || n.Failed != 8 {
		t.Errorf("stats %+v", n)
	}

	// A failed delivery is sent again on request, with the same ID.
	failed := s.Deliveries("refusing")[0]
	if _, err := s.Retry(t.Context(), journal.Actor{}, "refusing", failed.ID); err != nil {
		t.Fatal(err)
	}
	if d := finished(t, s, "refusing", 2)[0]; d.ID != failed.ID || d.Attempts != 1 {
		t.Errorf("retried as %+v", d)
	}
}

func checkLogHasNoToken(t *testing.T, j *notifytest.Journal) {
	t.Helper()
	for _, r := range j.State.All() {
		if strings.HasPrefix(r.Name, "delivery/") && strings.Contains(string(r.Body), "secret-token") {
			t.Errorf("the delivery log has the token: %s", r.Body)
		}
	}
}

func TestTimeoutIsRetriedBeforeTheNextMessage(t *testing.T) {
	t.Parallel()
	s, j := notifytest.New(nil)
	notifytest.Save(t, s, "a", notify.Webhook, notify.Secrets{URL: receive(t, hang).URL + "/hook/secret-token"}, nil)
	queue(t, s, "a", hostile(), notify.Message{Type: notify.NodeDown, Phase: notify.Started})
	var states [][]*notify.Delivery // after each attempt
	second := make(chan struct{})
	j.OnApply(func(journal.Command, []journal.Change) {
		if len(states) < 2 {
			if states = append(states, s.Deliveries("a")); len(states) == 2 {
				close(second)
			}
		}
	})
	sender := run(t, s, send.Config{Timeout: 20 * time.Millisecond})
	await.Receive(t, "the second attempt", second)
	if d := states[1]; d[0].Attempts != 2 || !strings.Contains(d[0].Reason, "no response within 20ms") || d[1].Attempts != 0 {
		t.Errorf("deliveries %+v and %+v", d[0], d[1])
	}
	if n := sender.Stats(); n.Delivered != 0 || n.Failed < 2 {
		t.Errorf("stats %+v", n)
	}
	checkLogHasNoToken(t, j)
}

func TestTestMessagesBypassQueue(t *testing.T) {
	t.Parallel()
	s, _ := notifytest.New(nil)
	v := receive(t, func(n int, w http.ResponseWriter, _ *http.Request) {
		if n == 1 || n == 3 { // the attempts before and after the first test message
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	notifytest.Save(t, s, "a", notify.Webhook, notify.Secrets{URL: v.URL}, nil)
	notifytest.Save(t, s, "paused", notify.Webhook, notify.Secrets{URL: v.URL}, func(t *notify.Target) { t.Disabled = true })
	queue(t, s, "a", hostile())
	run(t, s, send.Config{FirstRetry: time.Hour})
	await.True(t, "the first attempt has ended", func() bool { return s.Deliveries("a")[0].Attempts > 0 })
	queue(t, s, "paused", hostile())
	for _, name := range []string{"a", "paused"} {
		if _, err := s.Test(t.Context(), journal.Actor{}, name); err != nil {
			t.Fatal(err)
		}
		await.True(t, "the test message is delivered to "+name, func() bool { return s.Deliveries(name)[1].Status == notify.Delivered })
		if d := s.Deliveries(name)[0]; d.Status != notify.Pending {
			t.Errorf("%s: %+v", name, d)
		}
		await.True(t, "the waiting message was tried again", func() bool { return s.Deliveries("a")[0].Attempts == 2 })
	}
}

func TestResultsAreStoredBeforeTheNextMessage(t *testing.T) {
	t.Parallel()
	s, j := notifytest.New(nil)
	v := receive(t, func(int, http.ResponseWriter, *http.Request) { j.Fail(fault.New(fault.Unavailable, "no leader")) })
	notifytest.Save(t, s, "a", notify.Webhook, notify.Secrets{URL: v.URL}, nil)
	queue(t, s, "a", hostile())
	var failed atomic.Bool
	s.Use(journaltest.Func(func(ctx context.Context, cmd journal.Command) (journal.Result, error) {
		result, err := j.Submit(ctx, cmd)
		if err != nil {
			failed.Store(true)
		}
		return result, err
	}), nil)
	run(t, s, send.Config{})
	await.True(t, "storing the result has failed", failed.Load)
	j.Fail(nil)
	if d := finished(t, s, "a", 1)[0]; d.Status != notify.Delivered || len(v.requests()) != 1 {
		t.Errorf("%d requests, %+v", len(v.requests()), d)
	}
}

func TestChatsArePacedAndGetBacklogCombined(t *testing.T) {
	t.Parallel()
	s, _ := notifytest.New(nil)
	chat, marker := receive(t, reply(`{"errcode":0}`)), receive(t, reply(""))
	for _, name := range []string{"a", "same robot"} {
		notifytest.Save(t, s, name, notify.WeCom, notify.Secrets{URL: chat.URL}, nil)
	}
	notifytest.Save(t, s, "webhook", notify.Webhook, notify.Secrets{URL: marker.URL}, nil)
	const backlog = 100
	for i := range backlog {
		queue(t, s, "a", notify.Message{Type: notify.NodeDown, Phase: notify.Started, Total: 1, Items: []notify.Item{{Node: fmt.Sprintf("node-%d.example.com", i)}}})
	}
	queue(t, s, "same robot", hostile())
	run(t, s, send.Config{Pause: func(k notify.Kind) time.Duration { return map[notify.Kind]time.Duration{notify.WeCom: time.Hour}[k] }})
	await.True(t, "the first request has ended", func() bool { return s.Deliveries("a")[0].Status == notify.Delivered })
	if _, err := s.Test(t.Context(), journal.Actor{}, "a"); err != nil {
		t.Fatal(err)
	}
	queue(t, s, "webhook", hostile(), hostile())
	finished(t, s, "webhook", 2)
	got, list := chat.requests(), s.Deliveries("a")
	if len(got) != 1 || list[1].Status != notify.Delivered || list[backlog-1].Status != notify.Pending {
		t.Fatalf("requests %v, deliveries %+v and %+v", got, list[1], list[backlog-1])
	}
	for _, d := range list[:backlog] {
		if strings.Contains(got[0].body, d.Message.Items[0].Node) != (d.Status == notify.Delivered) {
			t.Errorf("%+v doesn't match the message %s", d, got[0].body)
		}
	}
}

func TestRetryAfterDelaysRetry(t *testing.T) {
	t.Parallel()
	s, _ := notifytest.New(nil)
	waits := map[string]time.Duration{"600": 10 * time.Minute, "99999999999": time.Hour, "Fri, 01 Jan 2100 00:00:00 GMT": time.Hour}
	for value := range waits {
		v := receive(t, func(_ int, w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", value)
			w.WriteHeader(http.StatusTooManyRequests)
		})
		notifytest.Save(t, s, value, notify.Webhook, notify.Secrets{URL: v.URL}, nil)
		queue(t, s, value, hostile())
	}
	run(t, s, send.Config{})
	for value, want := range waits {
		await.True(t, "the first attempt has ended", func() bool { return s.Deliveries(value)[0].Attempts > 0 })
		if d := s.Deliveries(value)[0]; time.Duration(d.NextMs-d.LastMs-d.TookMs).Round(60_000)*time.Millisecond != want {
			t.Errorf("Retry-After %s: %+v", value, d)
		}
	}
}

func TestRefusedMessageHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind    notify.Kind
		status  int
		answer  string
		isFinal bool
	}{
		{notify.DingTalk, 200, `{"errcode":430102}`, true},
		{notify.DingTalk, 200, `{"errcode":310000,"errmsg":"keywords not in content"}`, true},
		{notify.DingTalk, 200, `{"errcode":310000,"errmsg":"sign not match"}`, false},
		{notify.DingTalk, 200, `{"errcode":410100}`, false},
		{notify.WeCom, 200, `{"errcode":40058}`, true},
		{notify.Feishu, 200, `{"code":19024}`, true},
		{notify.Feishu, 400, `{"code":230020}`, false},
		{notify.Slack, 400, "invalid_payload", true},
		{notify.Teams, 413, "", true},
	} {
		v := receive(t, func(_ int, w http.ResponseWriter, r *http.Request) {
			answer := `{"errcode":0}`
			if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "lottery") {
				w.WriteHeader(c.status)
				answer = c.answer
			}
			_, _ = io.WriteString(w, answer)
		})
		const messages = 3
		for refused := 1; refused < 1<<messages; refused++ { // one bit for each message
			s, _ := notifytest.New(nil)
			notifytest.Save(t, s, "chat", c.kind, notify.Secrets{URL: v.URL}, nil)
			for i := range messages {
				name := []string{"orders", "lottery"}[refused>>i&1]
				queue(t, s, "chat", notify.Message{Type: notify.ConfigChanged, Total: 1, Items: []notify.Item{{DataID: name}}})
			}
			run(t, s, send.Config{FirstRetry: time.Hour})
			if !c.isFinal {
				await.True(t, "a retry after "+c.answer, func() bool { return s.Deliveries("chat")[0].NextMs > 0 })
				break
			}
			for i, d := range finished(t, s, "chat", messages) {
				if want := []notify.Status{notify.Delivered, notify.Failed}[refused>>i&1]; d.Status != want || d.Attempts != 2 {
					t.Errorf("%+v, refused %03b: message %d is %+v", c, refused, i, d)
				}
			}
		}
	}
}
