package settings

import (
	"strings"
	"testing"
)

func TestRiskyAddressesStartWithLoginsAndWarning(t *testing.T) {
	for variables, want := range map[string]string{
		"NACRE_DNS_ADDR=10.0.0.1:8853":                                            "DNS needs no login",
		"NACRE_DNS_ADDR=127.0.0.1:8853":                                           "",
		"NACRE_TRUSTED_PROXIES=10.244.0.0/16":                                     "",
		"NACRE_TRUSTED_PROXIES=10.244.0.0/16 NACRE_NETWORK_USERS=10.1.0.0/16=old": "through the range 10.244.0.0/16",
		"NACRE_TRUSTED_PROXIES=10.1.0.7 NACRE_NETWORK_USERS=10.1.0.0/16=old":      "",
		"NACRE_TRUSTED_PROXIES=10.1.0.7 NACRE_NETWORK_USERS=10.1.0.7=old":         "never admits 10.1.0.7",
	} {
		s, warnings, err := Load(Input{Environ: strings.Fields("NACRE_HTTP_ADDR=10.0.0.1:8848 " + variables)})
		if err != nil || !s.Auth {
			t.Errorf("%s: auth is %v, error %v", variables, s.Auth, err)
		}
		if got := strings.Join(warnings, "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: warned %q, want %q", variables, got, want)
		}
	}
}
