package servertest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

func TestWebhookFollowsTheFeedAfterTheHistoryWasEmptiedOnMySQL(t *testing.T) {
	t.Parallel()
	notifyAfterEmptying(t, mariadbtest.Shared(t).Database(t), "TRUNCATE his_config_info")
}

func TestWebhookFollowsTheFeedAfterTheHistoryWasEmptiedOnPostgres(t *testing.T) {
	t.Parallel()
	notifyAfterEmptying(t, postgrestest.Shared(t).Database(t), "TRUNCATE his_config_info RESTART IDENTITY")
}

func notifyAfterEmptying(t *testing.T, dsn, truncate string) {
	h := newHook(t)
	s := Start(t, OnDatabase(dsn), NotifyInterval(200*time.Millisecond))
	s.mustPublish(t, "before-the-target", "x")
	target := notify.Target{Name: "audit", Kind: notify.Webhook, Events: []notify.Type{notify.ConfigChanged}, Namespaces: []string{"public"}, Language: "en"}
	succeed(t, onlyError(s.Notify().Save(t.Context(), journal.Actor{}, target, notify.Secrets{URL: h.URL}, true)))
	stream := openChanges(t, s, "now")
	var want []string
	publishAndAwait := func(dataIDs ...string) {
		t.Helper()
		for _, dataID := range dataIDs {
			s.mustPublish(t, dataID, "x")
			want = append(want, dataID+" at "+stream.want("config.published " + dataID)[0].position)
		}
		await.Until(t, func() error {
			var got []string
			for _, e := range h.events() {
				for _, x := range e.Data.Items {
					got = append(got, x.DataID+" at "+x.Position)
				}
			}
			if !slices.Equal(got, want) {
				return fmt.Errorf("the webhook got %q, want %q", got, want)
			}
			return nil
		})
	}
	publishAndAwait("a", "b", "c")
	succeed(t, onlyError(dbtest.Open(t, dsn).ExecContext(t.Context(), truncate)))
	publishAndAwait("d", "e")
}
