// Package static embeds the console's stylesheet, scripts and images, which are built from src into dist. File
// names include a content hash, so browsers can cache them forever.
package static

import (
	"embed"
	"encoding/json"
	"fmt"
	"path"
)

// Prefix is the path under which the server must serve the files.
const Prefix = "/static/"

//go:embed dist
var files embed.FS

var manifest = readJSON[map[string]string]("manifest.json")

// preloads maps each script in the manifest to the files that it imports, plus the script itself.
var preloads = readJSON[map[string][]string]("preloads.json")

func readJSON[T any](name string) (v T) {
	b, err := files.ReadFile("dist/" + name)
	if err != nil {
		panic(err) // the build is broken: dist is part of the source tree
	}
	if err := json.Unmarshal(b, &v); err != nil {
		panic(fmt.Errorf("static/dist/%s: %w", name, err))
	}
	return v
}

// Preloads returns the paths of a script and of all scripts that it imports, so that browsers can load them at the
// same time.
func Preloads(name string) []string {
	list := make([]string, len(preloads[name]))
	for i, file := range preloads[name] {
		list[i] = Prefix + file
	}
	return list
}

// URL returns the URL path of the asset with the given source name. It panics if there is no such asset, because
// that is a programming error.
func URL(name string) string {
	hashed, ok := manifest[name]
	if !ok {
		panic("static: no file " + name)
	}
	return Prefix + hashed
}

var contentTypes = map[string]string{
	".css":   "text/css; charset=utf-8",
	".js":    "text/javascript; charset=utf-8",
	".svg":   "image/svg+xml",
	".txt":   "text/plain; charset=utf-8",
	".woff2": "font/woff2",
}

// File returns the file served at Prefix+name and its content type.
func File(name string) (content []byte, contentType string, ok bool) {
	contentType, ok = contentTypes[path.Ext(name)]
	if !ok {
		return nil, "", false
	}
	content, err := files.ReadFile("dist/" + path.Base(name))
	return content, contentType, err == nil
}
