package secret

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
)

// CodeKeyMissing is the code of faults for contents whose master key isn't configured.
const CodeKeyMissing fault.Code = "masterKeyMissing"

// Keyring has the keys that this node can use. It is safe for concurrent use. A nil Keyring stores contents
// unencrypted.
type Keyring struct {
	// Activate creates the first root key if a master key is configured and no root key exists yet. It does nothing
	// while any cluster node can't read encrypted contents. Set it before the first Seal. It may be nil.
	Activate func(ctx context.Context) error
	// Newer, if not nil, returns the current version of a stored root key, or nil if it is unknown. Add calls it if
	// a root key's master key isn't configured. This happens after a rotation, because the log still contains root
	// keys encrypted with former master keys.
	Newer func(id string) *Root
	// Damaged, if not nil, is called for a stored content that can't be decrypted although its key is known.
	Damaged func(name string, err error)

	mu      sync.RWMutex
	masters []*Master // the first one is preferred
	roots   map[[rootIDSize]byte]*root
	active  *root           // for new data keys; nil while contents are stored unencrypted
	since   int64           // creation time of the active key
	missing map[string]bool // ids of master keys that are needed but not configured
	lost    chan struct{}   // closed when the first entry is added to `missing`
}

// NewKeyring returns a keyring with these master keys. Without any, it stores new contents unencrypted, but can
// still decrypt contents whose root key it knows.
func NewKeyring(masters ...*Master) *Keyring {
	return &Keyring{masters: masters, roots: make(map[[rootIDSize]byte]*root), missing: make(map[string]bool), lost: make(chan struct{})}
}

// ReloadMasters replaces the master keys. Those with the IDs in `keep` remain, as former keys.
func (k *Keyring) ReloadMasters(masters []*Master, keep []string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	masters = slices.Clone(masters)
	for _, old := range k.masters {
		if slices.Contains(keep, old.ID) && !slices.ContainsFunc(masters, func(m *Master) bool { return m.ID == old.ID }) {
			masters = append(masters, old)
		}
	}
	k.masters = masters
}

