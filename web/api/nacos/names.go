package nacos

import (
	"strings"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
)

// LegacyNamespace returns the namespace ID for a v1 or v2 parameter. Blank, "public" and "null" (case-insensitive)
// mean the default namespace, as in Nacos 2.5.
func LegacyNamespace(form string) string {
	form = strings.TrimSpace(form)
	if resource.MeansDefaultNamespace(form) {
		return resource.DefaultNamespace
	}
	return form
}

// Namespace returns the namespace ID for a parameter of v3. Blank and "public" mean the default namespace.
func Namespace(form string) string {
	form = strings.TrimSpace(form)
	if form == "" {
		return resource.DefaultNamespace
	}
	return form
}

// LegacyTenant returns the spelling of a namespace ID in v1 and v2, where the default namespace is "", as in
// Nacos 2.5. v3 uses the ID unchanged.
func LegacyTenant(id string) string {
	if id == resource.DefaultNamespace {
		return ""
	}
	return id
}

// AsRequested returns the spelling of a namespace ID for a response, given the spelling of the API version.
//
// Tools for both Nacos 2 and 3, such as the Terraform provider, send `tenant` and `namespaceId` together. They get
// the default namespace as they spelled it, "" or "public", because they take another spelling for another namespace.
func AsRequested(c *fiber.Ctx, shown string) string {
	args := c.Context().QueryArgs()
	if shown != "" && shown != resource.DefaultNamespace || !args.Has("tenant") || !args.Has("namespaceId") {
		return shown
	}
	for _, spelling := range []string{"", resource.DefaultNamespace} {
		if string(args.Peek("tenant")) == spelling && string(args.Peek("namespaceId")) == spelling {
			return spelling
		}
	}
	return shown
}

// GroupKey returns a configuration's key as listener queries show it: dataId+group, plus +tenant unless the
// tenant is empty.
func GroupKey(dataID, group, tenant string) string {
	escape := strings.NewReplacer("%", "%25", "+", "%2B").Replace
	s := escape(dataID) + "+" + escape(group)
	if tenant != "" {
		s += "+" + escape(tenant)
	}
	return s
}

// CheckConfig is Nacos' parameter check for the configuration handlers. It checks the first value of
// namespace, dataId, group and ip, and accepts blank values. It returns an error message, or "" if the
// parameters are valid.
func (p *Params) CheckConfig() string { return p.checkConfig(resource.CheckNames) }

// CheckedRead is like CheckedConfig, for handlers that return a content to clients.
func (d *Deps) CheckedRead(h Handler) Handler {
	return checked(func(p *Params) string { return p.checkConfig(d.Ops.Configs.CheckRead) }, h)
}

func (p *Params) checkConfig(checkNames func(namespace, dataID, group string) string) string {
	namespace, _ := p.First("namespaceId")
	dataID, _ := p.First("dataId")
	group, _ := p.First("groupName")
	if text := checkNames(namespace, dataID, group); text != "" {
		return text
	}
	ip, _ := p.First("ip")
	return checkIP(ip)
}

// CheckConsole is Nacos' parameter check for the console's namespace handlers.
func (p *Params) CheckConsole() string {
	if name, _ := p.First("namespaceName"); !Blank(name) {
		switch {
		case utf8.RuneCountInString(name) > 256:
			return resource.TooLong("namespaceShowName", 256)
		case strings.ContainsAny(name, "@#$%^&*"):
			return resource.Illegal("namespaceShowName")
		}
	}
	return resource.CheckNames(p.firstOf("namespaceId", "customNamespaceId"), "", "")
}

func checkIP(ip string) string {
	if Blank(ip) {
		return ""
	}
	if utf8.RuneCountInString(ip) > 128 {
		return resource.TooLong("ip", 128)
	}
	for _, r := range ip {
		if r >= 0x4E00 && r <= 0x9FA5 || r == ' ' || r >= '\t' && r <= '\r' {
			return resource.Illegal("ip")
		}
	}
	return ""
}

// firstOf returns the first value of the first non-blank parameter in `names`.
func (p *Params) firstOf(names ...string) string {
	for _, n := range names {
		if v, _ := p.First(n); !Blank(v) {
			return v
		}
	}
	return ""
}

// Operator returns the user name given in an unauthenticated request: srcUser or, failing that, username.
func (p *Params) Operator() string { return truncate(p.firstOf("srcUser", "username"), maxUser) }
