package ops

import (
	"context"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// enforceRules returns a fault if a publish breaks an enforced validation rule.
func (o Configs) enforceRules(ctx context.Context, c Caller, r *config.PublishRequest) error {
	if o.d.Rules == nil || len(o.d.Rules.Rules(r.Key)) == 0 {
		return nil
	}
	a, content := r.Attributes, &schema.Content{Key: r.Key, Text: r.Content, HidesLines: !c.reads(r.Key)}
	keep := r.Keep
	if r.Gray != nil { // a canary inherits the configuration's other attributes
		content.Gray, keep = r.Gray.Name, config.AllFields
	}
	if e := o.formal(r.Key); e != nil {
		a.Copy(keep&config.AllFields, &e.Attributes)
	}
	content.Type, content.Schema = a.Type, a.Get(config.FieldSchema)
	content.Encrypted = a.EncryptedDataKey != "" && strings.HasPrefix(r.Key.DataID, "cipher-")
	return o.d.Rules.Refuse(ctx, content)
}

// EnforceRules is for requests that are published later than they were checked; see approval.Config.Validate.
func (o Configs) EnforceRules(ctx context.Context, r *config.PublishRequest) error {
	return o.enforceRules(ctx, Caller{}, r)
}
