package config

import (
	"cmp"
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
	"google.golang.org/protobuf/proto"
)

// Note is the reason for a change. History stores it in ext_info of the change's row.
type Note struct {
	// Comment is the comment of the author, plain text of at most MaxComment characters.
	Comment string
	// Kind is one of the Note constants, such as NoteRestore, or "" for a plain publish or removal.
	Kind string
	// From is the revision that the content was copied from, 0 for none.
	From uint64
	// LaterImportAt is set if an import creates a file in a namespace that was already in use. It is the server's
	// revision at that time.
	LaterImportAt uint64
	// Set is the ID of the change set that the change belongs to, "" for none. ChangeSet sets it.
	Set string
	// Request is the number of the approved request that was published, 0 for none.
	Request uint64
	// Emergency means that the namespace requires an approval or a rollout, but there was none. The service sets it.
	Emergency bool
	// Token is the name of the API token with which the author made the change, "" for none. The service sets it.
	Token string
	// Origin is zero unless the change was promoted from another stage.
	Origin Origin
	// Applied means that the change comes from a folder, through nacre apply.
	Applied bool
}

// Origin is the version in another stage from which a change was promoted.
type Origin struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	Revision  uint64 `json:"revision"`
	// Change is the history row of the newest change that was carried, 0 if it is unknown.
	Change int64 `json:"change,omitempty"`
}

// Key returns the configuration.
func (o Origin) Key() Key { return Key{Namespace: o.Namespace, Group: o.Group, DataID: o.DataID} }

func (o Origin) pb() *configpb.Origin {
	if o == (Origin{}) {
		return nil
	}
	return &configpb.Origin{Namespace: o.Namespace, Group: o.Group, DataId: o.DataID, Revision: o.Revision, Change: o.Change}
}

func originOf(p *configpb.Origin) Origin {
	return Origin{p.GetNamespace(), p.GetGroup(), p.GetDataId(), p.GetRevision(), p.GetChange()}
}

// The kinds of notes.
const (
	NoteRestore = "restore"
	NoteImport  = "import"
	NoteClone   = "clone"
	NotePromote = "promote"
	NoteUndo    = "undo"
)

// MaxComment is the maximum length of a comment in characters.
const MaxComment = 512

// CheckComment returns an Invalid fault if a text can't be the comment of a change.
func CheckComment(text string) error { return Note{Comment: text}.check() }

func (n Note) check() error {
	switch n.Kind {
	case "", NoteRestore, NoteImport, NoteClone, NotePromote, NoteUndo:
	default:
		return fault.New(fault.Invalid, "unknown kind %.40q in a note", n.Kind).WithCode(CodeNote)
	}
	if !utf8.ValidString(n.Comment) {
		return fault.New(fault.Invalid, "the comment must be UTF-8").WithCode(CodeNote)
	}
	if c := utf8.RuneCountInString(n.Comment); c > MaxComment {
		return fault.New(fault.Invalid, "the comment has %d characters, at most %d are allowed", c, MaxComment).WithCode(CodeNote)
	}
	for _, r := range n.Comment {
		if unicode.IsControl(r) && r != '\n' && r != '\r' && r != '\t' {
			return fault.New(fault.Invalid, "the comment must not contain control characters such as %U", r).WithCode(CodeNote)
		}
	}
	return nil
}

// IsFirstImport reports whether a file was created by an import into a namespace that wasn't in use yet. Call it only on
// the note of a file's creation.
func (n Note) IsFirstImport() bool { return n.Kind == NoteImport && n.LaterImportAt == 0 }

// StoredRevision returns the revision to store in the field "from" of commands and history rows: LaterImportAt for an
// import, and From for all other changes. The two share that field because stored rows and logged commands have
// both there.
func (n Note) StoredRevision() uint64 { return cmp.Or(n.LaterImportAt, n.From) }

// withStoredRevision reads the stored field "from" back into a note: into LaterImportAt for an import, and otherwise into From.
func (n Note) withStoredRevision(revision uint64) Note {
	if n.Kind == NoteImport {
		n.LaterImportAt = revision
	} else {
		n.From = revision
	}
	return n
}

// isCopy reports whether the change restores or copies content that this server already stored.
func (n Note) isCopy() bool {
	switch n.Kind {
	case NoteRestore, NoteUndo, NoteClone:
		return true
	}
	return false
}

// pb returns nil for an empty note, so that commands without a note keep their old encoding.
func (n Note) pb() *configpb.Note {
	if n == (Note{}) {
		return nil
	}
	return &configpb.Note{
		Comment: n.Comment, Kind: n.Kind, From: n.StoredRevision(), Set: n.Set, Request: n.Request, Emergency: n.Emergency, Token: n.Token,
		Origin: n.Origin.pb(), Applied: n.Applied,
	}
}

