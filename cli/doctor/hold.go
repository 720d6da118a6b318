package doctor

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/output"
)

// hold checks whether the server keeps instances listed because many fell silent at once.
func (e *checker) hold() {
	ctx, cancel := context.WithTimeout(e.ctx, requestTimeout)
	defer cancel()
	var h struct {
		Instances int
		UntilMs   int64
		Unreached []string
	}
	switch err := e.server.Get(ctx, "/naming/hold", nil, &h); {
	case client.StatusCode(err) == http.StatusNotFound: // older versions hold no instances
	case err != nil:
		e.add(stateWarning, "instances", "not checked: %s", firstLine(err))
	case h.Instances > 0:
		e.add(stateWarning, "instances", "many fell silent at once, holding %s until %s at the latest: check the network. If they are really down, end the hold on the Services page of the console",
			output.Plural(h.Instances, "instance", "instances"), time.UnixMilli(h.UntilMs).Format(time.TimeOnly))
	case len(h.Unreached) > 0:
		e.add(stateWarning, "instances", "not checked on %s: no response", strings.Join(h.Unreached, ", "))
	default:
		e.add(stateOK, "instances", "no mass failure")
	}
}