// MasterIDs returns the ids of the configured master keys. The first one is preferred, the others are former ones.
func (k *Keyring) MasterIDs() []string {
	if k == nil {
		return nil
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	ids := make([]string, len(k.masters))
	for i, m := range k.masters {
		ids[i] = m.ID
	}
	return ids
}

// Active reports whether new contents are encrypted.
func (k *Keyring) Active() bool {
	if k == nil {
		return false
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	return k.active != nil
}

// NewDataKey returns the data key for a new configuration, nil if contents are stored unencrypted.
func (k *Keyring) NewDataKey(ctx context.Context) (*DataKey, error) {
	if k == nil {
		return nil, nil
	}
	k.mu.RLock()
	active, wanted := k.active, len(k.masters) > 0
	k.mu.RUnlock()
	if active == nil && wanted && k.Activate != nil {
		if err := k.Activate(ctx); err != nil {
			return nil, err
		}
		k.mu.RLock()
		active = k.active
		k.mu.RUnlock()
	}
	if active == nil {
		return nil, nil
	}
	d := &DataKey{root: active}
	_, _ = rand.Read(d.salt[:]) // never fails
	return d, nil
}

// Current reports whether d, which may be nil, may encrypt new contents. A rotation retires all earlier data keys.
func (k *Keyring) Current(d *DataKey) bool {
	if k == nil || d == nil {
		return false
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	return d.root == k.active
}

// Reseal returns a stored content and its column encrypted_data_key, encrypted with the root key `to`. A content that
// is in clear or can't be decrypted is returned unchanged.
func (k *Keyring) Reseal(to *Root, column string, stored []byte) (string, []byte) {
	name, clientKey := Split(column)
	if name == "" {
		return column, stored
	}
	from, err := k.DataKey(name)
	if err != nil || hex.EncodeToString(from.root.id[:]) == to.ID {
		return column, stored
	}
	content, err := from.Open(stored)
	d := &DataKey{root: k.unwrapped(to), salt: from.salt}
	if err != nil || d.root == nil {
		return column, stored
	}
	return d.Name() + clientKey, d.Seal(content)
}

// FixedKey returns a data key that depends only on a root key, so that equal rows of two archives stay equal.
func (k *Keyring) FixedKey(r *Root) (*DataKey, error) {
	if err := k.Learn(r); err != nil {
		return nil, err
	}
	return &DataKey{root: k.unwrapped(r)}, nil
}

// DataKey returns the data key with this name. If its root key isn't known, the error is a fault with CodeKeyMissing.
func (k *Keyring) DataKey(name string) (*DataKey, error) {
	id, salt, err := parseName(name)
	if err != nil {
		return nil, err
	}
	if k != nil {
		k.mu.RLock()
		defer k.mu.RUnlock()
		if r := k.roots[id]; r != nil {
			return &DataKey{root: r, salt: salt}, nil
		}
		if err := k.err(); err != nil {
			return nil, err
		}
	}
	return nil, fault.New(fault.Invalid, "the content is encrypted with a key that this server doesn't have").WithCode(CodeKeyMissing)
}

// Seal encrypts a content with a new data key. It returns the text to store and the key's name. If contents are
// stored unencrypted, it returns the content unchanged and the name "".
func (k *Keyring) Seal(ctx context.Context, content []byte) (key string, stored []byte, err error) {
	d, err := k.NewDataKey(ctx)
	if d == nil || err != nil {
		return "", content, err
	}
	return d.Name(), d.Seal(content), nil
}

// Open decrypts a stored content. key is the name that Seal returned.
func (k *Keyring) Open(key string, stored []byte) ([]byte, error) {
	if !IsSealed(key) {
		return stored, nil
	}
	d, err := k.DataKey(key)
	if err != nil {
		return nil, err
	}
	return d.Open(stored)
}

// Add makes a stored root key usable. The newest one is used for new data keys. Add returns false if the key's master key
// isn't configured; Err then has the reason.
func (k *Keyring) Add(r *Root) bool {
	if k.Newer != nil && k.unwrapped(r) == nil {
		r = cmp.Or(k.Newer(r.ID), r)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	known := k.learn(r)
	if known == nil {
		if len(k.missing) == 0 {
			close(k.lost)
		}
		k.missing[r.Master] = true
		return false
	}
	if k.active == nil || r.CreatedMs >= k.since {
		k.active, k.since = known, r.CreatedMs
	}
	return true
}

// Use makes a root key that was added the one for new data keys, even if it isn't the newest.
func (k *Keyring) Use(r *Root) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if known := k.learn(r); known != nil {
		k.active, k.since = known, r.CreatedMs
	}
}

// unwrapped is like learn, but locks k.mu.
func (k *Keyring) unwrapped(r *Root) *root {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.learn(r)
}

// Learn makes the root key of another server usable for decryption, until this process ends.
func (k *Keyring) Learn(r *Root) error {
	if k != nil && k.unwrapped(r) != nil {
		return nil
	}
	return fault.New(fault.Invalid, "the contents are encrypted with the master key %s, which this server lacks", r.Master).
		WithCode(CodeKeyMissing)
}

// learn returns the decrypted root key, nil if its master key isn't configured. k.mu must be held.
func (k *Keyring) learn(r *Root) *root {
	id, err := r.id()
	if err != nil {
		return nil
	}
	if known := k.roots[id]; known != nil {
		return known
	}
	for _, m := range k.masters {
		if m.ID != r.Master {
			continue
		}
		if key, err := m.unwrap(r); err == nil {
			k.roots[id] = &root{id: id, key: key}
		}
	}
	return k.roots[id]
}

// NewRoot returns a new root key, encrypted with the preferred master key, or nil if no master key is configured.
// The key can't be used until it has been stored and passed to Add.
func (k *Keyring) NewRoot(createdMs int64) *Root {
	k.mu.RLock()
	defer k.mu.RUnlock()
	if len(k.masters) == 0 {
		return nil
	}
	return k.masters[0].wrap(newRoot(), createdMs)
}

// Rewrap returns a stored root key encrypted with the preferred master key. It returns r itself if r already uses
// that key.
func (k *Keyring) Rewrap(r *Root) (*Root, error) {
	id, err := r.id()
	if err != nil {
		return nil, err
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	known := k.roots[id]
	switch {
	case known == nil || len(k.masters) == 0:
		return nil, fault.New(fault.Unavailable, "this node doesn't have the master key %s", r.Master).WithCode(CodeKeyMissing)
	case k.masters[0].ID == r.Master:
		return r, nil
	}
	return k.masters[0].wrap(known, r.CreatedMs), nil
}

// Err returns an error if stored contents need a master key that isn't configured. The error names the cause and
// the fix.
func (k *Keyring) Err() error {
	if k == nil {
		return nil
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	return k.err()
}

// Lost returns a channel that is closed when a stored root key needs a master key that isn't configured. Err then has the
// reason.
func (k *Keyring) Lost() <-chan struct{} { return k.lost }

// err is like Err, but the caller must hold k.mu.
func (k *Keyring) err() error {
	if len(k.missing) == 0 {
		return nil
	}
	var need, have []string
	for id := range k.missing {
		need = append(need, id)
	}
	slices.Sort(need)
	for _, m := range k.masters {
		have = append(have, m.ID)
	}
	const fix = "; set master-key-file, master-key-command or NACRE_MASTER_KEY to the key with which the data was written. " +
		"If that key is lost, so is this data: move the data folder away or use an empty database, start again, and restore a backup"
	if len(have) == 0 {
		return fault.New(fault.Invalid, "the stored contents are encrypted with the master key %s, but no master key is configured"+fix,
			strings.Join(need, ", ")).WithCode(CodeKeyMissing)
	}
	return fault.New(fault.Invalid, "the stored contents are encrypted with the master key %s, but the configured key is %s"+fix,
		strings.Join(need, ", "), strings.Join(have, ", ")).WithCode(CodeKeyMissing)
}
