#!/bin/bash
# Builds the release files of the current commit in dist/: static binaries in tarballs, deb, rpm, SBOMs and checksums.
# The same commit, Go version and C compiler give the same bytes. Uncommitted changes are left out.
# Usage: dist.sh [ARCH ...], without arguments amd64 and arm64.
# OUT is the folder for the files. PACKAGE_VERSION replaces the version of the packages, not that of the binary.
set -euo pipefail
cd "$(dirname "$0")/.."
arches=("$@")
[ $# -gt 0 ] || arches=(amd64 arm64)
out=$(realpath -m "${OUT:-dist}")
cache=$(realpath -m .cache)
host=$(go env GOHOSTARCH)

commit=$(git rev-parse HEAD)
[ -z "$(git status --porcelain)" ] || echo "dist: uncommitted changes are left out" >&2
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH
export LC_ALL=C TZ=UTC GOFLAGS=-trimpath
umask 022

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# A clean clone, since the Go command records the state of the working tree in the binary.
git clone -q --shared . "$work/src"
git -C "$work/src" checkout -q "$commit"
cd "$work/src"

go build -C packaging/tools -o "$cache/bin/" tool

# SQLite needs C. What the C library can't do in a static binary is left to Go: DNS and user lookups, time zones.
build() {
	local cc=gcc
	case $1 in
	"$host") ;;
	amd64) cc=x86_64-linux-gnu-gcc ;;
	arm64) cc=aarch64-linux-gnu-gcc ;;
	*) echo "dist: unknown architecture $1, must be amd64 or arm64" >&2 && return 2 ;;
	esac
	GOOS=linux GOARCH=$1 CGO_ENABLED=1 CC=$cc go build -tags "$tags" -ldflags '-s -w -linkmode external -extldflags "-static -Wl,--build-id=none"' -o "$2" .
}
tags=netgo,osusergo,timetzdata,sqlite_omit_load_extension

# Man pages and completions are made by a binary that runs here.
build "$host" "$work/nacre"
version=$("$work/nacre" version | sed -n 's/^nacre //p')
case $version in *-dev) version+=.$(date -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S) ;; esac # later builds are newer packages
export PACKAGE_VERSION=${PACKAGE_VERSION:-$version}
"$work/nacre" man "$work/man"
mkdir "$work/completion"
"$work/nacre" completion bash >"$work/completion/nacre.bash" || true
"$work/nacre" completion zsh >"$work/completion/_nacre" || true
"$work/nacre" completion fish >"$work/completion/nacre.fish" || true

rm -rf "$out"
mkdir -p "$out"
for arch in "${arches[@]}"; do
	name=nacre_${PACKAGE_VERSION}_linux_$arch
	dir=$work/$name
	mkdir "$dir"
	if [ "$arch" = "$host" ]; then cp "$work/nacre" "$dir/nacre"; else build "$arch" "$dir/nacre"; fi
	cp -r "$work/man" "$work/completion" LICENSE packaging/nacre.yml packaging/systemd/nacre.service "$dir"
	tar --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner -C "$work" -cf "$out/$name.tar" "$name"
	# Each of the four files takes ten seconds on one core, so they are made at the same time.
	gzip -n9 "$out/$name.tar" &
	jobs=($!)
	gzip -n9 "$dir"/man/*
	cp -r packaging/scripts "$dir"
	for packager in deb rpm; do
		(cd "$dir" && GOARCH=$arch "$cache/bin/nfpm" package -f "$work/src/packaging/nfpm.yml" -p $packager -t "$out/$name.$packager" >/dev/null) &
		jobs+=($!)
	done
	# From the binary, which names its modules. They are in the module cache, so nothing is downloaded.
	GOPROXY=off "$cache/bin/cyclonedx-gomod" bin -json -std -licenses -noserial -notimestamp -output "$out/$name.cdx.json" "$dir/nacre" 2>/dev/null
	for job in "${jobs[@]}"; do wait "$job"; done
done
cd "$out"
sha256sum -- * >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" .
ls -l
