package repotest

import (
	"go/ast"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// readinessPackages supply the reasons of /readyz. Each of their Unavailable faults counts as a reason, unless its
// declaration is in otherRefusals, and so does each argument of notReady and setWaiting.
var readinessPackages = []string{
	"app", "app/adminsetup", "app/datadir", "app/emptyguard", "app/serving",
	"server/cluster", "server/storage/consensus", "server/storage/sqldb", "server/storage/sqldb/follow",
}

// otherRefusals are the declarations whose Unavailable faults only answer a request, and never reach /readyz.
var otherRefusals = []string{
	"app.Commit", "app.Rotate", "app.confirmRotation", "app.masterIDs", "app.readMemory", "serving.wait",
	"emptyguard.Release", "emptyguard.doubtFor",
	"cluster.ConfirmLevel", "cluster.Handlers", "cluster.checkNotCopy",
	"consensus.Commit", "consensus.LockDir", "consensus.commit", "consensus.explain", "consensus.finish", "consensus.membershipFault",
	"consensus.notWritten", "consensus.remove", "consensus.serveChange", "consensus.serveIndex", "consensus.serveTerm", "consensus.transfer",
	"follow.Commit", "sqldb.Queries", "sqldb.recordBeforeWrite", "sqldb.writeFault",
}

// reasonBuilders are the declarations that put a reason together in another way. Each of their texts counts.
var reasonBuilders = []string{
	"cluster.initialVoters", "consensus.errDiskHangs", "consensus.noLeader", "consensus.unreached", "follow.why", "sqldb.refusedWrites",
}

// placeholder stands for an inserted value, in the manual and in the reasons.
const placeholder = "…"

// TestTroubleshootingHasEveryReadinessReason takes the reasons of /readyz from the code, and looks for them in the manual.
func TestTroubleshootingHasEveryReadinessReason(t *testing.T) {
	_, section, _ := strings.Cut(readMarkdown(t, "docs/troubleshooting.md"), "\n## The server is not ready\n")
	section, _, _ = strings.Cut(section, "\n## ")
	quotes := quotesWithAdvice(section)
	reasons := readinessReasons(t)
	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		for _, reason := range reasons[name] {
			phrase := firstPhrase(reason)
			isQuoted := slices.ContainsFunc(quotes, func(quote string) bool { return startsPhrase(quote, phrase) })
			if phrase != "" && !isQuoted && !slices.Contains(otherRefusals, name) {
				t.Errorf("%s: %q needs an entry under \"The server is not ready\" in docs/troubleshooting.md. "+
					"If /readyz can't give this reason, add %[1]s to otherRefusals", name, reason)
			}
		}
	}
	for _, name := range slices.Concat(otherRefusals, reasonBuilders) {
		if len(reasons[name]) == 0 {
			t.Errorf("%s has no message any more: correct the lists of this test", name)
		}
	}
}

// quotesWithAdvice returns the phrases of the messages in the table rows that also say what to do.
func quotesWithAdvice(section string) (quotes []string) {
	for line := range strings.Lines(section) {
		messages, advice, _ := strings.Cut(line, " | ")
		if strings.Trim(advice, " |\n") == "" {
			continue
		}
		for _, m := range quotedMessage.FindAllStringSubmatch(messages, -1) {
			quotes = append(quotes, phrases(m[1])...)
		}
	}
	return quotes
}

// phrases returns the fixed parts of a message.
func phrases(message string) (list []string) {
	for part := range strings.SplitSeq(message, placeholder) {
		if part = strings.Trim(part, " .,:;()"); part != "" {
			list = append(list, part)
		}
	}
	return list
}

// isDistinctive reports whether a phrase is long enough to identify a message.
func isDistinctive(phrase string) bool { return len(strings.Fields(phrase)) >= 3 }

// firstPhrase returns the part of a message that an operator searches for, or "" if it only passes on another message.
func firstPhrase(message string) string {
	list := phrases(message)
	switch {
	case len(list) == 0:
		return ""
	case len(list) > 1 && list[0] == "the database":
		return list[1]
	}
	return list[max(slices.IndexFunc(list, isDistinctive), 0)]
}

