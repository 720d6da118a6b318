package ai

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Kind is one of the registries that have versions: Servers or Agents.
type Kind struct {
	noun string
	// An index is <ID><suffix> in `group`, and a version <ID>-<version><versionSuffix> in versionGroup.
	group, suffix, versionGroup, versionSuffix string
	// summary lists the fields that an index copies from its latest version, and latestFlag marks that version.
	summary, latestFlag string
	shape               string // of versions and indexes
	name                *regexp.Regexp
	nameRule            string
	absent, noVersion   fault.Code
}

// The kinds.
var (
	Servers = &Kind{
		noun: "MCP server", group: "mcp-server-versions", suffix: "-mcp-versions.json", versionGroup: "mcp-server", versionSuffix: "-mcp-server.json",
		summary: "id name description protocol frontProtocol repository capabilities enabled", latestFlag: "is_latest", shape: serverShape,
		name: regexp.MustCompile(`^[\w./-]{1,128}$`), nameRule: "at most 128 letters, digits, '_', '-', '.' and '/'",
		absent: CodeNoServer, noVersion: CodeNoServerVersion,
	}
	Agents = &Kind{
		noun: "agent", group: "agent", versionGroup: "agent-version",
		summary: "name description version protocolVersion iconUrl capabilities skills registrationType", latestFlag: "latest", shape: cardShape,
		name: regexp.MustCompile(`^[ -~]{1,64}$`), nameRule: "at most 64 printable ASCII characters",
		absent: CodeNoAgent, noVersion: CodeNoAgentVersion,
	}
)

// kindOf returns the kind whose indexes are in the group of k, or nil.
func kindOf(k config.Key) *Kind {
	switch k.Group {
	case Servers.group:
		return Servers
	case Agents.group:
		return Agents
	}
	return nil
}

func (k *Kind) indexKey(namespace, id string) config.Key {
	return config.Key{Namespace: namespace, Group: k.group, DataID: id + k.suffix}
}

// CheckName returns an Invalid fault unless a server or agent can have this name.
func (k *Kind) CheckName(name string) error {
	if name == "" {
		return missing("the name of the " + k.noun)
	}
	if !k.name.MatchString(name) {
		return invalid("invalid %s name %.130q, must have %s", k.noun, name, k.nameRule)
	}
	return nil
}

// NotFound returns the fault for an unknown name or ID.
func (k *Kind) NotFound(namespace, name string) error {
	return fault.New(fault.NotFound, "%s %.130q not found in namespace %s", k.noun, name, namespace).WithCode(k.absent)
}

// A version is part of data IDs and service names. With a colon, two agents could share a service.
var validVersion = regexp.MustCompile(`^[\w.-]{1,64}$`)

func checkVersion(field, version string) error {
	if version == "" {
		return missing(field)
	}
	if !validVersion.MatchString(version) {
		return invalid("invalid version %.70q, must have at most 64 letters, digits, '_', '-' and '.'", version)
	}
	return nil
}

// Index is the configuration that lists the versions of a server or agent. Each caller gets its own copy.
type Index struct {
	Kind            *Kind
	Namespace, Name string
	// ID starts the data IDs: a UUID for a server, the encoded name for an agent.
	ID string

	x     *Catalog
	doc   Doc
	entry *config.Entry // nil for a new one
}

func (ix *Index) details() []Doc { return ix.doc.List("versionDetails") }

// Versions returns the versions in the order of their creation.
func (ix *Index) Versions() (list []string) {
	for _, d := range ix.details() {
		list = append(list, d.Text("version"))
	}
	return list
}

// Latest returns the version that is marked as the latest or, if there is none, the last one.
func (ix *Index) Latest() string {
	if latest := ix.doc.Text("latestPublishedVersion"); ix.detail(latest) != nil {
		return latest
	}
	return ix.last()
}

func (ix *Index) last() string {
	list := ix.details()
	return list[len(list)-1].Text("version")
}

// detail returns the entry of a version, nil if there is none.
func (ix *Index) detail(version string) Doc {
	for _, d := range ix.details() {
		if d.Text("version") == version {
			return d
		}
	}
	return nil
}

// markLatest sets the flag in all entries, and returns them.
func (ix *Index) markLatest() []Doc {
	latest, list := ix.Latest(), ix.details()
	for _, d := range list {
		d[ix.Kind.latestFlag] = d.Text("version") == latest
	}
	return list
}

func (ix *Index) key(group, version, suffix string) config.Key {
	return config.Key{Namespace: ix.Namespace, Group: group, DataID: ix.ID + "-" + version + suffix}
}

func (ix *Index) versionKey(version string) config.Key {
	return ix.key(ix.Kind.versionGroup, version, ix.Kind.versionSuffix)
}

// VersionKey returns the configuration that stores a version of the server or agent with this summary.
func (k *Kind) VersionKey(namespace string, summary Doc, version string) config.Key {
	ix := Index{Kind: k, Namespace: namespace, ID: summary.Text("id")}
	if k == Agents {
		ix.ID = agentKey(summary.Text("name"))
	}
	return ix.versionKey(version)
}

