package servertest

import (
	"context"
	"crypto/hmac"
	"crypto/sha1"
	"database/sql"
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/sqlite"
)

// codeOf returns the code that an authenticator app shows at a time, as in RFC 6238.
func codeOf(t *testing.T, secret string, at time.Time) string {
	t.Helper()
	key, err := base32.StdEncoding.DecodeString(secret)
	if err != nil {
		t.Fatal(err)
	}
	mac := hmac.New(sha1.New, key)
	_ = binary.Write(mac, binary.BigEndian, at.Unix()/30)
	sum := mac.Sum(nil)
	return fmt.Sprintf("%06d", binary.BigEndian.Uint32(sum[sum[19]&15:])&0x7fffffff%1_000_000)
}

// storedSecrets are the secrets that are stored outside of configurations.
type storedSecrets struct {
	request uint64
	factor  string // the secret of the user's authenticator app
}

// storeSecrets opens an approval request and saves a notification target, with the constant `marked` in the
// request's content and in the target's URL. It also sets up an authenticator app for the user nacos.
func storeSecrets(t *testing.T, s *Server) storedSecrets {
	t.Helper()
	ctx, by := t.Context(), auth.Actor{User: "nacos"}
	k := config.Key{Namespace: "public", Group: "g", DataID: "proposed.yaml"}
	r := s.Propose(t, by.User, ops.NewRequest{Changes: changeTo(k, "proposed: "+marked)})
	secret := auth.NewFactorSecret()
	if _, err := s.Users().Logins.EnableTwoFactor(ctx, by, loginPassword, secret, codeOf(t, secret, time.Now())); err != nil {
		t.Fatal(err)
	}
	target := notify.Target{Name: "chat", Kind: notify.Slack, Disabled: true, Language: "en", Events: []notify.Type{notify.ConfigChanged}}
	if _, err := s.Notify().Save(ctx, journal.Actor{User: "nacos"}, target, notify.Secrets{URL: "http://127.0.0.1:9/" + marked}, true); err != nil {
		t.Fatal(err)
	}
	return storedSecrets{r.ID, secret}
}

// checkSecrets checks that the secrets from storeSecrets are still usable.
func checkSecrets(t *testing.T, s *Server, x storedSecrets) {
	t.Helper()
	if items, err := s.Ops().Requests.Proposals(t.Context(), s.Ops().System(), x.request, 0, true); err != nil || len(items) != 1 || string(items[0].New) != "proposed: "+marked {
		t.Errorf("the request has %+v, %v", items, err)
	}
	_, err := s.Users().Logins.WithPassword(t.Context(), "nacos", loginPassword, "127.0.0.1", "test")
	if _, err := s.Users().Logins.WithCode(t.Context(), auth.ChallengeOf(err), codeOf(t, x.factor, time.Now().Add(30*time.Second)), "127.0.0.1", "test"); err != nil {
		t.Errorf("a login with the next code: %v", err)
	}
	if got, err := s.Notify().Secrets(s.Notify().Target("chat")); err != nil || got.URL != "http://127.0.0.1:9/"+marked {
		t.Errorf("the notification target has %+v, %v", got, err)
	}
}

// awaitEncryption waits until everything is encrypted, including the notification target.
func awaitEncryption(t *testing.T, s *Server) {
	t.Helper()
	await.Until(t, func() error {
		if text := s.encryptionStatus(t); !strings.Contains(text, `"history":true`) {
			return errors.New(text)
		}
		if s.Notify().Target("chat").SecretKey == "" {
			return errors.New("the notification target is not encrypted")
		}
		return nil
	})
}

// withoutTempFiles hides the files that a running server is about to rename.
type withoutTempFiles struct{ fs.FS }

// ReadDir implements fs.ReadDirFS.
func (f withoutTempFiles) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(f.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return filepath.Ext(e.Name()) == ".new" }), err
}

