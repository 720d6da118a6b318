package review

import (
	"slices"
	"testing"
)

func TestEventsBetweenRequestStates(t *testing.T) {
	open := Request{ID: 1, Author: "ann", Status: Open}
	approved := Request{ID: 1, Author: "ann", Status: Approved, Reviewer: "bob", ReviewedMs: 5}
	scheduled, published, rejected := approved, approved, approved
	scheduled.Status, scheduled.PublishMs = Scheduled, 9
	published.Status, published.ClosedBy, published.Comments = Published, "ann", []Comment{{User: "bob", Text: "good"}}
	rejected.Status, rejected.Reason = Rejected, "no"
	direct := Request{ID: 2, Author: "ann", Status: Scheduled, PublishMs: 9, Direct: true}
	for _, tt := range []struct {
		was, now *Request
		want     []string
	}{
		{nil, &open, []string{ActOpen}}, {nil, &direct, []string{ActOpen}}, {nil, &approved, []string{ActOpen, ActApprove}},
		{&open, &approved, []string{ActApprove}}, {&open, &scheduled, []string{ActApprove}}, {&open, &rejected, []string{ActReject}},
		{&open, &published, []string{ActComment, ActApprove, ActPublished}},
		{&approved, &scheduled, []string{ActSchedule}}, {&scheduled, &approved, []string{ActCancel}},
	} {
		var got []string
		for _, e := range eventsBetween(tt.was, tt.now) {
			got = append(got, e.Action)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%+v after %+v: %q, want %q", tt.now, tt.was, got, tt.want)
		}
	}
}
