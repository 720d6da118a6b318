package proc

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Activity counts what processes have done since their start.
type Activity struct {
	WakeUps uint64 // how often a thread that still exists has slept
	Written uint64 // bytes for the disk, in whole pages
}

// ReadActivity returns the sum of the activity of the processes.
func ReadActivity(pids ...int) (Activity, error) {
	var sum Activity
	for _, pid := range pids {
		written, err := readCount(fmt.Sprintf("/proc/%d/io", pid), "write_bytes")
		if err != nil {
			return Activity{}, err
		}
		sum.Written += written
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid)) // the pattern is valid
		for _, status := range threads {
			sleeps, _ := readCount(status, "voluntary_ctxt_switches") // the thread may have ended
			sum.WakeUps += sleeps
		}
	}
	return sum, nil
}

// readCount returns the number in the line "name: number" of a file.
func readCount(path, name string) (uint64, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		if number, ok := strings.CutPrefix(line, name+":"); ok {
			return strconv.ParseUint(strings.TrimSpace(number), 10, 64)
		}
	}
	return 0, fmt.Errorf("%s has no %s", path, name)
}
