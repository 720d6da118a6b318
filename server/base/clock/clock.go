// Package clock is the only source of time.
//
// All of Nacre gets the time from a Clock, so that tests and fault injection can shift or replace it. A test
// forbids time.Now anywhere else. Timers and sleeps use package time, whose monotonic clock is never shifted.
package clock

import (
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// Clock returns the wall-clock time.
type Clock interface {
	Now() time.Time
}

// System is the machine's clock.
type System struct{}

// Now returns the machine's time.
func (System) Now() time.Time { return time.Now() }

// Mono returns the machine's time for socket deadlines and timers, which a Clock must not shift.
func Mono() time.Time { return time.Now() }

// Millis returns the time of c in Unix milliseconds, the unit of Nacos' tables and responses.
func Millis(c Clock) int64 { return c.Now().UnixMilli() }

// Since returns the time elapsed on c since start.
func Since(c Clock, start time.Time) time.Duration { return c.Now().Sub(start) }

// Fixed is a clock that tests set manually. It is safe for concurrent use.
type Fixed struct{ nanos atomic.Int64 }

// NewFixed returns a clock that is set to t.
func NewFixed(t time.Time) *Fixed {
	f := &Fixed{}
	f.Set(t)
	return f
}

// Now returns the time that was set.
func (f *Fixed) Now() time.Time { return time.Unix(0, f.nanos.Load()) }

// Set sets the clock to t.
func (f *Fixed) Set(t time.Time) { f.nanos.Store(t.UnixNano()) }

// Add advances the clock by d.
func (f *Fixed) Add(d time.Duration) { f.nanos.Add(int64(d)) }

// Shifted is the machine's clock plus an offset that is read from a file once per second. Fault injection uses it
// to skew the clock of a single node, because external tools can't fake the time for a static binary.
type Shifted struct {
	path   string
	offset atomic.Int64
	readAt atomic.Int64
}

// NewShifted returns a clock that is shifted by the duration in the file at path, such as "-1h" or "90s".
func NewShifted(path string) *Shifted { return &Shifted{path: path} }

// Now returns the shifted time.
func (s *Shifted) Now() time.Time {
	now := time.Now()
	if last := s.readAt.Load(); now.Unix() != last && s.readAt.CompareAndSwap(last, now.Unix()) {
		s.offset.Store(int64(readOffset(s.path)))
	}
	return now.Add(time.Duration(s.offset.Load()))
}

func readOffset(path string) time.Duration {
	b, err := os.ReadFile(path)
	if err != nil {
		return 0
	}
	text := strings.TrimSpace(string(b))
	if d, err := time.ParseDuration(text); err == nil {
		return d
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return time.Duration(n) * time.Second
	}
	return 0
}

// FromEnv returns the clock for a server: the machine's clock, or a shifted one if the environment variable
// NACRE_TEST_CLOCK_OFFSET contains the path of a file.
func FromEnv() Clock {
	if path := os.Getenv("NACRE_TEST_CLOCK_OFFSET"); path != "" {
		return NewShifted(path)
	}
	return System{}
}
