#!/bin/bash
# Runs the torture episodes. Usage: ci-torture.sh [all]
#
# Without an argument, it judges only the rules about safety, under a paced load. These runs must pass before a merge,
# and may share the machine. With "all", it also judges time limits while it saturates the machine: run nothing beside it.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
case "$*" in
"" | all) ;;
*)
	echo "usage: $0 [all]" >&2
	exit 2
	;;
esac

mkdir -p .cache
log=.cache/torture.log
: >$log
make torture ARGS=--list >/dev/null || exit 1 # builds both programs
# The system tests may rebuild the server while nodes restart, so the nodes use a copy.
binary=.cache/bin/nacre-torture
cp --remove-destination .cache/bin/nacre-failpoint $binary || exit 1
failed=0

torture() { bin/torture --binary $binary "$@" 2>&1; }

# start NAME FLAGS starts a run that judges only safety. Runs don't meet, because each has its own namespaces.
started=()
start() {
	local name=$1
	shift
	(torture --safety-only "$@" | sed -u "s/\$/  [$name]/" | tee -a $log) &
	started+=($!)
}

safety() {
	# Together, these seeds cause every fault of the embedded storage. Each episode ends with its last one.
	# Even seeds trim the log, so that nodes also catch up from snapshots.
	start "sqlite 2" --duration 0s --each 8 --seed 2
	start "sqlite 3" --duration 0s --each 8 --seed 3
	start "sqlite 4" --duration 0s --each 8 --seed 4
	# Nodes that share a database have faults of their own. Each of them occurs on one of the two databases.
	# Those that restart nodes come first, because edits by plain SQL begin after the last restart.
	start mysql --duration 0s --storage mysql --faults commit-exit,db-read-only,db-kill,db-lost,db-lock,db-slow,partition
	start postgres --duration 0s --storage postgres --faults db-empty,db-failover,kill-all,db-pause,db-refused,db-standby,db-full,db-cut
	# Each fault of whole machines gets a new cluster, which is idle most of the time. With this seed, the node that
	# must recognize the old disk is the leader, so that it learns of later writes directly.
	start machines --machines snapshots,old-disk,clone-running,power-cut --seed 1
	# The checker must find what was broken on purpose.
	start "stale read" --duration 10s --bugs bug/stale-strong-read
	start "dropped push" --duration 10s --bugs bug/dropped-push
	start "skipped history" --duration 0s --naming=false --bugs bug/feed-skips-history
	for pid in "${started[@]}"; do
		wait "$pid" || failed=1
	done
}

timed() { torture "$@" | tee -a $log || failed=1; }

all() {
	# Together, these seeds cause every fault of the embedded storage.
	timed --seed 1-8 --duration 0s
	# These seeds cause most faults of a shared database, on one of the two databases.
	timed --storage mysql --seed 1-2 --duration 0s
	timed --storage postgres --seed 3-6 --duration 0s
	timed --machines all --seed 1-5
	timed --replay all
	timed --bugs all
}

if [ $# = 0 ]; then
	safety
else
	all
fi
grep -e '^not tested' -e '^\*\*\*' $log | sed 's/  \[.*\]$//' | sort -u >.cache/torture-skipped.txt
# A search for a linear order that timed out is no missing fault: it depends on the speed of the machine.
if [ "${CI:-}" = true ] && grep -v '^not tested: linearizability' .cache/torture-skipped.txt; then
	echo "FAILED: with CI=true, no fault may be left out"
	failed=1
fi
exit $failed
