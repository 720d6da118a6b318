package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/home"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// totals sums up the applications.
type totals struct {
	// These count applications with a name. The failing have failing instances.
	failing, doubtful, online, unchecked, offline int
	instances                                     ops.InstanceCounts
	// clients counts those that use configurations, and lacking those of them that lack a change.
	clients, lacking int
}

func (v *view) totals() (n totals) {
	count := func(counter *int, counts bool) {
		if counts {
			*counter++
		}
	}
	var fleets [][]*ops.AppInstance
	var lost int
	for i := range v.apps {
		a := &v.apps[i]
		fleets, lost = append(fleets, a.Fleet), lost+a.Lost
		for _, p := range a.Clients {
			if len(p.Configs) > 0 {
				n.clients += p.Clients()
			}
			count(&n.lacking, p.LacksChange())
		}
		if a.Name != "" {
			count(&n.failing, a.failsNow())
			count(&n.doubtful, a.rank() == rankDoubtful)
			count(&n.online, a.isOnline())
			count(&n.unchecked, a.isOnline() && !a.Checked)
			count(&n.offline, !a.isOnline())
		}
	}
	n.instances = ops.CountInstances(fleets...)
	n.instances.Instances += lost
	return n
}

// addSentence says the worst thing that is true. The details below it have the rest.
func (v *view) addSentence() {
	n, server := v.totals(), clusterview.Health(v.Request, v.cluster)
	v.addUnknown(server)
	isAboutServer := false
	switch {
	case server.Kind == cluster.Down:
		v.alarm("bad", server.Title())
		isAboutServer = true
	case n.failing+len(v.stories) > 0:
		v.sayFailing(n)
	case server.Cause != "":
		v.alarm("wait", server.Title())
		isAboutServer = true
	case v.itemCount > 0:
		v.alarm(v.worstTone(), i18n.Fill(v.w.Problems, v.Count(v.itemCount)))
	case len(v.unknown)+n.instances.Unclear+n.instances.Absent > 0:
		v.alarm("wait", v.w.Unknown)
	case v.m.Welcome != nil:
		v.m.Sentence = v.w.Welcome
		v.detail("", v.w.WelcomeText)
	case v.hasInstances():
		v.sayRunning(n)
	default:
		v.sayDelivery(n)
	}
	if isAboutServer {
		v.detail("", server.Text)
	}
	v.addInstances(n)
	v.addServer(server, isAboutServer)
	for _, text := range v.unknown {
		v.detail("wait", text)
	}
	v.m.Details = append(v.m.Details, v.ClientsCounted()...)
	v.addOtherNamespaces()
	v.m.IsCalm = v.m.Alarm.Text == "" && server.Kind == cluster.Healthy && n.doubtful+len(v.m.Elsewhere) == 0
}

func (v *view) alarm(kind, text string) {
	v.m.Alarm, v.m.Sentence = components.State{Kind: kind, Text: text}, v.w.Stop
}

func (v *view) detail(kind, text string) {
	v.m.Details = append(v.m.Details, components.State{Kind: kind, Text: text})
}

func (v *view) worstTone() string {
	if slices.ContainsFunc(v.m.Attention, func(i home.Item) bool { return i.Tone == "bad" }) {
		return "bad"
	}
	return "wait"
}

// sayFailing speaks of a change only if it is the only likely cause, and then counts only the applications that it hit.
func (v *view) sayFailing(n totals) {
	open := 0
	for _, s := range v.stories {
		if !s.Sum().Early {
			open++
		}
	}
	hit, others := 0, len(v.stories)-1
	if caused := v.causedStories(); len(caused) == 1 {
		hit = v.failingIn(caused[0])
	}
	omitsSome := others == 0 && hit < n.failing // no other card would tell of them
	if hit > 0 && !omitsSome {
		v.alarm("bad", i18n.Fill(v.w.Failing, v.Count(hit)))
		v.m.Sentence = v.w.AfterChange
		if others > 0 {
			v.detail("", i18n.Fill(v.w.MoreOpen, v.Count(others)))
		}
		return
	}
	switch {
	case n.failing == 0:
		v.alarm("bad", i18n.Fill(v.w.Open, v.Count(len(v.stories))))
	case open == 0:
		v.alarm("bad", i18n.Fill(v.w.HaveFailing, v.Count(n.failing)))
	default:
		v.alarm("bad", i18n.Fill(v.w.Failing, v.Count(n.failing)))
		v.detail("", i18n.Fill(v.w.Open, v.Count(open))+v.w.Stop)
	}
}

