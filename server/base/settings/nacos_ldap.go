package settings

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// systemTypes are the variables that select LDAP: the variable of the Nacos image, and Spring's name for
// nacos.core.auth.system.type.
var systemTypes = []string{"NACOS_AUTH_SYSTEM_TYPE", "NACOS_CORE_AUTH_SYSTEM_TYPE", "nacos.core.auth.system.type"}

// directBind matches a userDn pattern of Nacos 2.0 and earlier. These versions bind directly with the pattern
// instead of searching for the user.
var directBind = regexp.MustCompile(`^([A-Za-z][\w-]*)=\{0\},(.+)$`)

// ldapProperty returns the property nacos.core.auth.ldap.NAME from its variable.
func (n *nacosEnv) ldapProperty(name string) (value, variable string) {
	property := "nacos.core.auth.ldap." + name
	return n.first(strings.ToUpper(strings.ReplaceAll(property, ".", "_")), property)
}

// readLDAP derives the LDAP settings from the variables of Nacos.
func (n *nacosEnv) readLDAP() {
	system, variable := n.first(systemTypes...)
	if !strings.EqualFold(system, "ldap") || n.own("ldap-url") != "" {
		return
	}
	server, from := n.ldapProperty("url")
	n.set("ldap-url", cmp.Or(server, "ldap://localhost:389"), cmp.Or(map[bool]string{true: from}[server != ""], variable))
	base, from := n.ldapProperty("basedc")
	base = cmp.Or(base, "dc=example,dc=org")
	n.set("ldap-base-dn", base, from)
	if attribute, from := n.ldapProperty("filter.prefix"); attribute != "" {
		n.set("ldap-user-filter", "("+attribute+"={name})", from)
	}
	if text, from := n.ldapProperty("timeout"); text != "" {
		if ms, err := strconv.Atoi(text); err == nil {
			n.set("ldap-timeout", (time.Duration(ms) * time.Millisecond).String(), from)
		} else {
			n.fail(from, text, "must be a number of milliseconds")
		}
	}
	account, from := n.ldapProperty("userDn")
	account = strings.ReplaceAll(account, "${nacos.core.auth.ldap.basedc}", base)
	if m := directBind.FindStringSubmatch(account); m != nil {
		n.set("ldap-user-filter", "("+m[1]+"={name})", from)
		n.set("ldap-base-dn", m[2], from)
		n.note("LDAP users are searched anonymously, as %s names no account; if the directory doesn't allow that, set NACRE_LDAP_BIND_DN and NACRE_LDAP_BIND_PASSWORD", from)
		return
	}
	if account == "" || n.own("ldap-bind-dn") != "" {
		return
	}
	n.set("ldap-bind-dn", account, from)
	if password, from := n.ldapProperty("password"); n.own("ldap-bind-password-file") == "" {
		n.set("ldap-bind-password", cmp.Or(password, "password"), from) // the default of Nacos
	}
}
