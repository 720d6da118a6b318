package secret

import (
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

// MinMaster is the minimum length of a master key in characters.
const MinMaster = 32

// Master is a master key. It is immutable.
type Master struct {
	// ID identifies the key in messages and stored data. It says nothing about the key itself.
	ID  string
	key []byte
}

// NewMasterText returns a new random master key as text.
func NewMasterText() string {
	var b [32]byte
	_, _ = rand.Read(b[:]) // never fails
	return base64.StdEncoding.EncodeToString(b[:])
}

// ParseMasters reads master keys, one per line. The first one is the key to use, the others are former ones that are
// still accepted. Blank lines and lines that begin with # are ignored.
func ParseMasters(text string) (list []*Master, err error) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		if len(line) < MinMaster {
			return nil, fmt.Errorf("master key %d has %d characters, at least %d are required; create one with `nacre secrets new-key`", len(list)+1, len(line), MinMaster)
		}
		list = append(list, newMaster(line))
	}
	if len(list) == 0 {
		return nil, errors.New("there is no master key; create one with `nacre secrets new-key`")
	}
	return list, nil
}

func newMaster(text string) *Master {
	derive := func(info string, size int) []byte {
		b, err := hkdf.Key(sha256.New, []byte(text), nil, "nacre master key "+info, size)
		if err != nil {
			panic(err) // only fails if the length exceeds the limit for SHA-256
		}
		return b
	}
	return &Master{ID: hex.EncodeToString(derive("id", 4)), key: derive("wrap", 32)}
}

// Root is a root key as stored: encrypted with a master key.
type Root struct {
	// ID is random, as text.
	ID string
	// Master is the id of the master key.
	Master string
	// Wrapped is the encrypted key as Base64.
	Wrapped string
	// CreatedMs is when the key was created, in Unix milliseconds.
	CreatedMs int64
}

func (r *Root) id() (id [rootIDSize]byte, err error) {
	b, err := hex.DecodeString(r.ID)
	if err != nil || len(b) != rootIDSize {
		return id, fmt.Errorf("%q is not the id of a root key", r.ID)
	}
	copy(id[:], b)
	return id, nil
}

// newRoot returns a new random root key.
func newRoot() *root {
	r := &root{}
	_, _ = rand.Read(r.id[:])
	_, _ = rand.Read(r.key[:])
	return r
}

// wrap encrypts a root key.
func (m *Master) wrap(r *root, createdMs int64) *Root {
	id := hex.EncodeToString(r.id[:])
	nonce := make([]byte, nonceSize, nonceSize+rootSize+tagSize)
	_, _ = rand.Read(nonce)
	return &Root{ID: id, Master: m.ID, CreatedMs: createdMs, Wrapped: base64.StdEncoding.EncodeToString(newGCM(m.key).Seal(nonce, nonce, r.key[:], []byte(id)))}
}

// unwrap is the reverse of wrap.
func (m *Master) unwrap(r *Root) (key [rootSize]byte, err error) {
	b, err := base64.StdEncoding.DecodeString(r.Wrapped)
	if err != nil || len(b) < nonceSize {
		return key, fmt.Errorf("root key %s is damaged", r.ID)
	}
	plain, err := newGCM(m.key).Open(nil, b[:nonceSize], b[nonceSize:], []byte(r.ID))
	if err != nil || len(plain) != rootSize {
		return key, fmt.Errorf("root key %s isn't encrypted with master key %s: %w", r.ID, m.ID, err)
	}
	copy(key[:], plain)
	return key, nil
}
