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

// reading is a script as one database would read it. It has either a result or an error.
type reading struct {
	*sqldump.Result
	dialect sqldump.Dialect
	err     error
}

// readScript reads a script in the dialect of o. Without one, it tries both, and lets the syntax and the column md5
// decide if they disagree.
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

// isFinal reports whether the reading failed for a reason that has nothing to do with its dialect.
func (r reading) isFinal() bool {
	e := r.scriptError()
	return r.err != nil && (e == nil || e.TooLarge)
}

// likelierError returns the error of the dialect that fits the script better.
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

// despite returns r unless the other dialect, which has failed, may be the right one all the same.
func (r reading) despite(other *sqldump.Error) (reading, error) {
	if other.Syntax || !r.Ambiguous {
		return r, nil
	}
	if _, all := r.confirmed(); all {
		return r, nil
	}
	return r, errDialect
}

// byChecksums chooses among two valid readings: each MD5 that confirms only one of them must confirm the same.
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

// confirmed returns the values of the column md5 that match their contents, and whether all do.
func (r reading) confirmed() (digests map[string]bool, all bool) {
	digests, all = make(map[string]bool), true
	for _, db := range r.Databases {
		for _, row := range db.Rows[configTable] {
			content, _ := row.Text("content") // an unknown content matches nothing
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

// withStoredLineEnds returns the content with CRLF if the row's md5 says so. Tools on Windows end their own lines that
// way, too, so their files look as if they had been converted.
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
