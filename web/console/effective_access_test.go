package console_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// shownAccess is what the page of a user says about one namespace.
type shownAccess struct {
	// level has the actions of the selection, and name is its text. withParts adds those of the indented rows.
	level, name, withParts string
	// sources has the actions of its own setting and of roles, from which the page's script computes the level.
	sources string
}

var (
	selectedLevel = regexp.MustCompile(`<option value="(\w*)" selected[^>]*>([^<]*)`)
	sources       = regexp.MustCompile(`data-own="(\w*)" data-roles="(\w*)"`)
	visiblePart   = regexp.MustCompile(`<tr class="access-part" data-actions="(\w*)"(?: data-no-secrets)?>`)
)

func accessRow(t *testing.T, page, namespace string) (row shownAccess) {
	t.Helper()
	for body := range strings.SplitSeq(page, "<tbody") {
		if !strings.Contains(body, `name="access-`+namespace+`"`) {
			continue
		}
		selected := selectedLevel.FindStringSubmatch(body)
		row = shownAccess{level: selected[1], name: selected[2], withParts: selected[1]}
		row.sources = strings.Join(sources.FindStringSubmatch(body)[1:], "")
		for _, part := range visiblePart.FindAllStringSubmatch(body, -1) {
			row.withParts = auth.AddActions(row.withParts, part[1])
		}
		return row
	}
	t.Fatalf("the page has no row for %s", namespace)
	return row
}

// tryActions returns the actions that work on a configuration: viewing in the console, and reading and writing in the API.
func tryActions(b, program *browser, token string, key url.Values) string {
	actions := ""
	if b.get("/console/config?"+key.Encode()).StatusCode == 200 {
		actions += auth.View
	}
	api := url.Values{"tenant": key["ns"], "group": key["group"], "dataId": key["dataId"], "accessToken": {token}}
	if program.get("/nacos/v1/cs/configs?"+api.Encode()).StatusCode == 200 {
		actions += auth.Read
	}
	if program.post("/nacos/v1/cs/configs?"+api.Encode(), fields("content", "port: 3")).StatusCode == 200 {
		actions += auth.Write
	}
	return auth.AddActions(actions)
}

func includes(actions, part string) bool {
	return auth.AddActions(actions, part) == auth.AddActions(actions)
}

