package nacos

import (
	"net/url"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/aescipher"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

var (
	headerConfigType   = []byte("Config-Type")
	headerContentMD5   = []byte("Content-MD5")
	headerLastModified = []byte("Last-Modified")
	headerDataKey      = []byte("Encrypted-Data-Key")
	headerIsBeta       = []byte("isBeta")
	headerTag          = []byte("tag")
	valueTrue          = []byte("true")
)

// Find returns the variant of a configuration for the client that sent the request. If `tag` is empty, the
// Vipserver-Tag header is used. Find returns false if `tag` is set but matches no canary release. It doesn't retain
// the strings in `key`.
func (d *Deps) Find(c *fiber.Ctx, key config.Key, tag string) (config.Variant, bool) {
	d.CountRead()
	item := d.Configs.Item(key)
	if item == nil {
		return config.Variant{}, false
	}
	if len(item.Grays) == 0 {
		e := item.Formal
		if tag != "" || e == nil {
			return config.Variant{}, false
		}
		return config.Variant{
			Content: e.Content, MD5: e.Digest(), Type: e.Type, EncryptedDataKey: e.EncryptedDataKey,
			ModifiedMs: e.ModifiedMs, Revision: e.Revision,
		}, true
	}
	client := canary.Client{IP: d.ClientIP(c), Tag: tag}
	if tag == "" {
		client.Tag = c.Get("Vipserver-Tag")
	}
	v, ok := d.Configs.Read(key, client)
	if !ok || tag != "" && v.Gray == nil {
		return config.Variant{}, false
	}
	v.MD5 = v.Digest()
	return v, true
}

// DeliveredMD5 converts the MD5 sent by a polling client to the MD5 that the delivery ledger expects. The two
// differ if the content is encrypted for Nacos' client plugins, because HTTP clients receive it as plaintext.
func (d *Deps) DeliveredMD5(key config.Key, client canary.Client, md5 string) string {
	if !aescipher.Applies(key.DataID) {
		return md5
	}
	if v, ok := d.Configs.Read(key, client); ok && v.Digest() == md5 {
		return v.MD5
	}
	return md5
}

// SetConfigHeaders sets the response headers that v1 and v2 send with the content of a configuration.
func SetConfigHeaders(c *fiber.Ctx, v *config.Variant) {
	h := &c.Context().Response.Header
	kind := v.Type
	if kind == "" {
		kind = config.TypeText
	}
	h.SetCanonical(headerConfigType, unsafeBytes(kind))
	h.SetCanonical(headerContentMD5, unsafeBytes(v.MD5))
	NoCache(c)
	var date [32]byte
	h.SetCanonical(headerLastModified, fasthttp.AppendHTTPDate(date[:0], modified(v.ModifiedMs)))
	if v.Gray == nil || v.EncryptedDataKey != "" { // canary releases without a key don't send this header
		h.SetCanonical(headerDataKey, unsafeBytes(v.EncryptedDataKey))
	}
	switch g := v.Gray; {
	case g == nil:
	case g.Rule.Type == canary.RuleBeta:
		h.SetCanonical(headerIsBeta, valueTrue)
	case g.Rule.Type == canary.RuleTag:
		h.SetCanonical(headerTag, []byte(url.QueryEscape(g.Rule.Expr)))
	}
}
