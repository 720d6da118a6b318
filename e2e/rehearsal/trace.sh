#!/bin/bash
# Prints the trace of some configurations and their clients, from the logs of nodes that ran with NACRE_TEST_TRACE=1.
# Usage: trace.sh DATA_ID[,DATA_ID...] LOG...    server/ops/incidents/testdata/README.md describes the result.
set -eu
files=$1
shift
# All nodes log the changes of configurations, so those of the first log are enough.
lines=$(awk 'FNR == 1 { n++ } $1 == "trace" && (n == 1 || $3 ~ /^[0-9.]+[:\/]/)' "$@" | sort -s -n -k 2,2)
awk -v files="$files" '
	BEGIN { for (n = split(files, list, ","); n > 0; n--) wanted[list[n]] }
	{ subject = $3; verb = $4; ip = subject; sub(/[:\/].*/, "", ip) }
	NR == FNR { if ($5 in wanted) { uses[subject]; uses[ip] }; next }
	subject ~ /\// && !(subject in uses) || !(ip in uses || subject in wanted) { next }
	verb ~ /^(reads|has|unsubscribes)$/ && !($5 in wanted) { next }
	verb ~ /^(answers|has)$/ {
		topic = subject (verb == "has" ? $5 : "")
		if (last[topic] == $NF) next
		last[topic] = $NF
	}
	verb == "registers" { delete last[subject] }
	verb == "connects" { names[subject] = ip "/" ++connections[ip] }
	verb ~ /^(deregisters|vanishes)$/ { NF = 5 }
	{
		if (!start) start = $2
		rest = ""
		for (n = 4; n <= NF; n++) rest = rest " " $n
		isVerdict = verb ~ /^(running|paused|completed|rolledBack|stopped)$/
		printf "%s%.2f %s%s\n", isVerdict ? "# " : "", ($2 - start) / 1000, subject in names ? names[subject] : subject, rest
	}' <(echo "$lines") <(echo "$lines")
