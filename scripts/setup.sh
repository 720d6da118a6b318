#!/bin/sh
# Installs what a target of the Makefile needs and is missing, on Debian. Usage: setup.sh run|test|test-system|test-http2|dist|release|compose|test-packages|test-chart|test-windows|generate|lint|e2e|sdk|rehearsal|torture|nginx ...
#
# As root, or where sudo asks for no password, packages are installed by apt-get. Elsewhere, and
# where apt-get fails, the script names what is missing. Only what nothing works without ends it
# with an error; the rest makes tests skip, which they say. With CI=true, as on a hosted runner,
# everything that is missing ends it with an error, because a job that skips tests looks like a success.
#
# The script goes through the targets twice. The first pass changes nothing, and lists what the second one installs.
set -u
cd "$(dirname "$0")/.." || exit 1

as_root() {
	if [ "$(id -u)" = 0 ]; then
		"$@"
	else
		sudo -n "$@"
	fi
}

can_install() {
	command -v apt-get >/dev/null 2>&1 || return 1
	[ "$(id -u)" = 0 ] && return 0
	command -v sudo >/dev/null 2>&1 && sudo -n true 2>/dev/null
}

have() {
	command -v "$1" >/dev/null 2>&1 || [ -x "/usr/sbin/$1" ]
}

is_planning=
# planned HOW PACKAGES... adds packages to the list in the first pass, and succeeds. Its caller then skips the installation.
planned() {
	[ -n "$is_planning" ] || return 1
	how=$1
	shift
	for package in "$@"; do echo "$how|$package"; done >&3
}

with_apt="with apt-get, as root, on the whole system"

# announce prints the list of the first pass, with a line for each way to install.
announce() {
	awk -F '|' '
		!($1 in packages) { order[++ways] = $1 }
		!seen[$0]++ { packages[$1] = packages[$1] " " $2 }
		END {
			if (ways) print "setup: about to install these packages, and those that they depend on:"
			for (i = 1; i <= ways; i++) print "setup:   " order[i] ":" packages[order[i]]
		}'
}

listed=
# apt_install PACKAGES...
apt_install() {
	[ -n "$listed" ] || { as_root apt-get -qq update && listed=yes; }
	as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$@" >/dev/null
}

# conda_install FOLDER PACKAGES... installs packages of conda-forge into .cache/FOLDER.
conda_install() {
	have micromamba || return 1
	folder=.cache/$1
	shift
	planned "with micromamba, from conda-forge, into $folder" "$@" && return 0
	echo "setup: installing $* into $folder"
	micromamba create -q -y -p "$PWD/$folder" -c conda-forge "$@" >/dev/null && return 0
	echo "setup: *** micromamba could not install $*" >&2
	return 1
}

# install PROGRAM PACKAGES... makes sure that PROGRAM is there; returns 1 when it is not.
install() {
	program=$1
	shift
	have "$program" && return 0
	if can_install; then
		planned "$with_apt" "$@" && return 0
		echo "setup: installing $* for $program"
		apt_install "$@"
		have "$program" && return 0
		echo "setup: *** apt-get could not install $program ($*)" >&2
	else
		echo "setup: *** $program is missing and this user may not install it: apt-get install $*" >&2
	fi
	return 1
}

incomplete=
# lose SENTENCE says which tests can't run, because something could not be installed.
lose() {
	echo "setup: *** $1" >&2
	incomplete=yes
}

# want is install for what one can do without; the sentence says what is lost.
want() {
	lost=$1
	shift
	install "$@" || lose "$lost"
}

need() {
	install "$@" || exit 1
}

# mysql makes sure that there is a MySQL, besides MariaDB. Debian has none, so it comes from conda-forge where micromamba is installed.
mysql() {
	scripts/mysqld.sh >/dev/null && return 0
	conda_install mysql mysql-server=9.6 && scripts/mysqld.sh >/dev/null && return 0
	lose "storage will be tested on MariaDB only: there is no mysqld of MySQL in PATH, and no micromamba to install one"
}

# postgres makes sure that there is a PostgreSQL. The package is told to create no cluster, so that no service starts.
postgres() {
	has_postgres && return 0
	if ! can_install; then
		echo "setup: *** PostgreSQL is missing and this user may not install it: apt-get install postgresql" >&2
		return 1
	fi
	planned "$with_apt" postgresql && return 0
	echo "setup: installing postgresql"
	setting=/etc/postgresql-common/createcluster.d/nacre-setup.conf
	as_root mkdir -p "${setting%/*}" && echo "create_main_cluster = false" | as_root tee "$setting" >/dev/null
	apt_install postgresql
	as_root rm -f "$setting"
	has_postgres
}

