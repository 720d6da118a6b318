package importexport

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Item is a configuration in an archive.
type Item struct {
	Description
	// Size is the length of the content in bytes, MD5 its digest in lowercase hex.
	Size int64
	MD5  string
	file *packedFile
	// isUnlisted means that the archive's metadata should list the file, but doesn't.
	isUnlisted bool
	// isDecoded means that the content differs from the bytes of the file.
	isDecoded bool
}

// Archive is an exported archive that has been fully read and checked once. Contents stay compressed.
type Archive struct {
	// Items are in the order of the archive or, if it has a .metadata.yml, in the order of that file.
	Items        []Item
	Unrecognized []Unrecognized
	// Version is the format version of the metadata: 1, 2, or 0 for an archive without metadata.
	Version int
	// Ignored is what was left out by a rule.
	Ignored []Ignored
	// Root is the folder that contains the group folders: "" or a path that ends with '/'.
	Root string

	encoding charset.Encoding
}

// Open reads a ZIP, tar or tar.gz archive of the given size from r. It unpacks every entry once, one at a
// time, so that damaged, oversized or non-text entries are found before anything is imported. r must stay
// readable for later calls of Content.
//
// Open accepts an export that was unpacked and packed again; see FindRoot. It returns a fault with CodeEmpty if r
// is not an archive or has no entry of the form group/dataId, with CodeMetadata if the metadata is invalid, with
// CodeBroken if the archive is damaged, and with CodeTooMuch if it exceeds the limits.
func Open(r io.ReaderAt, size int64, limits Limits) (*Archive, error) {
	limits = limits.WithDefaults()
	c, err := openContainer(r, size, limits)
	if err != nil {
		return nil, err
	}
	if err := c.checkPostgresArchive(); err != nil {
		return nil, err
	}
	if limits.Loose {
		c.followLinks(limits)
	}
	o := opening{limits: limits, left: limits.MaxUnpacked, sequential: c.sequential, ignored: make(map[string]bool)}
	o.encoding = limits.Encoding
	if err := o.read(c.files); err != nil {
		return nil, err
	}
	if len(o.Items) == 0 && len(o.Unrecognized) == 0 {
		if limits.Loose && len(o.Ignored) > 0 {
			return nil, emptyFault("all files of the archive are left out, such as %s (%s)", o.Ignored[0].Path, o.Ignored[0].Rule)
		}
		return nil, emptyFault("the archive is empty")
	}
	return &o.Archive, nil
}

// Content unpacks the content of item i.
func (a *Archive) Content(i int) ([]byte, error) {
	it := &a.Items[i]
	in, err := it.file.open()
	if err != nil {
		return nil, broken(err, "cannot unpack entry %s", it.Name)
	}
	defer in.Close()
	content := make([]byte, it.file.size)
	if _, err := io.ReadFull(in, content); err != nil {
		return nil, broken(err, "cannot unpack entry %s", it.Name)
	}
	if it.isDecoded {
		return DecodeEntry(content, a.encoding, false)
	}
	return content, nil
}

// opening is the state of one Open call.
type opening struct {
	Archive
	limits     Limits
	whole      bytes.Buffer // the content of the current entry
	left       int64
	sequential bool
	ignored    map[string]bool // the paths in Ignored
}

func (o *opening) read(files []packedFile) error {
	paths := make([]string, 0, len(files))
	for i := range files {
		if _, ignored := o.ignoreRule(files[i].path); !ignored {
			paths = append(paths, files[i].path)
		}
	}
	root, err := FindRoot(paths)
	if err != nil {
		return err
	}
	o.Root = root
	var metadata *packedFile
	for i := range files {
		if p := files[i].path; p == root+metadataV1 || p == root+metadataV2 {
			metadata = &files[i]
			break
		}
	}
	if metadata != nil && metadata.path == root+metadataV2 {
		o.Version = 2
		return o.readV2(files, metadata)
	}
	described := &Metadata{}
	if metadata != nil {
		o.Version = 1
		in, err := o.openMetadata(metadata)
		if err != nil {
			return err
		}
		defer in.Close()
		if described, err = ParseMetadata(metadataV1, in); err != nil {
			return o.readFault(err, metadata)
		}
	}
	for _, e := range o.entries(files, metadata, nil) {
		it := Item{Description: Describe(e.name), file: e.file}
		described.Describe(&it.Description)
		if err := o.add(it); err != nil {
			return err
		}
	}
	return nil
}

