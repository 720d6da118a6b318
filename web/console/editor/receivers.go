package editor

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const pathReceivers = page.PathEdit + "/receivers"

// receivers returns the status bar's text about who will receive the change. It has its own request, so that a slow node
// doesn't delay the editor.
func (v *view) receivers() error {
	w := edit.TextsIn(v.Words)
	instances, clients := v.countReceivers(v.checkedKey(), v.Ctx.Query("gray"))
	var counts []string
	if instances > 0 {
		counts = append(counts, i18n.Fill(w.Instances, v.Count(instances)))
	}
	if clients > 0 {
		counts = append(counts, i18n.Fill(w.Clients, v.Count(clients)))
	}
	text := w.WillReceive
	switch {
	case len(counts) > 0:
	case v.mayHaveUnknownClients(v.checkedKey()):
		text = w.UnknownClients
	default:
		text = w.NoClients
	}
	return v.JSON(fiber.StatusOK, fiber.Map{"count": strings.Join(counts, w.And), "text": text})
}

// countReceivers counts the listeners of a configuration or canary. Those that have registered no instance are clients.
func (v *view) countReceivers(k config.Key, gray string) (instances, clients int) {
	ctx := v.Ctx.UserContext()
	listeners := make(map[string]bool)
	for _, l := range v.Ops.Clients.Affected(ctx, v.Caller(), k) {
		if gray == "" || l.Gray == gray {
			listeners[l.Client.ID] = true
		}
	}
	if len(listeners) == 0 {
		return 0, 0
	}
	processes, _ := v.Ops.Clients.Processes(ctx, v.Caller(), k.Namespace) // a missing node has no listeners either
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
	return instances, len(listeners)
}
