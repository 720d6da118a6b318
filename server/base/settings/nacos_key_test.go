package settings

import (
	"encoding/base64"
	"os"
	"path/filepath"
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

func TestExampleKeySignsNothing(t *testing.T) {
	plain := "SecretKey" + strings.Repeat("0123456789", 6)
	encode := func(key string) string { return base64.StdEncoding.EncodeToString([]byte(key)) }
	for _, example := range []string{plain, plain[:41], encode(plain), encode("ThisIsMyCustomSecretKey012345678")} {
		file := filepath.Join(t.TempDir(), "key")
		if err := os.WriteFile(file, []byte(example+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		for name, source := range map[string][]string{
			"NACRE_CLUSTER_KEY": {"NACRE_CLUSTER_KEY=" + example},
			"cluster-key-file":  {"NACRE_CLUSTER_KEY_FILE=" + file},
			"NACOS_AUTH_TOKEN":  {"NACOS_AUTH_TOKEN=" + example, "NACRE_NACOS_ENV=on", "NACOS_HOME=" + t.TempDir(), "NACOS_AUTH_ENABLE=false"},
		} {
			s, _, err := Load(Input{Environ: source, Flags: map[string]string{"mode": "standalone"}})
			key, _ := s.Key()
			isForClusters := name == "cluster-key-file" // a single server refuses this setting
			if (err != nil) != isForClusters || key != nil || s.NacosTokenKey != "" {
				t.Errorf("single server with %s: got the keys %q and %q, error %v; want none", source[0], key, s.NacosTokenKey, err)
			}
			_, _, err = Load(Input{Environ: source, Flags: map[string]string{"mode": "cluster", "members": "a:1"}})
			if text := errText(err); !strings.Contains(text, name) || !strings.Contains(text, "example key") || strings.Contains(text, example) {
				t.Errorf("cluster with %s: got %v, want a refusal that names the setting and hides the key", source[0], err)
			}
		}
	}
}
