package rpc

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

// newServiceFuzzyHandler returns the fuzzy watch handling for services.
func newServiceFuzzyHandler(s *Server) *fuzzyHandler[naming.Key] {
	return &fuzzyHandler[naming.Key]{
		request:    "NamingFuzzyWatchRequest",
		kind:       auth.Services,
		watched:    reply{b: payload.Encode("NamingFuzzyWatchResponse", "", []byte(okBody))},
		strict:     true,
		patternsOf: func(c *Conn) *patterns[naming.Key] { return &c.services },
		watch:      s.cfg.Ops.Services.Watch,
		parse:      parseServiceKey, encode: encodeServiceWatch,
	}
}

var serviceChanges = changeFields[naming.Key]{keyField: "serviceKey", added: "ADD_SERVICE", removed: "DELETE_SERVICE", appendKey: func(b []byte, k naming.Key) []byte {
	return fastjson.AppendString(b, k.Namespace+resource.GroupSeparator+k.Grouped())
}}

func encodeServiceWatch(id uint64, pattern string, m fuzzy.Message[naming.Key]) []byte {
	b := requestBody(id)
	if m.Sync == "" {
		b = serviceChanges.change(append(b, `,"syncType":"FUZZY_WATCH_RESOURCE_CHANGED",`...), m.Changes[0], "changedType")
		return payload.Encode("NamingFuzzyWatchChangeNotifyRequest", "", append(b, `,"module":"naming"}`...))
	}
	if m.Sync == fuzzy.SyncFinish { // unlike for configurations, Nacos counts the final message as a batch
		m.Batch, m.Batches = 1, 1
	}
	b = appendBatch(serviceChanges.contexts(b, m.Changes), m.Sync, pattern, m.Batch, m.Batches)
	return payload.Encode("NamingFuzzyWatchSyncRequest", "", append(b, `,"module":"naming"}`...))
}

// parseServiceKey parses namespace@@group@@service.
func parseServiceKey(text string) (naming.Key, bool) {
	parts := strings.Split(text, resource.GroupSeparator)
	if len(parts) != 3 {
		return naming.Key{}, false
	}
	n := serviceName{namespace: parts[0], group: parts[1], service: parts[2]}
	return n.key(), true
}
