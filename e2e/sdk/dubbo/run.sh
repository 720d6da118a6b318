#!/bin/bash
# Runs providers and a consumer against a server of their own. NACRE names the server's binary.
cd "$(dirname "$0")" || exit 1
cache=$(cd ../../.. && pwd)/.cache/sdk/dubbo
rm -rf "$cache/home"
mkdir -p "$cache/home"
echo "127.0.0.1 localhost $HOSTNAME own-host.test" >"$cache/home/hosts"
exec java -Xmx256m -Duser.home="$cache/home" -DJM.LOG.PATH="$cache/home/log" -DJM.SNAPSHOT.PATH="$cache/home" \
	-Djdk.net.hosts.file="$cache/home/hosts" -cp "$cache/classes:$cache/lib/*" nacre.dubbo.Consumer
