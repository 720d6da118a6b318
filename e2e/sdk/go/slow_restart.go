package main

import (
	"bytes"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// slowRestart checks that a client keeps all its listeners if its first read after a graceful restart is slow.
//
// If the server makes the SDK reconnect twice, the listening round that began on the first new connection ends on
// the second. The SDK then takes the unchanged configurations for in sync, and doesn't listen to them there. A proxy
// forces this order.
func slowRestart() error {
	s, err := newLoggedServer("")
	if err != nil {
		return err
	}
	defer s.close()
	proxy, err := newEntrance(s)
	if err != nil {
		return err
	}
	defer proxy.close()
	c, err := connect(&server{host: "127.0.0.1", port: proxy.port, dir: s.dir}, "")
	if err != nil {
		return err
	}
	defer c.CloseClient()
	publish := func(id, content string) error {
		return s.publish(form("dataId", id, "group", group, "content", content))
	}
	all, err := listenToAll(s, c, []string{"changed", "unchanged"})
	if err != nil {
		return err
	}

	proxy.open(nil, nil)
	if err := s.restart(syscall.SIGTERM); err != nil {
		return err
	}
	if err := publish("changed", "meanwhile"); err != nil {
		return err
	}
	var setups atomic.Int64
	var first sync.Once
	reading := make(chan struct{})
	proxy.open(s, func(data []byte) {
		switch {
		case bytes.Contains(data, []byte("ConnectionSetupRequest")):
			setups.Add(1)
		case bytes.Contains(data, []byte("ServerCheckRequest")) && setups.Load() > 0:
			<-reading
		case bytes.Contains(data, []byte("ConfigQueryRequest")):
			first.Do(func() {
				close(reading)
				time.Sleep(time.Second) // not a wait: a slow network
			})
		}
	})
	if err := s.awaitChange(all[0], "changed", "meanwhile"); err != nil {
		return err
	}
	if err := publish("unchanged", "after"); err != nil {
		return err
	}
	return s.awaitChange(all[1], "unchanged", "after")
}
