package localhost

import "testing"

func TestIsLocal(t *testing.T) {
	for want, hosts := range map[bool][]string{
		true: {"localhost", "LocalHost:8848", "127.0.0.1", "127.8.9.1:8848", "[::1]", "[::1]:8848", "[::ffff:127.0.0.1]:8848"},
		false: {
			"", ":8848", "nacos:8848", "localhost.example.com", "127.0.0.1.example.com:8848", "a.localhost", "0.0.0.0:8848", "[::]:8848",
			"192.0.2.1:8848", "[2001:db8::1]",
		},
	} {
		for _, host := range hosts {
			if got := isLocal(host); got != want {
				t.Errorf("isLocal(%q) = %v, want %v", host, got, want)
			}
		}
	}
}
