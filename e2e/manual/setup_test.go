package manual

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

var (
	// installerCall matches what a fake installer prints, and captures the arguments among which the packages are.
	installerCall = regexp.MustCompile(`(?m)^called: .*(?:apt-get -qq install| download| conda-forge|--target .cache/zig) (.*)$`)
	announcement  = regexp.MustCompile(`(?m)^setup:   with .*?: (.*)$`)
)

// TestSetupNamesPackagesBeforeItInstalls checks the README's promise on a machine that has only Go and package managers.
func TestSetupNamesPackagesBeforeItInstalls(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ name, targets, installed string }{
		{name: "apt-get", targets: "test sdk", installed: "maven"},
		{name: "PostgreSQL", targets: "torture", installed: "postgresql"},
		{name: "micromamba", targets: "test-system compose", installed: "docker-compose=2"},
		{name: "unpacked packages", targets: "test-system", installed: "prometheus"},
		{name: "pip", targets: "dist", installed: "ziglang"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			out := runSetup(t, tt.targets)
			beforeFirstCall, _, _ := strings.Cut(out, "called: ")
			var announced, installed []string
			for _, m := range announcement.FindAllStringSubmatch(beforeFirstCall, -1) {
				announced = append(announced, strings.Fields(m[1])...)
			}
			for _, m := range installerCall.FindAllStringSubmatch(out, -1) {
				installed = append(installed, strings.Fields(m[1])...)
			}
			if !strings.Contains(strings.Join(installed, " "), tt.installed) {
				t.Errorf("the script installs %q, want also %s:\n%s", installed, tt.installed, out)
			}
			unannounced := slices.DeleteFunc(installed, func(arg string) bool { return arg[0] == '-' || slices.Contains(announced, arg) })
			if len(unannounced) > 0 {
				t.Errorf("the script installs %q, want them named before it changes anything:\n%s", unannounced, out)
			}
		})
	}
}

// runSetup runs a copy of scripts/setup.sh, whose installers only print their arguments, and returns all output.
func runSetup(t *testing.T, targets string) string {
	t.Helper()
	dir := t.TempDir()
	const printsCall = `echo "called: ${0##*/} $*" >&2`
	scripts := map[string]string{
		"scripts/setup.sh": read(t, "scripts/setup.sh"), "scripts/mysqld.sh": "false",
		"bin/id": "echo 1000", "bin/sudo": `[ "$*" = "-n true" ] || ` + printsCall,
		"bin/apt-get": printsCall, "bin/micromamba": printsCall, "bin/pip3": printsCall,
		"bin/go": "", "bin/gcc": "", "bin/dockerd": "", "bin/x86_64-w64-mingw32-gcc": "", "bin/zip": "",
	}
	err := errors.Join(os.Mkdir(filepath.Join(dir, "bin"), 0o700), os.Mkdir(filepath.Join(dir, "scripts"), 0o700))
	syscall.ForkLock.RLock() // see newShell
	for name, text := range scripts {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text+"\n"), 0o700))
	}
	syscall.ForkLock.RUnlock()
	for _, name := range strings.Fields("awk chmod dirname mkdir rm") {
		path, notFound := exec.LookPath(name)
		err = errors.Join(err, notFound, os.Symlink(path, filepath.Join(dir, "bin", name)))
	}
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "scripts/setup.sh"), strings.Fields(targets)...)
	cmd.Env = []string{"PATH=" + filepath.Join(dir, "bin")}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("setup.sh %s: %v, want success\n%s", targets, err, out)
	}
	return string(out)
}
