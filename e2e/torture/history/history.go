// Package history records a run of the torture test: all operations of clients with their results, and all
// faults. A history is a file with one JSON object per line.
//
// All times are nanoseconds since the start of the run. They are comparable, because the harness and all
// nodes run on one machine and use the same monotonic clock.
package history

import (
	"bufio"
	"crypto/md5"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"os"
	"sync"
	"time"
)

// Entry is one line of a history. Exactly one field is set.
type Entry struct {
	Run          *Run          `json:"run,omitempty"`
	Op           *Op           `json:"op,omitempty"`
	Fault        *Fault        `json:"fault,omitempty"`
	Notification *Notification `json:"told,omitempty"`
	Life         *Life         `json:"life,omitempty"`
	Sample       *Sample       `json:"sample,omitempty"`
	Final        *Final        `json:"final,omitempty"`
	Past         *Past         `json:"past,omitempty"`
	Broken       *Broken       `json:"broken,omitempty"`
	Claim        *Claim        `json:"claim,omitempty"`
	Alarm        *Alarm        `json:"alarm,omitempty"`
	Probe        *Probe        `json:"probe,omitempty"`
	Received     *Received     `json:"received,omitempty"`
	ReaderEnd    *ReaderEnd    `json:"readerEnd,omitempty"`
	Hooked       *Hooked       `json:"hooked,omitempty"`
	Stored       *Stored       `json:"stored,omitempty"`
}

// Run describes the run. It is the first line.
type Run struct {
	Seed     uint64   `json:"seed"`
	Nodes    int      `json:"nodes"`
	Faults   []string `json:"faults"` // in the order in which they are injected
	Bug      string   `json:"bug,omitempty"`
	Points   string   `json:"points,omitempty"`  // failpoints of all nodes
	Storage  string   `json:"storage,omitempty"` // "mysql" or "postgres" if all nodes share a database
	Seconds  int      `json:"seconds"`
	Keys     []string `json:"keys"`              // configurations that all clients read and change
	Services []string `json:"services"`          // services with test instances
	Readers  int      `json:"readers,omitempty"` // readers of the feed, numbered from 1
	// SafetyOnly means that the checks skip all rules with time limits, so that a slow machine can't fail the test run.
	SafetyOnly bool `json:"safetyOnly,omitempty"`
}

// Outcomes of an operation.
const (
	OK      = "ok"      // the write took effect, or the read succeeded
	No      = "no"      // the condition wasn't met, and nothing changed
	Refused = "refused" // the operation certainly had no effect
	Unknown = "unknown" // the operation may have had an effect, or may still have one later
)

// Kinds of operations.
const (
	Put    = "put"    // write without a condition
	CAS    = "cas"    // write if Expect (revision) or ExpectMD5 matches
	Create = "create" // write if the key doesn't exist
	Remove = "remove"
	Strong = "strong" // read that must return the last acknowledged value
	Local  = "local"  // read from the node's memory
	Add    = "add"    // write to a key that no other client changes
)

// Op is one operation of a client on a configuration.
type Op struct {
	Client  int    `json:"client"`
	Session int    `json:"session"` // changes when the client's connection to the node breaks
	Node    int    `json:"node"`
	Start   int    `json:"start"` // number of times the node had been started
	Kind    string `json:"kind"`
	Key     string `json:"key"`
	// Value is the written or returned value, or "" if the key doesn't exist.
	Value     string `json:"value,omitempty"`
	Expect    uint64 `json:"expect,omitempty"`
	ExpectMD5 string `json:"expectMd5,omitempty"`
	// Revision is the revision of the write or of the returned value. It is 0 if it is unknown or the key
	// doesn't exist.
	Revision uint64 `json:"revision,omitempty"`
	Outcome  string `json:"outcome"`
	Call     int64  `json:"call"`
	Return   int64  `json:"return"`
	Text     string `json:"text,omitempty"` // error message
}

// Writes reports whether the operation can change something.
func (o *Op) Writes() bool { return o.Kind != Strong && o.Kind != Local }

