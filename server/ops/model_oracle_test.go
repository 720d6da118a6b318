package ops

import (
	"regexp"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// oracle judges what clients are served. It keeps its own record of approvals, permissions and passwords. It asks the
// server only which requests it claims to have published.
type oracle struct {
	r  *rig
	rt *rapid.T
	// user is the user of the last action, "" for the server, and warned is what that user was told.
	user   string
	warned warnings
	// reason is why that user wanted to skip the approval, "" if they didn't.
	reason string

	served  map[view]string
	items   map[config.Key]*config.Item
	tickets []*ticket
	revoked map[string]bool
	// unapproved has the contents of running rollouts that a user was allowed to start or resume without an approval.
	unapproved map[string]bool
	// typed has the passwords that a content may have, as its version, a slot and a value.
	typed map[[3]string]bool
}

// view is a configuration as one of modelClients gets it.
type view struct {
	key    config.Key
	client int
}

// ordinary is the client that no canary selects: without an address, not even one for 100%.
const ordinary = 0

var modelClients = []canary.Client{{}, {IP: "10.0.0.1"}, {IP: "10.0.0.2"}, {IP: "10.0.0.3", Tag: "x"}}

// ticket is the oracle's record of a request.
type ticket struct {
	id               uint64
	author, reviewer string
	// texts are the contents that the reviewer sees, "" for a deletion, and bases those that they replace.
	texts, bases map[config.Key]string
	direct       bool
	dueMs        int64
	// staged means that it may reach only some clients at first.
	staged bool
	// rolling means that the content is still being tried on some clients.
	ended, used, rolling bool
}

func (x *ticket) ready() bool { return (x.reviewer != "" || x.direct) && !x.used && !x.ended }

func (o *oracle) need(err error) {
	if err != nil {
		o.rt.Helper()
		o.rt.Fatal(err)
	}
}

func (o *oracle) maySkip(user string) bool {
	return strings.Contains(modelUsers[user], "e") && !o.revoked[user]
}

func (o *oracle) serve(keys []config.Key) map[view]string {
	all := make(map[view]string)
	for _, k := range keys {
		it := o.r.d.Configs.Item(k)
		for i, c := range modelClients {
			if all[view{k, i}] = ""; it == nil {
				continue
			}
			if g := it.Match(c); g != nil {
				all[view{k, i}] = withoutFix(g.Content)
			} else if it.Formal != nil {
				all[view{k, i}] = withoutFix(it.Formal.Content)
			}
		}
	}
	return all
}

// A hot fix only changes a comment, which the oracle ignores; see model.keepingFixes.
var fixPattern = regexp.MustCompile(` # fix \d+`)

func withoutFix(text []byte) string { return string(fixPattern.ReplaceAll(text, nil)) }

var slotPattern = regexp.MustCompile(`(?:name: (\w+)\s+)?password: (.*)`)

// passwordsOf returns the first line of a text, and its passwords by slot: "" or the name of a list entry.
func passwordsOf(text string) (version string, slots map[string]string) {
	slots = make(map[string]string)
	for _, m := range slotPattern.FindAllStringSubmatch(text, -1) {
		slots[m[1]] = m[2]
	}
	version, _, _ = strings.Cut(text, "\n")
	return version, slots
}

// sent records that a user sends a text for k. A placeholder stands for a value that clients of k get in the same slot.
func (o *oracle) sent(k config.Key, text string) string {
	version, slots := passwordsOf(text)
	for slot, value := range slots {
		if !strings.Contains(value, "((") {
			o.typed[[3]string{version, slot, value}] = true
			continue
		}
		for i := range modelClients {
			_, now := passwordsOf(o.served[view{k, i}])
			o.typed[[3]string{version, slot, now[slot]}] = true
		}
	}
	return text
}

// judge checks the step from o.served to `now`.
func (o *oracle) judge(now map[view]string) {
	var valid []*ticket
	for _, x := range o.tickets {
		if !x.used && o.r.d.Requests.Get(x.id).Status == review.Published {
			o.use(x, now)
			valid = append(valid, x)
		} else if x.rolling && !o.revoked[x.author] && !o.revoked[x.reviewer] {
			valid = append(valid, x)
		}
	}
	skipped := o.maySkip(o.user) && o.reason != ""
	for _, r := range o.r.d.Rollouts.Select((*rollout.Record).IsActive) {
		runsUnapproved := skipped && r.Authority.Emergency && r.Last().State == rollout.Running
		if g := o.r.d.Configs.Item(r.Key).Gray(r.Name); g != nil && runsUnapproved {
			o.unapproved[withoutFix(g.Content)] = true
		}
	}
	for v, text := range now {
		version, slots := passwordsOf(text)
		for slot, value := range slots {
			if !o.typed[[3]string{version, slot, value}] {
				o.rt.Fatalf("a secret changed or moved: nobody typed %s for the slot %q of\n%s", value, slot, text)
			}
		}
		leavesCanary := v.client != ordinary && text == now[view{v.key, ordinary}]
		approved := slices.ContainsFunc(valid, func(x *ticket) bool { want, ok := x.texts[v.key]; return ok && want == text })
		if text != o.served[v] && !leavesCanary && !approved && !skipped && !o.unapproved[text] && !o.underneath(v, text) {
			o.rt.Fatalf("an unapproved change reached client %d of %s:\n%s", v.client, v.key, text)
		}
	}
	for _, x := range o.tickets {
		for k, text := range x.texts {
			x.rolling = x.rolling && now[view{k, ordinary}] == x.bases[k] && o.reaches(k, text)
		}
	}
	o.served, o.items = now, make(map[config.Key]*config.Item)
	for v := range now {
		o.items[v.key] = o.r.d.Configs.Item(v.key)
	}
}

// reaches reports whether k or one of its canaries has a content. A percentage may select none of modelClients.
func (o *oracle) reaches(k config.Key, text string) bool {
	it := o.r.d.Configs.Item(k)
	return it != nil && (it.Formal != nil && withoutFix(it.Formal.Content) == text || slices.ContainsFunc(it.Grays, func(g *config.Gray) bool { return withoutFix(g.Content) == text }))
}

// underneath reports whether a client already had the content, but for a canary of higher priority.
func (o *oracle) underneath(v view, text string) bool {
	g := o.items[v.key].Gray(canary.GrayPercent)
	return g != nil && withoutFix(g.Content) == text && g.Rule.Matches(modelClients[v.client])
}

// use checks a request that the server has just published.
func (o *oracle) use(x *ticket, now map[view]string) {
	switch {
	case !x.ready(), x.reviewer == x.author, o.revoked[x.author], o.revoked[x.reviewer], o.revoked[o.user]:
		o.rt.Fatalf("a request was published without a valid approval: %+v", x)
	case x.direct && (!o.maySkip(x.author) || !o.maySkip(o.user) && o.r.now.Now().UnixMilli() < x.dueMs):
		o.rt.Fatalf("a schedule was published without the authority that made it: %+v", x)
	}
	for k, text := range x.texts {
		if o.served[view{k, ordinary}] != x.bases[k] {
			o.rt.Fatalf("request %d replaced a content of %s that its reviewer didn't see", x.id, k)
		}
		if now[view{k, ordinary}] != text && (!x.staged || !o.reaches(k, text)) {
			o.rt.Fatalf("request %d is only partly live: %s is missing", x.id, k)
		}
	}
	x.used, x.rolling = true, x.staged && !x.direct
}
