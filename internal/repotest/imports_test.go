package repotest

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// pkg is a package in the output of `go list -json`.
type pkg struct {
	ImportPath                         string
	Imports, TestImports, XTestImports []string
}

const module = "github.com/nacre-server/nacre"

var listed = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "list", "-e", "-json=ImportPath,Imports,TestImports,XTestImports", "./...").Output()
})

func packages(t *testing.T) []pkg {
	t.Helper()
	out, err := listed()
	if err != nil {
		var exit *exec.ExitError
		if errors.As(err, &exit) {
			t.Fatalf("go list: %s", exit.Stderr)
		}
		t.Fatal(err)
	}
	var list []pkg
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p pkg
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return list
		} else if err != nil {
			t.Fatal(err)
		}
		list = append(list, p)
	}
}

// in reports whether the import path is in or below one of the given folders of this module.
func in(path string, dirs ...string) bool {
	for _, d := range dirs {
		if full := strings.TrimSuffix(module+"/"+d, "/"); path == full || strings.HasPrefix(path, full+"/") {
			return true
		}
	}
	return false
}

// layers lists the folders of the server from top to bottom. A package imports only from its own folder and from
// the rows below it.
var layers = [][]string{
	{"app"},
	{"web", "server/edge"},
	{"server/features"},
	{"server/ops"},
	{"server/storage"},
	{"server/cluster"},
	{"server/domain"},
	{"server/telemetry"},
	{"server/content"},
	{"server/base", "views", "static", "docs", "migrations"},
	{"internal/testutil"},
}

// place returns the row and the folder of layers that contain a package, or -1.
func place(path string) (row int, folder string) {
	for row, folders := range layers {
		for _, folder := range folders {
			if in(path, folder) {
				return row, folder
			}
		}
	}
	return -1, ""
}

func TestLayersImportOnlyLowerLayers(t *testing.T) {
	for _, p := range packages(t) {
		row, folder := place(p.ImportPath)
		if row < 0 {
			if p.ImportPath != module && !in(p.ImportPath, "cli", "e2e", "internal/repotest") {
				t.Errorf("%s is in none of the folders %v", p.ImportPath, layers)
			}
			continue
		}
		for _, imported := range p.Imports {
			if below, _ := place(imported); in(imported, "") && !in(imported, folder) && below <= row {
				t.Errorf("%s imports %s, which is not below %s", p.ImportPath, imported, folder)
			}
		}
	}
}

// boundaries are the rules that don't follow from the order of layers. Packages in `from` must not import those in
// `to`, apart from those in `except`.
var boundaries = []struct {
	rule             string
	from, to, except []string
}{
	{"only app chooses the storage", []string{"web", "server/edge", "server/features", "server/ops", "cli"}, []string{"server/storage"}, nil},
	{"commands talk to a server over HTTP", []string{"cli"}, []string{"app", "web", "server/edge", "server/features", "server/cluster", "server/ops", "server/domain", "e2e"},
		[]string{"server/ops/backup", "server/domain/config/importexport", "server/edge/rpc/payload"}}, // formats of files and messages
	{"the APIs don't know pages", []string{"web/api"}, []string{"web/console", "views", "static"}, nil},
	{"databases and the raft log meet only in the journal", []string{"server/storage/sqlite", "server/storage/sqldb"}, []string{"server/storage/consensus"}, nil},
	{"databases and the raft log meet only in the journal", []string{"server/storage/consensus"}, []string{"server/storage"}, nil},
}

func TestBoundaries(t *testing.T) {
	for _, p := range packages(t) {
		for _, b := range boundaries {
			for _, imported := range p.Imports {
				if in(p.ImportPath, b.from...) && in(imported, b.to...) && !in(imported, b.from...) && !in(imported, b.except...) {
					t.Errorf("%s imports %s, but %s", p.ImportPath, imported, b.rule)
				}
			}
		}
	}
}

func TestDomainsAreIndependent(t *testing.T) {
	domain := func(path string) string {
		below, ok := strings.CutPrefix(path, module+"/server/domain/")
		if !ok {
			return ""
		}
		name, _, _ := strings.Cut(below, "/")
		return name
	}
	for _, p := range packages(t) {
		for _, imported := range p.Imports {
			own, other := domain(p.ImportPath), domain(imported)
			if own == "probe" && other == "naming" {
				continue // probes have no state: they report to the registry
			}
			if own != "" && other != "" && own != other {
				t.Errorf("domain %s imports domain %s; what needs both belongs in server/ops", own, other)
			}
		}
	}
}

// TestCommandFamiliesAreIndependent checks that no package below cli imports a command family.
func TestCommandFamiliesAreIndependent(t *testing.T) {
	for _, p := range packages(t) {
		if p.ImportPath == module+"/cli" || in(p.ImportPath, "cli/internal/clitest") {
			continue
		}
		for _, imported := range p.Imports {
			if in(p.ImportPath, "cli") && in(imported, "cli") && !in(imported, "cli/internal") {
				t.Errorf("%s imports %s; move what both need below cli/internal", p.ImportPath, imported)
			}
		}
	}
}

// TestConsoleSectionsAreIndependent checks that console sections don't import each other.
func TestConsoleSectionsAreIndependent(t *testing.T) {
	const console, shared = module + "/web/console/", module + "/web/console/page"
	for _, p := range packages(t) {
		own, isSection := strings.CutPrefix(p.ImportPath, console)
		for _, imported := range p.Imports {
			other, ok := strings.CutPrefix(imported, console)
			if isSection && ok && imported != shared && !strings.HasPrefix(imported, shared+"/") {
				t.Errorf("section %s imports section %s; move what both need below web/console/page", own, other)
			}
		}
	}
}

