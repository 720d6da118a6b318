package output

import (
	"fmt"
	"io"
	"strings"
)

// ProgressBar is a progress bar. It prints nothing if standard error isn't a terminal.
type ProgressBar struct {
	out   io.Writer // nil without a terminal
	label string
	total int
	done  int
	shown int // progress that was last drawn, per mille
}

// NewProgressBar draws a bar for total steps, if out is a terminal.
func NewProgressBar(out io.Writer, label string, total int) *ProgressBar {
	b := &ProgressBar{label: Printable(label), total: total, shown: -1}
	if IsTerminal(out) && total > 0 {
		b.out = Unguarded(out)
		b.draw()
	}
	return b
}

// Add advances the bar by n steps.
func (b *ProgressBar) Add(n int) {
	b.done += n
	b.draw()
}

func (b *ProgressBar) draw() {
	if b.out == nil {
		return
	}
	const width = 30
	permille := b.done * 1000 / b.total
	if permille == b.shown {
		return
	}
	b.shown = permille
	full := width * permille / 1000
	fmt.Fprintf(b.out, "\r%s [%s%s] %d/%d", b.label, strings.Repeat("#", full), strings.Repeat("-", width-full), b.done, b.total)
}

// End removes the progress bar from the terminal.
func (b *ProgressBar) End() {
	if b.out != nil {
		fmt.Fprint(b.out, "\r\x1b[K")
	}
}
