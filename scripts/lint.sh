#!/bin/sh
# Checks format, vet, the rules of imports_test.go, the types of TypeScript, and lints new lines.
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
go vet -tags failpoint ./server/base/failpoint ./server/storage/consensus || failed=1 # no other has files of its own for it
go test -count=1 . || failed=1
if [ -x node_modules/.bin/tsc ]; then
	node_modules/.bin/tsc --noEmit -p static/tsconfig.json || failed=1
else
	echo "lint: the types of static/src were not checked, as node modules are not installed (make generate installs them)"
fi
scripts/lintnew.sh || failed=1
exit $failed