// Fault is a fault that was injected. It lasts from Begin until all nodes have recovered at End.
type Fault struct {
	Name string `json:"name"`
	// Choices are the random decisions made for this fault, in order. They allow the fault to be replayed.
	Choices []int `json:"choices,omitempty"`
	// Leader is the node that was the leader when the fault began, or 0 if that is unknown.
	Leader int   `json:"leader,omitempty"`
	Nodes  []int `json:"nodes"` // affected nodes
	Begin  int64 `json:"begin"`
	// Healed is when the fault itself was over and recovery began.
	Healed int64 `json:"healed,omitempty"`
	End    int64 `json:"end"`
	// Cut lists the nodes that had no majority, or no database, from CutFrom to CutUntil.
	Cut      []int `json:"cut,omitempty"`
	CutFrom  int64 `json:"cutFrom,omitempty"`
	CutUntil int64 `json:"cutUntil,omitempty"`
	// Impaired lists the nodes that ran, but could not store, vote and serve, from CutFrom to CutUntil.
	Impaired []int `json:"impaired,omitempty"`
	// Stalls is set if a node was frozen, so that it may count as unstable afterwards.
	Stalls bool `json:"stalls,omitempty"`
	// AllDown is set if all nodes were down at the same time. Full is set if a node's disk was full. If that node
	// is the leader, writes wait until the disk has free space again.
	AllDown bool `json:"dark,omitempty"`
	Full    bool `json:"full,omitempty"`
	// Refuses is set if a node answered its leader, but refused all entries for long.
	Refuses bool `json:"refuses,omitempty"`
	// Unwritable is set if the database of all nodes answered, but stored nothing.
	Unwritable bool `json:"unwritable,omitempty"`
	// Loses is set if acknowledged writes were lost.
	Loses bool `json:"loses,omitempty"`
	// Delay is the minimum duration of each fsync on a majority of the nodes, from CutFrom to CutUntil.
	Delay int64  `json:"delay,omitempty"`
	Text  string `json:"text,omitempty"`
}

// Notification is a value of a key that a listener received.
type Notification struct {
	Listener int    `json:"listener"`
	Session  int    `json:"session"`
	Node     int    `json:"node"`
	Key      string `json:"key"`
	Value    string `json:"value,omitempty"`
	At       int64  `json:"at"`
}

// Events in the life of an instance.
const (
	Up     = "up"     // its registration was acknowledged
	Crash  = "crash"  // its client closed the connection, or its process ended
	Silent = "silent" // its client stopped sending without closing the connection
	Left   = "left"   // it was deregistered
	Heard  = "heard"  // a heartbeat was answered
)

// Life is a lifecycle event of an instance. Addresses are never reused for another instance.
type Life struct {
	Instance string `json:"instance"` // ip:port
	Service  string `json:"service"`
	Client   int    `json:"client"`
	Node     int    `json:"node"`
	// Patience is the heartbeat timeout of the instance, or 0 if the instance depends on a connection.
	Patience int64  `json:"patience,omitempty"`
	What     string `json:"what"`
	At       int64  `json:"at"` // for a heartbeat: when it was sent
}

// Sample is a node's list of the healthy instances of a service.
type Sample struct {
	Node    int      `json:"node"`
	Start   int      `json:"start"`
	Service string   `json:"service"`
	Call    int64    `json:"call"`
	Return  int64    `json:"return"`
	Present []string `json:"present"`
	// Subscriber is the 1-based number of the subscriber that received this list. It is 0 if the list came from a
	// query.
	Subscriber int `json:"subscriber,omitempty"`
}

// Held is the state of a configuration on a node.
type Held struct {
	MD5      string `json:"md5"`
	Revision uint64 `json:"revision"`
}

// Final is the state of a node at the end, when the cluster has settled.
type Final struct {
	Node      int                 `json:"node"`
	At        int64               `json:"at"`
	Configs   map[string]Held     `json:"configs"`
	Instances map[string][]string `json:"instances"`
}

// Version is one entry in the history of a key.
type Version struct {
	Revision uint64 `json:"revision"`
	Op       string `json:"op"`
	MD5      string `json:"md5,omitempty"`
	Operator string `json:"operator,omitempty"`
}

