package app

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/base/settings"
)

// keys has the certificate for clients, and the master keys that protect stored contents.
type keys struct {
	*environment
	tls clientTLS
	// keyring is nil for a command on a stopped node, which leaves contents encrypted.
	keyring *secret.Keyring
	// source is what the source of the master keys gave last. fromFile means that it is a regular file.
	source   atomic.Pointer[masterSource]
	fromFile bool
}

// masterSource is the result of reading the master keys.
type masterSource struct {
	masters []*secret.Master
	err     error
}

// readKeys loads the certificate and reads the master keys.
func readKeys(ctx context.Context, env *environment) (*keys, error) {
	tls, err := loadCertificate(env.settings, env.clock, env.log)
	if err != nil {
		return nil, err
	}
	k := &keys{environment: env, tls: tls}
	masters, err := k.awaitMasters(ctx)
	if err != nil {
		return nil, err
	}
	k.source.Store(&masterSource{masters: masters})
	k.fromFile = isRegular(env.settings.MasterKeyFile)
	k.keyring = secret.NewKeyring(masters...)
	k.keyring.Damaged = func(name string, err error) {
		if k.keyring.Err() == nil { // otherwise, the server stops with this error
			k.log.Error("decrypting a configuration failed", "config", name, "error", err)
		}
	}
	return k, nil
}

// maxKeyWait limits the backoff between the runs of master-key-command at the start.
const maxKeyWait = 15 * time.Second

// awaitMasters reads the master keys. If master-key-command fails, it is retried until ctx ends, because the key store may
// still be starting. A program that is missing or not executable isn't retried.
func (k *keys) awaitMasters(ctx context.Context) ([]*secret.Master, error) {
	for wait := time.Second / 2; ; wait = min(2*wait, maxKeyWait) {
		masters, err := k.masters(ctx)
		if err == nil || k.settings.MasterKeyCommand == "" || errors.Is(err, settings.ErrNotRunnable) {
			return masters, err
		}
		k.log.Warn("waiting for the master key", "error", err, "retry_in", wait)
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(wait):
		}
	}
}

// masters reads the master keys from their source.
func (k *keys) masters(ctx context.Context) ([]*secret.Master, error) {
	text, source, err := k.settings.MasterKeys(ctx)
	if err != nil || text == "" && k.settings.MasterKeyFile+k.settings.MasterKeyCommand == "" {
		return nil, err
	}
	masters, err := secret.ParseMasters(text)
	if err != nil {
		return nil, &settings.Error{Setting: source, Want: "must have a master key: " + err.Error()}
	}
	return masters, nil
}

// readSource reads the master keys, and remembers the result for encryption.check.
func (k *keys) readSource(ctx context.Context) *masterSource {
	masters, err := k.masters(ctx)
	source := &masterSource{masters, err}
	if ctx.Err() == nil {
		k.source.Store(source)
	}
	return source
}
