package rollout

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
)

// PathMatches is the path that returns the clients matching the current selection in the form.
const PathMatches = page.PathConfig + "/canary/clients"

// Limits of the lists in the form.
const (
	maxOptions = 100
	maxMatches = 100
)

// Canary is the canary release whose clients are selected in the form. Gray is its name, "" for a new canary
// release.
type Canary struct {
	Key  config.Key
	Item *ops.Item
	Gray string
	// Listeners are the clients that listen to the configuration, except those of the Missing nodes.
	Listeners []delivery.Listening
	Missing   []clusterquery.MissingNode
}

// CanaryOf asks all nodes for the clients of k. `gray` is the name of a canary, "" for a new one.
func CanaryOf(r *page.Request, k config.Key, gray string) *Canary {
	c := &Canary{Key: k, Item: r.Item(k), Gray: gray}
	c.Listeners, c.Missing = r.Ops.Clients.Affected(r.Ctx.UserContext(), r.Caller(), k)
	return c
}

// Form returns the form fields that select the canary's clients, filled in from t. `problem` is the error to show,
// "" for none. If keepType is set, the user can't change the type of the canary's rule.
func (c *Canary) Form(r *page.Request, t *Target, problem string, keepType bool) publish.TargetForm {
	w := publish.TextsIn(r.Words)
	hint := when(c.Gray != "", w.PercentHint)
	if t.suggested {
		percent := c.suggestedPercent()
		t.percent = strconv.Itoa(percent)
		if percent > usualPercent {
			hint = i18n.Fill(w.PercentRaised, t.percent)
		}
	}
	m := publish.TargetForm{
		MatchesURL: PathMatches + page.KeyQuery(c.Key, "gray", c.Gray), Error: problem,
		Percent: components.Field{
			Name: "percent", Label: w.Percent, Hint: hint, Value: t.percent, Type: "number", Autocomplete: "off",
			Suggestions: []string{"10", "25", "50", "100"},
		},
	}
	if problem == "" {
		m.Matches = c.Matches(r, t)
	}
	for _, one := range [...]struct{ by, text, ruleType string }{
		{byPercent, w.ByPercent, canary.RulePercent}, {byApp, w.ByApp, canary.RuleLabel}, {byLabel, w.ByLabel, canary.RuleLabel}, {byAddress, w.ByAddress, canary.RuleBeta},
	} {
		now := c.Item.Gray(c.Gray)
		if keepType && now != nil && now.Rule.Type != one.ruleType {
			continue
		}
		by := publish.By{Value: one.by, Text: one.text, Selected: t.by == one.by}
		if g := Replaced(c.Item, one.ruleType); g != nil && c.Gray == "" {
			by.Replaces = i18n.Fill(w.ForSomeReplaces, Describe(r.Words, g.Rule))
		}
		switch one.by {
		case byApp:
			by.Choice = c.apps(r, t)
		case byLabel:
			by.Choice = c.labels(r, t)
		case byAddress:
			by.Choice = c.addresses(r, t)
		}
		m.By = append(m.By, by)
	}
	return m
}

// suggestedPercent returns the lowest percentage from usualPercent on that reaches a client.
func (c *Canary) suggestedPercent() int {
	for percent := usualPercent; percent <= 100; percent++ {
		rule := canary.PercentRule(percent)
		receives := c.Item.Receivers(NameFor(c.Item, c.Gray, rule), rule)
		for i := range c.Listeners {
			l := &c.Listeners[i].Client
			if receives(canary.Client{IP: l.IP, Tag: l.Tag, Labels: l.Labels}) {
				return percent
			}
		}
	}
	return usualPercent
}

// Matches returns the clients that would receive the canary with the selection t.
func (c *Canary) Matches(r *page.Request, t *Target) publish.Matches {
	rule, problem := t.Rule(r.Words)
	if problem != "" {
		return publish.Matches{Text: problem}
	}
	m := c.MatchesOf(r, rule)
	m.Open = t.by == byPercent // the other selections have a list already
	return m
}

// MatchesOf returns the clients that would receive the canary with this rule.
func (c *Canary) MatchesOf(r *page.Request, rule canary.Rule) publish.Matches {
	w := publish.TextsIn(r.Words)
	receives := c.Item.Receivers(NameFor(c.Item, c.Gray, rule), rule)
	count := 0
	var m publish.Matches
	for i := range c.Listeners {
		l := &c.Listeners[i]
		if !receives(canary.Client{IP: l.Client.IP, Tag: l.Client.Tag, Labels: l.Client.Labels}) {
			continue
		}
		if count++; count > maxMatches {
			continue
		}
		match := publish.Match{Client: l.Client.IP, App: l.Client.App, SDK: l.Client.SDK, State: StateOf(r.Words, l.State)}
		if l.Gray != "" {
			match.Canary = i18n.Fill(r.Words.Clients.Canary, Name(r.Words, l.Gray))
		}
		m.Rows = append(m.Rows, match)
	}
	matching, all := r.ClientCount(count, c.Missing), r.ClientCount(len(c.Listeners), c.Missing)
	m.Text, m.Absent = r.Words.Clients.ClientsUnknown, r.AbsentNodes(c.Missing)
	if count > 0 || len(c.Missing) == 0 {
		m.Text, m.Reach = i18n.Fill(w.Matches, matching, all), i18n.Fill(publish.DecisionTextsIn(r.Words).Some, matching, all)
	}
	if count > len(m.Rows) {
		m.More = i18n.Fill(w.CanaryMore, r.Count(count-len(m.Rows)))
	}
	return m
}

