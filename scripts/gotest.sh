#!/bin/bash
# Runs go test, and prints one line per package, the output of failed tests, and which tests were skipped and why.
# Usage: gotest.sh [flags of go test] ./packages...
# It appends to the files that SKIPPED, REDUCED and PASSED name: see internal/testutil/progress.
# With CACHED=1, Go may reuse the results of packages whose code and inputs are unchanged.
set -o pipefail
cd "$(dirname "$0")/.." || exit 1

# Tests wait for much of their time, so more packages run at once than there are processors. Each needs up to 700 MB.
at_once=$(($(getconf _NPROCESSORS_ONLN) * 2))
[ $at_once -le 6 ] || at_once=6

# Go links each package that it tests again, and gold takes a fifth less time for those with SQLite.
linker=()
if command -v ld.gold >/dev/null; then
	linker=(-ldflags=-extldflags=-fuse-ld=gold)
fi

count=(-count=1)
if [ "${CACHED:-}" = 1 ]; then
	count=()
	# Go doesn't notice when another program changes, but it repeats a package that has read a changed variable.
	# With a PATH of its own, each run repeats all packages that look for a program, even if they don't find it.
	export PATH=$PATH:/nonexistent/$(date +%s).$$
fi

# make lint runs go vet.
go test -json -vet=off "${count[@]}" -timeout 40m -p $at_once -parallel 4 "${linker[@]}" "$@" 2>&1 |
	go run ./internal/testutil/progress -packages "$(printf '%s\n' "$@" | grep -c '^\./')" \
		-skipped "${SKIPPED:-/dev/null}" -reduced "${REDUCED:-/dev/null}" -passed "${PASSED:-/dev/null}"
