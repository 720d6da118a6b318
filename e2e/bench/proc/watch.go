package proc

import (
	"sync"
	"time"
)

const sampleEvery = 100 * time.Millisecond

// Peak is the maximum of all resident memory and of its anonymous part, in bytes.
type Peak struct{ RSS, Anon uint64 }

// Watch samples the total memory of processes and records the maximum.
type Watch struct {
	pids []int
	stop chan struct{}
	once sync.Once

	mu   sync.Mutex
	peak Peak
}

// NewWatch starts sampling. The caller must call Stop.
func NewWatch(pids ...int) (*Watch, error) {
	w := &Watch{pids: pids, stop: make(chan struct{})}
	if _, err := w.Now(); err != nil {
		return nil, err
	}
	go w.sample()
	return w, nil
}

// Now returns the current usage.
func (w *Watch) Now() (Usage, error) {
	usage, err := Read(w.pids...)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.peak = Peak{RSS: max(w.peak.RSS, usage.RSS()), Anon: max(w.peak.Anon, usage.Anon)}
	return usage, err
}

// Activity returns what the processes have done since their start.
func (w *Watch) Activity() (Activity, error) { return ReadActivity(w.pids...) }

// ResetPeak resets the maximum.
func (w *Watch) ResetPeak() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.peak = Peak{}
}

// Peak returns the maximum since NewWatch or ResetPeak.
func (w *Watch) Peak() Peak {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.peak
}

// Stop stops sampling.
func (w *Watch) Stop() { w.once.Do(func() { close(w.stop) }) }

func (w *Watch) sample() {
	ticker := time.NewTicker(sampleEvery)
	defer ticker.Stop()
	for {
		select {
		case <-w.stop:
			return
		case <-ticker.C:
			if _, err := w.Now(); err != nil {
				return
			}
		}
	}
}
