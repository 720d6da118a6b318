package repotest

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/advice"
)

// localCommands take no server.
var localCommands = []string{
	"audit verify", "cluster new-key", "cluster recover", "completion", "config check", "demo", "health", "maintenance",
	"migrate plan", "secrets new-key", "serve", "user ldap-test", "user reset-password", "version",
}

// mentions are the phrases that name a command, but can't be run against a server as they stand.
var mentions = []string{
	"written by nacre backup", "written by nacre export", "Log in with `nacre login URL`",
	"name it: nacre backups /var", "`nacre backups %[1]s`", // they list a local folder
	"use nacre import --everything for archives of nacre export", "use nacre backup and nacre restore",
	"replace them with nacre token create:",
	"nacre doctor lists them with their fixes", "nacre secrets rotate --help", "While Nacos runs, nacre migrate status lists",
}

// TestAdviceKeepsItsTarget fails for a text with a command that would act on the default server instead of that of the call.
func TestAdviceKeepsItsTarget(t *testing.T) {
	var names []string
	for line := range strings.Lines(readMarkdown(t, "docs/reference/commands.md")) {
		name, isCommand := strings.CutPrefix(strings.TrimSpace(line), "### nacre ")
		if isCommand && !slices.Contains(localCommands, name) {
			names = append(names, name)
		}
	}
	connects := regexp.MustCompile(`\bnacre (` + strings.Join(names, "|") + `)\b|[^)] .?nacre (%s|$)`)
	if !connects.MatchString("run nacre rollout stop") {
		t.Fatalf("the reference has only the commands %q", names)
	}
	files := sources(t, func(file string) bool {
		// Settings are read before there is a server to connect to.
		isExempt := in(module+"/"+file, "server/base/advice", "server/base/settings") || strings.HasSuffix(file, "_test.go")
		isExempt = isExempt || file == "cli/examples.go" // help belongs to no call
		return !isExempt && in(module+"/"+file, "cli", "app", "server", "web/api")
	})
	for path, file := range files {
		isStatus := in(module+"/"+path, "app", "server/storage")
		declared := declaredCommands(file)
		eachMessage(file, func(text string, line int) {
			for _, phrase := range mentions {
				text = strings.ReplaceAll(text, phrase, "")
			}
			commands := declared
			if isStatus {
				commands = advice.ForStatus(text)
			}
			text = advice.Replace(text, commands, func(...string) string { return "" })
			if found := connects.FindString(text); found != "" {
				t.Errorf("%s:%d: %q loses the server of the call; use client.Target.Command, or package advice in the server", path, line, found)
			}
		})
	}
}

// declaredCommands returns the commands that the kinds of findings in a file declare.
func declaredCommands(file source) (commands []advice.Command) {
	ast.Inspect(file.ast, func(n ast.Node) bool {
		field, ok := n.(*ast.KeyValueExpr)
		if !ok || types.ExprString(field.Key) != "Commands" {
			return true
		}
		if list, ok := field.Value.(*ast.CompositeLit); ok {
			for _, call := range list.Elts {
				var args []string
				for _, arg := range call.(*ast.CallExpr).Args {
					args = append(args, strings.Trim(types.ExprString(arg), `"`))
				}
				commands = append(commands, advice.New(args...))
			}
		}
		return false
	})
	return commands
}

// eachMessage calls f for the strings of a file that name the program. It skips help texts and log messages, which belong to no call.
func eachMessage(file source, f func(text string, line int)) {
	ast.Inspect(file.ast, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field:
			return false
		case *ast.FuncDecl:
			return n.Name.Name != "Help"
		case *ast.ValueSpec:
			return !strings.HasSuffix(n.Names[0].Name, "Help")
		case *ast.CallExpr:
			return !strings.Contains("."+strings.ToLower(types.ExprString(n.Fun)), ".log.")
		case *ast.BasicLit:
			if text, err := strconv.Unquote(n.Value); err == nil && strings.Contains(text, "nacre ") {
				f(text, file.set.Position(n.Pos()).Line)
			}
		}
		return true
	})
}
