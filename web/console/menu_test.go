package console_test

import (
	"regexp"
	"strings"
	"testing"
)

func TestMenu(t *testing.T) {
	t.Parallel()
	s, reader, _, _ := members(t)
	if strings.Contains(s.get("/").body, `data-go="r"`) {
		t.Error("the menu has Approvals before they are used")
	}
	if err := s.Ops().Requests.SetPolicy(t.Context(), s.Ops().System(), "public", true); err != nil {
		t.Fatal(err)
	}
	t.Run("items and tabs", func(t *testing.T) {
		if n := len(regexp.MustCompile(`<li><a [^>]*data-go="[a-z]"`).FindAllString(s.get("/").body, -1)); n != 7 {
			t.Errorf("the menu has %d items", n)
		}
		s.follow(s.get("/console/settings")).is(200, "Namespaces Validation rules Notifications Users Roles Check permissions")
		reader.follow(reader.get("/console/settings")).is(200, "Namespaces Validation rules").hides("Roles")
		s.get("/console/activity").is(200, "Audit log")
		reader.get("/console/activity").is(200).hides("Audit log")
	})
	t.Run("scope", func(t *testing.T) {
		for _, step := range [][2]string{
			{"/", "all=1"}, {"/console/services?ns=dev", "ns=dev"}, {"/", "ns=dev"}, {"/console/configs?all=1", "all=1"},
			{"/console/config/new?ns=dev", "all=1"}, {"/console/activity", "all=1"}, {"/console/activity?ns=dev", "ns=dev"}, {"/console/cluster", "ns=dev"},
		} {
			if !strings.Contains(s.get(step[0]).body, `href="/console/activity?`+step[1]+`" data-go`) {
				t.Errorf("the menu of %s doesn't keep %s", step[0], step[1])
			}
		}
	})
	t.Run("time zone", func(t *testing.T) {
		for cookie, zone := range map[string]string{"480:Asia/Shanghai": "UTC+8", "-210:Not/Known": "UTC-3:30", "nonsense": "UTC"} {
			body := s.get("/console/activity/audit?all=1", "Cookie", "nacre_zone="+cookie).body
			if !strings.Contains(body, ">"+zone+"</span>") || !strings.Contains(body, " "+zone+`">`) {
				t.Errorf("with %s, the page and its times don't name %s", cookie, zone)
			}
		}
	})
}