func startsPhrase(quote, phrase string) bool {
	return quote == phrase || isDistinctive(quote) && strings.HasPrefix(phrase, quote)
}

// readinessReasons returns the messages of readinessPackages by declaration, such as "app.joining".
func readinessReasons(t *testing.T) map[string][]string {
	t.Helper()
	files := sources(t, func(name string) bool { return !strings.HasSuffix(name, "_test.go") })
	constants := make(map[string]string)
	for _, file := range files {
		eachDeclaration(file.ast, func(name string, node ast.Node) {
			if spec, ok := node.(*ast.ValueSpec); ok && len(spec.Values) == 1 {
				constants[name] = messageReader{}.text(spec.Values[0])
			}
		})
	}
	reasons := make(map[string][]string)
	for filename, file := range files {
		if !slices.Contains(readinessPackages, path.Dir(filename)) {
			continue
		}
		reader := messageReader{file.ast.Name.Name, constants}
		eachDeclaration(file.ast, func(name string, node ast.Node) {
			reasons[name] = append(reasons[name], reader.reasons(name, node)...)
		})
	}
	return reasons
}

// eachDeclaration visits the functions, constants and variables of a file. Their names start with that of the package.
func eachDeclaration(file *ast.File, visit func(name string, node ast.Node)) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			visit(file.Name.Name+"."+node.Name.Name, node)
		case *ast.ValueSpec:
			visit(file.Name.Name+"."+node.Names[0].Name, node)
		default:
			return true
		}
		return false
	})
}

// messageReader evaluates the messages of one package as far as they are constant.
type messageReader struct {
	pkg       string
	constants map[string]string
}

// reasons returns the reasons in a declaration.
func (r messageReader) reasons(name string, declaration ast.Node) (list []string) {
	allTexts := slices.Contains(reasonBuilders, name)
	kind := "Unavailable"
	if strings.HasPrefix(name, "sqldb.deniedBy") { // these faults end a start, but make a running server unready
		kind = "Invalid"
	}
	ast.Inspect(declaration, func(node ast.Node) bool {
		if literal, ok := node.(*ast.BasicLit); ok && allTexts && literal.Kind == token.STRING {
			list = append(list, r.format([]ast.Expr{literal}))
		}
		if call, ok := node.(*ast.CallExpr); ok {
			if args := reasonArguments(call, kind); len(args) > 0 {
				list = append(list, r.format(args))
			}
		}
		return true
	})
	return list
}

// reasonArguments returns the format and its arguments if a call sets a reason, or creates a fault of this kind.
func reasonArguments(call *ast.CallExpr, kind string) []ast.Expr {
	hasKind := len(call.Args) > 1 && selectedName(call.Args[0]) == kind
	switch name := selectedName(call.Fun); {
	case name == "notReady", name == "setWaiting":
		return call.Args
	case name == "New" && hasKind:
		return call.Args[1:]
	case name == "Wrap" && hasKind:
		return call.Args[2:]
	}
	return nil
}

func selectedName(e ast.Expr) string {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		return selector.Sel.Name
	}
	return ""
}

var formatVerb = regexp.MustCompile(`%(\[\d\])?[a-z]`)

// format is like fmt.Sprintf, with a placeholder for each value that isn't constant.
func (r messageReader) format(args []ast.Expr) string {
	values := args[1:]
	return formatVerb.ReplaceAllStringFunc(r.text(args[0]), func(string) string {
		if len(values) == 0 {
			return placeholder
		}
		value := values[0]
		values = values[1:]
		return r.text(value)
	})
}

// text returns the value of a string expression, with a placeholder for each part that isn't constant.
func (r messageReader) text(e ast.Expr) string {
	name := ""
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			return text
		}
	case *ast.BinaryExpr:
		return r.text(e.X) + r.text(e.Y)
	case *ast.Ident:
		name = r.pkg + "." + e.Name
	case *ast.SelectorExpr:
		if pkg, ok := e.X.(*ast.Ident); ok {
			name = pkg.Name + "." + e.Sel.Name
		}
	}
	if text, ok := r.constants[name]; ok {
		return text
	}
	return placeholder
}
