package settings

import (
	"strings"
	"testing"
)

func TestOnlyASettingTurnsLoginsOff(t *testing.T) {
	const required, suggestsOff, localhost, everyone = "required", "required, with the advice to turn them off", "off for localhost", "off"
	image := "NACRE_NACOS_ENV=on MODE=standalone NACOS_HOME=" + t.TempDir()
	for env, want := range map[string]string{
		"":                                 suggestsOff,
		"NACRE_AUTH=on":                    required,
		"NACRE_HTTP_ADDR=0.0.0.0:8848":     required,
		"NACRE_TRUSTED_PROXIES=127.0.0.1":  required,
		"NACRE_AUTH=on NACRE_INSECURE=on":  required,
		image:                              required,
		"NACRE_AUTH=off":                   localhost,
		"NACRE_INSECURE=on":                everyone,
		"NACRE_AUTH=off NACRE_INSECURE=on": everyone,
		image + " NACOS_AUTH_ENABLE=false": everyone,
	} {
		s, _, err := Load(Input{Environ: strings.Fields(env)})
		got := everyone
		switch {
		case s.SuggestsAuthOff():
			got = suggestsOff
		case s.Auth:
			got = required
		case s.OpenToLocalhost():
			got = localhost
		}
		if err != nil || got != want {
			t.Errorf("with %q, logins are %s (error %v), want %s", env, got, err, want)
		}
	}
}
