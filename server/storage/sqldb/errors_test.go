package sqldb

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"

	driversql "github.com/go-sql-driver/mysql"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestConnectionErrorsSuggestFix(t *testing.T) {
	m := &DB{name: "nacos at db:3306", database: "nacos"}
	for _, tt := range []struct {
		name string
		err  error
		want string
	}{
		{"server requires TLS", &driversql.MySQLError{Number: 3159, Message: "Connections using insecure transport are prohibited"}, "remove tls=false from the DSN"},
		{"server without TLS", driversql.ErrNoTLS, "remove tls=… from the DSN"},
		{"unknown authority", &tls.CertificateVerificationError{Err: errors.New("signed by unknown authority")}, "signed by unknown authority. Set SSL_CERT_FILE to the file with its CA certificate"},
		{"removed login plugin", &driversql.MySQLError{Number: 1524, Message: "Plugin 'mysql_native_password' is not loaded"}, "IDENTIFIED WITH caching_sha2_password"},
		{"statements in the binary log", &driversql.MySQLError{Number: 1665, Message: "impossible to write to binary log"}, "set binlog_format=ROW"},
	} {
		err := m.readFault(t.Context(), fmt.Errorf("connect: %w", tt.err))
		if text := fault.TextOf(err); fault.KindOf(err) != fault.Invalid || !strings.Contains(text, tt.want) || !strings.Contains(text, m.name) {
			t.Errorf("%s: %v is of kind %v, want %q", tt.name, err, fault.KindOf(err), tt.want)
		}
	}
}

func TestConflictsBetweenClusterMembersAreRetried(t *testing.T) {
	for _, tt := range []struct {
		number  uint16
		message string
		want    cause
	}{
		{1213, "Deadlock found when trying to get lock; try restarting transaction", causeBusy},
		{1180, "Got error 149 - 'Lock deadlock; Retry transaction' during COMMIT", causeBusy},
		{1180, "Got error 28 - 'No space left on device' during COMMIT", causeFull},
		{3101, "Plugin instructed the server to rollback the current transaction.", causeBusy},
	} {
		if got := causeOf(&driversql.MySQLError{Number: tt.number, Message: tt.message}); got != tt.want {
			t.Errorf("%d %s: cause %d, want %d", tt.number, tt.message, got, tt.want)
		}
	}
}

func TestStartWaitsForCertificateToBecomeValid(t *testing.T) {
	early := &tls.CertificateVerificationError{Err: x509.CertificateInvalidError{Cert: &x509.Certificate{}, Reason: x509.Expired}}
	err := (&DB{}).readFault(t.Context(), early)
	if fault.KindOf(err) != fault.Unavailable || !strings.Contains(fault.TextOf(err), "this machine's clock") {
		t.Error(err)
	}
}

func TestUnreachableDatabaseKeepsTheWordsOfTheDriver(t *testing.T) {
	m := &DB{name: "nacos at db:3306"}
	for want, cause := range map[string]error{
		"tls: handshake failure": &net.OpError{Op: "remote error", Err: errors.New("tls: handshake failure")},
		"i/o timeout":            &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded},
		"invalid connection":     driversql.ErrInvalidConn,
		"unexpected EOF":         io.ErrUnexpectedEOF,
	} {
		err := fmt.Errorf("connect: %w", cause)
		for _, got := range []error{m.readFault(t.Context(), err), m.refusedWrites(err)} {
			if text := fault.TextOf(got); !strings.HasSuffix(text, "can't be reached: "+want) {
				t.Errorf("the message is %q, want the reason %q", text, want)
			}
		}
	}
}
