package app

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/rootkey"
)

// canPostpone reports whether the first root key can wait until something must be encrypted. Until then, nothing ties the data
// folder to its master key, so a new server can still be given the key of a backup. A cluster that serves doesn't wait, because it
// could not create the root key while a node is down, and would store its first contents in clear.
func (e *encryption) canPostpone() bool {
	if e.keyring.Active() || e.waiting() != "" {
		return false
	}
	return (e.node.cluster == nil || e.node.emptyGuard.Err() != nil) && e.node.isEmpty()
}

// hasNoHistory reports whether the history is known to be empty. It keeps the contents of a server whose files were all deleted.
func (e *encryption) hasNoHistory(ctx context.Context) bool {
	_, newest, err := e.node.configs.Queries.HistoryAge(ctx)
	return err == nil && newest == 0
}

// encryptsNewContents reports whether the next content will be stored encrypted.
func (e *encryption) encryptsNewContents() bool {
	return e.keyring.Active() || len(e.keyring.MasterIDs()) > 0 && e.waiting() == ""
}

// learnRoot makes the root key of a backup usable. Before it refuses, it lets all nodes read their master keys again, so that
// a corrected key file needs no restart.
func (e *encryption) learnRoot(ctx context.Context, r *secret.Root) error {
	if e.checkRoot(ctx, r) == nil {
		return nil
	}
	if e.canReload() {
		e.activating.Lock() // the first root key must not be created with a master key that is being dropped
		e.node.nodes.MasterKeys(ctx, true)
		e.activating.Unlock()
		if err := e.source.Load().err; err != nil {
			return missingKey(r, "but the server can't read its own: %v. Correct that, and try again", err)
		}
	}
	return e.checkRoot(ctx, r)
}

// canReload reports whether the master keys can change without a restart.
func (e *encryption) canReload() bool { return e.fromFile || e.node.settings.MasterKeyCommand != "" }

// checkRoot returns a fault with advice if the contents of a backup can't be decrypted, or would be stored in clear because
// not all nodes are known to have the key.
func (e *encryption) checkRoot(ctx context.Context, r *secret.Root) error {
	if e.keyring.Learn(r) != nil {
		return e.adviseKey(r)
	}
	if e.keyring.Active() || len(e.keyring.MasterIDs()) == 0 {
		return nil
	}
	if why := e.whyBlocked(ctx); why != "" {
		return missingKey(r, "but would be stored in clear, because not all nodes confirm that they can decrypt it: %s. "+
			"Start all nodes with the same key and version, or remove a lost one from the cluster, and try again", why)
	}
	e.setBlocked("") // or the writes of the restore would go by an earlier answer
	return nil
}

// adviseKey returns the fault for a backup whose master key this server lacks.
func (e *encryption) adviseKey(r *secret.Root) error {
	set := e.node.settings
	place := cmp.Or(set.MasterKeyFile, "NACRE_MASTER_KEY")
	if set.MasterKeyCommand != "" {
		place = "the output of master-key-command"
	}
	nodes, restart := "", ", restart the server,"
	if e.node.cluster != nil {
		nodes, restart = " on each node", ", restart the nodes,"
	}
	own := e.keyring.MasterIDs()
	if len(own) == 0 {
		return missingKey(r, "but the server has none. Set master-key-file to a file with that key%s%s and try again", nodes, restart)
	}
	if e.canReload() {
		restart = ","
	}
	if !e.keyring.Active() {
		return missingKey(r, "but the server has the key %s. It has encrypted nothing yet, so replace its key in %s%s%s and try again",
			own[0], place, nodes, restart)
	}
	rotation := ". To make the added key the only one afterwards, see nacre secrets rotate --help"
	if e.hasRetired(r.Master) {
		rotation = ""
	}
	return missingKey(r, "but the server's data needs the key %s. "+
		"Keep that one, add the missing key as a further line to %s%s%s and try again%s", e.masterInUse(), place, nodes, restart, rotation)
}

// hasRetired reports whether the last rotation has replaced this master key.
func (e *encryption) hasRetired(id string) bool {
	return slices.ContainsFunc(e.roots.All(), func(row *rootkey.Row) bool { return row.Retired == id })
}

// otherMaster returns the master key that encrypts new data, unless that is `id` or its successor.
func (e *encryption) otherMaster(id string) string {
	inUse := e.masterInUse()
	if own := e.keyring.MasterIDs(); inUse == "" && len(own) > 0 {
		inUse = own[0]
	}
	if inUse == id || e.hasRetired(id) {
		return ""
	}
	return inUse
}

func missingKey(r *secret.Root, format string, args ...any) error {
	return fault.New(fault.Invalid, "the backup is encrypted with the master key %s, %s", r.Master, fmt.Sprintf(format, args...)).
		WithCode(secret.CodeKeyMissing)
}
