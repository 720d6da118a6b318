package console_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/web/console/page"
)

func TestListAndPageNameAnEarlierFailedChange(t *testing.T) {
	t.Parallel()
	a := startOrderApp(t, true)
	a.clock.stop() // the blame depends on the time between the change and the failure
	file, list := page.ConfigURL(a.file, page.TabContent), "/console/configs?ns=dev"
	a.awaitHealthy()
	a.change("size: 0", "bob")
	revision := fmt.Sprint("Revision ", a.Configs().Item(a.file).Formal.Revision)
	a.failing.Store(3)
	a.wantHealthy()
	a.pass(time.Second)
	for size := range 4 {
		a.change(fmt.Sprint("size: ", size+1), "anna")
		a.get(file).is(200, revision+" Failed")
		a.get(list).is(200, revision+" failed", "failed after an earlier change")
	}
	a.get(page.ApplicationIn("dev", "orders")).is(200, revision+" failed")
	a.member(t, "author", "dev:shop:config/*", "rw").get(list).is(200).hides(revision)

	a.failing.Store(0)
	a.wantHealthy()
	a.pass(time.Minute)
	a.get(list).is(200).hides(revision)
}
