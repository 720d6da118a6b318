package editor

import (
	"cmp"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
)

const pathReceivers = page.PathEdit + "/receivers"

// receivers returns the status bar's text about who will receive the change. It has its own request, so that a slow node
// doesn't delay the editor.
func (v *view) receivers() error {
	w := edit.TextsIn(v.Words)
	instances, clients, missing := v.countReceivers(v.checkedKey(), v.Ctx.Query("gray"))
	var counts []string
	if instances > 0 {
		counts = append(counts, i18n.Fill(w.Instances, v.ClientCount(instances, missing)))
	}
	if clients > 0 {
		counts = append(counts, i18n.Fill(w.Clients, v.ClientCount(clients, missing)))
	}
	text := w.WillReceive
	switch {
	case len(counts) > 0:
	case len(missing) > 0, !v.seesClients(v.checkedKey()):
		text = v.Words.Clients.ClientsUnknown
	default:
		text = v.withoutSubscribers(v.checkedKey())
	}
	if len(missing) > 0 {
		text = i18n.Fill(w.NoResponse, text, clusterquery.NamesOf(missing))
	}
	return v.JSON(fiber.StatusOK, fiber.Map{"count": strings.Join(counts, w.And), "text": text})
}

// withoutSubscribers says who gets a change of a configuration that no client subscribes to.
func (v *view) withoutSubscribers(k config.Key) string {
	readers := configview.ReadersOf(v.Request, k)[k]
	if list := readers.Unsubscribed(); len(list) > 0 {
		return configview.GetsLater(v.Request, list)
	}
	return cmp.Or(configview.InPlaceOfNoClients(v.Request, readers), edit.TextsIn(v.Words).NoClients)
}

// countReceivers counts the listeners of a configuration or canary. Those that have registered no instance are clients.
func (v *view) countReceivers(k config.Key, gray string) (instances, clients int, missing []clusterquery.MissingNode) {
	ctx := v.Ctx.UserContext()
	listeners := make(map[string]bool)
	affected, missing := v.Ops.Clients.Affected(ctx, v.Caller(), k)
	for _, l := range affected {
		if gray == "" || l.Gray == gray {
			listeners[l.Client.ID] = true
		}
	}
	if len(listeners) == 0 {
		return 0, 0, missing
	}
	processes, silent := v.Ops.Clients.Processes(ctx, v.Caller(), k.Namespace)
	for _, p := range processes {
		if !p.HasInstance() {
			continue
		}
		before := len(listeners)
		for _, connection := range p.Connections {
			delete(listeners, connection.ID)
		}
		if len(listeners) < before {
			instances++
		}
	}
	return instances, len(listeners), clusterquery.JoinMissing(missing, silent)
}
