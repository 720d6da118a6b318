package delivery

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sort"
	"time"
)

// PollSpan is the time of a poll. Both ends are ages, so that the clocks of the nodes need not agree. Ended is 0 for a
// poll that still waits.
type PollSpan struct {
	Began time.Duration `json:"b"`
	Ended time.Duration `json:"e,omitzero"`
}

// PollRecord describes a PollClient to other nodes. They send thousands of records, so the names in JSON are short.
type PollRecord struct {
	Number uint64 `json:"n"`
	// Sender is a hash of the address, application, library, tag and tenant. Keys has sorted hashes of the keys.
	Sender uint64   `json:"s"`
	Keys   []uint64 `json:"k"`
	// Last is the last poll, and Earlier a recent one before it, if any.
	Last    PollSpan  `json:"l"`
	Earlier *PollSpan `json:"e,omitzero"`
	// Idle means that the client is between two polls. IdleSince is a time that only its own node can interpret.
	Idle      bool  `json:"i,omitzero"`
	IdleSince int64 `json:"t,omitzero"`
	Behind    bool  `json:"b,omitzero"`
	// Superseded and Processes are from earlier verdicts.
	Superseded bool `json:"x,omitzero"`
	Processes  int  `json:"p,omitzero"`
}

// Verdict is what a comparison has found out about an idle record.
type Verdict struct {
	Number    uint64 `json:"n"`
	IdleSince int64  `json:"t"`
	// Superseded means that its process has polled elsewhere since. The client isn't counted or listed until its next
	// poll. It keeps its ID and state, because a balancer soon sends the process back.
	Superseded bool `json:"x,omitzero"`
	// ConfirmedAfter is then the time from IdleSince to a poll that had the current contents, 0 if there is none.
	ConfirmedAfter time.Duration `json:"c,omitzero"`
	// Processes is how many processes polled at the same time. The record remembers that while it is idle, so that a
	// process that hangs still counts when the others have forgotten these polls.
	Processes int `json:"p,omitzero"`
}

// CompareRecords compares the records of all nodes, and returns the verdicts for each node. `skew` is
// how far apart the moments may be at which the nodes made their records.
//
// A newer record can belong to the process of an idle one if it has the same sender and at least the same keys. A
// process sends one poll at a time, so polls that ran at the same time are from different processes. An idle record is
// superseded if each of the processes that have polled with it or since has a newer record that counts.
func CompareRecords(nodes [][]PollRecord, skew time.Duration) [][]Verdict {
	index := make(recordIndex)
	for _, records := range nodes {
		for i := range records {
			index.add(&records[i])
		}
	}
	verdicts := make([][]Verdict, len(nodes))
	groups := make(map[string]map[*PollRecord]Verdict)
	for node, records := range nodes {
		for i := range records {
			r := &records[i]
			if !r.Idle || r.Superseded || len(r.Keys) == 0 {
				continue
			}
			name := r.groupName()
			if groups[name] == nil {
				groups[name] = judge(index.covering(r), skew)
			}
			if v, isNew := groups[name][r]; isNew {
				verdicts[node] = append(verdicts[node], v)
			}
		}
	}
	return verdicts
}

// groupName is the same for records with the same sender and keys.
func (r *PollRecord) groupName() string {
	name := binary.BigEndian.AppendUint64(nil, r.Sender)
	for _, key := range r.Keys {
		name = binary.BigEndian.AppendUint64(name, key)
	}
	return string(name)
}

type senderKey struct{ sender, key uint64 }

// recordIndex has the records of each sender by their keys.
type recordIndex map[senderKey][]*PollRecord

func (x recordIndex) add(r *PollRecord) {
	for _, key := range r.Keys {
		at := senderKey{r.Sender, key}
		x[at] = append(x[at], r)
	}
}

// covering returns the records that have the sender and all keys of r, including r.
func (x recordIndex) covering(r *PollRecord) []*PollRecord {
	rarest := slices.MinFunc(r.Keys, func(a, b uint64) int {
		return len(x[senderKey{r.Sender, a}]) - len(x[senderKey{r.Sender, b}])
	})
	return slices.DeleteFunc(slices.Clone(x[senderKey{r.Sender, rarest}]), func(other *PollRecord) bool {
		return slices.ContainsFunc(r.Keys, func(key uint64) bool {
			_, found := slices.BinarySearch(other.Keys, key)
			return !found
		})
	})
}

// judge returns the new verdicts on some records that can belong to the same processes.
func judge(records []*PollRecord, skew time.Duration) map[*PollRecord]Verdict {
	polls := newOverlaps(records, skew)
	records = slices.DeleteFunc(records, func(r *PollRecord) bool { return r.Superseded })
	slices.SortFunc(records, func(a, b *PollRecord) int {
		return cmp.Or(cmp.Compare(a.idleFor(), b.idleFor()), cmp.Compare(a.Last.Began, b.Last.Began))
	})
	verdicts := make(map[*PollRecord]Verdict)
	newest, counted := records[0], 0
	for _, r := range records {
		// Records with a pending change get the benefit of the doubt: all polls that overlapped their last one are evidence.
		last := r.Last.certain(skew)
		processes := polls.mostSince(last.Ended)
		if r.Behind {
			processes = polls.mostSince(last.Began)
		}
		v := Verdict{Number: r.Number, IdleSince: r.IdleSince}
		v.Superseded = r.Idle && counted >= max(processes, r.Processes) && newest.idleFor()+skew < r.idleFor()
		if v.Superseded {
			if pause := r.Last.Ended - newest.Last.Began; !newest.Behind && pause > -skew {
				v.ConfirmedAfter = max(pause, 1)
			}
			verdicts[r] = v
			continue
		}
		counted++
		if r.Idle && processes > max(r.Processes, 1) {
			v.Processes = processes
			verdicts[r] = v
		}
	}
	return verdicts
}

// idleFor orders records by their last sign of life. Those with a waiting poll come first.
func (r *PollRecord) idleFor() time.Duration {
	if !r.Idle {
		return -time.Hour
	}
	return r.Last.Ended
}

// certain returns the part of a poll that ran at these ages, whichever node measures them. For a short poll, that is a
// moment, which can lie within a long poll.
func (p PollSpan) certain(skew time.Duration) PollSpan {
	if p.Began-p.Ended <= 2*skew {
		return PollSpan{Began: p.Ended + 1, Ended: p.Ended}
	}
	return PollSpan{Began: p.Began - skew, Ended: p.Ended + skew}
}

// overlaps has the ages of the latest moments at which one poll ran, two polls ran, and so on.
type overlaps []time.Duration

func newOverlaps(records []*PollRecord, skew time.Duration) (list overlaps) {
	type step struct {
		age   time.Duration
		polls int
	}
	var steps []step // back in time, a poll appears at its end
	add := func(p PollSpan) {
		p = p.certain(skew)
		steps = append(steps, step{p.Ended, 1}, step{p.Began, -1})
	}
	for _, r := range records {
		add(r.Last)
		if r.Earlier != nil && r.Earlier.Ended < pollClientTimeout {
			add(*r.Earlier)
		}
	}
	slices.SortFunc(steps, func(a, b step) int { return cmp.Or(cmp.Compare(a.age, b.age), a.polls-b.polls) })
	running := 0
	for _, s := range steps {
		running += s.polls
		if running > len(list) {
			list = append(list, s.age)
		}
	}
	return list
}

// mostSince returns the highest number of polls that have run at the same time within an age, at least 1.
func (list overlaps) mostSince(age time.Duration) int {
	return max(sort.Search(len(list), func(i int) bool { return list[i] > age }), 1)
}