// stored returns the document of a version with its secrets. It is nil if there is none, or if it belongs to another
// name: version b-1 of the agent a has the same data ID as version 1 of a-b.
func (ix *Index) stored(version string) (Doc, *config.Entry) {
	e := ix.x.entry(ix.versionKey(version))
	if e == nil {
		return nil, nil
	}
	if d, err := decode(e.Content); err == nil && d.Text("name") == ix.Name {
		return d, e
	}
	return nil, e
}

func (ix *Index) noVersion(version string) error {
	return fault.New(fault.NotFound, "%s %q has no version %.70q", ix.Kind.noun, ix.Name, version).WithCode(ix.Kind.noVersion)
}

// Mode says what a release does if the name or the version exists.
type Mode uint8

const (
	// Add creates the server or agent, or adds a version to it, as SDKs do.
	Add Mode = iota
	// Create needs a new name.
	Create
	// Update needs an existing name, and adds or replaces the version.
	Update
)

// File is the new content of a configuration.
type File struct {
	Key config.Key
	// Content is nil to delete the configuration.
	Content []byte
	// Attributes are for a new configuration.
	Attributes config.Attributes
	// Base is the revision that the change is based on, 0 if the configuration must not exist.
	Base uint64
}

// Edit is what a release or deletion changes.
type Edit struct {
	// ID is that of the index.
	ID string
	// Files must be changed atomically and in this order, so that no reader finds a version without its files.
	Files []File
	// Exposed are other services whose instances become endpoints.
	Exposed []naming.Key
	// Direct is the fixed endpoint to register afterwards, or nil.
	Direct *Direct
	// Unused are the server's own services that no version refers to any longer.
	Unused []naming.Key
}

// file adds the change of a configuration that is now `base`, which may be nil. A nil document deletes it.
func (e *Edit) file(ix *Index, k config.Key, base *config.Entry, d Doc) {
	f := File{Key: k, Attributes: config.Attributes{Type: "json", AppName: ix.Name, Tags: []string{"nacos.internal.config=" + k.Group}}}
	if ix.Kind == Servers {
		f.Attributes.Tags[0] = "nacos.internal.config=mcp"
	}
	if tag := "mcpServerName=" + ix.Name; k.Group == Servers.group && len(tag) <= config.MaxTagLength {
		f.Attributes.Tags = append(f.Attributes.Tags, tag)
	}
	if base != nil {
		f.Base = base.Revision
	}
	if d != nil {
		f.Content = d.encode()
	}
	if d != nil || base != nil {
		e.Files = append(e.Files, f)
	}
}

func occupied(k config.Key) error {
	return fault.New(fault.Conflict, "the configuration %s is damaged or belongs to something else; restore or delete it, or choose another name or version", k)
}

// open returns the index that a release changes: ix or, if that is nil, a new one with this ID.
func (x *Catalog) open(kind *Kind, ix *Index, mode Mode, namespace, name, id string) (*Index, error) {
	switch k := kind.indexKey(namespace, id); {
	case ix != nil && mode == Create:
		return nil, fault.New(fault.Conflict, "%s %q already exists", kind.noun, name)
	case ix != nil:
		return ix, nil
	case mode == Update:
		return nil, kind.NotFound(namespace, name)
	default:
		if other := x.load(k); other != nil && other.Name == name {
			return x.open(kind, other, mode, namespace, name, id) // just created, and not in the catalog yet
		} else if x.entry(k) != nil {
			return nil, occupied(k)
		}
	}
	return &Index{Kind: kind, Namespace: namespace, Name: name, ID: id, x: x, doc: Doc{}}, nil
}

// put adds the changes that store the document of a version, and its entry in the index.
func (e *Edit) put(ix *Index, d, detail Doc, latest bool) error {
	version := detail.Text("version")
	old, base := ix.stored(version)
	if base != nil && old == nil && ix.Kind == Agents { // a data ID with a UUID is the server's, whatever its content
		return occupied(base.Key)
	}
	list := ix.details()
	if i := slices.IndexFunc(list, func(d Doc) bool { return d.Text("version") == version }); i >= 0 {
		list[i] = detail
	} else if list = append(list, detail); len(list) > MaxVersions {
		return invalid("%s %q has %d versions, the maximum; delete old ones first", ix.Kind.noun, ix.Name, len(list)-1)
	}
	if ix.doc["versionDetails"] = list; latest || ix.Latest() == version {
		ix.doc.take(ix.Kind.summary, d)["latestPublishedVersion"] = version
	}
	ix.markLatest()
	if size := len(ix.doc.compact()); size > maxIndex {
		return invalid("the summary of %s %q would have %d bytes, at most %d are allowed; shorten its descriptions", ix.Kind.noun, ix.Name, size, maxIndex)
	}
	e.file(ix, ix.versionKey(version), base, d)
	e.file(ix, ix.Kind.indexKey(ix.Namespace, ix.ID), ix.entry, ix.doc)
	return nil
}

