package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/sdks"
)

// sdkEpisode runs the episode with real SDKs, and returns the exit code.
func (o *options) sdkEpisode(namespaces bool) int {
	if !namespaces {
		return fail(errors.New("--sdks needs network namespaces"))
	}
	passed, err := sdks.Run(context.Background(), lab.Config{Binary: o.binary, Dir: o.out, Storage: o.storage})
	switch {
	case err != nil:
		return fail(err)
	case !passed:
		fmt.Println("the logs of nodes and applications are in", o.out)
		return 1
	case !o.keep:
		_ = os.RemoveAll(o.out)
	}
	return 0
}