// TestExistingSecretsAreEncrypted turns encryption on for a data folder, and rotates its key just before a
// power failure.
func TestExistingSecretsAreEncrypted(t *testing.T) {
	t.Parallel()
	dir, file := t.TempDir(), filepath.Join(t.TempDir(), "master.key")
	write := func(keys ...string) {
		if err := os.WriteFile(file, []byte(strings.Join(keys, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	embedded := With(func(s *settings.Settings) { s.Storage = settings.StorageSQLite })
	s := Start(t, InDir(dir), embedded, AdminPassword(loginPassword))
	publishMarked(t, s)
	stored := storeSecrets(t, s)
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	// inDatabase reports whether any database row contains text. It searches a copy, which has no leftovers
	// of deleted rows.
	inDatabase := func(text string) bool {
		t.Helper()
		db, err := sqlite.Open(t.Context(), sqlite.Config{Path: filepath.Join(dir, "nacre.db")})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		to := t.TempDir()
		if _, err := db.Copy(t.Context(), filepath.Join(to, "copy.db")); err != nil {
			t.Fatal(err)
		}
		return filesContaining(t, to, text) != nil
	}
	if !inDatabase(marked) || !inDatabase(stored.factor) {
		t.Fatal("the secrets are not in the database")
	}
	write(masterA)
	keyed := With(func(s *settings.Settings) { s.MasterKeyFile = file })
	s = Start(t, InDir(dir), embedded, keyed, NotifyInterval(10*time.Millisecond))
	awaitEncryption(t, s)
	checkSecrets(t, s, stored)
	write(masterB, masterA)
	res, err := client.Post(s.URL+"/nacre/v1/secrets/keys/rotate", "", nil)
	if err != nil || res.StatusCode != http.StatusOK {
		t.Fatal(res, err)
	}
	_ = res.Body.Close()
	// After a power failure, the log is complete, but the last writes to the database may be lost.
	lost := t.TempDir()
	if err := os.CopyFS(lost, withoutTempFiles{os.DirFS(dir)}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"nacre.db-wal", "nacre.db-shm"} {
		if err := os.Remove(filepath.Join(lost, name)); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	if inDatabase(marked) || inDatabase(stored.factor) {
		t.Error("the database has secrets in clear")
	}
	write(masterB)
	s = Start(t, InDir(lost), embedded, keyed)
	checkMarked(t, s)
}

// TestStartFailsWithoutRootKeysOnMySQL enables encryption for a database and then deletes its root keys.
func TestStartFailsWithoutRootKeysOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	s := Start(t, OnMySQL(dsn), AdminPassword(loginPassword))
	publishMarked(t, s)
	stored := storeSecrets(t, s)
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	s = Start(t, OnMySQL(dsn), withMaster(masterA), NotifyInterval(10*time.Millisecond))
	awaitEncryption(t, s)
	checkSecrets(t, s, stored)
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, secret := range []string{marked, stored.factor} {
		if where := columnsWith(t, db, secret); where != nil {
			t.Errorf("secrets are in clear in %q", where)
		}
	}
	if where := columnsWith(t, db, "proposed.yaml"); where == nil {
		t.Error("the search finds nothing")
	}
	set := settings.Default()
	set.HTTPAddr, set.Storage, set.MySQLDSN = "127.0.0.1:0", settings.StorageMySQL, dsn
	for _, statement := range []string{"DELETE FROM nacre_root_key", "DROP TABLE nacre_root_key"} {
		if _, err := db.Exec(statement); err != nil {
			t.Fatal(err)
		}
		for _, set.MasterKey = range []string{masterA, ""} {
			set.DataDir = t.TempDir()
			if _, err := app.New(t.Context(), set, app.Options{}); err == nil || !strings.Contains(err.Error(), "nacre_root_key") || !strings.Contains(err.Error(), "restore this table") {
				t.Errorf("a start after %s: %v", statement, err)
			}
		}
	}
}

// columnsWith returns the columns of all tables that contain a text.
func columnsWith(t *testing.T, db *sql.DB, text string) (found []string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	rows, err := db.QueryContext(ctx, "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = DATABASE() AND data_type REGEXP 'char|text|blob|binary|json'")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	var columns [][2]string
	for rows.Next() {
		var c [2]string
		if err := rows.Scan(&c[0], &c[1]); err != nil {
			t.Fatal(err)
		}
		columns = append(columns, c)
	}
	if rows.Err() != nil || len(columns) < 50 {
		t.Fatalf("%d columns, %v", len(columns), rows.Err())
	}
	for _, c := range columns {
		n := 0
		if err := db.QueryRowContext(ctx, "SELECT COUNT(*) FROM `"+c[0]+"` WHERE INSTR(CAST(`"+c[1]+"` AS BINARY), ?) > 0", text).Scan(&n); err != nil {
			t.Fatal(c, err)
		}
		if n > 0 {
			found = append(found, c[0]+"."+c[1])
		}
	}
	return found
}
