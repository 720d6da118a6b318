package openapi

import (
	"errors"
	"fmt"
	"strings"

	"github.com/valyala/fasthttp"
)

// Version is a version of the HTTP API.
type Version string

// The versions of the API.
const (
	V1 Version = "v1"
	V2 Version = "v2"
	V3 Version = "v3"
)

var allVersions = []Version{V1, V2, V3}

// ErrUnsupported means that the server supports none of the API versions that a scenario can use.
var ErrUnsupported = errors.New("not supported by this server")

// apis holds the version to use for each operation, "" if it is not known yet.
type apis struct {
	publish, get, search   Version
	register, beat, listen Version
	used                   []string
}

// Used returns the API versions in use, for example "publish=v1 get=v1".
func (c *Client) Used() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return strings.Join(c.apis.used, " ")
}

// probe returns the first candidate for which `attempt` succeeds, and caches it in `known`. Later calls return the
// cached version.
func (c *Client) probe(name string, known *Version, candidates []Version, attempt func(Version) error) (Version, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if *known != "" {
		return *known, nil
	}
	var failures []error
	allMissing := true
	for _, version := range candidates {
		err := attempt(version)
		if err == nil {
			*known = version
			c.apis.used = append(c.apis.used, name+"="+string(version))
			return version, nil
		}
		failures = append(failures, err)
		allMissing = allMissing && isMissingRoute(err)
	}
	if allMissing {
		failures = append(failures, ErrUnsupported)
	}
	return "", fmt.Errorf("%s: %w", name, errors.Join(failures...))
}

// isMissingRoute reports whether the server does not have the requested route.
func isMissingRoute(err error) bool {
	var answer *StatusError
	if !errors.As(err, &answer) {
		return false
	}
	switch answer.Status {
	case fasthttp.StatusNotFound, fasthttp.StatusMethodNotAllowed, fasthttp.StatusGone, fasthttp.StatusNotImplemented:
		return true
	}
	return false
}
