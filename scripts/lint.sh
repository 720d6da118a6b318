#!/bin/sh
# Checks format, vet, the types of TypeScript, and lints new lines.
set -u
cd "$(dirname "$0")/.." || exit 1
failed=0
unformatted=$(find . -name '*.go' -not -path './node_modules/*' -not -path './.cache/*' -exec gofmt -l {} +)
if [ -n "$unformatted" ]; then
	echo "lint: not formatted by gofmt:" >&2
	echo "$unformatted" >&2
	failed=1
fi
go vet ./... || failed=1
go vet -tags failpoint $(scripts/test.sh failpoints) || failed=1
# The packages with system calls of macOS and Windows. e2e/platforms type-checks all others for them.
for target in darwin/arm64 windows/amd64; do
	GOOS=${target%/*} GOARCH=${target#*/} go vet ./server/base/platform ./server/base/rawio || failed=1
done
if [ -x node_modules/.bin/tsc ]; then
	node_modules/.bin/tsc --noEmit -p static/tsconfig.json || failed=1
else
	echo "lint: the types of static/src were not checked, as node modules are not installed (scripts/setup.sh generate installs them)" >&2
	failed=1
fi
if [ $failed != 0 ]; then
	echo "lint: fix these errors first; staticcheck and oxlint, which take longest, were not run" >&2
	exit 1
fi
scripts/lintnew.sh