func TestPagesShowWhatRandomRolesAllow(t *testing.T) {
	t.Parallel()
	s := teams(t)
	carol := s.member(t, "carol", "other:*:*", "r")
	program := s.newBrowser(t)
	var login struct{ AccessToken string }
	if err := json.Unmarshal([]byte(program.post("/nacos/v1/auth/login", fields("username", "carol", "password", password)).raw), &login); err != nil {
		t.Fatal(err)
	}
	resources := []string{
		"*:*:*", "dev:*:*", "prod:*:*", "p*:*:*", "*:shop:*", "prod:pay:config/*", "dev:*:config/app*", "prod:*:naming/*", "*:*:lock/x", "prod:*", "*:*:config/*",
	}
	actions := []string{"v", "r", "w", "vw", "rw"}
	random, accounts, by := rand.New(rand.NewPCG(1, 2)), s.Users().Accounts, auth.Actor{User: admin}
	for round := range 25 {
		var roles, granted []string
		for i := range 1 + random.IntN(3) {
			role := fmt.Sprint("role-", round, "-", i)
			roles = append(roles, role)
			if _, err := accounts.SetRole(t.Context(), by, role, false, "carol"); err != nil {
				t.Fatal(err)
			}
			for range 1 + random.IntN(2) {
				p := auth.Permission{Role: role, Resource: resources[random.IntN(len(resources))], Action: actions[random.IntN(len(actions))]}
				granted = append(granted, p.Resource+"="+p.Action)
				if _, err := accounts.Permit(t.Context(), by, false, p); err != nil {
					t.Fatal(err)
				}
			}
		}
		page, list := s.get("/console/settings/users/user?user=carol").is(200).raw, s.get("/console/settings/namespaces").is(200).raw
		var users apitypes.UserList
		if err := json.Unmarshal([]byte(s.get("/nacre/v1/users").is(200).raw), &users); err != nil {
			t.Fatal(err)
		}
		effective := users.Users[slices.IndexFunc(users.Users, func(u apitypes.User) bool { return u.Name == "carol" })].Effective
		for _, namespace := range []string{"dev", "prod"} {
			row, anywhere := accessRow(t, page, namespace), ""
			for _, group := range []string{"shop", "pay"} {
				works := tryActions(carol, program, login.AccessToken, fields("ns", namespace, "group", group, "dataId", "app.yml"))
				anywhere = auth.AddActions(anywhere, works)
				if !includes(works, row.level) || !includes(row.withParts, works) {
					t.Errorf("with %v, %q works in %s/%s, but the row shows %+v", granted, works, namespace, group, row)
				}
			}
			if sum := auth.AddActions(row.sources, accessRow(t, page, "*").sources); sum != row.level {
				t.Errorf("with %v, the script would show %q for %s, want %q", granted, sum, namespace, row.level)
			}
			if anywhere != "" && row.name == "None" {
				t.Errorf("with %v, %q works in %s, but the row says None", granted, anywhere, namespace)
			}
			for _, p := range effective {
				if p.Resource == namespace+":*:*" && p.Action != row.level {
					t.Errorf("with %v, the API says %s=%s, want %s", granted, namespace, p.Action, row.level)
				}
			}
			_, listed, _ := strings.Cut(list, `data-copy-text="`+namespace+`"`)
			if listed, _, _ = strings.Cut(listed, "</tr>"); strings.Contains(anywhere, auth.Write) && !strings.Contains(listed, "carol") {
				t.Errorf("with %v, carol can publish in %s, but its row doesn't name her", granted, namespace)
			}
		}
		for _, role := range roles {
			if _, err := accounts.SetRole(t.Context(), by, role, true, "carol"); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestViewerOfProductionIsShownAsItsEditor(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post("/console/settings/users", fields("name", "carol", "password", password, "access-*", "rw", "access-prod", "v")).is(303)
	page := s.get("/console/settings/users/user?user=carol").is(200, "Can edit all 3 namespaces, including production.")
	if row := accessRow(t, page.raw, "prod"); row.level != "rw" {
		t.Errorf("the row of prod shows %+v, want rw", row)
	}
	s.get("/console/settings/users").is(200, "carol Can edit all 3 namespaces Edit , with secrets")

	// Without scripts, the form has the inherited level of every row. That must not become a setting of the row.
	form := s.accessForm("carol", "access-*", "rw", "access-*", "", "access-dev", "rw", "access-dev", "rw")
	s.post("/console/settings/users/access", form).is(303)
	if roles := s.Users().User("carol").Roles; !slices.Equal(roles, []string{"prod-viewer"}) {
		t.Errorf("after removing the access to all namespaces, the roles are %v, want only prod-viewer", roles)
	}
	s.post("/console/settings/users/access", s.accessForm("carol", "access-dev", "r", "access-prod", "x")).is(400, "unknown action")
	if s.Users().User("carol").HasRole("dev-reader") {
		t.Error("a save with an unknown action has stored its other row")
	}
}

func TestUserPageSaysThatOpenServerLetsAnyoneWrite(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.post("/console/settings/users", fields("name", "carol", "password", password)).is(303)
	s.post("/console/settings/namespaces", fields("id", "prod", "name", "prod")).is(303)
	const warning = "While authentication is off, anyone who reaches the API can read and change all configurations and services"
	for address, sentence := range map[string]string{
		usersPage:                      "1 of 2 users can edit production configurations in the console",
		usersPage + "/user?user=carol": "Has no permission in any namespace. Permissions apply only in the console.",
	} {
		body := s.get(address).is(200, warning, sentence, "restart the server without auth: off").body
		if link := `href="/console/docs/users#turn-on-authentication"`; !strings.Contains(body, link) {
			t.Errorf("%s has no link %s", address, link)
		}
		if n := strings.Count(body, "authentication is off"); n != 1 {
			t.Errorf("%s says %d times that authentication is off, want once", address, n)
		}
	}
}
