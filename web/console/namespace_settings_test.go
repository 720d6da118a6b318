package console_test

import (
	"html"
	"maps"
	"net/url"
	"regexp"
	"testing"
)

var storedSettings = regexp.MustCompile(`name="stored" value="([^"]*)"`)

// settingsForm returns the form of a namespace as a browser would send it after these edits.
func (s *site) settingsForm(t *testing.T, id string, edits ...string) url.Values {
	t.Helper()
	stored := html.UnescapeString(first(storedSettings, s.get("/console/settings/namespaces/edit?id="+id).is(200).raw))
	form, err := url.ParseQuery(stored)
	if err != nil {
		t.Fatal(err)
	}
	maps.Copy(form, fields(append(edits, "id", id, "stored", stored)...))
	return form
}

// saveSettings saves these edits in the form of a namespace.
func (s *site) saveSettings(id string, edits ...string) answer {
	s.t.Helper()
	return s.post("/console/settings/namespaces/edit", s.settingsForm(s.t, id, edits...))
}

func TestNamespaceSavesOnlyEditedSettings(t *testing.T) {
	t.Parallel()
	s := teams(t)
	const path = "/console/settings/namespaces/edit"
	slow := s.settingsForm(t, "prod", "desc", "The shop", "sentinel", "1")
	saved := s.post(path, s.settingsForm(t, "prod", "approval", "1", "rollout", "required", "dubbo", "1")).to(path + "?id=prod")
	s.follow(saved).is(200, "Changes require approval and a guarded rollout.")
	s.post(path, slow).is(303)
	now := s.settingsForm(t, "prod")
	for field, want := range map[string]string{"approval": "1", "rollout": "required", "dubbo": "1", "sentinel": "1", "desc": "The shop", "name": "prod"} {
		if got := now.Get(field); got != want {
			t.Errorf("after two administrators saved other settings, %s = %q, want %q", field, got, want)
		}
	}
	s.get("/console/settings/namespaces").is(200, "Approval, rollout")
	for _, rollout := range []string{"preselected", "optional"} {
		s.post(path, s.settingsForm(t, "prod", "rollout", rollout)).is(303)
		if got := s.settingsForm(t, "prod").Get("rollout"); got != rollout {
			t.Errorf("rollout = %q, want %q", got, rollout)
		}
	}
	s.post(path, s.settingsForm(t, "public", "approval", "1")).is(303)
}

func TestRefusedNamespaceSettingWritesNothing(t *testing.T) {
	t.Parallel()
	s := teams(t)
	const path = "/console/settings/namespaces/edit"
	s.post(path, s.settingsForm(t, "prod", "previous", "dev")).is(303)
	for _, tc := range []struct{ field, value, want string }{
		{"networks", "10.1.0.0/16, office", `"office" is not a network`},
		{"name", "a@b", "without @"},
		{"previous", "prod", "would form a cycle"},
	} {
		refused := s.post(path, s.settingsForm(t, "dev", "approval", "1", tc.field, tc.value)).is(400, tc.want)
		if !regexp.MustCompile(`name="approval" value="1" checked`).MatchString(refused.raw) {
			t.Errorf("after refusing %s, the form has lost the other edit", tc.field)
		}
		if s.settingsForm(t, "dev").Get("approval") != "" {
			t.Fatalf("although %s was refused, the approval was saved", tc.field)
		}
	}
}
