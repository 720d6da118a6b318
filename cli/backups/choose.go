package backups

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
)

// lostName matches file names such as lost-42.gz, and captures the revision. A node saves its memory to such a file when
// the external database has lost changes.
var lostName = regexp.MustCompile(`^lost-(\d{1,19})(-[0-9a-f]+)?\.gz$`)

// chooseFile returns the file to restore. A node may have saved its memory several times, so of several files
// lost-*.gz, it returns the one with the highest revision, and among these the one that was written last.
func chooseFile(files []string, target client.Target) (chosen string, _ error) {
	switch {
	case len(files) == 0 || files[0] == "":
		return "", command.Usage("name the file to restore; `%s` lists them", target.Command("backups"))
	case len(files) == 1:
		return files[0], nil
	}
	var highest uint64
	var latest time.Time
	for _, file := range files {
		parts := lostName.FindStringSubmatch(filepath.Base(file))
		if parts == nil {
			return "", command.Usage("name one file to restore, not %d; `%s` lists them", len(files), target.Command("backups"))
		}
		info, err := os.Stat(file)
		if err != nil {
			return "", command.Usage("%v", err)
		}
		// Parsing can't fail, because the pattern allows at most 19 digits, which fit into a uint64.
		revision, _ := strconv.ParseUint(parts[1], 10, 64)
		if revision > highest || revision == highest && info.ModTime().After(latest) {
			chosen = file
			highest, latest = revision, info.ModTime()
		}
	}
	return chosen, nil
}
