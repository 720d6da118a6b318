#!/bin/bash
# The torture runs that must pass before a merge. Run nothing beside them: they check time limits under load.
# With PRECOMPILE=1, make precompile gets the processor time that the first run leaves idle.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
mkdir -p .cache
: >.cache/torture.log
failed=0
torture() { make torture ARGS="$*" 2>&1 | tee -a .cache/torture.log || failed=1; }

scratch=$(mktemp -d)
if [ -n "${PRECOMPILE:-}" ]; then
	# timeout passes a signal on to all processes of its command.
	GOTMPDIR=$scratch GOGC=400 GOMEMLIMIT=3GiB chrt --idle 0 timeout 1h make precompile >.cache/precompile.log 2>&1 &
fi
# Together, these ten seeds cause every fault.
torture --seed 1-10
# The other runs are short or have a slower storage, so they need the whole machine.
jobs -pr | xargs -r kill
wait
rm -rf "$scratch"
# The checker must find what was broken on purpose. To try all such bugs: make torture ARGS='--bugs all'
torture --duration 10s --bugs bug/stale-strong-read,bug/dropped-push,bug/unfenced-owner,bug/up-if-responding
# Nodes that share a database have faults of their own. These seeds cause most of them.
torture --storage mysql --seed 1-2 --duration 15s
torture --storage postgres --seed 3-4 --duration 15s

grep -e '^not tested' -e '^\*\*\*' .cache/torture.log | sort -u >.cache/torture-skipped.txt
exit $failed
