package configs

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// tag adds and removes tags of the selected configurations. The content doesn't change, so clients aren't
// notified.
func (v *view) tag(keys []config.Key) error {
	w := configs.TextsIn(v.Words)
	r := v.reviewOf(pathTag, w.TagTitleOne, w.TagTitle, keys)
	r.Lead = w.TagHint
	r.Inputs = []components.Field{{Name: "add", Label: w.TagAdd, Value: v.Value("add")}, {Name: "remove", Label: w.TagRemove, Value: v.Value("remove")}}
	add := page.SplitTags(v.Value("add"))
	remove := page.SplitTags(v.Value("remove"))
	if len(add)+len(remove) == 0 {
		return v.askForInput(r, keys, w.TagNone)
	}
	if i := slices.IndexFunc(add, func(tag string) bool { return slices.Contains(remove, tag) }); i >= 0 {
		return v.askForInput(r, keys, i18n.Fill(w.TagInBoth, add[i]))
	}
	r.Empty = &components.Empty{Icon: "good", Title: publish.TextsIn(v.Words).NothingNew, Text: w.TagSame}
	for _, k := range keys {
		e := v.Published(k)
		if e == nil {
			continue
		}
		f := review.File{Change: ops.Change{From: e.Content, Unhide: true, PublishRequest: config.PublishRequest{Key: k, Attributes: e.Attributes, IfRevision: e.Revision}}}
		f.Change.Tags = changeTags(e.Tags, add, remove)
		f.Token = review.Token(k, e.Revision, config.JoinTags(f.Change.Tags))
		f.Checked = true
		if !slices.Equal(f.Change.Tags, e.Tags) {
			r.Files = append(r.Files, f)
		}
	}
	if err := r.Plan(); err != nil {
		return err
	}
	return r.Serve(r.Together(func(written []review.File) (string, string) {
		return r.Back, i18n.Fill(w.Tagged, v.Count(len(written)))
	}))
}

// changeTags returns the current tags with some added and others removed. Stored tags may have blanks around them.
func changeTags(current, add, remove []string) []string {
	return slices.DeleteFunc(resource.CleanList(slices.Concat(current, add)), func(t string) bool { return slices.Contains(remove, t) })
}
