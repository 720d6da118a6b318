package config

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/format"
	"github.com/nacre-server/nacre/server/domain/config/mask"
)

// Secrets masks the secrets in contents that are shown to users, and restores them in contents that users publish.
type Secrets struct {
	service *Service
	hidden  hiddenContents
}

// TagSecret marks a configuration whose whole content is secret.
const TagSecret = "secret"

// IsSecret reports whether the whole content is secret.
func (a *Attributes) IsSecret() bool {
	return slices.ContainsFunc(a.Tags, func(t string) bool { return strings.EqualFold(t, TagSecret) })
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
	for before, most := uint64(0), 20; ; most = 500 {
		rows, err := s.service.Queries.Revisions(ctx, k, before, most)
		for i := range rows {
			switch h := &rows[i].History; {
			case h.Op == OpDelete && h.GrayName == "" && h.body().IsSecret():
				return true, err
			case h.Op != OpDelete && h.GrayName == gray && h.At() == revision:
				return false, err
			}
		}
		if err != nil || len(rows) < most {
			return false, err
		}
		before = rows[len(rows)-1].At()
	}
}

// Rules returns the rules that find secrets.
func (s *Secrets) Rules() *mask.Rules { return s.service.opts.Secrets }

// MaskVersion returns a content of k, or of its canary `gray`, in the form that package mask needs. typ is the type of
// the configuration.
func MaskVersion(k Key, gray string, revision uint64, typ string, content []byte) mask.Version {
	return mask.Version{Type: formatOf(k, typ, content), Text: content, Name: k.Namespace + "\x00" + k.Group + "\x00" + k.DataID + "\x00" + gray, Revision: revision}
}

// Show returns a version with placeholders for its secrets; see mask.Rules.Show. The result is cached unless md5 is "".
func (s *Secrets) Show(v mask.Version, md5 string) []byte { return s.hidden.get(s.Rules(), v, md5) }

// Hide returns a content of k with its secrets replaced by placeholders. typ is the type of the configuration.
func (s *Secrets) Hide(k Key, typ string, content []byte) []byte {
	if s.IsSecret(k) {
		return []byte(mask.Placeholder)
	}
	return s.service.opts.Secrets.Hide(formatOf(k, typ, content), content)
}

// HideBody is like Hide for a version with its attributes.
func (s *Secrets) HideBody(k Key, b *Body) []byte {
	if b.IsSecret() {
		return []byte(mask.Placeholder)
	}
	return s.Hide(k, b.Type, b.Content)
}

// IsSecret reports whether the whole content is secret. b may be nil.
func (b *Body) IsSecret() bool { return b != nil && b.Attributes.IsSecret() }

// HideVersion is like HideBody for an old version, whose configuration may have been deleted.
func (s *Secrets) HideVersion(ctx context.Context, k Key, b *Body) ([]byte, error) {
	if hides, err := s.HidesVersions(ctx, k); err != nil || hides {
		return []byte(mask.Placeholder), err
	}
	return s.HideBody(k, b), nil
}

// HideHistory is like HideVersion for a row of the history.
func (s *Secrets) HideHistory(ctx context.Context, h *History) ([]byte, error) {
	return s.HideVersion(ctx, h.Key, s.service.Versions.BodyOf(h))
}

// HidePair is like Hide for two versions that are compared. Secrets that differ have different placeholders. typ is ""
// if the type is unknown. visibleKey names a secret that stays readable, "" for none.
func (s *Secrets) HidePair(typ string, before, after []byte, visibleKey string) (a, b []byte) {
	return s.Rules().HidePair(MaskVersion(Key{}, "", 0, typ, before), MaskVersion(Key{}, "", 0, typ, after), visibleKey)
}

// HideUnchanged hides the secrets in `edited` that are the same as in `stored`, the published content.
func (s *Secrets) HideUnchanged(k Key, _ bool, typ string, edited, stored []byte) []byte {
	if s.IsSecret(k) {
		if bytes.Equal(edited, stored) {
			return []byte(mask.Placeholder)
		}
		return edited
	}
	return s.Rules().HideUnchanged(MaskVersion(k, "", 0, typ, edited), MaskVersion(k, "", 0, typ, stored))
}

// HasHidden reports whether a content has placeholders for secrets.
func HasHidden(content []byte) bool { return mask.Has(content) }

// formatOf returns the format to use when scanning a content for secrets. Many contents have the type "text" only
// because their client doesn't send a type.
func formatOf(k Key, typ string, content []byte) format.Type {
	if t := format.Type(typ); t.Valid() && t != format.Text {
		return mask.Either(t)
	}
	return mask.Either(format.Detect(k.DataID, content))
}

