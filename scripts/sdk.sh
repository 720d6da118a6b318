#!/bin/bash
# Checks bin/nacre with the SDKs that applications use, each in a process of its own with servers of its own.
# Usage: sdk.sh [go|python|python-http|node|java|spring|spring-cloud|dubbo|legacy|ai|rollout|outages ...]; without names all except outages. SDK_AT_ONCE (4) run at a time, as they mostly wait.
# OUTAGE_SCENES, OUTAGE_WAYS and OUTAGE_PARTITION select parts of outages; see e2e/sdk/README.md.
set -u
cd "$(dirname "$0")/.." || exit 1
root=$PWD
cache=$root/.cache/sdk
mkdir -p "$cache"
export NACRE=${NACRE:-$root/bin/nacre}
# With these the servers make their administrator, whom SDKs log in as, and take each other's word. The password has what somebody may forget to escape.
export NACRE_ADMIN_PASSWORD='mother+of pearl & 100 %41 = ü' NACRE_CLUSTER_KEY='the key of the nodes of all clusters'
# Python compiles only the few modules that are imported, once, and keeps them out of the repository.
export PYTHONPYCACHEPREFIX=$cache/pycache
unset PYTHONDONTWRITEBYTECODE
# The SDKs register addresses that they made up: no probe may leave the machine.
export NACRE_PROBE_NETWORKS=127.0.0.0/8,::1
# These JVMs, Maven and javac too, are short-lived: optimizing and parallel garbage collection cost more than they save.
export JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto -XX:-UsePerfData ${JAVA_TOOL_OPTIONS:-}"
names=("$@")
[ ${#names[@]} -gt 0 ] || names=(dubbo java spring-cloud python-http python go legacy node ai spring rollout) # longest first
: >"$root/.cache/sdk-skipped.txt"
failed=0
for name in "${names[@]}"; do
	case $name in
	go | python | python-http | node | java | spring | spring-cloud | dubbo | legacy | ai | rollout | outages) ;;
	*)
		echo "there is no SDK test $name" >&2
		exit 2
		;;
	esac
done
[ -x "$NACRE" ] || make -s build || exit 1

skip() {
	echo "SKIPPED SDK test $1: $2" | tee -a "$root/.cache/sdk-skipped.txt"
}

# venv NAME REQUIREMENTS makes a virtual environment in the cache.
venv() {
	local dir=$cache/$1
	[ -f "$dir/done" ] && cmp -s "$dir/done" "$2" && return 0
	rm -rf "$dir"
	python3 -m venv "$dir" && "$dir/bin/pip" -q install --disable-pip-version-check --no-compile -r "$2" && cp "$2" "$dir/done"
}

# prepare NAME gets what a test needs, and compiles it; what it says on failure stands in the log. It returns 2 when a test of ours
# does not compile, which is a failure, and something else when what it needs can't be had.
prepare() {
	case $1 in
	go) (cd e2e/sdk/go && { go mod download || exit 1; } && { go build -o "$cache/go-check" . || exit 2; }) ;;
	python) venv python e2e/sdk/python/grpc.txt ;;
	python-http) venv python-http e2e/sdk/python/http.txt ;;
	ai) venv ai e2e/sdk/ai/requirements.txt && flock "$cache/maven.lock" e2e/sdk/ai/prepare.sh ;;
	node) (cd e2e/sdk/node && { [ node_modules/.package-lock.json -nt package-lock.json ] || npm ci --ignore-scripts --no-audit --no-fund --loglevel=error; }) ;;
	java | spring | spring-cloud | dubbo | legacy) (cd "e2e/sdk/$1" && flock "$cache/maven.lock" ./prepare.sh) ;; # they share Maven's repository
	rollout)
		local sdk
		for sdk in go python python-http java; do
			[[ " ${names[*]} " == *" $sdk "* ]] || prepare "$sdk" || return
		done
		;;
	outages)
		local sdk
		for sdk in go python python-http java node; do
			prepare "$sdk" || return
		done
		scripts/setup.sh nginx || return 1
		go build -ldflags=-w -o "$cache/torture" ./e2e/torture || return 2
		;;
	esac
}

