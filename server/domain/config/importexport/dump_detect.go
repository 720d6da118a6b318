package importexport

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"path"
	"regexp"
	"strings"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/sqldump"
)

// DumpText is the reason why a dump among other files is skipped.
const DumpText = "an SQL dump, not a configuration; import this file by itself"

const (
	gzipSignature = "\x1f\x8b"
	// postgresSignature starts the custom format of pg_dump, and the file PostgresIndex of its tar and directory formats.
	postgresSignature = "PGDMP"
	// PostgresIndex is the name of that file.
	PostgresIndex = "toc.dat"
	// maxPackedEntries is the number of entries up to which an archive may be a packed dump.
	maxPackedEntries = 256
	// detectedBytes is how much of a packed dump is read to recognize it.
	detectedBytes = 1 << 20
)

// CheckPostgresArchive returns a fault with CodeDump if a file is in one of the binary formats of pg_dump.
func CheckPostgresArchive(r io.Reader) error {
	head := make([]byte, len(postgresSignature))
	if _, err := io.ReadFull(r, head); err != nil || string(head) != postgresSignature {
		return nil
	}
	return fault.New(fault.Invalid, "this is an archive of pg_dump; convert it to SQL with `pg_restore --file=nacos.sql ARCHIVE`, and import that").WithCode(CodeDump)
}

// checkPostgresArchive is CheckPostgresArchive for the tar and directory formats, whose other files have the rows.
func (c *container) checkPostgresArchive() error {
	for _, f := range c.files {
		if path.Base(f.path) != PostgresIndex {
			continue
		}
		if in, err := f.open(); err == nil { // a damaged entry is reported when it is read
			defer in.Close()
			return CheckPostgresArchive(in)
		}
	}
	return nil
}

// unpack returns the file that an archive has as its only one, or else the file itself.
func unpack(r io.ReaderAt, size, most int64) (_ io.Reader, isPacked bool, _ error) {
	whole := io.NewSectionReader(r, 0, size)
	if err := CheckPostgresArchive(io.NewSectionReader(r, 0, size)); err != nil {
		return nil, false, err
	}
	c, err := openContainer(r, size, Limits{MaxEntries: maxPackedEntries, MaxUnpacked: most})
	if err != nil {
		return whole, false, nil
	}
	if err := c.checkPostgresArchive(); err != nil {
		return nil, false, err
	}
	var files []packedFile
	for _, f := range c.files {
		if _, ignored := Ignore(f.path); !ignored && !IsReadme(f.path) {
			files = append(files, f)
		}
	}
	if len(files) != 1 {
		return nil, false, errors.New("the archive must have the dump as its only file")
	}
	in, err := files[0].open() // it holds no resources
	return &limitedReader{in: in, left: most, most: most}, true, err
}

// gunzip returns the bytes of a file, which may be compressed with gzip.
func gunzip(r io.Reader, most int64) (io.Reader, error) {
	file := bufio.NewReader(r)
	if head, _ := file.Peek(len(gzipSignature)); string(head) != gzipSignature {
		return file, nil
	}
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		return nil, err
	}
	return &limitedReader{in: unpacked, left: most, most: most}, nil
}

// dumpBytes is gunzip for a file that may also be the only one in an archive.
func dumpBytes(r io.ReaderAt, size, most int64) (io.Reader, error) {
	file, _, err := unpack(r, size, most)
	if err != nil {
		return nil, err
	}
	return gunzip(file, most)
}

// startOf returns the start of the text of a file, which may be compressed with gzip. It is empty if the file is damaged.
func startOf(r io.Reader) []byte {
	file, err := gunzip(r, 2*detectedBytes)
	if err != nil {
		return nil
	}
	head, _ := io.ReadAll(io.LimitReader(charset.Default.Reader(file), detectedBytes)) // after an error, the bytes so far decide
	return head
}

// HasDumpName reports whether a file name ends with .sql or .sql.gz.
func HasDumpName(name string) bool {
	return strings.HasSuffix(strings.TrimSuffix(strings.ToLower(name), ".gz"), ".sql")
}

// IsDump reports whether a file is meant to be an SQL dump, by its name or its start, or is an archive with only a dump.
func IsDump(name string, r io.ReaderAt, size int64) bool {
	if HasDumpName(name) {
		return true
	}
	file, isPacked, err := unpack(r, size, Limits{}.WithDefaults().MaxUnpacked)
	if err != nil {
		return fault.CodeOf(err) == CodeDump
	}
	head := startOf(file)
	if isPacked {
		return IsDumpContent(head)
	}
	return !isTar(head) && sqldump.Detect(bytes.NewReader(head))
}

var (
	// dumpHeader matches the first comment of a dump tool, and nacosRows a statement that only a dump of Nacos has.
	dumpHeader = regexp.MustCompile(`(?m)^-- (MySQL|MariaDB|PostgreSQL database( cluster)?) dump`)
	nacosRows  = regexp.MustCompile(`(?i)\b(insert|replace|copy|create\s+table)\b[^;(']{0,200}\bconfig_info\W?\s*(\(|values?\b|set\b)`)
)

// IsDumpContent reports whether a file among configurations is a dump, which has password hashes and the secrets of all
// namespaces. Other SQL can be a configuration.
func IsDumpContent(content []byte) bool {
	if bytes.HasPrefix(content, []byte(gzipSignature)) || !charset.Default.Of(content).IsUTF8() {
		content = startOf(bytes.NewReader(content))
	}
	hasHeader := dumpHeader.Match(content[:min(len(content), 512)])
	namesTable := bytes.Contains(content, []byte(configTable)) || bytes.Contains(content, []byte("CONFIG_INFO"))
	if !hasHeader && !namesTable {
		return false
	}
	return sqldump.Detect(bytes.NewReader(content)) && (hasHeader || nacosRows.Match(content))
}
