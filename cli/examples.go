package cli

import (
	"fmt"
	"strings"

	"github.com/alecthomas/kong"
)

// example is a use of a command: what it achieves, and its arguments.
type example struct{ purpose, args string }

// examples are those of the most used commands. TestExamplesWork in e2e/manual runs them in this order.
var examples = map[string][]example{
	"serve": {
		{"Start a server on this machine, with its data in ./data", "serve"},
		{"Require logins, and keep the data elsewhere", "serve --auth on --data-dir nacre-data"},
	},
	"get": {
		{"Print a configuration", "get app.yaml"},
		{"Print the value of one key, in another namespace", "get app.yaml pool.size -n test"},
		{"Print an earlier version", "get app.yaml --revision 1"},
	},
	"put": {
		{"Publish a file, and say why", "put app.yaml local.yaml -m 'larger pool'"},
		{"Publish a text, and wait until all clients have it", "put flags.yaml --content 'checkout: true' --wait 30s"},
		{"Create a configuration, but never overwrite one", "put new.yaml local.yaml --create"},
	},
	"set": {
		{"Change one key, and keep the rest of the file", "set app.yaml pool.size=20"},
		{"Change several keys at once, and say why", "set app.yaml pool.size=30 currency=USD -m 'launch in the US'"},
	},
	"unset": {
		{"Remove one key", "unset app.yaml pool.size"},
		{"Remove a whole section, in another namespace", "unset app.yaml pool -n test"},
	},
	"edit": {
		{"Edit a configuration, review the changes, and publish them", "edit app.yaml"},
		{"Edit it in another namespace, and say why", "edit app.yaml -n test -m 'try a larger pool'"},
	},
	"ls": {
		{"List the configurations of the default namespace", "ls"},
		{"List the YAML files of another namespace", "ls '*.yaml' -n test"},
		{"Print only the names, for a script", "ls -q"},
	},
	"search": {
		{"Find a word in names and contents", "search currency"},
		{"Find the configurations that have a key", "search key:pool.size"},
	},
	"history": {
		{"List the changes of a configuration, newest first", "history app.yaml"},
		{"Print the last change as JSON", "history app.yaml --limit 1 -o json"},
	},
	"diff": {
		{"Show what the last change did", "diff app.yaml"},
		{"Show what publishing a local file would change", "diff app.yaml local.yaml"},
		{"Compare all configurations of two namespaces", "diff -n test --with prod"},
	},
	"promote": {
		{"List the changes that have not reached production", "promote --from test --to prod --check"},
		{"Carry them over, without a question", "promote --from test --to prod --yes"},
	},
	"rollback": {
		{"Show what undoing the last change would do", "rollback app.yaml --dry-run"},
		{"Undo the last change", "rollback app.yaml"},
		{"In a script: restore a revision that nacre history lists, which is safe to repeat", "rollback app.yaml --to 2 --yes"},
	},
	"rm": {
		{"Delete a configuration; nacre rollback brings it back", "rm app.yaml --yes"},
		{"Delete it in another namespace, and say why", "rm app.yaml -n test --yes -m 'no longer used'"},
	},
	"apply": {
		{"Show what a folder would change, with the deletions", "apply config --prune --dry-run"},
		{"Make the namespace match the folder", "apply config --prune"},
	},
	"import": {
		{"Preview the import of a ZIP from Nacos or Nacre", "import export.zip -n test --policy overwrite --dry-run"},
		{"Import a folder into a new namespace", "import config -n shop --create-namespace --yes"},
	},
	"export": {
		{"Export a namespace as a ZIP", "export -n test --out test.zip"},
		{"Export it as a folder, with types and descriptions", "export -n test --out test/ --metadata"},
	},
	"namespaces create": {
		{"Create a namespace", "namespaces create staging"},
		{"Give it a name for people", "namespaces create eu --name 'Production EU'"},
	},
	"services": {
		{"List the services of the default namespace", "services"},
		{"List the instances of one", "services orders"},
	},
	"watch": {
		{"Print the publishes and deletions as they happen", "watch --kind config"},
		{"Print the events of one namespace as JSON, from the oldest on", "watch -n test --since 0 --json"},
	},
	"login": {
		{"Log in to a server, which other commands then use", "login 127.0.0.1:8848"},
		{"Give the login a name and a default namespace", "login http://127.0.0.1:8848 --name local -n test"},
	},
	"token create": {
		{"Create a token that may only read the default namespace", "token create monitoring -n public"},
		{"Create a token with which CI publishes in one namespace for 30 days", "token create ci --access write -n test --days 30"},
	},
	"backup": {
		{"Back up the server to a file", "backup before-upgrade.gz"},
		{"Add a backup to an existing folder, and keep the last seven", "backup --dir backups --keep 7"},
	},
	"restore": {
		{"Show what a restore would change", "restore backup.gz --dry-run"},
		{"Restore one namespace", "restore backup.gz -n test --yes"},
	},
	"doctor": {
		{"Check the server that you are logged in to", "doctor"},
		{"Check another one, and print the result as JSON", "doctor --server 127.0.0.1:8848 -o json"},
	},
}

// addExamples puts the examples of each command before its details, where the help, the man page and the reference show them.
func addExamples(k *kong.Kong) error {
	for _, command := range k.Model.Leaves(false) {
		list := examples[strings.TrimPrefix(command.FullPath(), "nacre ")]
		if list == nil {
			continue
		}
		var b strings.Builder
		b.WriteString("Examples:\n\n")
		for _, e := range list {
			fmt.Fprintf(&b, "  # %s\n  nacre %s\n\n", e.purpose, e.args)
		}
		command.Detail = strings.TrimSpace(b.String() + command.Detail)
	}
	return nil
}
