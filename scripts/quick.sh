#!/bin/bash
# The check to run after each edit: format, the layer test, and the short tests of the packages that differ from main and
# of those that import them directly. Usage: quick.sh [base]; the base is main, or on main itself what is committed.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
base=${1:-$(git merge-base main HEAD 2>/dev/null || echo HEAD)}
files=$({ git diff --name-only --diff-filter=d "$base"; git ls-files -o --exclude-standard; } | grep '\.go$' | sort -u)
failed=0
if [ -n "$files" ]; then
	unformatted=$(gofmt -l $files)
	[ -z "$unformatted" ] || { echo "not formatted by gofmt:"; echo "$unformatted"; failed=1; }
fi
# Tests of whole servers take longer; run those by hand that concern the change, and make test before it is merged.
slow='/e2e/|/servertest|/storetest'
packages=$(
	go list -f '{{.ImportPath}} {{.Dir}} {{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}' ./... |
		awk -v root="$PWD" -v files="$files" '
			BEGIN { n = split(files, f, "\n"); for (i = 1; i <= n; i++) { sub(/\/?[^\/]*$/, "", f[i]); dir[root (f[i] == "" ? "" : "/" f[i])] } }
			{ line[NR] = $0; if ($2 in dir) changed[$1] }
			END {
				for (i = 1; i <= NR; i++) {
					m = split(line[i], w, " ")
					hit = w[1] in changed
					for (j = 3; j <= m && !hit; j++) hit = w[j] in changed
					if (hit) print w[1]
				}
			}' | grep -vE "$slow"
)
# The edges are tested through whole servers, by packages that don't import them.
if grep -qE '^(web/api|web/feedws|server/edge/rpc|e2e/protocols)/' <<<"$files"; then
	packages+=$'\n'./e2e/protocols
fi
if grep -qE '^(web/api/nacre|web/authz|e2e/api)/' <<<"$files"; then
	packages+=$'\n'./e2e/api
fi
export GOGC=${GOGC:-400} RAPID_SEED=${RAPID_SEED:-1}
go test -count=1 ./internal/repotest || failed=1
go test -vet=off -run Reference ./cli || failed=1
packages=$(grep -v /internal/repotest <<<"$packages")
if [ -n "$packages" ]; then
	go vet $packages || failed=1
	go test -short -parallel 4 -skip 'On(MySQL|Postgres)$' $packages | grep -v 'no test files' || failed=1
fi
exit $failed
