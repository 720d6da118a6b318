// Package installation recognizes how Nacre is run, so that messages give only advice that fits. Nothing else may depend on it,
// because it is a guess.
package installation

import "os"

// Kind is a way to run a server.
type Kind int

// The kinds. Plain is a program that is started in any other way.
const (
	Plain Kind = iota
	Systemd
	Container
	Kubernetes
)

// Unit is the path of the packages' systemd unit.
const Unit = "/usr/lib/systemd/system/nacre.service"

// OfServer returns how this process is run.
func OfServer() Kind {
	switch {
	case os.Getenv("NOTIFY_SOCKET") != "":
		return Systemd
	case os.Getenv("KUBERNETES_SERVICE_HOST") != "":
		return Kubernetes
	case exists("/.dockerenv"), exists("/run/.containerenv"):
		return Container
	}
	return Plain
}

// HasService reports whether this machine runs systemd, and has the service of a package.
func HasService() bool { return exists(Unit) && exists("/run/systemd/system") }

// FileLimit names the place where the limit of open files is set, in words that need no translation.
func (k Kind) FileLimit() string {
	switch k {
	case Systemd:
		return "systemd: LimitNOFILE="
	case Container:
		return "--ulimit nofile; Compose: ulimits"
	case Kubernetes:
		return "containerd, CRI-O: RLIMIT_NOFILE"
	}
	return "ulimit -n"
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
