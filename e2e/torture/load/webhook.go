package load

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// addWebhook serves a handler until End is called, and saves it as a notification target with these fields.
func (w *World) addWebhook(name, fields string, handler http.HandlerFunc) error {
	listener, err := net.Listen("tcp", w.lab.Harness()+":0")
	if err != nil {
		return err
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: patience}
	w.watching.Go(func() { _ = server.Serve(listener) }) // ends with Shutdown
	w.watching.Go(func() {
		<-w.life.Done()
		_ = server.Shutdown(context.Background())
	})
	target := fmt.Sprintf(`{"kind":"webhook","url":"http://%s/",%s}`, listener.Addr(), fields)
	c := w.client()
	var r answer
	for range 20 { // refused until the nodes know each other's versions
		if r = c.api(c.nodes()[0]).do(w.life, http.MethodPut, "/nacre/v1/notifications/"+name, nil, nil, target); r.status == http.StatusOK {
			return nil
		}
		pause(w.life, 250*time.Millisecond)
	}
	return errors.Join(fmt.Errorf("create notification target: %d %s", r.status, r.body), r.err)
}

// changeReceiver is the progress of the webhook that receives the changes.
type changeReceiver struct {
	items atomic.Uint64
	ended atomic.Bool
}

// ReceiveChanges subscribes a webhook to the changes of configurations, and records them until End is called.
func (w *World) ReceiveChanges() error {
	const selection = `"events":["config.changed"],"namespaces":["public"]`
	if err := w.Insist(func() error { return w.addWebhook("changes", selection, w.receiveChanges) }); err != nil {
		return err
	}
	return w.Insist(func() error {
		c := w.client()
		list, err := c.api(c.randomNode()).listFiles(w.life)
		if err == nil {
			w.rec.Record(history.Entry{Hooked: &history.Hooked{Change: history.Change{Kind: history.Joined, Revision: list.revision}, At: w.rec.Now()}})
		}
		return err
	})
}

// eventNames maps the actions of a webhook's items to the names of the feed's events.
var eventNames = map[string]string{
	"published": "config.published", "deleted": "config.removed",
	"canaryStarted": "gray.started", "canaryChanged": "gray.changed", "canaryEnded": "gray.ended",
}

func (w *World) receiveChanges(answer http.ResponseWriter, r *http.Request) {
	var m struct {
		Data struct {
			Items []struct {
				Action, Group, DataID, Canary, Position string
				Revision                                uint64
			}
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
		answer.WriteHeader(http.StatusServiceUnavailable) // a fault has cut the request off
		return
	}
	for _, item := range m.Data.Items {
		change := history.Change{Revision: item.Revision, Kind: eventNames[item.Action], File: fileName(item.Group, item.DataID), Gray: item.Canary}
		w.rec.Record(history.Entry{Hooked: &history.Hooked{Change: change, Position: item.Position, At: w.rec.Now()}})
		w.receiver.items.Add(1)
		if strings.HasPrefix(change.File, fileName(Group, history.EndPrefix)) {
			w.receiver.ended.Store(true)
		}
	}
}
