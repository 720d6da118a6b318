package approval

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
)

// maxContents limits the total size of the contents in a request, which is stored by one command. A request for a
// single configuration may be larger.
const maxContents = 8 << 20

// storedItem describes a change in the stored contents of a request.
type storedItem struct {
	Size       int               `json:"size"`
	Attributes config.Attributes `json:"attributes"`
	Keep       config.Fields     `json:"keep,omitzero"`
	Gray       string            `json:"gray,omitzero"`
	Rule       *canary.Rule      `json:"rule,omitzero"`
	// GrayBase is the revision of the canary that is replaced, 0 if there is none.
	GrayBase uint64 `json:"grayBase,omitzero"`
	// BaseMD5 is the MD5 of the content that is replaced. It detects changes that other programs made in the MySQL
	// database while no server was running. Such changes leave the revision unchanged, because only a running
	// server increments it.
	BaseMD5 string `json:"baseMd5,omitzero"`
}

// encode returns the changes in their stored form: a line of JSON, followed by all contents. `bases` holds the
// BaseMD5 of each change.
func encode(items []config.SetItem, bases []string) ([]byte, error) {
	list, size := make([]storedItem, len(items)), 0
	for i := range items {
		if p := items[i].Publish; p != nil {
			list[i] = storedItem{Size: len(p.Content), Attributes: p.Attributes, Keep: p.Keep}
			if p.Gray != nil {
				list[i].Gray, list[i].Rule, list[i].GrayBase = p.Gray.Name, &p.Gray.Rule, p.IfRevision
			}
			size += len(p.Content)
		}
		list[i].BaseMD5 = bases[i]
	}
	if size > maxContents && len(items) > 1 {
		return nil, fault.New(fault.Limited, "the contents have %d bytes, one request can have %d; make several", size, maxContents)
	}
	out, err := json.Marshal(list)
	out = append(out, '\n')
	for i := range items {
		if p := items[i].Publish; p != nil {
			out = append(out, p.Content...)
		}
	}
	return out, err
}

// decode returns the changes of a request as stored, and all their contents.
func (s *Service) decode(ctx context.Context, r *review.Request) (list []storedItem, contents []byte, err error) {
	stored, err := s.Contents(ctx, r.ID)
	if err != nil {
		return nil, nil, err
	}
	head, contents, _ := bytes.Cut(stored, []byte("\n"))
	if err := json.Unmarshal(head, &list); err != nil {
		return nil, nil, fmt.Errorf("contents of request %d: %w", r.ID, err)
	}
	if len(list) != len(r.Items) {
		return nil, nil, fmt.Errorf("contents of request %d have %d changes, not %d", r.ID, len(list), len(r.Items))
	}
	return list, contents, nil
}

// Items returns the changes of a request. Each is conditional: it fails if its configuration has changed since the
// request was made.
func (s *Service) Items(ctx context.Context, r *review.Request) ([]config.SetItem, error) {
	list, rest, err := s.decode(ctx, r)
	if err != nil {
		return nil, err
	}
	items := make([]config.SetItem, len(list))
	note := config.Note{Comment: r.Title, Request: r.ID, Emergency: r.Emergency}
	for i, it := range list {
		k, base := r.Key(&r.Items[i]), r.Items[i].Base
		if r.Items[i].Remove {
			items[i] = config.SetItem{Remove: k, IfRevision: base, Note: note}
			continue
		}
		if it.Size > len(rest) {
			return nil, fmt.Errorf("contents of request %d are too short", r.ID)
		}
		p := &config.PublishRequest{Key: k, Content: rest[:it.Size:it.Size], Attributes: it.Attributes, Keep: it.Keep, IfRevision: base, Note: note}
		if rest = rest[it.Size:]; it.Rule != nil {
			p.Gray, p.IfRevision = &config.GrayTarget{Name: it.Gray, Rule: *it.Rule}, it.GrayBase
		} else {
			p.CASMD5 = it.BaseMD5
		}
		items[i] = config.SetItem{Publish: p, IfAbsent: base == 0}
	}
	return items, nil
}
