package page

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"maps"
	"net/url"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/views/components"
)

// paramForm is the query parameter with the ID of a kept form.
const paramForm = "form"

// A form is kept for formLife, or for largeFormLife if it has more than largeForm bytes.
const (
	formLife      = 8 * time.Hour
	largeFormLife = 15 * time.Minute
	largeForm     = 1 << 20
)

// stashCipher returns the cipher for the signed-in user's values.
func (r *Request) stashCipher() (cipher.AEAD, error) {
	key := sha256.Sum256([]byte(Derive(r.inputKey(), "stash")))
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// stashName depends on the key, so that a value with another key counts as expired.
func (r *Request) stashName(name string) string { return Derive(r.inputKey(), "name "+name) }

// Stash keeps a value in memory for later requests of this user to any node. A nil value deletes.
func (r *Request) Stash(name string, value []byte, life time.Duration) error {
	c, err := r.stashCipher()
	if err != nil {
		return err
	}
	if value != nil {
		value = c.Seal(nil, nil, value, []byte(name))
	}
	return r.Ops.Drafts.Stash(r.Ctx.UserContext(), r.Caller(), r.stashName(name), value, life)
}

// Stashed returns a value of Stash, nil if it has expired.
func (r *Request) Stashed(name string) ([]byte, error) {
	sealed, err := r.Ops.Drafts.Stashed(r.Ctx.UserContext(), r.Caller(), r.stashName(name))
	if sealed == nil {
		return nil, err
	}
	c, err := r.stashCipher()
	if err != nil {
		return nil, err
	}
	return c.Open(nil, nil, sealed, []byte(name))
}

// Form returns a copy of the submitted fields, without the CSRF token and the address of the form's page.
func (r *Request) Form() url.Values {
	fields := url.Values{}
	for name, value := range r.Ctx.Context().PostArgs().All() {
		fields.Add(string(name), string(value))
	}
	if form, err := r.Ctx.MultipartForm(); err == nil {
		maps.Copy(fields, form.Value)
	}
	fields.Del("csrf")
	fields.Del(components.FieldFormPage)
	return fields
}

// KeepForm gives the answer to a form an address, which Here then returns. The handler of that address gets the fields
// with LoadForm, so that the page survives Back and reload.
func (r *Request) KeepForm(address string, fields url.Values) error {
	id := NewSecret()
	encoded := fields.Encode()
	life := formLife
	if len(encoded) > largeForm {
		life = largeFormLife
	}
	r.address = AddQuery(address, paramForm+"="+id)
	return r.Stash("form/"+id, []byte(encoded), life)
}

// LoadForm makes the kept form that the address names the form of this request. The request stays read-only: see IsWrite.
// `expired` means that the address names a form that this user doesn't have.
func (r *Request) LoadForm() (expired bool, _ error) {
	id := r.Ctx.Query(paramForm)
	if id == "" || r.IsWrite() {
		return false, nil
	}
	encoded, err := r.Stashed("form/" + id)
	if encoded == nil {
		return true, err
	}
	r.Ctx.Context().PostArgs().ParseBytes(encoded)
	r.loadedForm = true
	return false, nil
}

// KeptFormQuery returns the query parameter that names the form which this request has kept or was sent with, "" for none.
func (r *Request) KeptFormQuery() string {
	id := r.Ctx.Query(paramForm)
	if kept, err := url.Parse(r.address); err == nil && kept.Query().Has(paramForm) {
		id = kept.Query().Get(paramForm)
	}
	if id == "" {
		return ""
	}
	return url.Values{paramForm: {id}}.Encode()
}

// HasForm reports whether the request has submitted or loaded a form.
func (r *Request) HasForm() bool { return r.IsWrite() || r.loadedForm }

// IsNavigation reports whether a browser shows the response as a page. It is false for a part of a page, for a download,
// and for scripts, which expect the answer to a form without a redirect.
func (r *Request) IsNavigation() bool {
	return strings.Contains(r.Ctx.Get(fiber.HeaderAccept), "application/xhtml+xml") && r.Ctx.Query("file") == ""
}