run() {
	case $1 in
	go) "$cache/go-check" ;;
	rollout) "$cache/go-check" rollout ;;
	outages)
		local way ways=() code=0
		unset NACRE_ADMIN_PASSWORD NACRE_CLUSTER_KEY # torture configures its own nodes
		for way in ${OUTAGE_WAYS:-direct nginx forwarder firewall}; do
			"$cache/torture" --sdks --binary "$NACRE" --way "$way" --scenes "${OUTAGE_SCENES:-}" --partition "${OUTAGE_PARTITION:-4m}" &
			ways+=($!)
		done
		for way in "${ways[@]}"; do
			wait "$way" || code=1
		done
		return $code
		;;
	python) "$cache/python/bin/python" e2e/sdk/python/grpc_sdk.py ;;
	python-http) "$cache/python-http/bin/python" e2e/sdk/python/http_sdk.py ;;
	ai) PYTHONPATH=e2e/sdk/python "$cache/ai/bin/python" e2e/sdk/ai/check.py ;;
	node) node e2e/sdk/node/check.mjs ;;
	java | spring | spring-cloud | dubbo | legacy) "e2e/sdk/$1/run.sh" ;;
	esac
}

one() {
	local log=$cache/$1.log from=$SECONDS limit=32m
	[ "$1" != outages ] || limit=60m
	# The limit only detects a hang.
	timeout -k 10 $limit bash -c "$(declare -f run); cache=$cache; run $1" >"$log" 2>&1
	local code=$?
	grep -hE '^(ok|FAILED) ' "$log" | sed "s/^/$1: /"
	if [ $code -ne 0 ]; then
		echo "$1: FAILED with $code; the end of its log:"
		tail -n 25 "$log" | cut -c1-300
	fi
	echo "$1: $(grep -c '^ok ' "$log") checks passed, $(grep -c '^FAILED ' "$log") failed, $((SECONDS - from)) s" >>"$cache/summary"
	return $code
}

# job NAME prepares and runs a test. It also fails if the test can't be prepared.
job() {
	prepare "$1" >"$cache/$1.prepare.log" 2>&1
	case $? in
	0) one "$1" || { echo "FAILED SDK test $1"; return 1; } ;;
	2)
		tail -n 20 "$cache/$1.prepare.log"
		echo "FAILED SDK test $1: it does not compile"
		echo "$1: does not compile" >>"$cache/summary"
		return 1
		;;
	*)
		tail -n 5 "$cache/$1.prepare.log"
		skip "$1" "its SDK or toolchain could not be installed, see above"
		echo "FAILED SDK test $1: it did not run"
		return 1
		;;
	esac
}

# finish NAME... waits for those of the jobs that were started.
finish() {
	for name; do
		[ -z "${pids[$name]:-}" ] || wait "${pids[$name]}" || failed=1
		unset "pids[$name]"
	done
}

: >"$cache/summary"
declare -A pids
for name in "${names[@]}"; do
	[[ $name != rollout && $name != outages ]] || continue
	while [ "$(jobs -rp | wc -l)" -ge "${SDK_AT_ONCE:-4}" ]; do sleep 0.5; done
	job "$name" &
	pids[$name]=$!
done
# It runs after the four tests whose files it uses.
finish go python python-http java
[[ " ${names[*]} " != *" rollout "* ]] || job rollout || failed=1
finish "${!pids[@]}"
# It runs alone, because its SDKs keep their default timeouts.
[[ " ${names[*]} " != *" outages "* ]] || job outages || failed=1
echo
cat "$cache/summary" "$root/.cache/sdk-skipped.txt"
exit $failed
