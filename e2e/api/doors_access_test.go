package api

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base32"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

const (
	// annaPage is the page of the user that most rows change, and teamPage that of her team's role.
	annaPage = "/console/settings/users/user?user=anna-{ns}"
	teamPage = "/console/settings/users/role?role=team-{ns}"

	otherPassword = "seventeen quiet lighthouses"

	answersExists   = "a name that exists is refused"
	answersNotFound = "what doesn't exist is not found"
	namesOnePair    = "it names one user and one role, and changes nothing else"
)

func accessWrites() area {
	return area{
		actions: slices.Concat(userActions(), roleActions(), tokenActions(), namespaceActions(), namespaceSettingActions()),
		notPlayed: map[string]string{
			"nacre user reset-password": "it writes to the data of a stopped server",
		},
	}
}

// storedUsers describes the users and roles that have the world's name in theirs.
func storedUsers(w *world) string {
	var out strings.Builder
	users := w.Users()
	for _, u := range users.Accounts.Users() {
		if !strings.Contains(u.Name, w.ns) {
			continue
		}
		fmt.Fprintf(&out, "user %s roles=%v sessions=%d twoFactor=%v otherPassword=%v\n", u.Name, u.Roles,
			len(users.Sessions.List(u.Name)), users.TwoFactor.Enabled(u.Name), passwords.Matches(u.Hash, otherPassword))
	}
	for _, p := range users.Accounts.Permissions() {
		if strings.Contains(p.Role, w.ns) {
			fmt.Fprintf(&out, "role %s %s=%s\n", p.Role, p.Resource, p.Action)
		}
	}
	return out.String()
}

// givenTeam names the namespace "Shop {ns}", and creates ben, whose role team-{ns} may edit it.
func givenTeam(w *world) {
	w.call("PUT /namespaces/{ns}", `{"name":"Shop {ns}"}`)
	w.call("POST /users", `{"name":"ben-{ns}","password":"{password}"}`)
	w.call("POST /nacos/v3/auth/role", "role=team-{ns}&username=ben-{ns}")
	w.call("POST /nacos/v3/auth/permission", "role=team-{ns}&resource={ns}:*:*&action=rw")
}

// givenAnna is like givenTeam, and also creates anna with the given fields of POST /users.
func givenAnna(fields string) func(*world) {
	return func(w *world) {
		givenTeam(w)
		w.call("POST /users", `{"name":"anna-{ns}","password":"{password}",`+fields+`}`)
	}
}

const (
	inTeam     = `"addRoles":["team-{ns}"]`
	withNoRole = `"addRoles":[]`
)

func colleagueGrantsView(w *world) {
	w.callAs(colleague, "PATCH /users?name=anna-{ns}", `{"permissions":[{"resource":"{ns}:*:*","action":"v"}]}`)
}

func grantSamples() sampleSet {
	return sampleSet{
		"permissions": {value: `[{"resource":"public:*:*","action":"r"}]`},
		"addRoles":    {value: auth.RoleAdmin},
		"removeRoles": {value: "team-{ns}"},
		"role":        {value: auth.RoleAdmin},
	}
}

func userActions() []action {
	return []action{
		createUserAction(), createBareUserAction(), changeAccessAction(), revokeAccessAction(), saveEditedRowsAction(), refusedAccessAction(),
		deleteUserAction(), setPasswordAction(), signOutAction(), turnOffTwoFactorAction(), requireTwoFactorAction(),
	}
}

func createUserAction() action {
	inputs := grantSamples()
	inputs["removeRoles"] = sample{noEffect: "a new user has no role to lose"}
	inputs["If-None-Match"] = createsOnly()["If-None-Match"]
	return action{
		name: "create a user with access", given: givenTeam, stored: storedUsers, inputs: inputs,
		want:        []string{"user anna-{ns} roles=[{ns}-reader]", "role {ns}-reader {ns}:*:*=r\n"},
		repeatFails: answersExists,
		meanwhile:   func(w *world) { w.callAs(colleague, "POST /users", `{"name":"anna-{ns}","password":"{password}"}`) },
		doors: []door{
			{
				page: "/console/settings/users/new",
				steps: []step{{
					form: "/console/settings/users", set: map[string]string{"name": "anna-{ns}", "password": "{password}", "access-{ns}": "r"},
				}},
				inputs: sampleSet{"role": {value: "new-{ns}"}, "other": {value: "team-{ns}"}},
			},
			{route: "POST /users", body: `{"name":"anna-{ns}","password":"{password}","permissions":[{"resource":"Shop {ns}:*:*","action":"r"}]}`},
			{command: words("user add anna-{ns}", "Shop {ns}=r"), stdin: "{password}\n"},
		},
	}
}

