package series

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// recorded returns a series with n samples, whose values are 1, 2, 3 and so on.
func recorded(at *clock.Fixed, n int, more ...Source) *Series {
	v := 0.0
	s := New(at, append([]Source{{Name: "n", Read: func() float64 { v++; return v }}}, more...))
	for range n {
		at.Add(step)
		s.Sample()
	}
	return s
}

func TestSamplesSurviveRestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "charts")
	at := clock.NewFixed(time.UnixMilli(1_800_000_000_000))
	before := recorded(at, 30, Source{Name: "dropped", Read: func() float64 { return 7 }})
	if err := before.Save(path); err != nil {
		t.Fatal(err)
	}
	saved := read(t, before, Day, "n")
	at.Add(10 * time.Second)
	restart := at.Now().UnixMilli()
	after := New(at, []Source{{Name: "added", Read: func() float64 { return 9 }}, {Name: "n", Read: func() float64 { return 100 }}})
	if err := after.Restore(path); err != nil {
		t.Fatal(err)
	}
	after.Sample()
	table := read(t, after, Hour)
	values := table.Lines[1].Values
	if n := len(values); n != 32 || values[0] != 1 || values[29] != 30 || !math.IsNaN(float64(values[30])) || values[31] != 100 {
		t.Errorf("the values are %v", values)
	}
	if added := table.Lines[0].Values; !math.IsNaN(float64(added[29])) || added[31] != 9 {
		t.Errorf("the new metric has %v", added)
	}
	if len(table.RestartsMs) != 1 || table.RestartsMs[0] != restart || table.StartMs != restart-31*5000 {
		t.Errorf("restarts at %v, start at %d, want %d", table.RestartsMs, table.StartMs, restart)
	}
	for range 4 { // completes the minute that the restart cut off
		at.Add(step)
		after.Sample()
	}
	day := read(t, after, Day, "n")
	if v := day.Lines[0].Values; len(v) != 3 || v[0] != 6.5 || v[1] != 18.5 || day.StartMs != saved.StartMs || day.Lines[0].Max[1] != 24 {
		t.Errorf("the day has %v, from %d, want %d", day.Lines[0], day.StartMs, saved.StartMs)
	}
	at.Add(25 * time.Hour)
	after.Sample()
	if r := read(t, after, Day).RestartsMs; len(r) != 0 {
		t.Errorf("a day later, the restart is still there: %v", r)
	}
}

func TestRatesAddUpToCounterAcrossRestarts(t *testing.T) {
	path := filepath.Join(t.TempDir(), "charts")
	synctest.Test(t, func(t *testing.T) {
		var s *Series
		total := 0.0
		// Each run publishes once per second, except for the last, which lets the minute end.
		for _, seconds := range []int{82, 13, 2, 0} {
			var published uint64
			s = New(clock.System{}, []Source{{Name: "publishes", Unit: PerSecond, Read: Rate(func() uint64 { return published })}})
			if err := s.Restore(path); err != nil {
				t.Fatal(err)
			}
			for i := range cmp.Or(seconds, 70) {
				if i%5 == 0 {
					s.Sample()
				}
				if time.Sleep(time.Second); seconds > 0 {
					published++
				}
			}
			s.Sample()
			if err := s.Save(path); err != nil {
				t.Fatal(err)
			}
			total += float64(published)
			time.Sleep(12 * time.Second)
		}
		for _, rang := range Ranges() {
			table, sum := read(t, s, rang), 0.0
			for _, v := range table.Lines[0].Values {
				if !math.IsNaN(float64(v)) {
					sum += float64(v) * float64(table.StepMs) / 1000
				}
			}
			if math.Round(sum) != total {
				t.Errorf("range %s has %v publishes, want %v", rang, sum, total)
			}
		}
	})
}

func TestUnusableFilesAreIgnored(t *testing.T) {
	dir := t.TempDir()
	at := clock.NewFixed(time.UnixMilli(1_800_000_000_000))
	good := filepath.Join(dir, "good")
	if err := recorded(at, 30).Save(good); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(good)
	if err != nil {
		t.Fatal(err)
	}
	flipped := bytes.Clone(b)
	flipped[len(b)/2] ^= 0x10
	for name, c := range map[string]struct {
		content []byte
		want    string
	}{
		"empty":         {nil, "EOF"},
		"text":          {[]byte("not a chart"), "gzip"},
		"cut off":       {b[:len(b)-9], "EOF"},
		"flipped bit":   {flipped, ""},
		"newer version": {edited(t, b, `"version":1`, `"version":2`), "version 2, expected 1"},
		"no times":      {edited(t, b, `"endMs":18`, `"endMs":-18`), "invalid times"},
		"from 2100":     {edited(t, b, `"endMs":18`, `"endMs":41`), "clock was set back"},
	} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, c.content, 0o600); err != nil {
			t.Fatal(err)
		}
		s := New(at, []Source{{Name: "n", Read: func() float64 { return 1 }}})
		if err := s.Restore(path); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
		s.Sample()
		if table := read(t, s, Hour); len(table.Lines[0].Values) != 1 || len(table.RestartsMs) != 0 {
			t.Errorf("%s leaves %+v", name, table)
		}
	}
	s := New(at, []Source{{Name: "n", Read: func() float64 { return 1 }}})
	if err := s.Restore(filepath.Join(dir, "missing")); err != nil {
		t.Error(err)
	}
	if err := s.Save(filepath.Join(dir, "nothing")); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "nothing")); err == nil {
		t.Error("a file without samples was written")
	}
}

// TestFileFormat fails if the file's fields change. Servers of other versions read this file.
func TestFileFormat(t *testing.T) {
	path := filepath.Join(t.TempDir(), "charts")
	at := clock.NewFixed(time.UnixMilli(1_800_000_000_000))
	if err := recorded(at, 13).Save(path); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"version":1,"restartsMs":[],"hour":{"endMs":1800000065000,"values":{"n":[1,2,3,4,5,6,7,8,9,10,11,12,13]}},` +
		`"day":{"endMs":1800000060000,"values":{"n":[6.5]},"max":{"n":[12]}},"pending":1}`
	if got := strings.TrimSpace(string(unpacked(t, b))); got != want {
		t.Errorf("%s", got)
	}
}

func unpacked(t *testing.T, b []byte) []byte {
	t.Helper()
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil || !json.Valid(text) {
		t.Fatalf("%v: %s", err, text)
	}
	return text
}

// edited returns the file with all occurrences of a text replaced.
func edited(t *testing.T, b []byte, old, with string) []byte {
	t.Helper()
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	if _, err := z.Write(bytes.ReplaceAll(unpacked(t, b), []byte(old), []byte(with))); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}
