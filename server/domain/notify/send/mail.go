package send

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/textproto"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/format"
)

// MailConfig is the SMTP server for mail.
type MailConfig struct {
	// Addr is the server's address, host:port. Without it, mail can't be sent.
	Addr string
	// TLS is "starttls", "on" (implicit TLS) or "off".
	TLS                string
	Username, Password string
	From               string
}

// errNoServer is the error for mail without an SMTP server.
var errNoServer = &finalError{fault.New(fault.Invalid, "no SMTP server is configured; set smtp-addr")}

// partialError is the error for mail that the server refused for some recipients and accepted for others, in this
// attempt or an earlier one.
type partialError struct {
	error
	// retry lists the refused recipients. It is empty if all refusals are permanent.
	retry []string
}

// mail sends a message by email to the recipients that haven't got it, with the same Message-ID in all attempts. It
// returns a partialError if only some recipients have it afterwards.
func (s *Sender) mail(ctx context.Context, t *notify.Target, d *notify.Delivery, text format.Text) (code int, err error) {
	if s.cfg.Mail.Addr == "" {
		return 0, errNoServer
	}
	m := mail.NewMsg()
	if err := errors.Join(m.From(s.cfg.Mail.From), m.To(t.Recipients...)); err != nil {
		return 0, &finalError{err}
	}
	m.SetMessageIDWithValue(d.ID + "@nacre")
	m.SetDateWithValue(s.cfg.Clock.Now())
	m.SetGenHeader("Auto-Submitted", "auto-generated")
	m.Subject("[Nacre] " + text.Title)
	m.SetBodyString(mail.TypeTextPlain, format.Plain(text))
	m.AddAlternativeString(mail.TypeTextHTML, format.HTML(text))
	if code, err = s.transmit(ctx, m, t.Recipients, d.Remaining); code == 0 && ctx.Err() != nil && fault.KindOf(err) != fault.Invalid {
		err = ctx.Err()
	}
	return code, err
}

// transmit sends m to the recipients that the server accepts; the library would send it to all or none. `to` are the
// recipients of m. If `only` isn't empty, the others already have the mail.
func (s *Sender) transmit(ctx context.Context, m *mail.Msg, to, only []string) (code int, err error) {
	from, err := m.GetSender(false)
	if err != nil {
		return 0, &finalError{err}
	}
	paths, err := m.GetRecipients()
	if err != nil {
		return 0, &finalError{err}
	}
	c, err := s.connect(ctx)
	if err != nil {
		return 0, err
	}
	defer func() { _ = c.Quit() }() // an error doesn't undo a delivery
	if err := c.Mail(from); err != nil {
		return replyOf(fmt.Errorf("sender %s: %w", from, err))
	}
	var refused []string
	var reasons []error
	accepted, temporary := 0, false
	for i, address := range to {
		if len(only) > 0 && !slices.Contains(only, address) {
			continue
		}
		err := c.Rcpt(paths[i])
		if err == nil {
			accepted++
			continue
		}
		if code, _ = replyOf(err); code == 0 {
			return 0, err
		}
		refused, reasons, temporary = append(refused, address), append(reasons, fmt.Errorf("recipient %s: %w", address, err)), temporary || code < 500
	}
	if accepted > 0 {
		if err := writeMail(c, m); err != nil {
			return replyOf(err)
		}
	}
	switch err = errors.Join(reasons...); {
	case err == nil:
		return 250, nil
	case accepted == 0 && len(only) == 0 && temporary:
		return code, err
	case accepted == 0 && len(only) == 0:
		return code, &finalError{err}
	case temporary:
		return code, &partialError{err, refused}
	}
	return 250, &partialError{error: err}
}

func writeMail(c *smtp.Client, m *mail.Msg) error {
	w, err := c.Data()
	if err != nil {
		return err
	}
	if _, err := m.WriteTo(w); err != nil {
		return err
	}
	return w.Close()
}

// replyOf returns the SMTP status of an error, 0 for none, and the error, which is final if the refusal is permanent.
func replyOf(err error) (int, error) {
	reply, ok := errors.AsType[*textproto.Error](err)
	switch {
	case !ok:
		return 0, err
	case reply.Code >= 500:
		return reply.Code, &finalError{err}
	}
	return reply.Code, err
}

// mechanisms are the ways to log in, in the order of the attempts. Servers offer mechanisms that don't work for all
// accounts, so the strongest one isn't enough. The library uses PLAIN and LOGIN only with TLS.
var mechanisms = []mail.SMTPAuthType{mail.SMTPAuthAutoDiscover, mail.SMTPAuthPlain, mail.SMTPAuthLogin}

// connect connects to the SMTP server and logs in. The connection is closed when ctx ends.
func (s *Sender) connect(ctx context.Context) (*smtp.Client, error) {
	connected := false
	dial := func(dialing context.Context, network, address string) (net.Conn, error) {
		conn, err := s.cfg.Dial(dialing, network, address)
		if connected = err == nil; connected {
			context.AfterFunc(ctx, func() { conn.Close() })
		}
		return conn, err
	}
	var rejected error
	first := int(s.mechanism.Load())
	for i := range mechanisms {
		at := (first + i) % len(mechanisms)
		client, err := s.mailClient(dial, mechanisms[at])
		if err != nil {
			return nil, err
		}
		c, err := client.DialToSMTPClientWithContext(ctx)
		switch {
		case err == nil:
			s.mechanism.Store(int32(at))
			return c, nil
		case errors.Is(err, mail.ErrNoSupportedAuthDiscovered):
			return nil, errors.New("the SMTP server offers no login with a password; for OAuth, send through a relay")
		case errors.Is(err, mail.ErrPlainAuthNotSupported), errors.Is(err, mail.ErrLoginAuthNotSupported):
		case strings.HasPrefix(err.Error(), "SMTP AUTH failed"):
			rejected = cmp.Or(rejected, err)
		case rejected == nil && connected && s.cfg.Mail.TLS != "on" && (ctx.Err() != nil || errors.Is(err, os.ErrDeadlineExceeded)):
			return nil, fault.New(fault.Invalid, "no response within %s; if the SMTP server expects TLS from the start, set smtp-tls to on", s.cfg.Timeout)
		default:
			return nil, cmp.Or(rejected, err)
		}
	}
	return nil, cmp.Or(rejected, errors.New("the SMTP server offers no usable login"))
}

func (s *Sender) mailClient(open mail.DialContextFunc, mechanism mail.SMTPAuthType) (*mail.Client, error) {
	c := s.cfg.Mail
	host, port, err := net.SplitHostPort(c.Addr)
	if err != nil {
		return nil, err
	}
	number, err := strconv.Atoi(port)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{ServerName: host, RootCAs: s.cfg.Roots, MinVersion: tls.VersionTLS12}
	policy, dial := mail.TLSMandatory, open
	switch c.TLS {
	case "off":
		policy = mail.NoTLS
	case "on":
		// Dial TLS here, because the library's own TLS option ignores the custom dialer and then refuses to log in.
		policy = mail.TLSOpportunistic
		dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := open(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return tls.Client(conn, config), nil
		}
	}
	options := []mail.Option{mail.WithPort(number), mail.WithTimeout(s.cfg.Timeout), mail.WithTLSConfig(config), mail.WithTLSPolicy(policy), mail.WithDialContextFunc(dial)}
	if c.Username != "" {
		options = append(options, mail.WithSMTPAuth(mechanism), mail.WithUsername(c.Username), mail.WithPassword(c.Password))
	}
	return mail.NewClient(host, options...)
}
