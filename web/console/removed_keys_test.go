package console_test

import (
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestRestartHintIsTranslated(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	f.set("pay: {limit: 1}", "alice")
	f.connectListener(delivery.Client{ID: "java", IP: "127.0.0.6", SDK: "Nacos-Java-Client:v3.1.1"}).listen(sharedFile, "")
	for language, hint := range map[string]string{
		"en":    "restart the Java processes on 127.0.0.6 to drop the old value of pay.open",
		"zh-CN": "请重启 127.0.0.6 上的 Java 进程以清除 pay.open 的原值",
	} {
		f.set("pay: {limit: 1, open: /admin}", "bob")
		added, err := f.Ops().Outcomes.OfLast(t.Context(), f.Ops().System(), sharedFile)
		if err != nil {
			t.Fatal(err)
		}
		review := f.get(page.UndoURL(added.Last.NID)).is(200)
		result := f.follow(f.post("/console/config/undo", formValues(review), "Accept-Language", language)).is(200)
		if _, toast, _ := strings.Cut(result.body, `id="toasts"`); !strings.Contains(toast, hint) {
			t.Errorf("no %q in %.500s", hint, toast)
		}
	}
}

func TestDeletionWarnsOfKeptValues(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	k := sharedFile
	k.DataID = "added.yml"
	f.publish(k.Namespace, k.Group, k.DataID, "open: /admin", "alice")
	f.connectListener(delivery.Client{ID: "java", IP: "127.0.0.6", SDK: "Nacos-Java-Client:v3.1.1"}).listen(k, "")
	created, err := f.Ops().Outcomes.OfLast(t.Context(), f.Ops().System(), k)
	if err != nil {
		t.Fatal(err)
	}
	const hint = "added.yml: restart the Java processes on 127.0.0.6 after the deletion, because they may keep the values of open"
	f.get(page.UndoURL(created.Last.NID)).is(200, hint)
	review := f.reviewDeletion(keyOf(k)).is(200, hint)
	result := f.follow(f.confirmDeletion(review)).is(200)
	if _, toast, _ := strings.Cut(result.body, `id="toasts"`); !strings.Contains(toast, hint) {
		t.Errorf("no %q in %.500s", hint, toast)
	}
}