// failingIn counts the applications of a story that haven't recovered.
func (v *view) failingIn(story ops.Story) (n int) {
	services := story.Services()
	isHit := func(k naming.Key) bool {
		_, found := slices.BinarySearchFunc(services, k, naming.Key.Compare)
		return found
	}
	for i := range v.apps {
		if a := &v.apps[i]; a.failsNow() && slices.ContainsFunc(a.Provides, isHit) {
			n++
		}
	}
	return n
}

// sayRunning sets the home page's headline to the number of online applications, or of offline applications if none is
// online. It avoids the word "healthy", because an application's requests can fail while its health checks pass.
func (v *view) sayRunning(n totals) {
	if n.online == 0 {
		v.m.Sentence = i18n.Fill(v.w.Offline, v.Count(n.offline))
		return
	}
	if n.unchecked > 0 {
		v.detail("", i18n.Fill(v.w.Unchecked, v.Count(n.unchecked)))
	} else {
		v.detail("", v.w.ChecksPassed)
	}
	sentence := v.w.Online
	if n.offline > 0 {
		v.detail("", i18n.Fill(v.w.Offline, v.Count(n.offline)))
	} else if n.online > 1 {
		sentence = v.w.AllOnline
	}
	v.m.Sentence = i18n.Fill(sentence, v.Count(n.online))
}

func (v *view) sayDelivery(n totals) {
	switch {
	case n.lacking > 0:
		v.alarm("wait", i18n.Fill(v.w.Delivering, v.Count(n.lacking)))
	case n.clients > 0 && v.configCount > 0:
		v.m.Sentence = i18n.Fill(v.w.Received, v.Count(n.clients))
	case v.configCount > 0:
		v.m.Sentence = i18n.Fill(v.w.NoClients, v.Count(v.configCount))
	case n.online+n.offline > 0:
		v.sayRunning(n)
	default:
		v.m.Sentence = v.w.Empty
	}
}

func (v *view) addInstances(n totals) {
	for _, part := range serviceview.Counts(v.Request, &n.instances) {
		if part.Kind == "bad" { // the sentence above is the alarm
			part.Kind = ""
		}
		v.m.Details = append(v.m.Details, part)
	}
}

// addServer says how the nodes are, unless the sentence or the items that need attention do.
func (v *view) addServer(server cluster.Health, isSaid bool) {
	switch nodes := len(v.cluster.Voters); {
	case isSaid:
	case server.Cause != "":
		v.detail("wait", server.Title()+v.w.Stop+" "+server.Text)
	case server.Kind != cluster.Healthy && !v.Caller().ViewsAll():
		v.detail("wait", v.w.Degraded)
	case nodes > 1 && len(v.silent) == 0:
		v.detail("", i18n.Fill(v.w.Nodes, v.Count(nodes)))
	}
	if server.Cause != "" && v.CanOpen(page.PathCluster) {
		v.m.Elsewhere = append(v.m.Elsewhere, components.Tab{Text: v.w.ViewCluster, Href: page.PathCluster})
	}
}

func (v *view) addUnknown(server cluster.Health) {
	for i := range v.cluster.Answers {
		if a := &v.cluster.Answers[i]; a.Err != nil {
			v.silent = append(v.silent, v.Ops.Nodes.NameOf(a.ID))
		}
	}
	if len(v.silent) > 0 {
		slices.Sort(v.silent)
		v.unknown = slices.Insert(v.unknown, 0, i18n.Fill(v.w.Silent, strings.Join(slices.Compact(v.silent), ", ")))
	}
	if server.Kind == cluster.Down {
		v.unknown = append(v.unknown, v.w.NotRecorded)
	}
}

// maxNamed limits the namespaces that the line about their incidents names.
const maxNamed = 3

// addOtherNamespaces adds one line about the open incidents outside of the selected namespace.
func (v *view) addOtherNamespaces() {
	if v.Scope() == "" {
		return
	}
	open := v.Ops.Activity.CountOpen(v.Caller())
	delete(open, "")
	delete(open, v.Scope())
	if len(open) == 0 {
		return
	}
	ids := slices.SortedFunc(maps.Keys(open), func(a, b string) int { return cmp.Or(open[b]-open[a], strings.Compare(a, b)) })
	total, names := 0, make([]string, len(ids))
	for i, id := range ids {
		total += open[id]
		names[i] = v.NamespaceName(id)
	}
	if len(names) > maxNamed {
		names = append(names[:maxNamed], "…")
	}
	href := page.PathHome + "?all=1"
	if len(ids) == 1 {
		href = v.NamespaceItem(ids[0], "", page.PathHome).Href
	}
	v.m.Elsewhere = append(v.m.Elsewhere, components.Tab{Text: i18n.Fill(v.w.OpenIn, v.Count(total), strings.Join(names, ", ")), Href: href})
}
