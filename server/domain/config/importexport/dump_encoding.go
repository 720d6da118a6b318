package importexport

import (
	"errors"
	"io"
	"strings"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/sqldump"
)

// standardNames replaces the names of character sets that only MySQL or PostgreSQL use. Browsers take ascii for
// windows-1252, which the databases don't.
var standardNames = strings.NewReplacer(
	"ujis", "euc-jp", "eucjpms", "euc-jp", "euckr", "euc-kr", "uhc", "euc-kr", "euc_cn", "gb2312", "euc_", "euc-", "cp932", "shift_jis",
	"koi8r", "koi8-r", "koi8u", "koi8-u", "win1", "windows-1", "tis620", "tis-620", "ascii", "",
)

// dumpFile is an SQL dump with its encoding. It may not fit in memory.
type dumpFile struct {
	open     func() (io.Reader, error)
	head     []byte // enough for a byte order mark
	encoding charset.Encoding
	// declared is sqldump.Options.DecodedFrom.
	declared string
}

// newDumpFile chooses the encoding of a dump: that of its byte order mark, or else the one that it declares. An editor
// that converts a dump leaves the declaration as it is, so the user can name another one, unless the dump is the UTF-8
// that it declares.
func newDumpFile(open func() (io.Reader, error), named charset.Encoding) (*dumpFile, error) {
	in, err := open()
	if err != nil {
		return nil, err
	}
	f := &dumpFile{open: open, encoding: named, declared: sqldump.AnyCharset}
	if f.head, err = io.ReadAll(io.LimitReader(in, charset.MarkSize)); err != nil {
		return nil, err
	}
	if charset.Default.Of(f.head) != charset.Default {
		return f, nil
	}
	if in, err = open(); err != nil {
		return nil, err
	}
	declared := sqldump.DeclaredCharset(in)
	if named == charset.Default {
		f.declared = ""
		if e, err := charset.Named(standardNames.Replace(declared)); err == nil && !e.IsUTF8() {
			f.encoding, f.declared = e, declared
		}
	} else if strings.HasPrefix(declared, "utf8") && f.check(charset.Default) == nil {
		f.encoding = charset.UTF8
	}
	return f, nil
}

// text opens the dump as UTF-8.
func (f *dumpFile) text() (io.Reader, error) {
	in, err := f.open()
	if err != nil {
		return nil, err
	}
	return f.encoding.Reader(in), nil
}

func (f *dumpFile) check(e charset.Encoding) error {
	in, err := f.open()
	if err != nil {
		return err
	}
	return e.Check(in)
}

// fault returns the fault for an error in reading the dump. It wraps a *charset.Error if the encoding is or may be the
// cause: in GBK, for example, the second byte of a character can look like a backslash. Undecodable bytes alone are no
// error, because other tables can have binary values.
func (f *dumpFile) fault(err error) error {
	e, inText := errors.AsType[*sqldump.Error](err)
	if !inText || e.TooLarge {
		return dumpFault(err)
	}
	if e.Undecodable {
		return dumpFault(f.encoding.ErrorIn(f.head, e.Line))
	}
	if cause := charset.ErrorOf(f.check(f.encoding)); cause != nil {
		return fault.Wrap(fault.Invalid, cause, "%v; also, %v", err, cause).WithCode(CodeDump)
	}
	return dumpFault(err)
}