func (o *opening) readV2(files []packedFile, metadata *packedFile) error {
	in, err := o.openMetadata(metadata)
	if err != nil {
		return err
	}
	defer in.Close()
	list, err := ReadMetadata(in)
	if err != nil {
		return o.readFault(err, metadata)
	}
	if len(list) > o.limits.MaxEntries {
		return tooMuch("the metadata list has %d configurations, at most %d are allowed", len(list), o.limits.MaxEntries)
	}
	listed := make(map[Name]bool, len(list))
	for i := range list {
		listed[list[i].Name] = true
	}
	byName := make(map[Name]*packedFile, len(list))
	place := make(map[Name]int, len(list))
	for i, e := range o.entries(files, metadata, listed) {
		switch {
		case listed[e.name]:
		case o.limits.Loose: // somebody has added it to an unpacked export
			list = append(list, Describe(e.name))
		default:
			o.leave(e.file.path, NotInMetadata, "")
			continue
		}
		byName[e.name], place[e.name] = e.file, i
	}
	if o.sequential {
		slices.SortStableFunc(list, func(a, b Description) int { return cmp.Compare(place[a.Name], place[b.Name]) })
	}
	for _, a := range list {
		file := byName[a.Name]
		if file == nil {
			reason := NotInFile
			if !listed[a.Name] {
				reason = Duplicate
			}
			o.leave(a.Name.String(), reason, "")
			continue
		}
		it := Item{Description: a, file: file, isUnlisted: !listed[a.Name]}
		delete(byName, a.Name)
		delete(listed, a.Name)
		if err := o.add(it); err != nil {
			return err
		}
	}
	return nil
}

type entry struct {
	name Name
	file *packedFile
}

// entries returns the files whose path below the root is group/dataId. If several have the same name, the
// last one wins, as when unpacking. Files listed in the metadata are never left out by a rule.
func (o *opening) entries(files []packedFile, metadata *packedFile, listed map[Name]bool) []entry {
	last := make(map[Name]*packedFile, len(files))
	out := make([]entry, 0, len(files))
	for i := range files {
		f := &files[i]
		rest, within := strings.CutPrefix(f.path, o.Root)
		group, dataID, inGroup := strings.Cut(rest, "/")
		inGroup = inGroup && !strings.Contains(dataID, "/")
		n := Name{group, dataID}
		rule, ignored := o.ignoreRule(f.path)
		switch {
		case f == metadata:
		case ignored && (!within || !listed[n]):
			o.ignore(rule)
		case !listed[n] && (IsSystemFile(f.path) || (listed != nil || !inGroup) && isHiddenByMac(f.path)):
			o.ignore(Ignored{f.path, RuleSystem})
		case o.limits.Loose && (!within || !strings.Contains(rest, "/")) && IsReadme(f.path):
			o.ignore(Ignored{f.path, RuleReadme})
		case IsMetadata(f.path) && (!within || !listed[n]):
			o.leave(f.path, OtherMetadata, "")
		case o.limits.Loose && f.link != "":
			o.leave(f.path, Illegal, "cannot follow the link: it leads outside the archive, nowhere or in a circle, or there are too many")
		case !within:
			o.leave(f.path, Outside, "")
		case !utf8.ValidString(rest):
			o.leaveUndecodable(f.path, NameError(o.encoding))
		case !inGroup:
			o.leave(f.path, NotTwoParts, "")
		case !f.regular:
			o.leave(f.path, Illegal, "link or device instead of a file")
		default:
			last[n] = f
			out = append(out, entry{n, f})
		}
	}
	kept := out[:0]
	for _, e := range out {
		if last[e.name] != e.file {
			o.leave(e.file.path, Duplicate, "")
			continue
		}
		kept = append(kept, e)
	}
	return kept
}

// ignoreRule is Ignore for loose archives. For others, it returns false.
func (o *opening) ignoreRule(p string) (Ignored, bool) {
	if !o.limits.Loose {
		return Ignored{}, false
	}
	return Ignore(p)
}

func (o *opening) ignore(i Ignored) {
	if i.Path = shown(i.Path); !o.ignored[i.Path] {
		o.ignored[i.Path] = true
		o.Ignored = append(o.Ignored, i)
	}
}

