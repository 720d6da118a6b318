package scenario

import (
	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// store reads and writes configurations over HTTP or gRPC.
type store interface {
	publish(worker int, id, content string) error
	get(worker int, id string) (string, error)
	remove(worker int, id string) error
	close()
}

// httpStore uses the HTTP API.
type httpStore struct {
	client           *openapi.Client
	writing, reading openapi.Version
}

// newHTTPStore selects the API versions. `reading` restricts the versions used for reads.
func newHTTPStore(e *Env, reading ...openapi.Version) (store, error) {
	write, err := e.http.PublishVersion()
	if err != nil {
		return nil, err
	}
	read, err := e.http.GetVersion(reading...)
	if err != nil {
		return nil, err
	}
	return &httpStore{client: e.http, writing: write, reading: read}, nil
}

func (s *httpStore) publish(_ int, id, content string) error {
	return s.client.Publish(s.writing, id, content)
}
func (s *httpStore) get(_ int, id string) (string, error) { return s.client.Get(s.reading, id) }
func (s *httpStore) remove(_ int, id string) error        { return s.client.Remove(s.writing, id) }
func (s *httpStore) close()                               {}

// grpcStore uses gRPC connections, which the workers share.
type grpcStore struct{ conns []*wire.Conn }

func newGRPCStore(e *Env) (store, error) {
	conns, err := e.dialGRPC(e.opts.Connections, "config", nil)
	if err != nil {
		return nil, err
	}
	return &grpcStore{conns: conns}, nil
}

func (s *grpcStore) publish(worker int, id, content string) error {
	return s.conn(worker).Publish(id, content)
}

func (s *grpcStore) get(worker int, id string) (string, error) { return s.conn(worker).Query(id) }

func (s *grpcStore) remove(worker int, id string) error { return s.conn(worker).Remove(id) }

func (s *grpcStore) close() { closeAll(s.conns) }

func (s *grpcStore) conn(worker int) *wire.Conn { return s.conns[worker%len(s.conns)] }
