package api

import (
	"encoding/csv"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

const auditPassword = "correct horse battery staple"

func TestAdminsCanReadAuditLog(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t, servertest.AdminPassword(auditPassword)) // authentication stays off for other routes
	if err := s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "guest", auditPassword); err != nil {
		t.Fatal(err)
	}
	get := func(user, query string) (int, string, http.Header) {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+"/nacre/v1/audit?"+query, nil)
		if err != nil {
			t.Fatal(err)
		}
		if user != "" {
			req.SetBasicAuth(user, auditPassword)
		}
		res, err := http.DefaultTransport.RoundTrip(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		body, err := io.ReadAll(res.Body)
		if err != nil {
			t.Error(err)
		}
		return res.StatusCode, string(body), res.Header
	}
	if status, body, _ := get("", ""); status != http.StatusUnauthorized {
		t.Errorf("a stranger is answered with %d %s", status, body)
	}
	if status, body, _ := get("guest", ""); status != http.StatusForbidden {
		t.Errorf("no administrator is answered with %d %s", status, body)
	}
	for _, id := range []string{"a.yaml", "b.yaml", "=1+1", "c.yaml"} {
		if id[0] == '=' {
			_, _ = s.Configs().Remove(t.Context(), journal.Actor{User: "=ann", IP: "10.0.0.7"}, config.Key{Namespace: "dev", Group: "g", DataID: "a.yaml"}, "", config.Note{})
			continue
		}
		if _, err := s.Configs().Publish(t.Context(), journal.Actor{User: "ann", IP: "10.0.0.7"}, config.PublishRequest{Key: config.Key{Namespace: "dev", Group: "g", DataID: id}, Content: []byte("a secret")}); err != nil {
			t.Fatal(err)
		}
	}
	type line struct {
		Seq, Revision                         uint64
		Action, User, From, Name, Result, Via string
	}
	var page struct {
		Lines     []line
		Next      string
		Unreached []any
	}
	read := func(query string) {
		t.Helper()
		page.Lines, page.Next = nil, ""
		status, body, _ := get("nacos", query)
		if err := json.Unmarshal([]byte(body), &page); err != nil || status != http.StatusOK || strings.Contains(body, "a secret") {
			t.Fatalf("%s: %d %s: %v", query, status, body, err)
		}
	}
	read("")
	if len(page.Lines) < 8 || page.Next != "" || page.Lines[0].Name != "c.yaml" || page.Lines[0].Revision != s.Configs().Revision() || page.Lines[0].From != "10.0.0.7" {
		t.Errorf("all is %+v", page)
	}
	names := ""
	for next := ""; ; {
		read("action=config&namespace=dev&size=1&next=" + url.QueryEscape(next))
		for _, l := range page.Lines {
			names += l.Action + " " + l.Name + ","
		}
		if next = page.Next; next == "" {
			break
		}
	}
	if want := "config.publish c.yaml,config.remove a.yaml,config.publish b.yaml,config.publish a.yaml,"; names != want {
		t.Errorf("one by one they are %s, want %s", names, want)
	}
	read("result=refused")
	if len(page.Lines) != 2 || page.Lines[0].Action != "access.denied" || page.Lines[0].User != "guest" || page.Lines[1].Action != "login.failed" {
		t.Errorf("who was refused is %+v", page.Lines)
	}
	for _, wrong := range []string{"next=x", "user=ann", "result=bad", "size=501", "format=xml"} {
		if status, body, _ := get("nacos", wrong); status != http.StatusBadRequest {
			t.Errorf("%s is answered with %d %s", wrong, status, body)
		}
	}

	_, body, head := get("nacos", "format=jsonl&actor=ann&size=1")
	if n := strings.Count(body, "\n"); n != 4 || !strings.HasSuffix(head.Get("Content-Disposition"), ".jsonl") {
		t.Errorf("exported are %d lines: %s %v", n, body, head)
	}
	_, body, _ = get("nacos", "format=csv&action=config&size=2")
	rows, err := csv.NewReader(strings.NewReader(body)).ReadAll()
	if err != nil || len(rows) != 5 || rows[0][3] != "user" || rows[2][3] != "'=ann" || rows[4][9] != "a.yaml" {
		t.Errorf("as CSV they are %q, %v", rows, err)
	}
}
