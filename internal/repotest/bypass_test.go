package repotest

import (
	"go/ast"
	"go/types"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/features/activity"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
)

// guarded lists, by package, the types that have stored contents or give access to data without a Caller. Edges get
// the types of ops instead.
var guarded = map[string]string{
	"server/domain/auth":            "Service State Access",
	"server/domain/config":          "Service State Secrets Versions Queries Item Entry Gray History Revision Version Body Variant",
	"server/domain/config/delivery": "Ledger",
	"server/content/mask":           "Rules",
	"server/domain/config/search":   "Index Row Result",
	"server/domain/bridge":          "Service State",
	"server/domain/draft":           "Service State Draft",
	"server/domain/lock":            "Service State",
	"server/domain/namespace":       "Service State",
	"server/domain/naming":          "Registry State Queries",
	"server/domain/notify":          "Service State",
	"server/domain/review":          "Service State",
	"server/domain/rollout":         "Service Store",
	"server/domain/schema":          "Service State",
	"server/domain/timeline":        "Service State",
	"server/domain/timeline/facts":  "Store",
	"server/ops":                    "Deps",
	"server/ops/ai":                 "Catalog Index View",
	"server/ops/backup":             "Service",
	"server/ops/clusterquery":       "Nodes",
	"server/telemetry/feed":         "Feed",
}

func isGuarded(importPath, name string) bool {
	return slices.Contains(strings.Fields(guarded[strings.TrimPrefix(importPath, module+"/")]), name)
}

// edges parses the files that serve requests, without tests and their support.
func edges(t *testing.T) map[string]source {
	return sources(t, func(file string) bool {
		return in(module+"/"+file, "web", "views", "server/edge", "server/features") && !strings.HasSuffix(file, "_test.go") && !strings.HasSuffix(path.Dir(file), "test")
	})
}

// eachSelector calls f for each expression x.name in a file. `from` is the import path if x is a package.
func eachSelector(file source, f func(from, name string, line int)) {
	imported := make(map[string]string)
	for _, i := range file.ast.Imports {
		p, _ := strconv.Unquote(i.Path.Value)
		name := path.Base(p)
		if i.Name != nil {
			name = i.Name.Name
		}
		imported[name] = p
	}
	ast.Inspect(file.ast, func(n ast.Node) bool {
		if sel, ok := n.(*ast.SelectorExpr); ok {
			from := ""
			if x, ok := sel.X.(*ast.Ident); ok {
				from = imported[x.Name]
			}
			f(from, sel.Sel.Name, file.set.Position(sel.Pos()).Line)
		}
		return true
	})
}

func TestEdgesReachDataOnlyThroughOps(t *testing.T) {
	for name, file := range edges(t) {
		eachSelector(file, func(from, selected string, line int) {
			if isGuarded(from, selected) || in(from, "server/domain") && selected == "New" {
				t.Errorf("%s:%d: %s.%s: use an operation of server/ops", name, line, path.Base(from), selected)
			}
		})
	}
}

// TestOpsHandOutNothingGuarded follows all exported fields, parameters and results that an edge can reach from Ops.
func TestOpsHandOutNothingGuarded(t *testing.T) {
	seen := make(map[reflect.Type]bool)
	var visit func(typ reflect.Type, via string)
	visit = func(typ reflect.Type, via string) {
		if seen[typ] || typ.PkgPath() != "" && !in(typ.PkgPath(), "") {
			return
		}
		if seen[typ] = true; isGuarded(typ.PkgPath(), typ.Name()) {
			t.Errorf("%s leads to %s", via, typ)
			return
		}
		for m := range typ.Methods() {
			if m.IsExported() {
				visit(m.Type, via+"."+m.Name)
			}
		}
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map, reflect.Chan:
			visit(typ.Elem(), via)
		case reflect.Func:
			for _, other := range slices.AppendSeq(slices.Collect(typ.Ins()), typ.Outs()) {
				visit(other, via)
			}
		case reflect.Struct:
			visit(reflect.PointerTo(typ), via)
			for f := range typ.Fields() {
				if f.IsExported() || f.Anonymous {
					visit(f.Type, via+"."+f.Name)
				}
			}
		}
	}
	visit(reflect.TypeFor[ops.Ops](), "Ops")
	visit(reflect.TypeFor[promote.Service](), "Promotions")
	for _, f := range []any{activity.Feed, applications.List, applications.Count, applications.Diagnose, applications.NewTallies, applications.CheckProviders, applications.Unreachable, applications.Unprovided} {
		visit(reflect.TypeOf(f), reflect.TypeOf(f).String())
	}
	if !seen[reflect.TypeFor[ops.Content]()] {
		t.Error("the search didn't reach ops.Content")
	}
}

// trusted lists the only files of edges that may use an operation that makes a Caller, logs somebody in without a password,
// decides a permission or gives secrets.
var trusted = map[string][]string{
	"System":   {},
	"CallerOf": {"server/edge/rpc/authorization.go", "web/api/nacos/users.go", "web/authz/authz.go", "web/console/page/access.go", "web/console/page/request.go"},

	"AccessTokens.Issue": {"web/api/access/access.go"},
	"Logins.WithSSO":     {"web/console/signin/sso.go"},

	"Require":           {"web/authz/authz.go"},
	"RequirePermission": {"web/console/page/access.go"},

	"Configs.Serve":  {"server/edge/rpc/configs.go", "web/api/nacos/read.go", "web/api/v3/client.go"},
	"Configs.Clear":  {"web/api/nacos/read.go"},
	"Configs.Reveal": {"web/console/page/secrets.go"},
}

func TestOnlyListedFilesMakeCallersOrGetSecrets(t *testing.T) {
	found := make(map[string][]string)
	for name, file := range edges(t) {
		ast.Inspect(file.ast, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok {
				for operation := range trusted {
					if strings.HasSuffix(types.ExprString(call.Fun), "."+operation) && !slices.Contains(found[operation], name) {
						found[operation] = append(found[operation], name)
					}
				}
			}
			return true
		})
	}
	for operation, want := range trusted {
		if got := slices.Sorted(slices.Values(found[operation])); !slices.Equal(got, want) {
			t.Errorf("%s is called in %q, listed are %q", operation, got, want)
		}
	}
}