// owners lists, for each library, the only packages that may import it.
var owners = []struct {
	library string
	dirs    []string
}{
	{"github.com/gofiber/", []string{"web"}},
	{"github.com/valyala/fasthttp", []string{"web", "e2e/bench"}}, // the load generator shares the server's CPU and must be cheap
	{"gorm.io/", []string{"server/storage"}},
	{"github.com/jackc/pgx", []string{"server/storage"}},
	{"github.com/go-sql-driver/mysql", []string{"server/storage", "server/domain/probe"}},
	{"github.com/mattn/go-sqlite3", []string{"server/storage"}},
	{"github.com/pressly/goose", []string{"server/storage"}},
	{"github.com/hashicorp/raft", []string{"server/storage/consensus"}},
	{"go.etcd.io/bbolt", []string{"server/storage/consensus"}},
	{"github.com/hashicorp/memberlist", []string{"server/cluster"}},
	{"github.com/fsnotify/fsnotify", []string{"server/cluster"}},
	{"github.com/coreos/go-oidc", []string{"web/sso"}},
	{"golang.org/x/oauth2", []string{"web/sso"}},
	{"github.com/go-ldap/", []string{"server/base/ldap"}},
	{"github.com/miekg/dns", []string{"server/edge/dns"}},
	{"github.com/wneessen/go-mail", []string{"server/domain/notify/send"}},
	{"golang.org/x/crypto", []string{"server/domain/auth"}},
	{"github.com/pquerna/otp", []string{"server/domain/auth"}},
	{"github.com/boombuler/barcode", []string{"web/console"}},
	{"google.golang.org/grpc", []string{"server/cluster/peer", "server/edge/rpc/rpctest", "server/domain/probe", "cli/demo"}},
	{"github.com/prometheus/", []string{"server/telemetry/metrics"}},
	{"github.com/a-h/templ", []string{"views", "web/console"}},
	{"github.com/yuin/goldmark", []string{"web/console/page/manual"}},
	{"github.com/alecthomas/kong", []string{"cli"}},
	{"go.yaml.in/yaml", []string{"server/content/format", "server/domain/config/importexport", "server/base/settings", "cli"}},
	{"github.com/pelletier/go-toml", []string{"server/content/format"}},
	{"github.com/santhosh-tekuri/jsonschema", []string{"server/content/check"}},
}

func TestEveryLibraryHasOneOwner(t *testing.T) {
	for _, p := range packages(t) {
		for _, o := range owners {
			if in(p.ImportPath, o.dirs...) {
				continue
			}
			for _, imported := range p.Imports {
				if strings.HasPrefix(imported, o.library) {
					t.Errorf("%s imports %s, which belongs to %s", p.ImportPath, imported, strings.Join(o.dirs, ", "))
				}
			}
		}
	}
}

// TestTimeComesFromTheClock forbids time.Now, and time.Since and time.Until, which call it, outside
// package clock. Tests may use them.
func TestTimeComesFromTheClock(t *testing.T) {
	for path, file := range sources(t, func(path string) bool {
		return !strings.HasSuffix(path, "_test.go") && !strings.HasPrefix(path, "server/base/clock/") &&
			!strings.HasPrefix(path, "app/servertest/") && !strings.HasPrefix(path, "e2e/")
	}) {
		name := importName(file.ast, "time")
		if name == "" {
			continue
		}
		ast.Inspect(file.ast, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			if x, ok := sel.X.(*ast.Ident); ok && x.Name == name && slices.Contains([]string{"Now", "Since", "Until"}, sel.Sel.Name) {
				t.Errorf("%s:%d: time.%s: ask a clock.Clock", path, file.set.Position(sel.Pos()).Line, sel.Sel.Name)
			}
			return true
		})
	}
}

func TestFileLengthLimit(t *testing.T) {
	const most = 600
	for path, file := range sources(t, func(string) bool { return true }) {
		if ast.IsGenerated(file.ast) {
			continue
		}
		if n := file.set.Position(file.ast.FileEnd).Line; n > most {
			t.Errorf("%s has %d lines, at most %d are allowed", path, n, most)
		}
	}
}

type source struct {
	ast *ast.File
	set *token.FileSet
}

// sources returns the Go files accepted by `want`. The result is keyed by path, relative to the repository root.
func sources(t *testing.T, want func(path string) bool) map[string]source {
	t.Helper()
	all, err := allSources()
	if err != nil {
		t.Fatal(err)
	}
	files := make(map[string]source)
	for path, file := range all {
		if want(path) {
			files[path] = file
		}
	}
	return files
}

// allSources parses each Go file once, for all tests.
var allSources = sync.OnceValues(func() (map[string]source, error) {
	files := make(map[string]source)
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path != "." && (strings.HasPrefix(d.Name(), ".") || slices.Contains([]string{"node_modules", "data", "bin"}, d.Name())) {
			return filepath.SkipDir
		}
		if d.IsDir() || !strings.HasSuffix(path, ".go") {
			return nil
		}
		set := token.NewFileSet()
		f, err := parser.ParseFile(set, path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		files[filepath.ToSlash(path)] = source{f, set}
		return nil
	})
	return files, err
})

// importName returns the name under which f imports a package, or "" if it doesn't import it.
func importName(f *ast.File, path string) string {
	for _, i := range f.Imports {
		if p, err := strconv.Unquote(i.Path.Value); err != nil || p != path {
			continue
		}
		if i.Name != nil {
			return i.Name.Name
		}
		return path
	}
	return ""
}
