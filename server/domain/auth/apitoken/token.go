// Package apitoken stores API tokens for scripts and CI: their hash, owner, scope, expiry and last use. Package auth
// creates them and checks what they permit.
package apitoken

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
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
	// Parents are the ids of the token that created this one, and of its parents. The token ends with each of them.
	Parents []string `json:"parents,omitzero"`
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
type Change = journal.RecordChange[Token]

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Changed is the number of tokens that changed.
	Changed int
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State holds all tokens in memory and executes commands on them. Only one goroutine may write; reads are safe at any
// time.
type State struct {
	journal.Records[Token]
	mu     sync.Mutex
	usedMs map[string]int64 // last use on this node, by id
}

// NewState returns an empty state.
func NewState() *State {
	s := &State{usedMs: make(map[string]int64)}
	s.Records = journal.NewRecords(func(t *Token) string { return t.ID }, func(id string, after *Token) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if after == nil {
			delete(s.usedMs, id)
		}
	})
	return s
}

// Use returns the token with this secret text and records its use. It returns nil if the text isn't a valid token. It
// doesn't check the expiry.
func (s *State) Use(secret string, nowMs int64) *Token {
	id, ok := parse(secret)
	if !ok {
		return nil
	}
	t := s.Get(id)
	if t == nil || subtle.ConstantTimeCompare([]byte(hashOf(secret)), []byte(t.Hash)) != 1 {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.usedMs[t.ID] = max(s.usedMs[t.ID], nowMs)
	return t
}

// LastUse returns when a token was last used, as far as this node knows, in Unix milliseconds. It returns 0 for never.
func (s *State) LastUse(id string) int64 {
	t := s.Get(id)
	if t == nil {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(t.UsedMs, s.usedMs[id])
}

// All returns the tokens of a user, or all tokens if owner is "", by owner and name.
func (s *State) All(owner string) []*Token {
	all := slices.DeleteFunc(s.Records.All(), func(t *Token) bool { return owner != "" && t.Owner != owner })
	slices.SortFunc(all, func(a, b *Token) int {
		return cmp.Or(strings.Compare(a.Owner, b.Owner), strings.Compare(a.Name, b.Name), strings.Compare(a.ID, b.ID))
	})
	return all
}

func hashOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

// EndingWith returns the tokens of `all` that end if some are revoked: these, and all that they created.
func EndingWith(all []*Token, revoked ...*Token) []*Token {
	return slices.DeleteFunc(slices.Clone(all), func(t *Token) bool {
		return !slices.ContainsFunc(revoked, func(r *Token) bool { return r.ID == t.ID || slices.Contains(t.Parents, r.ID) })
	})
}

// HeldBy returns the tokens of `all` whose secret a user has seen. `ending` are those that end when the user leaves: the
// user's own, those for other owners that can administer, and all that were created with one of these. `staying` are the
// remaining ones for other owners, on which applications may depend.
func HeldBy(all []*Token, user string) (ending, staying []*Token) {
	ending = EndingWith(all, slices.DeleteFunc(slices.Clone(all), func(t *Token) bool {
		return t.Owner != user && (t.CreatedBy != user || t.Access != AccessAdmin)
	})...)
	staying = slices.DeleteFunc(slices.Clone(all), func(t *Token) bool { return t.CreatedBy != user || slices.Contains(ending, t) })
	return ending, staying
}

// Labels returns the name and owner of each token, for messages.
func Labels(tokens []*Token) (labels []string) {
	for _, t := range tokens {
		labels = append(labels, t.Name+" ("+t.Owner+")")
	}
	return labels
}
