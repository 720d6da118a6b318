package ops

import (
	"bytes"

	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Secrets is like Text for a lens that may show a single secret. It also lists the secrets of the content.
func (l Lens) Secrets(of Content) ([]byte, []config.Secret) {
	if of.v == nil || of.v.whole || l.ShowsAll() {
		return l.Text(of), nil
	}
	if !l.covers(of) {
		l = Lens{}
	}
	text, parsed := l.open(of), orNew(of.v.parsed)
	if !mask.Has(of.Using(parsed).MaskedToRead()) { // This result is cached, so a text without secrets is searched only once.
		return text, nil
	}
	return of.v.secrets.Rules().Using(parsed).HideExcept(of.version().Type, text, l.only)
}

// MayCompare reports whether the caller may learn if the secrets of two contents are equal. Without the permission to
// read them, that is only so for versions of one configuration. A guess in another configuration, or in a canary that no
// client receives, would cost nothing.
func (c Caller) MayCompare(a, b Content) bool {
	readable := a.v == nil || b.v == nil || c.readsBoth(a, b)
	if readable || !a.HasSecrets() && !b.HasSecrets() {
		return true
	}
	return a.v.key == b.v.key && (a.v.gray+b.v.gray == "" || !c.May(auth.Write, auth.OfConfig(a.v.key)))
}

// sameMasked reports whether two masked texts are equal except for the numbers of their placeholders.
func sameMasked(a, b []byte) bool { return bytes.Equal(mask.Plain(a), mask.Plain(b)) }

// Rebased returns a text that was edited from one version, with the placeholders of a later one for the secrets that
// haven't changed since.
func (o Configs) Rebased(c Caller, text []byte, from, to Content) []byte {
	wholeSecret := from.IsSecret() || to.IsSecret()
	if !mask.Has(text) || wholeSecret || !c.MayCompare(from, to) {
		return text
	}
	return o.d.Configs.Secrets.Rules().Renumber(text, from.version(), to.version(), true)
}

// Sides is like Lens.Pair, but marks no secret as changed unless the caller may compare them.
func (o Configs) Sides(c Caller, l Lens, before, after Content) (a, b []byte) {
	if c.MayCompare(before, after) {
		return l.Pair(before, after)
	}
	a, _ = l.Pair(before, before)
	b, _ = l.Pair(after, after)
	return a, b
}

// SecretsDiffer reports whether Sides would mark a secret as changed.
func (o Configs) SecretsDiffer(c Caller, before, after Content) bool {
	_, b := o.Sides(c, Lens{}, before, after)
	return bytes.Contains(b, []byte("((hidden-changed))"))
}

func (c Caller) readsBoth(a, b Content) bool { return c.reads(a.v.key) && c.reads(b.v.key) }
