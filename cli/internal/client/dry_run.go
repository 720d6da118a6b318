package client

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// LacksDryRun reports whether err is the response of an older server to the parameter dryRun. Such a server has
// changed nothing.
func LacksDryRun(err error) bool {
	return HasKind(err, fault.Invalid) && strings.HasPrefix(err.Error(), "unknown parameter ")
}
