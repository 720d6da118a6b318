// Package setuplink keeps the secret of the setup link in the data folder, so that commands on the server's machine don't need
// the log. Only the server's user and root can read the file, and they can already reset any password.
package setuplink

import (
	"encoding/json"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/platform"
)

const (
	// Path is the path of a setup link, without its secret.
	Path = "/console/setup/"

	fileName = "setup.json"
	// lockName is the file that a server locks while it uses the data folder.
	lockName = "nacre.lock"
)

// record is the content of the file.
type record struct {
	Secret string `json:"secret"`
	// Address is the address on which the server listens, and Network is the result of thisNetwork there.
	Address string `json:"address"`
	Network string `json:"network"`
}

// thisNetwork tells apart the machines and containers that may share a folder, because each has its own loopback addresses.
func thisNetwork() string {
	host, _ := os.Hostname()
	namespace, _ := os.Readlink("/proc/self/ns/net") // only Linux has it
	return host + " " + namespace
}

// Save stores the secret of the server that listens on an address.
func Save(dataDir, address, secret string) error {
	b, err := json.Marshal(record{Secret: secret, Address: address, Network: thisNetwork()})
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dataDir, fileName), append(b, '\n'))
}

// Remove deletes the stored secret, if there is one. A server must call it before it closes its port.
func Remove(dataDir string) {
	_ = os.Remove(filepath.Join(dataDir, fileName)) // Find also ignores the file of a server that isn't running
}

// Find returns the secret in a data folder, or "". It returns it only if the folder's server is running and is the one that
// listens on `target`, an IP address with a port, so that the secret is never sent to another program.
func Find(dataDir, target string) string {
	path := filepath.Join(dataDir, fileName)
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	var r record
	b, err := bounded.ReadFile(path)
	if err != nil || json.Unmarshal(b, &r) != nil {
		return ""
	}
	if r.Network != thisNetwork() || !reaches(target, r.Address) || !platform.IsLocked(filepath.Join(dataDir, lockName)) {
		return ""
	}
	return r.Secret
}

// reaches reports whether a connection to `target` certainly ends at the listener of this machine with that address.
// A name such as localhost isn't certain, because another program may listen on one of its other addresses.
func reaches(target, listener string) bool {
	to, errTo := netip.ParseAddrPort(target)
	on, errOn := netip.ParseAddrPort(listener)
	if errTo != nil || errOn != nil || to.Port() != on.Port() {
		return false
	}
	if on.Addr().IsUnspecified() {
		return to.Addr() == netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	return to.Addr() == on.Addr()
}

var inLink = regexp.MustCompile(Path + `([A-Za-z0-9_-]+)`)

// SecretOf returns the secret in a text, which is a setup link, a log line with one, or the secret itself.
// Of several links, the last one counts.
func SecretOf(text string) string {
	if links := inLink.FindAllStringSubmatch(text, -1); links != nil {
		return links[len(links)-1][1]
	}
	return strings.TrimSpace(text)
}
