package console_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

var (
	burstLink   = regexp.MustCompile(`href="([^"]+)" data-rows`)
	changeCount = regexp.MustCompile(`data-count="(\d+)"`)
)

func rowsOf(a answer) int { return strings.Count(a.body, `class="timeline-row`) }

// countChanges follows the pages from an address, and adds up the changes that their rows stand for.
func (b *browser) countChanges(next string) (changes, pages int) {
	for ; next != ""; pages++ {
		a := b.get(next).is(200)
		for _, m := range changeCount.FindAllStringSubmatch(a.body, -1) {
			n, _ := strconv.Atoi(m[1])
			changes += n
		}
		next = first(nextPage, a.body)
	}
	return changes, pages
}

// script publishes n changes of one author, each as a history row of its own.
func (s *site) script(t *testing.T, namespace, user string, n int) {
	t.Helper()
	s.publishFiles(t, namespace, user, 0, n, config.Note{})
}

func (s *site) publishFiles(t *testing.T, namespace, user string, first, n int, note config.Note) {
	t.Helper()
	list := make([]config.PublishRequest, n)
	for i := range list {
		list[i] = config.PublishRequest{Key: config.Key{Namespace: namespace, Group: "shop", DataID: fmt.Sprint("job-", first+i)}, Content: []byte(s.clock.Now().String()), Note: note}
	}
	if _, err := s.Configs().PublishMany(t.Context(), journal.Actor{User: user}, list, config.Overwrite); err != nil {
		t.Fatal(err)
	}
}

// importFiles imports n files as one batch. Their numbers begin at `first`.
func (s *site) importFiles(t *testing.T, namespace, user string, first, n int) {
	t.Helper()
	s.publishFiles(t, namespace, user, first, n, config.Note{Kind: config.NoteImport})
}

func TestBurstIsOneRowThatOpens(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "earlier.yml", "a: 1", "robot")
	s.later(2 * time.Minute)
	for i := range 40 {
		s.publish("public", "g", "job.yml", fmt.Sprint("run: ", i), "robot")
		if i == 20 {
			s.publish("public", "g", "between.yml", "a: 1", "anna")
		}
	}
	a := s.get("/console/activity?kind=change").is(200, "robot public job.yml 40 changes in", "between.yml", "earlier.yml").hides("Show older")
	if rowsOf(a) != 3 {
		t.Errorf("%d rows: %s", rowsOf(a), text(a.body))
	}
	opened := s.get(first(burstLink, a.body)).is(200, "run 38 → 39", "run 0 → 1").hides("between.yml", "earlier.yml")
	if rowsOf(opened) != 40 {
		t.Errorf("the burst opens to %d rows", rowsOf(opened))
	}
	s.get("/").is(200, "40 changes", "earlier.yml")
	s.get("/console/activity?q=value:39").is(200, "run 38 → 39").hides("40 changes")
}

func TestPagesCountEachChangeOnce(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for i := range 70 {
		s.publish("public", "g", "job.yml", fmt.Sprint("run: ", i), "robot")
		s.publish("public", "g", "own.yml", fmt.Sprint("run: ", i), fmt.Sprint("user-", i))
	}
	if changes, pages := s.countChanges("/console/activity?kind=change"); changes != 140 || pages != 3 {
		t.Errorf("%d changes on %d pages", changes, pages)
	}
}

func TestLongBurstContinuesOnOlderPages(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.later(2 * time.Minute)
	s.clock.stop()
	for i := range 6 {
		s.importFiles(t, "dev", "robot", 500*i, 500)
		s.later(time.Second)
	}
	s.later(time.Minute)
	const path = "/console/activity?ns=dev&kind=change"
	s.get(path).is(200, "At least", "Show older").hides("alice")
	if changes, _ := s.countChanges(path); changes != 3004 {
		t.Errorf("%d changes", changes)
	}
	s.member(t, "pay", "dev:pay:*", "r").get(path).is(200).hides("robot", "job-")
}

