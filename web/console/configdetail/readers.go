package configdetail

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
)

// maxReaderRows is the number of readers that the tab Clients lists.
const maxReaderRows = 50

// addReaders makes the head say who reads the configuration without subscribing. This replaces what the outcome says about them.
func (v *view) addReaders(h *views.Head, item *ops.Item) {
	v.readers = configview.ReadersOf(v.Request, v.key)[v.key]
	if item == nil {
		return
	}
	s := v.status()
	var watch ops.Watch
	isUsed := slices.ContainsFunc(v.readers.List, func(x ops.Reader) bool { return x.Runs && !x.Subscribes })
	if len(s.Missing) == 0 && !isUsed && (s.Listeners == 0 || len(v.readers.Unsubscribed()) > 0) {
		watch = v.Ops.Clients.WatchOf(v.Ctx.UserContext(), v.Caller(), v.key)
	}
	h.Readers = strings.Join(configview.ReadSentences(v.Request, v.readers, watch, s.Listeners > 0), " ")
	if len(h.Outcomes) == 0 {
		return
	}
	mayBeRead := v.mayBeRead() || len(watch.MustRestart) > 0
	hasOnlyReaders := mayBeRead && s.Listeners+s.loss.Total()+len(s.Missing) == 0
	here, restart := page.ConfigURL(v.key, page.TabClients), configview.RestartLabel(v.Request, v.readers.List...)
	h.Outcomes[0].Parts = slices.DeleteFunc(h.Outcomes[0].Parts, func(p outcome.Part) bool {
		return p.Href == here && (hasOnlyReaders || p.Text == restart)
	})
}

// mayBeRead reports whether the configuration has recent readers that don't subscribe, or may have some.
func (v *view) mayBeRead() bool { return len(v.readers.Unsubscribed()) > 0 || v.readers.IsPartial }

// readerRows lists the readers that don't subscribe.
func (v *view) readerRows() (m clients.Gone) {
	list := slices.DeleteFunc(slices.Clone(v.readers.List), func(x ops.Reader) bool { return x.Subscribes })
	for _, x := range list[:min(len(list), maxReaderRows)] {
		row := clients.GoneRow{Link: clients.Link{Name: configview.ReaderName(v.Request, x)}, Reason: configview.DescribeRead(v.Request, x)}
		if x.App != "" {
			row.Href = page.ApplicationIn(v.key.Namespace, x.App)
		}
		if label := configview.RestartLabel(v.Request, x); label != "" {
			row.Reason += " · " + label
		}
		m.Rows = append(m.Rows, row)
	}
	m.Count = v.Count(len(list))
	if more := len(list) - maxReaderRows; more > 0 {
		m.More = i18n.Fill(v.Words.Parts.MoreKeys, v.Count(more))
	}
	return m
}
