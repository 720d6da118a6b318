#!/bin/bash
# Fills the build cache for make test-system, make test RACE=1, make lint and make test-packages. It can be interrupted
# at any time. It reports no findings: those targets do.
cd "$(dirname "$0")/.." || exit 1
# go list -export compiles the tests, but doesn't link them.
go list -export -test ./... >/dev/null
go list -export -test -race $(scripts/test.sh list | sed -n 's/^race //p') >/dev/null
go vet ./... >/dev/null 2>&1
go tool staticcheck ./... >/dev/null
scripts/build.sh "linux/$(go env GOHOSTARCH)" -o /dev/null .
