package passwords

import (
	"context"
	"fmt"

	"golang.org/x/crypto/bcrypt"

	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// MaxBytes is the number of bytes that bcrypt uses. New passwords must not be longer.
	MaxBytes = 72
	// MinCost is the cheapest bcrypt cost, for tests.
	MinCost = bcrypt.MinCost
	// dummyDigest is the salt and the digest of DummyHash.
	dummyDigest = "Mx6Hn4rlCej2fKoDDh45XebLwVA7mNcdpEmTpiK2CDWnW95EgIWve"
)

// Hasher limits concurrent password hashing, which is slow by design.
type Hasher struct {
	// Cost is the bcrypt cost. The default is the same as in Nacos; one hash takes about 50 ms.
	Cost int

	waiting, running chan struct{}
}

// NewHasher returns a hasher that runs up to maxRunning calls at once and queues up to maxWaiting more.
func NewHasher(maxRunning, maxWaiting int) *Hasher {
	return &Hasher{
		Cost:    bcrypt.DefaultCost,
		waiting: make(chan struct{}, maxRunning+maxWaiting),
		running: make(chan struct{}, maxRunning),
	}
}

// Acquire waits for a free slot. It returns a Limited fault with code CodeBusy if too many callers are
// waiting or ctx ends. The caller must call release when done.
func (h *Hasher) Acquire(ctx context.Context) (release func(), err error) {
	busy := func() error {
		return fault.New(fault.Limited, "too many concurrent logins; try again in a second").WithCode(CodeBusy)
	}
	select {
	case h.waiting <- struct{}{}:
	default:
		return nil, busy()
	}
	select {
	case h.running <- struct{}{}:
		return func() { <-h.running; <-h.waiting }, nil
	case <-ctx.Done():
		<-h.waiting
		return nil, busy()
	}
}

// Hash returns the hash of a password, which must not exceed MaxBytes bytes.
func (h *Hasher) Hash(ctx context.Context, password string) (string, error) {
	release, err := h.Acquire(ctx)
	if err != nil {
		return "", err
	}
	defer release()
	hash, err := bcrypt.GenerateFromPassword([]byte(password), h.Cost)
	if err != nil {
		return "", fmt.Errorf("hash password: %w", err)
	}
	return string(hash), nil
}

// DummyHash returns a hash that matches no password. For unknown users, the password is compared with it, so that
// the response takes as long as for known users.
func (h *Hasher) DummyHash() string { return fmt.Sprintf("$2a$%02d$%s", h.Cost, dummyDigest) }

// Matches is like the function Matches, but first waits for a free slot; see Acquire.
func (h *Hasher) Matches(ctx context.Context, hash, password string) (bool, error) {
	release, err := h.Acquire(ctx)
	if err != nil {
		return false, err
	}
	defer release()
	return Matches(hash, password), nil
}

// Matches reports whether hash matches the first MaxBytes bytes of the password.
func Matches(hash, password string) bool {
	return bcrypt.CompareHashAndPassword([]byte(hash), []byte(password[:min(len(password), MaxBytes)])) == nil
}
