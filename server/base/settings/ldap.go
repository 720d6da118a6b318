package settings

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/ldap"
)

// LDAP returns the configuration of the LDAP directory. Call it only if LDAPURL is set.
func (s Settings) LDAP() (ldap.Config, error) {
	password, err := s.ldapPassword()
	return ldap.Config{
		URLs: s.LDAPURL, StartTLS: s.LDAPStartTLS, CAFile: s.LDAPCAFile, BindDN: s.LDAPBindDN, BindPassword: password, BaseDN: s.LDAPBaseDN, UserFilter: s.LDAPUserFilter,
		GroupBaseDN: s.LDAPGroupBaseDN, GroupFilter: s.LDAPGroupFilter, Roles: s.LDAPRoles, Timeout: s.LDAPTimeout,
	}, err
}

func (s Settings) ldapPassword() (string, error) {
	if s.LDAPBindPasswordFile == "" {
		return s.LDAPBindPassword, nil
	}
	text, err := bounded.ReadFile(s.LDAPBindPasswordFile)
	if err != nil {
		return "", s.sourced(wrong("ldap-bind-password-file", s.LDAPBindPasswordFile, "must be a readable file: %s", whyUnreadable(err)))
	}
	return strings.TrimRight(decodeText(text), "\r\n"), nil
}

// checkDirectory validates the settings of the LDAP directory.
func (s Settings) checkDirectory(add func(*Error)) {
	if len(s.LDAPURL) == 0 {
		for _, name := range []string{"ldap-base-dn", "ldap-bind-dn", "ldap-bind-password", "ldap-bind-password-file", "ldap-ca-file", "ldap-roles", "ldap-group-base-dn"} {
			if v := find(name).get(&s); v != "" {
				add(wrong(name, v, "is only used with ldap-url; set that, or remove this setting"))
			}
		}
		return
	}
	encrypted := true
	for _, server := range s.LDAPURL {
		u, err := url.Parse(server)
		if err != nil || u.Hostname() == "" || u.Scheme != "ldap" && u.Scheme != "ldaps" || strings.Trim(u.Path, "/")+u.RawQuery != "" || u.User != nil {
			add(wrong("ldap-url", server, "must be the URL of an LDAP server, such as ldaps://ldap.example.com or ldap://10.0.0.5:389"))
			continue
		}
		encrypted = encrypted && u.Scheme == "ldaps"
	}
	if s.LDAPStartTLS && encrypted {
		add(wrong("ldap-start-tls", "on", "is only used with ldap:// servers; ldaps:// connections are already encrypted"))
	}
	if s.LDAPBaseDN == "" {
		add(wrong("ldap-base-dn", "", "is required with ldap-url: set the entry below which your users are, such as dc=example,dc=com"))
	}
	for name, dn := range map[string]string{"ldap-base-dn": s.LDAPBaseDN, "ldap-group-base-dn": s.LDAPGroupBaseDN} {
		if ldap.CheckDN(dn) != nil {
			add(wrong(name, dn, "must be a distinguished name, such as ou=people,dc=example,dc=com"))
		}
	}
	switch password, err := s.ldapPassword(); {
	case err != nil:
		if e, ok := err.(*Error); ok {
			add(e)
		}
	case s.LDAPBindPassword != "" && s.LDAPBindPasswordFile != "":
		add(wrong("ldap-bind-password-file", s.LDAPBindPasswordFile, "can't be combined with ldap-bind-password; remove one of them"))
	case s.LDAPBindDN != "" && password == "":
		add(wrong("ldap-bind-dn", s.LDAPBindDN, "needs a password: set ldap-bind-password or ldap-bind-password-file"))
	case s.LDAPBindDN == "" && password != "":
		add(wrong("ldap-bind-password", masked, "is only used with ldap-bind-dn; set that, or remove this setting"))
	}
	if s.LDAPCAFile != "" {
		if err := ldap.CheckCAFile(s.LDAPCAFile); err != nil {
			add(wrong("ldap-ca-file", s.LDAPCAFile, "must be a PEM file with certificates: %s", err))
		}
	}
	if ldap.CheckFilter(s.LDAPUserFilter) != nil || !strings.Contains(s.LDAPUserFilter, "{name}") {
		add(wrong("ldap-user-filter", s.LDAPUserFilter, "must be an LDAP filter with {name} for the user name, such as (uid={name})"))
	}
	if ldap.CheckFilter(s.LDAPGroupFilter) != nil || !strings.Contains(s.LDAPGroupFilter, "{dn}") && !strings.Contains(s.LDAPGroupFilter, "{name}") {
		add(wrong("ldap-group-filter", s.LDAPGroupFilter, "must be an LDAP filter with {dn} or {name} for the member, such as (member={dn})"))
	}
	for _, pair := range s.LDAPRoles {
		group, role, ok := strings.Cut(pair, "=")
		if !ok || role == "" {
			add(wrong("ldap-roles", pair, "must be group=role, such as admins=ROLE_ADMIN"))
		} else if slices.Contains([]string{"cn", "ou", "dc", "o"}, strings.ToLower(group)) {
			add(wrong("ldap-roles", pair, "must have the name of a group instead of its DN, such as admins=ROLE_ADMIN"))
		}
	}
	if s.LDAPTimeout < 100*time.Millisecond || s.LDAPTimeout > time.Minute {
		add(wrong("ldap-timeout", s.LDAPTimeout.String(), "must be between 100ms and 1m"))
	}
}

// directoryWarnings warns about LDAP servers to which passwords are sent unencrypted.
func (s Settings) directoryWarnings() []string {
	for _, server := range s.LDAPURL {
		if u, err := url.Parse(server); err == nil && u.Scheme == "ldap" && !s.LDAPStartTLS && !loopback(u.Hostname()) {
			return []string{"passwords are sent to " + server + " unencrypted; set ldap-start-tls, or use an ldaps:// URL"}
		}
	}
	return nil
}
