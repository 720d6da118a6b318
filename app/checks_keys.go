package app

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/base/settings"
)

// keyFiles checks the files with secrets that the server reads only at its start, apart from the master key.
type keyFiles struct {
	// settings names only files that can be read again.
	settings   settings.Settings
	clusterKey []byte
}

func newKeyFiles(set settings.Settings) *keyFiles {
	for _, path := range []*string{&set.ClusterKeyFile, &set.LDAPBindPasswordFile, &set.MySQLDSNFile, &set.PostgresURLFile} {
		if !isRegular(*path) {
			*path = ""
		}
	}
	key, _ := set.Key() // the start fails elsewhere if it is invalid
	return &keyFiles{set, key}
}

// isRegular reports whether a path is a file, and not a pipe that gives its content only once.
func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

func (k *keyFiles) check() (list []finding.Finding) {
	switch key, err := k.settings.Key(); {
	case err != nil:
		list = append(list, finding.KeyFileLost.New("cluster-key-file", err))
	case !bytes.Equal(key, k.clusterKey):
		list = append(list, finding.ClusterKeyChanged.New("", k.settings.ClusterKeyFile))
	}
	if _, err := k.settings.LDAP(); err != nil {
		list = append(list, finding.KeyFileLost.New("ldap-bind-password-file", err))
	}
	if err := k.settings.CheckDSNFile(); err != nil {
		list = append(list, finding.KeyFileLost.New(k.settings.Database().FileSetting(), err))
	}
	return list
}

// check reports whether the next start will find the master key that the stored data needs.
func (e *encryption) check() []finding.Finding {
	source := e.source.Load()
	if e.fromFile {
		source = e.readSource(context.Background())
	}
	if err := e.verify(source); err != nil {
		return []finding.Finding{finding.MasterKeyLost.New("", err)}
	}
	if why := e.waiting(); why != "" && !e.keyring.Active() {
		return []finding.Finding{finding.NotEncrypted.New("", why)}
	}
	return nil
}

// masterInUse returns the ID of the master key that the stored data needs, "" for none.
func (e *encryption) masterInUse() string {
	if all := e.roots.All(); len(all) > 0 {
		return all[0].Master
	}
	return ""
}

func (e *encryption) verify(source *masterSource) error {
	if source.err != nil {
		return source.err
	}
	for _, root := range e.roots.All() {
		if !slices.ContainsFunc(source.masters, func(m *secret.Master) bool { return m.ID == root.Master }) {
			return fmt.Errorf("the key %s is in use, but missing from master-key-file or master-key-command", root.Master)
		}
	}
	return nil
}

// How often master-key-command is run again, while it works and while it doesn't. Key services charge per call.
const (
	keyCommandInterval = 15 * time.Minute
	keyCommandRetry    = time.Minute
)

// watchCommand runs master-key-command regularly for check, until ctx ends. The keys in use don't change.
func (e *encryption) watchCommand(ctx context.Context) error {
	if e.node.settings.MasterKeyCommand == "" {
		return nil
	}
	for wait := keyCommandRetry; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
		wait = keyCommandInterval
		if e.verify(e.readSource(ctx)) != nil {
			wait = keyCommandRetry
		}
	}
}
