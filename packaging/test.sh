#!/bin/bash
# Tests the Linux files that scripts/dist.sh wrote. The archive, the image, the deb and the rpm of each architecture
# must start, push a configuration to Nacos' Go SDK, and keep it after a kill. Other architectures run under qemu.
# The image also runs in Docker, Compose and Podman where they are installed, unless ENGINES is off.
# For this machine's architecture, it also follows docs/single-server.md.
# Usage: test.sh FOLDER. Needs root on Debian. It runs in namespaces of its own, so it doesn't change this machine.
set -euo pipefail
shopt -s nullglob
[ $# = 1 ] || { echo "usage: packaging/test.sh FOLDER" >&2 && exit 2; }
files=$(realpath "$1")
cd "$(dirname "$0")/.."
PATH=$PWD/.cache/kubernetes/bin:$PATH:/usr/sbin
listener=$PWD/.cache/bin/listen
skipped=$PWD/.cache/packages-skipped.txt
work=/run/nacre-test
url=http://127.0.0.1:8848

fail() {
	echo "FAILED $*" >&2
	[ ! -s $work/log ] || tail -n 20 $work/log >&2
	exit 1
}
ok() { echo "ok $*"; }
skip() { echo "SKIPPED $*" | tee -a "$skipped"; }

# Only in the new PID namespace is this script the first process and has the variable.
if [ $$ != 1 ] || [ -z "${NACRE_TEST_ISOLATED:-}" ]; then
	[ "$(id -u)" = 0 ] || fail "packaging/test.sh installs packages: run it as root"
	command -v dpkg-deb >/dev/null || fail "packaging/test.sh needs dpkg, as on Debian"
	(cd "$files" && sha256sum --quiet --strict -c SHA256SUMS) || fail "a file is missing or damaged"
	go build -C e2e/sdk/go -ldflags='-s -w' -o "$listener" ./listen
	: >"$skipped"
	NACRE_TEST_ISOLATED=1 exec unshare --mount --net --pid --mount-proc --kill-child packaging/test.sh "$files"
fi
trap 'fail "line $LINENO: $BASH_COMMAND"' ERR
set -E

ip link set lo up
mount -t tmpfs run /run
mkdir -p $work/files
mount --bind -o ro "$files" $work/files
files=$work/files
for dir in etc opt usr var; do
	mkdir -p $work/{upper,overlay}/$dir
	mount -t overlay -o "lowerdir=/$dir,upperdir=$work/upper/$dir,workdir=$work/overlay/$dir" disk /$dir
done
export TMPDIR=$work

# await TEXT COMMAND... waits until a command succeeds, while the server runs.
await() {
	local deadline=$((SECONDS + 180))
	until "${@:2}"; do
		kill -0 $pid 2>/dev/null || fail "the server ended while waiting for $1"
		[ $SECONDS -lt $deadline ] || fail "timeout waiting for $1"
		sleep 0.1
	done
}
# serve COMMAND... starts a server in the background and waits until it is ready.
serve() {
	"$@" >$work/log 2>&1 &
	pid=$!
	await "readiness" curl -fs -o /dev/null --noproxy '*' --max-time 5 $url/readyz
}
stop() {
	kill $pid
	wait $pid || fail "the server ended with $?"
}
configs() { curl -fsS --noproxy '*' "$url/nacos/v1/cs/configs?dataId=app&group=g" "$@"; }
publish() { [ "$(configs -d "content=$1")" = true ] || fail "publish $1"; }
expect() { [ "$(configs)" = "$1" ] || fail "the configuration is $(configs) instead of $1"; }

# expect_pushes publishes two contents, and waits until the SDK has received each.
expect_pushes() {
	local content input
	: >$work/received
	exec {input}> >("$listener" 8848 1 test '' g app >$work/received)
	for content in initial pushed; do
		publish $content
		await "the SDK to receive '$content'" grep -qx "changed ${#content}" $work/received
	done
	exec {input}>&-
}

# exercise COMMAND... starts a server, has it push a change, and kills it. It leaves the restarted server running.
exercise() {
	serve "$@"
	expect_pushes
	kill -9 $pid
	wait $pid 2>/dev/null || true
	serve "$@"
	expect pushed
}

same_binary() { cmp "$1" "$work/$arch/nacre" || fail "$1 is not the binary of the archive"; }

test_archive() {
	mkdir "$work/$arch"
	tar -xzf "$name.tar.gz" -C "$work/$arch" --strip-components 1 || fail "$name.tar.gz is damaged"
	"${emulator[@]}" "$work/$arch/nacre" version >$work/version
	grep -q " linux/$arch$" $work/version || fail "the archive for $arch has $(cat $work/version)"
	exercise "${emulator[@]}" "$work/$arch/nacre" serve --auth off --data-dir "$work/$arch/data"
	stop
	ok "$arch: the archive"
}

# test_image runs the image's files with its user, variables, command and health check.
test_image() {
	local copy=$work/image-$arch root=$work/root-$arch layer variables container command check
	skopeo --override-arch "$arch" copy -q --insecure-policy "oci-archive:$(echo $files/*_oci.tar)" "dir:$copy" || fail "the image is damaged or lacks $arch"
	mkdir "$root"
	for layer in $(jq -r '.layers[].digest' "$copy/manifest.json"); do
		tar -xzf "$copy/${layer#*:}" -C "$root" --numeric-owner
	done
	same_binary "$root/usr/local/bin/nacre"
	grep -q 'BEGIN CERTIFICATE' "$root/etc/ssl/certs/ca-certificates.crt" || fail "the image has no CA certificates"

	config() { skopeo inspect --config --raw "dir:$copy" | jq -r ".config | $1"; }
	mapfile -t variables < <(config '.Env[]')
	mapfile -t command < <(config '.Entrypoint[], .Cmd[]')
	mapfile -t check < <(config '.Healthcheck.Test[1:][]')
	container=(env -i "${variables[@]}" NACRE_INSECURE=on "$(command -v chroot)" --userspec="$(config .User)" "$root")
	if [ ${#emulator[@]} != 0 ]; then # it doesn't search PATH
		cp "${emulator[0]}" "$root/emulator"
		container+=(/emulator)
		command[0]=/usr/local/bin/${command[0]}
		check[0]=/usr/local/bin/${check[0]}
	fi
	exercise "${container[@]}" "${command[@]}"
	[ "$("${container[@]}" "${check[@]}")" = ready ] || fail "the health check"
	stop
	ok "$arch: the image's file system, user and health check"
}

image_tag() { tar -xOf $files/*_oci.tar index.json | jq -r '.manifests[0].annotations["org.opencontainers.image.ref.name"]'; }

# test_docker_archive checks without an engine that the archive for docker load has the image that test_image ran.
test_docker_archive() {
	local tag
	for tag in latest "$(image_tag)"; do
		skopeo inspect --config --raw "docker-archive:${name}_docker.tar:nacre:$tag" >$work/config || fail "the Docker archive lacks nacre:$tag"
		skopeo inspect --config --raw "dir:$work/image-$arch" | cmp - $work/config || fail "the Docker archive has another image than the OCI archive"
	done
	ok "$arch: the Docker archive has the same image under both tags"
}

# service FUNCTION passes it the command of the installed unit, with its user and folder, as systemd would run it.
# Logins are off here; test-single-server.sh covers them.
service() {
	local command
	unit() { sed -n "s/^$1=//p" /usr/lib/systemd/system/nacre.service; }
	read -ra command <<<"$(unit ExecStart)"
	"$1" env --chdir="$(unit WorkingDirectory)" NACRE_AUTH=off setpriv --reuid "$(unit User)" --regid "$(unit Group)" --init-groups \
		--no-new-privs --bounding-set -all "${emulator[@]}" "${command[@]}"
}

run_dpkg() { dpkg --no-triggers --force-unsafe-io --force-architecture "$@" >$work/dpkg.log 2>&1 || fail "dpkg $*: $(cat $work/dpkg.log)"; }
has_backup() { compgen -G '/var/backups/nacre/nacre-*.gz' >/dev/null; }

# forget_nacre removes an earlier installation, also the overlay's view of this machine's.
forget_nacre() {
	if dpkg-query -W nacre >/dev/null 2>&1; then run_dpkg --purge nacre; fi
	rm -rf /etc/nacre /var/lib/nacre /var/backups/nacre
	if getent passwd nacre >/dev/null; then userdel nacre; fi
}

test_deb() {
	local file
	forget_nacre
	run_dpkg --install "$name.deb"
	same_binary /usr/bin/nacre
	[ "$(stat -c '%U:%G %a' /var/lib/nacre /etc/nacre/nacre.yml | xargs)" = "nacre:nacre 750 root:nacre 640" ] || fail "owners: $(ls -ld /var/lib/nacre /etc/nacre/nacre.yml)"
	man -w nacre-serve >/dev/null || fail "no man page"
	for file in packaging/production/* packaging/prometheus/alerts.yml packaging/grafana/dashboard.json; do
		cmp "$file" "/usr/share/nacre/${file##*/}" || fail "the deb lacks $file"
	done
	service exercise
	[ "$(ps -o user= -p $pid)" = nacre ] || fail "the server runs as $(ps -o user= -p $pid)"
	await "a backup" has_backup
	stop
	grep -q -m 1 'data-dir=/var/lib/nacre' <(head -n 1 $work/log) || fail "the first line of the log doesn't name the data folder"
	ok "$arch: the deb"
}

# test_deb_upgrade replaces the installed deb by one with a higher version and other default settings, and removes that.
test_deb_upgrade() {
	local next=$work/next-$arch
	dpkg-deb -R "$name.deb" "$next"
	sed -i 's/^Version:.*/Version: 9999/' "$next/DEBIAN/control"
	echo "# a newer comment" >>"$next/etc/nacre/nacre.yml"
	dpkg-deb -Znone -b "$next" "$next.deb" >/dev/null
	echo "history-retention: 60" >>/etc/nacre/nacre.yml
	run_dpkg --force-confold --install "$next.deb"
	rm -r "$next" "$next.deb"
	[ "$(dpkg-query -W -f '${Version}' nacre)" = 9999 ] || fail "upgrade"
	grep -q "^history-retention: 60" /etc/nacre/nacre.yml || fail "the upgrade lost settings"
	service serve
	expect pushed
	stop

	run_dpkg --remove nacre
	[ ! -e /usr/bin/nacre ] || fail "the binary was not removed"
	[ -s /var/lib/nacre/raft.db ] && [ -s /etc/nacre/nacre.yml ] || fail "removing the package deleted data or settings"
	run_dpkg --purge nacre
	[ ! -e /var/lib/nacre ] && [ ! -e /etc/nacre ] || fail "purge left $(ls -d /var/lib/nacre /etc/nacre 2>/dev/null)"
	ok "$arch: upgrading and removing the deb keep settings and data, and purging deletes them"
}

test_rpm() {
	local rpm=(rpm --dbpath "$work/rpm-$arch" --nodeps)
	command -v rpm >/dev/null || { skip "the rpm was not tested: there is no rpm command" && return; }
	forget_nacre
	"${rpm[@]}" --install --ignorearch "$name.rpm"
	same_binary /usr/bin/nacre
	[ "$(stat -c '%U:%G %a' /etc/nacre/nacre.yml)" = "root:nacre 640" ] || fail "owner: $(ls -l /etc/nacre/nacre.yml)"
	service exercise
	stop
	"${rpm[@]}" --erase nacre
	[ ! -e /usr/bin/nacre ] && [ -s /var/lib/nacre/raft.db ] || fail "removing the rpm"
	ok "$arch: the rpm, whose removal keeps the data"
}

# test_chart checks that the chart uses this release's image. make test-chart tests the rest.
test_chart() {
	local chart=("$files"/nacre-*.tgz --set cluster.existingSecret=key) values=() tag
	command -v helm >/dev/null || { skip "the chart's archive was not tested: helm is missing" && return; }
	. packaging/release.env
	if [ -z "$IMAGE" ]; then
		if helm template "${chart[@]}" >/dev/null 2>&1; then fail "the chart names an image that is not published"; fi
		IMAGE=registry.example.com/nacre
		values=(--set "image.repository=$IMAGE")
	fi
	tag=$(image_tag)
	helm template "${chart[@]}" "${values[@]}" >$work/rendered
	grep -qF "image: \"$IMAGE:$tag\"" $work/rendered || fail "the chart has $(grep image: $work/rendered) instead of $IMAGE:$tag"
	ok "the chart uses the image's version"
}

. packaging/test-single-server.sh
archives=("$files"/*_linux_*.tar.gz)
[ ${#archives[@]} != 0 ] || fail "there is no archive for Linux"
for archive in "${archives[@]}"; do
	name=${archive%.tar.gz}
	arch=${name##*_}
	case $arch in
	"$(dpkg --print-architecture)") emulator=() ;;
	amd64) emulator=(/usr/bin/qemu-x86_64-static) ;;
	arm64) emulator=(/usr/bin/qemu-aarch64-static) ;;
	*) fail "there is no emulator for $arch" ;;
	esac
	test_archive
	test_image
	test_docker_archive
	if [ ${#emulator[@]} = 0 ] && [ "${ENGINES:-}" != off ]; then
		. packaging/test-engines.sh
		test_docker
		test_podman
	fi
	[ ${#emulator[@]} != 0 ] || test_single_server_package
	test_deb
	test_deb_upgrade
	test_rpm
done
test_chart
if [ -s "$skipped" ]; then
	echo "FAILED some files were not tested; see the lines that start with SKIPPED" >&2
	exit 1
fi
