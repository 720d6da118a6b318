// Package secret encrypts stored contents. Contents are plaintext in memory and on their way to clients, and encrypted
// everywhere else: in commands, databases, backups and snapshots.
//
// Domains that store contents encrypt them before they submit a command, and store the key's name beside the content:
//
//	key, stored, err := keyring.Seal(ctx, content) // key is "" if no master key is configured; stored is then content
//	content, err := keyring.Open(key, stored)      // where the row is read
//
// There are three levels of keys. The master key comes from the settings and is never stored. It encrypts a few root
// keys, which package rootkey stores. The data key of a configuration is derived from a root key and a
// random salt, which is stored beside each content as part of the key's name. A rotation encrypts the root keys with
// the new master key, and adds a root key for all later contents: the former master key and an old backup reveal the
// earlier root keys.
//
// Encrypting is deterministic: the same data key and content give the same text on every node, at any time. So
// memory needs only the plaintext and its data key, and checksums of rows can be computed again.
package secret

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
)

// Prefix is the start of a data key's name in the column encrypted_data_key. If a client encrypted the content
// itself, the client's data key follows the name. A client's key can't start with this prefix.
const Prefix = "nacre:"

const (
	rootIDSize = 8
	saltSize   = 16
	nonceSize  = 12
	tagSize    = 16
	rootSize   = 32
	// nameSize is the length of a data key's name.
	nameSize = len(Prefix) + (rootIDSize+saltSize)*4/3
)

// root is a root key. It is immutable.
type root struct {
	id  [rootIDSize]byte
	key [rootSize]byte
}

// DataKey encrypts the contents of one configuration until a rotation: its formal content, canaries and history. It
// is immutable and safe for concurrent use.
type DataKey struct {
	root *root
	salt [saltSize]byte
}

// IsSealed reports whether the value of a column encrypted_data_key is the name of one of this package's data keys.
func IsSealed(key string) bool { return strings.HasPrefix(key, Prefix) }

// Name returns the text that identifies the key in stored data, "" for nil.
func (k *DataKey) Name() string {
	if k == nil {
		return ""
	}
	var b [rootIDSize + saltSize]byte
	copy(b[:], k.root.id[:])
	copy(b[rootIDSize:], k.salt[:])
	return Prefix + base64.RawURLEncoding.EncodeToString(b[:])
}

// parseName returns the root key's id and the salt in a data key's name.
func parseName(name string) (id [rootIDSize]byte, salt [saltSize]byte, err error) {
	b, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(name, Prefix))
	if err != nil || len(b) != rootIDSize+saltSize || !IsSealed(name) {
		return id, salt, fmt.Errorf("%q is not the name of a data key", name)
	}
	copy(id[:], b)
	copy(salt[:], b[rootIDSize:])
	return id, salt, nil
}

// keys returns the cipher for contents and the key for their nonces.
func (k *DataKey) keys() (cipher.AEAD, []byte) {
	both, err := hkdf.Expand(sha512.New, k.root.key[:], string(k.salt[:]), 64)
	if err != nil {
		panic(err) // only fails if the length exceeds the limit for SHA-512
	}
	return newGCM(both[:32]), both[32:]
}

// newGCM returns AES-256-GCM with a key of 32 bytes.
func newGCM(key []byte) cipher.AEAD {
	block, err := aes.NewCipher(key)
	if err == nil {
		var gcm cipher.AEAD
		if gcm, err = cipher.NewGCM(block); err == nil {
			return gcm
		}
	}
	panic(err) // only for a key of the wrong length
}

// Seal returns content encrypted, as Base64. The nonce is an HMAC of the content, so equal contents give equal results.
func (k *DataKey) Seal(content []byte) []byte {
	gcm, nonceKey := k.keys()
	mac := hmac.New(sha256.New, nonceKey)
	_, _ = mac.Write(content)
	var sum [sha256.Size]byte
	raw := make([]byte, nonceSize, nonceSize+len(content)+tagSize)
	copy(raw, mac.Sum(sum[:0]))
	raw = gcm.Seal(raw, raw, content, nil)
	text := make([]byte, encoding.EncodedLen(len(raw)))
	encoding.Encode(text, raw)
	return text
}

// Open is the reverse of Seal. It returns ErrClear if text can't be the result of Seal.
func (k *DataKey) Open(text []byte) ([]byte, error) {
	raw := make([]byte, encoding.DecodedLen(len(text)))
	n, err := encoding.Decode(raw, text)
	if err != nil || n < nonceSize+tagSize || n != len(raw) {
		return nil, ErrClear
	}
	gcm, _ := k.keys()
	content, err := gcm.Open(make([]byte, 0, n-nonceSize-tagSize), raw[:nonceSize], raw[nonceSize:], nil)
	if err != nil {
		return nil, errors.New("the encrypted content is damaged or has another data key")
	}
	return content, nil
}

// encoding has no padding, so the content's length can be computed from the encoded length.
var encoding = base64.RawStdEncoding

// ErrClear is the error for a content that is unencrypted although its row names a data key. This happens if
// another program wrote the content to the database.
var ErrClear = errors.New("the content is not encrypted")

// Size returns the length of a content after decryption. `stored` is its stored length, and key is the value of its
// encrypted_data_key column.
func Size(key string, stored int64) int64 {
	if !IsSealed(key) {
		return stored
	}
	return max(stored*3/4-nonceSize-tagSize, 0)
}

// Split returns the two parts of the encrypted_data_key column. `name` is the name of this package's data key, ""
// for none. clientKey is the data key that the client used if it encrypted the content itself.
func Split(column string) (name, clientKey string) {
	if !IsSealed(column) {
		return "", column
	}
	n := min(nameSize, len(column))
	return column[:n], column[n:]
}

// MaxClientKey is the maximum length of a client's data key that fits into the column next to the name of our data
// key. Contents with a longer client key are stored with only the client's encryption.
const MaxClientKey = 256 - nameSize

// LooksSealed reports whether a text can be the result of DataKey.Seal.
func LooksSealed(text []byte) bool {
	n := encoding.DecodedLen(len(text))
	if n < nonceSize+tagSize {
		return false
	}
	got, err := encoding.Decode(make([]byte, n), text)
	return err == nil && got == n
}