func (o *opening) leave(item string, why Reason, text string) {
	o.Unrecognized = append(o.Unrecognized, Unrecognized{Item: shown(item), Reason: why, Text: text})
}

func (o *opening) leaveUndecodable(item string, err *charset.Error) {
	text := err.Error() + "; convert it to UTF-8, or import the archive in the console and name its encoding"
	o.Unrecognized = append(o.Unrecognized, Unrecognized{Item: shown(item), Reason: Illegal, Text: text, Undecodable: err})
}

// openMetadata is `open` for the metadata. It is decoded like a content, unless it is too large to be read as a whole.
func (o *opening) openMetadata(f *packedFile) (io.ReadCloser, error) {
	in, err := o.open(f)
	if err != nil || !o.limits.Loose || f.size > int64(o.limits.MaxContent) {
		return in, err
	}
	defer in.Close()
	file, err := io.ReadAll(in)
	if err != nil {
		return nil, o.readFault(err, f)
	}
	text, err := DecodeEntry(file, o.encoding, false)
	if err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "%s: %v", shown(f.path), err).WithCode(CodeMetadata)
	}
	return io.NopCloser(bytes.NewReader(text)), nil
}

// open starts to unpack a file and counts its size against the limit of the archive.
func (o *opening) open(f *packedFile) (io.ReadCloser, error) {
	if f.size > o.left {
		return nil, tooMuch("the unpacked archive exceeds the limit of %d bytes", o.limits.MaxUnpacked)
	}
	o.left -= f.size
	in, err := f.open()
	if err != nil {
		return nil, o.readFault(err, f)
	}
	return limitedFile{io.LimitReader(in, f.size+1), in}, nil
}

// limitedFile reads at most one byte beyond the file size declared in the archive. This is enough to detect a wrong
// size.
type limitedFile struct {
	io.Reader
	io.Closer
}

func (o *opening) readFault(err error, f *packedFile) error {
	return archiveFault(err, "the archive is damaged: cannot unpack entry %s", shown(f.path))
}

// add reads a whole entry and adds it as an item if it is a valid configuration.
func (o *opening) add(it Item) error {
	if text := illegalName(it.Name); text != "" {
		o.leave(it.file.path, Illegal, text)
		return nil
	}
	if it.file.size > int64(o.limits.MaxContent) {
		o.leave(it.file.path, Illegal, fmt.Sprintf("it has %d bytes, at most %d are allowed", it.file.size, o.limits.MaxContent))
		return nil
	}
	in, err := o.open(it.file)
	if err != nil {
		return err
	}
	defer in.Close()
	o.whole.Reset()
	if _, err := o.whole.ReadFrom(in); err != nil {
		return o.readFault(err, it.file)
	}
	file := o.whole.Bytes()
	if IsAppleDouble(it.file.path, file) {
		o.ignore(Ignored{it.file.path, RuleSystem})
		return nil
	}
	if int64(len(file)) != it.file.size {
		return o.readFault(errors.New("the size differs from the archive directory"), it.file)
	}
	isExported := o.Version != 0 && !it.isUnlisted
	content, err := o.decode(file, isExported)
	switch {
	case !isExported && IsDumpContent(content):
		o.leave(it.file.path, Illegal, DumpText)
	case err != nil:
		o.leaveUndecodable(it.file.path, charset.ErrorOf(err))
	case IsBlank(content):
		o.leave(it.file.path, Illegal, BlankText)
	default:
		it.Size, it.MD5, it.isDecoded = int64(len(content)), config.MD5(content), !bytes.Equal(content, file)
		o.Items = append(o.Items, it)
	}
	return nil
}

// decode returns the content of an entry or, with a *charset.Error, its bytes. Only a loose archive is converted: Nacos
// reads every entry as UTF-8, and keeps a byte order mark.
func (o *opening) decode(file []byte, isExported bool) ([]byte, error) {
	if !o.limits.Loose {
		return file, checkUTF8(file)
	}
	content, err := DecodeEntry(file, o.encoding, isExported)
	if err != nil {
		return file, err
	}
	return content, nil
}

func checkUTF8(file []byte) error {
	if utf8.Valid(file) {
		return nil
	}
	// Check would accept UTF-16 with a byte order mark.
	return cmp.Or[error](charset.UTF8.Check(bytes.NewReader(file)), &charset.Error{Line: 1, As: charset.UTF8})
}
