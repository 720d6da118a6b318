package configs

import (
	"cmp"
	"fmt"
	"net/url"
	"path"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
)

// noteCanaries names the configurations that a list omits because they have only a canary. Only the search returns them.
// Errors are ignored, because the list itself is complete.
func noteCanaries(env *command.Env, server *client.Client, list url.Values) {
	if list.Has("type") || list.Has("appName") || list.Has("tag") { // these belong to the published version
		return
	}
	ctx, namespace := env.Context(), list.Get("namespace")
	query := url.Values{"size": {"1"}}
	if namespace != "*" {
		query.Set("namespace", namespace)
	}
	var found struct{ Total int }
	if server.Get(ctx, "/search", query, &found) != nil {
		return
	}
	published, err := server.CountConfigs(ctx, namespace)
	if err != nil || published >= found.Total {
		return
	}
	query.Del("size")
	rows, _ := client.AllPages[struct {
		client.ConfigRow
		Published bool
	}](ctx, server, "/search", query, "configs")
	for _, r := range rows {
		inGroup, _ := path.Match(cmp.Or(list.Get("group"), "*"), r.Group)
		hasName, _ := path.Match(cmp.Or(list.Get("dataId"), "*"), r.DataID)
		if !r.Published && inGroup && hasName {
			server.Warn(fmt.Sprintf("%s is not listed, because it has only a canary", r.Key()))
		}
	}
}
