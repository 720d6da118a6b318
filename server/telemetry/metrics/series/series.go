// Package series records the node's own metrics for a day, so that the console can show charts without
// Prometheus.
//
// Values are sampled every 5 seconds and kept for an hour. The mean and maximum of each minute are kept for a
// day. All memory is allocated at start: about 14 KiB per metric. A file keeps the values across restarts.
package series

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// Source is a recorded metric.
type Source struct {
	// Name identifies the metric, in lower case with underscores.
	Name string
	// Unit is ms, bytes, percent, PerSecond, or "" for a count.
	Unit string
	// Read returns the current value, or NaN if there is none. It is called every 5 s by one goroutine and must
	// not block.
	Read func() float64
}

// PerSecond is the unit of a Rate.
const PerSecond = "per second"

// The available time ranges.
const (
	Quarter = "15m"
	Hour    = "1h"
	Day     = "24h"
)

// Ranges returns all time ranges, shortest first.
func Ranges() []string { return []string{Quarter, Hour, Day} }

const (
	step      = 5 * time.Second
	fineCount = int(time.Hour / step)
	perMinute = int(time.Minute / step)
	dayCount  = 24 * 60
)

// Series records metrics. It is safe for concurrent use.
type Series struct {
	clock   clock.Clock
	sources []Source
	run     uint64 // see Cursor

	mu     sync.Mutex
	fine   ring  // all samples of the last hour
	mean   ring  // mean of each minute of the last day
	most   ring  // maximum of each minute of the last day
	minute []sum // samples of the current minute
	filled int   // number of samples in the current minute
	lastMs int64 // time of the last sample
	dayMs  int64 // end of the last complete minute

	restarts []int64 // times at which the server was restarted, oldest first

	// savedMs and savedCount are lastMs and fine.added at the last Save of this run.
	savedMs    int64
	savedCount int
}

// sum aggregates the samples of a minute.
type sum struct {
	sum, most float64
	count     int
}

// add adds a sample, unless it is missing.
func (m *sum) add(v float64) {
	if math.IsNaN(v) {
		return
	}
	if m.count == 0 || v > m.most {
		m.most = v
	}
	m.sum += v
	m.count++
}

// ring is a ring buffer of columns. Each column has one value per source.
type ring struct {
	size, next, held int
	added            int
	rows             [][]float32
}

func newRing(sources, size int) ring {
	r := ring{size: size, rows: make([][]float32, sources)}
	for i := range r.rows {
		r.rows[i] = make([]float32, size)
	}
	return r
}

// add appends a column. The callback returns the value for row i.
func (r *ring) add(value func(i int) float64) {
	for i, row := range r.rows {
		row[r.next] = float32(value(i))
	}
	r.next = (r.next + 1) % r.size
	r.held = min(r.held+1, r.size)
	r.added++
}

// last returns the newest values of a row, oldest first. `most` limits how many are returned.
func (r *ring) last(row, most int) []Value {
	n := min(r.held, most)
	out := make([]Value, n)
	for i := range out {
		out[i] = Value(r.rows[row][(r.next-n+i+r.size)%r.size])
	}
	return out
}

// New returns an empty Series. Run records the values.
func New(c clock.Clock, sources []Source) *Series {
	n := len(sources)
	return &Series{
		clock: c, sources: sources, fine: newRing(n, fineCount), mean: newRing(n, dayCount), most: newRing(n, dayCount), minute: make([]sum, n),
		run: rand.Uint64(),
	}
}

