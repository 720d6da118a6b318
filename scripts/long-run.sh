#!/bin/bash
# Builds the debs of the last release and of this commit, and runs the rehearsal's scene LongRun with them.
# Usage: long-run.sh DURATION, such as 2h
set -euo pipefail
cd "$(dirname "$0")/.."
duration=$1
arch=$(go env GOHOSTARCH)
release=$(sed -n 's/^const PreviousRelease = "\(.*\)"$/\1/p' e2e/process/release.go)
old=$PWD/.cache/long-run/$release
new=$PWD/.cache/long-run/new

if [ ! -e "$old/SHA256SUMS" ]; then
	clone=$(mktemp -d)
	trap 'rm -rf "$clone"' EXIT
	git clone -q --shared . "$clone"
	git -C "$clone" checkout -q "$release"
	OUT=$old "$clone/scripts/dist.sh" "$arch"
fi
OUT=$new scripts/dist.sh "$arch"
scripts/rehearsal.sh -run LongRun -timeout 0 -duration "$duration" -old-deb "$old"/*.deb -new-deb "$new"/*.deb
