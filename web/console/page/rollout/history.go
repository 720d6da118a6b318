package rollout

import (
	"regexp"

	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
)

// generated matches the comments that a rollout writes into the history.
var generated = regexp.MustCompile(`^(?:(Rolled back)|Stopped|Rollout (?:widened to|continued at) (\d+)%): `)

// Signature returns the author and the comment of a version. What a rollout did by itself is by Nacre, and described in
// the user's language.
func Signature(r *page.Request, v *ops.Version) (author, comment string) {
	author = page.WithToken(r.Subject(v.User, v.IP), v.Token)
	match := generated.FindStringSubmatch(v.Comment)
	if v.GrayName == "" || match == nil {
		return author, v.Comment
	}
	automatic := v.User == "" && v.IP == ""
	if automatic {
		author = "Nacre"
	}
	w := publish.TextsIn(r.Words)
	switch {
	case r.Words == i18n.All[0]:
		return author, v.Comment
	case match[2] != "":
		return author, i18n.Fill(w.StepReached, match[2])
	case !automatic:
		return author, v.Comment
	case match[1] == "":
		return author, w.RolledBack
	}
	if ended := r.Ops.Rollouts.At(r.Caller(), v.Key, v.Revision); ended != nil {
		return author, w.RolledBack + " · " + Reason(r, ended.Last())
	}
	return author, w.RolledBack
}
