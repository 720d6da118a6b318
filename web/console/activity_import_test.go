package console_test

import (
	"fmt"
	"math"
	"runtime"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// listenToImport connects a client that has received some files of importFiles, and is out of date on others.
func (s *site) listenToImport(ip string, received, stale []int) {
	l := s.connectListener(delivery.Client{ID: ip, IP: ip, App: "jobs"})
	keyOf := func(n int) config.Key {
		return config.Key{Namespace: "dev", Group: "shop", DataID: fmt.Sprint("job-", n)}
	}
	for _, n := range received {
		l.listen(keyOf(n), string(s.Configs().Item(keyOf(n)).Formal.Content))
	}
	for _, n := range stale {
		l.listen(keyOf(n), "earlier")
	}
}

// Allocations stand in for CPU time. The test is not parallel, because it counts those of the process.
func TestLargeImportIsCheapAndKeepsItsWarning(t *testing.T) {
	race.SkipSequential(t)
	const (
		files                              = 2000
		maxBytesPerFile, maxObjectsPerFile = 7000, 75
		path                               = "/console/activity?ns=dev&kind=change&q=user:robot"
	)
	s := teams(t)
	s.clock.stop()
	for first := 0; first < files; first += 500 {
		s.importFiles(t, "dev", "robot", first, 500)
	}
	s.later(time.Second)
	s.listenToImport("127.0.5.1", nil, []int{0})
	s.wantRows(path, "robot 2,000 configurations Imported 0/1 received")

	var bytes, objects uint64 = math.MaxUint64, math.MaxUint64
	for range 3 { // background tasks allocate, too
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		s.get(path).is(200)
		runtime.ReadMemStats(&after)
		bytes = min(bytes, (after.TotalAlloc-before.TotalAlloc)/files)
		objects = min(objects, (after.Mallocs-before.Mallocs)/files)
	}
	t.Logf("%d bytes in %d objects per file", bytes, objects)
	if bytes > maxBytesPerFile || objects > maxObjectsPerFile {
		t.Errorf("the limits are %d bytes and %d objects", maxBytesPerFile, maxObjectsPerFile)
	}
}

func TestImportCountsEachClientOnce(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.clock.stop()
	s.importFiles(t, "dev", "robot", 0, 30)
	s.later(time.Second)
	s.listenToImport("127.0.5.1", []int{0, 1, 29}, nil)
	s.listenToImport("127.0.5.2", []int{0, 29}, []int{1, 2})
	s.listenToImport("127.0.5.3", []int{3}, nil)
	s.wantRows("/console/activity?ns=dev&kind=change&q=user:robot", "robot 30 configurations Imported 2/3 received")
}

func TestFailingFileLeavesItsImportBeforeAnIncident(t *testing.T) {
	t.Parallel()
	a := startOrderApp(t, true)
	a.awaitHealthy()
	a.clock.stop()
	a.later(time.Second)
	a.publishAs("robot", config.PublishRequest{Key: a.file, Content: []byte("size: 0"), Note: config.Note{Kind: config.NoteImport}})
	a.importFiles(t, "dev", "robot", 0, 30)
	for _, l := range a.listeners {
		l.awaitPush(false)
		l.listen(a.file, "size: 0")
	}
	a.later(time.Second)
	a.failing.Store(3)
	a.await("/console/activity?ns=dev", "robot orders.yml", "robot 30 configurations")
}
