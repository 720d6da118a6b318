package importexport

import (
	"context"
	"io"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/aescipher"
)

// Limits of one command in a bulk write.
const (
	chunkItems = 100
	chunkBytes = 1 << 20
)

// ImportRequest holds an archive and the options for importing it.
type ImportRequest struct {
	// Namespace is the canonical ID.
	Namespace string
	// File is the archive, which is Size bytes long. It is nil if none was uploaded.
	File io.ReaderAt
	Size int64
	// Policy decides what happens to existing configurations. The default of Nacos is config.Abort, which is
	// not the zero value.
	Policy config.IfPresent
	// AllowMissingKeys replaces encrypted configurations even if the archive has no data key for the new
	// content.
	AllowMissingKeys bool
	// Loose is Limits.Loose for this archive.
	Loose bool
	// Choose decides what happens to each valid configuration of the archive. `place` is the configuration's index
	// in Items. If Choose is nil, all are imported.
	Choose func(place int, it *Item) Choice
}

// Choice decides what happens to one configuration of an archive. The zero value imports it.
type Choice struct {
	// Leave excludes the configuration. The report lists it as failed if Fault is set, otherwise as skipped.
	Leave bool
	Fault *fault.Error
	// IfRevision, if not 0, is the revision that the replaced configuration must have.
	IfRevision uint64
}

// Import publishes the configurations of an archive. Nothing is written unless the whole archive is readable
// and fits into the quotas. After that, each configuration is published independently, in commands of up to
// 100. Attributes that the archive lacks stay unchanged.
//
// Import returns a fault with CodeNamespaceAbsent if the namespace doesn't exist, with CodeNoValidData if no
// entry is valid, and the errors of Open and PublishEach. If PublishEach fails, the report and the error text
// say how much was already imported.
func (s *Service) Import(ctx context.Context, by config.Actor, req ImportRequest) (Report, error) {
	if req.File == nil {
		return Report{}, emptyFault("no file uploaded")
	}
	if err := s.checkNamespace(req.Namespace); err != nil {
		return Report{}, err
	}
	if most := s.limits.MaxZIP; most > 0 && req.Size > most {
		return Report{}, fault.New(fault.Invalid, "the ZIP has %d bytes, at most %d are allowed (setting import-max-zip)", req.Size, most)
	}
	limits := s.limits
	limits.Loose = req.Loose
	a, err := Open(req.File, req.Size, limits)
	if err != nil {
		return Report{}, err
	}
	w := &writer{service: s, ctx: ctx, by: by, policy: req.Policy, report: Report{Unrecognized: a.Unrecognized}}
	if req.Loose {
		w.report.Ignored = a.Ignored
	}
	var places []int
	for place := range a.Items {
		it := &a.Items[place]
		// Open has already checked the content, so a placeholder is enough.
		if err := s.configs.Check(it.Request(req.Namespace, []byte("-"), nil)); err != nil {
			w.report.Unrecognized = append(w.report.Unrecognized, Unrecognized{Item: shown(it.Name.String()), Reason: Illegal, Text: fault.TextOf(err)})
			continue
		}
		places = append(places, place)
	}
	if len(places) == 0 {
		return Report{Unrecognized: w.report.Unrecognized}, nothingRead(w.report.Unrecognized)
	}
	choices, keys := make([]Choice, len(places)), make([]config.Key, 0, len(places))
	for i, place := range places {
		it := &a.Items[place]
		if req.Choose != nil {
			choices[i] = req.Choose(place, it)
		}
		if !choices[i].Leave {
			keys = append(keys, config.Key{Namespace: req.Namespace, Group: it.Group, DataID: it.DataID})
		}
	}
	if err := s.configs.CheckRoom(keys); err != nil {
		return Report{Unrecognized: a.Unrecognized}, err
	}
	for i, place := range places {
		if err := w.item(a, place, choices[i], &req); err != nil {
			return w.report, w.interrupted(err, len(places))
		}
	}
	return w.report, w.interrupted(w.flush(), len(places))
}

// item publishes the archive item at the given index. If the choice c or a missing data key prevents that, it adds
// the item to the report instead.
func (w *writer) item(a *Archive, place int, c Choice, req *ImportRequest) error {
	it := &a.Items[place]
	if w.aborted {
		w.skipRest(it.Name)
		return nil
	}
	held := formal(w.service.configs.Item(config.Key{Namespace: req.Namespace, Group: it.Group, DataID: it.DataID}))
	if !c.Leave && w.policy == config.Overwrite && !req.AllowMissingKeys && LosesKey(held, it.MD5, it.EncryptedDataKey) {
		c = Choice{Leave: true, Fault: MissingKey}
	}
	if c.Leave {
		w.leave(it.Name, c.Fault)
		return nil
	}
	content, err := a.Content(place)
	if err != nil {
		return err
	}
	d := it.Request(req.Namespace, content, held)
	d.IfRevision = c.IfRevision
	return w.add(d)
}

// interrupted annotates err with the number of configurations written before the error occurred.
func (w *writer) interrupted(err error, total int) error {
	if err == nil || w.report.Succeeded == 0 {
		return err
	}
	return fault.Wrap(fault.KindOf(err), err, "%d of %d configurations were imported, then: %s; repeat the import with the policy SKIP or OVERWRITE",
		w.report.Succeeded, total, fault.TextOf(err)).WithCode(fault.CodeOf(err))
}

// IsEncrypted reports whether a dataId marks content that only clients can encrypt. SDKs recognize such a dataId by
// its prefix. The result is false for the aes plugin, because the server implements that encryption, too.
func IsEncrypted(dataID string) bool {
	return strings.HasPrefix(dataID, "cipher-") && !aescipher.Applies(dataID)
}

