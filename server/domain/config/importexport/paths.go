package importexport

import (
	"bytes"
	"path"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/charset"
)

// entryName converts the name of an archive entry to UTF-8 with '/' as the separator. Windows encodes names in the
// system code page, and some Windows programs use '\'. An undecodable name stays as it is, because its backslashes may be
// parts of characters.
func entryName(name string, e charset.Encoding) string {
	if name = DecodeName(name, e); !utf8.ValidString(name) {
		return name
	}
	return strings.ReplaceAll(name, `\`, "/")
}

func isFolder(name string) bool { return strings.HasSuffix(name, "/") }

// cleanPath removes empty and "." parts from a path. It keeps ".." parts, so that the path is rejected later.
func cleanPath(name string) string {
	if !strings.HasPrefix(name, "/") && !strings.HasPrefix(name, "./") && !strings.Contains(name, "//") && !strings.Contains(name, "/./") {
		return name
	}
	var parts []string
	for part := range strings.SplitSeq(name, "/") {
		if part != "" && part != "." {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "/")
}

// IsSystemFile reports whether macOS or Windows created a file, judging by its name.
func IsSystemFile(p string) bool {
	for part := range strings.SplitSeq(p, "/") {
		switch strings.ToLower(part) {
		case "__macosx", ".ds_store", ".spotlight-v100", ".trashes", ".fseventsd", "thumbs.db", "ehthumbs.db", "desktop.ini":
			return true
		}
	}
	return false
}

// IsAppleDouble reports whether the file at path p is an AppleDouble file, which macOS uses to store the attributes
// of another file. `head` is the start of its content.
func IsAppleDouble(p string, head []byte) bool {
	return isHiddenByMac(p) && bytes.HasPrefix(head, []byte("\x00\x05\x16\x07"))
}

func isHiddenByMac(p string) bool { return strings.HasPrefix(path.Base(p), "._") }

// maxParents is the maximum number of nested folders that FindRoot descends into.
const maxParents = 16

// FindRoot returns the folder that contains the group folders of an exported archive: "" or a path that ends
// with '/'. paths are the files in the archive. Unpacking an export and packing it again often adds a parent
// folder.
//
// The root is the folder of the metadata or, if there is none, the innermost folder that contains all files
// of the form group/dataId. Metadata in sibling folders causes a fault, because the archive has more than one
// export.
func FindRoot(paths []string) (string, error) {
	folders := make(map[string]bool)
	top := ""
	for _, p := range paths {
		if !IsMetadata(p) || IsSystemFile(p) {
			continue
		}
		folder, _ := path.Split(p)
		if len(folders) == 0 || len(folder) < len(top) {
			top = folder
		}
		folders[folder] = true
	}
	for folder := range folders {
		if !strings.HasPrefix(folder, top) {
			return "", metadataFault("the folder contains several exports: %s and %s have their own metadata; import them separately", shown(min(top, folder)), shown(max(top, folder)))
		}
	}
	if len(folders) > 0 {
		return top, nil
	}
	root := ""
	for range maxParents {
		inner := onlyFolder(paths, root)
		if inner == "" {
			break
		}
		root = inner
	}
	return root, nil
}

// onlyFolder returns the only folder in root that contains files. It returns "" if there are several, or if a
// file in root has the form group/dataId.
func onlyFolder(paths []string, root string) string {
	only := ""
	for _, p := range paths {
		if IsSystemFile(p) || isHiddenByMac(p) {
			continue
		}
		first, rest, inFolder := strings.Cut(strings.TrimPrefix(p, root), "/")
		switch {
		case !inFolder:
			continue // a file next to the group folders, such as a README
		case !strings.Contains(rest, "/"), first == "..", only != "" && only != root+first+"/":
			return ""
		}
		only = root + first + "/"
	}
	return only
}
