package rpc

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

// newConfigFuzzyHandler returns the fuzzy watch handling for configurations.
func newConfigFuzzyHandler(s *Server) *fuzzyHandler[config.Key] {
	return &fuzzyHandler[config.Key]{
		request:    "ConfigFuzzyWatchRequest",
		kind:       auth.Configs,
		watched:    reply{b: payload.Encode("ConfigFuzzyWatchResponse", "", []byte(okBody))},
		patternsOf: func(c *Conn) *patterns[config.Key] { return &c.configs },
		watch:      s.cfg.Ops.Configs.Watch,
		parse:      parseGroupKey, encode: encodeConfigWatch,
	}
}

func appendGroupKey(b []byte, k config.Key) []byte { return fastjson.AppendString(b, groupKey(k)) }

var (
	configContexts = changeFields[config.Key]{keyField: "groupKey", added: "ADD_CONFIG", removed: "DELETE_CONFIG", appendKey: appendGroupKey}
	configChanges  = changeFields[config.Key]{keyField: "groupKey", added: "CONFIG_CHANGED", removed: "DELETE_CONFIG", appendKey: appendGroupKey}
)

func encodeConfigWatch(id uint64, pattern string, m fuzzy.Message[config.Key]) []byte {
	b := requestBody(id)
	if m.Sync == "" {
		b = configChanges.change(append(b, ','), m.Changes[0], "changeType")
		return payload.Encode("ConfigFuzzyWatchChangeNotifyRequest", "", append(b, `,"module":"config"}`...))
	}
	if m.Sync != fuzzy.SyncFinish {
		b = configContexts.contexts(b, m.Changes)
	}
	b = appendBatch(b, m.Sync, pattern, m.Batch, m.Batches)
	return payload.Encode("ConfigFuzzyWatchSyncRequest", "", append(b, `,"module":"config"}`...))
}

// parseGroupKey parses dataId+group+tenant, in which + and % are escaped.
func parseGroupKey(text string) (config.Key, bool) {
	parts := strings.Split(text, "+")
	if len(parts) != 3 && len(parts) != 2 {
		return config.Key{}, false
	}
	plain := strings.NewReplacer("%2B", "+", "%25", "%")
	n := configName{dataID: plain.Replace(parts[0]), group: plain.Replace(parts[1])}
	if len(parts) == 3 {
		n.tenant = plain.Replace(parts[2])
	}
	return n.key(), true
}
