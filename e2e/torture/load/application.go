package load

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// Application is a test client that talks to one node. Unlike the other clients, it doesn't record its operations for
// later checks, so the caller must check the results. Its methods return "" for a configuration that doesn't exist.
type Application struct {
	api  *api
	grpc string
}

// NewApplication returns a client of a node in a cluster.
func NewApplication(l *lab.Lab, node int) *Application {
	a := newAPI(l.URL(node), true)
	a.client.Transport = &http.Transport{DisableKeepAlives: true}
	return &Application{api: a, grpc: l.GRPC(node)}
}

// Publish writes a configuration, and returns nil if the cluster has committed the content. The write is a
// compare-and-swap, so an attempt that timed out and arrives late can't overwrite newer content.
func (a *Application) Publish(ctx context.Context, key, content string) error {
	current, err := a.readStrong(ctx, key)
	if err != nil || current.Value == content {
		return err
	}
	o := &history.Op{Kind: history.CAS, Key: key, Value: content, Expect: current.Revision}
	if current.Revision == 0 {
		o.Kind = history.Create
	}
	a.api.write(ctx, o)
	if o.Outcome != history.OK {
		return fmt.Errorf("publish %s: %s", key, o.Text)
	}
	return nil
}

// Committed returns the latest committed content of a configuration, using a read that a quorum of the nodes confirms.
func (a *Application) Committed(ctx context.Context, key string) (string, error) {
	o, err := a.readStrong(ctx, key)
	return o.Value, err
}

func (a *Application) readStrong(ctx context.Context, key string) (*history.Op, error) {
	o := &history.Op{Kind: history.Strong, Key: key}
	a.api.read(ctx, o)
	if o.Outcome != history.OK {
		return o, fmt.Errorf("read %s: %s", key, o.Text)
	}
	return o, nil
}

// Get reads a content over HTTP, as a 1.x SDK does.
func (a *Application) Get(ctx context.Context, key string) (string, error) {
	return a.api.get(ctx, key)
}

func (a *api) get(ctx context.Context, key string) (string, error) {
	r := a.do(ctx, http.MethodGet, "/nacos/v1/cs/configs", keyQuery(key), nil, "")
	switch {
	case r.err != nil || r.status == http.StatusNotFound:
		return "", r.err
	case r.status != http.StatusOK:
		return "", fmt.Errorf("read %s: %d %s", key, r.status, r.body)
	}
	return string(r.body), nil
}

// Query reads a content over a new gRPC connection, as a 2.x SDK does when it starts.
func (a *Application) Query(ctx context.Context, key string) (string, error) {
	conn, err := a.dial(ctx, rpctest.Options{})
	if err != nil {
		return "", err
	}
	defer conn.Close()
	return query(ctx, conn, key)
}

func (a *Application) dial(ctx context.Context, o rpctest.Options) (*rpctest.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return rpctest.Dial(ctx, a.grpc, o)
}

// Poll watches configurations with HTTP long polls until a request fails. `contents` maps each key to watch to its last
// known content. Poll passes each change to `receive`, which must store the new content in `contents`.
func (a *Application) Poll(ctx context.Context, contents map[string]string, receive func(key, content string)) error {
	for {
		changed, err := a.api.poll(ctx, slices.Sorted(maps.Keys(contents)), contents)
		if err != nil {
			return err
		}
		for _, key := range changed {
			content, err := a.Get(ctx, key)
			if err != nil {
				return err
			}
			receive(key, content)
		}
	}
}

// Listen is like Poll, but listens over gRPC.
func (a *Application) Listen(ctx context.Context, contents map[string]string, receive func(key, content string)) error {
	pending := &notified{keys: map[string]bool{}, wake: make(chan struct{}, 1)}
	conn, err := a.dial(ctx, rpctest.Options{DisconnectOnReset: true, Push: pending.onPush})
	if err != nil {
		return err
	}
	defer conn.Close()
	for keys := slices.Sorted(maps.Keys(contents)); ; keys = pending.take() {
		if err := listen(ctx, conn, sdkTimeout, contents, keys, receive); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-conn.Ended():
			return errors.New("the stream ended")
		case <-pending.wake:
		}
	}
}

// PositionOf returns the position of a configuration's first change after another position.
func (a *Application) PositionOf(ctx context.Context, key, after string) (string, error) {
	m, err := firstMessage(ctx, a.api.base, after, func(m message) bool { return m.File == fileName(Group, key) })
	return m.position, err
}

// NextEvent resumes the feed at a position, and returns the name of the first event.
func (a *Application) NextEvent(ctx context.Context, after string) (string, error) {
	m, err := firstMessage(ctx, a.api.base, after, func(m message) bool { return m.Kind != "" })
	return m.Kind, err
}
