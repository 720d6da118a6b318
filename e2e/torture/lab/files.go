package lab

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
)

// eachFile calls visit with the path and the content of each file in the node's data folder.
func (n *Node) eachFile(visit func(path string, content []byte)) error {
	return filepath.WalkDir(n.Dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		visit(path, content)
		return err
	})
}

// Checksums returns a checksum for each file in the node's data folder. The node must be stopped.
func (n *Node) Checksums() (map[string]uint32, error) {
	sums := map[string]uint32{}
	return sums, n.eachFile(func(path string, content []byte) {
		sums[path[len(n.Dir)+1:]] = crc32.ChecksumIEEE(content)
	})
}

// BackupsWith returns the paths of the backups in the node's data folder that contain a text.
func (n *Node) BackupsWith(text string) (paths []string, err error) {
	err = n.eachFile(func(path string, content []byte) {
		r, err := gzip.NewReader(bytes.NewReader(content))
		if err != nil {
			return
		}
		if plain, err := io.ReadAll(r); err == nil && bytes.Contains(plain, []byte(text)) {
			paths = append(paths, path)
		}
	})
	return paths, err
}

var setupLink = regexp.MustCompile(`no administrator yet.*/([\w-]+)"?\n`)

// SetupToken returns the secret of the last setup link in the node's log.
func (n *Node) SetupToken() (string, error) {
	log, err := os.ReadFile(n.LogPath())
	if err != nil {
		return "", err
	}
	links := setupLink.FindAllSubmatch(log, -1)
	if len(links) == 0 {
		return "", fmt.Errorf("node %d has logged no setup link", n.ID)
	}
	return string(links[len(links)-1][1]), nil
}