func createBareUserAction() action {
	return action{
		name: "create a user", given: givenTeam, stored: storedUsers, inputs: grantSamples(),
		want: []string{"user anna-{ns} roles=[]"}, repeatFails: answersExists,
		doors: []door{
			{route: "POST /nacos/v3/auth/user", body: "username=anna-{ns}&password={password}"},
			{route: "POST /nacos/v1/auth/users", body: "username=anna-{ns}&password={password}"},
			{command: words("user add anna-{ns}"), stdin: "{password}\n"},
		},
	}
}

func changeAccessAction() action {
	inputs := grantSamples()
	inputs["removeRoles"] = sample{value: "oncall-{ns}"}
	return action{
		name: "lower a user's access", stored: storedUsers, inputs: inputs, meanwhile: colleagueGrantsView,
		given: func(w *world) {
			givenAnna(inTeam)(w)
			w.call("POST /nacos/v3/auth/role", "role=oncall-{ns}&username=anna-{ns}")
		},
		want: []string{"user anna-{ns} roles=[oncall-{ns} {ns}-reader]", "user ben-{ns} roles=[team-{ns}]"},
		doors: []door{
			{page: annaPage, steps: []step{{form: "/console/settings/users/access", set: map[string]string{"access-{ns}": "r"}}}},
			{route: "PATCH /users?name=anna-{ns}", body: `{"permissions":[{"resource":"Shop {ns}:*:*","action":"r"}]}`},
			{command: words("user grant anna-{ns}", "Shop {ns}=r")},
		},
	}
}

func revokeAccessAction() action {
	return action{
		name: "revoke a user's access", stored: storedUsers, meanwhile: colleagueGrantsView, repeatFails: answersNotFound,
		given:  givenAnna(`"addRoles":["ROLE_ADMIN"],"permissions":[{"resource":"{ns}:*:*","action":"r"}]`),
		want:   []string{"user anna-{ns} roles=[ROLE_ADMIN]"},
		inputs: sampleSet{"addRoles": {value: "team-{ns}"}, "removeRoles": {value: auth.RoleAdmin}, "role": {value: auth.RoleAdmin}},
		doors: []door{
			{route: "PATCH /users?name=anna-{ns}", body: `{"permissions":[{"resource":"Shop {ns}:*:*","action":""}]}`},
			{command: words("user revoke anna-{ns}", "Shop {ns}")},
		},
	}
}

func saveEditedRowsAction() action {
	return action{
		name: "save two rows beside a change of a third", given: givenAnna(inTeam), stored: storedUsers,
		want: []string{"user anna-{ns} roles=[public-viewer {ns}-reader]"},
		meanwhile: func(w *world) {
			w.callAs(colleague, "PATCH /users?name=anna-{ns}", `{"permissions":[{"resource":"other:*:*","action":"r"}]}`)
		},
		survives: "other-reader",
		doors: []door{{
			page:  annaPage,
			steps: []step{{form: "/console/settings/users/access", set: map[string]string{"access-{ns}": "r", "access-public": "v"}}},
		}},
	}
}

func refusedAccessAction() action {
	const permissions = `"permissions":[{"resource":"{ns}:*:*","action":"r"},{"resource":"No such name:*:*","action":"r"}]`
	return action{
		name: "grant with one bad permission", given: givenAnna(inTeam), stored: storedUsers, refused: true,
		doors: []door{
			{route: "PATCH /users?name=anna-{ns}", body: "{" + permissions + "}"},
			{route: "POST /users", body: `{"name":"carl-{ns}","password":"{password}",` + permissions + "}"},
			{command: words("user grant anna-{ns} {ns}=r {ns}=v")},
			{command: words("user add carl-{ns} {ns}=r --role nobody"), stdin: "{password}\n"},
		},
	}
}

