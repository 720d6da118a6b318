package scenario

import (
	"crypto/tls"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// Target is a server to measure.
type Target struct {
	Name     string
	Addr     string // host:port of the HTTP API
	GRPCAddr string
	PID      int // process ID of the server, 0 if unknown
	User     string
	Password string
	TLS      *tls.Config // trusts the certificate of the server; nil if it has none
}

// grpcOffset is the offset of the gRPC port from the HTTP port.
const grpcOffset = 1000

// NewTarget returns the target at addr (host:port). auth is user:password, or "".
func NewTarget(name, addr string, pid int, auth string) (Target, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return Target{}, fmt.Errorf("server address %q: %w", addr, err)
	}
	number, err := strconv.Atoi(port)
	if err != nil {
		return Target{}, fmt.Errorf("server address %q: %w", addr, err)
	}
	user, password, _ := strings.Cut(auth, ":")
	return Target{
		Name:     name,
		Addr:     addr,
		GRPCAddr: net.JoinHostPort(host, strconv.Itoa(number+grpcOffset)),
		PID:      pid,
		User:     user,
		Password: password,
	}, nil
}

// ParseTargets parses a comma-separated list of name=addr=pid[=user:password].
func ParseTargets(list, auth string) ([]Target, error) {
	var targets []Target
	for _, item := range strings.Split(list, ",") {
		parts := strings.SplitN(item, "=", 4)
		if len(parts) < 3 {
			return nil, fmt.Errorf("-compare %q: must be name=addr=pid[=user:password]", item)
		}
		itemAuth := auth
		if len(parts) == 4 {
			itemAuth = parts[3]
		}
		pid, err := strconv.Atoi(parts[2])
		if err != nil {
			return nil, fmt.Errorf("-compare %q: process ID: %w", item, err)
		}
		target, err := NewTarget(parts[0], parts[1], pid, itemAuth)
		if err != nil {
			return nil, err
		}
		targets = append(targets, target)
	}
	return targets, nil
}
