package ops

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Content is the stored text of one version. Its methods, and every way to print it, give the text with its secrets
// hidden. The secrets come only from Configs.Text and Lens. The zero value is an empty text.
type Content struct{ v *stored }

// stored is one version of a configuration or canary.
type stored struct {
	secrets  *config.Secrets
	key      config.Key
	gray     string // name of the canary, "" for the configuration itself
	revision uint64
	typ      string
	text     []byte
	md5      string
	whole    bool // all of the text is secret
	// parsed has the contents of the current job, nil for none; see Content.Using.
	parsed *format.Contents
}

// Masked returns the text with placeholders for its secrets. It must not be modified.
func (c Content) Masked() []byte {
	switch v := c.v; {
	case v == nil:
		return nil
	case v.whole:
		return []byte(mask.Placeholder)
	default:
		return v.secrets.Show(c.version(), v.md5)
	}
}

// MaskedToRead returns the content with its secrets hidden, for a text that won't be edited. It is faster than Masked, because its
// placeholders lack the references that are needed to restore the secrets after an edit.
func (c Content) MaskedToRead() []byte {
	if c.v == nil || c.v.whole {
		return c.Masked()
	}
	version := c.version()
	version.Name, version.Revision = "", 0 // Only references need them, and files with equal texts then share one cached result.
	return c.v.secrets.Show(version, c.v.md5)
}

// version returns the content in the form that package mask needs.
func (c Content) version() mask.Version {
	if c.v == nil {
		return mask.Version{}
	}
	v := mask.VersionOf(c.v.key, c.v.gray, c.v.revision, c.v.typ, c.v.text)
	v.Parsed = c.v.parsed
	return v
}

// withText returns a Content of the same configuration with another text. That text isn't a stored version, so it has no revision or MD5.
func (c Content) withText(text []byte) Content {
	v := *c.v
	v.text, v.revision, v.md5 = text, 0, ""
	return Content{&v}
}

// HasSecrets reports whether Masked hides anything.
func (c Content) HasSecrets() bool { return c.v != nil && !bytes.Equal(c.Masked(), c.v.text) }

// IsSecret reports whether the whole text is hidden, because of the tag secret.
func (c Content) IsSecret() bool { return c.v != nil && c.v.whole }

// Revision returns the revision of the version, 0 for a text that isn't stored.
func (c Content) Revision() uint64 {
	if c.v == nil {
		return 0
	}
	return c.v.revision
}

// Size returns the length of the stored text in bytes.
func (c Content) Size() int { return len(c.clear()) }

func (c Content) clear() []byte {
	if c.v == nil {
		return nil
	}
	return c.v.text
}

// String returns the masked text.
func (c Content) String() string { return string(c.Masked()) }

// Format prints the masked text, whatever the verb.
func (c Content) Format(f fmt.State, _ rune) { _, _ = f.Write(c.Masked()) }

// MarshalJSON returns the masked text as a JSON string.
func (c Content) MarshalJSON() ([]byte, error) { return json.Marshal(c.String()) }

// LogValue returns the masked text.
func (c Content) LogValue() slog.Value { return slog.StringValue(c.String()) }

// checksum stands in for the MD5 of a version, with which a short secret could be found by trying all values. It
// changes with every revision, and says nothing about the content.
func checksum(k config.Key, gray string, revision uint64) string {
	return config.MD5([]byte(strings.Join([]string{"checksum", k.Namespace, k.Group, k.DataID, gray, strconv.FormatUint(revision, 10)}, "\x00")))
}

// shownMD5 returns the MD5 of a version, or its checksum if the caller may not read secrets.
func (c Caller) shownMD5(k config.Key, gray string, revision uint64, md5 string) string {
	if md5 == "" || c.reads(k) {
		return md5
	}
	return checksum(k, gray, revision)
}

// md5Of is like shownMD5. Callers who may only write also get the MD5 of a content without secrets, to compare it
// with their files.
func (c Caller) md5Of(of Content) string {
	v := of.v
	if v == nil {
		return ""
	}
	if c.reads(v.key) {
		return v.md5
	}
	onlyWrites := !c.May(auth.View, auth.OfConfig(v.key))
	if onlyWrites && v.text != nil && !of.HasSecrets() {
		return v.md5
	}
	return checksum(v.key, v.gray, v.revision)
}

// Text returns a content for an API: with its secrets if the caller may read them, which is a reveal, but masked for a console
// login, as on the pages. It must not be modified.
func (o Configs) Text(c Caller, of Content) []byte {
	if !c.getsClear(of) {
		return of.Masked()
	}
	return c.revealed(of)
}

// getsClear reports whether Text leaves the secrets in a content.
func (c Caller) getsClear(of Content) bool {
	return of.v != nil && c.from.Session == "" && c.reads(of.v.key)
}

// workingText is like Text for a text that isn't sent to the caller, so it is no reveal.
func (c Caller) workingText(of Content) []byte {
	if !c.getsClear(of) {
		return of.Masked()
	}
	return of.v.text
}

// Lens shows contents on a page. The zero value hides all secrets, and one from Configs.Reveal shows those of one
// configuration.
type Lens struct {
	key config.Key
	// only names the one secret that is shown, "" for all.
	only string
	// by is nil in the zero value.
	by *Caller
}

// Reveal returns a Lens that shows the secret of k with this name, or all for "". It needs the permission to read. The lens records
// a reveal when it shows a content with secrets.
func (o Configs) Reveal(c Caller, k config.Key, name string) (Lens, error) {
	if err := c.refuseReveal(k, c.finalDenial(auth.Read, auth.OfConfig(k))); err != nil {
		return Lens{}, err
	}
	return Lens{k, name, &c}, nil
}

// ShowsAll reports whether the lens shows all secrets of its configuration.
func (l Lens) ShowsAll() bool { return l.key != (config.Key{}) && l.only == "" }

func (l Lens) covers(of Content) bool { return of.v == nil || of.v.key == l.key }

// open returns a content with its secrets. Unless the lens hides all of them, that is a reveal.
func (l Lens) open(of Content) []byte {
	if l.by == nil {
		return of.clear()
	}
	return l.by.revealed(of)
}

// Text returns a content as the lens shows it.
func (l Lens) Text(of Content) []byte {
	if l.ShowsAll() && l.covers(of) {
		return l.open(of)
	}
	return of.Masked()
}

// Pair returns the two sides of a comparison as the lens shows them. A hidden value that differs is marked in b.
func (l Lens) Pair(before, after Content) (a, b []byte) {
	if !l.covers(before) || !l.covers(after) {
		l = Lens{}
	}
	a, b = l.open(before), l.open(after)
	switch {
	case l.ShowsAll(), before.v == nil && after.v == nil:
		return a, b
	case before.IsSecret() || after.IsSecret():
		changed := len(a) > 0 && !bytes.Equal(a, b)
		if len(a) > 0 {
			a = []byte(mask.Placeholder)
		}
		if len(b) > 0 {
			b = []byte(mask.Placeholder)
			if changed {
				b = []byte("((hidden-changed))")
			}
		}
		return a, b
	}
	return cmp.Or(before.v, after.v).secrets.Rules().HidePair(before.version(), after.version(), l.only)
}