func deleteUserAction() action {
	return action{
		name: "delete a user", given: givenAnna(inTeam), stored: storedUsers, gone: []string{"user anna-{ns}"},
		meanwhile: func(w *world) {
			w.callAs(colleague, "DELETE /users?name=anna-{ns}", "")
			w.callAs(colleague, "POST /users", `{"name":"anna-{ns}","password":"{password}"}`)
		},
		doors: []door{
			{route: "DELETE /users?name=anna-{ns}", repeatFails: answersNotFound},
			{route: "DELETE /nacos/v3/auth/user?username=anna-{ns}"},
			{command: words("user rm anna-{ns} --yes"), asks: true, repeatFails: answersNotFound, unguarded: "the question shows only the name"},
			{page: annaPage, steps: []step{{form: "/console/settings/users/remove"}}},
		},
	}
}

func setPasswordAction() action {
	return action{
		name: "set a user's password", given: givenAnna(withNoRole), stored: storedUsers, want: []string{"otherPassword=true"},
		unguarded: "no page shows a password",
		doors: []door{
			{route: "PUT /nacos/v3/auth/user", body: "username=anna-{ns}&newPassword=" + otherPassword},
			{page: annaPage, steps: []step{{form: "/console/settings/users/password", set: map[string]string{"password": otherPassword}}}},
		},
	}
}

func signOutAction() action {
	return action{
		name: "sign a user out", stored: storedUsers, gone: []string{"sessions=1"},
		given: func(w *world) {
			givenAnna(withNoRole)(w)
			w.signIn(w.expand("anna-{ns}"))
		},
		unguarded: "it must also end a session that began after the page was shown",
		doors:     []door{{page: annaPage, steps: []step{{form: "/console/settings/users/end"}}}},
	}
}

func turnOffTwoFactorAction() action {
	return action{
		name: "turn off a user's two-factor login", stored: storedUsers, gone: []string{"twoFactor=true"},
		given: func(w *world) {
			givenAnna(withNoRole)(w)
			secret, anna := auth.NewFactorSecret(), auth.Actor{User: w.expand("anna-{ns}")}
			if _, err := w.Users().Logins.EnableTwoFactor(w.t.Context(), anna, password, secret, currentFactorCode(w, secret)); err != nil {
				w.t.Fatal(err)
			}
		},
		unguarded: "the page shows only that it is on",
		doors:     []door{{page: annaPage, steps: []step{{form: "/console/settings/users/two-factor"}}}},
	}
}

// currentFactorCode returns the code that an authenticator app shows now.
func currentFactorCode(w *world, secret string) string {
	key, err := base32.StdEncoding.DecodeString(secret)
	if err != nil {
		w.t.Fatal(err)
	}
	mac := hmac.New(sha1.New, key)
	mac.Write(binary.BigEndian.AppendUint64(nil, uint64(time.Now().Unix()/30)))
	sum := mac.Sum(nil)
	return fmt.Sprintf("%06d", binary.BigEndian.Uint32(sum[sum[19]&15:])&0x7fffffff%1_000_000)
}

func requireTwoFactorAction() action {
	return action{
		name: "require two-factor login", alone: true, want: []string{auth.TwoFactorForAdmins},
		stored: func(w *world) string {
			who, _ := w.Users().TwoFactor.Policy()
			return who
		},
		unguarded: "the form has one field, which names its goal",
		doors: []door{{
			page:  "/console/settings/users",
			steps: []step{{form: "/console/settings/users/two-factor/policy", set: map[string]string{"who": auth.TwoFactorForAdmins}}},
		}},
	}
}

func roleActions() []action {
	return []action{
		createRoleAction(), takenRoleAction(), unknownRoleAction(),
		assignRoleAction(), revokeRoleAction(), addPermissionAction(), removePermissionAction(), deleteRoleAction(),
		changeRoleAccessAction(), saveRoleRowsAction(),
	}
}

func newRoleForm(role string) door {
	const form = "/console/settings/users/roles"
	return door{page: form, steps: []step{{form: form, set: map[string]string{"role": role, "user": "anna-{ns}"}}}}
}

