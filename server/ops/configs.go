package ops

import (
	"cmp"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// Config is the published version of a configuration, as one caller may see it.
type Config struct {
	Key      config.Key
	ID       int64
	Revision uint64
	Content  Content
	// MD5 is a checksum instead if the caller may not read secrets.
	MD5 string
	config.Attributes
	// Opaque means that the client has encrypted the content.
	Opaque                bool
	SrcUser, SrcIP        string
	CreatedMs, ModifiedMs int64
}

// Canary is an alternative version for the clients that match Rule. It has only the attributes AppName and
// EncryptedDataKey.
type Canary struct {
	Config
	Name string
	Rule canary.Rule
}

// Item is a configuration with its canaries, ordered by descending priority.
type Item struct {
	// Formal is nil if only canaries were published.
	Formal *Config
	Grays  []*Canary
}

// Published returns the published version, nil if there is none. i may be nil.
func (i *Item) Published() *Config {
	if i == nil {
		return nil
	}
	return i.Formal
}

// Gray returns the canary with this name, nil if there is none. i may be nil.
func (i *Item) Gray(name string) *Canary {
	if i != nil {
		for _, g := range i.Grays {
			if g.Name == name {
				return g
			}
		}
	}
	return nil
}

// Get returns a configuration, nil if there is none. It needs the permission to view it.
func (o Configs) Get(c Caller, k config.Key) (*Item, error) {
	if err := c.allow(auth.View, auth.OfConfig(k)); err != nil {
		return nil, err
	}
	return o.itemOf(c, o.d.Configs.Item(k)), nil
}

// Find is like Get for pages that list many configurations: it returns nil for one that the caller may not view.
func (o Configs) Find(c Caller, k config.Key) *Item {
	if !c.May(auth.View, auth.OfConfig(k)) {
		return nil
	}
	return o.itemOf(c, o.d.Configs.Item(k))
}

func (o Configs) itemOf(c Caller, it *config.Item) *Item {
	if it == nil {
		return nil
	}
	out := &Item{Formal: o.configOf(c, it.Formal)}
	for _, g := range it.Grays {
		content := o.grayContent(it, g)
		out.Grays = append(out.Grays, &Canary{Name: g.Name, Rule: g.Rule, Config: Config{
			Key: g.Key, ID: g.ID, Revision: g.Revision, Content: content, MD5: c.md5Of(content), Opaque: g.Opaque(),
			Attributes: config.Attributes{AppName: g.AppName, EncryptedDataKey: g.EncryptedDataKey},
			SrcUser:    g.SrcUser, SrcIP: g.SrcIP, CreatedMs: g.CreatedMs, ModifiedMs: g.ModifiedMs,
		}})
	}
	return out
}

func (o Configs) configOf(c Caller, e *config.Entry) *Config {
	if e == nil {
		return nil
	}
	content := o.formalContent(e)
	return &Config{
		Key: e.Key, ID: e.ID, Revision: e.Revision, Content: content, MD5: c.md5Of(content), Attributes: e.Attributes, Opaque: e.Opaque(),
		SrcUser: e.SrcUser, SrcIP: e.SrcIP, CreatedMs: e.CreatedMs, ModifiedMs: e.ModifiedMs,
	}
}

func (o Configs) formalContent(e *config.Entry) Content {
	return Content{&stored{secrets: &o.d.Configs.Secrets, key: e.Key, revision: e.Revision, typ: e.Type, text: e.Content, md5: e.MD5, whole: e.IsSecret()}}
}

func (o Configs) grayContent(it *config.Item, g *config.Gray) Content {
	v := &stored{secrets: &o.d.Configs.Secrets, key: g.Key, gray: g.Name, revision: g.Revision, typ: config.TypeText, text: g.Content, md5: g.MD5}
	if e := it.Formal; e != nil {
		v.typ = cmp.Or(e.Type, v.typ)
		v.whole = e.IsSecret()
	}
	return Content{v}
}

// current returns the current content of a canary or, for "", of the configuration. It is zero if there is none.
func (o Configs) current(k config.Key, gray string) Content {
	it := o.d.Configs.Item(k)
	if g := it.Gray(gray); g != nil {
		return o.grayContent(it, g)
	}
	if gray != "" || it == nil || it.Formal == nil {
		return Content{}
	}
	return o.formalContent(it.Formal)
}

// formal returns the stored entry of a configuration, nil if there is none.
func (o Configs) formal(k config.Key) *config.Entry {
	if it := o.d.Configs.Item(k); it != nil {
		return it.Formal
	}
	return nil
}

// Revision returns the revision of the last change of any configuration.
func (o Configs) Revision() uint64 { return o.d.Configs.Revision() }

// SecretKeys returns the keys that are secret in addition to the built-in names; see mask.ParseRules.
func (o Configs) SecretKeys() string { return o.d.Configs.Secrets.Rules().List() }

// CheckSize returns a Limited fault if a text of this many bytes is too large for a content. Call it before parsing the text.
func (o Configs) CheckSize(size int) error {
	if size <= o.MaxContent() {
		return nil
	}
	const text = "the content has %d bytes, at most %d are allowed (setting max-config-size)"
	return fault.New(fault.Limited, text, size, o.MaxContent()).WithCode(config.CodeTooLarge)
}

// MaxContent returns the maximum size of a content in bytes.
func (o Configs) MaxContent() int { return o.d.Configs.MaxContent() }

// Check returns the fault of a request with an invalid name, size, attribute or note. It looks at nothing stored.
func (o Configs) Check(r config.PublishRequest) error { return o.d.Configs.Check(r) }
