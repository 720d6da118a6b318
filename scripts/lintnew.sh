#!/bin/bash
# Runs staticcheck and oxlint, and prints what they find on lines that are newer than the first release: older code
# gets no pass of its own. Fails when there is anything, or when oxlint is missing.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
since=1caef9e
if ! git cat-file -e "$since^{commit}" 2>/dev/null; then
	echo "lint: commit $since is not in this clone, so new lines can't be told from old ones; run git fetch --unshallow" >&2
	exit 1
fi
failed=0
mkdir -p .cache
# One line "path:number" for each line that was added or changed since then.
git diff -U0 -M -l0 --no-color "$since" -- '*.go' '*.ts' | awk '
	/^\+\+\+ / { file = substr($2, 3); next }
	/^@@ / {
		split(substr($3, 2), at, ",")
		n = at[2] == "" ? 1 : at[2]
		for (i = 0; i < n; i++) print file ":" at[1] + i
	}' >.cache/newlines
staticcheck() {
	# With the defaults, staticcheck spends much of its time collecting garbage.
	GOGC=400 GOMEMLIMIT=3GiB go tool staticcheck "$@" >>.cache/staticcheck.txt
	[ $? -le 1 ] || { cat .cache/staticcheck.txt; exit 1; } # 1 means that it found something
}
: >.cache/staticcheck.txt
staticcheck ./...
staticcheck -tags failpoint $(scripts/test.sh failpoints)
if [ -x node_modules/.bin/oxlint ]; then
	node_modules/.bin/oxlint --format=unix static/src e2e/console >.cache/oxlint.txt
	[ $? -le 1 ] || { cat .cache/oxlint.txt; exit 1; }
else
	: >.cache/oxlint.txt
	echo "lint: TypeScript was not linted, as node modules are not installed (scripts/setup.sh generate installs them)" >&2
	failed=1
fi
awk -F: 'NR == FNR { new[$0]; next } ($1 ":" $2) in new { print; found = 1 } END { exit found }' \
	.cache/newlines .cache/staticcheck.txt .cache/oxlint.txt || failed=1
exit $failed
