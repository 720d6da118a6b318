#!/bin/sh
# Tests the HTTP/2 server for gRPC clients with h2spec, and fuzzes it.
# Usage: http2.sh [FUZZTIME]. FUZZTIME applies to each fuzz target: a count such as 20000x, or a duration such as 10m.
set -u
cd "$(dirname "$0")/.." || exit 1
cache=$PWD/.cache
tests=$cache/bin/transport.test
cd server/edge/rpc/transport || exit 1

# go test -fuzz would instrument all dependencies, which takes minutes to build and slows down each input.
go test -c -o "$tests" -tags h2spec -gcflags=-d=libfuzzer -gcflags=golang.org/x/net/http2/hpack=-d=libfuzzer || exit 1

failed=0
H2SPEC=$cache/bin/h2spec "$tests" -test.v -test.timeout 10m -test.run '^TestH2spec$' || failed=1
for target in $("$tests" -test.list '^Fuzz'); do
	echo "fuzzing $target"
	# By default, Go spends up to a minute on minimizing each input that reaches new code.
	GOGC=800 "$tests" -test.run '^$' -test.fuzz "^$target\$" -test.fuzztime "${1:-20000x}" -test.fuzzminimizetime 20x \
		-test.fuzzcachedir "$cache/fuzz" || failed=1
done
exit $failed
