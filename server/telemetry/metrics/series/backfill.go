package series

import (
	"context"
	"time"
)

// Step is the time between two samples.
const Step = step

// Backfill lets the demo give a node the samples of its past, before the node takes the first sample itself.
type Backfill struct {
	Series *Series
	// Recount updates the sources that the node computes in the background, such as the number of clients.
	Recount func(context.Context)
	// CopyPeers fetches the samples of the other nodes at once.
	CopyPeers func(context.Context)
}

// Sources returns the recorded metrics. Only read them while Run isn't running.
func (s *Series) Sources() []Source { return s.sources }

// Append records a sample that has a value for each source. It must be later than the last sample.
func (s *Series) Append(at time.Time, values []float64) { s.record(at.UnixMilli(), values) }
