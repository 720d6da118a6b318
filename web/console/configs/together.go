package configs

import (
	"errors"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
)

// Limits of a batch in publishTogether: number of configurations and bytes of content.
const (
	maxTogether      = 1000
	maxTogetherBytes = 8 << 20
)

// publishTogether publishes the requests in batches and returns how many were published. Usually, they all fit into
// one batch. If a request is rejected, neither its batch nor any later batch is published. A request without
// IfRevision is rejected if the configuration exists.
func (v *view) publishTogether(requests []config.PublishRequest) (done int, err error) {
	for len(requests) > 0 {
		var items []config.SetItem
		for size := 0; len(items) < min(len(requests), maxTogether); {
			r := &requests[len(items)]
			if size += len(r.Content); size > maxTogetherBytes && len(items) > 0 {
				break
			}
			items = append(items, config.SetItem{Publish: r, IfAbsent: r.IfRevision == 0})
		}
		if _, err := v.Configs.ChangeSet(v.Ctx.UserContext(), v.Actor(), items); err != nil {
			return done, err
		}
		done += len(items)
		requests = requests[len(items):]
	}
	return done, nil
}

// asksApproval reports whether the changes must be submitted for approval.
func (v *view) asksApproval(requests []config.PublishRequest) bool {
	return slices.ContainsFunc(requests, func(r config.PublishRequest) bool { return confirm.AsksApproval(v.Request, r.Key.Namespace) })
}

// askTogether opens one request for approval with all changes.
func (v *view) askTogether(requests []config.PublishRequest) error {
	items := make([]config.SetItem, len(requests))
	for i := range requests {
		items[i] = config.SetItem{Publish: &requests[i], IfAbsent: requests[i].IfRevision == 0}
	}
	return confirm.AskApproval(v.Request, requests[0].Note.Comment, items...)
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
