package schema

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/base/resource"
)

func service(contents ...*Content) *Service {
	s, state := New(clock.System{}, Options{Contents: func(f func(*Content) bool) {
		for _, c := range contents {
			if !f(c) {
				return
			}
		}
	}})
	s.Use(journaltest.New(state))
	return s
}

func unmasked(*Content) *Content { return nil }

func key(text string) resource.ConfigKey {
	p := strings.Split(text, "/")
	return resource.ConfigKey{Namespace: p[0], Group: p[1], DataID: p[2]}
}

func TestRuleMatches(t *testing.T) {
	r := &Rule{Namespaces: []string{"dev", "prod-*"}, Group: "*", DataID: "app*.y*ml"}
	for name, want := range map[string]bool{
		"dev/g/app.yml": true, "dev/g/app-prod.yaml": true, "prod-eu/x/app.yml": true, "prod/g/app.yml": false, "test/g/app.yml": false,
		"dev/g/app.yml.bak": false, "dev/g/my-app.yml": false, "dev/g/app.ml": false,
	} {
		if r.Matches(key(name)) != want {
			t.Errorf("%s: %v", name, !want)
		}
	}
	for pattern, want := range map[string]bool{"aXbXa": true, "a*a": true, "*b*": true, "a*b*b*a": false, "*": true, "a*Xa": true, "aX*Xba": false, "": false} {
		if Matches(pattern, "aXbXa") != want {
			t.Errorf("%s: %v", pattern, !want)
		}
	}
}

func TestScanResumesFromCursor(t *testing.T) {
	var contents []*Content
	for i := range 250 {
		contents = append(contents, &Content{Key: key(fmt.Sprintf("dev/g/%03d.yml", 249-i)), Text: fmt.Appendf(nil, "port: %d", i%2)})
	}
	contents = append(contents, &Content{Key: key("dev/g/cipher-a.yml"), DataKey: "k", Text: []byte("c2VjcmV0")}, &Content{Key: key("prod/g/a.yml"), Text: []byte("port: x")})
	s := service(contents...)
	r := Rule{Name: "a", Namespaces: []string{"dev"}, Group: "*", DataID: "*", Schema: `{"properties":{"port":{"minimum":1}}}`}
	checked, broken, next, rounds := 0, 0, "", 0
	for {
		out, err := s.Scan(t.Context(), r, next, 0, unmasked) // no time budget, so the scan stops early
		if err != nil || out.Matching != 250 || out.Checked > 250 {
			t.Fatalf("%+v %v", out, err)
		}
		checked, broken, next, rounds = checked+out.Checked, broken+out.Broken, out.Next, rounds+1
		if next == "" {
			break
		}
	}
	if checked != 250 || broken != 125 || rounds < 2 {
		t.Errorf("%d checked, %d broken, in %d rounds", checked, broken, rounds)
	}
	whole, err := s.Scan(t.Context(), r, "", time.Minute, unmasked)
	if err != nil || whole.Broken != 125 || len(whole.First) != maxBreaches || whole.First[0].Key.DataID != "001.yml" || whole.Next != "" {
		t.Errorf("%d broken, %d listed, %v", whole.Broken, len(whole.First), err)
	}
}

func TestRulesAreReplacedAndCombined(t *testing.T) {
	s, ctx := service(), t.Context()
	save := func(name, schema string, enforced bool) {
		t.Helper()
		if _, err := s.Save(ctx, journal.Actor{}, Rule{Name: name, Namespaces: []string{"*"}, Group: "*", DataID: "*", Schema: schema, Enforced: enforced}, nil); err != nil {
			t.Fatal(err)
		}
	}
	c := &Content{Key: key("dev/g/a.properties"), Text: []byte("port=0\nhost=x\n")}
	refused := func() string { return fault.TextOf(s.Refuse(ctx, c, c)) }
	save("port", `{"properties":{"port":{"type":"integer","minimum":1}}}`, true)
	save("host", `{"properties":{"host":{"minLength":2}}}`, false)
	if got := refused(); got != "a.properties breaks the validation rule port: line 1, port: must be at least 1" {
		t.Error(got)
	}
	if found, err := s.Find(ctx, c); err != nil || len(found) != 2 || found[0].Severity != "warning" || found[1].Severity != "error" {
		t.Errorf("%v %v", found, err)
	}
	save("port", `{"properties":{"port":{"type":"integer"}}}`, true)
	if err := s.Refuse(ctx, c, c); err != nil {
		t.Error(err)
	}
	save("host", `{"properties":{"host":{"minLength":2}}}`, true)
	if got := refused(); !strings.Contains(got, "line 2, host: must have at least 2 characters") {
		t.Error(got)
	}
	if options, _ := s.Complete(t.Context(), c.Key, "", "properties", ""); len(options) != 2 {
		t.Errorf("%+v", options)
	}
}

func TestFileForProfileInheritsRequiredKeys(t *testing.T) {
	s := service()
	s.opts.Content = func(k resource.ConfigKey) *Content {
		return map[resource.ConfigKey]*Content{key("eu/g/app.yml"): {Key: k, Text: []byte("db.url: x\n")}}[k]
	}
	r := Rule{Name: "r", Namespaces: []string{"*"}, Group: "*", DataID: "*", Enforced: true, Schema: `{"required": ["db"], "properties": {"db": {"required": ["url"]}}}`}
	if _, err := s.Save(t.Context(), journal.Actor{}, r, nil); err != nil {
		t.Fatal(err)
	}
	for name, valid := range map[string]bool{"eu/g/app-dev.yml": true, "eu/g/app-eu.yml": true, "eu/g/app.yml": false, "eu/g/app-server.yml": false, "us/g/app-dev.yml": false} {
		c := &Content{Key: key(name), Text: []byte("db: {user: a}\n")}
		if err := s.Refuse(t.Context(), c, c); (err == nil) != valid {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// BenchmarkRefuse measures what 1,000 rules add to a publish.
func BenchmarkRefuse(b *testing.B) {
	s := service()
	for i := range 1000 {
		dataID := fmt.Sprintf("service-%d-*.yml", i)
		if i%2 == 0 {
			dataID = fmt.Sprintf("*-%d.yml", i)
		}
		r := Rule{Name: fmt.Sprint(i), Namespaces: []string{"dev", "test"}, Group: "*", DataID: dataID, Enforced: true,
			Schema: `{"type":"object","properties":{"server":{"type":"object","properties":{"port":{"type":"integer","maximum":65535}}}}}`}
		if _, err := s.Save(b.Context(), journal.Actor{}, r, nil); err != nil {
			b.Fatal(err)
		}
	}
	content := "server:\n  port: 80\nlist:\n" + strings.Repeat("- {name: a, value: 5}\n", 40) // 1 KiB
	for name, dataID := range map[string]string{"no rule matches": "application.yml", "one rule matches": "service-5-a.yml"} {
		b.Run(name, func(b *testing.B) {
			c := &Content{Key: key("dev/g/" + dataID), Type: "yaml", Text: []byte(content)}
			b.ReportAllocs()
			for b.Loop() {
				if err := s.Refuse(b.Context(), c, c); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
