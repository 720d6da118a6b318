package ops

import (
	"cmp"
	"iter"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// maxOwnFiles limits the configurations that are read for one application.
const maxOwnFiles = 2000

// filesOf returns the configurations in a namespace ("" for all) that the caller may view, and that name an application by
// their attribute or data ID.
func (o Configs) filesOf(c Caller, namespace, app string) iter.Seq[config.Key] {
	return func(yield func(config.Key) bool) {
		keep := c.configs(auth.View, namespace)
		for k := range o.d.Search.FilesOf(app) {
			isWanted := k.Namespace == cmp.Or(namespace, k.Namespace) && (keep == nil || keep(k))
			if isWanted && !yield(k) {
				return
			}
		}
	}
}

// OfApp returns up to 2,000 configurations of an application in a namespace ("" for all) that the caller may view. A
// configuration matches by its application attribute or by its data ID, such as orders-prod.yml for the application
// orders.
func (o Configs) OfApp(c Caller, namespace, app string) (keys []config.Key) {
	for k := range o.filesOf(c, namespace, app) {
		if len(keys) == maxOwnFiles {
			break
		}
		keys = append(keys, k)
	}
	return keys
}

// AppOf returns the application that a configuration belongs to, "" if the caller may not view it. isKnown is false if
// only the data ID suggests that there is such an application.
func (o Configs) AppOf(c Caller, k config.Key) (app string, isKnown bool) {
	if !c.views(k) {
		return "", false
	}
	app, isKnown = search.AppOf(k, o.d.Configs.Item(k))
	if app != "" && !isKnown {
		seen, _ := c.seenApp(o.d.Timeline.Subject(naming.Key{Namespace: k.Namespace, Name: app}))
		isKnown = len(seen.Configs)+len(seen.Services) > 0
	}
	return app, isKnown
}

// Apps returns the applications that the configurations of a namespace ("" for all) have as an attribute, as far as the
// caller may view these.
func (o Configs) Apps(c Caller, namespace string) map[string]bool {
	return o.d.Search.Apps(namespace, c.configs(auth.View, namespace))
}

// ChangedMs returns when a configuration was last changed, 0 if it doesn't exist or the caller may not view it.
func (o Configs) ChangedMs(c Caller, k config.Key) int64 {
	if !c.views(k) {
		return 0
	}
	return o.d.Configs.Item(k).ChangedMs()
}

// LastChanged returns the configuration that names an application and was changed last, with that time. It is 0 for none.
func (o Configs) LastChanged(c Caller, namespace, app string) (last config.Key, atMs int64) {
	for _, k := range o.OfApp(c, namespace, app) {
		if ms := o.d.Configs.Item(k).ChangedMs(); ms > atMs {
			last, atMs = k, ms
		}
	}
	return last, atMs
}

// LastUsedBy returns the configurations, in all namespaces, that an application's clients were subscribed to when the
// timeline last recorded these clients. It omits configurations that the caller may not view.
func (o Configs) LastUsedBy(c Caller, app string) (keys []config.Key) {
	for _, s := range o.d.Timeline.Subjects() {
		if !s.IsApp() || s.Key.Name != app {
			continue
		}
		for _, u := range s.Uses {
			if u.UntilMs == 0 && c.views(u.Key) {
				keys = append(keys, u.Key)
			}
		}
	}
	return keys
}

// Among returns the stages that the names of `files` imply within `namespace`, such as dev and prod for app-dev.yml and
// app-prod.yml. It ignores files that the caller may not view.
func (o Stages) Among(c Caller, namespace string, files []config.Key) []StageInfo {
	files = withoutAny(files, func(k config.Key) bool { return k.Namespace != namespace || !c.views(k) })
	var named []stages.Named
	for _, word := range stages.Within(files) {
		named = append(named, o.named(stages.Stage{Namespace: namespace, Word: word}))
	}
	return o.chains(named, stages.Order(named))
}
