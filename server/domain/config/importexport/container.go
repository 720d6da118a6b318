package importexport

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
)

type packedFile struct {
	// path is the path of the file, normalized by cleanPath.
	path string
	// size is the length of the unpacked content in bytes, as stated in the archive.
	size int64
	// regular is false for links, devices and similar entries.
	regular bool
	// link is the target of a link, relative to the link's folder. It is "" for other entries.
	link string
	open func() (io.ReadCloser, error)
}

// container is an archive of any supported format.
type container struct {
	files []packedFile
	// sequential means that reading the files in another order is slow.
	sequential bool
}

// openContainer lists the files in r, which is a ZIP, tar or tar.gz archive of the given size.
func openContainer(r io.ReaderAt, size int64, limits Limits) (*container, error) {
	head := make([]byte, 512)
	n, err := r.ReadAt(head, 0)
	if err != nil && err != io.EOF {
		return nil, fmt.Errorf("read archive: %w", err)
	}
	switch head = head[:n]; {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")), bytes.HasPrefix(head, []byte("PK\x05\x06")):
		return openZIP(r, size, limits)
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return openTar(limits, func() (io.Reader, error) {
			unpacked, err := gzip.NewReader(io.NewSectionReader(r, 0, size))
			if err != nil {
				return nil, err
			}
			return &limitedReader{in: unpacked, left: limits.MaxUnpacked, most: limits.MaxUnpacked}, nil
		})
	case isTar(head):
		return openTar(limits, func() (io.Reader, error) { return io.NewSectionReader(r, 0, size), nil })
	}
	for _, other := range otherFormats {
		if bytes.HasPrefix(head, []byte(other.signature)) {
			return nil, emptyFault("the file is a %s archive; use ZIP, tar or tar.gz", other.name)
		}
	}
	return nil, emptyFault("the file is not a ZIP, tar or tar.gz archive")
}

// otherFormats are common archive formats that can't be imported.
var otherFormats = []struct{ name, signature string }{
	{"RAR", "Rar!\x1a\x07"}, {"7z", "7z\xbc\xaf\x27\x1c"}, {"bzip2", "BZh"}, {"xz", "\xfd7zXZ\x00"}, {"Zstandard", "\x28\xb5\x2f\xfd"},
}

func openZIP(r io.ReaderAt, size int64, limits Limits) (*container, error) {
	if err := countRecords(r, size, limits); err != nil {
		return nil, err
	}
	z, err := zip.NewReader(r, size)
	if err != nil {
		return nil, broken(err, "the ZIP file is damaged: cannot read its directory")
	}
	if len(z.File) > limits.MaxEntries {
		return nil, tooMuch("the ZIP has %d entries, at most %d are allowed", len(z.File), limits.MaxEntries)
	}
	c := &container{files: make([]packedFile, 0, len(z.File))}
	for _, f := range z.File {
		name := entryName(f.Name, limits.Encoding)
		if isFolder(name) {
			continue
		}
		if f.Flags&1 != 0 {
			return nil, broken(nil, "the ZIP file is protected by a password; create one without a password")
		}
		c.files = append(c.files, packedFile{path: cleanPath(name), size: int64(min(f.UncompressedSize64, 1<<62)), regular: f.Mode().IsRegular(), open: f.Open})
		if last := &c.files[len(c.files)-1]; limits.Loose && f.Mode()&fs.ModeSymlink != 0 {
			last.link = entryName(readLink(last), limits.Encoding)
		}
	}
	return c, nil
}

// countRecords rejects a ZIP with too many directory records before memory is allocated for them.
func countRecords(r io.ReaderAt, size int64, limits Limits) error {
	record := []byte("PK\x01\x02")
	buf := make([]byte, 64<<10)
	records := 0
	for at, kept := int64(0), 0; ; {
		n, err := r.ReadAt(buf[kept:], at)
		at += int64(n)
		data := buf[:kept+n]
		if records += bytes.Count(data, record); records > limits.MaxEntries {
			return tooMuch("the ZIP exceeds the limit of %d entries", limits.MaxEntries)
		}
		if err == io.EOF || at >= size {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read ZIP: %w", err)
		}
		kept = copy(buf, data[len(data)-len(record)+1:])
	}
}

