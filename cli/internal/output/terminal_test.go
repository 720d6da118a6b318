package output

import (
	"bytes"
	"os"
	"strings"
	"testing"
)

func TestProgressBarRequiresTerminal(t *testing.T) {
	var out bytes.Buffer
	b := NewProgressBar(&out, "importing", 3)
	b.Add(3)
	b.End()
	if out.Len() > 0 {
		t.Errorf("where nobody looks, it wrote %q", out.String())
	}
	b = &ProgressBar{out: &out, label: "importing", total: 4, shown: -1}
	b.draw()
	b.Add(2)
	b.Add(0) // no progress, so no redraw
	b.Add(2)
	b.End()
	frames := strings.Split(out.String(), "\r")
	want := []string{"", "importing [" + strings.Repeat("-", 30) + "] 0/4", "importing [" + strings.Repeat("#", 15) + strings.Repeat("-", 15) + "] 2/4", "importing [" + strings.Repeat("#", 30) + "] 4/4", "\x1b[K"}
	if strings.Join(frames, "|") != strings.Join(want, "|") {
		t.Errorf("frames %q", frames)
	}
}

func TestNamesAreShownWithoutControlCharacters(t *testing.T) {
	if got := Printable("a\x1b[31m\xff\nb"); got != "a\uFFFD[31m\uFFFD\uFFFDb" {
		t.Errorf("%q", got)
	}
}

func TestOtherDevicesAreNotTerminals(t *testing.T) {
	f, err := os.Open("/dev/zero")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if IsTerminal(f) {
		t.Error("/dev/zero is a terminal")
	}
}
