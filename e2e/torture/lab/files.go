package lab

import (
	"bytes"
	"compress/gzip"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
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
