//nacre:test norace

package nacre

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/apitest"
)

func openAPIDocument(t *testing.T) map[string]any {
	t.Helper()
	doc, err := apitest.Decoded(Document("test"))
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

// operationsOf returns the operations of a document by "METHOD path".
func operationsOf(doc map[string]any) map[string]map[string]any {
	out := make(map[string]map[string]any)
	for path, methods := range doc["paths"].(map[string]any) {
		for method, op := range methods.(map[string]any) {
			out[strings.ToUpper(method)+" "+path] = op.(map[string]any)
		}
	}
	return out
}

// The methods of each path are compared on a running server, see TestEveryMethodIsDocumented.
func TestRoutesMatchDocumentedPaths(t *testing.T) {
	app := fiber.New()
	Register(app, Deps{Version: "test"})
	routes := make(map[string]bool)
	for _, r := range app.GetRoutes(true) {
		if strings.HasPrefix(r.Path, Prefix) && !strings.HasSuffix(r.Path, "*") {
			routes[openAPIPath(r.Path)] = true
		}
	}
	documented := openAPIDocument(t)["paths"].(map[string]any)
	for path := range documented {
		if !routes[path] {
			t.Errorf("%s is documented and does not exist", path)
		}
	}
	for path := range routes {
		if documented[path] == nil {
			t.Errorf("%s exists and is not documented", path)
		}
	}
}

// openAPIPath converts a Fiber path to OpenAPI syntax.
func openAPIPath(path string) string {
	parts := strings.Split(path, "/")
	for i, p := range parts {
		if name, ok := strings.CutPrefix(p, ":"); ok {
			parts[i] = "{" + name + "}"
		}
	}
	return strings.Join(parts, "/")
}

func TestOpenAPIDocumentIsValid(t *testing.T) {
	doc := openAPIDocument(t)
	if doc["openapi"] != "3.1.0" {
		t.Errorf("openapi is %v", doc["openapi"])
	}
	ids := make(map[string]bool)
	for name, op := range operationsOf(doc) {
		id, _ := op["operationId"].(string)
		if id == "" || ids[id] || op["summary"] == "" {
			t.Errorf("%s has the operationId %q and the summary %v", name, id, op["summary"])
		}
		ids[id] = true
		inPath := make(map[string]bool)
		params, _ := op["parameters"].([]any)
		for _, p := range params {
			p := p.(map[string]any)
			if p["description"] == "" {
				t.Errorf("%s: parameter %v has no description", name, p["name"])
			}
			if s := p["schema"].(map[string]any); s["default"] != nil {
				n, isNumber := s["default"].(float64)
				if err := apitest.Validate(doc, s, s["default"]); err != nil {
					t.Errorf("%s: default of %v: %v", name, p["name"], err)
				} else if low, bounded := s["minimum"].(float64); isNumber && bounded && (n < low || n > s["maximum"].(float64)) {
					t.Errorf("%s: default of %v is out of bounds", name, p["name"])
				}
			}
			if p["in"] == "path" {
				inPath[p["name"].(string)] = true
			}
		}
		for part := range strings.SplitSeq(name, "/") {
			if strings.HasPrefix(part, "{") && !inPath[strings.Trim(part, "{}")] {
				t.Errorf("%s: %s is no parameter", name, part)
			}
		}
	}
	checkRefs(t, doc, doc)
}

func checkRefs(t *testing.T, doc map[string]any, at any) {
	switch at := at.(type) {
	case map[string]any:
		if ref, ok := at["$ref"].(string); ok {
			if _, err := apitest.Resolve(doc, ref); err != nil {
				t.Error(err)
			}
		}
		for _, v := range at {
			checkRefs(t, doc, v)
		}
	case []any:
		for _, v := range at {
			checkRefs(t, doc, v)
		}
	}
}

func TestExamplesMatchSchemas(t *testing.T) {
	doc := openAPIDocument(t)
	n := 0
	check := func(where string, response map[string]any) {
		content, _ := response["content"].(map[string]any)
		media, ok := content["application/json"].(map[string]any)
		if !ok {
			return
		}
		if media["example"] == nil {
			t.Errorf("%s has no example", where)
			return
		}
		if err := apitest.Validate(doc, media["schema"].(map[string]any), media["example"]); err != nil {
			t.Errorf("%s: %v", where, err)
		}
		n++
	}
	for name, op := range operationsOf(doc) {
		check(name, op["responses"].(map[string]any)["200"].(map[string]any))
	}
	for status, r := range doc["components"].(map[string]any)["responses"].(map[string]any) {
		check(status, r.(map[string]any))
	}
	if n < 15 {
		t.Errorf("only %d examples were checked", n)
	}
}

// TestEveryDocumentedParameterIsRead checks in the source that each input field is read by the operation's
// handler or by an input method that the handler calls.
func TestEveryDocumentedParameterIsRead(t *testing.T) {
	funcs := sourceOf(t)
	for _, o := range operations(&api{}) {
		fn := funcs[methodName(o.Handler)]
		if fn == nil {
			t.Errorf("%s: there is no function %s", o.ID, methodName(o.Handler))
			continue
		}
		read := fieldsRead(fn, inputName(fn), funcs)
		if _, ok := reflect.New(o.In).Interface().(interface {
			fresh(*api, *fiber.Ctx) error
		}); ok { // the `fresh` method, if any, runs before the handler
			maps.Copy(read, fieldsRead(funcs["fresh"], "in", funcs))
		}
		for _, f := range reflect.VisibleFields(o.In) {
			if !f.Anonymous && !read[f.Name] {
				t.Errorf("%s: %s does not read the field %s of its input", o.ID, methodName(o.Handler), f.Name)
			}
		}
	}
}

func sourceOf(t *testing.T) map[string]*ast.FuncDecl {
	t.Helper()
	own, _ := filepath.Glob("*.go") // the patterns are valid
	below, _ := filepath.Glob("services/*.go")
	funcs := make(map[string]*ast.FuncDecl)
	for _, path := range slices.Concat(own, below) {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok {
				funcs[fn.Name.Name] = fn
			}
		}
	}
	return funcs
}