has_postgres() {
	command -v initdb >/dev/null 2>&1 || ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1
}

# kubernetes makes sure that there are helm and an API server of Kubernetes, which come from conda-forge, too.
kubernetes() {
	have .cache/kubernetes/bin/kube-apiserver || { have helm && have kubectl && have kube-apiserver && have etcd; } && return 0
	conda_install kubernetes kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd && return 0
	lose "the Helm chart will not be tested: helm, kubectl, kube-apiserver or etcd is missing, and there is no micromamba to install them"
}

# compose makes sure that there is Docker Compose 2, which Debian 12 lacks, if there is a Docker engine. The engine itself
# is not installed, because its package starts a service.
compose() {
	have dockerd || return 0
	have .cache/compose/bin/docker-compose || docker compose version >/dev/null 2>&1 && return 0
	conda_install compose docker-compose=2 && return 0
	lose "the Compose files will not be tested: Docker Compose is missing, and there is no micromamba to install it"
}

# unpack PACKAGES... unpacks Debian's packages into .cache, under the name of the first. Installing them would start services.
unpack() {
	command -v apt-get >/dev/null 2>&1 || return 1
	planned "with apt-get download, unpacked into .cache/$1" "$@" && return 0
	echo "setup: unpacking $* into .cache/$1"
	can_install && [ -z "$listed" ] && as_root apt-get -qq update && listed=yes
	rm -rf ".cache/$1" && mkdir -p ".cache/$1" && chmod 755 ".cache/$1" || return 1
	(
		cd ".cache/$1" && apt-get -qq -o APT::Sandbox::User=root download "$@" || exit 1
		for deb in *.deb; do dpkg -x "$deb" . && rm "$deb" || exit 1; done
	)
}

# proxy makes sure that there is an nginx, without installing its service.
proxy() {
	have .cache/nginx/usr/sbin/nginx || unpack nginx nginx-common libnginx-mod-stream
}

# prometheus makes sure that there are prometheus and promtool.
prometheus() {
	{ have prometheus && have promtool; } || have .cache/prometheus/usr/bin/promtool || unpack prometheus
}

# ldap makes sure that there is an LDAP server. The package gets no configuration, so that its service doesn't start.
ldap() {
	if [ -z "$is_planning" ] && ! have slapd && can_install; then
		echo "slapd slapd/no_configuration boolean true" | as_root debconf-set-selections
	fi
	want "logins with LDAP will not be tested" slapd slapd ldap-utils
	want "logins with LDAP will not be tested" ldapmodify ldap-utils
}

# zig makes sure that there is a C compiler for macOS. Debian 12 has none, so it comes from the package of its makers on PyPI.
zig() {
	version=0.14.1
	[ -d ".cache/zig/ziglang-$version.dist-info" ] && return 0
	need pip3 python3-pip
	planned "with pip, into .cache/zig" "ziglang==$version" && return 0
	echo "setup: installing zig $version into .cache/zig"
	rm -rf .cache/zig
	pip3 install -q --disable-pip-version-check --no-compile --only-binary :all: --target .cache/zig "ziglang==$version" || exit 1
}

# venv makes sure that Python can create virtual environments, for which Debian has a separate package.
venv() {
	python3 -c 'import ensurepip' 2>/dev/null && return 0
	can_install || return 1
	planned "$with_apt" python3-venv && return 0
	echo "setup: installing python3-venv"
	apt_install python3-venv
}

modules() {
	[ -d node_modules ] && [ node_modules -nt package-lock.json ] && return 0
	planned "with npm, into node_modules" "those of package-lock.json" && return 0
	echo "setup: installing node modules"
	PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD=1 npm ci --ignore-scripts --no-audit --no-fund --loglevel=error && touch node_modules
}

go_is_new_enough() {
	go list -m >/dev/null 2>&1
}

if ! have go; then
	echo "setup: *** Go is missing: install the version that go.mod names, or a newer one" >&2
	exit 1
fi
if ! go_is_new_enough; then
	go list -m >&2
	exit 1
fi

