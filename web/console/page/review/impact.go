package review

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	outcomes "github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/configview"
)

const (
	// maxApps is the number of applications that a review names.
	maxApps = 12
	// maxSurveyed is the number of files whose clients a review lists. Each costs a request to all nodes.
	maxSurveyed = 20
)

// answer returns the sentence at the top of a review that says how much will change. Normally, the sentence gives the
// number of files. It gives the number of keys if exactly one file will change, and nothing but keys changes in that
// file.
func (r *Review) answer(files []File) string {
	w, words := publish.TextsIn(r.Words), environments.TextsIn(r.Words)
	files = slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.Plan.State == ops.Same })
	total := len(files) + r.Unlisted
	if total == 0 {
		return w.NoChange
	}
	what := i18n.Fill(words.Files, r.Count(total))
	isOptional := func(f File) bool { return f.Token != "" && (total > 1 || !f.Checked) }
	stays := func(f File) bool { return !f.Change.Remove || f.Change.Gray != nil }
	exists := func(f File) bool { return f.Plan.State != ops.Created }
	switch {
	case r.Unlisted == 0 && slices.ContainsFunc(files, isOptional) && !slices.ContainsFunc(files, exists):
		return i18n.Fill(w.MayCreate, what)
	case r.Unlisted > 0, slices.ContainsFunc(files, isOptional):
		return i18n.Fill(w.MayChange, what)
	case !slices.ContainsFunc(files, stays):
		return i18n.Fill(w.WillDelete, what)
	case total == 1 && files[0].ChangesOnlyKeys():
		what = i18n.Fill(words.Keys, r.Count(len(files[0].Keys.Rows)))
	}
	return i18n.Fill(w.WillChange, what)
}

// CountClients gives each file the number of its clients.
func (r *Review) CountClients() {
	for i, count := range r.Ops.Clients.SyncCountsWithLost(r.Ctx.UserContext(), r.Caller(), keysOfFiles(r.Files)) {
		r.missing = clusterquery.JoinMissing(r.missing, count.Missing)
		if count.Listeners > 0 {
			r.Files[i].Clients = i18n.Fill(publish.TextsIn(r.Words).Clients, r.ClientCount(count.Listeners, count.Missing))
		}
	}
}

// Impact summarizes the clients of some files, after CountClients. The change of a canary affects only the clients that
// receive it.
func (r *Review) Impact(files []File) publish.Impact {
	w, short := publish.TextsIn(r.Words), publish.DecisionTextsIn(r.Words)
	m := publish.Impact{Receivers: short.AllClients, Absent: r.AbsentNodes(r.missing)}
	if len(files) == 0 {
		return m
	}
	isCanary := files[0].Change.Gray != nil
	isOptional := len(files) > 1 && files[0].Token != ""
	text, none := w.ImpactClients, w.ImpactNone
	if isCanary {
		text, none, m.Receivers = w.CanaryReceivers, w.CanaryNoReceivers, short.OfCanary
	}
	noClients := short.NoClients
	if readers := r.readersOf(files); !isCanary && (len(readers.List) > 0 || readers.MayLackSome()) {
		words := outcomes.ReaderTextsIn(r.Words)
		none, noClients = "", words.NoSubscribers
		switch {
		case len(readers.List) > 0:
			m.Readers = configview.GetsLater(r.Request, readers.List) + words.FullStop
		case readers.IsPartial:
			m.Readers = words.TooManyReads
		default:
			none = words.NoSubscribers + words.FullStop
		}
	}
	files = slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.Clients == "" })
	if len(files) > maxSurveyed || r.Unlisted > 0 {
		if len(files) > 0 || len(r.missing) == 0 {
			m.Text = i18n.Fill(w.ImpactFiles, r.ClientCount(len(files), r.missing))
		}
		return m
	}
	clients := make(map[string]bool)
	onCanary := make(map[string]bool)
	apps := make(map[string]int)
	applications := clientview.Applications{Files: keysOfFiles(files)}
	for i := range files {
		ch := &files[i].Change
		bypassed := r.manualCanaries(ch)
		listeners, missing := r.Ops.Clients.Affected(r.Ctx.UserContext(), r.Caller(), ch.Key)
		r.missing = clusterquery.JoinMissing(r.missing, missing)
		for _, l := range listeners {
			id := l.Client.ID
			if bypassed[l.Gray] {
				onCanary[id] = true
			}
			if clients[id] || ch.Gray != nil && l.Gray != ch.Gray.Name {
				continue
			}
			clients[id] = true
			apps[cmp.Or(applications.Of(r.Request, &l.Client), w.NoApp)]++
		}
	}
	m.Absent = r.AbsentNodes(r.missing)
	if len(clients) == 0 {
		if len(r.missing) == 0 {
			m.Text, m.Receivers = none, noClients
		}
		return m
	}
	count := r.ClientCount(len(clients), r.missing)
	m.Text = i18n.Fill(w.ImpactApps, i18n.Fill(text, count), r.topNames(apps))
	if !isCanary {
		m.Count, m.Apps = i18n.Fill(w.Clients, count), r.topNames(apps)
	}
	if len(onCanary) > 0 && !r.Reverts { // a rollback may stop the canaries; its disturbances say which
		m.Canaries = i18n.Fill(w.ImpactCanaries, r.Count(len(onCanary)))
	}
	switch {
	case len(r.missing) > 0: // the number would be too low
	case isCanary:
		m.Receivers = i18n.Fill(short.CanaryClients, count)
	case isOptional, len(onCanary) > 0:
		m.Receivers = i18n.Fill(short.UpTo, count)
	case len(clients) == 1:
		m.Receivers = m.Count
	default:
		m.Receivers = i18n.Fill(short.All, count)
	}
	return m
}

// readersOf returns the applications that read some of the files without subscribing.
func (r *Review) readersOf(files []File) ops.Readers {
	return ops.JoinReaders(slices.Collect(maps.Values(configview.ReadersOf(r.Request, keysOfFiles(files)...))))
}

func keysOfFiles(files []File) []config.Key {
	keys := make([]config.Key, len(files))
	for i := range files {
		keys[i] = files[i].Change.Key
	}
	return keys
}

// manualCanaries returns the names of the canaries that outlast a change. Rollouts get it by a merge.
func (r *Review) manualCanaries(ch *ops.Change) map[string]bool {
	names := make(map[string]bool)
	if it := r.Item(ch.Key); it != nil && ch.Gray == nil && !ch.Remove {
		for _, g := range it.Grays {
			names[g.Name] = !r.Ops.Rollouts.IsGuarded(g)
		}
	}
	return names
}

// topNames lists the applications with the most clients. If there are several applications, each name is followed by its
// number of clients.
func (r *Review) topNames(of map[string]int) string {
	names := slices.SortedFunc(maps.Keys(of), func(a, b string) int {
		return cmp.Or(cmp.Compare(of[b], of[a]), cmp.Compare(a, b))
	})
	if len(names) == 1 {
		return names[0]
	}
	var list []string
	for _, name := range names[:min(len(names), maxApps)] {
		list = append(list, name+" "+r.Count(of[name]))
	}
	if more := len(names) - maxApps; more > 0 {
		list = append(list, i18n.Fill(r.Words.Parts.MoreKeys, r.Count(more)))
	}
	return strings.Join(list, ", ")
}