// inputName returns the name of a handler's last parameter, or "" if it has none.
func inputName(fn *ast.FuncDecl) string {
	params := fn.Type.Params.List
	names := params[len(params)-1].Names
	if len(names) == 0 {
		return ""
	}
	return names[0].Name
}

// fieldsRead returns the fields that fn reads from the variable named by `input`, directly or through that
// variable's methods.
func fieldsRead(fn *ast.FuncDecl, input string, funcs map[string]*ast.FuncDecl) map[string]bool {
	read := make(map[string]bool)
	ast.Inspect(fn.Body, func(n ast.Node) bool {
		sel, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		if id, ok := sel.X.(*ast.Ident); !ok || id.Name != input {
			return true
		}
		read[sel.Sel.Name] = true
		method := funcs[sel.Sel.Name]
		if method != nil && method.Recv != nil && len(method.Recv.List[0].Names) == 1 && method != fn {
			for name := range fieldsRead(method, method.Recv.List[0].Names[0].Name, funcs) {
				read[name] = true
			}
		}
		if sel.Sel.Name == "namespaceIn" { // receives the whole input
			read["ID"] = true
		}
		return true
	})
	return read
}

func TestExamplesHaveResponseTypes(t *testing.T) {
	for _, o := range operations(&api{}) {
		if o.Out != nil && o.Example == nil {
			t.Errorf("%s has no example", o.ID)
		}
		if o.Example != nil {
			if b, err := json.Marshal(o.Example); err != nil || len(b) == 0 {
				t.Errorf("%s: %v", o.ID, err)
			}
			if got := reflect.TypeOf(o.Example); got != o.Out.Elem() {
				t.Errorf("%s: the example is a %s, the answer a %s", o.ID, got, o.Out.Elem())
			}
		}
	}
}

// methodName returns the name of the method of a method value.
func methodName(f any) string {
	name := runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name()
	return strings.TrimSuffix(name[strings.LastIndexByte(name, '.')+1:], "-fm")
}
