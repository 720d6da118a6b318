#!/bin/bash
# Runs a tier of the Go tests. TESTING.md describes the tiers, and the //nacre:test directives that select them.
# Usage: test.sh plain|race|system|repeats|timing|soak [flags of go test]
# test.sh list prints the tier of each package, and test.sh failpoints the packages that have files with that build tag.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
tier=$1
shift
unset CACHED # each tier decides what gotest.sh may cache

# Only the system tier has this tag, because it makes Go compile most of the product a second time.
tagged=$(grep -rlx --include '*.go' '//go:build failpoint' ./{app,cli,server,web})
failpoints=$(sed 's,/[^/]*$,,' <<<"$tagged" | sort -u)
[ "$tier" != failpoints ] || exec echo $failpoints

# Tests with these names are system tests in any package.
databases='On(MySQL|Postgres)$'

all=$(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./... | sed "s|^$(go list -m)|.|") || exit 1

# Each directive becomes a line "WORD PACKAGE", or "WORD PACKAGE TEST" if it is above a test.
directives=$(awk -v of_package='system rehearsal norace race-extended first priority mysql postgres postgres-short mysqld' -v of_test='programs mysql nopostgres nomysqld' '
	function fail(at, text) { print at ": " text >"/dev/stderr"; failed = 1 }
	function misplaced() { fail(at, "a directive must be above the package clause or directly above a test"); words = "" }
	FNR == 1 { if (words) misplaced(); header = 1; dir = FILENAME; sub(/\/[^\/]*$/, "", dir) }
	/^package / { header = 0 }
	/^[ \t]*\/\/ ?nacre:/ {
		at = FILENAME ":" FNR
		known = header ? of_package : of_test
		if (!/^\/\/nacre:test [a-z-]+( \/\/ .*)?$/ || !index(" " known " ", " " $2 " "))
			fail(at, "unknown directive \"" $0 "\": for a " (header ? "package" : "test") ", write //nacre:test and one of: " known)
		else if (header) print $2, dir
		else words = words " " $2
	}
	words && /^func Test/ && !/^func TestMain\(/ {
		sub(/\(.*/, "", $2)
		for (i = split(words, word); i > 0; i--) print word[i], dir, $2
		words = ""
	}
	words && !/^\/\// { misplaced() }
	END { if (words) misplaced(); exit failed }' $(sed 's,$,/*_test.go,' <<<"$all")) || exit 1

# with WORD PACKAGE... prints the packages that have the directive, and without prints the rest. Both keep the order.
with() { printf '%s\n' "${@:2}" | grep -xFf <(sed -n "s/^$1 //p" <<<"$directives"); }
without() { printf '%s\n' "${@:2}" | grep -vxFf <(sed -n "s/^$1 //p" <<<"$directives"); }
# tests WORD prints "PACKAGE TEST" for each test that has the directive.
tests() { awk -v word="$1" '$1 == word && NF == 3 { print $2, $3 }' <<<"$directives"; }
# names WORD prints the names of these tests, separated by "|".
names() { tests "$1" | cut -d ' ' -f 2 | paste -sd '|' -; }
# having NAMES PACKAGE... prints the packages that have a test whose name matches the expression NAMES.
having() { for dir in "${@:2}"; do grep -Eqs "^func ($1)\(" "$dir"/*_test.go && echo "$dir"; done; }
# pattern WORD prints a pattern for -run or -skip that matches exactly the tests with the directive.
pattern() { echo "^($(names "$1"))\$"; }

rehearsals=$(with rehearsal $all)
all=$(without rehearsal $(with first $all) $(without first $all))
systems=$(with system $all)
others=$(without system $all)

failed=0
run() { scripts/gotest.sh "$@" || failed=1; }

# run_changed PACKAGES FLAGS... runs tests with Go's cache. Tests with the directive "programs" run separately, because
# they would keep their whole package out of the cache.
run_changed() {
	local packages=$1 with_programs
	shift
	if [ -z "$may_cache" ]; then
		run -skip "$databases" "$@" $packages
		return
	fi
	CACHED=1 run -skip "$databases|$(pattern programs)" "$@" $packages
	# -skip has also left out the tests of the same name in packages without the directive.
	with_programs=$(having "$(names programs)" $packages)
	[ -n "$with_programs" ] || return 0
	echo "never cached: the tests of these packages that use other programs"
	run -run "$(pattern programs)" "$@" $with_programs
}

plain() {
	run_changed "$others" -short "$@"
	echo "left to make test RACE=1: the race detector, and all inputs of the tests that have many"
}

race() {
	local reduced
	reduced=$(mktemp)
	echo "without the race detector: $(with norace $others | grep -c .) packages"
	GORACE=atexit_sleep_ms=0 REDUCED=$reduced run_changed "$(without norace $others)" -race "$@"
	run_changed "$(with norace $others)" "$@"
	if [ -s "$reduced" ]; then
		echo "again without the race detector: $(wc -l <"$reduced") tests that it had reduced"
		CACHED=$may_cache run -run "^($(cut -d ' ' -f 2 "$reduced" | sort -u | paste -sd '|'))\$" "$@" $(cut -d ' ' -f 1 "$reduced" | sort -u)
	fi
	rm "$reduced"
}

# give_way lowers the priority of the current subshell.
give_way() { renice -n 5 -p $BASHPID >/dev/null; }

build_binary() {
	export NACRE_TEST_BINARY=$PWD/.cache/bin/nacre-failpoint
	go build -ldflags=-w -tags failpoint -o "$NACRE_TEST_BINARY" . || exit 1
}

# with_processes is run for tests that start the binary. It must tune its garbage collector as in production.
with_processes() { GOGC='' run "$@"; }

system() {
	build_binary
	with_processes "$@" $(without priority $systems)

	# The remaining tests often wait, so they run in two lanes.
	(
		with_processes "$@" $(with priority $systems)
		on postgres -short "$@" -skip "$databases|$(pattern nopostgres)" $(with postgres-short $all)
		exit $failed
	) &
	local lane=$!
	(
		give_way
		run -tags failpoint -run "^($(sed -n 's/^func \(Test[^(]*\)(.*/\1/p' $tagged | paste -sd '|'))\$" "$@" $failpoints
		run -run "$databases" "$@" $(having 'Test.*On(MySQL|Postgres)' $others)
		on_mysqld "$@"
		exit $failed
	) || failed=1
	wait $lane || failed=1
	tests nopostgres | sed 's/^/left out on postgres: /'
}

# on STORAGE FLAGS... runs tests with an external database.
on() { NACRE_TEST_STORAGE=$1 scripts/gotest.sh "${@:2}" | sed -uE "/^(ok|FAIL) /s/\$/ on $1/" || failed=1; }

# on_mysqld runs tests on MySQL itself. All other tests use MariaDB.
on_mysqld() {
	local mysqld
	if mysqld=$(scripts/mysqld.sh); then
		tests nomysqld | sed 's/^/left out on mysqld: /'
		NACRE_TEST_MYSQLD=$mysqld on mysql -short "$@" -skip "OnPostgres\$|$(pattern nomysqld)" $(with mysqld $all)
	else
		echo "SKIPPED the storage was not tested on MySQL: scripts/setup.sh found no mysqld and no micromamba" | tee -a "$SKIPPED"
	fi
}

# repeats runs tests on a database that the other tiers run on a data folder, and slow packages with the race detector.
repeats() {
	build_binary
	GORACE=atexit_sleep_ms=0 run -race -skip "$databases" "$@" $(with race-extended $others)
	tests nopostgres | sed 's/^/left out on postgres: /'
	on postgres -skip "$databases|$(pattern nopostgres)" "$@" $(with postgres $all)
	on mysql -skip "$databases" "$@" $(with mysql $all)
	on mysql -run "$(pattern mysql)" -skip "$databases" "$@" $(tests mysql | cut -d ' ' -f 1 | uniq)
}

# timing runs the packages that check elapsed time, one after another.
timing() {
	build_binary
	export NACRE_TEST_TIMING=1
	with_processes -p 1 "$@" $(for dir in $all; do grep -qs '/internal/testutil/timing"' "$dir"/*_test.go && echo "$dir"; done)
}

soak() {
	local busy=()
	for _ in $(seq "$(getconf _NPROCESSORS_ONLN)"); do
		while kill -0 $$ 2>/dev/null; do :; done &
		busy+=($!)
	done
	run -short -skip "$databases" -count=20 -shuffle=on -timeout 0 "$@" $others
	kill "${busy[@]}"
}

# use_memory_for_files lets the tests create their temporary folders in memory, if the machine has room there.
# Most of the time that a test server needs to start is otherwise spent in fsync.
use_memory_for_files() {
	local free_kb
	free_kb=$(findmnt -nb -o AVAIL -t tmpfs -O nonoexec /dev/shm 2>/dev/null | awk 'END { printf "%d", $1 / 1024 }')
	[ -z "${TMPDIR:-}" ] && [ "$free_kb" -ge $((2 << 20)) ] && [ -w /dev/shm ] || return 0

	# Cached results are valid for one TMPDIR, so a user's runs share the folder. The last one to end empties it.
	memory=/dev/shm/nacre.$UID
	mkdir -p -m 755 $memory # database servers may run as another user
	[ -O $memory ] && [ ! -L $memory ] || return 0
	exec 9<$memory
	flock --shared 9
	trap 'flock --nonblock --exclusive 9 && find $memory -mindepth 1 -delete' EXIT

	# The compiler's files stay on the disk. GOTMPDIR is set in a file, because as a variable it applies to tests, too.
	local settings=$memory/goenv.$$
	{
		echo GOTMPDIR=/tmp
		cat "$(go env GOENV)" 2>/dev/null
	} >$settings
	export TMPDIR=$memory GOENV=$settings
}

if [ "$tier" = list ]; then
	sed 's/^/rehearsal /' <<<"$rehearsals"
	sed 's/^/system /' <<<"$systems"
	with norace $others | sed 's/^/plain /'
	without norace $others | sed 's/^/race /'
	exit
fi

# Nothing is cached in a run with extra flags, or with variables of rapid, which Go's cache doesn't see.
may_cache=1
if [ $# != 0 ] || compgen -e RAPID_ >/dev/null; then
	may_cache=
fi

# Property tests use the same inputs in every run. For 0, rapid draws seeds, and prints that of a failure.
[ "$tier" = soak ] && seed=0 || seed=1
export RAPID_SEED=${RAPID_SEED:-$seed} SKIPPED=.cache/$tier-skipped.txt PASSED=.cache/$tier-passed.txt
echo "RAPID_SEED=$RAPID_SEED"
# Without GOGC, each server in a test tunes the garbage collector for a small heap, and it takes up to 44% of the CPU time.
# A higher value costs gigabytes, because the pools of a stopped server keep it in memory for two more collections.
export GOGC=${GOGC:-200}
mkdir -p .cache
: >"$SKIPPED"
: >"$PASSED"
case $tier in
plain | race)
	use_memory_for_files
	$tier "$@"
	echo "left to make test-system: $(grep -c . <<<"$systems") packages, failpoint tests, and tests named ...OnMySQL or ...OnPostgres"
	echo "left to make rehearsal:" $rehearsals
	;;
system)
	system "$@"
	echo "left to make test: the other tests of $(grep -c . <<<"$others") packages"
	echo "left to make test-extended: limits on elapsed time, and repeats on further databases"
	;;
repeats | timing | soak) $tier "$@" ;;
*) echo "there is no tier $tier, only plain, race, system, repeats, timing and soak" >&2 && exit 2 ;;
esac

took="$((SECONDS / 60)) min $((SECONDS % 60)) s"
if [ $failed != 0 ]; then
	echo "FAILED after $took: see the lines with FAIL above"
	exit 1
fi
passed=$(awk '{ tests += $2; packages += !seen[$1]++ } END { print tests + 0, "tests of", packages + 0, "packages" }' "$PASSED")
cached=$(awk '$3 == "cached" { tests += $2 } END { print tests + 0 }' "$PASSED")
echo "passed in $took: $passed; cached: $cached; skipped: $(grep -c . "$SKIPPED")"
