package admin_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/ldap/ldaptest"
)

func TestLDAPTestShowsEachLoginStep(t *testing.T) {
	t.Parallel()
	d := ldaptest.Start(t)
	environ := []string{
		"NACRE_HTTP_ADDR=nonsense", "NACRE_LDAP_URL=" + d.URL, "NACRE_LDAP_START_TLS=on", "NACRE_LDAP_CA_FILE=" + d.CAFile, "NACRE_LDAP_BASE_DN=" + ldaptest.Base,
		"NACRE_LDAP_BIND_DN=" + ldaptest.SearchDN, "NACRE_LDAP_BIND_PASSWORD=" + ldaptest.SearchPassword, "NACRE_LDAP_ROLES=staff=reader",
	}
	for _, tc := range []struct {
		args    string
		environ []string
		code    int
		want    []string // parts of the output
	}{
		{"anna --password", environ, command.ExitOK, []string{"encrypted", ldaptest.SearchDN, "uid=anna,ou=people", "developers, shop, staff", "reader", "accepted"}},
		{"", environ, command.ExitOK, []string{ldaptest.Base}},
		{"emil", environ, command.ExitFail, []string{"no entry below dc=example,dc=com matches (|(uid=emil)"}},
		{"dora", environ, command.ExitFail, []string{"the account is disabled"}},
		{"anna", append(environ, "NACRE_LDAP_BIND_PASSWORD=x"), command.ExitFail, []string{"check ldap-bind-dn and ldap-bind-password"}},
		{"anna", append(environ, "NACRE_LDAP_CA_FILE=/nowhere"), command.ExitUsage, []string{`ldap-ca-file "/nowhere"`}},
		{"anna", nil, command.ExitUsage, []string{"no LDAP server is configured"}},
	} {
		var out bytes.Buffer
		code := cli.Main(t.Context(), append([]string{"user", "ldap-test"}, strings.Fields(tc.args)...), command.Env{Stdin: strings.NewReader(ldaptest.Password + "\n"), Stdout: &out, Stderr: &out, Environ: tc.environ})
		for _, want := range tc.want {
			if code != tc.code || !strings.Contains(out.String(), want) {
				t.Errorf("%q: exit %d, want %d with %q:\n%s", tc.args, code, tc.code, want, out.String())
			}
		}
	}
}
