package rpc

import (
	"log/slog"
	"strings"
)

// maxLoggedNames limits the data IDs in the log line of a listen request.
const maxLoggedNames = 20

func (s *Server) logsDebug() bool { return s.cfg.Log.Enabled(s.callContext, slog.LevelDebug) }

// logEvent logs at debug level that the client connected or disconnected.
func (c *Conn) logEvent(message string) {
	if c.srv.logsDebug() {
		c.srv.cfg.Log.Debug(message, "client", c.Client.ID, "app", c.Client.App, "sdk", c.Client.SDK, "module", c.Client.Labels["module"])
	}
}

// logListen logs a listen request at debug level. If a client misses a change, this shows whether it ever listened
// on its current connection.
func (c *Conn) logListen(listening bool, names []configName) {
	if !c.srv.logsDebug() {
		return
	}
	ids := make([]string, min(len(names), maxLoggedNames))
	for i := range ids {
		ids[i] = names[i].dataID
	}
	c.srv.cfg.Log.Debug("gRPC listen request", "client", c.Client.ID, "app", c.Client.App, "listen", listening,
		"count", len(names), "data_ids", strings.Join(ids, ","))
}
