package aescipher

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"
)

// The expected ciphertext was computed with openssl, using the parameters of the Nacos AES plugin.
func TestCiphertextMatchesNacosPlugin(t *testing.T) {
	const key = "MDAxMTIyMzM0NDU1NjY3Nzg4OTlhYWJiY2NkZGVlZmY=" // 00112233445566778899aabbccddeeff
	const want = "f8ef547c499454872ed0d4f0818b850c"
	if text, ok := Encrypt(key, []byte("nacos")); !ok || string(text) != want {
		t.Errorf("got %s, %t", text, ok)
	}
	if content, ok := Decrypt(key, []byte(want)); !ok || string(content) != "nacos" {
		t.Errorf("got %q, %t", content, ok)
	}
	for _, text := range []string{"", "nacos", "password: x", want[1:], want + want, "0123456789abcdef0123456789abcdef"} {
		if content, ok := Decrypt(key, []byte(text)); ok {
			t.Errorf("%q is taken for the cipher text of %q", text, content)
		}
	}
	for _, key := range []string{"", "the key", "bm9waGV4bm9waGV4bm9waGV4bm9waGV4bm9waGV4"} {
		if _, ok := Encrypt(key, []byte("x")); ok {
			t.Errorf("%q is taken for a key", key)
		}
	}
}

func TestEncryptDecryptRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		content, key := []byte(rapid.String().Draw(t, "content")), NewKey()
		text, ok := Encrypt(key, content)
		if back, also := Decrypt(key, text); !ok || !also || !bytes.Equal(back, content) {
			t.Fatalf("got %q from %s", back, text)
		}
	})
}
