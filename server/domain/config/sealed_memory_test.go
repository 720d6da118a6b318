package config

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/secret"
)

// BenchmarkLoadedMemory measures the memory per configuration of 1 KiB, with and without encryption at rest.
func BenchmarkLoadedMemory(b *testing.B) {
	masters, err := secret.ParseMasters(strings.Repeat("k", 40))
	if err != nil {
		b.Fatal(err)
	}
	for _, encrypted := range []bool{false, true} {
		b.Run(fmt.Sprintf("encrypted=%t", encrypted), func(b *testing.B) {
			keys := secret.NewKeyring(masters...)
			if encrypted {
				keys.Add(keys.NewRoot(1))
			}
			heap := func() uint64 {
				var m runtime.MemStats
				runtime.GC()
				runtime.GC() // the first cycle doesn't free pooled objects
				runtime.ReadMemStats(&m)
				return m.HeapAlloc
			}
			s := NewState(nil)
			s.keys = keys
			before := heap()
			for n := range b.N {
				e := &Entry{Key: Key{Namespace: "public", Group: "g", DataID: fmt.Sprint("c", n)}, ID: int64(n), Content: []byte(strings.Repeat("key: value\n", 93)), Attributes: Attributes{Type: TypeText}}
				if d, _ := keys.NewDataKey(b.Context()); d != nil {
					e.Sealing.Key = d
					e = e.Stored()
				}
				s.Load(EntryChange{After: e})
			}
			b.ReportMetric(float64(heap()-before)/float64(b.N), "B/config")
			runtime.KeepAlive(s)
		})
	}
}
