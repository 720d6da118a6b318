package demo

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/announcement"
	"github.com/nacre-server/nacre/server/base/atomicfile"
)

// step is a page of the tour, and what happens while the visitor looks at it.
type step struct {
	page  string
	intro text
	// prepare runs before the page opens, and show after that. Both may be nil. `show` returns the result that it has
	// observed. Its context ends when the visitor moves on.
	prepare func(context.Context) error
	show    func(context.Context) (text, error)
}

// tour leads the visitor through the steps. It moves only when they follow a link in the console's announcement.
type tour struct {
	steps []step
	nodes *cluster
	out   *terminal
	// repair undoes the damage of steps that the visitor has left.
	repair func(context.Context) error
	// pause is the time for a page to load before something happens on it.
	pause time.Duration
	// link, followed by the number of a step, opens that step. The number after the last ends the tour.
	link string

	mu      sync.Mutex // held during a move
	at      int        // number of the open step, 0 for none
	cancel  context.CancelFunc
	showing sync.WaitGroup
}

// open moves to the step with a number, and returns the page to show. Anything but the next step or the end changes
// nothing, so that an old link or a double click is harmless. The step goes on until ctx ends.
func (t *tour) open(ctx context.Context, number int) (page string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case ctx.Err() != nil: // the nodes are being stopped
	case number == t.end():
		t.stopShowing()
		t.finish(ctx)
	case number == t.at+1:
		t.stopShowing()
		t.at = number
		t.begin(ctx, number)
	}
	if t.at == 0 {
		return pathOverview
	}
	return t.steps[t.at-1].page
}

func (t *tour) end() int { return len(t.steps) + 1 }

// stop returns when the open step does nothing any more.
func (t *tour) stop() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stopShowing()
}

func (t *tour) stopShowing() {
	if t.cancel != nil {
		t.cancel()
	}
	t.showing.Wait()
}

// begin prepares a step and starts to show it. The visitor's own changes can make it fail, which doesn't end the tour.
func (t *tour) begin(ctx context.Context, number int) {
	s := t.steps[number-1]
	if s.prepare != nil {
		if err := s.prepare(ctx); err != nil {
			t.say(ctx, number, textFailed.with(err), textNext)
			return
		}
	}
	if s.show == nil {
		t.say(ctx, number, s.intro, textNext)
		return
	}
	t.say(ctx, number, s.intro, textSkip)
	ctx, t.cancel = context.WithCancel(ctx)
	t.showing.Go(func() {
		if !sleep(ctx, t.pause) {
			return
		}
		result, err := s.show(ctx)
		if err != nil {
			result = textFailed.with(err)
		}
		t.say(ctx, number, result, textNext)
	})
}

// finish removes the announcement.
func (t *tour) finish(ctx context.Context) {
	t.at = 0
	t.announce(ctx, text{})
	if err := t.repair(ctx); err != nil && ctx.Err() == nil {
		t.out.printf("Could not repair the shop: %v\n", err)
	}
	t.out.printf(yourTurn)
}

// say shows a sentence in the terminal, and in the console with the links that lead on.
func (t *tour) say(ctx context.Context, number int, sentence, next text) {
	if ctx.Err() != nil {
		return
	}
	links := textLinks.with(next, t.linkTo(number+1), t.linkTo(t.end()))
	if number == len(t.steps) {
		links = textFinish.with(t.linkTo(t.end()))
	}
	t.announce(ctx, textStep.with(number, len(t.steps), sentence, links))
	t.out.printf("%d/%d  %s\n", number, len(t.steps), sentence.en)
}

func (t *tour) linkTo(number int) string { return t.link + strconv.Itoa(number) }

// announce shows a text on all pages of the console. It retries, because Windows can't replace a file while a node reads it.
func (t *tour) announce(ctx context.Context, line text) {
	file := t.nodes.announcementFile()
	err := retry(ctx, func(context.Context) error {
		return errors.Join(atomicfile.Write(file, []byte(line.en)), atomicfile.Write(announcement.ChineseFile(file), []byte(line.zh)))
	})
	if err != nil && ctx.Err() == nil {
		t.out.printf("Could not update the console's announcement: %v\n", err)
	}
}

// text is a text in the console's languages, with links as in Markdown.
type text struct{ en, zh string }

// with uses the text as a format. Arguments can be texts, too.
func (t text) with(args ...any) text {
	var en, zh []any
	for _, arg := range args {
		if x, ok := arg.(text); ok {
			en, zh = append(en, x.en), append(zh, x.zh)
		} else {
			en, zh = append(en, arg), append(zh, arg)
		}
	}
	return text{fmt.Sprintf(t.en, en...), fmt.Sprintf(t.zh, zh...)}
}
