package settings

import (
	"net"
	"net/mail"
	"net/url"
)

// checkMail validates the settings of the SMTP server and the URL of the console.
func (s Settings) checkMail(add func(*Error)) {
	if u, err := url.Parse(s.ConsoleURL); s.ConsoleURL != "" && (err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http") {
		add(wrong("console-url", s.ConsoleURL, "must be a URL such as https://nacre.example.com"))
	}
	add(oneOf("smtp-tls", s.SMTPTLS, "starttls", "on", "off"))
	if s.SMTPAddr == "" {
		for _, name := range []string{"smtp-from", "smtp-username", "smtp-password"} {
			if v := find(name).get(&s); v != "" {
				add(wrong(name, v, "is only used with smtp-addr; set that, or remove this setting"))
			}
		}
		return
	}
	if host, port, err := net.SplitHostPort(s.SMTPAddr); err != nil || host == "" || port == "" {
		add(wrong("smtp-addr", s.SMTPAddr, "must be a host and port, such as mail.example.com:587"))
	}
	if _, err := mail.ParseAddress(s.SMTPFrom); err != nil {
		add(wrong("smtp-from", s.SMTPFrom, "must be a mail address, such as nacre@example.com"))
	}
	if s.SMTPUsername != "" && s.SMTPTLS == "off" {
		add(wrong("smtp-tls", s.SMTPTLS, "would send the password unencrypted; use starttls or on, or remove smtp-username"))
	}
}
