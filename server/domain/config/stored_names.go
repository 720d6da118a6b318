package config

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// CheckRead is resource.CheckNames for clients that read or listen. It accepts any namespace that has configurations,
// because Nacos up to 2.2 stored them under IDs such as shop.prod.
func (s *Service) CheckRead(namespace, dataID, group string) string {
	text := resource.CheckNames(namespace, dataID, group)
	if text != "" && s.CountIn(strings.TrimSpace(namespace)) > 0 {
		return resource.CheckNames("", dataID, group)
	}
	return text
}

// InvalidNames returns the number of configurations that can't be changed because another program stored them under an
// invalid name, and the first of them.
func (s *State) InvalidNames() (n int, first Key) {
	s.Each(func(k Key, _ *Item) bool {
		if resource.CheckKey(k) != nil {
			if n++; n == 1 || k.Less(first) {
				first = k
			}
		}
		return true
	})
	return n, first
}
