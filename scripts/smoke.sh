#!/bin/sh
# Starts bin/nacre, publishes a configuration and reads it back. It also runs on macOS, and on Windows in Git's shell.
set -eu
cd "$(dirname "$0")/.."
folder=$(mktemp -d)
address=127.0.0.1:${PORT:-18848}
bin/nacre serve --auth off --data-dir "$folder/data" --http-addr "$address" &
server=$!
trap 'kill $server; wait $server || true; rm -rf "$folder"' EXIT
curl -fsS --retry 60 --retry-delay 1 --retry-connrefused "http://$address/readyz"
kill -0 $server # otherwise another server has the port
bin/nacre put smoke.txt --content published --server "http://$address"
[ "$(curl -fsS "http://$address/nacos/v1/cs/configs?dataId=smoke.txt&group=DEFAULT_GROUP")" = published ]
echo "smoke: passed"
