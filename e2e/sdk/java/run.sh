#!/bin/bash
# Runs the checks with each generation of the Java client, and with gRPC on the HTTP port. NACRE names the server's binary.
# "run.sh rolling PROVIDERS RESTARTS [VERSION]" runs only the rolling restart.
set -u
cd "$(dirname "$0")"
cache=$(cd ../../.. && pwd)/.cache/sdk/java
pids=()
names=()
# program NAME VERSION ARGUMENTS... runs java with the arguments.
program() {
	local name=$1 version=$2
	shift 2
	# Each client keeps its files in a home of its own.
	local home=$cache/home-$name
	rm -rf "$home"
	mkdir -p "$home"
	timeout -k 5 31m java -Xmx256m -Duser.home="$home" -DJM.LOG.PATH="$home/log" -DJM.SNAPSHOT.PATH="$home" \
		-cp "$cache/$version/classes:$cache/$version/lib/*" "$@" 2>&1 | grep -E --line-buffered '^(ok|FAILED) |Exception|	at ' | sed -u "s/^\(ok    \|FAILED\)/\1 $name:/"
	return "${PIPESTATUS[0]}"
}
one() {
	program "$@" nacre.sdk.Check "$2"
}
rolling() {
	program rolling "${3:-3.1.1}" nacre.sdk.RollingRestart "$1" "$2"
}
if [ "${1:-}" = rolling ]; then
	rolling "${@:2}"
	exit
fi
start() {
	one "$@" &
	pids+=($!)
	names+=("$1")
}
start 3.1.1 3.1.1
start 2.5.1 2.5.1
start 1.4.8 1.4.8
# The servers of one speak TLS, too, and its clients speak nothing else.
encrypted() {
	local tls=$cache/tls
	mkdir -p "$tls"
	openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=127.0.0.1 -addext subjectAltName=IP:127.0.0.1 -out "$tls/cert.pem" -keyout "$tls/key.pem" 2>/dev/null || return
	NACRE_TLS_CERT_FILE=$tls/cert.pem NACRE_TLS_KEY_FILE=$tls/key.pem one 3.1.1-tls 3.1.1 -Dcheck.short=true -Dcheck.scheme=https:// \
		-Dtls.enable=true -Dtls.client.authServer=true -Dtls.client.trustCertPath="$tls/cert.pem" \
		-Dnacos.remote.client.rpc.tls.enable=true -Dnacos.remote.client.rpc.tls.trustCollectionChainPath="$tls/cert.pem"
}
encrypted &
pids+=($!)
names+=(3.1.1-tls)
start 3.1.1-one-port 3.1.1 -Dnacos.server.grpc.port.offset=0 -Dcheck.short=true
rolling 12 1 &
pids+=($!)
names+=(rolling)
failed=0
for i in "${!pids[@]}"; do
	wait "${pids[$i]}" || { echo "FAILED ${names[$i]}: it ended with $?"; failed=1; }
done
exit $failed
