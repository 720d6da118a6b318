package ops

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestRevealIsRecordedOncePerUserFileAndHour(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var audited []string
	r.d.Audit = func(_ string, a journal.AuditRecord, _ error) { audited = append(audited, a.User+" "+a.Name) }
	key := func(name string) config.Key { return config.Key{Namespace: "public", Group: "g", DataID: name} }
	publish := func(name, content string) {
		_, err := r.Configs.Write(t.Context(), r.as("rw"), put(key(name), content))
		r.must(err)
	}
	read := func(user, name string) { r.Configs.Text(r.as(user), r.Configs.current(key(name), "")) }
	publish("a.yml", "password: Tulip4711\n")
	publish("b.yml", "port: 1\n")
	read("rw", "b.yml")
	read("v", "a.yml")
	read("rw", "a.yml")
	read("rwe", "a.yml")
	r.now.Add(time.Hour - time.Second)
	read("rw", "a.yml")
	publish("b.yml", "password: Maple0815\n")
	read("rw", "b.yml")
	r.now.Add(time.Second)
	read("rw", "a.yml")
	if want := []string{"rw a.yml", "rwe a.yml", "rw b.yml", "rw a.yml"}; !slices.Equal(audited, want) {
		t.Errorf("the reads were recorded as %q, want %q", audited, want)
	}
}

func TestRevealsStayBounded(t *testing.T) {
	t.Parallel()
	r := newReveals()
	for id := range uint64(maxRemembered + 10) {
		r.hasSecret(id, func() bool { return false })
		if !r.claim(id, func() int64 { return 1 }) {
			t.Fatalf("reveal %d gets no entry", id)
		}
	}
	if len(r.recorded) > maxRemembered || len(r.plain) > maxRemembered {
		t.Errorf("%d reveals and %d texts are remembered, want at most %d each", len(r.recorded), len(r.plain), maxRemembered)
	}
	r.hasSecret(maxRemembered+9, func() bool { t.Error("a text without secrets was searched again"); return false })
}

func TestLargeExportNamesEachFile(t *testing.T) {
	t.Parallel()
	var list []*Config
	for n := range 500 {
		list = append(list, &Config{Key: config.Key{Namespace: "prod", Group: fmt.Sprint(n % 2), DataID: fmt.Sprintf("file-%03d.yml", n)}})
	}
	records := exportRecords(list)
	for _, x := range list {
		names := func(r journal.AuditRecord) bool {
			return r.Group == x.Key.Group && len(r.Part) <= 1024 && strings.Contains(r.Part, x.Key.DataID)
		}
		if !slices.ContainsFunc(records, names) || len(records) > 10 {
			t.Fatalf("%d records, want at most 10 of which one names %s", len(records), x.Key)
		}
	}
}
