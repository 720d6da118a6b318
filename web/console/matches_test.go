package console_test

import (
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	pathList       = "/console/configs/export" // the action of the list's form
	pathSetValue   = "/console/configs/set-value"
	pathReplace    = "/console/configs/replace"
	pathRemoveKeys = "/console/configs/remove-keys"
)

func searched(search string, keys ...config.Key) url.Values {
	form := fields("ns", keys[0].Namespace, "search", search)
	for _, k := range keys {
		form.Add("row", page.RowID(k))
	}
	return form
}

func (s *site) wantContent(t *testing.T, k config.Key, want string) {
	t.Helper()
	if got := s.content(k); got != want {
		t.Errorf("%s is %q, want %q", k, got, want)
	}
}

// says fails the test unless the message about the last action has this text.
func (a answer) says(message string) answer {
	a.t.Helper()
	if _, toast, _ := strings.Cut(a.body, `id="toasts"`); !strings.Contains(text("<"+toast), message) {
		a.t.Errorf("%s doesn't say %q: %.300s", a.Request.URL, message, text("<"+toast))
	}
	return a
}

// boxes returns the values of the checkboxes with a name.
func (a answer) boxes(name string) (values []string) {
	for _, m := range regexp.MustCompile(`type="checkbox" name="`+name+`" value="([^"]*)"`).FindAllStringSubmatch(a.body, -1) {
		values = append(values, html.UnescapeString(m[1]))
	}
	return values
}

// undoChange presses Undo in the message about the last action, and confirms it.
func (s *site) undoChange(done answer) {
	s.t.Helper()
	s.post(page.PathUndo, formValues(s.follow(s.post(page.PathChangeSet, done.form(page.PathChangeSet))))).is(303)
}

// publishAll publishes pairs of a data ID and a content in the group g.
func (s *site) publishAll(namespace string, pairs ...string) (keys []config.Key) {
	for i := 0; i < len(pairs); i += 2 {
		s.publish(namespace, "g", pairs[i], pairs[i+1], "ann")
		keys = append(keys, config.Key{Namespace: namespace, Group: "g", DataID: pairs[i]})
	}
	return keys
}

func TestHiddenKeyIsSetInSelectedFilesWithOneUndo(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	contents := [][2]string{
		{"a.yml", "db:\r\n  password: %s # rotated monthly\r\n  token: Keep-1\r\n"},
		{"b.properties", "db.password=%[1]s\n#---\ndb.master.password=%[1]s\n"},
		{"c.json", `{"db": [{"password": "%s"}]}`},
		{"d.yml", "---\nport: 1\n---\n---\nlist:\n  - password: %[1]s\n  - name: b\n    password: %[1]s\n"},
	}
	var keys []config.Key
	for _, c := range contents {
		keys = append(keys, s.publishAll("public", c[0], fmt.Sprintf(c[1], "Old-1"))...)
	}
	list := s.get(page.ListURL("public", "key:password", false)).is(200, "6 matches in 4 configurations", "Select all 6").hides("Old-1")

	review := s.post(pathSetValue, list.form(pathList, "every", "1")).is(200, "db.password: ((hidden))").hides("Old-1", "same secret")
	s.post(pathSetValue, review.form(pathSetValue)).is(400, "Enter the new value")
	form := review.form(pathSetValue, "value", "New-2")
	s.post(pathSetValue+"?refresh=1", form).is(200, "db.password Secret changed").hides("Old-1", "Keep-1")
	done := s.follow(s.post(pathSetValue, form)).says("Set 6 keys in 4 configurations.")
	for i, c := range contents {
		s.wantContent(t, keys[i], fmt.Sprintf(c[1], "New-2"))
	}
	s.post(pathSetValue, form).is(409, "Nothing was published")
	s.get(page.ConfigURL(keys[0], page.TabHistory)).is(200, "Set keys from a search").hides("db.master.password")

	s.undoChange(done)
	for i, c := range contents {
		s.wantContent(t, keys[i], fmt.Sprintf(c[1], "Old-1"))
	}
}

