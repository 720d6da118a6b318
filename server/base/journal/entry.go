package journal

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// An entry is the encoding of a group of commands in the raft log: a version byte, the origin (only in
// version 2), and for each command its kind (uvarint), the length of its body (uvarint) and the body. The log
// adds the checksum.
const (
	plainVersion  = 1
	originVersion = 2
	maxNode       = 128 // maximum length of a node ID in bytes
)

var errEntry = errors.New("truncated entry")

// Origin is the node waiting for the entry and the raft term in which it is valid. The zero value means no
// waiter, any term.
type Origin struct {
	// Node is the ID of the waiting node.
	Node string
	// Run identifies a process of the node. It is needed because Seq starts again in each process.
	Run uint64
	// Seq is the number of the group in that run.
	Seq uint64
	// Term is the only raft term in which the entry is valid. If it is logged in another term, it has no
	// effect on any node. So a node that sees a later term knows that the entry can no longer take effect.
	Term uint64
}

// EncodeEntry encodes a group. Without an origin, it uses the format of standalone nodes.
func EncodeEntry(o Origin, group []Command) []byte {
	size := 1 + 1 + len(o.Node) + 8 + 2*binary.MaxVarintLen64
	for _, c := range group {
		size += len(c.Body) + 2*binary.MaxVarintLen32
	}
	b := make([]byte, 0, size)
	if o == (Origin{}) {
		b = append(b, plainVersion)
	} else {
		b = append(b, originVersion)
		b = binary.AppendUvarint(b, uint64(len(o.Node)))
		b = append(b, o.Node...)
		b = binary.LittleEndian.AppendUint64(b, o.Run)
		b = binary.AppendUvarint(b, o.Seq)
		b = binary.AppendUvarint(b, o.Term)
	}
	for _, c := range group {
		b = binary.AppendUvarint(b, uint64(c.Kind))
		b = binary.AppendUvarint(b, uint64(len(c.Body)))
		b = append(b, c.Body...)
	}
	return b
}

// DecodeOrigin returns the origin of an entry and the encoded commands that follow it.
func DecodeOrigin(b []byte) (o Origin, commands []byte, err error) {
	switch {
	case len(b) > 0 && b[0] == plainVersion:
		return Origin{}, b[1:], nil
	case len(b) == 0 || b[0] != originVersion:
		return Origin{}, nil, fmt.Errorf("unknown entry version")
	}
	size, n := binary.Uvarint(b[1:])
	b = b[1+max(n, 0):]
	if n <= 0 || size > maxNode || uint64(len(b)) < size+8 {
		return Origin{}, nil, errEntry
	}
	o.Node, o.Run = string(b[:size]), binary.LittleEndian.Uint64(b[size:])
	b = b[size+8:]
	for _, v := range []*uint64{&o.Seq, &o.Term} {
		if *v, n = binary.Uvarint(b); n <= 0 {
			return Origin{}, nil, errEntry
		}
		b = b[n:]
	}
	return o, b, nil
}

// DecodeEntry returns the origin and the commands of an entry. The command bodies alias b.
func DecodeEntry(b []byte) (Origin, []Command, error) {
	o, b, err := DecodeOrigin(b)
	if err != nil {
		return Origin{}, nil, err
	}
	var group []Command
	for len(b) > 0 {
		kind, n := binary.Uvarint(b)
		if n <= 0 || kind > 0xffff {
			return Origin{}, nil, errEntry
		}
		size, m := binary.Uvarint(b[n:])
		if m <= 0 || size > uint64(len(b)-n-m) {
			return Origin{}, nil, errEntry
		}
		b = b[n+m:]
		group = append(group, Command{Kind: Kind(kind), Body: b[:size:size]})
		b = b[size:]
	}
	return o, group, nil
}
