package backup

import (
	"fmt"
	"maps"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// refusals collects the rows of a new archive that a restore would refuse.
type refusals struct {
	run   *importRun
	count int
	first []string
}

// maxNamedRefusals is how many refused rows the error names.
const maxNamedRefusals = 5

func (r *refusals) check(c journal.Change) {
	kind, row := rowOf(c)
	if row == nil {
		return
	}
	_, err := r.run.open(c)
	if err == nil {
		return
	}
	r.count++
	if r.count <= maxNamedRefusals {
		r.first = append(r.first, fmt.Sprintf("%s %q: %s", kind, nameOf(c), reasonOf(err)))
	}
}

func (r *refusals) err() error {
	if r.count == 0 {
		return nil
	}
	return fault.New(fault.Invalid, "no backup was written, because a restore would refuse %d of its rows; correct or delete them: %s", r.count, strings.Join(r.first, "; "))
}

// reasonOf returns why a row is refused.
func reasonOf(err error) string {
	if fault.KindOf(err) == fault.Internal {
		return err.Error()
	}
	return fault.TextOf(err)
}

// findSkipped finds the rows that a later one replaces, and the canaries of rollouts.
func (r *restore) findSkipped() {
	u := r.upload.unpacked
	r.skipped = maps.Clone(u.superseded)
	for _, c := range u.canaries {
		if r.leavesOut(&c.gray) {
			r.skipped[c.number] = true
			r.leftOut = append(r.leftOut, c.gray.Key)
		}
	}
}

// isPublishable reports whether the name, content and attributes of a configuration or canary are valid for a publish.
// Those that another program wrote may not be.
func (r *restore) isPublishable(c journal.Change) bool {
	p := config.PublishRequest{Note: config.Note{Kind: config.NoteRestore}}
	switch c := c.(type) {
	case config.EntryChange:
		p.Key, p.Content, p.Attributes = c.After.Key, c.After.Content, c.After.Attributes
	case config.GrayChange:
		p.Key, p.Content = c.After.Key, c.After.Content
		p.Gray = &config.GrayTarget{Name: c.After.Name, Rule: c.After.Rule}
	}
	return r.cfg.Configs.Check(p) == nil
}
