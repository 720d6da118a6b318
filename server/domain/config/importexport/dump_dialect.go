package importexport

import (
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/config"
)

// CodeDialect is the fault code for an SQL dump that can be read only if the user names its dialect.
const CodeDialect fault.Code = "transferDialect"

var errDialect = fault.New(fault.Invalid, "MySQL and PostgreSQL read the backslashes or line ends in this file differently, "+
	"and nothing in it shows which of them it is written for").WithCode(CodeDialect)

// reading is the outcome of parsing an SQL script in one dialect, MySQL or PostgreSQL. It has either a result or an error.
type reading struct {
	*sqldump.Result
	dialect sqldump.Dialect
	err     error
}

// readScript parses an SQL script in the dialect o.Dialect. If no dialect is given, it tries MySQL and PostgreSQL. If their results differ,
// it chooses the dialect in which the syntax is valid and the contents match the column md5.
func readScript(text func() (io.Reader, error), o sqldump.Options) (reading, error) {
	read := func(dialect sqldump.Dialect) reading {
		r := reading{dialect: dialect}
		in, err := text()
		if err == nil {
			o.Dialect = dialect
			r.Result, err = sqldump.Read(in, o)
		}
		r.err = err
		return r
	}
	if o.Dialect != "" {
		r := read(o.Dialect)
		return r, r.err
	}
	my := read(sqldump.MySQL)
	if my.isFinal() || my.err == nil && !my.Ambiguous {
		return my, my.err
	}
	pg := read(sqldump.Postgres)
	switch {
	case pg.isFinal():
		return pg, pg.err
	case my.err != nil && pg.err != nil:
		return my, likelierError(my.scriptError(), pg.scriptError())
	case my.err != nil:
		return pg.despite(my.scriptError())
	case pg.err != nil:
		return my.despite(pg.scriptError())
	}
	return byChecksums(my, pg)
}

func (r reading) scriptError() *sqldump.Error {
	e, _ := errors.AsType[*sqldump.Error](r.err)
	return e
}

// isFinal reports whether parsing failed for a reason that the other SQL dialect would have, too, such as an I/O error or a size limit.
func (r reading) isFinal() bool {
	e := r.scriptError()
	return r.err != nil && (e == nil || e.TooLarge)
}

// likelierError chooses the error to report when a script fails both as MySQL and as PostgreSQL. It returns the error of the dialect that
// fits the script better.
func likelierError(my, pg *sqldump.Error) error {
	isPostgres := pg.Line > my.Line
	if my.Foreign != pg.Foreign {
		isPostgres = my.Foreign
	}
	if isPostgres {
		return pg
	}
	return my
}

// despite decides whether to trust r, the result of parsing a script in one SQL dialect, after the other dialect failed
// with the error `other`. It accepts r if `other` is a syntax error, if both dialects read the script's strings alike, or
// if every content matches its column md5. Otherwise the dialect is uncertain, and it returns errDialect.
func (r reading) despite(other *sqldump.Error) (reading, error) {
	if other.Syntax || !r.Ambiguous {
		return r, nil
	}
	if _, all := r.confirmed(); all {
		return r, nil
	}
	return r, errDialect
}

// byChecksums chooses the dialect of a script that is valid both as MySQL and as PostgreSQL. If the rows differ, it chooses the dialect in
// which the contents match their column md5. It returns errDialect if the checksums favor neither dialect, or contradict each other.
func byChecksums(my, pg reading) (reading, error) {
	if slices.EqualFunc(my.rows(), pg.rows(), (*sqldump.Row).Equal) {
		return pg, nil
	}
	ofMy, _ := my.confirmed()
	ofPg, _ := pg.confirmed()
	either := maps.Clone(ofMy)
	maps.Copy(either, ofPg)
	switch myLacks, pgLacks := len(ofMy) < len(either), len(ofPg) < len(either); {
	case myLacks == pgLacks:
		return my, errDialect
	case myLacks:
		return pg, nil
	}
	return my, nil
}

func (r reading) rows() (all []*sqldump.Row) {
	for _, db := range r.Databases {
		for _, t := range dumpTables {
			all = append(all, db.Rows[t.Name]...)
		}
	}
	return all
}

// confirmed returns the checksums in the column md5 that match the content of their row, and reports whether every row matches.
func (r reading) confirmed() (digests map[string]bool, all bool) {
	digests, all = make(map[string]bool), true
	for _, db := range r.Databases {
		for _, row := range db.Rows[configTable] {
			content, _ := row.Text("content") // A content that couldn't be read won't match its checksum.
			md5, _ := row.Text("md5")
			if r.dialect == sqldump.Postgres {
				content = withStoredLineEnds(content, row)
			}
			if hasMD5(content, md5) {
				digests[md5] = true
			} else {
				all = false
			}
		}
	}
	return digests, all
}

func hasMD5(content, md5 string) bool {
	return len(md5) == 32 && strings.EqualFold(config.MD5([]byte(content)), md5)
}

// withStoredLineEnds returns a content with CRLF line ends if only that form matches the row's md5, and otherwise returns
// it unchanged. This repairs contents from PostgreSQL dumps that were made on Windows, in which the parser reads every
// CRLF as LF, even one that was really stored in the database.
func withStoredLineEnds(content string, r *sqldump.Row) string {
	md5, _ := r.Text("md5")
	if !strings.Contains(content, "\n") || hasMD5(content, md5) {
		return content
	}
	if stored := strings.ReplaceAll(content, "\n", "\r\n"); hasMD5(stored, md5) {
		return stored
	}
	return content
}
