package audit

import "testing"

func TestTokenDescribesScope(t *testing.T) {
	tests := []struct{ part, name, scope string }{
		{part: "grafana: read in ", name: "grafana", scope: "read in no namespace"},
		{part: "grafana: read in no namespace", name: "grafana", scope: "read in no namespace"},
		{part: "ci: write in *", name: "ci", scope: "write in all namespaces"},
		{part: "ci: deploy: write in dev, test", name: "ci: deploy", scope: "write in dev, test"},
		{part: "root: admin", name: "root", scope: "administration"},
		{part: "other", name: "other"},
	}
	for _, tt := range tests {
		t.Run(tt.part, func(t *testing.T) {
			if name, scope := english.Token(tt.part); name != tt.name || scope != tt.scope {
				t.Errorf("Token(%q) = %q, %q, want %q, %q", tt.part, name, scope, tt.name, tt.scope)
			}
		})
	}
}