// Delete returns the changes that delete a version or, for "", all. If the latest one is deleted, the last one of the
// others takes its place.
func (ix *Index) Delete(version string) (*Edit, error) {
	if version != "" && ix.detail(version) == nil {
		return nil, ix.noVersion(version)
	}
	e, all, latest := &Edit{ID: ix.ID}, ix.Versions(), ix.Latest()
	deleted := func(v string) bool { return version == "" || v == version }
	rest := slices.DeleteFunc(ix.details(), func(d Doc) bool { return deleted(d.Text("version")) })
	var index Doc
	if len(rest) > 0 {
		if index, ix.doc["versionDetails"] = ix.doc, rest; latest == version {
			index["latestPublishedVersion"] = ix.last()
			if d, _ := ix.stored(ix.last()); d != nil {
				index.take(ix.Kind.summary, d)["name"] = ix.Name
			}
		}
		if ix.markLatest(); ix.Kind == Servers {
			index["id"] = ix.ID
		}
	} else {
		all, version = append(all, ix.unlisted()...), ""
	}
	e.file(ix, ix.entry.Key, ix.entry, index)
	var before, after []naming.Key
	for _, v := range all {
		d, base := ix.stored(v)
		if before = append(before, ix.services(d)...); !deleted(v) {
			after = append(after, ix.services(d)...)
			continue
		}
		if d != nil || ix.Kind == Servers { // see put
			e.file(ix, ix.versionKey(v), base, nil)
		}
		for _, p := range parts {
			if k := p.key(ix, v); ix.Kind == Servers {
				e.file(ix, k, ix.x.entry(k), nil)
			}
		}
	}
	e.Unused = ix.unused(before, after)
	return e, nil
}

// unlisted returns the versions that are stored but not in the index, as after a rollback of the index alone.
func (ix *Index) unlisted() (list []string) {
	ix.x.each(func(k config.Key, _ *config.Item) bool {
		if k.Group == ix.Kind.versionGroup && k.Namespace == ix.Namespace && strings.HasPrefix(k.DataID, ix.ID+"-") {
			list = append(list, strings.TrimSuffix(k.DataID[len(ix.ID)+1:], ix.Kind.versionSuffix))
		}
		return true
	})
	listed := ix.Versions()
	slices.Sort(list)
	return slices.DeleteFunc(slices.Compact(list), func(v string) bool {
		d, _ := ix.stored(v)
		return d == nil || slices.Contains(listed, v)
	})
}

// View reads documents for one caller.
type View struct {
	// Text returns a content as the caller may see it.
	Text func(*config.Entry) []byte
	// Instances returns the instances that applications may call, in a stable order.
	Instances func(naming.Key) []*naming.Instance
}

// read checks the shape again, because users can publish any content under these names.
func (v View) read(e *config.Entry, shape string) (Doc, error) {
	text := v.Text(e)
	d, err := decode(text)
	switch {
	case err == nil && d != nil:
		if err = d.check(shape); err == nil {
			return d, nil
		}
	case e.IsSecret() && !bytes.Equal(text, e.Content):
		return nil, fault.New(fault.Denied, "the configuration %s has the tag %s, so its content is hidden", e.Key, config.TagSecret)
	default:
		err = errors.New("it must be a JSON object")
	}
	return nil, fault.New(fault.Conflict, "the configuration %s is damaged: %v; correct it or restore an earlier version", e.Key, err)
}

// version returns the document of a version.
func (v View) version(ix *Index, version string) (Doc, *config.Entry, error) {
	stored, e := ix.stored(version)
	if e == nil || ix.detail(version) == nil {
		return nil, nil, ix.noVersion(version)
	}
	d, err := v.read(e, ix.Kind.shape)
	if err == nil && stored == nil {
		err = ix.noVersion(version)
	}
	// A service name such as password::1.0 looks like a secret, but is needed to find the endpoints.
	if shown, all := refs(d), refs(stored); len(shown) == len(all) {
		for i := range all {
			shown[i].take("groupName serviceName", all[i])
		}
	}
	return d, e, err
}

// Summary returns an index as an item of a list.
func (v View) Summary(ix *Index) Doc {
	d, err := v.read(ix.entry, ix.Kind.shape)
	if err != nil { // secret or damaged, which must not fail the list
		d = Doc{}
	}
	d["name"], d["version"], d["latestPublishedVersion"], d["versionDetails"] = ix.Name, ix.Latest(), ix.Latest(), ix.markLatest()
	if ix.Kind == Agents {
		d.fill("capabilities", Doc{})
		return d
	}
	d["id"], d["namespaceId"], d["versionDetail"] = ix.ID, ix.Namespace, ix.detail(ix.Latest())
	d.fill("enabled", true)
	d.fill("description protocol", nil)
	return d
}
