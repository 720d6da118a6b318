package memory

import (
	"fmt"
	"os"
	"strings"
	"unsafe"

	"github.com/nacre-server/nacre/server/base/platform"
)

// releaseProgram unmaps the pages of the executable that the start has touched, most of which are never needed again.
// They stay in the system's page cache, and return when they are used. It does nothing except on Linux.
func releaseProgram() {
	path, err := os.Executable()
	if err != nil {
		return
	}
	smaps, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		return
	}
	for _, m := range unchangedMappings(string(smaps), path) {
		start := (*byte)(unsafe.Add(unsafe.Pointer(nil), m.start))
		_ = platform.ReleasePages(unsafe.Slice(start, m.end-m.start)) // fails for locked memory, which must stay
	}
}

// mapping is a range of addresses.
type mapping struct{ start, end uintptr }

// unchangedMappings returns the read-only mappings of a file that equal it. Releasing any other would undo its changes,
// such as the loader's relocations or a debugger's breakpoints.
func unchangedMappings(smaps, path string) (list []mapping) {
	var current mapping
	readOnly := false
	for line := range strings.Lines(smaps) {
		name, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		isZero := strings.TrimSpace(rest) == "0 kB"
		switch {
		case !strings.HasSuffix(name, ":"): // the first line of a mapping
			_, err := fmt.Sscanf(name, "%x-%x", &current.start, &current.end)
			readOnly = err == nil && strings.HasPrefix(rest, "r-") && strings.HasSuffix(rest, " "+path)
		case name == "Anonymous:":
			readOnly = readOnly && isZero
		case name == "Swap:" && readOnly && isZero: // follows Anonymous
			list = append(list, current)
		}
	}
	return list
}