func createRoleAction() action {
	return action{
		name: "create a role", given: givenAnna(withNoRole), stored: storedUsers, repeatFails: answersExists,
		want:      []string{"user anna-{ns} roles=[oncall-{ns}]"},
		meanwhile: func(w *world) { w.callAs(colleague, "POST /nacos/v3/auth/role", "role=oncall-{ns}&username=ben-{ns}") },
		doors:     []door{newRoleForm("oncall-{ns}")},
	}
}

func takenRoleAction() action {
	return action{
		name: "create a role whose name is taken", given: givenAnna(withNoRole), stored: storedUsers, refused: true,
		doors: []door{newRoleForm("team-{ns}")},
	}
}

func unknownRoleAction() action {
	return action{
		name: "assign an unknown role", given: givenAnna(withNoRole), stored: storedUsers, refused: true,
		doors: []door{
			{route: "PATCH /users?name=anna-{ns}", body: `{"addRoles":["taem-{ns}"]}`},
			{command: words("user grant anna-{ns} --role taem-{ns}")},
			{page: annaPage, steps: []step{{form: "/console/settings/users/user", set: map[string]string{"role": "taem-{ns}"}}}},
		},
	}
}

func assignRoleAction() action {
	return action{
		name: "assign a role", given: givenAnna(withNoRole), stored: storedUsers, inputs: grantSamples(), unguarded: namesOnePair,
		want: []string{"user anna-{ns} roles=[team-{ns}]"},
		doors: []door{
			{route: "PATCH /users?name=anna-{ns}", body: "{" + inTeam + "}"},
			{route: "POST /nacos/v3/auth/role", body: "role=team-{ns}&username=anna-{ns}", repeatFails: "Nacos refuses it, too"},
			{command: words("user grant anna-{ns} --role team-{ns}")},
			{page: annaPage, steps: []step{{form: "/console/settings/users/user", set: map[string]string{"role": "team-{ns}"}}}},
			{
				page:  teamPage,
				steps: []step{{form: "/console/settings/users/role", press: "Add member", set: map[string]string{"user": "anna-{ns}"}}},
			},
		},
	}
}

func revokeRoleAction() action {
	return action{
		name: "revoke a role", given: givenAnna(inTeam), stored: storedUsers, inputs: grantSamples(), unguarded: namesOnePair,
		want: []string{"user anna-{ns} roles=[]"},
		doors: []door{
			{route: "PATCH /users?name=anna-{ns}", body: `{"removeRoles":["team-{ns}"]}`},
			{route: "DELETE /nacos/v3/auth/role?role=team-{ns}&username=anna-{ns}"},
			{command: words("user revoke anna-{ns} --role team-{ns}")},
			{page: annaPage, steps: []step{{form: "/console/settings/users/user", with: "role=team-{ns}"}}},
			{page: teamPage, steps: []step{{form: "/console/settings/users/role", with: "user=anna-{ns}"}}},
		},
	}
}

func addPermissionAction() action {
	const form = "/console/settings/users/permit"
	replaced := sample{noEffect: "the custom pattern hides and replaces the selection"}
	return action{
		name: "add a permission to a role", given: givenTeam, stored: storedUsers, want: []string{"role team-{ns} {ns}:shop:*=r"},
		unguarded: "it adds one permission, and changes nothing else",
		doors: []door{
			{route: "POST /nacos/v3/auth/permission", body: "role=team-{ns}&resource={ns}:shop:*&action=r"},
			{
				page:   teamPage,
				steps:  []step{{form: form, set: map[string]string{"ns": "{ns}", "group": "shop", "kind": "", "action": "r"}}},
				inputs: sampleSet{"name": {value: "app-*"}, "resource": {value: "public:*:*"}, "kind": {value: "lock"}},
			},
			{
				page:   teamPage,
				steps:  []step{{form: form, set: map[string]string{"resource": "Shop {ns}:shop:*", "action": "r"}}},
				inputs: sampleSet{"kind": replaced, "ns": replaced, "group": replaced, "name": replaced},
			},
		},
	}
}

func removePermissionAction() action {
	return action{
		name: "remove a permission from a role", stored: storedUsers, gone: []string{"{ns}:shop:*"},
		given: func(w *world) {
			givenTeam(w)
			w.call("POST /nacos/v3/auth/permission", "role=team-{ns}&resource={ns}:shop:*&action=rw")
		},
		unguarded: "it names one permission with its actions, and changes nothing else",
		doors: []door{
			{route: "DELETE /nacos/v3/auth/permission?role=team-{ns}&resource={ns}:shop:*&action=rw"},
			{page: teamPage, steps: []step{{form: "/console/settings/users/permit", with: "take=true"}}},
		},
	}
}

