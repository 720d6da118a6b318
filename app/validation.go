package app

import (
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// eachContent calls f for each configuration and canary until f returns false.
func eachContent(s *config.State, f func(*schema.Content) bool) {
	s.Each(func(k config.Key, it *config.Item) bool {
		c := schema.Content{Key: k, Type: config.TypeText}
		if e := it.Formal; e != nil {
			c.Type, c.Schema = e.Type, e.Get(config.FieldSchema)
			formal := c
			formal.Text, formal.DataKey = e.Content, e.EncryptedDataKey
			if !f(&formal) {
				return false
			}
		}
		for _, g := range it.Grays {
			gray := c
			gray.Gray, gray.Text, gray.DataKey = g.Name, g.Content, g.EncryptedDataKey
			if !f(&gray) {
				return false
			}
		}
		return true
	})
}

// formalContent returns the formal content of a configuration, or nil if it has none.
func formalContent(s *config.State, k config.Key) *schema.Content {
	it := s.Get(k)
	if it == nil || it.Formal == nil {
		return nil
	}
	return &schema.Content{Key: k, Type: it.Formal.Type, Text: it.Formal.Content, DataKey: it.Formal.EncryptedDataKey}
}
