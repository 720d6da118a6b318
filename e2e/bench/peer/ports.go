package peer

import (
	"fmt"
	"net"
	"strconv"
)

// grpcOffset is the offset of the gRPC port from the HTTP port.
const grpcOffset = 1000

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// freePorts returns a port P such that P, P+1000 and P+2000 are free. r-nacos uses all three.
func freePorts() (int, error) {
	for range 100 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return 0, err
		}
		port := l.Addr().(*net.TCPAddr).Port
		l.Close()
		if port+2000 <= 65535 && isFree(port+1000) && isFree(port+2000) {
			return port, nil
		}
	}
	return 0, fmt.Errorf("no free ports found")
}

func isFree(port int) bool {
	l, err := net.Listen("tcp", loopback(port))
	if err != nil {
		return false
	}
	l.Close()
	return true
}
