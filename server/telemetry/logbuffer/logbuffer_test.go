package logbuffer

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"unicode/utf8"
)

func TestTeeBuffersWhatHandlerWrites(t *testing.T) {
	var out bytes.Buffer
	var level slog.LevelVar
	book := new(Buffer)
	log := slog.New(book.Tee(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: &level})))
	log.Debug("unseen")
	log.With("node", "a").WithGroup("disk").Warn("it is full", "free", 0)
	level.Set(slog.LevelDebug)
	log.Debug("seen")
	if got := book.String(); got != out.String() || !strings.Contains(got, `msg="it is full" node=a disk.free=0`) || strings.Count(got, "\n") != 2 {
		t.Errorf("held:\n%swritten:\n%s", got, out.String())
	}
}

func TestOldestLinesAreDropped(t *testing.T) {
	book := new(Buffer)
	for i := range 3*MaxLines + 7 {
		fmt.Fprintf(book, "%d\n", i)
	}
	lines := strings.Fields(book.String())
	if len(lines) != MaxLines || lines[0] != fmt.Sprint(2*MaxLines+7) || lines[MaxLines-1] != fmt.Sprint(3*MaxLines+6) {
		t.Errorf("%d lines from %s to %s", len(lines), lines[0], lines[len(lines)-1])
	}
}

func TestMemoryIsBounded(t *testing.T) {
	book := new(Buffer)
	long := []byte(strings.Repeat("磁", 1<<20) + "\n")
	for range 100 {
		if n, err := book.Write(long); n != len(long) || err != nil {
			t.Fatal(n, err)
		}
	}
	got := book.String()
	if len(got) > MaxBytes || len(got) < MaxBytes-2*maxLine || !utf8.ValidString(got) || !strings.HasSuffix(got, "磁…\n") {
		t.Errorf("%d bytes are held", len(got))
	}
}

func TestConcurrentWritesAndReads(t *testing.T) {
	book := new(Buffer)
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			for range 1000 {
				fmt.Fprintln(book, "a line")
				if s := book.String(); !strings.HasSuffix(s, "a line\n") {
					t.Errorf("it ends with %q", s[max(0, len(s)-10):])
					return
				}
			}
		})
	}
	all.Wait()
}
