package process

import "strings"

// LanguageOf returns the programming language of a client library, such as "Java" for Nacos-Java-Client:v2.5.1. It returns
// "" if the name doesn't say.
func LanguageOf(library string) string {
	switch {
	case library == "Nacos-Java-Client:v1.0.0", strings.HasPrefix(library, "nodejs-"):
		// The SDK for Node.js registers services under the name of that Java release.
		return "Node.js"
	case library == "Nacos-Java-Client:v1.x":
		// This stands for the configuration clients of early Java releases, including the real 1.0.0.
		return ""
	}
	rest, isNacos := strings.CutPrefix(library, "Nacos-")
	language, _, isClient := strings.Cut(rest, "-Client")
	if !isNacos || !isClient {
		return ""
	}
	return language
}

// mayShareProcess reports whether one program can have connections in both languages.
func mayShareProcess(a, b string) bool { return a == "" || b == "" || a == b }
