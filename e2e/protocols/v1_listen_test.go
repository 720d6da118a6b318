package protocols

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/web/api/apitest"
)

// entry builds one entry of a Listening-Configs value.
func entry(words ...string) string { return strings.Join(words, "\x02") + "\x01" }

func md5(text string) string { return config.MD5([]byte(text)) }

func TestPollsAnsweredImmediately(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	apitest.Publish(t, s.Configs(), map[string]string{"public/g/a": "one", "dev/g/b": "one"})
	same := entry("a", "g", md5("one"))
	poll := func(name, listening string, header map[string]string, status int, want string) scenario {
		if header == nil {
			header = map[string]string{"Long-Pulling-Timeout": "30000"}
		}
		return scenario{Name: name, Method: "POST", Path: configs + "/listener", Form: form("Listening-Configs", listening), Header: header, Status: status, Want: want}
	}
	noHangup := map[string]string{"Long-Pulling-Timeout": "30000", "Long-Pulling-Timeout-No-Hangup": "true"}
	const bad = "caused: invalid probeModify;"
	changed := poll("another md5", entry("a", "g", "x"), nil, 200, "a%02g%01\n")
	changed.WantHeader = map[string]string{"Content-Type": jsonUTF8, "Cache-Control": "no-cache,no-store"}
	query := changed
	query.Name, query.Form, query.Path = "the string in the query", form(), configs+"/listener?Listening-Configs="+url.QueryEscape(entry("a", "g", "x"))
	short := poll("a short poll of an old client", entry("a", "g", ""), map[string]string{"Client-Version": "1.4.8"}, 200, "")
	short.WantHeader = map[string]string{"Probe-Modify-Response": "a:g;", "Probe-Modify-Response-New": "a%02g%01"}
	unsaid := short
	unsaid.Name, unsaid.Header = "a short poll of one that does not say its version", map[string]string{"X": "x"}
	run(t, s, []scenario{
		changed, query,
		poll("no md5 of what is there", entry("a", "g", ""), nil, 200, "a%02g%01\n"),
		poll("an md5 of what is not there", entry("none", "g", "x"), nil, 200, "none%02g%01\n"),
		poll("a namespace", entry("b", "g", "", "dev"), nil, 200, "b%02g%02dev%01\n"),
		poll("a blank tenant word, as the Python client sends it", entry("a", "g", "", ""), nil, 200, "a%02g%01\n"),
		poll("the tenant word public comes back", entry("a", "g", "", "public"), nil, 200, "a%02g%02public%01\n"),
		poll("only those that differ", same+entry("b", "g", "", "dev")+entry("none", "g", ""), nil, 200, "b%02g%02dev%01\n"),
		poll("of the same key the last entry counts", entry("a", "g", "x")+same, noHangup, 200, ""),
		poll("nothing differs and no hangup", same, noHangup, 200, ""),
		poll("something differs and no hangup", entry("a", "g", "x"), noHangup, 200, "a%02g%01\n"),
		poll("text after the last entry is ignored", entry("a", "g", "x")+"tail", nil, 200, "a%02g%01\n"),
		short, unsaid,
		poll("a short poll of a new client", entry("a", "g", ""), map[string]string{"Client-Version": "3.1.0"}, 200, "a%02g%01\n"),
		poll("a time that is no number, when something differs", entry("a", "g", ""), map[string]string{"Long-Pulling-Timeout": "abc"}, 200, "a%02g%01\n"),
		poll("a time that is no number, when nothing does", same, map[string]string{"Long-Pulling-Timeout": "abc"}, 400, `caused: For input string: "abc";`),
		poll("an empty string", "", nil, 400, bad),
		{Name: "no string", Method: "POST", Path: configs + "/listener", Form: form(), Status: 400, Want: bad},
		poll("no entry", "a^2g^2x^1", nil, 400,
			"caused: invalid probeModify: each entry must be dataId%02group%02md5%01 or dataId%02group%02md5%02tenant%01;"),
		poll("one word", entry("a"), nil, 400, bad),
		poll("two words", entry("a", "g"), nil, 400, bad),
		poll("five words", entry("a", "g", "", "dev", "more"), nil, 400, bad),
		poll("a name with a percent sign", entry("5%z", "g", "")+entry("a", "g", ""), nil, 200, "a%02g%01\n"),
		poll("10,001 entries", strings.Repeat(entry("a", "g", "x"), 10_001), nil, 400,
			"caused: invalid probeModify: the poll has 10001 configurations, at most 10000 are allowed;"),
		poll("illegal names beside a valid one", entry("X:1:blue,green.configurators", "g", "x")+entry("a", "*", "x")+entry("a", "g", "x", "shop.dev")+entry("a", "g", ""), nil, 200, "a%02g%01\n"),
		poll("only an illegal name", entry("a b", "g", "x"), map[string]string{"Long-Pulling-Timeout": "30000", "Long-Pulling-Timeout-No-Hangup": "true"}, 200, ""),
	})
}

