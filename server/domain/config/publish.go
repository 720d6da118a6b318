package config

import (
	"context"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// AbsentMD5 is an expected MD5 that no content has. A publish that expects it fails if the content already exists.
const AbsentMD5 = "absent"

// ErrCAS refuses a publish whose expected MD5 is not that of the current content. The text is that of Nacos.
var ErrCAS = fault.New(fault.Conflict, "Cas publish fail, server md5 may have changed.").WithCode(CodeCAS)

// Publish creates or replaces the formal content of d.Key, or the canary d.Gray. It blocks until the change
// is durable and readable on this node. It returns an Invalid fault if d is invalid, a Limited fault if the
// content is too large (CodeTooLarge) or a quota is exceeded, a Conflict fault (CodeCAS) if the current
// content doesn't have the expected MD5 or revision, and an Unavailable fault if the change can't be
// confirmed.
func (s *Service) Publish(ctx context.Context, by journal.Actor, d PublishRequest, guards ...journal.GuardMessage) (Outcome, error) {
	p, err := s.publishCommand(ctx, by, &d, s.sealer())
	if err != nil {
		s.refused.Add(1)
		return Outcome{}, err
	}
	out, err := s.submit(ctx, KindPublish, p, guards...)
	if err == nil {
		s.published.Add(1)
	}
	return out, err
}

// PublishMany publishes several requests in order as one command, so that no other change can come in
// between. With the policy Abort, the first configuration that exists stops the batch. It returns one outcome
// per request; if a request is refused, its outcome has the Fault. Keep the contents of one call within about
// 1 MiB.
func (s *Service) PublishMany(ctx context.Context, by journal.Actor, drafts []PublishRequest, policy IfPresent) ([]Outcome, error) {
	m := &configpb.PublishMany{IfPresent: policy, Items: make([]*configpb.Publish, 0, len(drafts))}
	seal := s.sealer()
	for i := range drafts {
		p, err := s.publishCommand(ctx, by, &drafts[i], seal)
		if err != nil {
			s.refused.Add(1)
			return nil, err
		}
		m.Items = append(m.Items, p)
	}
	out, err := s.submit(ctx, KindPublishMany, m)
	if err != nil {
		return nil, err
	}
	for _, o := range out.Items {
		if o.Revision > 0 {
			s.published.Add(1)
		}
	}
	return out.Items, nil
}

// Check validates d like Publish, but skips checks that depend on the current state, such as quotas.
func (s *Service) Check(d PublishRequest) error { return s.check(&d) }

func (s *Service) publishCommand(ctx context.Context, by journal.Actor, d *PublishRequest, seal *sealer) (*configpb.Publish, error) {
	if err := s.check(d); err != nil {
		return nil, err
	}
	current := s.state.Get(d.Key)
	clientKey, content := d.forPlugin(current)
	p := &configpb.Publish{
		Key: keyPB(d.Key), Content: content, Md5: MD5(content), Actor: actorPB(by), AtMs: clock.Millis(s.clock), CasMd5: d.CASMD5, IfRevision: d.IfRevision, Quota: s.quota, Note: d.Note.pb(),
		Attributes: d.log(),
	}
	p.Attributes.EncryptedDataKey = clientKey
	p.Attributes.KeepSecret = d.KeepSecret && d.Keep&FieldTags == 0
	if current.hasFormal() && d.Gray == nil && d.CASMD5 == current.Formal.Digest() {
		p.CasMd5 = current.Formal.MD5 // the caller passed the MD5 of the unencrypted content
	}
	if g := d.Gray; g != nil {
		p.Gray = &configpb.Gray{Name: g.Name, Type: g.Rule.Type, Version: g.Rule.Version, Expr: g.Rule.Expr, Priority: g.Rule.Priority, MaxPerConfig: maxGrays}
		if was := current.Gray(g.Name); was != nil && d.CASMD5 == was.Digest() {
			p.CasMd5 = was.MD5
		}
	}
	if d.Unlimited {
		if p.Quota = nil; p.Gray != nil {
			p.Gray.MaxPerConfig *= 2
		}
	}
	return p, seal.publish(ctx, p)
}

func (s *Service) check(d *PublishRequest) error {
	if err := checkKey(d.Key); err != nil {
		return err
	}
	switch {
	case len(d.Content) > s.opts.MaxContent:
		return fault.New(fault.Limited, "the content of %s has %d bytes, at most %d are allowed (setting max-config-size)",
			d.Key.DataID, len(d.Content), s.opts.MaxContent).WithCode(CodeTooLarge)
	case IsBlank(d.Content):
		return fault.New(fault.Invalid, "content is blank : %s", "").WithCode(CodeBlank)
	case !utf8.Valid(d.Content):
		return fault.New(fault.Invalid, "the content must be UTF-8: invalid byte %d", invalidUTF8Offset(d.Content)).WithCode(CodeEncoding)
	}
	if err := d.checkAttributes(); err != nil {
		return err
	}
	if err := d.Note.check(); err != nil {
		return err
	}
	return d.checkGray()
}

func checkKey(k Key) error {
	if err := resource.CheckKey(k); err != nil {
		return fault.Wrap(fault.Invalid, err, "%s", err.Error()).WithCode(CodeName)
	}
	return nil
}

// IsBlank reports whether a content has only spaces and control characters, which a publish refuses.
func IsBlank(b []byte) bool {
	for _, c := range b {
		if c > ' ' {
			return false
		}
	}
	return true
}

func invalidUTF8Offset(b []byte) int {
	for i := 0; i < len(b); {
		r, n := utf8.DecodeRune(b[i:])
		if r == utf8.RuneError && n == 1 {
			return i
		}
		i += n
	}
	return len(b)
}

func (d *PublishRequest) checkGray() error {
	g := d.Gray
	if g == nil {
		return nil
	}
	if strings.TrimSpace(g.Name) == "" || len(g.Name) > maxGrayName {
		return fault.New(fault.Invalid, "the canary name has %d characters, must have 1 to %d", len(g.Name), maxGrayName)
	}
	if d.Note.isCopy() {
		return nil // this server already stored the rule, possibly imported from another server
	}
	return g.Rule.Check()
}
