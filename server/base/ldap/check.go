package ldap

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// Finding is the result of one step of Check.
type Finding struct {
	OK   bool
	Step string // such as "connection"
	Text string
}

// Check goes through the steps of a login and reports the result of each. It stops at the first error. If name is
// empty, it only checks that users can be searched. If password is empty, it only checks that the user is found.
func (d *Directory) Check(ctx context.Context, name, password string) (found []Finding) {
	add := func(ok bool, step, format string, args ...any) {
		found = append(found, Finding{ok, step, fmt.Sprintf(format, args...)})
	}
	ctx, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
	defer cancel()
	var c *conn
	var rejected error // why c didn't accept the service account
	for i, server := range d.cfg.URLs {
		shares := len(d.cfg.URLs) - i
		if c != nil {
			shares++ // for the steps below
		}
		opened, err := d.dial(ctx, server, shares)
		if err != nil {
			add(false, "connection", "%v", err)
			continue
		}
		defer opened.Close()
		if err = opened.greet(ctx); !isResponse(err) {
			add(false, "connection", "%v", err)
			continue
		}
		if _, encrypted := opened.TLSConnectionState(); encrypted {
			add(true, "connection", "%s, encrypted", server)
		} else {
			add(true, "connection", "%s, not encrypted: set ldap-start-tls, or use an ldaps:// URL", server)
		}
		if c == nil {
			c, rejected = opened, err
		}
	}
	if c == nil {
		return found
	}
	hidden, err := c.hiddenGroups()
	switch err = errors.Join(rejected, err); {
	case err != nil:
		add(false, "search account", "%v", err)
		return found
	case len(hidden) > 0:
		add(true, "search account", "none: %s", hiddenText(hidden))
	case d.cfg.BindDN == "":
		add(true, "search account", "none, searching anonymously")
	default:
		add(true, "search account", "%s", d.cfg.BindDN)
	}
	if name == "" {
		if err := c.checkBase(); err != nil {
			add(false, "base", "%v", err)
		} else {
			add(true, "base", "%s", d.cfg.BaseDN)
		}
		return found
	}
	e, err := c.find(name)
	switch {
	case errors.Is(err, ErrNotFound):
		add(false, "user", "no entry below %s matches %s", d.cfg.BaseDN, expand(d.cfg.UserFilter, "", name))
		return found
	case err != nil:
		add(false, "user", "%v", err)
		return found
	}
	a, err := c.account(name, e)
	if err != nil {
		add(false, "user", "%v", err)
		return found
	}
	if a.Disabled != "" {
		add(false, "user", "%s: %s", a.DN, a.Disabled)
	} else {
		add(true, "user", "%s", a.DN)
	}
	switch c.addGroups(&a, e); {
	case a.GroupsMissing != "":
		add(false, "groups", "%s", a.GroupsMissing)
	case a.WhyUnknown != "":
		add(false, "groups", "%s", a.WhyUnknown)
	case len(a.Groups) == 0 && len(hidden) > 0:
		add(true, "groups", "unknown without ldap-bind-dn; a login reads them as the user")
	case len(a.Groups) == 0:
		add(true, "groups", "none below %s", d.cfg.GroupBaseDN)
	default:
		add(true, "groups", "%s", strings.Join(a.Groups, ", "))
	}
	if len(a.Roles) > 0 {
		add(true, "roles", "%s", strings.Join(a.Roles, ", "))
	} else if a.GroupsMissing == "" && a.WhyUnknown == "" && len(hidden) == 0 {
		add(true, "roles", "none from groups (ldap-roles); administrators can assign roles in the console")
	}
	if password != "" {
		switch err := c.Bind(e.DN, password); {
		case err == nil:
			add(true, "password", "accepted")
		case isDenial(err):
			add(false, "password", "rejected: %v", err)
		default:
			add(false, "password", "%v", c.explain(err))
		}
	}
	return found
}

// checkBase returns an error if the search account finds no users below the base.
func (c *conn) checkBase() error {
	cfg := &c.d.cfg
	entries, err := c.search(cfg.BaseDN, "(objectClass=*)", 1, []string{"1.1"})
	if err != nil {
		return err
	}
	// Turn the user filter into one that matches all users. This is not possible if it uses the name in another
	// way, such as {name}@example.com or uid:caseExactMatch:={name}.
	filter := strings.ReplaceAll(cfg.UserFilter, "={name})", "=*)")
	if !strings.Contains(filter, "{name}") && !strings.Contains(filter, ":=") {
		if users, err := c.search(cfg.BaseDN, expand(filter, "", ""), 1, []string{"1.1"}); err == nil {
			entries = users
		}
	}
	if len(entries) == 0 {
		return fmt.Errorf("no users found below %s; check ldap-base-dn, ldap-user-filter and the permissions of the search account", cfg.BaseDN)
	}
	return nil
}
