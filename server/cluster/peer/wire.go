package peer

import (
	"context"
	"errors"
	"net"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/mem"

	"github.com/nacre-server/nacre/server/cluster/link"
)

// codec passes messages through as bytes. Values must be *[]byte.
type codec struct{}

func (codec) Name() string { return "nacre-bytes" }

func (codec) Marshal(v any) (mem.BufferSlice, error) {
	b, ok := v.(*[]byte)
	if !ok {
		return nil, errors.New("not bytes")
	}
	return mem.BufferSlice{mem.SliceBuffer(*b)}, nil
}

func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	b, ok := v.(*[]byte)
	if !ok {
		return errors.New("not bytes")
	}
	*b = data.Materialize()
	return nil
}

// caller is the node that opened an incoming connection.
type caller struct{ id string }

// AuthType implements credentials.AuthInfo.
func (caller) AuthType() string { return "link" }

// GetCommonAuthInfo tells gRPC that package link has secured the connection.
func (caller) GetCommonAuthInfo() credentials.CommonAuthInfo {
	return credentials.CommonAuthInfo{SecurityLevel: credentials.PrivacyAndIntegrity}
}

// serverCredentials performs no handshake. It passes gRPC the identity of the node, which package link has already
// authenticated.
type serverCredentials struct {
	credentials.TransportCredentials
}

func (serverCredentials) ServerHandshake(nc net.Conn) (net.Conn, credentials.AuthInfo, error) {
	c, ok := nc.(*link.Conn)
	if !ok {
		return nil, nil, errors.New("not a connection of package link")
	}
	return nc, caller{c.Peer()}, nil
}

func (serverCredentials) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "link"}
}

func (c serverCredentials) Clone() credentials.TransportCredentials { return c }

// clientCredentials performs no handshake, because the dialer returns a connection that package link has
// already secured.
type clientCredentials struct{ serverCredentials }

func (clientCredentials) ClientHandshake(_ context.Context, _ string, nc net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nc, caller{}, nil
}

func (c clientCredentials) Clone() credentials.TransportCredentials { return c }
