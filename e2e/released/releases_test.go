//nacre:test system

// Package released tests compatibility with the releases: the interfaces of the previous one must still exist, and data stored
// by any of them must still be readable. testdata has a folder for each release; record_test.go explains how to add one.
package released

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/dbtest"
)

func TestMain(m *testing.M) { os.Exit(dbtest.Main(m)) }

// release is a released version.
type release struct {
	// name is its commit, and its folder in testdata.
	name string
	// format is the version of its files and interfaces. Version 2 has everything that useVersion2 checks, and its
	// data is encrypted with master.key. Version 5 has PostgreSQL. Version 6 has files that report lost changes.
	// Version 8 has the facts about a restore. Version 9 has the positions of the feed. Version 10 has users with
	// more than 100 roles.
	format int
}

var releases = []release{
	{"1caef9e", 1}, {"a9ef104b", 2}, {"9e6d9cbe", 3}, {"bd94f984", 4}, {"fa693571", 5}, {"af9413f3", 6}, {"ecd2c472", 7}, {"d0f0a6d4", 8},
	{"9219b20f", 9}, {"2f774220", 10},
}

// password is the administrator's password in the stored data.
const password = "correct horse battery 7"

// forEachRelease runs a test for all releases in parallel.
func forEachRelease(t *testing.T, test func(*testing.T, release)) {
	t.Parallel()
	for _, r := range releases {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			test(t, r)
		})
	}
}

func (r release) path(file string) string { return filepath.Join("testdata", r.name, file) }

func (r release) read(t *testing.T, file string) []byte {
	t.Helper()
	text, err := os.ReadFile(r.path(file))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// exchange is a GET request and the release's response.
type exchange struct {
	Get    string `json:"get"`
	Answer any    `json:"answer"`
}

// facts are what a test must know about stored data, but can't ask a server.
type facts struct {
	// StoredMs is the time of the last change.
	StoredMs int64
	// These secrets were shown once.
	Token, RevokedToken, RecoveryCode, WebhookKey string
	// ChangeSet is the ID of a change of several configurations.
	ChangeSet string
	// Rollout is the ID of a paused rollout.
	Rollout string
	// WorseRollout was rolled back because of its responses, and DoubtfulRollout was paused because of them.
	WorseRollout, DoubtfulRollout string
	// StuckRollout was rolled back, but its canary clients didn't recover.
	StuckRollout string
	// ExpiredSet is the ID of a change set that is past the retention, and remains only in kept versions.
	ExpiredSet string
	// Position is a position of the feed, and LaterPositions are those of the changes after it.
	Position       string
	LaterPositions []string
	// AccessToken is from a login of the user emil. An administrator created TokenForOtherOwner for him.
	AccessToken, TokenForOtherOwner string
}

// recording is what a release reported about the data in one storage.
type recording struct {
	facts
	exchanges []exchange
}

// The suffixes of the files that describe each storage. The backup and the export were made from the data folder.
const (
	ofFolder   = ""
	ofMySQL    = "-mysql"
	ofPostgres = "-postgres"
)

func (r release) recording(t *testing.T, storage string) (rec recording) {
	t.Helper()
	if err := json.Unmarshal(r.read(t, "answers"+storage+".json"), &rec.exchanges); err != nil || len(rec.exchanges) < 20 {
		t.Fatalf("%d exchanges, %v", len(rec.exchanges), err)
	}
	if err := json.Unmarshal(r.read(t, "facts"+storage+".json"), &rec.facts); err != nil {
		t.Fatal(err)
	}
	return rec
}

// now is the time at which tests open the data, so that nothing in it has expired.
func (f facts) now() time.Time { return time.UnixMilli(f.StoredMs).Add(time.Minute) }

// stopMySQLClock returns a DSN whose variable `timestamp` stops the database's clock, which must agree with the server's.
func (f facts) stopMySQLClock(dsn string) string {
	return fmt.Sprintf("%s?timestamp=%d", dsn, f.now().Unix())
}

// receiverIP is the only address that servers may connect to. Stored instances and webhooks have other addresses.
const receiverIP = "127.0.0.2"

// start starts today's server with the settings that the release had.
func (r release) start(t *testing.T, rec recording, opts ...servertest.Option) *servertest.Server {
	t.Helper()
	return servertest.Start(t, append(opts, servertest.OnClock(clock.NewFixed(rec.now())), servertest.With(func(s *settings.Settings) {
		s.Auth, s.ProbeNetworks = true, []string{receiverIP}
		if r.format >= 2 {
			s.MasterKeyFile = r.path("master.key")
		}
	}))...)
}
