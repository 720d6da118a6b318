package history

// Change is a change of a configuration or a canary, as the feed and the server's history name it.
type Change struct {
	Revision uint64 `json:"revision"`
	Kind     string `json:"kind"` // name of the event, such as config.published
	File     string `json:"file"` // GROUP/DATAID
	Gray     string `json:"gray,omitempty"`
}

// Kinds of a Received that is not a change.
const (
	Joined = "joined" // the reader has opened its first stream with after=now
	Gap    = "gap"
)

// Received is a message that a reader of the feed has handled.
type Received struct {
	Change
	Reader int `json:"reader"`
	Node   int `json:"node"`
	// Opened is when the reader requested the stream.
	Opened   int64  `json:"opened"`
	At       int64  `json:"at"`
	Position string `json:"position"`
	// Listed is the revision at which the reader listed the files after it joined or got a gap.
	Listed uint64 `json:"listed,omitempty"`
}

// EndPrefix starts the data IDs whose change makes a reader stop.
const EndPrefix = "end."

// Hooked is an item that the webhook for changes has received. With the kind Joined, it says that the target existed at
// this revision.
type Hooked struct {
	Change
	At       int64  `json:"at"`
	Position string `json:"position,omitempty"`
}

// ReaderEnd means that a reader has reached the end of the feed.
type ReaderEnd struct {
	Reader int `json:"reader"`
	// Revision is that of the change at which the reader stopped.
	Revision uint64 `json:"revision"`
	// Mirror has the reader's copy of each file. It is nil if the reader keeps none.
	Mirror map[string]Held `json:"mirror"`
}

// Stored is what the server has after all readers have ended.
type Stored struct {
	// Changes is the history of all files, oldest first.
	Changes []Change `json:"changes"`
	// Files has the files that a mirror must have.
	Files map[string]Held `json:"files"`
}