// StateOf returns the delivery state of a client.
func StateOf(words *i18n.Words, s delivery.State) components.State {
	w := &words.Parts
	switch s {
	case delivery.InSync:
		return components.State{Kind: "good", Text: w.InSync}
	case delivery.Looping:
		return components.State{Kind: "bad", Text: w.Looping}
	case delivery.NeverAcked:
		return components.State{Kind: "bad", Text: w.NeverAcked}
	}
	return components.State{Kind: "wait", Text: w.Behind}
}

// choice returns a list of options and a text field, `other`, for additional values. `order` contains the option
// values, and `notes` maps them to their texts. If there are no options, the text field is labeled with `label`.
func choice(r *page.Request, name, legend, label string, other components.Field, order []string, notes map[string]string, selected []string) *publish.Choice {
	c := &publish.Choice{Name: name, Legend: legend, Other: other}
	c.Other.Autocomplete = "off"
	for _, v := range order[:min(len(order), maxOptions)] {
		c.Options = append(c.Options, publish.Option{Value: v, Text: notes[v], Selected: slices.Contains(selected, v)})
	}
	if len(order) == 0 {
		c.Other.Label = label
	}
	if len(order) > maxOptions {
		c.More = i18n.Fill(publish.TextsIn(r.Words).CanaryMore, r.Count(len(order)-maxOptions))
	}
	return c
}

// rest returns the selected values that are not among the options of c.
func rest(c *publish.Choice, selected []string) []string {
	return slices.DeleteFunc(slices.Clone(selected), func(v string) bool {
		return slices.ContainsFunc(c.Options, func(o publish.Option) bool { return o.Value == v })
	})
}

// counted takes a map of client counts. It returns the keys, sorted by descending count, and a text with the count
// for each key.
func counted(r *page.Request, clients map[string]int) (order []string, notes map[string]string) {
	notes = make(map[string]string, len(clients))
	for v, n := range clients {
		notes[v] = i18n.Fill(publish.TextsIn(r.Words).Clients, r.Count(n))
	}
	order = slices.SortedFunc(maps.Keys(clients), func(a, b string) int {
		return cmp.Or(cmp.Compare(clients[b], clients[a]), cmp.Compare(a, b))
	})
	return order, notes
}

func (c *Canary) apps(r *page.Request, t *Target) *publish.Choice {
	clients := map[string]int{}
	for i := range c.Listeners {
		if app := c.Listeners[i].Client.Labels[canary.LabelApp]; canary.IsLabelWord(app) {
			clients[app]++
		}
	}
	w := publish.TextsIn(r.Words)
	order, notes := counted(r, clients)
	all := t.allApps()
	m := choice(r, "client-app", w.Apps, w.ByApp, components.Field{Name: "other-apps", Label: w.OtherApps, Hint: w.OtherAppsHint}, order, notes, all)
	m.Other.Value = strings.Join(rest(m, all), ", ")
	return m
}

func (c *Canary) labels(r *page.Request, t *Target) *publish.Choice {
	clients := map[string]int{}
	for i := range c.Listeners {
		for key, value := range c.Listeners[i].Client.Labels {
			if key, own := strings.CutPrefix(key, "app_"); own && canary.IsLabelWord(key) && canary.IsLabelWord(value) {
				clients[key+"="+value]++
			}
		}
	}
	w := publish.TextsIn(r.Words)
	order, notes := counted(r, clients)
	all := t.allLabels()
	m := choice(r, "client-label", w.Labels, w.ByLabel, components.Field{Name: "other-labels", Label: w.OtherLabels, Hint: w.OtherLabelsHint}, order, notes, all)
	m.Other.Value = joinConditions(rest(m, all))
	return m
}

func (c *Canary) addresses(r *page.Request, t *Target) *publish.Choice {
	clients, apps := map[string]int{}, map[string][]string{}
	for i := range c.Listeners {
		l := &c.Listeners[i].Client
		clients[l.IP]++
		if l.App != "" && !slices.Contains(apps[l.IP], l.App) && len(apps[l.IP]) < 3 {
			apps[l.IP] = append(apps[l.IP], l.App)
		}
	}
	delete(clients, "")
	w := publish.TextsIn(r.Words)
	order, notes := counted(r, clients)
	for ip, list := range apps {
		notes[ip] = strings.Join(append(list, notes[ip]), " · ")
	}
	slices.SortFunc(order, func(a, b string) int {
		x, _ := netip.ParseAddr(a)
		y, _ := netip.ParseAddr(b)
		return cmp.Or(x.Compare(y), cmp.Compare(a, b))
	})
	chosen, wrong := canary.ParseAddresses(strings.Join(append(slices.Clone(t.ips), t.otherIPs), ","))
	if wrong != "" {
		chosen = t.ips
	}
	m := choice(r, "ip", w.Addresses, w.ByAddress, components.Field{Name: "others", Label: w.Others, Hint: w.OthersHint, Value: t.otherIPs}, order, notes, chosen)
	if wrong == "" {
		m.Other.Value = strings.Join(rest(m, chosen), ", ")
	}
	return m
}
