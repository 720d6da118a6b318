package configs

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/fault"
)

// otherServerGuide is the section of the manual about promoting between servers, as a path of the console.
const otherServerGuide = "/console/docs/environments#production-on-another-server"

// withServerHint explains how to promote between two servers if --from or --to names a server address or a saved context
// instead of a stage. A real namespace may have the same name as a context, so only unknown namespaces get the hint.
func (c *PromoteCmd) withServerHint(env *command.Env, server *client.Client, err error) error {
	if !client.HasKind(err, fault.NotFound) {
		return err
	}
	for _, name := range append(slices.Clone(c.To), c.From) {
		if isServer(env, name) && !isNamespace(env, server, name) {
			return fmt.Errorf("%w\n%s is a server, not a stage. A promotion stays within one server. To reach another one, see %s",
				err, name, server.URL+otherServerGuide)
		}
	}
	return err
}

func isNamespace(env *command.Env, server *client.Client, stage string) bool {
	name, _, _ := strings.Cut(stage, "/")
	id, err := server.FindNamespace(env.Context(), name)
	return err == nil && server.UnknownNamespace(id) == nil
}

func isServer(env *command.Env, name string) bool {
	_, _, err := net.SplitHostPort(name)
	if err == nil || strings.Contains(name, "://") || net.ParseIP(name) != nil {
		return true
	}
	contexts, err := client.ReadContexts(env)
	return err == nil && slices.Contains(contexts.Names(), name)
}
