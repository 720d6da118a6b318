#!/bin/sh
# Compiles the Go tests of all tiers, and loads the browser tests. It links and runs none of them.
set -eu
cd "$(dirname "$0")/.."
compile() { go list -test -export "$@" >/dev/null; }

compile ./...
compile -tags failpoint $(scripts/test.sh failpoints)
compile -tags kubelet ./e2e/kubelet
compile -tags h2spec ./server/edge/rpc/transport
(cd e2e/sdk/go && compile ./...)

if ! listed=$(node_modules/.bin/playwright test -c e2e/console --list 2>&1); then
	echo "$listed"
	exit 1
fi
