package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/mem"

	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

const (
	callTimeout = 10 * time.Second
	// syncInterval is how often an idle connection sends a request, on average. The times vary, so that the load is even
	// although all applications start at once.
	syncInterval = 5 * time.Second
	// maxMessage leaves room for the largest configuration as JSON.
	maxMessage = 64 << 20
)

type object = map[string]any

// connection speaks the gRPC protocol of the Nacos SDKs 2 and 3.
type connection struct {
	grpc   *grpc.ClientConn
	stream grpc.ClientStream
	ip     string
	// notified signals that the server has accepted the connection, or that a configuration has changed.
	notified chan struct{}
	ended    chan struct{}
	// redirectPort is the HTTP port of the node to which the server has sent the client, if any. Read it only after `ended`.
	redirectPort string
}

// connect opens a connection for the module "config" or "naming". The caller must close it.
func connect(ctx context.Context, address string, a *app, module string) (*connection, error) {
	conn, err := grpc.NewClient("passthrough:///"+address,
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy(),
		grpc.WithReadBufferSize(4<<10), grpc.WithWriteBufferSize(4<<10),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(bytesCodec{}), grpc.MaxCallRecvMsgSize(maxMessage)))
	if err != nil {
		return nil, err
	}
	c := &connection{grpc: conn, ip: a.clientIP, notified: make(chan struct{}, 1), ended: make(chan struct{})}
	if err := c.setUp(ctx, a, module); err != nil {
		_ = conn.Close()
		return nil, err
	}
	go c.receive()
	c.wait(ctx)
	return c, nil
}

func (c *connection) setUp(ctx context.Context, a *app, module string) error {
	_, err := c.call(ctx, "ServerCheckRequest", object{})
	if err != nil {
		return err
	}
	c.stream, err = c.grpc.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, "/BiRequestStream/requestBiStream")
	if err != nil {
		return err
	}
	return c.stream.SendMsg(c.encode("ConnectionSetupRequest", object{
		"clientVersion": "Nacre-Demo-Client:v3.0.0", "tenant": a.namespace, "abilityTable": object{},
		"labels": object{"source": "sdk", "module": module, "AppName": a.name},
	}))
}

func (c *connection) close() {
	_ = c.grpc.Close()
	<-c.ended
}

// wait returns after a notification or about syncInterval. It reports whether the connection is still open.
func (c *connection) wait(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-c.ended:
		return false
	case <-c.notified:
	case <-time.After(time.Duration(vary(float64(syncInterval), .9))):
	}
	return true
}

// receive acknowledges the server's requests until the stream ends, or the server asks the client to move.
func (c *connection) receive() {
	defer close(c.ended)
	for {
		var raw []byte
		if c.stream.RecvMsg(&raw) != nil {
			return
		}
		m, err := decode(raw)
		if err != nil || m.kind == "ConnectResetRequest" {
			c.redirectPort = m.ServerPort
			return
		}
		response := strings.TrimSuffix(m.kind, "Request") + "Response"
		if c.stream.SendMsg(c.encode(response, object{"requestId": m.RequestID, "resultCode": resultOK})) != nil {
			return
		}
		// The acknowledgement comes first, so that a client that is in sync has no push pending.
		if m.kind == "SetupAckRequest" || m.kind == "ConfigChangeNotifyRequest" {
			select {
			case c.notified <- struct{}{}:
			default:
			}
		}
	}
}

const (
	resultOK           = 200
	codeConfigNotFound = 300
)

// message has the fields of the server's messages that the applications use.
type message struct {
	kind                  string
	RequestID, Message    string
	ResultCode, ErrorCode int
	Content, MD5          string
	ServerPort            string
	ChangedConfigs        []struct{ DataID string }
}

// call sends a request. A missing configuration is not an error, but has no content.
func (c *connection) call(ctx context.Context, kind string, body object) (message, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var raw []byte
	if err := c.grpc.Invoke(ctx, "/Request/request", c.encode(kind, body), &raw); err != nil {
		return message{}, err
	}
	m, err := decode(raw)
	if err == nil && m.ResultCode != resultOK && m.ErrorCode != codeConfigNotFound {
		err = fmt.Errorf("%s: %s", kind, m.Message)
	}
	return m, err
}

func (c *connection) encode(kind string, body object) []byte {
	text, _ := json.Marshal(body) // it has only strings, numbers and booleans
	return payload.Encode(kind, c.ip, text)
}

func decode(raw []byte) (message, error) {
	envelope, err := payload.Decode(raw)
	if err != nil {
		return message{}, err
	}
	m := message{kind: string(envelope.Type)}
	err = json.Unmarshal(envelope.Body, &m)
	return m, err
}

// bytesCodec passes encoded messages through.
type bytesCodec struct{}

func (bytesCodec) Name() string { return "proto" }

func (bytesCodec) Marshal(v any) (mem.BufferSlice, error) {
	return mem.BufferSlice{mem.SliceBuffer(v.([]byte))}, nil
}

func (bytesCodec) Unmarshal(data mem.BufferSlice, v any) error {
	*v.(*[]byte) = data.Materialize()
	return nil
}
