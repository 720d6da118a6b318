package send

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strconv"

	"github.com/wneessen/go-mail"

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

// partialError is the error for mail that the server refused for some recipients and accepted for others.
type partialError struct{ error }

// mail sends a message by email, with the same Message-ID in all attempts. If the server rejects a recipient, the
// message is sent to each recipient separately. It returns a partialError if only some recipients were accepted.
func (s *Sender) mail(ctx context.Context, t *notify.Target, d *notify.Delivery, text format.Text) (code int, err error) {
	if s.cfg.Mail.Addr == "" {
		return 0, errNoServer
	}
	code, err = s.sendMail(ctx, d, text, t.Recipients)
	var refused *mail.SendError
	if len(t.Recipients) == 1 || !errors.As(err, &refused) || refused.Reason != mail.ErrSMTPRcptTo || refused.IsTemp() {
		return code, err
	}
	delivered, problems := false, []error(nil)
	for _, to := range t.Recipients {
		if _, err := s.sendMail(ctx, d, text, []string{to}); err != nil {
			problems = append(problems, err)
		} else {
			delivered = true
		}
	}
	if !delivered {
		return code, err
	}
	return 250, &partialError{errors.Join(problems...)}
}

func (s *Sender) sendMail(ctx context.Context, d *notify.Delivery, text format.Text, to []string) (code int, err error) {
	m := mail.NewMsg()
	if err := errors.Join(m.From(s.cfg.Mail.From), m.To(to...)); err != nil {
		return 0, &finalError{err}
	}
	m.SetMessageIDWithValue(d.ID + "@nacre")
	m.SetDateWithValue(s.cfg.Clock.Now())
	m.SetGenHeader("Auto-Submitted", "auto-generated")
	m.Subject("[Nacre] " + text.Title)
	m.SetBodyString(mail.TypeTextPlain, format.Plain(text))
	m.AddAlternativeString(mail.TypeTextHTML, format.HTML(text))
	client, err := s.mailClient()
	if err != nil {
		return 0, err
	}
	// After the server has accepted the mail, an error only means that it closed the connection without a reply.
	if err = client.DialAndSendWithContext(ctx, m); err == nil || m.IsDelivered() {
		return 250, nil
	}
	var refused *mail.SendError
	if errors.As(err, &refused) && refused.ErrorCode() > 0 {
		if !refused.IsTemp() {
			err = &finalError{err}
		}
		return refused.ErrorCode(), err
	}
	return 0, err
}

func (s *Sender) mailClient() (*mail.Client, error) {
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
	policy, dial := mail.TLSMandatory, s.cfg.Dial
	switch c.TLS {
	case "off":
		policy = mail.NoTLS
	case "on":
		// Dial TLS here, because the library's own TLS option ignores the custom dialer and then refuses to log in.
		policy = mail.TLSOpportunistic
		dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := s.cfg.Dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return tls.Client(conn, config), nil
		}
	}
	options := []mail.Option{mail.WithPort(number), mail.WithTimeout(s.cfg.Timeout), mail.WithTLSConfig(config), mail.WithTLSPolicy(policy), mail.WithDialContextFunc(dial)}
	if c.Username != "" {
		options = append(options, mail.WithSMTPAuth(mail.SMTPAuthAutoDiscover), mail.WithUsername(c.Username), mail.WithPassword(c.Password))
	}
	return mail.NewClient(host, options...)
}
