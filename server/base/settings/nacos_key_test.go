package settings

import (
	"encoding/base64"
	"strings"
	"testing"
)

func TestNacosKeyRejectsKnownKeys(t *testing.T) {
	for key, want := range map[string]string{
		"": "",
		base64.StdEncoding.EncodeToString([]byte(strings.Repeat("k", 32))):    "",
		base64.RawStdEncoding.EncodeToString([]byte(strings.Repeat("k", 40))): "",
		"VGhpc0lzTXlDdXN0b21TZWNyZXRLZXkwMTIzNDU2Nzg=":                        "publicly known",
		"SecretKey" + strings.Repeat("0123456789", 6) + "012":                 "publicly known",
		"a2V5":                  "must have at least 32",
		strings.Repeat("k", 65): "", // Nacos ignores the last character
		"%%%%":                  "Base64",
	} {
		s := Default()
		s.NacosTokenKey = key
		err := s.Validate()
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), key)) {
			t.Errorf("%q: got %v, want %q", key, err, want)
		}
	}
}
