package importexport

import (
	"bufio"
	"bytes"
	"io"
	"iter"
	"maps"
	"net/url"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
)

// The names of the metadata files, which are at the root of an archive.
const (
	metadataV1 = ".meta.yml"
	metadataV2 = ".metadata.yml"
)

// MetadataFile is the name of the metadata file in exported archives.
const MetadataFile = metadataV2

// Description has the name and the attributes of an exported configuration, without its content. Nacos
// doesn't export the data key of encrypted content, and ignores it on import.
type Description struct {
	Name
	config.Attributes
	// `given` is the set of attributes that the metadata specifies for this configuration. If it doesn't include
	// the type, Type is derived from the extension of the dataId.
	given config.Fields
}

// Describe returns the description of a configuration that is known only by its name.
func Describe(n Name) Description {
	return Description{Name: n, Attributes: config.Attributes{Type: format.ByExtension(n.DataID)}}
}

// Give sets one attribute and records that the metadata has it.
func (d *Description) Give(f config.Fields, value string) {
	d.Set(f, value)
	d.given |= f
}

// Take copies several attributes from a and records that the metadata has them.
func (d *Description) Take(fields config.Fields, a *config.Attributes) {
	d.Copy(fields, a)
	d.given |= fields
}

// Given returns the attributes that the metadata has for this configuration.
func (d *Description) Given() apitypes.GivenAttributes {
	given := func(f config.Fields) *string {
		if d.given&f == 0 {
			return nil
		}
		return new(d.Get(f))
	}
	a := apitypes.GivenAttributes{
		Type: given(config.FieldType), AppName: given(config.FieldAppName), Desc: given(config.FieldDesc), Use: given(config.FieldUse),
		Effect: given(config.FieldEffect), Schema: given(config.FieldSchema), Owner: given(config.FieldOwner), EncryptedDataKey: d.EncryptedDataKey,
	}
	if d.given&config.FieldTags != 0 {
		a.Tags = d.Tags
	}
	return a
}

// The attributes that .meta.yml stores. lineDataKey is a Nacre extension that Nacos ignores.
const (
	lineApp     = "app"
	lineDataKey = "encryptedDataKey"
)

// lineKey returns the key of an attribute in .meta.yml, in which a tilde replaces the last dot of the dataId.
func lineKey(n Name, attribute string) string {
	id := n.DataID
	if i := strings.LastIndexByte(id, '.'); i >= 0 {
		id = id[:i] + "~" + id[i+1:]
	}
	return n.Group + "." + id + "." + attribute
}

// readMetadataV1 parses .meta.yml. Despite its name, it is not YAML but consists of lines key=value.
func readMetadataV1(r io.Reader) (map[string]string, error) {
	values := make(map[string]string)
	lines := bufio.NewScanner(charset.Default.Reader(r))
	lines.Split(scanLines)
	lines.Buffer(nil, 64<<10)
	for n := 1; lines.Scan(); n++ {
		line := lines.Text()
		if strings.TrimSpace(line) == "" {
			continue
		}
		key, value, ok := strings.Cut(line, "=")
		if !ok || value == "" || strings.Contains(value, "=") {
			return nil, metadataFault("invalid line %d of %s, must be like group.dataId.app=application", n, metadataV1)
		}
		values[key] = value
	}
	if err := lines.Err(); err != nil {
		if err == bufio.ErrTooLong {
			return nil, metadataFault("%s has a line of more than 64 KiB", metadataV1)
		}
		return nil, err
	}
	if len(values) == 0 {
		return nil, metadataFault("%s is empty", metadataV1)
	}
	return values, nil
}

// scanLines splits at LF, CR and CRLF. CRLF also yields an empty line, which is ignored.
func scanLines(data []byte, atEOF bool) (int, []byte, error) {
	if i := bytes.IndexAny(data, "\r\n"); i >= 0 {
		return i + 1, data[:i], nil
	}
	if atEOF && len(data) > 0 {
		return len(data), data, nil
	}
	return 0, nil, nil
}

// maxWholeYAML is the size limit for metadata that isn't a plain block list. Such metadata must be parsed as one
// document.
const maxWholeYAML = 1 << 20

