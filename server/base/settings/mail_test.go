package settings

import "testing"

func TestPort465DefaultsToTLS(t *testing.T) {
	for _, tt := range []struct{ addr, set, want string }{{"m:465", "", "on"}, {"m:465", "starttls", "starttls"}, {"m:2465", "", "starttls"}} {
		flags := map[string]string{"smtp-addr": tt.addr, "smtp-from": "a@example.com"}
		if tt.set != "" {
			flags["smtp-tls"] = tt.set
		}
		if s, _, err := Load(Input{Flags: flags}); err != nil || s.SMTPTLS != tt.want {
			t.Errorf("%+v: got %q, %v", tt, s.SMTPTLS, err)
		}
	}
}