func changeRoleAccessAction() action {
	return action{
		name: "lower a role's access", given: givenAnna(withNoRole), stored: storedUsers,
		want: []string{"role team-{ns} {ns}:*:*=v"}, gone: []string{"{ns}:*:*=rw"},
		meanwhile: func(w *world) { w.callAs(colleague, "PATCH /users?name=anna-{ns}", "{"+inTeam+"}") },
		doors: []door{{
			page:  teamPage,
			steps: []step{{form: "/console/settings/users/role/access", set: map[string]string{"access-{ns}": "v"}}},
		}},
	}
}

func saveRoleRowsAction() action {
	return action{
		name: "save two rows of a role beside a change of a third", given: givenTeam, stored: storedUsers,
		want: []string{"role team-{ns} {ns}:*:*=r\n", "role team-{ns} public:*:*=v"},
		meanwhile: func(w *world) {
			w.callAs(colleague, "POST /nacos/v3/auth/permission", "role=team-{ns}&resource=other:*:*&action=r")
		},
		survives: "other:*:*=r",
		doors: []door{{
			page:  teamPage,
			steps: []step{{form: "/console/settings/users/role/access", set: map[string]string{"access-{ns}": "r", "access-public": "v"}}},
		}},
	}
}

func deleteRoleAction() action {
	return action{
		name: "delete a role", given: givenAnna(withNoRole), stored: storedUsers, gone: []string{"team-{ns}"},
		meanwhile: func(w *world) { w.callAs(colleague, "PATCH /users?name=anna-{ns}", "{"+inTeam+"}") },
		doors:     []door{{page: teamPage, steps: []step{{form: "/console/settings/users/role/remove"}}}},
	}
}

// storedTokens describes the API tokens that have the world's name in theirs.
func storedTokens(w *world) string {
	var out strings.Builder
	for _, t := range w.Users().APITokens.List("") {
		if strings.Contains(t.Name, w.ns) {
			life := time.Duration(max(t.ExpiresMs-t.CreatedMs, 0)) * time.Millisecond
			fmt.Fprintf(&out, "token %s of %s: %s in %v for %v\n", t.Name, t.Owner, t.Access, t.Namespaces, life.Round(time.Hour))
		}
	}
	return out.String()
}

func tokenActions() []action {
	create := func(w *world) answer { return w.call("POST /tokens", `{"name":"ci-{ns}"}`) }
	return []action{
		{
			name: "create a token", given: givenTeam, stored: storedTokens, want: []string{"token ci-{ns} of nacos: read in [{ns}] for 2160h"},
			inputs: sampleSet{
				"owner": {value: colleague}, "access": {value: "write"}, "expiresMs": {value: "{tomorrowMs}"}, "days": {value: "7"},
				"If-None-Match": createsOnly()["If-None-Match"],
			},
			repeatFails: answersExists, meanwhile: func(w *world) { create(w) },
			doors: []door{
				{route: "POST /tokens", body: `{"name":"ci-{ns}","namespaces":["Shop {ns}"]}`},
				{command: words("token create ci-{ns} --namespace", "Shop {ns}")},
				{
					page:  "/console/account/tokens/new",
					steps: []step{{form: "/console/account/tokens", set: map[string]string{"name": "ci-{ns}", "namespaces": "{ns}"}}},
				},
			},
		},
		{
			name: "revoke a token", stored: storedTokens, gone: []string{"token ci-{ns}"}, repeatFails: answersNotFound,
			given:  func(w *world) { w.set("id", create(w).at("id")) },
			inputs: sampleSet{"owner": {value: colleague}},
			meanwhile: func(w *world) {
				w.call("DELETE /tokens/{id}", "")
				w.call("POST /tokens", `{"name":"ci-{ns}","access":"write"}`)
			},
			doors: []door{
				{route: "DELETE /tokens/{id}", conditional: true},
				{command: words("token revoke ci-{ns}")},
				{page: "/console/account/tokens", steps: []step{{form: "/console/account/tokens/revoke", with: "id={id}"}}},
			},
		},
	}
}
