// Package apitoken stores API tokens for scripts and CI: their hash, owner, scope, expiry and last use. Package auth
// creates them and checks what they permit.
package apitoken

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/fault"
)

// The access levels of tokens. No token permits more than its owner may do.
const (
	// AccessRead permits reading in the token's namespaces. AccessWrite also permits writing.
	AccessRead  = "read"
	AccessWrite = "write"
	// AccessAdmin permits everything that the owner may do, including administration.
	AccessAdmin = "admin"
)

// AllNamespaces in Token.Namespaces stands for all namespaces.
const AllNamespaces = "*"

// Token is an API token. It is immutable and doesn't contain the secret.
type Token struct {
	// ID identifies the token. It is part of the secret text, but doesn't grant access.
	ID string `json:"-"`
	// Hash is the SHA-256 of the secret text in hex.
	Hash string `json:"hash"`
	// Owner is the user that the token authenticates as. OwnerMs is that user's CreatedMs.
	Owner   string `json:"owner"`
	OwnerMs int64  `json:"ownerMs,omitzero"`
	Name    string `json:"name"`
	// Access is AccessRead, AccessWrite or AccessAdmin.
	Access string `json:"access"`
	// Namespaces are the ids of the namespaces that the token can access, or AllNamespaces.
	Namespaces []string `json:"namespaces,omitzero"`
	// CreatedBy is the user who created the token.
	CreatedBy string `json:"createdBy,omitzero"`
	CreatedMs int64  `json:"createdMs,omitzero"`
	// ExpiresMs is the expiry time, 0 for a token that doesn't expire.
	ExpiresMs int64 `json:"expiresMs,omitzero"`
	// UsedMs is the last recorded use, 0 for none. State.LastUse is more recent.
	UsedMs int64 `json:"usedMs,omitzero"`
}

// Covers reports whether the token's scope includes a namespace. "" means all namespaces.
func (t *Token) Covers(namespace string) bool {
	return t.Access == AccessAdmin || slices.Contains(t.Namespaces, AllNamespaces) || namespace != "" && slices.Contains(t.Namespaces, namespace)
}

// Writes reports whether the token permits changes.
func (t *Token) Writes() bool { return t.Access == AccessWrite || t.Access == AccessAdmin }

// Expired reports whether the token has expired.
func (t *Token) Expired(nowMs int64) bool { return t.ExpiresMs != 0 && t.ExpiresMs <= nowMs }

// Change is a change of a token's row. Before is nil for a new token. After is nil for a revoked one.
type Change struct{ Before, After *Token }

// Size implements journal.Change.
func (Change) Size() int { return 0 }

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Changed is the number of tokens that changed.
	Changed int
}

// Err implements journal.Outcome.
func (o Outcome) Err() error {
	if o.Fault == nil {
		return nil
	}
	return o.Fault
}

// stored is a token with the time of its last use on this node.
type stored struct {
	*Token
	usedMs *atomic.Int64
}

// State holds all tokens in memory and executes commands on them. Only one goroutine may write; reads are safe at any
// time.
type State struct {
	mu     sync.RWMutex
	tokens map[string]stored
}

// NewState returns an empty state.
func NewState() *State { return &State{tokens: make(map[string]stored)} }

// put stores the token `after`, or deletes the token with this id if `after` is nil. It returns the change.
func (s *State) put(id string, after *Token) Change {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, ok := s.tokens[id]
	switch {
	case after == nil:
		delete(s.tokens, id)
	case ok:
		s.tokens[id] = stored{after, before.usedMs}
	default:
		s.tokens[id] = stored{after, new(atomic.Int64)}
	}
	return Change{Before: before.Token, After: after}
}

// Get returns the token with this id, or nil if there is none.
func (s *State) Get(id string) *Token {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.tokens[id].Token
}

// Use returns the token with this secret text and records its use. It returns nil if the text isn't a valid token. It
// doesn't check the expiry.
func (s *State) Use(secret string, nowMs int64) *Token {
	id, ok := parse(secret)
	if !ok {
		return nil
	}
	s.mu.RLock()
	t := s.tokens[id]
	s.mu.RUnlock()
	if t.Token == nil || subtle.ConstantTimeCompare([]byte(hashOf(secret)), []byte(t.Hash)) != 1 {
		return nil
	}
	if nowMs-t.usedMs.Load() >= 1000 { // update at most once per second to avoid contention
		t.usedMs.Store(nowMs)
	}
	return t.Token
}

// LastUse returns when a token was last used, as far as this node knows, in Unix milliseconds. It returns 0 for never.
func (s *State) LastUse(id string) int64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	t := s.tokens[id]
	if t.Token == nil {
		return 0
	}
	return max(t.UsedMs, t.usedMs.Load())
}

// All returns the tokens of a user, or all tokens if owner is "", by owner and name.
func (s *State) All(owner string) []*Token {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var all []*Token
	for t := range maps.Values(s.tokens) {
		if owner == "" || t.Owner == owner {
			all = append(all, t.Token)
		}
	}
	slices.SortFunc(all, func(a, b *Token) int {
		return cmp.Or(strings.Compare(a.Owner, b.Owner), strings.Compare(a.Name, b.Name), strings.Compare(a.ID, b.ID))
	})
	return all
}

func hashOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}