func TestActionsReachExactlyTheSelectedMatches(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	const yaml, conf = "# on db1\na: db1\nb: x://DB1/db1\nlist:\n  - db1\n  - keep\n  - db1\n", "server db1;\nbackup db1;\n"
	keys := s.publishAll("public", "a.yml", yaml, "b.conf", conf)
	s.describe("public", "g", "keys.txt", "db1", "text", "", "secret")
	matches := func() (list answer, ids []string) {
		list = s.get(page.ListURL("public", "db1", false))
		return list, list.boxes("match")
	}
	list, ids := matches()
	list.is(200, "7 matches in 2 configurations", "2 more", "1 configuration wasn't searched", "keys.txt")

	for _, c := range []struct {
		name, path, field string
		picks             []int
		inputs, shows     []string
		says, yaml, conf  string
	}{
		{
			name: "replace", path: pathReplace, field: "match", picks: []int{0, 2, 6}, inputs: []string{"find", "db1", "with", "db2"},
			shows: []string{"keys.txt"}, says: "Replaced 3 matches in 2 configurations.",
			yaml: "# on db2\na: db1\nb: x://db2/db2\nlist:\n  - db1\n  - keep\n  - db1\n", conf: "server db1;\nbackup db2;\n",
		},
		{
			name: "replace in all but two", path: pathReplace, field: "except", picks: []int{0, 5}, inputs: []string{"every", "1", "find", "/db1"},
			shows: []string{"isn't written there: a, list[0], list[2] in a.yml; line 2 in b.conf"},
			says:  "4 selected matches weren't changed: a, list[0], list[2] in a.yml; line 2 in b.conf.",
			yaml:  "# on db1\na: db1\nb: x:/\nlist:\n  - db1\n  - keep\n  - db1\n", conf: conf,
		},
		{
			name: "set", path: pathSetValue, field: "match", picks: []int{0, 1, 2, 5}, inputs: []string{"value", "db1"},
			shows: []string{"can be edited: line 1 in a.yml; line 1 in b.conf", "Already as entered: a in a.yml"}, says: "Set 1 key in 1 configuration.",
			yaml: "# on db1\na: db1\nb: db1\nlist:\n  - db1\n  - keep\n  - db1\n", conf: conf,
		},
		{
			name: "remove", path: pathRemoveKeys, field: "match", picks: []int{2, 3, 4}, says: "Removed 3 keys from 1 configuration.",
			yaml: "# on db1\na: db1\nlist:\n  - keep\n", conf: conf,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			list, ids := matches()
			form := list.form(pathList, c.inputs...)
			for _, i := range c.picks {
				form.Add(c.field, ids[i])
			}
			review := s.post(c.path, form).is(200, c.shows...)
			done := s.follow(s.post(c.path, review.form(c.path))).says(c.says)
			s.wantContent(t, keys[0], c.yaml)
			s.wantContent(t, keys[1], c.conf)
			s.undoChange(done)
			s.wantContent(t, keys[0], yaml)
		})
	}

	stale := s.post(pathRemoveKeys, list.form(pathList, "match", ids[1])).is(200, "a.yml has changed since the search")
	stale.is(200, "You selected matches in 1 configuration that has changed")
	if n := len(stale.boxes("take")); n != 0 {
		t.Errorf("a match of an older version gives %d files to publish, want 0", n)
	}
	form := list.form(pathList, "match", ids[1])
	_, current := matches()
	form.Add("match", current[5])
	s.post(pathRemoveKeys, form).is(200, "You selected 1 match in 1 configuration. You also selected matches in 1 configuration that has")
}

