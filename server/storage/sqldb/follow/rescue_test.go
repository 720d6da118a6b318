package follow

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// loseAll imitates a failover to a replica that has none of the changes.
func loseAll(t *testing.T, dsn string) {
	t.Helper()
	execute(t, dsn, "UPDATE nacre_revision SET revision = 0; DELETE FROM nacre_change; DELETE FROM his_config_info; DELETE FROM config_info; "+
		"DELETE FROM nacre_secret WHERE name = 'configurations'")
}

// checkSaved expects one file with lost data, and returns its path.
func checkSaved(t *testing.T, n *Node, want string) string {
	t.Helper()
	files := n.LostFiles()
	if len(files) != 1 {
		t.Fatalf("the files with lost data are %q", files)
	}
	if got, err := os.ReadFile(files[0]); err != nil || string(got) != want {
		t.Errorf("saved is %q, want %q; %v", got, want, err)
	}
	return files[0]
}

func TestMemoryIsSavedBeforeLostChangesAreDropped(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name        string
		otherWrites int
		writes      bool
	}{
		{"the revision has caught up", 1, false},
		{"the revision has overtaken", 3, false},
		{"the node writes before it looks", 1, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dsn := dbtest.Shared(t).Database(t)
			a, one := node(t, dsn)
			b, two := node(t, dsn)
			mustPublish(t, a, "lost")
			loseAll(t, dsn)
			for i := range c.otherWrites {
				if err := publishAs(t, b, "b", fmt.Sprint(i)); err != nil {
					t.Fatal(err)
				}
			}
			if c.writes {
				if err := publishAs(t, a, "c", "after it"); err != nil {
					t.Fatal(err)
				}
			}
			for _, n := range []*Node{a, b} {
				if err := n.Strong(t.Context()); err != nil {
					t.Fatal(err)
				}
				n.check(t.Context())
			}
			if one.content() != "" || one.Sums().Now != two.Sums().Now {
				t.Errorf("a has %q, and %+v, b %+v", one.content(), one.Sums().Now, two.Sums().Now)
			}
			checkSaved(t, a, "lost")
			if files := rescueFiles(b.cfg.Dir); len(files) > 0 {
				t.Errorf("the node that lost nothing saved %v", files)
			}
		})
	}
}

func TestMemoryIsKeptUntilItIsSaved(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	a, one := node(t, dsn)
	b, _ := node(t, dsn)
	mustPublish(t, a, "lost")
	loseAll(t, dsn)
	mustPublish(t, b, "other")
	one.diskFull.Store(true)
	if err := a.Strong(t.Context()); !strings.Contains(fault.TextOf(err), "saving it failed: no space left") || one.content() != "lost" {
		t.Errorf("it has %q after %v", one.content(), err)
	}
	one.diskFull.Store(false)
	run(t, a)
	await.True(t, "the node follows the database", func() bool { return one.content() == "other" })
	checkSaved(t, a, "lost")
}

func TestSavedMemoryIsNamedUntilDatabaseIsBack(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	n, _ := node(t, dsn)
	mustPublish(t, n, "lost")
	execute(t, dsn, "UPDATE nacre_revision SET revision = revision - 1")
	run(t, n)
	await.True(t, "the node refuses the database", func() bool { return n.Ready() != nil })
	if path, why := checkSaved(t, n, "lost"), n.State().Why; !strings.HasSuffix(why, "saved in "+path) {
		t.Errorf("the node is not ready because: %s", why)
	}
	execute(t, dsn, "UPDATE nacre_revision SET revision = revision + 1")
	await.True(t, "the file is deleted", func() bool { return n.Ready() == nil && len(n.LostFiles()) == 0 })
}

func TestStopSavesWhatDatabaseDoesNotConfirm(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name        string
		down, loses bool
	}{
		{"an ordinary stop", false, false},
		{"a loss that the node hasn't noticed", false, true},
		{"the database is down, and comes back", true, false},
		{"the database is down, and comes back without the change", true, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dsn := dbtest.Shared(t).Database(t)
			n, _ := node(t, dsn)
			mustPublish(t, n, "last")
			if c.loses {
				loseAll(t, dsn)
			}
			if c.down {
				_ = n.Close()
			}
			run(t, n)()
			if saved := len(rescueFiles(n.cfg.Dir)) == 1; saved != (c.down || c.loses) {
				t.Errorf("saved: %t", saved)
			}
			next, err := New(t.Context(), n.cfg)
			if err != nil {
				t.Fatal(err)
			}
			defer next.Close()
			next.check(t.Context())
			if c.loses {
				checkSaved(t, next, "last")
			} else if files := rescueFiles(n.cfg.Dir); len(files) > 0 {
				t.Errorf("left are %v", files)
			}
		})
	}
}