func noteOf(p *configpb.Note) Note {
	return Note{
		Comment: p.GetComment(), Kind: p.GetKind(), Set: p.GetSet(), Request: p.GetRequest(), Emergency: p.GetEmergency(), Token: p.GetToken(),
		Origin: originOf(p.GetOrigin()), Applied: p.GetApplied(),
	}.withStoredRevision(p.GetFrom())
}

// noteJSON is the form of a Note in ext_info of a history row. Nacos ignores these fields.
type noteJSON struct {
	Comment   string `json:"comment,omitempty"`
	Kind      string `json:"kind,omitempty"`
	From      uint64 `json:"from,omitempty"`
	Set       string `json:"set,omitempty"`
	Request   uint64 `json:"request,omitempty"`
	Emergency bool   `json:"emergency,omitempty"`
	Token     string `json:"token,omitempty"`
	Origin    Origin `json:"origin,omitzero"`
	Applied   bool   `json:"applied,omitempty"`
}

func (n Note) stored() noteJSON {
	return noteJSON{
		Comment: n.Comment, Kind: n.Kind, From: n.StoredRevision(), Set: n.Set, Request: n.Request, Emergency: n.Emergency, Token: n.Token,
		Origin: n.Origin, Applied: n.Applied,
	}
}

func (n noteJSON) note() Note {
	return Note{
		Comment: n.Comment, Kind: n.Kind, Set: n.Set, Request: n.Request, Emergency: n.Emergency, Token: n.Token, Origin: n.Origin,
		Applied: n.Applied,
	}.withStoredRevision(n.From)
}

// grayExtInfo is the ext_info column of a canary's history row.
type grayExtInfo struct {
	Name    string `json:"gray_name,omitempty"`
	SrcUser string `json:"src_user,omitempty"`
	Rule    string `json:"gray_rule,omitempty"`
	Was     uint64 `json:"was,omitempty"`
	noteJSON
}

// extInfo returns the ext_info of a history row. `was` is the revision of the replaced content, or 0 for none.
func (e *Entry) extInfo(was uint64, n Note) string {
	x := e.Attributes.extInfo()
	x.SrcUser, x.Was, x.noteJSON = e.SrcUser, was, n.stored()
	b, _ := json.Marshal(&x)
	return string(b)
}

func (g *Gray) extInfo(was uint64, n Note) string {
	b, _ := json.Marshal(grayExtInfo{g.Name, g.SrcUser, g.Rule.JSON(), was, n.stored()})
	return string(b)
}

// Note returns the reason for the row's change, the zero Note if ext_info has none.
func (h *History) Note() Note {
	var n noteJSON
	if json.Unmarshal([]byte(h.ExtInfo), &n) != nil {
		return Note{}
	}
	return n.note()
}

// InfoWith is like Info, but can hide the JSON field "origin", which names the source of a promotion. `shown` is the row's
// note as the caller may see it. The field is removed if `shown` has no origin.
func (h *History) InfoWith(shown Note) string {
	info := h.Info()
	if shown.Origin != (Origin{}) || !strings.Contains(info, `"origin"`) {
		return info
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal([]byte(info), &fields) != nil || fields["origin"] == nil {
		return info
	}
	delete(fields, "origin")
	b, _ := json.Marshal(fields)
	return string(b)
}

// Was returns the revision of the content that the row's change replaced. It is 0 if the change replaced
// nothing or if another program wrote the row.
func (h *History) Was() uint64 {
	var info struct {
		Was uint64 `json:"was"`
	}
	if json.Unmarshal([]byte(h.ExtInfo), &info) != nil {
		return 0
	}
	return info.Was
}

// recordToken adds the name of an API token to the notes of a command, so that the history shows it.
func recordToken(m proto.Message, name string) {
	add := func(n **configpb.Note) {
		*n = cmp.Or(*n, &configpb.Note{})
		(*n).Token = name
	}
	switch m := m.(type) {
	case *configpb.Publish:
		add(&m.Note)
	case *configpb.Remove:
		add(&m.Note)
	case *configpb.Promote:
		add(&m.Note)
	case *configpb.PublishMany:
		for _, i := range m.Items {
			add(&i.Note)
		}
	case *configpb.RemoveMany:
		for _, i := range m.Items {
			add(&i.Note)
		}
	case *configpb.ChangeSet:
		for _, i := range m.Items {
			if i.Publish != nil {
				add(&i.Publish.Note)
			} else if i.Promote != nil {
				add(&i.Promote.Note)
			} else {
				add(&i.Remove.Note)
			}
		}
	}
}
