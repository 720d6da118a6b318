package clock

import "time"

// AgeMarks is the number of periods into which an Age divides the retention.
const AgeMarks = 10

// Age tracks how long numbered items, such as history rows, have existed while a server was running.
// Retention is based on it, because both the dates of items and the clock can be wrong.
type Age struct {
	// RanMs is how long servers have run since the newest mark was set, in milliseconds.
	RanMs int64 `json:"ranMs"`
	// Marks holds, for each period of running time, the number of the newest item at the end of that period. The
	// latest period comes first. A period is 1/AgeMarks of the retention. 0 means that the period hasn't ended yet.
	Marks [AgeMarks + 1]int64 `json:"marks"`
}

// Expired returns the number of the newest item that has existed for the whole retention, 0 if there is none.
func (a *Age) Expired() int64 { return a.Marks[AgeMarks] }

// Pass adds running time. All items up to the number `newest` must have existed during that time.
func (a *Age) Pass(ran, retention time.Duration, newest int64) {
	period := retention / AgeMarks
	ran += time.Duration(a.RanMs) * time.Millisecond
	for range min(int64(ran/period), AgeMarks+1) {
		copy(a.Marks[1:], a.Marks[:])
		a.Marks[0] = newest
	}
	a.RanMs = (ran % period).Milliseconds()
}

// Estimate derives an Age from the dates of existing items, for data without a stored Age. The callback `until`
// returns the number and date of the newest item dated at or before ms. Ages are measured from the newest item's
// date instead of from the current time, because the clock may be ahead.
func Estimate(now time.Time, retention time.Duration, until func(ms int64) (newest, dateMs int64, err error)) (*Age, error) {
	a := &Age{}
	at := now.UnixMilli()
	for i := range a.Marks {
		newest, dateMs, err := until(at)
		if err != nil {
			return nil, err
		}
		if i == 0 {
			at = dateMs
		} else {
			newest = min(newest, a.Marks[i-1]) // imported items have old dates and high numbers
		}
		a.Marks[i] = newest
		at -= (retention / AgeMarks).Milliseconds()
	}
	return a, nil
}
