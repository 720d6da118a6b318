#!/bin/bash
# Runs the application against a server of its own. NACRE names the server's binary.
cd "$(dirname "$0")" || exit 1
cache=$(cd ../../.. && pwd)/.cache/sdk/spring
rm -rf "$cache/home"
mkdir -p "$cache/home"
exec java -Xmx256m -DclientWorkerThreadCount=4 -Duser.home="$cache/home" -DJM.LOG.PATH="$cache/home/log" -DJM.SNAPSHOT.PATH="$cache/home" \
	-cp "$cache/classes:$cache/lib/*" nacre.spring.Application
