package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// webhookEqualsHistory checks that the webhook received the changes of the server's history in order, and each repeated one
// with the same position.
func webhookEqualsHistory(b *indexedHistory) []string {
	joined := slices.IndexFunc(b.Hooked, func(h *history.Hooked) bool { return h.Kind == history.Joined })
	if joined < 0 || b.Stored == nil {
		return nil
	}
	changes := notifiedChanges(b.Stored.Changes)
	c := &feedCursor{changes: changes, order: orderOf(changes), listed: b.Hooked[joined].Revision}
	ofReaders := map[string]history.Change{}
	for _, r := range b.Received {
		if r.Kind != history.Gap && r.Kind != history.Joined {
			ofReaders[r.Position] = r.Change
		}
	}
	received := map[string]history.Change{}
	for _, h := range b.Hooked {
		_, isStored := c.order[h.Change]
		if h.Kind == history.Joined || !isStored && b.followsLoss(h.At) {
			continue
		}
		earlier, isRepeat := received[h.Position]
		inFeed, isInFeed := ofReaders[h.Position]
		var problem string
		switch {
		case h.Position == "":
			problem = "but each change needs a position"
		case isRepeat && earlier != h.Change:
			problem = "which it has received for " + describeChange(earlier)
		case isInFeed && inFeed != h.Change:
			problem = "which the feed has for " + describeChange(inFeed)
		case !isRepeat:
			problem = c.receive(h.Change)
		}
		if problem != "" {
			got := fmt.Sprintf("the webhook received %s at %s with the position %q", describeChange(h.Change), at(h.At), h.Position)
			return []string{got + ", " + problem}
		}
		if strings.Contains(h.File, "/"+history.EndPrefix) {
			return nil
		}
		received[h.Position] = h.Change
	}
	return []string{fmt.Sprintf("the webhook did not reach the end of the feed: it stopped at change %d of %d", c.next, len(changes))}
}

// notifiedChanges leaves out the ends of promoted canaries, for which a target gets only the publish.
func notifiedChanges(all []history.Change) []history.Change {
	published := map[history.Change]bool{}
	for _, c := range all {
		published[c] = c.Kind == "config.published"
	}
	return slices.DeleteFunc(slices.Clone(all), func(c history.Change) bool {
		return c.Kind == "gray.ended" && published[history.Change{Revision: c.Revision, Kind: "config.published", File: c.File}]
	})
}

// followsLoss reports whether a fault that loses writes had begun at a time.
func (b *indexedHistory) followsLoss(at int64) bool {
	return slices.ContainsFunc(b.Faults, func(f *history.Fault) bool { return f.Loses && f.Begin <= at })
}