// HideItem returns a configuration and its canaries with their secrets hidden. It caches the result.
func (s *Secrets) HideItem(it *Item) *Item {
	shown, same := &Item{Grays: make([]*Gray, len(it.Grays))}, true
	if it.Formal != nil {
		shown.Formal = s.HideEntry(it.Formal)
		same = shown.Formal == it.Formal
	}
	for i, g := range it.Grays {
		content := s.HideGray(it, g)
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

// HideGray returns the content of the canary g with its secrets hidden. It also works if the configuration's type
// has changed since the canary was published.
func (s *Secrets) HideGray(it *Item, g *Gray) []byte {
	if it.hasFormal() && it.Formal.IsSecret() {
		return []byte(mask.Placeholder)
	}
	return s.Show(mask.Version{Type: formatOf(g.Key, it.formalType(), g.Content), Text: g.Content}, g.MD5)
}

// HideEntry returns a configuration with its secrets hidden, or e itself if it has no secrets.
func (s *Secrets) HideEntry(e *Entry) *Entry {
	content := []byte(mask.Placeholder)
	if !e.IsSecret() {
		content = s.Show(mask.Version{Type: formatOf(e.Key, e.Type, e.Content), Text: e.Content}, e.MD5)
	}
	if len(content) == len(e.Content) && !mask.Has(content) {
		return e
	}
	own := *e
	own.Content = content
	return &own
}

// SecretKey returns the key for the secret at a path. Comparisons identify secrets by this key, so HidePair reveals
// all secrets that share it.
func SecretKey(path string) string { return mask.KeyOf(path) }

// Secret describes one secret in a masked content.
type Secret = mask.Secret

// HideExcept is like HideText, but leaves the secret with the name `shown` visible; pass "" to hide all. It also returns
// the list of secrets.
func (s *Secrets) HideExcept(k Key, typ string, content []byte, shown string) ([]byte, []Secret) {
	return s.service.opts.Secrets.HideExcept(formatOf(k, typ, content), content, shown)
}

// hiddenContents caches contents with hidden secrets for searches and lists.
type hiddenContents struct {
	mu    sync.Mutex
	known map[hiddenKey][]byte // nil for contents without secrets
	size  int
}

type hiddenKey struct {
	md5, name string
	revision  uint64
	t         format.Type
}

const (
	maxHidden      = 100_000
	maxHiddenBytes = 64 << 20
)

func (h *hiddenContents) get(rules *mask.Rules, v mask.Version, md5 string) []byte {
	key := hiddenKey{md5, v.Name, v.Revision, v.Type}
	h.mu.Lock()
	known, ok := h.known[key]
	h.mu.Unlock()
	if ok && md5 != "" {
		if known == nil {
			return v.Text
		}
		return known
	}
	var shown []byte
	if v.Revision == 0 {
		shown = rules.Hide(v.Type, v.Text)
	} else {
		shown = rules.Show(v)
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

// PutBack replaces the placeholders in a request's content with the published secrets that have the same keys. If
// the request has no precondition, PutBack adds one, so that the publish fails if the published version changes
// first. It returns an Invalid fault with the code mask.CodeHidden if a placeholder can't be replaced.
func (s *Secrets) PutBack(d *PublishRequest) error {
	if !mask.Has(d.Content) {
		return nil
	}
	it := s.service.state.Get(d.Key)
	var stored []byte
	var revision uint64
	typ := d.Type
	if it.hasFormal() {
		stored = it.Formal.Content
		if d.Gray != nil || d.Keep&FieldType != 0 {
			typ = it.Formal.Type
		}
		if d.Gray == nil {
			revision = it.Formal.Revision
		}
	}
	t := formatOf(d.Key, typ, d.Content)
	if d.Gray != nil {
		if g := it.Gray(d.Gray.Name); g != nil {
			stored, revision = g.Content, g.Revision
		}
	}
	content, err := stored, error(nil)
	if !s.IsSecret(d.Key) {
		content, err = s.service.opts.Secrets.Restore(t, d.Content, stored)
	} else if string(bytes.TrimSpace(d.Content)) != mask.Placeholder {
		err = fault.New(fault.Invalid, "%s stands for the whole content, which is secret; enter a new content, or leave it as it is", mask.Placeholder)
	}
	if err != nil {
		return fault.New(fault.Invalid, "%s, %s", d.Key.DataID, fault.TextOf(err)).WithCode(mask.CodeHidden)
	}
	if d.Content = content; d.IfRevision == 0 && d.CASMD5 == "" {
		d.IfRevision = revision
	}
	return nil
}

// Complete returns content with its placeholders replaced as by PutBack, for checks that need the real values. If
// that fails, it returns content unchanged.
func (s *Secrets) Complete(k Key, typ string, content []byte) []byte {
	d := PublishRequest{Key: k, Content: content, Attributes: Attributes{Type: typ}}
	if s.PutBack(&d) != nil {
		return content
	}
	return d.Content
}

// BlindMD5 returns the checksum that users get instead of an MD5 if they may not read secrets.
func (s *Secrets) BlindMD5(md5 string) string {
	if md5 == "" {
		return ""
	}
	var key []byte
	if s.service.opts.ChecksumKey != nil {
		key = s.service.opts.ChecksumKey()
	}
	if len(key) == 0 {
		return ""
	}
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte("checksum " + md5))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}
