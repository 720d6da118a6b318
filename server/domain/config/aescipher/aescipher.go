// Package aescipher encrypts contents in the format of the "aes" plugin for Nacos clients. The plugin decrypts them
// in the application.
//
// It applies to configurations whose dataId begins with Prefix. The key is stored and sent with the content, so
// this only protects against someone who sees the content without the key. For encryption at rest, see package
// secret.
package aescipher

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"strings"
	"unicode/utf8"
)

// Prefix is the dataId prefix of configurations that the plugin encrypts.
const Prefix = "cipher-aes-"

// keySize is the length of a new key in bytes. The plugin accepts all AES key lengths.
const keySize = 16

// Applies reports whether the plugin encrypts configurations with this dataId.
func Applies(dataID string) bool { return strings.HasPrefix(dataID, Prefix) }

// NewKey returns a random key in the plugin's format: hex-encoded, then Base64-encoded.
func NewKey() string {
	var raw [keySize]byte
	_, _ = rand.Read(raw[:]) // never fails
	return base64.StdEncoding.EncodeToString([]byte(hex.EncodeToString(raw[:])))
}

// block returns the cipher and the initialization vector for a key. The vector is the key's first 16 hex digits. ok
// is false if the key isn't in the plugin's format.
func block(key string) (b cipher.Block, iv []byte, ok bool) {
	digits, err := base64.StdEncoding.DecodeString(key)
	if err != nil || len(digits) < 2*aes.BlockSize {
		return nil, nil, false
	}
	raw, err := hex.DecodeString(string(digits))
	if err != nil {
		return nil, nil, false
	}
	b, err = aes.NewCipher(raw)
	return b, digits[:aes.BlockSize], err == nil
}

// Encrypt returns the hex-encoded ciphertext of content. ok is false if the key isn't in the plugin's format.
func Encrypt(key string, content []byte) (text []byte, ok bool) {
	b, iv, ok := block(key)
	if !ok {
		return nil, false
	}
	pad := aes.BlockSize - len(content)%aes.BlockSize
	raw := append(append(make([]byte, 0, len(content)+pad), content...), bytes.Repeat([]byte{byte(pad)}, pad)...)
	cipher.NewCBCEncrypter(b, iv).CryptBlocks(raw, raw)
	return hex.AppendEncode(make([]byte, 0, 2*len(raw)), raw), true
}

// Decrypt decrypts a ciphertext. ok is false if text was not produced by Encrypt with this key.
func Decrypt(key string, text []byte) (content []byte, ok bool) {
	b, iv, ok := block(key)
	if !ok || len(text) == 0 || len(text)%(2*aes.BlockSize) != 0 {
		return nil, false
	}
	raw := make([]byte, len(text)/2)
	if _, err := hex.Decode(raw, text); err != nil || bytes.ContainsAny(text, "ABCDEF") {
		return nil, false
	}
	cipher.NewCBCDecrypter(b, iv).CryptBlocks(raw, raw)
	pad := int(raw[len(raw)-1])
	if pad == 0 || pad > aes.BlockSize || !bytes.Equal(raw[len(raw)-pad:], bytes.Repeat([]byte{byte(pad)}, pad)) || !utf8.Valid(raw[:len(raw)-pad]) {
		return nil, false
	}
	return raw[: len(raw)-pad : len(raw)-pad], true
}
