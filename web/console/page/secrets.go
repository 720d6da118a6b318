package page

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// Secrets hides the secrets in configuration content until Reveal is called. Pages must pass all content that they
// show through its Hide methods. Package textview does so for all comparisons.
type Secrets struct {
	request *Request
	// Revealed means that the page shows secrets; see Reveal.
	Revealed bool
	// HideAll means that the page is about a configuration whose whole content is secret.
	HideAll bool
	// Shown is the name of the only secret that the page shows, "" for none; see RevealOne.
	Shown string
}

// Hide returns the content of configuration k with its secrets hidden, unless they were revealed. typ is the content's
// type.
func (s *Secrets) Hide(k config.Key, typ string, content []byte) []byte {
	if s.Revealed {
		return content
	}
	return s.request.Configs.Secrets.Hide(k, typ, content)
}

// HideGray is like Hide, for the content of canary g.
func (s *Secrets) HideGray(it *config.Item, g *config.Gray) []byte {
	if s.Revealed {
		return g.Content
	}
	return s.request.Configs.Secrets.HideGray(it, g)
}

// HideEntry is like Hide, for a configuration entry.
func (s *Secrets) HideEntry(e *config.Entry) *config.Entry {
	if s.Revealed || e == nil {
		return e
	}
	return s.request.Configs.Secrets.HideEntry(e)
}

// HidePair hides the secrets in the two sides of a comparison, unless they were revealed. typ is their type, "" if
// it is unknown.
func (s *Secrets) HidePair(typ string, before, after []byte) (a, b []byte) {
	if s.Revealed {
		return before, after
	}
	if !s.HideAll {
		return s.request.Configs.Secrets.HidePair(typ, before, after, s.Shown)
	}
	if a = before; len(before) > 0 {
		a = []byte("((hidden))")
	}
	if b = a; !bytes.Equal(before, after) {
		b = []byte("((hidden-changed))")
	}
	return a, b
}

// Readable reports whether the user may reveal the secrets of a configuration, and export or copy them.
func (s *Secrets) Readable(k config.Key) bool {
	r := s.request
	return !r.Settings.Auth && !r.User.Foreign() || r.Auth.May(r.User, auth.Read, auth.OfConfig(k))
}

// MD5 returns the given MD5 of a version of k unchanged if the user may see the secrets of k. Otherwise it returns
// a substitute checksum.
func (s *Secrets) MD5(k config.Key, md5 string) string {
	if s.Readable(k) {
		return md5
	}
	return s.request.Configs.Secrets.BlindMD5(md5)
}

// ForUse returns e for an export or a copy. Its secrets are hidden unless the user may read them.
func (s *Secrets) ForUse(e *config.Entry) *config.Entry {
	if s.Readable(e.Key) {
		return e
	}
	return s.request.Configs.Secrets.HideEntry(e)
}

// RevealForm returns the form that reloads the page with the secrets of k revealed. It returns nil if the page has
// no hidden secrets, or if the user may not see them. `action` is the form's action URL.
func (s *Secrets) RevealForm(k config.Key, action string, hidden bool) *components.Reveal {
	if !hidden || s.Revealed || !s.Readable(k) {
		return nil
	}
	r := s.request
	return &components.Reveal{Action: action, CSRF: r.CSRF(), Text: components.SecretTextsIn(r.Words).Reveal}
}

// HasHidden reports whether content has placeholders for secrets.
func HasHidden(content []byte) bool { return config.HasHidden(content) }

// Reveal lets the rest of this request show secrets of k, and records it in the audit log. revision is the version that
// the page shows, 0 for the current one. Reveal returns a Denied fault if the user may not see secrets.
func (s *Secrets) Reveal(k config.Key, revision uint64) error {
	err := s.record(k, revision, "")
	s.Revealed = err == nil
	return err
}

// RevealOne is like Reveal for a single secret.
func (s *Secrets) RevealOne(k config.Key, revision uint64, name string) error {
	err := s.record(k, revision, name)
	if err == nil {
		s.Shown = name
	}
	return err
}

// record writes to the audit log that the user revealed the secret with this name, or all secrets if name is "".
func (s *Secrets) record(k config.Key, revision uint64, name string) error {
	r := s.request
	d := journal.AuditRecord{Action: "config.reveal", User: r.User.Name, IP: r.ClientIP(r.Ctx), Namespace: k.Namespace, Group: k.Group, Name: k.DataID}
	if d.Part = name; revision != 0 {
		d.Part = strings.TrimPrefix(name+", revision "+strconv.FormatUint(revision, 10), ", ")
	}
	var err error
	if !s.Readable(k) {
		err = fault.New(fault.Denied, "%s", i18n.Fill(components.SecretTextsIn(r.Words).Denied, r.User.Name, k.String())).WithCode(auth.CodeMayNot)
	}
	r.Note(journal.ByConsole, d, err)
	return err
}
