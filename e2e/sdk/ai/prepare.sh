#!/bin/bash
# Fetches the MCP router and the Java clients, and compiles their checks; exit code 2 when they do not compile.
set -eu
cd "$(dirname "$0")"
command -v javac >/dev/null || { echo "javac is missing"; exit 1; }
cache=$(cd ../../.. && pwd)/.cache/sdk/ai-java

# The router comes without its vector database, see router.py. It asks for Python 3.12, but also runs on Debian's 3.11.
../../../.cache/sdk/ai/bin/pip -q install --disable-pip-version-check --no-compile --no-deps --ignore-requires-python nacos-mcp-router==0.2.2

# client ARTIFACT VERSION SOURCES...
client() {
	local out=$cache/$1-$2
	if ! cmp -s pom.xml "$out/lib/.done"; then
		rm -rf "$out"
		# Not every mirror has the helper modules of 3.3.0, so its client runs with those of 3.2.1, and java/standins.
		mvn -q -B -Dnacos.artifact="$1" -Dnacos.version="${2/3.3.0/3.2.1}" -DexcludeArtifactIds="$1" -Dartifact="com.alibaba.nacos:$1:$2" \
			-DoutputDirectory="$out/lib" dependency:copy-dependencies dependency:copy
		cp pom.xml "$out/lib/.done"
	fi
	rm -rf "$out/classes"
	mkdir -p "$out/classes"
	javac -nowarn -proc:none -d "$out/classes" -cp "$out/lib/*" ../java/src/Checks.java java/Samples.java "${@:3}" || exit 2
}
client nacos-client 3.1.1 java/Registries.java
client nacos-client 3.2.1 java/{Registries,Since32,Agent}.java
client nacos-client 3.3.0 java/{Registries,Since32,Since33}.java java/standins/*.java
client nacos-maintainer-client 3.1.0 java/Maintainer.java
