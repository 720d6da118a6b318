package main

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
	"testing"
)

// pkg is a package in the output of `go list -json`.
type pkg struct {
	ImportPath                         string
	Dir                                string
	GoFiles, TestGoFiles, XTestGoFiles []string
	Imports                            []string
}

const module = "github.com/nacre-server/nacre"

func packages(t *testing.T) []pkg {
	t.Helper()
	cmd := exec.Command("go", "list", "-e", "-json=ImportPath,Dir,GoFiles,TestGoFiles,XTestGoFiles,Imports", "./...")
	out, err := cmd.Output()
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

// layer is a set of packages, with the list of this module's packages that they may import.
type layer struct {
	name string // the rule, worded to complete "x imports y, but …"
	// `dirs` lists the layer's packages, and `may` lists the allowed imports. Both include subpackages.
	dirs, may []string
}

var (
	small   = []string{"server/base/resource", "server/base/fault", "server/base/clock", "server/base/event", "server/base/outbox", "server/base/keyed", "server/base/ranked", "server/base/rawio", "server/base/journal", "server/base/settings", "server/base/failpoint", "server/base/porttest", "server/telemetry/feed", "server/base/version", "server/base/fuzzy", "server/telemetry/logbuffer", "server/base/atomicfile", "server/base/tlsconf", "server/base/fastjson", "server/base/suggest", "server/base/secret", "server/base/format", "server/base/ldap"}
	domains = with(journalDomains(), []string{"server/telemetry/audit", "server/cluster"})
)

// journalDomains are the packages that implement journal.Domain. Each does so in its domain.go.
func journalDomains() (all []string) {
	files, _ := filepath.Glob("server/*/domain.go") // the pattern is valid
	for _, f := range files {
		if dir := filepath.ToSlash(filepath.Dir(f)); dir != "server/base/journal" {
			all = append(all, dir)
		}
	}
	return all
}

// isolatedLayers returns one layer per package, so that none may import another.
func isolatedLayers(dirs []string) (all []layer) {
	for _, dir := range dirs {
		all = append(all, layer{"domains know no other domain", []string{dir}, with(small, []string{dir})})
	}
	return all
}

func with(lists ...[]string) []string { return slices.Concat(lists...) }

// layers defines the allowed imports. A package belongs to the first layer that matches. A package without a
// layer fails the test, so each new package must be assigned one.
var layers = slices.Concat(isolatedLayers(domains), []layer{
	{"small packages import nothing of ours but small ones", small, small},
	{"approvals know the domains", []string{"server/ops/approval"}, with(small, domains, []string{"server/ops/approval"})},
	{"archives know the domains", []string{"server/ops/backup"}, with(small, domains, []string{"server/ops/backup"})},
	{"distro", []string{"server/cluster/distro"}, with(small, domains, []string{"server/cluster/distro"})},
	{"storage and consensus meet only in the journal", []string{"server/storage"}, with(small, domains, []string{"server/storage", "migrations"})},
	{"consensus and storage meet only in the journal", []string{"server/storage/consensus"}, with(small, domains, []string{"server/storage/consensus"})},
	{"metrics know no domain", []string{"server/telemetry/metrics"}, with(small, []string{"server/telemetry/metrics"})},
	{"views of a cluster know the domains", []string{"server/ops/clusterquery"}, with(small, domains, []string{"server/ops/clusterquery", "server/telemetry/metrics"})},
	{"rate limits", []string{"server/ratelimit"}, with(small, []string{"server/ratelimit"})},
	{"probes know naming alone", []string{"server/domain/probe"}, with(small, []string{"server/domain/naming", "server/domain/probe"})},
	{"DNS knows naming alone", []string{"server/edge/dns"}, with(small, []string{"server/domain/naming", "server/edge/dns"})},
	{"rpc does not know web", []string{"server/edge/rpc"}, with(small, domains, []string{"server/edge/rpc", "server/telemetry/metrics"})},
	{"parts of the app know the domains", []string{"app"}, with(small, domains, []string{"app"})},
	{"servers for tests", []string{"app/servertest"}, []string{""}},
	{"pages import nothing of the server", []string{"views"}, []string{"views"}},
	{"assets import nothing", []string{"static"}, []string{"static"}},
	{"the manual imports nothing", []string{"docs"}, []string{"docs"}},
	{"migrations import nothing", []string{"migrations"}, []string{"migrations"}},
	{"the API does not know pages", []string{"web/api"}, with(small, domains, []string{"server/ops/clusterquery", "web/api", "web/longpoll", "web/httpconn", "web/clientip", "web/origin", "server/telemetry/metrics", "server/ops/backup", "server/ops/approval"})},
	{"web does not know rpc, store and replica", []string{"web"}, with(small, domains, []string{"server/ops/clusterquery", "web", "views", "static", "docs", "server/telemetry/metrics", "server/ops/backup", "server/ops/approval"})},
	{"commands talk to a server over HTTP", []string{"cli"}, with(small, []string{"cli", "server/domain/config/importexport", "server/domain/config/diff", "server/base/format", "server/ops/backup", "server/telemetry/audit"})},
	{"end-to-end tests", []string{"e2e"}, []string{""}},
})

func TestLayersImportOnlyLowerLayers(t *testing.T) {
	for _, p := range packages(t) {
		if p.ImportPath == module || p.ImportPath == module+"/app" {
			continue // they wire all layers together
		}
		i := slices.IndexFunc(layers, func(l layer) bool { return in(p.ImportPath, l.dirs...) })
		if i < 0 {
			t.Errorf("%s belongs to no layer: add it to the list in imports_test.go", p.ImportPath)
			continue
		}
		for _, imported := range p.Imports {
			if (imported == module || strings.HasPrefix(imported, module+"/")) && !in(imported, layers[i].may...) {
				t.Errorf("%s imports %s, but %s", p.ImportPath, imported, layers[i].name)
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

func TestOnlyMainAndTestsImportTheApp(t *testing.T) {
	for _, p := range packages(t) {
		if p.ImportPath != module && !in(p.ImportPath, "app/servertest", "e2e") && slices.Contains(p.Imports, module+"/app") {
			t.Errorf("%s imports package app", p.ImportPath)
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
	{"github.com/go-sql-driver/mysql", []string{"server/storage", "server/domain/probe"}},
	{"github.com/mattn/go-sqlite3", []string{"server/storage"}},
	{"github.com/pressly/goose", []string{"server/storage"}},
	{"github.com/hashicorp/raft", []string{"server/storage/consensus"}},
	{"go.etcd.io/etcd/", []string{"e2e/bench"}},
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
	{"google.golang.org/grpc", []string{"server/cluster/peer", "server/edge/rpc/rpctest", "server/domain/probe"}},
	{"github.com/prometheus/", []string{"server/telemetry/metrics"}},
	{"github.com/a-h/templ", []string{"views", "web/console"}},
	{"github.com/yuin/goldmark", []string{"web/console/page/manual"}},
	{"github.com/alecthomas/kong", []string{"cli"}},
	{"go.yaml.in/yaml", []string{"server/base/format", "server/domain/config/importexport", "server/base/settings", "cli"}},
	{"github.com/pelletier/go-toml", []string{"server/base/format"}},
	{"github.com/santhosh-tekuri/jsonschema", []string{"server/domain/schema"}},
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

// sources parses the Go files accepted by `want`. The result is keyed by path, relative to the repository root.
func sources(t *testing.T, want func(path string) bool) map[string]source {
	t.Helper()
	files := make(map[string]source)
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path != "." && (strings.HasPrefix(d.Name(), ".") || slices.Contains([]string{"node_modules", "data", "bin"}, d.Name())) {
			return filepath.SkipDir
		}
		if d.IsDir() || !strings.HasSuffix(path, ".go") || !want(filepath.ToSlash(path)) {
			return nil
		}
		set := token.NewFileSet()
		f, err := parser.ParseFile(set, path, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		files[filepath.ToSlash(path)] = source{f, set}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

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