func TestWholeResultIsSelectedBeyondThePage(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.importFiles(t, "dev", "robot", 0, 101)
	s.publishAll("dev", "many.txt", strings.Repeat("db1\n", 600))

	list := s.get(page.ListURL("dev", "by:robot", false)).is(200, "Select all 101")
	s.post("/console/configs/tag", list.form(pathList, "every", "1", "except", list.boxes("row")[0])).is(200, "Tags of 100 configurations")

	list = s.get(page.ListURL("dev", "db1", false)).is(200, "600 matches in 1 configuration", "597 more", "97 more")
	ids := list.boxes("match")
	s.post(pathReplace, list.form(pathList, "match", ids[len(ids)-1])).is(200, "97 matches in 1 configuration")
	only := page.AddQuery(page.ListURL("dev", "db1", false), url.Values{"only": {rowOf("dev", "g", "many.txt")}}.Encode())
	if n := len(s.get(only).boxes("match")); n != 600 {
		t.Errorf("the page of one configuration lists %d matches, want 600", n)
	}

	review := s.post(pathReplace, list.form(pathList, "every", "1", "find", "db1", "with", "db2"))
	s.publishAll("dev", "late.txt", "db1")
	review = s.post(pathReplace, review.form(pathReplace)).is(409, "Nothing was published", "differ from your review: late.txt · g.")
	s.publishAll("dev", "late.txt", "db1 db1")
	review = s.post(pathReplace, review.form(pathReplace)).is(409, "differ from your review: late.txt · g.")
	s.publishAll("dev", "late.txt", "no match")
	s.post(pathReplace, review.form(pathReplace)).is(409, "differ from your review: late.txt · g.")
}

func TestKeysWithTheSameSecretAreOfferedToThoseWhoMayReadIt(t *testing.T) {
	t.Parallel()
	s := teams(t)
	keys := s.publishAll("dev",
		"a.yml", "db:\n  password: Old-1\nflyway:\n  secret: 'Old-1'\n", "b.properties", "mq.token=Old-1\nother.token=Old-12\n",
		"url.yml", "url: redis://u:Old-1@cache\n")
	s.publish("dev", "bank", "bank.yml", "token: Old-1\n", "ann")
	form := searched("key:db.password", keys[0])
	s.post(pathSetValue, form).is(200, "3 other keys hold the same secret", "bank.yml")
	s.member(t, "vera", "dev:*:*", "vw").post(pathSetValue, form).is(200).hides("other key", "old secret", "b.properties", "url.yml")

	anna := s.member(t, "anna", "dev:g:*", "rw")
	review := anna.post(pathSetValue, form).is(200, "2 other keys hold the same secret", "2 other keys keep the old secret", "also in url.yml")
	review.hides("bank.yml", "other.token", "Old-1")
	form = review.form(pathSetValue, "value", "New-2")
	all := anna.post(pathSetValue+"?refresh=1", review.form(pathSetValue, "value", "New-2", "also", "all"))
	all.is(200, "Select all 2", "You selected 3 matches in 2 configurations.").hides("the old secret.")
	if ticked := all.form(pathSetValue)["also"]; len(ticked) != 2 || len(form["also"]) != 0 {
		t.Errorf("ticked keys = %v at first and %v after Select all, want none and 2", form["also"], ticked)
	}
	form["also"] = review.boxes("also")
	unseen := anna.post(pathSetValue, form).is(409).hides("the old secret.")
	anna.follow(anna.post(pathSetValue, unseen.form(pathSetValue))).says("Set 3 keys in 2 configurations.")
	s.wantContent(t, keys[0], "db:\n  password: New-2\nflyway:\n  secret: 'New-2'\n")
	s.wantContent(t, keys[1], "mq.token=New-2\nother.token=Old-12\n")
}

