package sdks

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// forwardedIP is where a provider listens behind a forwarder.
const forwardedIP = "127.0.0.1"

const forwarderConfig = `load_module %s;
user root;
daemon off;
master_process off;
pid nginx.pid;
events {}
stream {
    server {
        listen %s:%d-%d;
        proxy_pass %s:$server_port;
    }
}
`

// coverPorts puts the way's forwarder or firewall in front of a provider that hasn't started yet.
func (f *fleet) coverPorts(m *member) error {
	switch f.options.Way {
	case Forwarder:
		return f.startForwarder(m)
	case Firewall:
		return f.changeFirewall(m, f.lab.DropPorts)
	}
	return nil
}

// closePorts makes the ports of a live provider refuse the nodes' probes. The provider doesn't deregister.
func (f *fleet) closePorts(m *member) (err error) {
	switch f.options.Way {
	case Forwarder:
		m.forwarder.kill()
	case Firewall:
		err = f.changeFirewall(m, f.lab.StopDroppingPorts)
	}
	_, writeErr := fmt.Fprintln(m.input)
	return errors.Join(err, writeErr, eventually(func() error { return m.expect("closed", "true") }))
}

func (f *fleet) changeFirewall(m *member, change func(from, to, first, last int) error) (err error) {
	for _, node := range f.lab.IDs() {
		err = errors.Join(err, change(node, m.host, firstPort, m.lastPort()))
	}
	return err
}

// startForwarder runs nginx as a sidecar: it listens on the registered ports, and outlives the provider.
func (f *fleet) startForwarder(m *member) error {
	module, err := filepath.Abs(streamModule)
	if err != nil {
		return err
	}
	dir := filepath.Join(f.dir, m.name, "forwarder")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	config := fmt.Sprintf(forwarderConfig, module, m.ip, firstPort, m.lastPort(), forwardedIP)
	if err := os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(config), 0o644); err != nil {
		return err
	}
	forwarder := &process{}
	cmd := f.lab.Command(m.host, nginxBinary, "-p", dir, "-c", "nginx.conf", "-e", "error.log")
	if err := forwarder.start(cmd, dir, func(_, _ string) {}); err != nil {
		return err
	}
	m.forwarder = forwarder
	f.forwarders = append(f.forwarders, forwarder)
	return eventually(func() error {
		_, err := os.Stat(filepath.Join(dir, "nginx.pid")) // written when it listens
		return err
	})
}

// checkDeadPortsOpen fails if the forwarder of a dead provider has exited, which would make a scene too easy.
func (f *fleet) checkDeadPortsOpen() (err error) {
	for _, m := range f.members {
		if !m.isAlive() && m.forwarder != nil && m.forwarder.hasEnded() {
			err = errors.Join(err, fmt.Errorf("the forwarder of %s has exited", m.name))
		}
	}
	return err
}

// listenIP returns the address on which the provider itself listens.
func (m *member) listenIP() string {
	if m.forwarder != nil {
		return forwardedIP
	}
	return m.ip
}

func (m *member) lastPort() int { return firstPort + m.sdk.ports - 1 }
