#!/bin/bash
# Builds the binary of a release for one system. SQLite needs a C compiler for it, which scripts/setup.sh installs.
# Usage: build.sh OS/ARCH [flags of go build] PACKAGE, for example: build.sh windows/amd64 -o bin/nacre.exe .
# CACHE is the folder .cache in which setup.sh has installed zig.
set -euo pipefail
cd "$(dirname "$0")/.."
target=$1
shift
cache=$(realpath -m "${CACHE:-.cache}")

# macos writes the compiler command for a processor type of zig. Go links to three libraries of macOS that zig doesn't
# know. Instead of Apple's SDK, the linker gets lists of the functions that Go imports from them.
macos() {
	local sdk=$cache/macos library stub imports
	imports=$(cd "$(go env GOROOT)/src" && grep -h '^//go:cgo_import_dynamic' crypto/x509/internal/macos/*.go internal/syscall/unix/*darwin*.go)
	for library in /usr/lib/libresolv.9.dylib /System/Library/Frameworks/{CoreFoundation.framework/Versions/A/CoreFoundation,Security.framework/Versions/A/Security}; do
		stub=$sdk/${library##*/}.framework/${library##*/}.tbd
		[[ $library != *.dylib ]] || stub=$sdk/libresolv.tbd
		mkdir -p "$(dirname "$stub")"
		cat >"$stub" <<-END
			--- !tapi-tbd
			tbd-version: 4
			targets: [ x86_64-macos, arm64-macos ]
			install-name: '$library'
			exports:
			  - targets: [ x86_64-macos, arm64-macos ]
			    symbols: [ $(awk -v from="\"$library\"" '$4 == from { print "_" $3 }' <<<"$imports" | sort -u | paste -sd ,) ]
			...
		END
	done
	# zig also lacks this header, of which the Prometheus client needs one function.
	mkdir -p "$sdk/mach"
	cat >"$sdk/mach/mach_vm.h" <<-END
		#include <mach/mach_types.h>
		kern_return_t mach_vm_region(vm_map_t, mach_vm_address_t *, mach_vm_size_t *, vm_region_flavor_t, vm_region_info_t, mach_msg_type_number_t *, mach_port_t *);
	END
	cc=$1-macos-cc
	printf '#!/bin/bash\nexec %q cc -target %s-macos.12.0 -I %q -F %q -L %q "$@"\n' "$cache/zig/ziglang/zig" "$1" "$sdk" "$sdk" "$sdk" >"$sdk/$cc"
	chmod +x "$sdk/$cc"
	export PATH=$sdk:$PATH ZIG_GLOBAL_CACHE_DIR=$cache/zig/cache ZIG_LOCAL_CACHE_DIR=$cache/zig/cache
}

tags=timetzdata,sqlite_omit_load_extension
case $target in
"linux/$(go env GOHOSTARCH)") cc=gcc ;;
linux/amd64) cc=x86_64-linux-gnu-gcc ;;
linux/arm64) cc=aarch64-linux-gnu-gcc ;;
darwin/amd64) macos x86_64 ;;
darwin/arm64) macos aarch64 ;;
windows/amd64) cc=x86_64-w64-mingw32-gcc ;;
*) echo "build: unknown target $target, must be linux/amd64, linux/arm64, darwin/amd64, darwin/arm64 or windows/amd64" >&2 && exit 2 ;;
esac
case $target in
# What the C library can't do in a static binary is left to Go: DNS and user lookups.
linux/*) tags=netgo,osusergo,$tags link='-static -Wl,--build-id=none' ;;
darwin/*) link= ;;
windows/*) link=-static ;;
esac
# CGO_CFLAGS and -gcflags replace the Makefile's flags, which optimize less.
GOOS=${target%/*} GOARCH=${target#*/} CGO_ENABLED=1 CC=$cc CGO_CFLAGS=-O2 go build -trimpath -tags "$tags" -gcflags all=-dwarf=false \
	-ldflags "-s -w -linkmode external -extldflags '$link'" "$@"
