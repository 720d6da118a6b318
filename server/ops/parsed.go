package ops

import (
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// maxCarried is the size of the contents of one list of changes up to which these keep what was parsed for them. That takes about
// 100 times as much memory, because a change has two versions, each with and without its secrets.
const maxCarried = 1 << 20

// Carrier lets the changes of one list carry their parsed contents from step to step, such as from the plan to the diff. Beyond maxCarried,
// each step parses for itself, so that memory doesn't grow with the list. The zero value is ready.
type Carrier struct{ bytes int }

// Attach sets ch.Parsed to `parsed` or, for nil, to new contents, unless the change has some or the list is too large.
func (c *Carrier) Attach(ch *Change, parsed *format.Contents) {
	if ch.Parsed == nil && c.bytes < maxCarried {
		ch.Parsed = orNew(parsed)
	}
	c.bytes += len(ch.Content) + ch.From.Size()
}

// ParsedForStep returns the contents that the change carries, or else new ones for the current step.
func (ch *Change) ParsedForStep() *format.Contents { return orNew(ch.Parsed) }

func orNew(parsed *format.Contents) *format.Contents {
	if parsed == nil {
		return new(format.Contents)
	}
	return parsed
}

// Using returns the same content for a job whose steps share `parsed`.
func (c Content) Using(parsed *format.Contents) Content {
	if c.v == nil || parsed == nil {
		return c
	}
	v := *c.v
	v.parsed = parsed
	return Content{&v}
}

// plain returns the text with placeholders that have no numbers, so that its keys can be compared with those of other versions.
func (c Content) plain() *format.Content { return c.v.parsed.Of(c.keyType(), mask.Plain(c.Masked())) }