# prepare TARGET installs what one target needs.
prepare() {
	target=$1
	case $target in
	run) ;;
	test)
		want "tests of the MySQL store will be skipped" mariadbd mariadb-server-core mariadb-client-core
		ldap
		want "tests that trace system calls will be skipped" strace strace
		want "completion in zsh will not be tested" zsh zsh
		want "completion in fish will not be tested" fish fish
		want "the test with the configuration files of real jars will be skipped" mvn maven
		want "parsers will not be compared with those of Java" javac default-jdk-headless
		;;
	test-system)
		want "the commands in the documentation will not be tested" curl curl ca-certificates
		want "the mirror program in the documentation will not be tested" python3 python3
		mysql
		postgres || lose "tests on PostgreSQL will be skipped"
		prometheus || lose "alert rules and dashboard will not be tested: prometheus could not be downloaded"
		kubernetes
		want "the pods of the Helm chart will not be tested" ip iproute2
		;;
	test-http2)
		planned "with go build, into .cache/bin" h2spec && return 0
		if ! go build -C e2e/h2spec -o "$PWD/.cache/bin/" tool; then
			echo "setup: *** FAILED to build h2spec, which comes from the Go module proxy" >&2
			exit 1
		fi
		;;
	dist)
		case $(go env GOHOSTARCH) in
		amd64) need aarch64-linux-gnu-gcc gcc-aarch64-linux-gnu libc6-dev-arm64-cross ;;
		arm64) need x86_64-linux-gnu-gcc gcc-x86-64-linux-gnu libc6-dev-amd64-cross ;;
		esac
		case ${ARCH:-windows} in *windows*) need x86_64-w64-mingw32-gcc gcc-mingw-w64-x86-64-win32 && need zip zip ;; esac
		case ${ARCH:-darwin} in *darwin*) zig ;; esac
		;;
	release)
		need qemu-aarch64-static qemu-user-static
		kubernetes
		;;
	compose)
		compose
		;;
	test-windows)
		need x86_64-w64-mingw32-gcc gcc-mingw-w64-x86-64-win32
		need wine wine wine64
		;;
	test-packages)
		need curl curl ca-certificates
		need ip iproute2
		need ps procps
		need man man-db
		need jq jq
		need skopeo skopeo
		want "the rpm will not be tested" rpm rpm
		kubernetes
		;;
	test-chart)
		need openssl openssl
		need python3 python3
		kubernetes
		;;
	rehearsal)
		need ip iproute2
		need curl curl ca-certificates
		need openssl openssl
		need javac default-jdk-headless
		need mvn maven
		need mariadbd mariadb-server-core mariadb-client-core
		postgres || exit 1
		if ! prometheus || ! proxy; then
			echo "setup: *** the rehearsal needs Debian's packages of prometheus and nginx, which could not be downloaded" >&2
			exit 1
		fi
		;;
	nginx)
		if ! proxy; then
			echo "setup: *** Debian's packages of nginx could not be downloaded" >&2
			exit 1
		fi
		;;
	torture)
		want "nodes will run without network namespaces, and no partition will be tested" ip iproute2
		want "nodes will run without network namespaces, and no partition will be tested" nsenter util-linux
		want "slow fsyncs will not be tested" strace strace
		want "nodes that share a database will not be tested" mariadbd mariadb-server-core mariadb-client-core
		postgres || lose "nodes that share a PostgreSQL will not be tested"
		;;
	generate | lint)
		[ "$target" = lint ] || need protoc protobuf-compiler
		need node nodejs
		need npm npm
		modules || exit 1
		;;
	e2e)
		need curl curl ca-certificates
		want "the console can't be tested over TLS" openssl openssl
		want "browser tests will be skipped" chromium-headless-shell chromium-headless-shell fonts-wqy-zenhei
		proxy || lose "nginx could not be downloaded: the console will not be tested behind a proxy"
		ldap
		if install node nodejs && install npm npm; then
			modules || lose "node modules could not be installed: browser tests will be skipped"
		else
			lose "browser tests will be skipped"
		fi
		;;
	sdk)
		want "the Java SDK can't be tested over TLS" openssl openssl
		for sdk in "python3 python3 python3-venv" "node nodejs" "npm npm" "javac default-jdk-headless" "mvn maven"; do
			# shellcheck disable=SC2086
			want "tests with the SDKs that need ${sdk%% *} will be skipped" $sdk
		done
		venv || lose "tests with the SDKs that need python3-venv will be skipped"
		;;
	*)
		echo "setup: nothing is called $target; there are run, test, test-system, test-http2, dist, release, test-packages, test-chart, test-windows, rehearsal, torture, nginx, generate, lint, e2e and sdk" >&2
		exit 2
		;;
	esac
}

prepare_all() {
	need gcc gcc libc6-dev # SQLite is compiled from C
	for each in "$@"; do prepare "$each"; done
}

(
	is_planning=yes
	prepare_all "$@" 3>&1 >/dev/null 2>&1 # the second pass reports what can't be installed
) | announce
prepare_all "$@"

if [ -n "$incomplete" ] && [ "${CI:-}" = true ]; then
	echo "setup: *** FAILED: with CI=true, no test may be skipped for a missing program; install what is named above" >&2
	exit 1
fi
