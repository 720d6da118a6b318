package config

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// Unapproved is a configuration change that is not part of an approved request.
type Unapproved struct {
	Key Key
	// Gray is the name of the canary that changes, "" for the formal content. Promote means that its content becomes
	// the formal content.
	Gray    string
	Promote bool
	// MD5 is the digest of the new content, "" for a removal. If a canary keeps its content or is promoted, it is
	// the digest of the unencrypted content.
	MD5 string
	// Comment is the reason for the change.
	Comment string
}

// checkApproval rejects a command if one of its changes needs approval. If the user may publish without approval,
// it marks the change as an emergency instead. Imports from another server need no approval, because only
// administrators can start them.
func (s *Service) checkApproval(ctx context.Context, m proto.Message) error {
	if s.opts.Unapproved == nil {
		return nil
	}
	check := func(c Unapproved, note **configpb.Note) error {
		if (*note).GetRequest() != 0 {
			return nil
		}
		c.Comment = (*note).GetComment()
		reason, needed, err := s.opts.Unapproved(ctx, c)
		if needed && err == nil {
			if *note == nil {
				*note = &configpb.Note{}
			}
			(*note).Emergency, (*note).Comment = true, reason
		}
		return err
	}
	publish := func(p *configpb.Publish) error {
		c := Unapproved{Key: keyOf(p.Key), Gray: p.Gray.GetName(), MD5: p.Md5}
		if g := s.state.Get(c.Key).Gray(c.Gray); g != nil && g.MD5 == p.Md5 {
			c.MD5 = g.Digest()
		}
		return check(c, &p.Note)
	}
	remove := func(r *configpb.Remove) error {
		return check(Unapproved{Key: keyOf(r.Key), Gray: r.GrayName}, &r.Note)
	}
	switch m := m.(type) {
	case *configpb.Publish:
		return publish(m)
	case *configpb.PublishMany:
		return each(m.Items, func(p *configpb.Publish) error {
			if len(p.Content) == 0 { // no content to approve; see skipped()
				return nil
			}
			return publish(p)
		})
	case *configpb.Remove:
		return remove(m)
	case *configpb.RemoveMany:
		return each(m.Items, remove)
	case *configpb.Promote:
		c := Unapproved{Key: keyOf(m.Key), Gray: m.GrayName, Promote: true}
		if g := s.state.Get(c.Key).Gray(m.GrayName); g != nil {
			c.MD5 = g.Digest()
		}
		return check(c, &m.Note)
	case *configpb.ChangeSet:
		return each(m.Items, func(i *configpb.ChangeSet_Item) error {
			if i.Publish != nil {
				return publish(i.Publish)
			}
			return remove(i.Remove)
		})
	}
	return nil
}

// each calls f for each item until it returns an error.
func each[T any](items []T, f func(T) error) error {
	for _, item := range items {
		if err := f(item); err != nil {
			return err
		}
	}
	return nil
}
