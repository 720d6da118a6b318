package ops

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

func TestFirstCreationFollowsNewFilesAndPermissions(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.d.Users.Accounts.AddUser(t.Context(), byAdmin, "outsider", "correct horse battery staple", "outsiders"))
	expect := func(user string, want int64) {
		t.Helper()
		if got := r.Configs.FirstCreatedMs(r.as(user), "test"); got != want {
			t.Errorf("%s gets %d, want %d", user, got, want)
		}
	}
	expect("admin", math.MaxInt64)
	firstMs := r.now.Now().UnixMilli()
	for _, name := range []string{"b.yaml", "a.yaml"} {
		r.must(r.writeAs("admin", put(keyIn("test", name), "a: 1\n")))
		r.now.Add(time.Hour)
		expect("admin", firstMs)
		expect("outsider", math.MaxInt64)
	}
}

func TestOperationsForPromotionsCheckPermissions(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	source, target := keyIn("test", "a.yaml"), keyIn("prod", "a.yaml")
	from, to := stages.Parse("test"), stages.Parse("prod")
	for _, k := range []config.Key{source, target} {
		r.must(r.writeAs("admin", put(k, "password: Tulip-1\n")))
		r.must(r.writeAs("admin", put(k, "password: Tulip-2\n")))
	}
	r.flush()
	file := r.Configs.Find(r.as("admin"), source).Published()
	history, err := r.Stages.Reader(r.as("admin"), source).History(ctx, file)
	r.must(err)
	texts := history.MaskedTexts(nil)
	if all := fmt.Sprintf("%s %+v", texts, history.Changes); len(texts) == 0 || strings.Contains(all, "Tulip") || strings.Contains(all, file.MD5) {
		t.Errorf("the masked history is %s", all)
	}
	kept := review.Kept{Source: review.File(source), Target: review.File(target), Marks: []string{"mark"}}
	r.expectFault("keep without w", r.Stages.StoreKept(ctx, r.as("v"), kept, nil, "x"), fault.Denied, "")
	r.must(r.Stages.StoreKept(ctx, r.as("vw"), kept, nil, "x"))

	r.must(r.d.Users.Accounts.AddUser(ctx, byAdmin, "outsider", "correct horse battery staple", "outsiders"))
	for user, want := range map[string]bool{"v": true, "outsider": false} {
		c := r.as(user)
		masked, _ := r.Stages.Reader(c, source).History(ctx, file)
		last, _ := r.Stages.Reader(c).LastRow(ctx, source)
		rows, _ := r.Stages.RowsOfChange(ctx, c, from, r.lastChange(source))
		isAsked := false
		pairs := r.Stages.AllPairs(c, from, to, func([2]config.Key, [2]FileStamp) bool {
			isAsked = true
			return false
		})
		for what, got := range map[string]bool{
			"versions": masked != nil, "the last row": last != nil, "the rows of a change": rows != nil, "pairs": pairs != nil, "names": isAsked,
			"kept marks": r.Stages.Kept(c, source, target).Has("mark"),
		} {
			if got != want {
				t.Errorf("%s gets %s: %t, want %t", user, what, got, want)
			}
		}
	}
}