func TestActivityFindsWhatRowsShow(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.publish("dev", "shop", "shop.yml", "payment:\n  max-retries: 3\npassword: first-secret\n", "anna")
	s.publishAs("bob", config.PublishRequest{
		Key: config.Key{Namespace: "dev", Group: "shop", DataID: "shop.yml"}, Content: []byte("payment:\n  max-retries: 57\npassword: second-secret\n"),
		Note: config.Note{Comment: "for the sale"},
	})
	const row = "bob dev shop.yml shop payment.max-retries 3 → 57 password Secret changed for the sale"
	search := func(b *browser, q string) answer { return b.get("/console/activity?all=1&q=" + url.QueryEscape(q)) }
	for q, found := range map[string]bool{
		"payment.max-retries": true, "key:payment.maxRetries": true, "key:max-retries value:57": true, "key:password value:57": false, "key:sale": false,
		`"3 → 57"`: true, `"the sale" shop.yml`: true, `"sale the"`: false, "shop.yml -retries": false, "shop.yml -port": true,
		"by:BO": true, "-by:bob": false, "user:bob": true, "user:bo": false, "-user:bob": false, "ns:dev": true, "ns:prod": false, "group:pay": false,
		"changed:<5m": true, "changed:>5m": false, "tag:x": false,
		"key:password": true, "second-secret": false, "value:secret": false, "value:hidden": false, "-second-secret": true, "-hidden": true,
	} {
		if page := text(search(s.browser, q).is(200).hides("first-secret").body); strings.Contains(page, row) != found {
			t.Errorf("%s: found is not %v: %s", q, found, page)
		}
	}
	search(s.browser, "kye:x keys:x").is(400, "did you mean key:")
	search(s.browser, `"open`).is(400, "missing quotation mark")
	search(s.browser, "listener:none").is(400, "only in the list of configurations")
	search(s.member(t, "pay", "dev:pay:*", "r"), "key:max-retries").is(200, "No matching activity").hides("shop.yml")
}

func TestStoppedSearchGoesOn(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yml", "needle: 1", "anna")
	s.script(t, "public", "robot", 400)
	a := s.get("/console/activity?q=key:needle").is(200, "No matches so far", "Searched back to", "Show older")
	s.get(first(nextPage, a.body)).is(200, "a.yml").hides("Show older")

	a = s.get("/console/activity?q=needle").is(200, "No matches so far", "Searched back to").hides("Older changes")
	s.get(first(nextPage, a.body)).is(200, "a.yml").hides("Searched back to")
	s.get("/console/activity?q=a.yml").is(200, "anna", "Search changed keys, too").hides("Searched back to")
	s.get("/console/activity?q=a.yml&match=all").is(200, "anna", "Searched back to", "Older changes were searched only by name")
	s.get("/console/activity?q=a.yml+-needle").is(200, "No matches so far")
}

func TestLargeChangeSetIsNotReadForEachRefresh(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	items := make([]config.SetItem, 60)
	for i := range items {
		items[i].Publish = &config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprint("file-", i)}, Content: []byte("1")}
	}
	if _, err := s.Configs().ChangeSet(t.Context(), journal.Actor{User: "anna"}, items); err != nil {
		t.Fatal(err)
	}
	if a := s.get("/console/activity?kind=change").is(200, "60 configurations", "No clients"); strings.Contains(a.body, "data-outcome=") {
		t.Errorf("its outcome refreshes itself: %s", a.body)
	}
	x, err := s.Ops().Outcomes.OfLast(t.Context(), s.Ops().System(), items[0].Key())
	if err != nil {
		t.Fatal(err)
	}
	id := fmt.Sprint("s", x.Last.NID, ",")
	s.get("/console/activity/outcomes?ids="+id).is(200, "No clients")
	s.get("/console/activity/outcomes?ids="+strings.Repeat(id, 100)).is(400, "request fewer at once")
}

func TestCommentIsFoundInWholeHistory(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, comment := range []string{"", "Für OPS-4127 <urgent>"} {
		s.publishAs("anna", config.PublishRequest{
			Key: config.Key{Namespace: "public", Group: "g", DataID: "a.yml"}, Content: []byte("note: " + strconv.Itoa(len(comment))), Note: config.Note{Comment: comment},
		})
	}
	for first := 0; first < 3000; first += 500 { // more than a page of the feed reads
		s.publishFiles(t, "public", "robot", first, 500, config.Note{})
	}
	for _, word := range []string{"ops-4127", "FÜR", "<urgent>", "a.yml OPS"} {
		s.get("/console/activity?q="+url.QueryEscape(word)).is(200, "anna public a.yml", "OPS-4127").hides("robot", "Searched back to")
	}
}

func TestSearchByNameShowsWholeChangeSet(t *testing.T) {
	t.Parallel()
	s := teams(t)
	var items []config.SetItem
	for _, key := range [][2]string{{"shop", "cart.yml"}, {"shop", "stock.yml"}, {"pay", "cards.yml"}} {
		k := config.Key{Namespace: "dev", Group: key[0], DataID: key[1]}
		items = append(items, config.SetItem{Publish: &config.PublishRequest{Key: k, Content: []byte("a: 1")}})
	}
	if _, err := s.Configs().ChangeSet(t.Context(), journal.Actor{User: "anna"}, items); err != nil {
		t.Fatal(err)
	}
	const search = "/console/activity?ns=dev&q=stock"
	s.get(search).is(200, "Search changed keys, too", "3 configurations")
	s.member(t, "shop", "dev:shop:*", "r").get(search).is(200, "2 configurations").hides("cards.yml")
}
