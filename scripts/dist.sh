#!/bin/bash
# Builds the release files of the current commit in dist/: binaries in archives, deb, rpm, SBOMs, the container image,
# the Helm chart and checksums. scripts/release.sh also tests them.
# The same commit, Go version and C compiler give the same bytes. Uncommitted changes are left out.
# Usage: dist.sh [[OS/]ARCH ...], such as amd64 for Linux or darwin/arm64. Without arguments, it builds all.
# OUT is the folder for the files. PACKAGE_VERSION replaces the version of the packages, not that of the binary.
set -euo pipefail
cd "$(dirname "$0")/.."
targets=("$@")
[ $# -gt 0 ] || targets=(amd64 arm64 darwin/amd64 darwin/arm64 windows/amd64)
out=$(realpath -m "${OUT:-dist}")
cache=$(realpath -m .cache)
host=$(go env GOHOSTARCH)

commit=$(git rev-parse HEAD)
[ -z "$(git status --porcelain)" ] || echo "dist: uncommitted changes are left out" >&2
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH
export LC_ALL=C TZ=UTC GOFLAGS='-trimpath -gcflags=all=-dwarf=false'
umask 022

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# A clean clone, since the Go command records the state of the working tree in the binary.
git clone -q --shared . "$work/src"
git -C "$work/src" checkout -q "$commit"
cd "$work/src"

. packaging/release.env
[[ $REPOSITORY =~ ^([A-Za-z0-9-]+/[A-Za-z0-9._-]+)?$ ]] || { echo "dist: REPOSITORY in packaging/release.env must be OWNER/NAME, not $REPOSITORY" >&2 && exit 2; }
export HOMEPAGE

go build -C packaging/tools -buildvcs=false -ldflags=-w -o "$cache/bin/" tool

build() { CACHE=$cache scripts/build.sh "$1" -o "$2" .; }
# pack FOLDER NAMES... writes a tar file that doesn't depend on who makes it, or when.
pack() { tar --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner -cf - -C "$@"; }

# Man pages and completions are made by a binary that runs here.
build "linux/$host" "$work/nacre"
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
linux_binaries=()
for target in "${targets[@]}"; do
	[[ $target = */* ]] || target=linux/$target
	os=${target%/*} arch=${target#*/}
	name=nacre_${PACKAGE_VERSION}_${os}_$arch
	dir=$work/$name
	binary=$dir/nacre
	[ "$os" != windows ] || binary+=.exe
	mkdir "$dir"
	if [ "$target" = "linux/$host" ]; then cp "$work/nacre" "$binary"; else build "$target" "$binary"; fi
	cp LICENSE "$dir"
	[ "$os" = windows ] || cp -r "$work/man" "$work/completion" "$dir"
	if [ "$os" = linux ]; then
		cp -r packaging/nacre.yml packaging/systemd/nacre.service packaging/production "$dir"
		cp packaging/prometheus/alerts.yml packaging/grafana/dashboard.json "$dir/production"
	fi
	# Each of the four files takes seconds, so they are made at the same time.
	if [ "$os" = windows ]; then
		touch -d "@$SOURCE_DATE_EPOCH" "$dir"/*
		(cd "$work" && zip -qX9 "$out/$name.zip" "$name"/*) &
	else
		pack "$work" "$name" >"$out/$name.tar"
		gzip -n "$out/$name.tar" &
	fi
	jobs=($!)
	if [ "$os" = linux ]; then
		linux_binaries+=("$arch=$binary")
		gzip -n9 "$dir"/man/*
		cp -r packaging/scripts "$dir"
		for packager in deb rpm; do
			(cd "$dir" && GOARCH=$arch "$cache/bin/nfpm" package -f "$work/src/packaging/nfpm.yml" -p $packager -t "$out/$name.$packager" >/dev/null) &
			jobs+=($!)
		done
	fi
	# From the binary, which names its modules. They are in the module cache, so nothing is downloaded.
	GOPROXY=off "$cache/bin/cyclonedx-gomod" bin -json -std -licenses -noserial -notimestamp -output "$out/$name.cdx.json" "$binary" 2>/dev/null
	for job in "${jobs[@]}"; do wait "$job"; done
done

if [ ${#linux_binaries[@]} != 0 ]; then
	"$cache/bin/mkimage" -config packaging/image.json -license LICENSE -version "$PACKAGE_VERSION" -revision "$commit" \
		-source "$HOMEPAGE" -created "$SOURCE_DATE_EPOCH" -o "$work/image" "${linux_binaries[@]}"
	chmod -R u=rwX,go=rX "$work/image"
	pack "$work/image/oci" oci-layout index.json blobs >"$out/nacre_${PACKAGE_VERSION}_oci.tar"
	for arch in "${linux_binaries[@]%%=*}"; do
		pack "$work/image/$arch" manifest.json blobs >"$out/nacre_${PACKAGE_VERSION}_linux_${arch}_docker.tar"
	done

	# Without an address of the image, the chart requires image.repository.
	chart=packaging/helm/nacre
	sed -i "s|^  repository: [^ ]*|  repository: \"$IMAGE\"|" $chart/values.yaml
	sed -i -E "s/^(version|appVersion):.*/\1: \"$PACKAGE_VERSION\"/" $chart/Chart.yaml
	[ -z "$HOMEPAGE" ] || echo "home: $HOMEPAGE" >>$chart/Chart.yaml
	pack packaging/helm nacre | gzip -n >"$out/nacre-$PACKAGE_VERSION.tgz"
fi

cd "$out"
sha256sum -- * >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" .
ls -l
