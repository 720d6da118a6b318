package feed

import (
	"cmp"
	"encoding/binary"
	"hash/maphash"
)

// record is an event in the ring. An Event takes 450 bytes although most of its fields are empty, and a record about
// a third of that, with one pointer for the garbage collector to follow.
type record struct {
	atMs   int64
	fields string // the other fields: numbers as uvarints, then each text after its length
	key    uint32 // hashOf the position or ClientID, to find events without unpacking the others

	replicated, emergency, transient bool
}

// recordOverhead is the approximate memory of a record without its fields, in bytes.
const recordOverhead = 40

func (r record) size() int { return recordOverhead + len(r.fields) }

var hashSeed = maphash.MakeSeed()

func hashOf(key string) uint32 { return uint32(maphash.String(hashSeed, key)) }

func (e *Event) texts() [22]*string {
	return [...]*string{
		(*string)(&e.Kind), &e.Namespace, &e.Group, &e.DataID, &e.MD5, &e.Gray, &e.Service, &e.Instance, &e.Cluster, &e.Lock,
		&e.Author, &e.Node, &e.User, &e.IP, &e.ClientID, &e.ClientIP, &e.App, &e.SDK, &e.Text, &e.Owner, &e.Rollout, &e.Position,
	}
}

// pack returns the record of e. The sequence number follows from its position in the ring.
func pack(e *Event) record {
	b := make([]byte, 0, 512)
	for _, n := range [...]uint64{e.Revision, e.Token, e.Request, uint64(e.InSync), uint64(e.Listeners)} {
		b = binary.AppendUvarint(b, n)
	}
	for _, text := range e.texts() {
		b = append(binary.AppendUvarint(b, uint64(len(*text))), *text...)
	}
	return record{atMs: e.AtMs, fields: string(b), key: hashOf(cmp.Or(e.Position, e.ClientID)), replicated: e.replicated, emergency: e.Emergency, transient: e.Transient}
}

// unpack sets e to the event of a record, without copying its texts.
func (r record) unpack(seq uint64, e *Event) {
	rest := r.fields
	number := func() uint64 {
		n, size := binary.Uvarint([]byte(rest[:min(len(rest), binary.MaxVarintLen64)]))
		rest = rest[size:]
		return n
	}
	e.Seq, e.AtMs, e.replicated, e.Emergency, e.Transient = seq, r.atMs, r.replicated, r.emergency, r.transient
	e.Revision, e.Token, e.Request, e.InSync, e.Listeners = number(), number(), number(), int(number()), int(number())
	for _, text := range e.texts() {
		n := number()
		*text, rest = rest[:n], rest[n:]
	}
}
