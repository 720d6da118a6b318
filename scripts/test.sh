#!/bin/bash
# Runs a tier of the Go tests. CONTRIBUTING.md describes the tiers.
# Usage: test.sh plain|race|system|soak [flags of go test]
# test.sh list prints the tier of each package, and test.sh failpoints the packages that have files with that build tag.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
tier=$1
shift

# Only the system tier has this tag, because it makes Go compile most of the product a second time.
tagged=$(grep -rlx --include '*.go' '//go:build failpoint' ./{app,cli,server,web})
failpoints=$(sed 's,/[^/]*$,,' <<<"$tagged" | sort -u)
[ "$tier" != failpoints ] || exec echo $failpoints

# These packages start processes or database servers. In all others, only tests named ...OnMySQL or ...OnPostgres are system tests.
databases='On(MySQL|Postgres)$'
system='^./(e2e/(abuse|bench|crash|demo|fleet|input|kubernetes|manual|model|packaging|platforms|released|torture|upgrade)|server/storage/storetest)(/|$)'
# These packages run without the race detector. It makes them slow, and they have little concurrency of their own.
exempt='^./(app/servertest|cli|e2e|internal/repotest|static|views|web/api/(nacre|v2|v3)|web/authz'
exempt+='|server/(base/bounded|content/(diff|format|promotion)|domain/(config/importexport|rollout)))(/|$)'
# These packages start first, so that none of them runs alone at the end.
slow='^./(app/servertest|cli/configs|e2e/(crash|upgrade)|server/edge/rpc|server/storage/(consensus|storetest)|web/console)$'

all=$(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./... | sed "s|^$(go list -m)|.|") || exit 1
all=$(grep -E "$slow" <<<"$all" && grep -vE "$slow" <<<"$all")
all=$(grep -vx ./e2e/rehearsal <<<"$all") # make rehearsal runs it
systems=$(grep -E "$system" <<<"$all")
others=$(grep -vE "$system" <<<"$all")

failed=0
run() { scripts/gotest.sh "$@" || failed=1; }

race() {
	local reduced
	reduced=$(mktemp)
	GORACE=atexit_sleep_ms=0 REDUCED=$reduced run -race -skip "$databases" "$@" $(grep -vE "$exempt" <<<"$others")
	run -skip "$databases" "$@" $(grep -E "$exempt" <<<"$others")
	if [ -s "$reduced" ]; then
		echo "again without the race detector: $(wc -l <"$reduced") tests that it had reduced"
		run -run "^($(cut -d ' ' -f 2 "$reduced" | sort -u | paste -sd '|'))\$" "$@" $(cut -d ' ' -f 1 "$reduced" | sort -u)
	fi
	rm "$reduced"
}

# give_way lowers the priority of the current subshell.
give_way() { renice -n 5 -p $BASHPID >/dev/null; }

system() {
	export NACRE_TEST_BINARY=$PWD/.cache/bin/nacre-failpoint
	go build -tags failpoint -o "$NACRE_TEST_BINARY" . || exit 1
	# The processes that these tests start must tune their garbage collector as in production.
	GOGC='' run "$@" $(grep -vx ./e2e/demo <<<"$systems")

	# The remaining tests often wait, so they run in two lanes. The demo has priority: its nodes have the timeouts of production.
	(
		GOGC='' run "$@" ./e2e/demo
		give_way
		again_on_postgres "$@"
		exit $failed
	) &
	local lane=$!
	(
		give_way
		run -tags failpoint -run "^($(sed -n 's/^func \(Test[^(]*\)(.*/\1/p' $tagged | paste -sd '|'))\$" "$@" $failpoints
		run -run "$databases" "$@" $(for dir in $others; do grep -Eqs '^func Test.*On(MySQL|Postgres)\(' "$dir"/*_test.go && echo "$dir"; done)
		again_on_mysql "$@"
		exit $failed
	) || failed=1
	wait $lane || failed=1
}

# on STORAGE FLAGS... runs tests with an external database.
on() { NACRE_TEST_STORAGE=$1 scripts/gotest.sh "${@:2}" | sed -uE "/^(ok|FAIL)\s/s/\$/ on $1/" || failed=1; }

# The protocols run on one of the two databases each.
again_on_postgres() {
	on postgres -skip "$databases" "$@" ./web/api/{nacre,v2} ./e2e/goldengrpc
	on postgres -short "$@" -skip "$databases|SQLiteMatches|^TestMemoryMatches|Deterministic" ./server/storage/{storetest,sqldb/follow}
}

again_on_mysql() {
	on mysql -skip "$databases" "$@" ./server/edge/rpc ./web/api/{nacos,v1,v3} ./e2e/golden
	on mysql -run 'Everything|Import|LocksSurvive' -skip "$databases" "$@" ./app/servertest

	# All other tests use MariaDB. This leaves out slow ones that hardly depend on the database.
	local mysqld
	if mysqld=$(scripts/mysqld.sh); then
		NACRE_TEST_MYSQLD=$mysqld on mysql -short "$@" \
			-skip 'OnPostgres$|Killed|Paused|Large|Packet|ReadOnly|StatementCount|FewBytes|LockedByIndex|EveryVersion|SQLiteMatches|MemoryMatches' \
			./server/storage/storetest
	else
		echo "SKIPPED the storage was not tested on MySQL: scripts/setup.sh found no mysqld and no micromamba" | tee -a "$SKIPPED"
	fi
}

soak() {
	for _ in $(seq "$(getconf _NPROCESSORS_ONLN)"); do
		while :; do :; done &
	done
	trap 'kill $(jobs -p)' EXIT
	run -skip "$databases" -count=20 -shuffle=on -timeout 0 "$@" $others
}

if [ "$tier" = list ]; then
	echo "rehearsal ./e2e/rehearsal"
	sed 's/^/system /' <<<"$systems"
	grep -E "$exempt" <<<"$others" | sed 's/^/plain /'
	grep -vE "$exempt" <<<"$others" | sed 's/^/race /'
	exit
fi

# Property tests use the same inputs in every run. For 0, rapid draws seeds, and prints that of a failure.
[ "$tier" = soak ] && seed=0 || seed=1
export RAPID_SEED=${RAPID_SEED:-$seed} SKIPPED=.cache/$tier-skipped.txt
echo "RAPID_SEED=$RAPID_SEED"
# Without GOGC, each server in a test tunes the garbage collector for a small heap, and it takes up to 44% of the CPU time.
export GOGC=${GOGC:-400}
mkdir -p .cache
: >"$SKIPPED"
case $tier in
plain) run -skip "$databases" "$@" $others ;;
race | system | soak) $tier "$@" ;;
*) echo "there is no tier $tier, only plain, race, system and soak" >&2 && exit 2 ;;
esac
[ $failed = 0 ] && echo "passed in $SECONDS s" || echo "FAILED after $SECONDS s"
exit $failed
