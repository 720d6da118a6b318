package settings

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// ServiceFile is the settings file of the packages' systemd unit.
const ServiceFile = "/etc/nacre/nacre.yml"

// ServiceRoot reports whether a settings file is etc/nacre/nacre.yml, and returns the path in front of that, usually "".
func ServiceRoot(settingsFile string) (root string, isService bool) {
	path, _ := filepath.Abs(settingsFile) // "" after an error
	return strings.CutSuffix(filepath.ToSlash(path), ServiceFile)
}

// addServiceEnv adds the variables of etc/default/nacre that env lacks, if the settings file is etc/nacre/nacre.yml.
// It returns their sources.
func addServiceEnv(env map[string]string, settingsFile string) (map[string]Source, error) {
	root, isService := ServiceRoot(settingsFile)
	if !isService {
		return nil, nil
	}
	path := filepath.FromSlash(root + "/etc/default/nacre")
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the service's variables: %w; run this command as root", err)
	}
	sources := make(map[string]Source)
	for name, value := range environ(parseEnvFile(string(text))) {
		if _, isSet := env[name]; !isSet {
			env[name] = value
			sources[name] = Source("file " + path)
		}
	}
	return sources, nil
}

const envQuotes = `(?:'([^']*)'|"((?:[^"\\]|\\.)*)")[ \t]*`

// parseEnvFile returns the NAME=value pairs of an EnvironmentFile, as systemd.exec(5) defines it. Unlike a shell,
// systemd ignores lines with "export", expands nothing, and has no comments after a value.
func parseEnvFile(text string) (pairs []string) {
	var (
		assignment   = regexp.MustCompile(`(?ms)^[ \t]*(\w+)[ \t]*=[ \t]*((?:` + envQuotes + `)*)((?:[^\\\r\n]|\\.)*)`)
		quoted       = regexp.MustCompile(`(?s)` + envQuotes)
		quotedEscape = regexp.MustCompile("\\\\(?:\n|([\"\\\\$`]))")
		bareEscape   = regexp.MustCompile(`\\(?:\n|(.))`)
	)
	for _, match := range assignment.FindAllStringSubmatch(text, -1) {
		var value strings.Builder
		for _, part := range quoted.FindAllStringSubmatch(match[2], -1) {
			value.WriteString(part[1] + quotedEscape.ReplaceAllString(part[2], "$1"))
		}
		bare := strings.TrimRight(match[len(match)-1], " \t")
		pairs = append(pairs, match[1]+"="+value.String()+bareEscape.ReplaceAllString(bare, "$1"))
	}
	return pairs
}
