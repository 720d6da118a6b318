package configs

import (
	"errors"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
)

// publishTogether publishes the requests and returns how many were published. A request without IfRevision is rejected
// if the configuration exists.
func (v *view) publishTogether(requests []config.PublishRequest) (done int, err error) {
	plan, err := v.Ops.Configs.Apply(v.Ctx.UserContext(), v.Caller(), changesOf(requests), ops.Options{}, "")
	return plan.Written, err
}

func changesOf(requests []config.PublishRequest) []ops.Change {
	changes := make([]ops.Change, len(requests))
	for i, r := range requests {
		changes[i] = ops.Change{PublishRequest: r, IfAbsent: r.IfRevision == 0, Unhide: r.Note.Kind == ""}
	}
	return changes
}

// asksApproval reports whether the changes must be submitted for approval.
func (v *view) asksApproval(requests []config.PublishRequest) bool {
	return slices.ContainsFunc(requests, func(r config.PublishRequest) bool { return confirm.AsksApproval(v.Request, r.Key.Namespace) })
}

// askTogether opens one request for approval with all changes.
func (v *view) askTogether(requests []config.PublishRequest) error {
	return confirm.AskApproval(v.Request, requests[0].Note.Comment, changesOf(requests)...)
}

// refuse shows the form again with the reason why nothing was published. `stale` is the message to show if a
// configuration has changed since the form was loaded.
func (v *view) refuse(err error, stale string, show func(problem string) error) error {
	var refused *fault.Error
	switch {
	case !errors.As(err, &refused):
		return err
	case refused.Code == config.CodeCAS:
		return show(stale)
	}
	return show(v.ErrorText(err))
}

// finish redirects to a page and shows the message `said` there. If err isn't nil, only some of the changes were
// published, and the message also contains the reason.
func (v *view) finish(to, said string, err error) error {
	if err != nil {
		said += " " + i18n.Fill(configs.TextsIn(v.Words).Stopped, v.ErrorText(err))
	}
	return v.DoneWith(to, page.Flash{Text: said, Bad: err != nil})
}
