package ops

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestSkippingApprovalIsAskedForByName(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, user, comment string
		from                Origin
		refusal, stored     string
	}{
		{name: "nothing", user: "admin", refusal: "--emergency REASON"},
		{name: "a comment", user: "admin", comment: "deploy", refusal: "--emergency REASON"},
		{name: "a comment in the console", user: "rwe", comment: "deploy", from: Origin{Via: journal.ByConsole}, refusal: "enter the reason"},
		{name: "a blank reason", user: "rwe", from: Origin{Reason: " "}, refusal: "Nacre-Reason"},
		{name: "no permission", user: "rw", from: Origin{Reason: "outage"}, refusal: "permission e"},
		{name: "a reason", user: "rwe", from: Origin{Reason: "outage"}, stored: "outage"},
		{name: "both", user: "rwe", comment: "deploy", from: Origin{Reason: "outage"}, stored: "deploy; emergency: outage"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			d := newDesk(t)
			var said warnings
			tc.from.Request = &said
			c := d.CallerOf(d.d.Users.User(tc.user), tc.from)
			ch := put(d.k, "now")
			ch.Note.Comment = tc.comment
			_, now := d.Configs.Write(t.Context(), c, ch)
			r, later := d.ask(c, NewRequest{Direct: true, Title: tc.comment, PublishMs: d.now.Now().UnixMilli()}, put(d.k, "later"))
			if tc.refusal != "" {
				for _, err := range []error{now, later} {
					if fault.CodeOf(err) != CodeApproval || !strings.Contains(err.Error(), tc.refusal) {
						t.Errorf("got %v, want a refusal with %q", err, tc.refusal)
					}
				}
				return
			}
			d.must(now)
			d.must(later)
			rows, err := d.d.Configs.Versions.List(t.Context(), d.k, 0, 1)
			d.must(err)
			if v := rows[0]; !v.Emergency || v.Comment != tc.stored || !r.Emergency || r.Title != tc.stored || len(said) > 0 {
				t.Errorf("version %+v, schedule %+v, warnings %q", v, r, said)
			}
		})
	}
}

func TestLongCommentMakesRoomForReason(t *testing.T) {
	t.Parallel()
	got := withReason(strings.Repeat("长", config.MaxComment), "outage")
	if utf8.RuneCountInString(got) > config.MaxComment || !strings.HasSuffix(got, "; emergency: outage") {
		t.Errorf("got %q", got)
	}
}

func TestScheduleAfterExpiryOfItsTokenIsRefused(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	err := d.do("token skips much later")
	if fault.KindOf(err) != fault.Invalid || !strings.Contains(err.Error(), "expires before") || d.d.Requests.Get(1) != nil {
		t.Errorf("got %v and the request %+v", err, d.d.Requests.Get(1))
	}
}
