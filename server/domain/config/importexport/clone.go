package importexport

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Pick selects a configuration to clone by its row ID, and names the copy. If the group or dataId is empty,
// the copy keeps that of the original.
type Pick struct {
	ID int64
	Name
}

// Clone copies the selected configurations with all their attributes, either to another namespace or to new names
// in the same namespace. An ID may be selected several times for several copies. Unknown IDs are ignored.
//
// Clone returns a fault with CodeNothingSelected if `picks` is empty, with CodeNamespaceAbsent if the namespace
// doesn't exist, and with CodeEmpty if none of the IDs exists. It returns an Invalid fault if a new name is invalid
// or if two configurations would get the same name. Nothing is written unless all names are valid. It also returns
// the errors of PublishEach.
func (s *Service) Clone(ctx context.Context, by config.Actor, namespace string, picks []Pick, policy config.IfPresent) (Report, error) {
	if len(picks) == 0 {
		return Report{}, fault.New(fault.Invalid, "no configurations selected").WithCode(CodeNothingSelected)
	}
	if err := s.checkNamespace(namespace); err != nil {
		return Report{}, err
	}
	names := make(map[int64][]Name, len(picks))
	ids := make([]int64, 0, len(picks))
	for _, p := range picks {
		if names[p.ID] == nil {
			ids = append(ids, p.ID)
		}
		names[p.ID] = append(names[p.ID], p.Name)
	}
	entries, err := s.byIDs(ctx, ids)
	if err != nil {
		return Report{}, err
	}
	if len(entries) == 0 {
		return Report{}, emptyFault("none of the selected configurations exists")
	}
	drafts := make([]config.PublishRequest, 0, len(picks))
	of := make(map[config.Key]int64, len(picks))
	for _, e := range entries {
		for _, n := range names[e.ID] {
			d := copyOf(e, namespace, n)
			if err := s.configs.Check(d); err != nil {
				return Report{}, err
			}
			switch id, twice := of[d.Key]; {
			case twice && id != e.ID:
				return Report{}, fault.New(fault.Invalid, "several of the selected configurations would be copied to %s; rename one of them", d.Key).WithCode(CodeSameName)
			case !twice:
				of[d.Key], drafts = e.ID, append(drafts, d)
			}
		}
	}
	if err := s.configs.CheckRoom(slices.Collect(maps.Keys(of))); err != nil {
		return Report{}, err
	}
	w := &writer{service: s, ctx: ctx, by: by, policy: policy}
	for _, d := range drafts {
		if w.aborted {
			w.skipRest(nameOf(d))
			continue
		}
		if err := w.add(d); err != nil {
			return w.report, w.interrupted(err, len(drafts))
		}
	}
	return w.report, w.interrupted(w.flush(), len(drafts))
}

func copyOf(e *config.Entry, namespace string, as Name) config.PublishRequest {
	return config.PublishRequest{
		Key:     config.Key{Namespace: namespace, Group: cmp.Or(as.Group, e.Key.Group), DataID: cmp.Or(as.DataID, e.Key.DataID)},
		Content: e.Content, Attributes: e.Attributes, Note: config.Note{Kind: config.NoteClone, From: e.Revision},
	}
}

// byIDs returns the configurations with these row IDs, ordered by ID. Their contents are shared with the
// in-memory state.
func (s *Service) byIDs(ctx context.Context, ids []int64) ([]*config.Entry, error) {
	const chunk = 500
	var out []*config.Entry
	for part := range slices.Chunk(ids, chunk) {
		page, err := s.configs.List(ctx, config.Filter{IDs: part, PageNo: 1, PageSize: len(part)})
		if err != nil {
			return nil, err
		}
		out = append(out, page.Items...)
	}
	out = s.held(out)
	slices.SortFunc(out, func(a, b *config.Entry) int { return cmp.Compare(a.ID, b.ID) })
	return out, nil
}

// held replaces entries read from the database with the current in-memory ones, which include the content. It
// omits entries that were deleted meanwhile.
func (s *Service) held(listed []*config.Entry) []*config.Entry {
	kept := listed[:0]
	for _, e := range listed {
		if it := s.configs.Item(e.Key); it != nil && it.Formal != nil && it.Formal.ID == e.ID {
			kept = append(kept, it.Formal)
		}
	}
	return kept
}