// Past is the complete history of a key on a node, newest version first.
type Past struct {
	Node     int       `json:"node"`
	Key      string    `json:"key"`
	Versions []Version `json:"versions"`
}

// Broken is a problem that the harness found itself, such as a node that doesn't recover.
type Broken struct {
	What string `json:"what"`
	At   int64  `json:"at"`
}

// History contains all entries of a run.
type History struct {
	Run           Run
	Ops           []*Op
	Faults        []*Fault
	Notifications []*Notification
	Lives         []*Life
	Samples       []*Sample
	Finals        []*Final
	Pasts         []*Past
	Broken        []*Broken
	Claims        []*Claim
	Alarms        []*Alarm
	Probes        []*Probe
	Received      []*Received
	ReaderEnds    []*ReaderEnd
	Hooked        []*Hooked
	Stored        *Stored
}

// Add adds an entry to the list of its type.
func (h *History) Add(e Entry) {
	switch {
	case e.Run != nil:
		h.Run = *e.Run
	case e.Op != nil:
		h.Ops = append(h.Ops, e.Op)
	case e.Fault != nil:
		h.Faults = append(h.Faults, e.Fault)
	case e.Notification != nil:
		h.Notifications = append(h.Notifications, e.Notification)
	case e.Life != nil:
		h.Lives = append(h.Lives, e.Life)
	case e.Sample != nil:
		h.Samples = append(h.Samples, e.Sample)
	case e.Final != nil:
		h.Finals = append(h.Finals, e.Final)
	case e.Past != nil:
		h.Pasts = append(h.Pasts, e.Past)
	case e.Broken != nil:
		h.Broken = append(h.Broken, e.Broken)
	case e.Claim != nil:
		h.Claims = append(h.Claims, e.Claim)
	case e.Alarm != nil:
		h.Alarms = append(h.Alarms, e.Alarm)
	case e.Probe != nil:
		h.Probes = append(h.Probes, e.Probe)
	case e.Received != nil:
		h.Received = append(h.Received, e.Received)
	case e.ReaderEnd != nil:
		h.ReaderEnds = append(h.ReaderEnds, e.ReaderEnd)
	case e.Hooked != nil:
		h.Hooked = append(h.Hooked, e.Hooked)
	case e.Stored != nil:
		h.Stored = e.Stored
	}
}

// MD5 returns the MD5 of a value in the format of Nacos, or "" if the value is "".
func MD5(value string) string {
	if value == "" {
		return ""
	}
	sum := md5.Sum([]byte(value))
	return hex.EncodeToString(sum[:])
}

// Recorder writes a history during a run. It is safe for concurrent use.
type Recorder struct {
	begin time.Time

	mu   sync.Mutex
	file *os.File
	w    *bufio.Writer
	h    History
	acks int
	err  error
}

// NewRecorder creates a history file.
func NewRecorder(path string) (*Recorder, error) {
	f, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	return &Recorder{begin: time.Now(), file: f, w: bufio.NewWriterSize(f, 1<<16)}, nil
}

// Now returns the current time in the time format of the history.
func (r *Recorder) Now() int64 { return int64(time.Since(r.begin)) }

// Record adds an entry. Write errors are returned later, by Close.
func (r *Recorder) Record(e Entry) {
	b, err := json.Marshal(e)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.h.Add(e)
	if e.Op != nil && e.Op.Outcome == OK && e.Op.Writes() {
		r.acks++
	}
	if err == nil {
		_, err = r.w.Write(append(b, '\n'))
	}
	r.err = errors.Join(r.err, err)
}

// Acks returns the number of writes acknowledged so far.
func (r *Recorder) Acks() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.acks
}

// Close closes the file and returns the history. Record must not be called afterwards.
func (r *Recorder) Close() (*History, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return &r.h, errors.Join(r.err, r.w.Flush(), r.file.Close())
}

// Read reads a history file.
func Read(path string) (*History, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	h := &History{}
	for dec := json.NewDecoder(bufio.NewReaderSize(f, 1<<20)); ; {
		var e Entry
		if err := dec.Decode(&e); errors.Is(err, io.EOF) {
			return h, nil
		} else if err != nil {
			return nil, err
		}
		h.Add(e)
	}
}
