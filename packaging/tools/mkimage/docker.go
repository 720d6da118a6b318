package main

import (
	"encoding/json"
	"os"
	"path"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// writeDockerFolder writes the files of an archive for `docker load`. It avoids tarball.MultiWrite, because that
// function takes the image's tags in a map, and a reproducible build needs the tags in a fixed order.
func writeDockerFolder(folder string, image v1.Image) error {
	manifest, err := image.Manifest()
	if err != nil {
		return err
	}
	if err := layout.Path(folder).WriteImage(image); err != nil {
		return err
	}
	blob := func(d v1.Descriptor) string { return path.Join("blobs", d.Digest.Algorithm, d.Digest.Hex) }
	entry := tarball.Descriptor{Config: blob(manifest.Config), RepoTags: []string{"nacre:" + *version, "nacre:latest"}}
	for _, layer := range manifest.Layers {
		entry.Layers = append(entry.Layers, blob(layer))
	}
	content, err := json.Marshal(tarball.Manifest{entry})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, "manifest.json"), content, 0o600)
}
