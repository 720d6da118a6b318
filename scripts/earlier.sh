#!/usr/bin/env bash
# Usage: earlier.sh BINARY|COMMIT
# Prints the path of an earlier Nacre for benchmarks. A commit is built once, by its own `make build`, and kept in .cache.
# The binaries in .cache/released don't qualify, because they are built without optimization.
set -euo pipefail

if [ -f "$1" ]; then
	realpath "$1"
	exit
fi
cd "$(dirname "$0")/.."
if ! commit=$(git rev-parse --quiet --verify "$1^{commit}"); then
	echo "$1 is neither a file nor a commit of this clone" >&2
	exit 2
fi
built=$PWD/.cache/earlier/nacre-${commit:0:12}
if [ ! -e "$built" ]; then
	sources=$(mktemp -d)
	trap 'rm -rf "$sources"' EXIT
	git archive "$commit" | tar -x -C "$sources"
	make -C "$sources" build OPTIMIZE=1 >&2
	mkdir -p .cache/earlier
	mv "$sources/bin/nacre" "$built.$$"
	mv "$built.$$" "$built"
fi
echo "$built"
