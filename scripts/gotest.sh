#!/bin/bash
# Runs go test, and prints one line per package, the output of failed tests, and which tests were skipped and why.
# Usage: gotest.sh [flags of go test] packages...
# It appends the skipped tests to the file SKIPPED, and those that race.Enabled reduced to the file REDUCED.
set -o pipefail
cd "$(dirname "$0")/.." || exit 1
# Tests wait for much of their time, so more of them run at once than there are processors. make lint runs go vet.
go test -v -vet=off -count=1 -timeout 40m -p $(($(getconf _NPROCESSORS_ONLN) * 2)) -parallel 4 "$@" 2>&1 |
	awk -v skipped="${SKIPPED:-/dev/null}" -v reduced="${REDUCED:-/dev/null}" '
	function top(name) { sub(/\/.*/, "", name); return name }
	/^=== (RUN|NAME|CONT|PAUSE)/ { test = $3; if ($2 == "RUN") said[test] = ""; next }
	/^ *--- PASS: / || /^(PASS|FAIL)$/ || /^testing: warning: no tests/ { next }
	/^ *--- FAIL: / { text = text $0 "\n" said[$3]; next }
	/^ *--- SKIP: / {
		if (!(top($3) in less) && last[$3] !~ /: only for MySQL$/) skips = skips "skipped " $3 ": " last[$3] "\n"
		next
	}
	/: reduced for the race detector: / { less[top($NF)]; next }
	/^(ok|FAIL|\?)[ \t]/ {
		if ($1 == "FAIL") printf "%s", text
		if ($1 != "?") print
		for (name in less) print $2, name >>reduced
		text = ""; split("", less); split("", said)
		fflush()
		next
	}
	/^    / && test != "" { said[test] = said[test] $0 "\n"; last[test] = $0; sub(/^ +/, "", last[test]); next }
	{ text = text $0 "\n" }
	END { printf "%s%s", text, skips; printf "%s", skips >>skipped }'
