package configs

import (
	"fmt"
	"io"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/output"
)

// reviewWarnings prints warnings inside the review of a promotion, because a pipeline saves only standard output.
type reviewWarnings struct {
	server *client.Client
	// ofRequest has the warnings from the headers of the response.
	ofRequest []string
}

// collector returns the client with which to request the preview.
func (r *reviewWarnings) collector() *client.Client { return r.server.CollectWarnings(&r.ofRequest) }

func (r *reviewWarnings) print(w io.Writer, texts ...string) {
	for _, text := range texts {
		fmt.Fprintf(w, "Warning: %s\n", output.Printable(text))
		r.server.Mute(text)
	}
}

// printRest prints the warnings of the request that no target has listed.
func (r *reviewWarnings) printRest(w io.Writer) {
	for _, text := range r.ofRequest {
		if !r.server.HasWarned(text) {
			r.print(w, text)
		}
	}
}

// flush prints to standard error the warnings that no review has shown, as after an error.
func (r *reviewWarnings) flush() {
	for _, text := range r.ofRequest {
		r.server.Warn(text)
	}
}