func TestTenThousandKeysInOnePoll(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	var b strings.Builder
	for i := range 10_000 {
		b.WriteString(entry(fmt.Sprintf("key-%d", i), "DEFAULT_GROUP", strings.Repeat("0", 32), "dev"))
	}
	run(t, s, []scenario{{Name: "poll", Method: "POST", Path: configs + "/listener", Form: form("Listening-Configs", b.String()),
		Header: map[string]string{"Long-Pulling-Timeout": "30000"},
		Check: func(t *testing.T, body []byte) {
			if n := strings.Count(string(body), "%01"); n != 10_000 || !strings.HasSuffix(string(body), "%01\n") {
				t.Fatalf("%d keys", n)
			}
		}}})
}

// polls starts long polls and tracks how many should be waiting.
type polls struct {
	*servertest.Server
	n int64
}

// settle waits until the expected number of polls is waiting. An answered poll is removed with a short delay.
func (s *polls) settle(t *testing.T) {
	t.Helper()
	await.Until(t, func() error {
		if now, _ := s.Delivery().WaitingPolls(); now != s.n {
			return fmt.Errorf("%d polls wait, want %d", now, s.n)
		}
		return nil
	})
}

// startPoll starts a poll in the background and returns a channel for its response.
func (s *polls) startPoll(t *testing.T, listening string, header map[string]string) <-chan string {
	t.Helper()
	s.settle(t)
	out := make(chan string, 1)
	req, err := http.NewRequestWithContext(context.WithoutCancel(t.Context()), "POST", s.URL+configs+"/listener",
		strings.NewReader(url.Values{"Listening-Configs": {listening}}.Encode()))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", formType)
	req.Header.Set("Long-Pulling-Timeout", "300000") // longer than await.Limit
	for k, v := range header {
		req.Header.Set(k, v)
	}
	go func() {
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			out <- err.Error()
			return
		}
		defer res.Body.Close()
		body, err := io.ReadAll(res.Body)
		if err != nil {
			out <- err.Error()
			return
		}
		out <- fmt.Sprintf("%d %s", res.StatusCode, body)
	}()
	s.n++
	s.settle(t)
	return out
}

// wantResponse checks the response to a poll started by startPoll.
func (s *polls) wantResponse(t *testing.T, out <-chan string, want string) {
	t.Helper()
	if got := await.Receive(t, "the response to the poll", out); got != want {
		t.Fatalf("answer %q, want %q", got, want)
	}
	s.n--
}

