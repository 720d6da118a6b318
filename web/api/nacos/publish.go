package nacos

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
)

// PublishRequest converts the parameters and headers of a publish. The content is valid until the handler
// returns. Attributes that are missing in the request keep their current values. A blank type or data key
// counts as missing, because SDKs send a blank type by default.
func (p *Params) PublishRequest(c *fiber.Ctx, key config.Key) config.PublishRequest {
	content, _ := p.Bytes("content")
	d := config.PublishRequest{Key: key, Content: content, Keep: config.AllFields}
	for i := range config.AttributeFields {
		f := &config.AttributeFields[i]
		value, exists := p.Get(f.Name)
		if f.ID == config.FieldType || f.ID == config.FieldDataKey {
			exists = !Blank(value)
		}
		if exists {
			d.Give(f.ID, value)
		}
	}
	if d.Type != "" {
		d.Type = config.KnownType(d.Type)
	}
	for _, md5 := range []string{p.Text("casMd5"), headerText(c, "casMd5")} { // Nacos reads only the header
		if !Blank(md5) {
			d.CASMD5 = md5
		}
	}
	d.Gray = p.gray(c)
	return d
}

// gray returns the canary release that a publish is for, or nil if it is for all clients. IP addresses (the
// `betaIps` header or parameter) take precedence over the `tag` parameter, which takes precedence over a label
// rule.
func (p *Params) gray(c *fiber.Ctx) *config.GrayTarget {
	for _, ips := range []string{headerText(c, "betaIps"), p.Text("betaIps")} {
		if !Blank(ips) {
			return &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule(ips)}
		}
	}
	if tag := p.Text("tag"); !Blank(tag) {
		return &config.GrayTarget{Name: canary.GrayTagPrefix + tag, Rule: canary.TagRule(tag)}
	}
	if expr := p.Text("grayRuleExp"); !Blank(expr) {
		return &config.GrayTarget{Name: cmp.Or(strings.TrimSpace(p.Text("grayName")), canary.LabelGrayName(expr)), Rule: canary.LabelRule(expr)}
	}
	return nil
}

// headerText returns a copy of a request header's value.
func headerText(c *fiber.Ctx, name string) string {
	b := c.Context().Request.Header.Peek(name)
	if len(b) == 0 {
		return ""
	}
	return strings.ToValidUTF8(string(b), "\uFFFD")
}

// Publish publishes the configuration or canary release that a request describes.
func (d *Deps) Publish(c *fiber.Ctx, p *Params, k config.Key) error {
	_, err := d.Ops.Configs.Write(c.UserContext(), d.CallerAs(c, p.Operator()), ops.Change{PublishRequest: p.PublishRequest(c, k)})
	return err
}

// Absent appends the key of the missing configuration to an API version's error message.
func Absent(text string, k config.Key) string {
	return text + ": dataId '" + k.DataID + "' in group '" + k.Group + "' of namespace '" + k.Namespace + "'"
}

// ValidWord reports whether Nacos' handlers accept s as a dataId, group, tenant or tag. They allow letters and
// digits of any script, "_", "-", "." and ":".
func ValidWord(s string) bool {
	if Blank(s) {
		return false
	}
	for _, r := range strings.TrimSpace(s) {
		switch {
		case r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9':
		case r == '_' || r == '-' || r == '.' || r == ':':
		case r >= utf8.RuneSelf && r != utf8.RuneError && (unicode.IsLetter(r) || unicode.IsDigit(r)):
		default:
			return false
		}
	}
	return true
}

// CheckKeyWords validates dataId and group as Nacos' handlers do after the parameter check. It returns an error
// message, or "" if both are valid.
func CheckKeyWords(dataID, group string) string {
	if !ValidWord(dataID) {
		return "invalid dataId : " + dataID
	}
	if !ValidWord(group) {
		return "invalid group : " + group
	}
	return ""
}

// CheckTag validates the `tag` parameter as Nacos' handlers do. It returns an error message, or "" if the tag is
// valid or blank.
func CheckTag(tag string) string {
	switch {
	case Blank(tag):
		return ""
	case !ValidWord(tag):
		return "invalid tag : " + tag
	case utf8.RuneCountInString(tag) > 16:
		return "too long tag, over 16"
	}
	return ""
}

// CheckGrayName validates the `tag` parameter of a delete request. It accepts the same tags as CheckTag, and also
// names of canary releases: "tag_" followed by a tag, or a name that starts with "tagv2_".
func CheckGrayName(tag string) string {
	if strings.HasPrefix(tag, canary.GrayLabelPrefix) && ValidWord(tag) {
		return ""
	}
	if bare, named := strings.CutPrefix(strings.TrimSpace(tag), canary.GrayTagPrefix); named && ValidWord(tag) {
		return CheckTag(bare)
	}
	return CheckTag(tag)
}

// RemoveConfig removes a configuration or, if `tag` is set, one of its canary releases. `tag` is either the name of
// the release (Nacos 3) or the tag it was published with (older Nacos versions).
func (d *Deps) RemoveConfig(c *fiber.Ctx, p *Params, k config.Key, tag string) error {
	ctx, by := c.UserContext(), d.CallerAs(c, p.Operator())
	out, err := d.Ops.Configs.Write(ctx, by, ops.Removal(k, tag, config.Note{}))
	// If there is no release with this name, the value may be the tag of a release. Names that Nacos defines
	// are never treated as tags. Otherwise, a repeated removal of the release "beta" would remove the release
	// for a tag "beta".
	if named := tag == canary.GrayBeta || strings.HasPrefix(tag, canary.GrayTagPrefix) || strings.HasPrefix(tag, canary.GrayLabelPrefix); err == nil && tag != "" && !named && !out.Existed {
		_, err = d.Ops.Configs.Write(ctx, by, ops.Removal(k, canary.GrayTagPrefix+tag, config.Note{}))
	}
	return err
}
