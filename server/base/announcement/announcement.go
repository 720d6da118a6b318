// Package announcement reads the text that operators show to all users of the console.
package announcement

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/nacre-server/nacre/server/base/charset"
)

const maxSize = 16 << 10

// Chinese is the language that can have a file of its own.
const Chinese = "zh-CN"

// ChineseFile returns the path of a file's translation. As in Nacos, that of notice.txt is notice_zh-CN.txt.
func ChineseFile(path string) string {
	extension := filepath.Ext(path)
	return strings.TrimSuffix(path, extension) + "_" + Chinese + extension
}

// Read returns the text of a file or of its translation. It returns "" if the file itself is empty or missing.
func Read(path, language string) (string, error) {
	text, err := readFile(path)
	if text == "" || language != Chinese {
		return text, err
	}
	translation, err := readFile(ChineseFile(path))
	if translation == "" {
		return text, err
	}
	return translation, nil
}

func readFile(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", nil
	case err != nil:
		return "", err
	case !info.Mode().IsRegular(), info.Size() > maxSize:
		return "", fmt.Errorf("%s must be a text file of at most %d KiB", path, maxSize>>10)
	}
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(charset.Default.Reader(io.LimitReader(f, maxSize)))
	if err != nil {
		return "", err
	}
	return strings.TrimSpace(strings.ReplaceAll(strings.ToValidUTF8(string(text), "\uFFFD"), "\r\n", "\n")), nil
}