func TestActionsKeepQuotesAndAliases(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	const secrets = "a:\n  password: &pw \"%s\"\nb:\n  password: *pw\n"
	const block = "a: &all\n  password: '%s'\nb: *all\nc:\n  <<: *all\n"
	const hosts = "a: &host %s\nb: *host\n"
	for i, c := range []struct {
		name, content, old, search, value, says string
		replaces, ticksAll                      bool
	}{
		{name: "string like a number", content: "port: \"%s\"\n", old: "1", search: "key:port", value: "123", says: "Set 1 key"},
		{name: "string like a boolean", content: "mode: '%s'\n", old: "x", search: "key:mode", value: "true", says: "Set 1 key"},
		{name: "secret like a number", content: "password: '%s'\n", old: "Old-0", search: "key:password", value: "123", says: "Set 1 key"},
		{name: "anchor and alias", content: secrets, old: "Old-1", search: "key:password", value: "New-1", says: "Set 2 keys"},
		{name: "only the anchor", content: secrets, old: "Old-2", search: "key:a.password", value: "New-2", says: "Set 1 key"},
		{name: "alias first", content: secrets, old: "Old-3", search: "key:b.password", value: "New-3", says: "Set 2 keys", ticksAll: true},
		{name: "block", content: block, old: "Old-4", search: "key:c.password", value: "New-4", says: "Set 3 keys", ticksAll: true},
		{name: "replace", content: hosts, old: "db1", search: "value:db1", value: "db2", says: "Replaced 2 matches", replaces: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			keys := s.publishAll("public", fmt.Sprintf("%d.yml", i), fmt.Sprintf(c.content, c.old))
			form, path := searched(c.search, keys...), pathSetValue
			if c.replaces {
				path, form["find"], form["with"] = pathReplace, []string{c.old}, []string{c.value}
			} else {
				form.Set("value", c.value)
			}
			if c.ticksAll {
				form.Set("also", "all")
			}
			review := s.post(path, form).is(200).hides("the old secret.", "Already as entered", "Not changed")
			s.follow(s.post(path, review.form(path))).says(c.says).hides("selected match wasn", "selected matches weren")
			s.wantContent(t, keys[0], fmt.Sprintf(c.content, c.value))
		})
	}
}

func TestRuleThatFollowsTheReviewRefusesTheReplacement(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	keys := s.publishAll("public", "a.yml", "port: 80\n", "b.yml", "port: 80\n")
	form := searched("value:80", keys...)
	form["find"], form["with"] = []string{"80"}, []string{"80800"}
	review := s.post(pathReplace, form).is(200)
	s.post(editRule, ruleForm("a.yml")).is(303)

	refused := s.post(pathReplace, review.form(pathReplace)).is(400, "breaks the validation rule ports")
	if n := len(refused.boxes("take")); n != 1 {
		t.Errorf("the review offers %d files after the refusal, want only b.yml", n)
	}
	s.wantContent(t, keys[1], "port: 80\n")
}

func TestImportHasOneUndo(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	review := s.follow(s.upload("public", zipOf(t, [2]string{"g/a.txt", "a"}, [2]string{"g/b.txt", "b"})))
	s.undoChange(s.follow(s.post("/console/transfer/confirm", importForm(review))).is(200, "Undo import"))
	s.get("/console/configs?ns=public").is(200, "No configurations")
}

func TestEachTargetKeepsItsApprovalAndRules(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	var keys []config.Key
	for i := range 50 {
		ns := fmt.Sprintf("n%02d", i)
		s.post(page.PathNamespaces, fields("id", ns, "name", ns)).is(303)
		s.publish(ns, "g", "app.yml", "host: "+ns+"\nretries: 3\n", "ann")
		keys = append(keys, config.Key{Namespace: ns, Group: "g", DataID: "app.yml"})
	}
	s.publish("n01", "g", "app.yml", "retries: true\n", "ann")
	s.saveSettings("n02", "approval", "1").is(303)

	form := searched("key:retries", keys...)
	form.Set("value", "5")
	review := s.post(pathSetValue, form).is(200, "Same change in 49 configurations", "n02 Needs approval", "Publish and request")
	if n := strings.Count(review.body, `class="key-changes"`); n != 1 {
		t.Errorf("the edit is shown %d times", n)
	}
	result := s.follow(s.post(pathSetValue, review.form(pathSetValue)))
	result.is(200, "48 published · 1 requested · 1 refused", "n01 Refused", "n02 Requested app.yml Request 1", "n49 Published", "Undo published changes")
	s.wantContent(t, keys[2], "host: n02\nretries: 3\n")
	s.wantContent(t, keys[49], "host: n49\nretries: 5\n")
	s.follow(s.get("/console/configs/result?id=unknown")).says("expired")
}
