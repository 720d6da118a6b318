package follow

import (
	"fmt"
	"testing"

	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// lastGap returns the revision of the last gap in the feed, or 0.
func lastGap(t *testing.T, dsn string) (revision int) {
	t.Helper()
	db := dbtest.Open(t, dsn)
	defer db.Close()
	_ = db.QueryRow("SELECT value FROM nacre_secret WHERE name = 'unrecorded'").Scan(&revision) // there may be no row
	return revision
}

func TestStartRecordsAGapOnlyForUnexplainedDifferences(t *testing.T) {
	t.Parallel()
	const (
		ofA       = " WHERE data_id = 'a'"
		edit      = "UPDATE config_info SET content = 'theirs', md5 = MD5('theirs')" + ofA
		remove    = "DELETE FROM config_info" + ofA
		insert    = "INSERT INTO config_info (data_id, group_id, tenant_id, content, md5) VALUES ('new', 'g', 'public', 'x', MD5('x'))"
		inHistory = "INSERT INTO his_config_info (id, data_id, group_id, tenant_id, content, md5, op_type) " +
			"SELECT id, data_id, group_id, tenant_id, content, md5, "
	)
	for name, c := range map[string]struct {
		// beforeCrash are published after the last digest.
		beforeCrash []string
		statements  []string
		isGap       bool
	}{
		"nothing":                   {},
		"crash":                     {beforeCrash: []string{"a", "c", "a", "c"}},
		"Nacos publishes":           {statements: []string{inHistory + "'U' FROM config_info" + ofA, edit}},
		"Nacos deletes after crash": {beforeCrash: []string{"a"}, statements: []string{inHistory + "'D' FROM config_info" + ofA, remove}},
		"Nacos creates":             {statements: []string{insert, inHistory + "'I' FROM config_info WHERE data_id = 'new'"}},
		"other time":                {statements: []string{"UPDATE config_info SET gmt_modified = '2020-01-01 00:00:00'"}},
		"edit":                      {statements: []string{edit}, isGap: true},
		"deletion":                  {statements: []string{remove}, isGap: true},
		"insert":                    {statements: []string{insert}, isGap: true},
		"rename":                    {statements: []string{"UPDATE config_info SET data_id = 'z'" + ofA}, isGap: true},
		"attribute":                 {statements: []string{"UPDATE config_info SET type = 'json'" + ofA}, isGap: true},
		"edit after crash":          {beforeCrash: []string{"b", "c"}, statements: []string{edit}, isGap: true},
		"deletion after crash":      {beforeCrash: []string{"a"}, statements: []string{remove}, isGap: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dsn := dbtest.Shared(t).Database(t)
			first, _ := node(t, dsn)
			publishAll := func(dataIDs ...string) {
				for _, id := range dataIDs {
					if err := publishAs(t, first, id, fmt.Sprint("after ", first.at().Revision)); err != nil {
						t.Fatal(err)
					}
				}
			}
			publishAll("a", "b")
			first.scan(t.Context(), false)
			publishAll(c.beforeCrash...)
			execute(t, dsn, c.statements...)

			second, _ := node(t, dsn)
			second.scan(t.Context(), true)
			if lastGap(t, dsn) != 0 {
				t.Error("a new node has not waited for the others")
			}
			second.scan(t.Context(), false)
			gap := lastGap(t, dsn)
			if isGap := gap != 0; isGap != c.isGap {
				t.Errorf("the gap is at %d, want one: %t", gap, c.isGap)
			}
			third, _ := node(t, dsn)
			third.scan(t.Context(), false)
			if again := lastGap(t, dsn); again != gap {
				t.Errorf("the next start has moved the gap from %d to %d", gap, again)
			}
		})
	}
}

func TestEditThatARunningNodeRecordsIsNoGap(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	running, _ := node(t, dsn)
	mustPublish(t, running, "ours")
	running.scan(t.Context(), false)
	execute(t, dsn, "UPDATE config_info SET content = 'theirs', md5 = MD5('theirs')")
	started, _ := node(t, dsn)
	started.scan(t.Context(), true)
	running.scan(t.Context(), false)
	started.scan(t.Context(), false)
	if gap := lastGap(t, dsn); gap != 0 || !started.isVerified() {
		t.Errorf("the gap is at %d, and verified is %t", gap, started.isVerified())
	}
}
