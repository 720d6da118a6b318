#!/bin/bash
# Fetches the frameworks and compiles the applications; exit code 2 when they do not compile.
set -eu
cd "$(dirname "$0")"
command -v javac >/dev/null || { echo "javac is missing"; exit 1; }
out=$(cd ../../.. && pwd)/.cache/sdk/legacy
if ! cmp -s pom.xml "$out/lib/.done"; then
	rm -rf "$out"
	mvn -q -B dependency:copy-dependencies -DoutputDirectory="$out/lib"
	cp pom.xml "$out/lib/.done"
fi
rm -rf "$out/classes"
mkdir -p "$out/classes"
cp -r resources/* "$out/classes"
# Spring 5.2 can't read the class files of Java 17.
javac --release 11 -proc:none -nowarn -parameters -d "$out/classes" -cp "$out/lib/*" ../java/src/{Checks,Recipe,Server}.java src/nacre/legacy/*.java || exit 2