// ReadMetadata parses .metadata.yml: a YAML mapping whose list "metadata" has an item for each configuration.
// A block list, as Nacos writes it, is parsed item by item and may have any length. Any other YAML notation
// is limited to 1 MiB. If the file is invalid, ReadMetadata returns an Invalid fault with CodeMetadata.
func ReadMetadata(r io.Reader) ([]Description, error) {
	in := bufio.NewReader(charset.Default.Reader(r))
	head, err := in.Peek(512)
	if err != nil && err != io.EOF && err != bufio.ErrBufferFull {
		return nil, err
	}
	if blockList(head) {
		return readBlockList(in)
	}
	whole, err := io.ReadAll(io.LimitReader(in, maxWholeYAML+1))
	if err != nil {
		return nil, err
	}
	if len(whole) > maxWholeYAML {
		return nil, metadataFault("%s is larger than 1 MiB, the limit unless it is a YAML block list as written by Nacos", metadataV2)
	}
	out, err := readDocument(whole)
	return out, withPastedCharacter(err, whole)
}

// withPastedCharacter extends the error for an invalid YAML text. If the text has a misplaced invisible or full-width character, the
// returned error names that character.
func withPastedCharacter(err error, text []byte) error {
	if err == nil {
		return nil
	}
	if problem := format.PastedCharacter(format.YAML, text); problem != "" {
		return metadataFault("%s; %s", fault.TextOf(err), problem)
	}
	return err
}

// readDocument parses an archive's metadata file with a full YAML parser, so it also accepts layouts other than the block
// list that Nacos writes.
func readDocument(whole []byte) ([]Description, error) {
	var doc struct {
		Metadata []yaml.Node `yaml:"metadata"`
	}
	if err := yaml.Unmarshal(whole, &doc); err != nil {
		return nil, metadataFault("%s must be YAML with a list 'metadata'", metadataV2)
	}
	var out []Description
	for i := range doc.Metadata {
		a, err := descriptionOf(&doc.Metadata[i], i+1)
		if err != nil {
			return nil, err
		}
		out = append(out, a)
	}
	if len(out) == 0 {
		return nil, metadataFault("%s has no items", metadataV2)
	}
	return out, nil
}

// blockList reports whether a document starts with "metadata:" and an item of a block list.
func blockList(head []byte) bool {
	rest, ok := bytes.CutPrefix(bytes.TrimLeft(head, "\r\n"), []byte("metadata:"))
	if !ok {
		return false
	}
	rest = bytes.TrimLeft(rest, " \r")
	if !bytes.HasPrefix(rest, []byte("\n")) {
		return false
	}
	return bytes.HasPrefix(bytes.TrimLeft(rest, " \r\n"), []byte("- "))
}

// maxItem is the maximum size in bytes of one item in .metadata.yml. A schema alone can have 32768
// characters.
const maxItem = 512 << 10

// readBlockList parses a block list item by item, so that a long list needs little memory. This works because
// no line inside an item can start with a dash at the indent of the list.
func readBlockList(in *bufio.Reader) ([]Description, error) {
	var out []Description
	var item []byte
	prefix := ""
	flush := func() error {
		if len(item) == 0 {
			return nil
		}
		var nodes []yaml.Node
		if err := yaml.Unmarshal(item, &nodes); err != nil || len(nodes) != 1 {
			return metadataFault("item %d of %s is not valid YAML", len(out)+1, metadataV2)
		}
		a, err := descriptionOf(&nodes[0], len(out)+1)
		if err != nil {
			return err
		}
		out = append(out, a)
		item = item[:0]
		return nil
	}
	for first := true; ; {
		line, err := readLine(in, maxItem)
		if err != nil && err != io.EOF {
			return nil, err
		}
		ended := err == io.EOF
		trimmed := strings.TrimLeft(line, " ")
		switch {
		case first && strings.Contains(line, "metadata:"):
			first = false
		case prefix == "" && strings.HasPrefix(trimmed, "- "):
			prefix = line[:len(line)-len(trimmed)] + "- "
			fallthrough
		case prefix != "" && strings.HasPrefix(line, prefix):
			if err := flush(); err != nil {
				return nil, withPastedCharacter(err, item)
			}
			item = append(item, line...)
		case prefix != "":
			item = append(item, line...)
		}
		if len(item) > maxItem {
			return nil, metadataFault("item %d of %s has more than 512 KiB", len(out)+1, metadataV2)
		}
		if ended {
			break
		}
	}
	if err := flush(); err != nil {
		return nil, withPastedCharacter(err, item)
	}
	return out, nil
}

