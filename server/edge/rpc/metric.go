package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

// metricTimeout is the deadline for a client to report its state.
const metricTimeout = 3 * time.Second

// maxMetrics is the maximum size in bytes of a client's state report.
const maxMetrics = 4 << 20

// Values of MetricKey.Kind.
const (
	MetricCache    = "cacheData"    // the configuration in the client's memory
	MetricSnapshot = "snapshotData" // the client's local failover copy
)

// MetricKey selects a configuration and which of the client's copies to report.
type MetricKey struct {
	Kind string
	Key  config.Key
}

// ClientMetrics asks a client for its cached copies of configurations. It returns the client's metrics as an
// unmodified JSON object, or "{}" if there are none. Only Java SDKs support this request. It blocks until the
// client responds, for at most 3 s or until ctx ends. It returns a NotFound fault if the connection is
// unknown, and an Unavailable fault if the client doesn't respond.
func (s *Server) ClientMetrics(ctx context.Context, connection string, keys []MetricKey) (json.RawMessage, error) {
	c := s.Conn(connection)
	if c == nil {
		return nil, fault.New(fault.NotFound, "no client with connection %s", connection)
	}
	id := s.nextID()
	b := append(requestBody(id), `,"metricsKeys":[`...)
	for i, k := range keys {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, `{"type":`...)
		b = fastjson.AppendString(b, k.Kind)
		b = append(b, `,"key":`...)
		b = fastjson.AppendString(b, c.groupKeyForClient(k.Key))
		b = append(b, '}')
	}
	b = append(b, `],"module":"config"}`...)

	var metrics json.RawMessage
	var bad error
	answered := make(chan bool, 1)
	read := func(body []byte) { metrics, bad = readMetrics(body) }
	if !c.askWithBody(id, payload.Encode("ClientConfigMetricRequest", "", b), metricTimeout, read, func(ok bool) { answered <- ok }) {
		return nil, fault.New(fault.Unavailable, "client %s does not read its messages", connection)
	}
	select {
	case ok := <-answered:
		switch {
		case !ok:
			return nil, fault.New(fault.Unavailable, "client %s did not return its state", connection)
		case bad != nil:
			return nil, fault.Wrap(fault.Unavailable, bad, "invalid response from client %s", connection)
		}
		return metrics, nil
	case <-ctx.Done():
		return nil, fault.Wrap(fault.Unavailable, ctx.Err(), "client %s timed out", connection)
	}
}

// groupKeyForClient returns the group key in the form that the client uses: without the default namespace if
// the client didn't configure a namespace.
func (c *Conn) groupKeyForClient(k config.Key) string {
	if c.Client.Tenant == "" {
		return strings.TrimSuffix(groupKey(k), "+"+resource.DefaultNamespace)
	}
	return groupKey(k)
}

// readMetrics returns a copy of the metrics in a client's response.
func readMetrics(body []byte) (json.RawMessage, error) {
	out := json.RawMessage("{}")
	if len(body) > maxMetrics {
		return nil, errors.New("response too large")
	}
	err := fastjson.Fields(body, func(field string, v fastjson.Value) error {
		if field == "metrics" && !v.IsNull() {
			if err := v.Fields(func(string, fastjson.Value) error { return nil }); err != nil {
				return err
			}
			out = append(json.RawMessage(nil), v.Bytes()...)
		}
		return nil
	})
	return out, err
}

// groupKey returns a key in the format that SDKs use: dataId, group and namespace joined by '+'.
func groupKey(k config.Key) string {
	return groupKeyPart.Replace(k.DataID) + "+" + groupKeyPart.Replace(k.Group) + "+" + groupKeyPart.Replace(k.Namespace)
}

var groupKeyPart = strings.NewReplacer("+", "%2B", "%", "%25")
