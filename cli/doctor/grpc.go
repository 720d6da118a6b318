package doctor

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/settings"
)

// gRPC checks whether the server supports HTTP/2 on the port that SDKs use.
func (e *checker) gRPC(host string, port int) {
	at := net.JoinHostPort(host, strconv.Itoa(port+settings.GRPCOffset))
	var secure *tls.Config
	if strings.HasPrefix(e.server.URL, "https:") {
		secure = e.server.Transport.TLSClientConfig
	}
	switch err := e.checkHTTP2(at, secure); {
	case err != nil && !isDialError(err) && e.hasProblem("ready"): // a starting server closes each connection
		e.add(stateWarning, "gRPC", "%s is open, but accepted no client; check again when the server is ready", at)
		return
	case err != nil:
		e.add(stateError, "gRPC", "SDK 2.x and 3.x clients connect to %s (server port + %d), which failed: %v. Open this port, or see Ports in docs/server.md", at, settings.GRPCOffset, err)
		return
	}
	switch err := e.keepsConnection(at, secure); {
	case errors.Is(err, errConnectionPerCall):
		e.add(stateError, "gRPC", "%s: %v", at, err)
	case err != nil:
		e.add(stateWarning, "gRPC", "reachable at %s, but it accepted no client: %s", at, firstLine(err))
	default:
		e.add(stateOK, "gRPC", "reachable at %s, the default port of SDKs", at)
	}
}

func isDialError(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "dial"
}

// checkHTTP2 sends the HTTP/2 preface, over TLS unless secure is nil, and checks the response.
func (e *checker) checkHTTP2(at string, secure *tls.Config) error {
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", at)
	if err != nil {
		return err
	}
	defer conn.Close()
	if end, ok := ctx.Deadline(); ok {
		if err := conn.SetDeadline(end); err != nil {
			return err
		}
	}
	if secure != nil {
		secure = secure.Clone()
		secure.NextProtos = []string{"h2"}
		conn = tls.Client(conn, secure)
	}
	const kindOfSettings = 4
	frame := []byte{0, 0, 0, kindOfSettings, 0, 0, 0, 0, 0}
	if _, err := conn.Write(append([]byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), frame...)); err != nil {
		return err
	}
	if _, err := io.ReadFull(conn, frame); err != nil || frame[3] != kindOfSettings {
		return errors.New("the server does not support HTTP/2")
	}
	return nil
}

// errConnectionPerCall means that a proxy forwards each gRPC call over a separate connection.
var errConnectionPerCall = errors.New("a proxy opens a connection per request, as nginx does with grpc_pass, so SDKs cannot stay connected; forward the port as TCP (nginx: stream)")

// keepsConnection sends two calls to a server over one connection. It returns errConnectionPerCall if they arrived at the
// server on different connections. The server answers a ServerCheckRequest with the id of the connection that
// carried it. The first call is held open, so that a proxy can't reuse its connection for the second.
func (e *checker) keepsConnection(at string, secure *tls.Config) error {
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	protocols := new(http.Protocols)
	protocols.SetHTTP2(secure != nil)
	protocols.SetUnencryptedHTTP2(secure == nil)
	transport := &http.Transport{Protocols: protocols, TLSClientConfig: secure.Clone()}
	defer transport.CloseIdleConnections()
	scheme := "http"
	if secure != nil {
		scheme = "https"
	}
	ask := func(body io.Reader) (string, error) {
		req, err := http.NewRequestWithContext(ctx, http.MethodPost, scheme+"://"+at+"/Request/request", body)
		if err != nil {
			return "", err
		}
		req.Header.Set("Content-Type", "application/grpc")
		req.Header.Set("Te", "trailers")
		res, err := transport.RoundTrip(req)
		if err != nil {
			return "", err
		}
		defer res.Body.Close()
		b, err := io.ReadAll(io.LimitReader(res.Body, 1<<16))
		if err != nil {
			return "", err
		}
		id := connectionID.FindSubmatch(b)
		if id == nil && bytes.Contains(b, []byte("ErrorResponse")) {
			return "", errors.New("the node refuses new clients; see its /readyz")
		}
		if id == nil {
			return "", fmt.Errorf("response without a connection ID (status %d, gRPC %s)", res.StatusCode, res.Header.Get("Grpc-Status"))
		}
		return string(id[1]), nil
	}
	type answer struct {
		id  string
		err error
	}
	reader, send := io.Pipe()
	first := make(chan answer, 1)
	go func() {
		id, err := ask(reader)
		_ = reader.CloseWithError(io.ErrClosedPipe) // unblocks send.Write
		first <- answer{id, err}
	}()
	check := serverCheck()
	_, err := send.Write(check[:1]) // starts the call without finishing it
	second := ""
	if err == nil {
		second, err = ask(bytes.NewReader(check))
	}
	if err == nil {
		_, err = send.Write(check[1:])
	}
	_ = send.Close()
	a := <-first
	if err = errors.Join(err, a.err); err == nil && a.id != second {
		err = errConnectionPerCall
	}
	return err
}

var connectionID = regexp.MustCompile(`"connectionId":"([^"]+)"`)

// serverCheck returns a gRPC frame with a ServerCheckRequest. It encodes the protobuf message Payload by
// hand: field 2 is the metadata with the type, field 3 is the body.
func serverCheck() []byte {
	field := func(number byte, value []byte) []byte {
		const lengthDelimited = 2
		return append([]byte{number<<3 | lengthDelimited, byte(len(value))}, value...)
	}
	payload := append(field(2, field(3, []byte("ServerCheckRequest"))), field(3, field(2, []byte("{}")))...)
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(payload))), payload...)
}
