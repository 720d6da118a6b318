package source

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// OpenDump reads the SQL dump at path, which the user calls `name`. It returns nil if path is anything else.
func OpenDump(name, path string, dialect sqldump.Dialect, e charset.Encoding) (*importexport.Dump, error) {
	if err := checkPostgresIndex(filepath.Join(path, importexport.PostgresIndex)); err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil && !importexport.HasDumpName(name) || err == nil && !info.Mode().IsRegular() {
		return nil, nil
	}
	var f *os.File
	if err == nil {
		f, err = os.Open(path)
	}
	if err != nil {
		return nil, command.Usage("cannot read %s: %v", name, command.Cause(err))
	}
	defer f.Close()
	if !importexport.IsDump(name, f, info.Size()) {
		return nil, nil
	}
	d, err := importexport.OpenDump(f, info.Size(), dialect, localLimits(e))
	if fault.CodeOf(err) == importexport.CodeDialect {
		return nil, command.Usage("nothing was changed: %s: %s; add --dialect mysql or --dialect postgres", name, fault.TextOf(err))
	}
	if err != nil {
		return nil, fmt.Errorf("nothing was changed: %s: %s", name, explain(err))
	}
	return d, nil
}

// checkPostgresIndex returns an error if a file shows that its folder is a dump in the directory format of pg_dump.
func checkPostgresIndex(path string) error {
	if filepath.Base(path) != importexport.PostgresIndex {
		return nil
	}
	content, _ := readFile(filepath.Dir(path), importexport.PostgresIndex, anySize())
	if err := importexport.CheckPostgresArchive(bytes.NewReader(content)); err != nil {
		return fmt.Errorf("nothing was changed: %s: %s", filepath.Dir(path), fault.TextOf(err))
	}
	return nil
}

// OfDump returns the configurations of one namespace of a dump. The source needn't be closed.
func OfDump(n *importexport.DumpNamespace) *Source { return ofArchive(nil, &n.Archive) }
