package clusterquery

import (
	"iter"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Role is what a connection is used for.
type Role struct {
	// Files yields the configurations that it subscribes to. It is nil if there are none.
	Files iter.Seq[config.Key]
	// Service is the alphabetically first name of the services in which it registers instances, "" for none.
	Service string
}

// SeparatePrograms tells apart several copies of an application on one host, given the roles of all connections with their IP address
// and application. A program subscribes to a file, or registers in a service, through only one connection. So the largest set of
// connections that share a file or a service has one connection for each copy. The result has their indexes, or is nil for one program.
func SeparatePrograms(roles []Role) (largest []int) {
	listening, registering := 0, 0
	for _, r := range roles {
		if r.Files != nil {
			listening++
		}
		if r.Service != "" {
			registering++
		}
	}
	if listening < 2 && registering < 2 {
		return nil
	}
	type use struct {
		file    config.Key
		service string
	}
	users := make(map[use][]int)
	for i, r := range roles {
		if r.Service != "" {
			users[use{service: r.Service}] = append(users[use{service: r.Service}], i)
		}
		if r.Files != nil {
			for k := range r.Files {
				users[use{file: k}] = append(users[use{file: k}], i)
			}
		}
	}
	largestName := ""
	for u, list := range users {
		if len(list) < max(2, len(largest)) {
			continue
		}
		// The name breaks ties, so that all nodes choose the same connections.
		if name := u.file.String() + u.service; len(list) > len(largest) || name < largestName {
			largest, largestName = list, name
		}
	}
	return largest
}
