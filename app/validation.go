package app

import (
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// isEncrypted reports whether only clients can decrypt a content. Clients recognize encrypted configurations by
// their names.
func isEncrypted(k config.Key, opaque bool) bool {
	return opaque && strings.HasPrefix(k.DataID, "cipher-")
}

// eachContent calls f for each configuration and canary until f returns false.
func eachContent(s *config.State, f func(*schema.Content) bool) {
	s.Each(func(k config.Key, it *config.Item) bool {
		c := schema.Content{Key: k, Type: config.TypeText}
		if e := it.Formal; e != nil {
			c.Type, c.Schema = e.Type, e.Get(config.FieldSchema)
			formal := c
			formal.Text, formal.Encrypted = e.Content, isEncrypted(k, e.Opaque())
			if !f(&formal) {
				return false
			}
		}
		for _, g := range it.Grays {
			gray := c
			gray.Gray, gray.Text, gray.Encrypted = g.Name, g.Content, isEncrypted(k, g.Opaque())
			if !f(&gray) {
				return false
			}
		}
		return true
	})
}

// formalContent returns the formal content of a configuration, or nil if it has none that the server can read.
func formalContent(s *config.State, k config.Key) *schema.Content {
	it := s.Get(k)
	if it == nil || it.Formal == nil || isEncrypted(k, it.Formal.Opaque()) {
		return nil
	}
	return &schema.Content{Key: k, Type: it.Formal.Type, Text: it.Formal.Content}
}