func isTar(block []byte) bool {
	if len(block) < 512 {
		return false
	}
	_, err := tar.NewReader(bytes.NewReader(block)).Next()
	return err == nil || err != io.EOF && !errors.Is(err, tar.ErrHeader)
}

// tarFiles opens the files of a tar archive. Going back to an earlier file rereads the archive from the start.
type tarFiles struct {
	start func() (io.Reader, error)
	in    *tar.Reader
	next  int
}

func openTar(limits Limits, start func() (io.Reader, error)) (*container, error) {
	t := &tarFiles{start: start}
	c := &container{sequential: true}
	for i := 0; ; i++ {
		h, err := t.header(i)
		switch {
		case err == io.EOF:
			return c, nil
		case err != nil && i == 0 && errors.Is(err, tar.ErrHeader):
			return nil, emptyFault("the compressed file contains no tar archive; use nacre import --everything for archives of nacre export --everything")
		case err != nil:
			return nil, archiveFault(err, "the archive is damaged: cannot read entry %d", i+1)
		case i >= limits.MaxEntries:
			return nil, tooMuch("the archive exceeds the limit of %d entries", limits.MaxEntries)
		case h.Typeflag == tar.TypeDir || h.Typeflag == tar.TypeXGlobalHeader:
			continue
		}
		regular := h.Typeflag == tar.TypeReg || h.Typeflag == tar.TypeGNUSparse || h.Typeflag == tar.TypeCont
		name, link := cleanPath(entryName(h.Name, limits.Encoding)), linkOf(h, limits.Encoding)
		c.files = append(c.files, packedFile{path: name, size: h.Size, regular: regular, link: link, open: func() (io.ReadCloser, error) {
			_, err := t.header(i)
			return io.NopCloser(t.in), err
		}})
	}
}

// linkOf returns the target of a link in a tar archive, relative to the link's folder. It is "" for other entries.
func linkOf(h *tar.Header, e charset.Encoding) string {
	target := entryName(h.Linkname[:min(len(h.Linkname), maxTarget+1)], e)
	switch {
	case h.Typeflag == tar.TypeSymlink:
		return target
	case h.Typeflag == tar.TypeLink && len(h.Name) <= maxTarget: // relative to the top of the archive
		return strings.Repeat("../", strings.Count(cleanPath(entryName(h.Name, e)), "/")) + cleanPath(target)
	}
	return ""
}

// header advances t.in to entry i.
func (t *tarFiles) header(i int) (*tar.Header, error) {
	if t.in == nil || i < t.next {
		in, err := t.start()
		if err != nil {
			return nil, err
		}
		t.in, t.next = tar.NewReader(in), 0
	}
	for {
		h, err := t.in.Next()
		if err != nil {
			t.in = nil
			return nil, err
		}
		if t.next++; t.next == i+1 {
			return h, nil
		}
	}
}

// limitedReader returns a fault if more than `most` bytes are read.
type limitedReader struct {
	in         io.Reader
	left, most int64
}

func (l *limitedReader) Read(b []byte) (int, error) {
	n, err := l.in.Read(b)
	if l.left -= int64(n); l.left < 0 {
		return 0, tooMuch("the unpacked archive exceeds the limit of %d bytes", l.most)
	}
	return n, err
}

func broken(err error, format string, args ...any) error {
	return fault.Wrap(fault.Invalid, err, format, args...).WithCode(CodeBroken)
}

// archiveFault returns the fault that err wraps. If there is none, it returns a fault that reports a damaged
// archive.
func archiveFault(err error, format string, args ...any) error {
	var known *fault.Error
	if errors.As(err, &known) {
		return known
	}
	if errors.Is(err, zip.ErrAlgorithm) {
		return broken(err, format+": unsupported compression method; use Deflate, the default", args...)
	}
	return broken(err, format, args...)
}

// IsMetadata reports whether the file at path has the metadata of an exported archive. Such a file is a
// configuration only if it is in a group's folder, and the archive's own metadata lists it.
func IsMetadata(p string) bool {
	name := path.Base(p)
	return name == metadataV1 || name == metadataV2
}
