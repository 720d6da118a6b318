package serviceview

import (
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
)

// Pearl returns the kind of the dot for a state. An instance whose state isn't known gets the ring of an offline one.
func Pearl(state ops.InstanceState) string {
	switch state {
	case ops.InstanceOnline, ops.InstanceDraining:
		return components.Healthy
	case ops.InstancePartlyOffline:
		return components.PartlyOffline
	case ops.InstanceFailing:
		return components.Failing
	}
	return components.Offline
}

// InstanceState returns the words for the state of an instance, and a note that explains it or "".
func InstanceState(r *page.Request, i *ops.AppInstance) (state components.State, note string) {
	w := views.StateTextsIn(r.Words)
	some := func(kind, text string, of ops.InstanceState) components.State {
		return components.State{Kind: kind, Text: i18n.Fill(text, r.Count(i.CountIn(of)), r.Count(len(i.Services)))}
	}
	switch {
	case i.State == ops.InstancePartlyOffline && i.CountIn(ops.InstanceOffline) > 0:
		return some("wait", w.SomeOffline, ops.InstanceOffline), ""
	case i.State == ops.InstancePartlyOffline:
		return some("wait", w.SomeDraining, ops.InstanceDraining), ""
	case i.State == ops.InstanceFailing && i.CountIn(ops.InstanceFailing) < len(i.Services):
		return some("bad", w.SomeFailing, ops.InstanceFailing), ""
	}
	return RegistrationState(r, i.Main())
}

// RegistrationState is like InstanceState for one service of an instance.
func RegistrationState(r *page.Request, x *ops.Registration) (state components.State, note string) {
	w, texts := &r.Words.Services, views.TextsIn(r.Words)
	note = texts.StillCalled
	if x.IsDraining() {
		note = drainText(r, x.Override)
	}
	switch x.State {
	case ops.InstanceOffline:
		return offlineState(r, x)
	case ops.InstanceFailing:
		if !x.Healthy {
			return components.State{Kind: "bad", Text: w.Unhealthy}, ""
		}
		return components.State{Kind: "bad", Text: texts.FailingCheck}, note
	case ops.InstanceNoContact:
		return components.State{Kind: "wait", Text: i18n.Fill(texts.NoContact, r.Words.Time.For(x.NoContact))}, note
	case ops.InstanceUnknown:
		return components.State{Kind: "wait", Text: r.Words.Clients.Unknown}, texts.NoResult
	case ops.InstanceDraining:
		return components.State{Kind: "wait", Text: note}, ""
	}
	return components.State{Kind: "good", Text: w.Online}, ""
}

func offlineState(r *page.Request, x *ops.Registration) (state components.State, note string) {
	w, o := &r.Words.Services, x.Override
	by := func(text string) components.State {
		return components.State{Kind: "off", Text: i18n.Fill(text, r.Subject(o.User, o.IP), Minute(r, o.AtMs))}
	}
	if x.Gone {
		note = views.StateTextsIn(r.Words).NotRegistered
	}
	switch {
	case x.IsDrained():
		return by(w.DrainedBy), note
	case o != nil && o.Enabled != nil && !*o.Enabled:
		return by(w.OfflineBy), note
	case !x.Gone:
		note = w.OfflineItself
	}
	return components.State{Kind: "off", Text: w.Offline}, note
}

// drainText says when a draining instance goes offline.
func drainText(r *page.Request, o *naming.Override) string {
	left := time.Duration(o.Drain.OfflineMs-r.Ops.Services.DrainTime(o)) * time.Millisecond
	return i18n.Fill(r.Words.Services.DrainingUntil, r.Words.Time.For(max(left, time.Second)))
}

// Minute returns a time of day without its seconds, after the date if that isn't today.
func Minute(r *page.Request, ms int64) string {
	clock := r.Moment(ms).Clock
	return clock[:max(len(clock)-len(":00"), 0)]
}

// Counts returns the sentences that say how many instances are in which state, such as "5 instances online, 1 offline."
func Counts(r *page.Request, n *ops.InstanceCounts) (parts []components.State) {
	w, texts := views.TextsIn(r.Words), views.StateTextsIn(r.Words)
	add := func(applies bool, kind, text string, numbers ...int) {
		if !applies {
			return
		}
		values := make([]any, len(numbers))
		for at, number := range numbers {
			values[at] = r.Count(number)
		}
		parts = append(parts, components.State{Kind: kind, Text: i18n.Fill(text, values...)})
	}
	online := n.Online()
	add(n.Failing() > 0, "bad", w.FailingOf, n.Failing(), n.Instances)
	add(n.Absent > 0, "wait", texts.WithoutContact, n.Absent)
	add(online > 0 && n.Offline == 0, "", w.Online, online)
	add(online > 0 && n.Offline > 0, "", w.OnlineAndOffline, online, n.Offline)
	add(online == 0 && n.Offline > 0, "", w.OnlyOffline, n.Offline)
	add(n.Draining > 0, "wait", texts.AreDraining, n.Draining)
	add(n.PartlyOffline > 0, "wait", texts.ArePartlyOffline, n.PartlyOffline)
	add(n.Unclear > 0, "wait", i18n.Fill(w.Sentence, w.Unclear), n.Unclear)
	return parts
}
