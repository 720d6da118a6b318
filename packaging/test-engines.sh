# shellcheck shell=bash
# Tests the image in Docker and Podman, and the Compose files. test.sh sources this file in its own namespaces.
# Each engine gets a socket and folders of its own, so the containers and images of this machine are out of its reach.

unset DOCKER_CONTEXT DOCKER_TLS DOCKER_TLS_VERIFY CONTAINER_HOST CONTAINER_CONNECTION
export DOCKER_HOST=unix://$work/docker.sock DOCKER_CONFIG=$work/docker-client
mkdir "$DOCKER_CONFIG"
echo '{}' >"$DOCKER_CONFIG/config.json" # Podman requires the file.
# No namespace hides control groups, so the test removes its own.
cgroup=nacre-test-$SRANDOM
trap 'find /sys/fs/cgroup -depth -type d -path "*/$cgroup*" -delete 2>/dev/null || true' EXIT
podman=(podman --root "$work/podman" --runroot "$work/podman-run" --storage-driver vfs --cgroup-manager cgroupfs --events-backend none)

# missing TEXT names a test that can't run. That is an error only with CI=true.
missing() { if [ "${CI:-}" = true ]; then skip "$1"; else echo "not tested: $1"; fi; }
quietly() { "$@" >$work/output 2>&1 || fail "$*: $(cat $work/output)"; }
silently() { "$@" >/dev/null 2>&1; }
is_healthy() { [ "$(docker inspect --format '{{.State.Health.Status}}' "$1")" = healthy ]; }
serves() { [ "$(configs 2>/dev/null)" = "$1" ]; }

# has_compose reports whether "docker compose" works. If Docker lacks it, it adds the one that setup.sh has installed.
has_compose() {
	silently docker compose version && return
	mkdir -p "$DOCKER_CONFIG/cli-plugins"
	ln -sf "$PWD/.cache/compose/bin/docker-compose" "$DOCKER_CONFIG/cli-plugins"
	silently docker compose version
}

# load_image ENGINE... loads the archive as the manual says, and checks that both tags name the same image.
load_image() {
	quietly "$@" load -i "${name}_docker.tar"
	"$@" image inspect nacre:latest "nacre:$(image_tag)" | jq -e '.[0].Id == .[1].Id' >/dev/null || fail "$1 doesn't know the image by its names"
}

test_docker() {
	command -v dockerd >/dev/null || { missing "the image in Docker and the Compose files, because there is no dockerd" && return; }
	local run=(docker run -d --pull never --name nacre -e NACRE_INSECURE=on -p 8848:8848 -p 9848:9848 -v nacre:/home/nacos/data nacre)
	echo '{}' >$work/docker.json
	dockerd --config-file $work/docker.json --host "$DOCKER_HOST" --data-root $work/docker --storage-driver vfs \
		--exec-opt native.cgroupdriver=cgroupfs --cgroup-parent $cgroup --iptables=false >$work/log 2>&1 &
	pid=$!
	await "Docker" silently docker info
	load_image docker
	quietly "${run[@]}"
	await "the health check" is_healthy nacre
	expect_pushes
	quietly docker rm --force nacre
	quietly "${run[@]}"
	await "the configuration in a new container" serves pushed
	quietly docker stop -t 180 nacre
	[ "$(docker wait nacre)" = 0 ] || fail "the container ended with $(docker wait nacre)"
	quietly docker rm nacre
	ok "$arch: the image in Docker, with its name, ports, volume and health check"
	test_compose standalone 8848
	test_compose cluster 8848 8858 8868
	test_single_server_compose
	stop
}

# as_admin PORT ARGUMENTS... runs a command of nacre against a published port.
as_admin() { NACRE_PASSWORD=$password "$work/$arch/nacre" "${@:2}" --server "http://127.0.0.1:$1" --user nacos </dev/null; }
has_composed() { [ "$(as_admin "$1" get app 2>/dev/null)" = composed ]; }

# test_compose NAME PORT... starts a Compose file, publishes on its first node, recreates the containers, and reads from
# each node. It only adds the administrator's password to the file.
test_compose() {
	local compose=(docker compose) password=compose-test-$SRANDOM port
	local -x NACRE_CLUSTER_KEY
	has_compose || { missing "$1.yml, because there is no Docker Compose" && return; }
	NACRE_CLUSTER_KEY=$(docker run --pull never --rm nacre cluster new-key)
	compose+=(-f "packaging/compose/$1.yml")
	"${compose[@]}" config --format json |
		jq --arg password "$password" '{services: .services | map_values({environment: {NACRE_ADMIN_PASSWORD: $password}})}' >$work/password.json
	compose+=(-f "$work/password.json")
	quietly "${compose[@]}" up --wait --pull never
	await "a publish on port $2" silently as_admin "$2" put app --content composed
	quietly "${compose[@]}" down
	quietly "${compose[@]}" up --wait --pull never
	for port in "${@:2}"; do
		await "readiness on port $port" curl -fs -o /dev/null --noproxy '*' --max-time 5 "http://127.0.0.1:$port/readyz"
		await "the configuration on port $port" has_composed "$port"
	done
	quietly "${compose[@]}" down --volumes
	ok "$arch: $1.yml in Docker Compose, which keeps its data across down and up"
}

test_podman() {
	command -v podman >/dev/null || { missing "the image in Podman, because there is no podman" && return; }
	mount -t tmpfs shm /dev/shm # Podman keeps its locks there.
	load_image "${podman[@]}"
	serve "${podman[@]}" run --pull never --name nacre --network host --cgroups no-conmon --cgroup-parent $cgroup \
		--ulimit host -e NACRE_INSECURE=on -v nacre:/home/nacos/data nacre
	expect_pushes
	await "the health check" silently "${podman[@]}" healthcheck run nacre
	quietly "${podman[@]}" stop -t 180 nacre
	wait $pid || fail "the container ended with $?"
	ok "$arch: the image in Podman, with its name, volume and health check"
}