// MissingKey is the fault for replacing an encrypted configuration with content that has no data key.
var MissingKey = fault.New(fault.Conflict, "encrypted, but the data key for the new content is missing: applications could not decrypt it. "+
	"Export it again from a server that has the key, or use --allow-missing-keys (API: allowMissingKeys=true)").WithCode(CodeMissingKey)

// MissingKeyWarning is the warning for imported content that looks encrypted but has no data key.
const MissingKeyWarning = "looks encrypted (data ID starts with cipher-), but the data key is missing: applications cannot decrypt it"

// LosesKey reports whether publishing content with this MD5 and data key would replace the existing encrypted
// content with content that applications can't decrypt. `held` is the existing entry and may be nil.
func LosesKey(held *config.Entry, md5, dataKey string) bool {
	return held != nil && held.Opaque() && dataKey == "" && held.MD5 != md5
}

func formal(it *config.Item) *config.Entry {
	if it == nil {
		return nil
	}
	return it.Formal
}

// nothingRead returns the fault for an archive without any valid entry. The fault contains the reason of the first
// Illegal entry. If no entry is Illegal, the fault has the code CodeEmpty, as in Nacos.
func nothingRead(left []Unrecognized) error {
	for _, u := range left {
		if u.Reason == Illegal {
			return fault.New(fault.Invalid, "the archive contains no valid configuration; %s: %s", u.Item, u.Text).WithCode(CodeNoValidData)
		}
	}
	return emptyFault("no entry of the form group/dataId is listed in the metadata")
}

func (s *Service) checkNamespace(id string) error {
	if id == resource.DefaultNamespace || s.exists(id) {
		return nil
	}
	return fault.New(fault.NotFound, "namespace %q does not exist", id).WithCode(CodeNamespaceAbsent)
}

// illegalName returns why a name is invalid for a configuration, or "" if it is valid. The path segments "." and
// ".." consist of allowed characters, but are rejected because the exported file would be unpacked outside its
// folder.
func illegalName(n Name) string {
	if dots(n.Group) || dots(n.DataID) {
		return "'.' and '..' are not valid names"
	}
	if err := resource.CheckKey(config.Key{Namespace: resource.DefaultNamespace, Group: n.Group, DataID: n.DataID}); err != nil {
		return strings.ToValidUTF8(err.Error(), "\uFFFD")
	}
	return ""
}

func dots(s string) bool { return s == "." || s == ".." }

// Request returns the request that publishes content with d's attributes. `held` is the configuration to replace,
// or nil if there is none. Attributes that d lacks stay unchanged.
func (d *Description) Request(namespace string, content []byte, held *config.Entry) config.PublishRequest {
	r := config.PublishRequest{
		Key:     config.Key{Namespace: namespace, Group: d.Group, DataID: d.DataID},
		Content: content, Attributes: d.Attributes, Keep: config.AllFields &^ d.given, Note: config.Note{Kind: config.NoteImport},
	}
	if held == nil || held.Type == "" {
		r.Keep &^= config.FieldType
	}
	if held != nil && r.EncryptedDataKey == "" && held.Digest() == config.MD5(content) {
		r.EncryptedDataKey = held.EncryptedDataKey
	}
	return r
}

// writer publishes requests in commands of limited size and maintains the report.
type writer struct {
	service *Service
	ctx     context.Context
	by      config.Actor
	policy  config.IfPresent
	report  Report
	drafts  []config.PublishRequest
	bytes   int
	aborted bool
}

func (w *writer) add(d config.PublishRequest) error {
	if len(w.drafts) > 0 && w.bytes+len(d.Content) > chunkBytes {
		if err := w.flush(); err != nil {
			return err
		}
		if w.aborted {
			w.skipRest(nameOf(d))
			return nil
		}
	}
	w.drafts = append(w.drafts, d)
	w.bytes += len(d.Content)
	if len(w.drafts) >= chunkItems || w.bytes >= chunkBytes {
		return w.flush()
	}
	return nil
}

func (w *writer) leave(n Name, why *fault.Error) {
	if why != nil {
		w.report.Failed = append(w.report.Failed, Failure{Name: n, Fault: why})
		return
	}
	w.report.Skipped = append(w.report.Skipped, n)
}

func (w *writer) skipRest(n Name) { w.report.Skipped = append(w.report.Skipped, n) }

func nameOf(d config.PublishRequest) Name { return Name{d.Key.Group, d.Key.DataID} }

func (w *writer) flush() error {
	if len(w.drafts) == 0 {
		return nil
	}
	outcomes, err := w.service.configs.PublishEach(w.ctx, w.by, w.drafts, w.policy)
	for i, o := range outcomes {
		n := nameOf(w.drafts[i])
		switch {
		case o.Fault != nil:
			w.report.Failed = append(w.report.Failed, Failure{Name: n, Fault: o.Fault})
		case o.Skipped && o.Existed && w.policy == config.Abort:
			w.aborted = true
			w.report.Failed = append(w.report.Failed, Failure{Name: n})
		case o.Skipped:
			w.report.Skipped = append(w.report.Skipped, n)
		default:
			w.report.Succeeded++
			if IsEncrypted(n.DataID) && w.drafts[i].EncryptedDataKey == "" {
				w.report.WithoutKey = append(w.report.WithoutKey, n)
			}
		}
	}
	clear(w.drafts)
	w.drafts, w.bytes = w.drafts[:0], 0
	return err
}