func TestPollsWaitForChanges(t *testing.T) {
	t.Parallel()
	s := &polls{Server: start(t, nil)}
	apitest.Publish(t, s.Configs(), map[string]string{"public/g/a": "one", "dev/g/b": "one"})
	publish := func(ns, id, text string, gray *config.GrayTarget) {
		t.Helper()
		d := config.PublishRequest{Key: config.Key{Namespace: ns, Group: "g", DataID: id}, Content: []byte(text), Gray: gray}
		if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, d); err != nil {
			t.Fatal(err)
		}
	}
	t.Run("are told of the one key that changed, each as it spelled the namespace", func(t *testing.T) {
		plain := s.startPoll(t, entry("a", "g", md5("one"))+entry("b", "g", md5("one"), "dev"), nil)
		blank := s.startPoll(t, entry("a", "g", md5("one"), ""), nil)
		public := s.startPoll(t, entry("a", "g", md5("one"), "public")+entry("none", "g", ""), nil)
		publish("public", "a", "one", nil) // unchanged content notifies no listener
		publish("public", "a", "two", nil)
		s.wantResponse(t, plain, "200 a%02g%01\n")
		s.wantResponse(t, blank, "200 a%02g%01\n")
		s.wantResponse(t, public, "200 a%02g%02public%01\n")
	})
	t.Run("are told of a namespace", func(t *testing.T) {
		out := s.startPoll(t, entry("b", "g", md5("one"), "dev"), nil)
		publish("dev", "b", "two", nil)
		s.wantResponse(t, out, "200 b%02g%02dev%01\n")
	})
	t.Run("are told of what is created and deleted", func(t *testing.T) {
		out := s.startPoll(t, entry("new", "g", ""), nil)
		publish("public", "new", "x", nil)
		s.wantResponse(t, out, "200 new%02g%01\n")
		out = s.startPoll(t, entry("new", "g", md5("x")), nil)
		if _, err := s.Configs().Remove(t.Context(), journal.Actor{}, config.Key{Namespace: "public", Group: "g", DataID: "new"}, "", config.Note{}); err != nil {
			t.Fatal(err)
		}
		s.wantResponse(t, out, "200 new%02g%01\n")
	})
	t.Run("are told of a variant when it is for them", func(t *testing.T) {
		tagged := s.startPoll(t, entry("a", "g", md5("two")), map[string]string{"Vipserver-Tag": "blue"})
		inBeta := s.startPoll(t, entry("a", "g", md5("two")), map[string]string{"X-Forwarded-For": "10.0.0.1"})
		other := s.startPoll(t, entry("a", "g", md5("two")), nil)
		publish("public", "a", "tagged", &config.GrayTarget{Name: "tag_blue", Rule: canary.TagRule("blue")})
		s.wantResponse(t, tagged, "200 a%02g%01\n")
		publish("public", "a", "beta", &config.GrayTarget{Name: "beta", Rule: canary.BetaRule("10.0.0.1")})
		s.wantResponse(t, inBeta, "200 a%02g%01\n")
		select {
		case got := <-other:
			t.Fatalf("a client that sees no change was answered %q", got)
		default:
		}
		publish("public", "a", "three", nil)
		s.wantResponse(t, other, "200 a%02g%01\n")
	})
	t.Run("are told of a canary for a percentage when they are in it", func(t *testing.T) {
		read := func(ip, want string) {
			t.Helper()
			run(t, s.Server, []scenario{{Name: "read by " + ip, Method: "GET", Path: configs + "?dataId=a&group=g", Header: map[string]string{"X-Forwarded-For": ip}, Want: want}})
		}
		// The client `few` is in the canary at both 30% and 60%; `more` is in it only at 60%.
		var few, more, none string
		for i := range 250 {
			switch c := (canary.Client{IP: fmt.Sprintf("10.0.7.%d", i)}); {
			case canary.PercentRule(30).Matches(c):
				few = c.IP
			case canary.PercentRule(60).Matches(c):
				more = c.IP
			default:
				none = c.IP
			}
		}
		waits := func(ip, content string) <-chan string {
			return s.startPoll(t, entry("a", "g", md5(content)), map[string]string{"X-Forwarded-For": ip})
		}
		first, second, other := waits(few, "three"), waits(more, "three"), waits(none, "three")
		publish("public", "a", "canary", &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(30)})
		s.wantResponse(t, first, "200 a%02g%01\n")
		read(few, "canary")
		read(more, "three")
		kept := waits(few, "canary")
		publish("public", "a", "canary", &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(60)})
		s.wantResponse(t, second, "200 a%02g%01\n")
		read(more, "canary")
		read(none, "three")
		select {
		case got := <-kept:
			t.Fatalf("a client that has the canary was answered %q", got)
		case got := <-other:
			t.Fatalf("a client without the canary was answered %q", got)
		default:
		}
		if _, err := s.Configs().Remove(t.Context(), journal.Actor{}, config.Key{Namespace: "public", Group: "g", DataID: "a"}, canary.GrayPercent, config.Note{}); err != nil {
			t.Fatal(err)
		}
		s.wantResponse(t, kept, "200 a%02g%01\n")
		publish("public", "a", "four", nil)
		s.wantResponse(t, other, "200 a%02g%01\n")
		publish("public", "a", "three", nil)
	})
	t.Run("show up in the queries of listeners", func(t *testing.T) {
		s.startPoll(t, entry("a", "g", md5("three"))+entry("b", "g", md5("two"), "dev"), nil)
		run(t, s.Server, []scenario{
			{Name: "of a configuration", Method: "GET", Path: configs + "/listener?dataId=b&group=g&tenant=dev", Want: `{"collectStatus":200,"lisentersGroupkeyStatus":{"127.0.0.1":"` + md5("two") + `"}}`},
			{Name: "of an address", Method: "GET", Path: "/nacos/v1/cs/listener?ip=127.0.0.1", Want: `{"collectStatus":200,"lisentersGroupkeyStatus":{"a+g":"` + md5("three") + `"}}`},
			{Name: "of an address, a namespace", Method: "GET", Path: "/nacos/v1/cs/listener?ip=127.0.0.1&tenant=de", Has: []string{`"b+g+dev":"` + md5("two") + `"`, `"a+g"`}},
			{Name: "of an address, all", Method: "GET", Path: "/nacos/v1/cs/listener?ip=127.0.0.1&all=true", Has: []string{`"b+g+dev"`, `"a+g"`}},
			{Name: "of another address", Method: "GET", Path: "/nacos/v1/cs/listener?ip=10.1.1.1&all=true", Want: `{"collectStatus":200,"lisentersGroupkeyStatus":{}}`},
		})
	})
	t.Run("are answered with nothing when the server stops", func(t *testing.T) {
		out := s.startPoll(t, entry("a", "g", md5("three")), nil)
		done := make(chan error, 1)
		go func() { done <- s.Stop() }()
		s.wantResponse(t, out, "200 ")
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	})
}
