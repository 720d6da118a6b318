package importexport

import (
	"encoding/json"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/charset"
	views "github.com/nacre-server/nacre/views/transfer"
)

// uploadLife is how long an uploaded file and the result of its import are kept.
const uploadLife = 15 * time.Minute

// Prefixes of the names in the user's stash. The ID of an upload or of its file follows.
const (
	stashUpload   = "upload/"
	stashResult   = "result/"
	stashFile     = "file/"
	stashImported = "imported/" // the namespaces of a dump that were imported without failures
)

// upload is the import of a file into one namespace. Any node can continue it.
type upload struct {
	ID, Name, Namespace string
	// File is the ID of the upload that brought the file. The namespaces of a dump share it.
	File string
	// Encoding is what the user has entered beside the file.
	Encoding charset.Encoding `json:",omitempty"`
	Dump     dumpPart         // zero for an archive

	content []byte // nil after the import, unless a dump has more namespaces
}

func (v *view) store(name string, value any) error {
	encoded, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return v.Stash(name, encoded, uploadLife)
}

// load leaves `value` unchanged if it has expired.
func (v *view) load(name string, value any) error {
	encoded, err := v.Stashed(name)
	if encoded == nil {
		return err
	}
	return json.Unmarshal(encoded, value)
}

// withUpload calls `serve` with the upload that the request names. If that was imported, it shows the result instead.
func (v *view) withUpload(serve func(*upload) error) error {
	var u upload
	if err := v.load(stashUpload+v.Value("id"), &u); err != nil {
		return err
	}
	if u.ID == "" {
		return v.expired()
	}
	var result *views.Outcome
	if err := v.load(stashResult+u.ID, &result); err != nil {
		return err
	}
	if result != nil && v.IsWrite() { // the form was sent twice
		return v.Redirect(importURL(&u))
	}
	if result != nil {
		return v.showResult(&u, result)
	}
	content, err := v.Stashed(stashFile + u.File)
	if err != nil {
		return err
	}
	if content == nil {
		return v.expired()
	}
	u.content = content
	return serve(&u)
}

func (v *view) expired() error {
	return v.showStart(fiber.StatusGone, views.TextsIn(v.Words).Expired, "")
}

// finish stores the result of an import, and releases a file that has no more namespaces.
func (v *view) finish(u *upload, result views.Outcome) error {
	if err := v.store(stashResult+u.ID, result); err != nil {
		return err
	}
	if err := v.store(stashUpload+u.ID, u); err != nil { // it must last as long as the result
		return err
	}
	if !u.Dump.Listed {
		return v.Stash(stashFile+u.File, nil, 0)
	}
	if result.Problem != "" || len(result.Failed) > 0 {
		return nil
	}
	var imported []string
	if err := v.load(stashImported+u.File, &imported); err != nil {
		return err
	}
	return v.store(stashImported+u.File, append(imported, u.Dump.Source))
}

// keepFile stores an upload with its content, and starts its lifetime.
func (v *view) keepFile(u *upload) error {
	if err := v.Stash(stashFile+u.File, u.content, uploadLife); err != nil {
		return err
	}
	return v.store(stashUpload+u.ID, u)
}
