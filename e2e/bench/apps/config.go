package apps

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// Config is a configuration, with the content that applications must end up with.
type Config struct {
	ID   string
	want atomic.Pointer[version]
}

type version struct {
	content, md5 string
	previous     *version // which applications may still get; nil for the first
	since        time.Time
	delivered    atomic.Int64 // ns from `since` until the latest listener had the content
}

// Expect sets the content. Call it just before the publish.
func (c *Config) Expect(content string) {
	c.want.Store(&version{content: content, md5: payload.MD5(content), previous: c.want.Load(), since: time.Now()})
}

// DeliveryTime returns the time from Expect until the latest listener had the content.
func (c *Config) DeliveryTime() time.Duration { return time.Duration(c.want.Load().delivered.Load()) }

// listen listens as the SDK does: it reports the MD5s of all configurations that may have changed, reads those that have,
// and reports them again. At its start, it reads before it listens.
func (a *App) listen(conn *wire.Conn, first bool) error {
	if first { // before any call can fail, because a retry isn't the first
		for _, c := range a.Configs {
			a.configChanged(c.ID)
		}
	}
	for i, c := range a.Configs {
		if a.md5s[i] == "" { // only this goroutine writes them
			if err := a.read(conn, c.ID); err != nil {
				return err
			}
		}
	}
	for ids, md5s := a.takeStale(); ids != nil; ids, md5s = a.takeStale() {
		if err := a.refresh(conn, ids, md5s); err != nil {
			for _, id := range ids {
				a.configChanged(id)
			}
			return err
		}
	}
	return nil
}

func (a *App) takeStale() (ids, md5s []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for i, c := range a.Configs {
		if a.stale[i] {
			ids, md5s = append(ids, c.ID), append(md5s, a.md5s[i])
		}
	}
	clear(a.stale)
	return ids, md5s
}

func (a *App) refresh(conn *wire.Conn, ids, md5s []string) error {
	changed, err := conn.Listen(ids, md5s)
	if err != nil {
		return err
	}
	for _, c := range changed {
		if err := a.read(conn, c.DataID); err != nil {
			return err
		}
		a.configChanged(c.DataID)
	}
	return nil
}

func (a *App) read(conn *wire.Conn, id string) error {
	content, err := conn.Query(id)
	if err != nil {
		return err
	}
	i := a.indexOf(id)
	v := a.Configs[i].want.Load()
	if v.previous != nil && content == v.previous.content {
		v = v.previous
	}
	if err := payload.Same(id, content, v.content); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.md5s[i] != "" && a.md5s[i] != v.md5 {
		v.delivered.Store(int64(time.Since(v.since)))
	}
	a.md5s[i] = v.md5
	return nil
}

func (a *App) indexOf(id string) int {
	return slices.IndexFunc(a.Configs, func(c *Config) bool { return c.ID == id })
}

func (a *App) configChanged(id string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := a.indexOf(id); i >= 0 {
		a.stale[i] = true
	}
}
