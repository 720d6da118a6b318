package cli

import (
	"fmt"
	"strings"

	"github.com/alecthomas/kong"
)

// example is a use of a command: what it achieves, and its arguments.
type example struct{ purpose, args string }

// examples has one to three for each command. TestExamplesWork in e2e/manual runs them in the order of the help.
var examples = map[string][]example{
	"serve": {
		{"Start a server on this machine, with its data in ./data", "serve"},
		{"Let programs on this machine in without a login, and keep the data elsewhere", "serve --auth off --data-dir nacre-data"},
	},
	"demo": {
		{"Start the demo, and print the link to its tour", "demo"},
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
		{"In a script: restore a revision that nacre history lists", "rollback app.yaml --to 2 --yes"},
	},
	"rm": {
		{"Delete a configuration; nacre rollback brings it back", "rm app.yaml --yes"},
		{"Delete it in another namespace, and say why", "rm app.yaml -n test --yes -m 'no longer used'"},
	},
	"apply": {
		{"Show what a folder would change, with the deletions", "apply config --prune --dry-run"},
		{"Make the namespace match the folder", "apply config --prune"},
	},
	"request ls": {
		{"List the open requests of one namespace", "request ls -n prod"},
	},
	"request show": {
		{"Read a request before you approve it", "request show 1"},
	},
	"request approve": {
		{"Approve a request, with a comment for its author", "request approve 1 -m 'checked in test'"},
	},
	"request reject": {
		{"Reject a request, and say why", "request reject 2 -m 'the pool is too large'"},
	},
	"request publish": {
		{"Publish a request after its approval", "request publish 1"},
	},
	"request withdraw": {
		{"Withdraw a request that you have opened", "request withdraw 3 -m 'no longer needed'"},
	},
	"rollout ls": {
		{"List the rollouts of one namespace", "rollout ls -n prod"},
	},
	"rollout status": {
		{"Show how far a rollout is", "rollout status app.yaml"},
		{"In a pipeline: fail unless it completes within 30 minutes", "rollout status app.yaml --wait 30m"},
	},
	"rollout pause": {
		{"Keep a rollout at its current step", "rollout pause app.yaml -m 'checking the latency'"},
	},
	"rollout resume": {
		{"Continue a paused rollout", "rollout resume app.yaml -m 'the errors had another cause'"},
	},
	"rollout update": {
		{"Add a fix that was published after the rollout began", "rollout update app.yaml"},
	},
	"rollout finish": {
		{"Publish the change to all clients now", "rollout finish app.yaml -m 'urgent fix'"},
	},
	"rollout rollback": {
		{"Return the rollout's clients to the published content", "rollout rollback app.yaml -m 'slow responses'"},
	},
	"rollout promote": {
		{"Publish the change to all clients now", "rollout promote app.yaml"},
	},
	"rollout stop": {
		{"Return the rollout's clients to the published content", "rollout stop app.yaml"},
	},
	"import": {
		{"Preview the import of a ZIP from Nacos or Nacre", "import export.zip -n test --policy overwrite --dry-run"},
		{"Import a folder into a new namespace", "import config -n shop --create-namespace --yes"},
	},
	"export": {
		{"Export a namespace as a ZIP", "export -n test --out test.zip"},
		{"Export it as a folder, with types and descriptions", "export -n test --out test/ --metadata"},
	},
	"namespaces ls": {
		{"List the namespaces as JSON", "namespaces ls -o json"},
	},
	"namespaces create": {
		{"Create a namespace", "namespaces create staging"},
		{"Give it a name for people", "namespaces create eu --name 'Production EU'"},
	},
	"namespaces rm": {
		{"Delete a namespace that has no configurations or instances", "namespaces rm staging"},
	},
	"services": {
		{"List the services of the default namespace", "services"},
		{"List the instances of one", "services orders"},
	},
	"instance": {
		{"Take an instance offline", "instance offline orders 127.0.0.1:8080"},
		{"Bring the instance online again", "instance online orders 127.0.0.1:8080"},
	},
	"host": {
		{"Before a reboot, take a host's instances offline, even a service's last one", "host offline 127.0.0.1 --force"},
		{"After the reboot, bring the instances online again", "host online 127.0.0.1"},
	},
	"watch": {
		{"Print the publishes and deletions as they happen", "watch --kind config"},
		{"Print the events of one namespace as JSON, from the oldest on", "watch -n test --since 0 --json"},
	},
	"login": {
		{"Log in to a server, which other commands then use", "login 127.0.0.1:8848"},
		{"Give the login a name and a default namespace", "login http://127.0.0.1:8848 --name local -n test"},
	},
	"logout": {
		{"Remove the login to the current server", "logout"},
		{"Remove all logins", "logout --all"},
	},
	"context ls": {
		{"List the servers that you are logged in to", "context ls"},
	},
	"context use": {
		{"Use the login named local from now on, with the namespace test", "context use local -n test"},
	},
	"token create": {
		{"Create a token that may only read the default namespace", "token create monitoring -n public"},
		{"Create a token with which CI publishes in one namespace for 30 days", "token create ci --access write -n test --days 30"},
	},
	"token ls": {
		{"List the tokens of one user", "token ls --owner nacos"},
	},
	"token revoke": {
		{"Revoke the token named ci", "token revoke ci"},
	},
	"completion": {
		{"Save the script for bash in a file", "completion bash >nacre.bash"},
	},
	"config check": {
		{"Check a settings file before a restart", "config check --config nacre.yml"},
	},
	"doctor": {
		{"Check the server that you are logged in to", "doctor"},
		{"Check another one, and print the result as JSON", "doctor --server 127.0.0.1:8848 -o json"},
	},
	"health": {
		{"Succeed if the server at least serves reads", "health --reads"},
	},
	"backup": {
		{"Back up the server to a file", "backup before-upgrade.gz"},
		{"Add a backup to an existing folder, and keep the last seven", "backup --dir backups --keep 7"},
	},
	"backups": {
		{"List the backups in a folder", "backups backups/"},
	},
	"restore": {
		{"Show what a restore would change", "restore backup.gz --dry-run"},
		{"Restore one namespace", "restore backup.gz -n test --yes"},
	},
	"cluster new-key": {
		{"Write a new key to a file", "cluster new-key >cluster.key"},
	},
	"cluster members": {
		{"Print the members as JSON", "cluster members -o json"},
	},
	"cluster remove": {
		{"Remove a node that won't return", "cluster remove 10.0.0.3:8848"},
	},
	"cluster transfer-leader": {
		{"Before you stop the leader, let another member take over", "cluster transfer-leader"},
		{"Choose the new leader", "cluster transfer-leader 10.0.0.2:8848"},
	},
	"cluster recover": {
		{"On each stopped node, print the last log entry", "cluster recover --data-dir /var/lib/nacre"},
		{"On the node with the newest entry, start a new cluster", "cluster recover --data-dir /var/lib/nacre --force-single"},
	},
	"secrets new-key": {
		{"Write a new key to a file", "secrets new-key >master.key"},
	},
	"secrets status": {
		{"Check whether all contents are encrypted", "secrets status"},
	},
	"secrets rotate": {
		{"Switch to the key in the first line of the nodes' key files", "secrets rotate"},
	},
	"migrate plan": {
		{"Preview the changes to the database of Nacos", "migrate plan --mysql-dsn 'nacos:password@tcp(db:3306)/nacos'"},
	},
	"migrate follow": {
		{"List what would be copied", "migrate follow http://nacos.example.com:8848 --dry-run"},
		{"Keep copying configurations, and mirror instances", "migrate follow http://nacos.example.com:8848 --instances"},
		{"Copy and compare once, at the switch", "migrate follow http://nacos.example.com:8848 --once"},
	},
	"migrate status": {
		{"Check whether Nacos can be switched off", "migrate status http://nacos.example.com:8848"},
	},
	"migrate back": {
		{"List what would be written to Nacos", "migrate back http://nacos.example.com:8848 --dry-run"},
		{"Write the changes to Nacos", "migrate back http://nacos.example.com:8848"},
	},
	"migrate forget": {
		{"End the move after Nacos is switched off", "migrate forget http://nacos.example.com:8848"},
	},
	"audit verify": {
		{"Verify the audit log of the node on this machine", "audit verify --data-dir /var/lib/nacre"},
	},
	"user ls": {
		{"List the users as JSON", "user ls -o json"},
	},
	"user add": {
		{"Create a user who may change test, and view prod without its secrets", "user add anna test=rw prod=v"},
		{"Create an administrator, with the password in a file", "user add ben --role ROLE_ADMIN <password.txt"},
	},
	"user grant": {
		{"Let a user change one group in prod", "user grant anna 'prod:orders:config/*=vw'"},
	},
	"user revoke": {
		{"Revoke a user's access to a namespace", "user revoke anna test"},
		{"Revoke a role", "user revoke ben --role ROLE_ADMIN"},
	},
	"user rm": {
		{"Delete a user, without a question", "user rm anna --yes"},
	},
	"user reset-password": {
		{"Set the administrator's password, while the server is stopped", "user reset-password --data-dir /var/lib/nacre"},
		{"Also turn off a user's two-factor login", "user reset-password anna --remove-two-factor --data-dir /var/lib/nacre"},
	},
	"user ldap-test": {
		{"Check the login of a user, including the password", "user ldap-test anna --password --config /etc/nacre/nacre.yml"},
	},
	"maintenance": {
		{"Stop the server in this container", "maintenance on"},
		{"Start it again", "maintenance off"},
	},
	"version": {
		{"Print the version and the commit as JSON", "version -o json"},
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
