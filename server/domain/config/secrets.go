package config

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/content/mask"
)

// Secrets reports which contents are secret as a whole, and caches contents with their secrets hidden.
type Secrets struct {
	service *Service
	hidden  hiddenContents
}

// TagSecret marks a configuration whose whole content is secret.
const TagSecret = "secret"

// IsSecret reports whether the whole content is secret.
func (a *Attributes) IsSecret() bool {
	return slices.ContainsFunc(a.Tags, func(t string) bool { return strings.EqualFold(strings.TrimSpace(t), TagSecret) })
}

// IsSecret reports whether the whole content of k is secret, in all its versions.
func (s *Secrets) IsSecret(k Key) bool {
	it := s.service.state.Get(k)
	return it.hasFormal() && it.Formal.IsSecret()
}

// HidesVersions reports whether all old versions of k must be hidden completely. For a deleted configuration, this
// depends on its last version, because canaries and versions that predate TagSecret don't carry the tag themselves.
func (s *Secrets) HidesVersions(ctx context.Context, k Key) (bool, error) {
	if s.service.state.Get(k).hasFormal() {
		return s.IsSecret(k), nil
	}
	last, err := s.LastAttributes(ctx, k)
	return last.IsSecret(), err
}

// LastAttributes returns the attributes that a deleted configuration had last. They are zero if its history is empty.
func (s *Secrets) LastAttributes(ctx context.Context, k Key) (Attributes, error) {
	ends, err := s.service.Queries.HistoryEnds(ctx, k)
	for _, e := range ends {
		if e.Newest.GrayName == "" {
			return e.Newest.body().Attributes, err
		}
	}
	return Attributes{}, err
}

// HidesVersion is like HidesVersions for one version, which also stays hidden if the configuration was later deleted
// with TagSecret and created again.
func (s *Secrets) HidesVersion(ctx context.Context, k Key, gray string, revision uint64) (bool, error) {
	if hides, err := s.HidesVersions(ctx, k); hides || err != nil || revision != 0 && revision == s.service.state.Get(k).revisionOf(gray) {
		return hides, err
	}
	removals, err := s.service.Queries.Removals(ctx, k, revision, TagSecret)
	return slices.ContainsFunc(removals, (*History).deletesSecret), err
}

// HidesNoVersion reports for each of these keys whether HidesVersion is false for all its versions. It takes one query, and more
// only for deleted configurations.
func (s *Secrets) HidesNoVersion(ctx context.Context, keys []Key) (map[Key]bool, error) {
	removed, err := s.service.Queries.KeysWithRemoval(ctx, keys, TagSecret)
	if err != nil {
		return nil, err
	}
	isOpen := make(map[Key]bool, len(keys))
	for _, k := range keys {
		hides, err := s.HidesVersions(ctx, k)
		if err != nil {
			return nil, err
		}
		isOpen[k] = !hides && !removed[k]
	}
	return isOpen, nil
}

// Rules returns the rules that find secrets.
func (s *Secrets) Rules() *mask.Rules { return s.service.opts.Secrets }

// IsSecret reports whether the whole content is secret. b may be nil.
func (b *Body) IsSecret() bool { return b != nil && b.Attributes.IsSecret() }

// HideItem returns a configuration and its canaries with their secrets hidden. It caches the result.
func (s *Secrets) HideItem(it *Item) *Item {
	shown, same := &Item{Grays: make([]*Gray, len(it.Grays))}, true
	if it.Formal != nil {
		shown.Formal = s.HideEntry(it.Formal)
		same = shown.Formal == it.Formal
	}
	for i, g := range it.Grays {
		content := s.hideGray(it, g)
		if shown.Grays[i] = g; len(content) != len(g.Content) || mask.Has(content) {
			own := *g
			own.Content, shown.Grays[i], same = content, &own, false
		}
	}
	if same {
		return it
	}
	return shown
}

// hideGray returns the content of the canary g with its secrets hidden. It also works if the configuration's type
// has changed since the canary was published.
func (s *Secrets) hideGray(it *Item, g *Gray) []byte {
	if it.hasFormal() && it.Formal.IsSecret() {
		return []byte(mask.Placeholder)
	}
	return s.Show(mask.Version{Type: mask.TypeOf(g.Key, it.formalType(), g.Content), Text: g.Content}, g.MD5)
}

// HideEntry returns a configuration with its secrets hidden, or e itself if it has no secrets.
func (s *Secrets) HideEntry(e *Entry) *Entry {
	content := []byte(mask.Placeholder)
	if !e.IsSecret() {
		content = s.Show(mask.Version{Type: mask.TypeOf(e.Key, e.Type, e.Content), Text: e.Content}, e.MD5)
	}
	if len(content) == len(e.Content) && !mask.Has(content) {
		return e
	}
	own := *e
	own.Content = content
	return &own
}

// SecretKey returns the key for the secret at a path. Comparisons identify secrets by this key, so they reveal all
// secrets that share it.
func SecretKey(path string) string { return mask.KeyOf(path) }

// Secret describes one secret in a masked content.
type Secret = mask.Secret

// hiddenContents caches contents with hidden secrets for searches and lists.
type hiddenContents struct {
	mu    sync.Mutex
	known map[hiddenKey][]byte // nil for contents without secrets
	size  int
}

type hiddenKey struct {
	md5, name string
	revision  uint64
	t         mask.Type
}

const (
	maxHidden      = 100_000
	maxHiddenBytes = 64 << 20
)

// Show returns a version with placeholders for its secrets; see mask.Rules.Show. The result is cached unless md5 is "".
func (s *Secrets) Show(v mask.Version, md5 string) []byte {
	h, key := &s.hidden, hiddenKey{md5, v.Name, v.Revision, v.Type}
	h.mu.Lock()
	known, ok := h.known[key]
	h.mu.Unlock()
	if ok {
		if known == nil {
			return v.Text
		}
		return known
	}
	var shown []byte
	if v.Revision == 0 {
		shown = s.Rules().Using(v.Parsed).Hide(v.Type, v.Text)
	} else {
		shown = s.Rules().Show(v)
	}
	if md5 == "" {
		return shown
	}
	if known = shown; !mask.Has(shown) {
		known = nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.size += len(known); h.known == nil || len(h.known) >= maxHidden || h.size > maxHiddenBytes {
		h.known, h.size = make(map[hiddenKey][]byte), len(known)
	}
	h.known[key] = known
	return shown
}
