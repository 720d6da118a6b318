// Package adminsetup creates the first administrator, and applies password resets that were requested while the node was
// stopped.
package adminsetup

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/setuplink"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

// firstUser is the name of the administrator created from AdminPassword.
const firstUser = "nacos"

// Config configures a Setup. Everything is required, unless a comment says otherwise.
type Config struct {
	Password string // first administrator's password; "" to use the setup link
	DataDir  string
	Users    *auth.Service
	Log      *slog.Logger
	// NeedsQuorum means that a write can fail just because of an election. Run then retries until the administrator exists.
	NeedsQuorum bool
	// URL returns the setup link with this token.
	URL func(token string) string
	// Address returns the address on which the server listens.
	Address func() string
}

// Setup creates the first administrator and applies password resets.
type Setup struct {
	Config
	attempted atomic.Bool // creating the administrator has been attempted
	resetting bool        // the data folder contains a password reset that has not been applied yet
}

// New returns a Setup that has done nothing yet.
func New(c Config) *Setup { return &Setup{Config: c, resetting: hasReset(c.DataDir)} }

// ErrNoAdministrator is the readiness error until the first administrator exists or a pending password reset is
// applied. This ensures that scripts can log in with the administrator's password as soon as the node is ready.
var ErrNoAdministrator = fault.New(fault.Unavailable, "the administrator's password is being set")

// Pending reports whether the administrator's password doesn't work yet.
func (a *Setup) Pending() bool {
	return !a.attempted.Load() && (a.resetting || a.Password != "" && a.Users.Setup.Needed())
}

// WouldCreate reports whether a first start would create this user again, with the same password.
func (a *Setup) WouldCreate(ctx context.Context, u *auth.User) bool {
	return u.Name == firstUser && a.Password != "" && a.Users.Accounts.HasPassword(ctx, firstUser, a.Password)
}

// CheckPassword rejects a first start with an invalid administrator password.
func (a *Setup) CheckPassword() error {
	if a.Password == "" || !a.Users.Setup.Needed() {
		return nil
	}
	if err := passwords.Check(firstUser, a.Password); err != nil {
		return &settings.Error{Setting: "NACRE_ADMIN_PASSWORD", Value: "***", Want: fault.TextOf(err)}
	}
	return nil
}

// Run creates the first administrator if a password is given, and otherwise logs the setup link. It first applies
// any password reset that was requested while the node was stopped.
func (a *Setup) Run(ctx context.Context, password string) {
	defer a.attempted.Store(true)
	a.applyReset(ctx)
	if password != "" {
		switch created, err := a.create(ctx, password); {
		case err != nil:
			a.Log.Error("create administrator failed", "user", firstUser, "error", err)
		case created:
			a.Log.Info("administrator created from NACRE_ADMIN_PASSWORD, which is ignored from now on", "user", firstUser)
		default:
			a.logIgnoredPassword(ctx, password)
		}
	}
	if token := a.Users.Setup.Token(); token != "" {
		if err := setuplink.Save(a.DataDir, a.Address(), token); err != nil {
			a.Log.Warn("saving the setup link failed, commands need it from this log", "error", err)
		}
		// This is a warning because nobody can log in without the link.
		a.Log.Warn("no administrator yet, open this one-time link to set a password",
			"url", a.URL(token))
	}
}

func (a *Setup) create(ctx context.Context, password string) (created bool, err error) {
	for {
		created, err = a.Users.Setup.AddFirst(ctx, firstUser, password)
		if err == nil || !a.NeedsQuorum || fault.KindOf(err) != fault.Unavailable {
			return created, err
		}
		a.Log.Warn("create administrator failed, retrying", "user", firstUser, "error", err)
		select {
		case <-ctx.Done():
			return false, err
		case <-time.After(retryInterval):
		}
	}
}

// logIgnoredPassword logs that NACRE_ADMIN_PASSWORD has no effect on existing users. It is a warning if the
// password differs from the administrator's, because then someone probably expects it to work.
func (a *Setup) logIgnoredPassword(ctx context.Context, password string) {
	const message = "NACRE_ADMIN_PASSWORD ignored, because users already exist"
	if a.Users.Accounts.HasPassword(ctx, firstUser, password) {
		a.Log.Info(message, "user", firstUser)
		return
	}
	a.Log.Warn(message+"; to reset a lost password, stop the server and run nacre user reset-password", "user", firstUser)
}

// resetFile is the file in the data folder that holds a pending password reset. The server applies the reset at its
// next start and deletes the file. The reset has to wait because only a running node can write to the cluster's
// log: an entry appended by a stopped node would exist on that node only.
const resetFile = "password-reset"

// If the cluster doesn't accept a password reset, the node retries after retryInterval. After maxAttempts it
// postpones the reset until its next start, because a standalone node serves no clients while it retries.
const (
	retryInterval = time.Second
	maxAttempts   = 5
)

// ResetAtStart stores a password reset in a node's data folder. The node applies it at its next start.
func ResetAtStart(dataDir string, r auth.Recovery) error {
	b, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dataDir, resetFile), b)
}

// hasReset reports whether a data folder has a password reset that must be applied.
func hasReset(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, resetFile))
	return err == nil
}

// applyReset applies the password reset in the data folder, if there is one. It retries while the cluster
// accepts no writes.
func (a *Setup) applyReset(ctx context.Context) {
	path := filepath.Join(a.DataDir, resetFile)
	b, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	var r auth.Recovery
	if err == nil {
		err = json.Unmarshal(b, &r)
	}
	if err != nil {
		a.Log.Error("password reset failed: run nacre user reset-password again", "file", path, "error", err)
		return
	}
	for attempt := 1; ; attempt++ {
		err = a.Users.Accounts.Recover(journal.WithSource(ctx, journal.ByCommand), r)
		if kind := fault.KindOf(err); err == nil || kind != fault.Unavailable && kind != fault.Limited {
			break
		}
		if attempt == maxAttempts {
			a.Log.Error("password reset failed, the next start tries again", "user", r.Name, "error", err)
			return
		}
		a.Log.Warn("password reset failed, retrying", "user", r.Name, "error", err)
		select {
		case <-ctx.Done():
			return
		case <-time.After(retryInterval):
		}
	}
	if err != nil {
		a.Log.Error("password reset failed", "user", r.Name, "error", err)
	} else {
		a.Log.Info("password reset by nacre user reset-password", "user", r.Name)
	}
	if err := os.Remove(path); err != nil {
		a.Log.Error("delete file of a completed password reset failed; delete it, or the next start resets the password again", "file", path, "error", err)
	}
}

// LinkKey returns a function that provides the key for a cluster's setup link. The key is nil if the nodes share no
// key or clusterID returns "". It depends on the cluster ID, so a link stops working when the cluster's data is
// deleted.
func LinkKey(set settings.Settings, clusterID func() string) func() []byte {
	shared, _ := set.Key() // tokenkeys.New already reported any error
	return func() []byte {
		id := clusterID()
		if shared == nil || id == "" {
			return nil
		}
		return append(slices.Clip(shared), id...)
	}
}
