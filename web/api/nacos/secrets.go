package nacos

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// HidesSecrets reports whether the handlers of a path hide secrets from users who may only view configurations.
// This is true for all paths of Nacre's API, and for some Nacos paths that return no content.
func HidesSecrets(path string) bool {
	if strings.HasPrefix(path, "/nacre/") {
		return true
	}
	rest, ok := strings.CutPrefix(path, "/nacos/v3/admin/cs/")
	if !ok {
		rest, ok = strings.CutPrefix(path, "/nacos/v3/console/cs/")
	}
	return ok && (rest == "config/list" || rest == "config/listener" || rest == "history/list" || rest == "history/configs")
}

// ReadsSecrets reports whether the user who sent a request may see the secrets of a configuration.
func (d *Deps) ReadsSecrets(c *fiber.Ctx, k config.Key) bool {
	return d.ClearAccessOf(c).May(auth.Read, auth.OfConfig(k))
}

// SeesMD5s reports whether the user who sent a request may get the real MD5s of a configuration, and may test
// whether some content equals it. It is false for users who see the content only with its secrets hidden.
func (d *Deps) SeesMD5s(c *fiber.Ctx, k config.Key) bool {
	return d.ReadsSecrets(c, k) || !d.ClearAccessOf(c).May(auth.View, auth.OfConfig(k))
}

// ShownMD5 returns md5, the MD5 of a version of k, or a substitute if the user who sent the request may not see
// it; see config.Secrets.ShownMD5.
func (d *Deps) ShownMD5(c *fiber.Ctx, k config.Key, md5 string) string {
	if d.SeesMD5s(c, k) {
		return md5
	}
	return d.Configs.Secrets.BlindMD5(md5)
}

// Shown returns a function that hides a configuration's secrets unless the requesting user may see them. It returns
// nil if the user may see all secrets.
func (d *Deps) Shown(c *fiber.Ctx) func(config.Key, *config.Item) *config.Item {
	access := d.ClearAccessOf(c)
	if access.May(auth.Read, auth.All(auth.Configs)) {
		return nil
	}
	return func(k config.Key, it *config.Item) *config.Item {
		if access.May(auth.Read, auth.OfConfig(k)) {
			return it
		}
		return d.Configs.Secrets.HideItem(it)
	}
}
