package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/nacre-server/nacre/e2e/torture/sdks"
)

// sdkEpisode runs the scenes with real SDKs, and returns the exit code.
func (o *options) sdkEpisode(namespaces bool) int {
	if !namespaces {
		return fail(errors.New("--sdks needs network namespaces"))
	}
	scenes := strings.Fields(strings.ReplaceAll(o.scenes, ",", " "))
	passed, err := sdks.Run(context.Background(), sdks.Options{Binary: o.binary, Dir: o.out, Scenes: scenes, Way: o.way, Partition: o.partition})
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