// Run records a sample every 5 seconds until ctx ends.
func (s *Series) Run(ctx context.Context) error {
	tick := time.NewTicker(step)
	defer tick.Stop()
	for {
		s.Sample()
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// Sample records the current values. Call it after Run has returned, to record the time since the last sample.
func (s *Series) Sample() {
	now := make([]float64, len(s.sources))
	for i, src := range s.sources {
		now[i] = src.Read()
	}
	s.record(clock.Millis(s.clock), now)
}

func (s *Series) record(ms int64, now []float64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lastMs != 0 { // fill gaps with empty samples, for example after the machine was suspended
		missed := min((ms-s.lastMs)/step.Milliseconds()-1, int64((dayCount+1)*perMinute))
		for range missed {
			s.add(s.lastMs+step.Milliseconds(), nil)
		}
	}
	s.add(ms, now)
}

// add adds a sample of all metrics. If `now` is nil, the sample is empty.
func (s *Series) add(ms int64, now []float64) {
	at := func(i int) float64 {
		if now == nil {
			return math.NaN()
		}
		return now[i]
	}
	s.lastMs = ms
	s.fine.add(at)
	for i := range s.minute {
		s.minute[i].add(at(i))
	}
	if s.filled++; s.filled < perMinute {
		return
	}
	s.mean.add(func(i int) float64 {
		if s.minute[i].count == 0 {
			return math.NaN()
		}
		if s.sources[i].Unit == PerSecond { // nothing happened while the server was down
			return s.minute[i].sum / float64(perMinute)
		}
		return s.minute[i].sum / float64(s.minute[i].count)
	})
	s.most.add(func(i int) float64 {
		if s.minute[i].count == 0 {
			return math.NaN()
		}
		return s.minute[i].most
	})
	clear(s.minute)
	s.filled, s.dayMs = 0, ms
}

// Value is a recorded value. Missing values are NaN, or null in JSON.
type Value float32

// MarshalJSON implements json.Marshaler.
func (v Value) MarshalJSON() ([]byte, error) {
	if f := float64(v); math.IsNaN(f) || math.IsInf(f, 0) {
		return []byte("null"), nil
	}
	return appendShort(nil, float64(v)), nil
}

// UnmarshalJSON implements json.Unmarshaler. It decodes values from other nodes.
func (v *Value) UnmarshalJSON(b []byte) error {
	if string(b) == "null" {
		*v = Value(math.NaN())
		return nil
	}
	f, err := strconv.ParseFloat(string(b), 32)
	*v = Value(f)
	return err
}

// Line is the time series of one metric.
type Line struct {
	Name, Unit string
	// Values has one value per step. For the range Day, it is the mean of the step.
	Values []Value
	// Max has the maximum of each step. It is only set for the range Day.
	Max []Value
}

// Table contains the time series of several metrics for a time range.
type Table struct {
	// StartMs is the time of the first values in ms since 1970, and StepMs the interval between values.
	StartMs, StepMs int64
	Lines           []Line
	// RestartsMs are the times at which the server was restarted during the time range, oldest first.
	RestartsMs []int64
	// NowMs is when the table was read. Omitted is the number of values at the start that ReadAfter left out.
	NowMs   int64
	Omitted int
	Cursor  Cursor
}

// Read returns the time series of the named metrics, in that order, or of all metrics if no names are given.
// It returns an Invalid fault for an unknown range or name.
func (s *Series) Read(rang string, names ...string) (Table, error) {
	return s.ReadAfter(Cursor{}, rang, names)
}

// ReadAfter is like Read, but omits the values of an earlier table with this cursor. See Table.Extended.
func (s *Series) ReadAfter(after Cursor, rang string, names []string) (Table, error) {
	rows, err := s.rows(names)
	if err != nil {
		return Table{}, err
	}
	most := map[string]int{Quarter: fineCount / 4, Hour: fineCount, Day: dayCount}[rang]
	if most == 0 {
		return Table{}, fault.New(fault.Invalid, "unknown range %q, expected one of %s", rang, strings.Join(Ranges(), ", "))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	from, last, by := &s.fine, s.lastMs, step
	if rang == Day {
		from, last, by = &s.mean, s.dayMs, time.Minute
	}
	t := Table{StepMs: by.Milliseconds(), Lines: make([]Line, 0, len(rows))}
	t.StartMs = last - int64(max(min(from.held, most)-1, 0))*t.StepMs
	t.RestartsMs = s.restartsSince(t.StartMs)
	t.NowMs = clock.Millis(s.clock)
	t.Cursor = Cursor{s.run, from.added}
	most = min(most, from.held)
	if after.Run == s.run && after.Count <= from.added {
		t.Omitted = max(most-(from.added-after.Count), 0)
		most -= t.Omitted
	}
	for _, i := range rows {
		l := Line{Name: s.sources[i].Name, Unit: s.sources[i].Unit, Values: from.last(i, most)}
		if rang == Day {
			l.Max = s.most.last(i, most)
		}
		t.Lines = append(t.Lines, l)
	}
	return t, nil
}

// rows returns the row numbers of the named metrics, or of all metrics if no names are given.
func (s *Series) rows(names []string) ([]int, error) {
	var out []int
	if len(names) == 0 {
		for i := range s.sources {
			out = append(out, i)
		}
		return out, nil
	}
	for _, name := range names {
		i := slices.IndexFunc(s.sources, func(src Source) bool { return src.Name == name })
		if i < 0 {
			var known []string
			for _, src := range s.sources {
				known = append(known, src.Name)
			}
			return nil, fault.New(fault.Invalid, "unknown metric %.60q, expected one of %s", name, strings.Join(known, ", "))
		}
		out = append(out, i)
	}
	return out, nil
}