// readLine returns a line with its line break. It returns io.EOF together with the last line.
func readLine(in *bufio.Reader, most int) (string, error) {
	var line []byte
	for {
		part, err := in.ReadSlice('\n')
		line = append(line, part...)
		if len(line) > most {
			return "", metadataFault("%s has a line of more than %d bytes", metadataV2, most)
		}
		if err != bufio.ErrBufferFull {
			return string(line), err
		}
	}
}

func descriptionOf(n *yaml.Node, number int) (d Description, err error) {
	if n.Kind != yaml.MappingNode {
		return d, metadataFault("item %d of %s is not a mapping", number, metadataV2)
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if key.Kind != yaml.ScalarNode || value.Kind != yaml.ScalarNode {
			return d, metadataFault("item %d of %s has a value that is not text", number, metadataV2)
		}
		if value.Tag == "!!null" {
			continue
		}
		switch f := config.FieldNamed(key.Value); {
		case key.Value == "dataId":
			d.DataID = value.Value
		case key.Value == "group":
			d.Group = value.Value
		case f == nil: // unknown attribute, probably from a newer server
		case f.ID != config.FieldTags:
			d.Give(f.ID, value.Value)
		default:
			if d.Tags = resource.SplitList(value.Value); d.Tags != nil {
				d.given |= config.FieldTags
			}
		}
	}
	switch {
	case strings.TrimSpace(d.DataID) == "":
		return d, metadataFault("item %d of %s has no dataId", number, metadataV2)
	case strings.TrimSpace(d.Group) == "":
		return d, metadataFault("item %d of %s has no group", number, metadataV2)
	}
	// Nacos omits the type of configurations that were stored without one, and KnownType turns a missing or
	// unknown type into text. In both cases, derive the type from the extension of the dataId instead.
	known := config.KnownType(d.Type)
	if known == config.TypeText && !strings.EqualFold(strings.TrimSpace(d.Type), config.TypeText) {
		known, d.given = format.ByExtension(d.DataID), d.given&^config.FieldType
	}
	d.Type = known
	return d, nil
}

// Metadata has the descriptions in a metadata file of either format.
type Metadata struct {
	lines map[string]string
	items map[Name]Description
}

// ParseMetadata parses the metadata file with this name. If the file is invalid, it returns an Invalid fault
// with CodeMetadata.
func ParseMetadata(name string, r io.Reader) (*Metadata, error) {
	if name == metadataV1 {
		lines, err := readMetadataV1(r)
		return &Metadata{lines: lines}, err
	}
	list, err := ReadMetadata(r)
	if err != nil {
		return nil, err
	}
	m := &Metadata{items: make(map[Name]Description, len(list))}
	for _, a := range list {
		if _, twice := m.items[a.Name]; !twice {
			m.items[a.Name] = a
		}
	}
	return m, nil
}

// Has reports whether the metadata lists the configuration n.
func (m *Metadata) Has(n Name) bool {
	_, ok := m.items[n]
	return ok
}

// Names returns the configurations that the metadata lists, in no particular order.
func (m *Metadata) Names() iter.Seq[Name] { return maps.Keys(m.items) }

// HasGroup reports whether the metadata lists a configuration of this group.
func (m *Metadata) HasGroup(group string) bool {
	for n := range m.items {
		if n.Group == group {
			return true
		}
	}
	return false
}

// Describe adds the metadata of the configuration d.Name to d.
func (m *Metadata) Describe(d *Description) {
	if item, ok := m.items[d.Name]; ok {
		*d = item
	}
	if app, ok := m.lines[lineKey(d.Name, lineApp)]; ok {
		d.Give(config.FieldAppName, app)
	}
	if key, err := url.QueryUnescape(m.lines[lineKey(d.Name, lineDataKey)]); err == nil && key != "" {
		d.Give(config.FieldDataKey, key)
	}
}
