package servertest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
)

// ConfigRevisions returns the revision of each configuration and canary as text. Compare two results to show that nothing
// was published or deleted. The server's own revision won't do on an external database, where background work, such as
// the delivery of a notification, takes revisions, too.
func (s *Server) ConfigRevisions() string {
	var all []string
	s.Configs().Each(func(k config.Key, item *config.Item) bool {
		if item.Formal != nil {
			all = append(all, fmt.Sprintf("%s@%d", k, item.Formal.Revision))
		}
		for _, g := range item.Grays {
			all = append(all, fmt.Sprintf("%s#%s@%d", k, g.Name, g.Revision))
		}
		return true
	})
	slices.Sort(all)
	return strings.Join(all, " ")
}
