// Package payload makes the contents of configurations, and checks those that a server returns.
package payload

import (
	"crypto/md5"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strings"
)

const poolSize = 1 << 20

// pool is random text that is the same in each run.
var pool = newPool()

func newPool() string {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	random := rand.New(rand.NewPCG(1, 2))
	text := make([]byte, poolSize)
	for i := range text {
		text[i] = letters[random.IntN(len(letters))]
	}
	return string(text)
}

// Of returns the content of a configuration. It contains the ID and is different for each seq.
func Of(id string, seq, size int) string {
	head := fmt.Sprintf("%s%d.", contentHead(id), seq)
	fill := max(size-len(head), 0)
	var text strings.Builder
	text.Grow(len(head) + fill)
	text.WriteString(head)
	for offset := seq * 7919 % (poolSize / 2); fill > 0; offset = 0 {
		part := pool[offset:min(offset+fill, poolSize)]
		text.WriteString(part)
		fill -= len(part)
	}
	return text.String()
}

func contentHead(id string) string { return "id." + id + ".seq." }

// BelongsTo checks that `got` was generated for this configuration, with any seq.
func BelongsTo(got, id string, size int) error {
	if !strings.HasPrefix(got, contentHead(id)) || len(got) < size {
		return fmt.Errorf("wrong content for %s: %d bytes, %.60q", id, len(got), got)
	}
	return nil
}

// Same checks that the configuration's content `got` equals `want`.
func Same(id, got, want string) error {
	if got != want {
		return fmt.Errorf("wrong content for %s: %d bytes %.60q instead of %d bytes %.60q", id, len(got), got, len(want), want)
	}
	return nil
}

// MD5 returns the MD5 of a text in hex.
func MD5(text string) string {
	sum := md5.Sum([]byte(text))
	return hex.EncodeToString(sum[:])
}
