package auth

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestRejectionLogIsRateLimited(t *testing.T) {
	s, _, now := withAdmin(t)
	var log bytes.Buffer
	counted := map[fault.Code]int{}
	s.Log.logger, s.onRejected = slog.New(slog.NewTextHandler(&log, nil)), func(why fault.Code) { counted[why]++ }
	for range 100 {
		for _, c := range []Credentials{{IP: "10.0.0.1"}, {Name: "shop", Password: "an old one of it", IP: "10.0.0.1"}, {Token: "x", IP: "10.0.0.1"}} {
			if _, err := s.Identify(t.Context(), c); err == nil {
				t.Fatal("it is let in")
			}
		}
	}
	if lines := strings.Count(log.String(), "\n"); lines != 3 || !strings.Contains(log.String(), "user=shop") || strings.Contains(log.String(), "an old one") {
		t.Errorf("%d lines:\n%s", lines, log.String())
	}
	if counted[CodeLogin] != 200 || counted[CodeForged] != 100 {
		t.Errorf("counted were %v", counted)
	}
	now.Add(repeatLogInterval)
	_, _ = s.Identify(t.Context(), Credentials{IP: "10.0.0.1"})
	if lines := strings.Count(log.String(), "\n"); lines != 4 {
		t.Errorf("later there are %d lines", lines)
	}
	now.Add(time.Second)
	for range 3 * maxRemembered { // rejections from many different addresses
		_ = s.RecordRejection(t.Context(), Attempt{IP: now.Now().String()}, fault.New(fault.Denied, "no"))
		now.Add(time.Millisecond)
	}
	if lines := strings.Count(log.String(), "\n"); lines > maxRemembered+10 {
		t.Errorf("strangers make %d lines", lines)
	}
}

func TestRejectionLogNamesUserOfEndedToken(t *testing.T) {
	s, _, now := withAdmin(t)
	var log bytes.Buffer
	s.Log.logger = slog.New(slog.NewTextHandler(&log, nil))
	u := s.Accounts.Users()[0]
	token, err := s.AccessTokens.Issue(u)
	if err != nil {
		t.Fatal(err)
	}
	now.Add(2 * TokenLife)
	if _, err = s.Identify(t.Context(), Credentials{Token: token, IP: "10.0.0.1"}); err == nil {
		t.Fatal("an expired token was accepted")
	}
	if want := "user=" + u.Name; !strings.Contains(log.String(), want) {
		t.Errorf("the log of the refusal is %q, want it to contain %q", log.String(), want)
	}
}
