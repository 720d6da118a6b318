package console_test

import (
	"html"
	"maps"
	"net/url"
	"regexp"

	"github.com/nacre-server/nacre/server/domain/naming"
)

var (
	inputs   = regexp.MustCompile(`<input type="(hidden|checkbox)" name="([^"]+)" value="([^"]*)"([^>]*)>`)
	textarea = regexp.MustCompile(`(?s)<textarea name="content"[^>]*>\n?(.*?)</textarea>`)
)

// formValues returns the values that a browser would submit for the page's unmodified forms.
func formValues(a answer) url.Values {
	f := url.Values{}
	for _, m := range inputs.FindAllStringSubmatch(a.raw, -1) {
		if m[1] == "hidden" || regexp.MustCompile(`\bchecked\b`).MatchString(m[4]) {
			f.Add(m[2], html.UnescapeString(m[3]))
		}
	}
	if m := textarea.FindStringSubmatch(a.body); m != nil {
		f.Set("content", html.UnescapeString(m[1]))
	}
	return f
}

// submit loads a page, and sends its form for `action` with some changed fields.
func (b *browser) submit(page, action string, changes ...string) answer {
	b.t.Helper()
	return b.post(action, b.get(page).form(action, changes...))
}

// reviewDeletion follows the link Delete of a configuration's page. `key` has the parameters of that page.
func (b *browser) reviewDeletion(key url.Values) answer {
	b.t.Helper()
	link := first(regexp.MustCompile(`href="(/console/configs/delete\?[^"]*)"`), b.get(pageOf("/console/config", key)).raw)
	if link == "" {
		b.t.Fatalf("the page of %v has no link to its deletion", key)
	}
	return b.get(html.UnescapeString(link)).is(200)
}

// confirmDeletion sends the form of a deletion's review with some changed fields.
func (b *browser) confirmDeletion(review answer, changes ...string) answer {
	b.t.Helper()
	action := html.UnescapeString(first(regexp.MustCompile(`action="(/console/configs/delete\?seen=[^"]*)"`), review.raw))
	return b.post(action, review.form(action, changes...))
}

// deleteConfig deletes a configuration from its page.
func (b *browser) deleteConfig(key url.Values, changes ...string) answer {
	b.t.Helper()
	return b.confirmDeletion(b.reviewDeletion(key), changes...)
}

// editOverride saves one field of an instance's override. `instance` has the parameters of its page.
func (b *browser) editOverride(instance url.Values, field, value string) answer {
	b.t.Helper()
	form := maps.Clone(instance)
	maps.Copy(form, fields("edit", field, field, value, "shown", shownIn(b.get(pageOf("/console/instance", instance)))))
	return b.post("/console/instance", form)
}

// editSettings saves some fields in the settings of a service.
func (b *browser) editSettings(k naming.Key, changes ...string) answer {
	b.t.Helper()
	return b.submit(pageOf("/console/service/settings", serviceParams(k)), "/console/service/settings#problem", changes...)
}

// deleteUser confirms the dialog that deletes a user.
func (b *browser) deleteUser(name string) answer {
	b.t.Helper()
	return b.submit(usersPage+"/user?user="+name, usersPage+"/remove")
}

// accessForm returns the form that gives a user these levels, with what the user's page shows now.
func (b *browser) accessForm(user string, levels ...string) url.Values {
	b.t.Helper()
	shown := b.get(usersPage + "/user?user=" + user).form(usersPage + "/access").Get("shown")
	return fields(append(levels, "user", user, "shown", shown)...)
}
