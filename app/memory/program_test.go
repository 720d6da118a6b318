package memory

import (
	"slices"
	"testing"
)

func TestOnlyUnchangedMappingsOfTheProgramAreReleased(t *testing.T) {
	entry := func(head, anonymous, swap string) string {
		return head + "\nRss:     64 kB\nAnonymous:     " + anonymous + " kB\nSwap:     " + swap + " kB\nVmFlags: rd mr mw me\n"
	}
	smaps := entry("00403000-02520000 r-xp 00003000 fe:00 77    /opt/my tools/nacre", "0", "0") +
		entry("02520000-04673000 r--p 02120000 fe:00 77    /opt/my tools/nacre", "0", "0") +
		entry("04673000-04674000 r--p 04273000 fe:00 77    /opt/my tools/nacre", "4", "0") + // relocated
		entry("04674000-04676000 r--p 04274000 fe:00 77    /opt/my tools/nacre", "0", "8") + // relocated, then swapped out
		entry("04676000-0485e000 rw-p 04276000 fe:00 77    /opt/my tools/nacre", "0", "0") +
		entry("10000000-10001000 r--p 00000000 00:00 0", "0", "0") +
		entry("20000000-20001000 r--s 00000000 fe:00 78    /opt/my tools/nacre.db", "0", "0")
	want := []mapping{{0x403000, 0x2520000}, {0x2520000, 0x4673000}}
	if got := unchangedMappings(smaps, "/opt/my tools/nacre"); !slices.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}
