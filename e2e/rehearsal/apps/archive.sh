#!/bin/bash
# Runs each application once to archive its classes, which makes later starts cheaper. prepare.sh runs it in namespaces of its own.
set -eu
out=$1 nacre=$2 work=$(mktemp -d)
trap '[ $? = 0 ] || tail -n 30 "$work"/*.log; rm -rf "$work"' EXIT
request() { curl -fs -o /dev/null --noproxy '*' --retry 180 --retry-delay 1 --retry-all-errors "$@"; }

# archive KIND PATH runs an application until it answers at that path.
archive() {
	ARCHIVE_OPTION=ArchiveClassesAtExit "$out/run.sh" "$1" "$work/$1" -Dnacre.servers=127.0.0.1:8848 -Dport=8080 -Dcalls=orders \
		-Ddubbo.service.shutdown.wait=500 >"$work/$1.log" 2>&1 &
	request "http://127.0.0.1:8080$2"
	kill $!
	wait $! || [ $? = 143 ]
}

PATH=$PATH:/usr/sbin ip link set lo up
"$nacre" serve --auth off --data-dir "$work/data" >"$work/nacre.log" 2>&1 &
request 'http://127.0.0.1:8848/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=orders.yml' --data-urlencode "content@$out/shop.yml"
archive spring /order
archive provider /calls
