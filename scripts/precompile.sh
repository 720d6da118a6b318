#!/bin/bash
# Fills the build cache for make test-system and make test RACE=1. It can be interrupted at any time.
set -e
cd "$(dirname "$0")/.."
# go list -export compiles the tests, but doesn't link them.
go list -export -test ./... >/dev/null
go list -export -test -race $(scripts/test.sh list | sed -n 's/^race //p') >/dev/null
