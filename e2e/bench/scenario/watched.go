package scenario

import (
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// watchedConfig is the configuration that all listeners of a scenario share.
type watchedConfig struct {
	env     *Env
	store   store
	id      string
	version int
	text    atomic.Pointer[string]
}

// publishWatched publishes the first content and waits until reads return it. The caller must call remove.
func (e *Env) publishWatched(s store) (*watchedConfig, error) {
	w := &watchedConfig{env: e, store: s, id: e.name("watched", 0)}
	text := w.nextContent()
	if err := s.publish(0, w.id, text); err != nil {
		return nil, err
	}
	return w, e.eventually(func() error {
		got, err := s.get(0, w.id)
		if err != nil {
			return err
		}
		return payload.Same(w.id, got, text)
	})
}

func (w *watchedConfig) remove() {
	w.env.cleanup(1, func(int) error { return w.store.remove(0, w.id) })
}

// content returns the latest content, which may not be published yet. It is safe for concurrent use.
func (w *watchedConfig) content() string { return *w.text.Load() }

// nextContent generates a new content without publishing it.
func (w *watchedConfig) nextContent() string {
	text := payload.Of(w.id, w.version, w.env.opts.Size)
	w.version++
	w.text.Store(&text)
	return text
}

// listen makes the connections listen with the MD5 of the latest content.
func (w *watchedConfig) listen(conns []*wire.Conn) error {
	return w.env.listenAll(conns, []string{w.id}, []string{payload.MD5(w.content())})
}

// change publishes a new content as one round of fan.
func (w *watchedConfig) change(res *report.Result, fan *fanout) error {
	text := w.nextContent()
	return fan.round(res, func() error { return w.store.publish(0, w.id, text) })
}

// listenAndChange makes the connections listen, lets the server settle, and calls change.
func (w *watchedConfig) listenAndChange(res *report.Result, fan *fanout, conns []*wire.Conn) error {
	if err := w.listen(conns); err != nil {
		return err
	}
	time.Sleep(w.env.opts.Settle)
	return w.change(res, fan)
}
