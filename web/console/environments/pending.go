package environments

import (
	"math"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/stageview"
)

// The page of pending changes shows at most maxRows changes or files in each of its lists, maxFiles files of a change, and
// maxKeys keys of a file.
const (
	maxRows  = 100
	maxFiles = 12
	maxKeys  = 30
)

func (v *view) pending() error {
	m := views.Pending{
		Page: v.Frame(v.w.Title, page.PathCompare), Texts: v.w, Action: page.PathCompare, PromoteAction: page.PathPromote, KeepAction: pathKeep,
		Filter: strings.TrimSpace(v.Value("q")), App: strings.TrimSpace(v.Value("app")),
	}
	all := v.choosable(v.Namespace)
	from, to := v.selectStep(all)
	if from == nil {
		m.NoStages = &components.Empty{Icon: "compare", Title: v.w.NoStages, Text: v.w.NoStagesText}
		if v.IsAdmin() {
			m.NoStages.Href = page.PathNamespaces + "#new"
			m.NoStages.Action = v.w.NoStagesButton
		}
		return v.Render(views.PendingPage(m))
	}
	for _, s := range all {
		m.Sources = append(m.Sources, components.Option{Value: s.Stage.String(), Text: s.Name, Selected: s.Stage == from.Stage})
		m.Targets = append(m.Targets, components.Option{Value: s.Stage.String(), Text: s.Name, Selected: s.Stage == to.Stage})
	}
	if v.IsAdmin() && to.Word == "" {
		m.OrderHref = page.PathNamespaces + "/edit?" + url.Values{"id": {to.Namespace}}.Encode() + "#stage"
	}
	m.Hidden = [][2]string{{"from", from.Stage.String()}, {"to", to.Stage.String()}, {"q", m.Filter}, {"app", m.App}}
	d, err := v.Promotions.Compare(v.Ctx.UserContext(), v.Caller(), promote.PendingQuery{From: from.Stage, To: to.Stage, App: m.App, Filter: m.Filter})
	if m.App != "" && fault.KindOf(err) == fault.NotFound { // as while the user types
		d, err = &promote.Differences{}, nil
	}
	if err != nil {
		return err
	}
	s := &stageview.Step{Request: v.Request, From: from.Stage, To: to.Stage, MaxFiles: maxFiles, MaxKeys: maxKeys, Keeps: true}
	s.Requested = v.requested(d)
	v.addChanges(&m, s, d)
	v.addFolds(&m, s, d)
	return v.Render(views.PendingPage(m))
}

// requested returns the values of the first few open requests. One that can't be read has none.
func (v *view) requested(d *promote.Differences) map[uint64]promote.RequestedValues {
	const most = 10
	values := make(map[uint64]promote.RequestedValues)
	for _, f := range d.Files {
		if _, known := values[f.Request]; f.Request != 0 && !known && len(values) < most {
			values[f.Request], _ = v.Promotions.Requested(v.Ctx.UserContext(), v.Caller(), f.Request)
		}
	}
	return values
}

// selectStep returns the stages that the request names. The default is the step into the current namespace, else the one
// out of it, else the last one that the user can see. Both are nil without two stages.
func (v *view) selectStep(all []ops.StageInfo) (from, to *ops.StageInfo) {
	find := func(is func(s *ops.StageInfo) bool) *ops.StageInfo {
		for i := range slices.Backward(all) {
			if is(&all[i]) {
				return &all[i]
			}
		}
		return nil
	}
	named := func(want stages.Stage) *ops.StageInfo {
		return find(func(s *ops.StageInfo) bool { return s.Stage == want })
	}
	from = named(stages.Parse(v.Value("from")))
	to = named(stages.Parse(v.Value("to")))
	switch {
	case from != nil && to != nil && from != to:
		return from, to
	case to != nil && named(to.Previous) != nil:
		return named(to.Previous), to
	}
	for _, fits := range []func(s *ops.StageInfo) bool{
		func(s *ops.StageInfo) bool { return to != nil && s.Previous == to.Stage },
		func(s *ops.StageInfo) bool { return s.Namespace == v.Namespace },
		func(s *ops.StageInfo) bool { return s.Previous.Namespace == v.Namespace },
		func(*ops.StageInfo) bool { return true },
	} {
		if next := find(func(s *ops.StageInfo) bool { return fits(s) && named(s.Previous) != nil }); next != nil {
			return named(next.Previous), next
		}
	}
	to = named(stages.Stage{Namespace: v.Namespace})
	from = find(func(s *ops.StageInfo) bool { return s != to })
	if from == nil || to == nil {
		return nil, nil
	}
	return from, to
}

func contains(part string, texts ...string) bool {
	return strings.Contains(strings.ToLower(strings.Join(texts, "\n")), strings.ToLower(part))
}

func (v *view) addChanges(m *views.Pending, s *stageview.Step, d *promote.Differences) {
	from := v.Ops.Stages.Name(s.From)
	to := v.Ops.Stages.Name(s.To)
	open := d.OpenByChange()
	stageview.DecisionsFirst(open)
	m.Changes = v.changes(s, open, promotion.Pending, "changes", i18n.Fill(v.w.NotYet, from, to))
	m.HotFixes = v.changes(s, d.ByChange(promotion.HotFix), promotion.HotFix, "hot-fixes", i18n.Fill(v.w.HotFixes, to, from))
	m.Undone = v.changes(s, d.ByChange(promotion.Undone), promotion.Undone, "undone", i18n.Fill(v.w.Undone, to))
	switch {
	case len(open) > 0:
		pending := i18n.Fill(v.w.PendingCount, v.Count(len(open)), from, to)
		m.Answer = []components.State{{Text: pending}, {Kind: "wait", Text: v.waitingText(waitingFiles(d))}}
	case m.Filter != "" || m.App != "":
		m.Answer = []components.State{{Text: v.w.NoMatches}}
	default:
		m.Answer = []components.State{{Text: i18n.Fill(v.w.Nothing, from, to)}}
	}
	if len(m.Undone.List) > 1 && v.MayPromoteTo(s.To) {
		m.Undone.All = components.Tab{Text: v.w.PromoteAllAgain, Href: page.PromoteURL(s.From, s.To, "again", "1", "app", m.App, "q", m.Filter)}
	}
	if len(m.Changes.List) > 1 && v.MayPromoteTo(s.To) {
		m.Changes.Selectable = true
		m.Changes.All = components.Tab{Text: v.w.PromoteAll, Href: page.PromoteURL(s.From, s.To, "app", m.App, "q", m.Filter)}
	}
}

func waitingFiles(d *promote.Differences) (names []string) {
	for i := range d.Files {
		if stageview.NeedsDecision(d.Files[i]) {
			names = append(names, d.Files[i].TargetKey.DataID)
		}
	}
	return names
}

func (v *view) changes(s *stageview.Step, all []promote.PendingChange, state promotion.State, id, title string) views.Changes {
	m := views.Changes{ID: id, Title: title, Count: v.Count(len(all)), More: v.moreFiles(len(all))}
	for i := range all[:min(len(all), maxRows)] {
		m.List = append(m.List, s.Change(&all[i], state))
	}
	return m
}

func (v *view) moreFiles(total int) string {
	if total <= maxRows {
		return ""
	}
	return i18n.Fill(v.w.MoreFiles, v.Count(total-maxRows))
}

// addLeft adds a collapsible list of keys that a promotion doesn't copy by default. If `changed` is true, it lists the
// keys that have changed in the source stage. Otherwise it lists the remaining differences.
func (v *view) addLeft(m *views.Pending, s stageview.Step, d *promote.Differences, changed bool) {
	left := views.Fold{ID: "leave", Title: v.w.Leave}
	if changed {
		left = views.Fold{ID: "left-changes", Title: i18n.Fill(v.w.LeftChanges, v.Ops.Stages.Name(s.From)), Open: true}
		s.MaxKeys = math.MaxInt
	}
	total := 0
	for i := range d.Files {
		f := &d.Files[i]
		keys := slices.DeleteFunc(slices.Clone(f.Keys), func(k promote.KeyDifference) bool { return !isQuiet(&k) || k.IsLeftChange() != changed })
		if len(keys) == 0 {
			continue
		}
		total++
		if total > maxRows {
			continue
		}
		file := s.File(f, keys)
		if v.CanWrite(auth.OfConfig(f.TargetKey)) {
			file.Promote = components.Tab{Text: v.w.PromoteMore, Href: page.PromoteURL(s.From, s.To, "file", page.RowID(f.Source.Key))}
		}
		left.Files = append(left.Files, file)
	}
	v.addFold(m, left, total)
}

// addFolds adds collapsible lists of the differences between two stages that need no action.
func (v *view) addFolds(m *views.Pending, s *stageview.Step, d *promote.Differences) {
	v.addLeft(m, *s, d, true)
	v.addLeft(m, *s, d, false)
	if m.App != "" {
		return
	}
	only := views.Fold{ID: "fold-only", Title: i18n.Fill(v.w.OnlyIn, v.Ops.Stages.Name(s.To))}
	total := 0
	for _, k := range v.Ops.Stages.OnlyInTarget(v.Caller(), s.From, s.To) {
		if !contains(m.Filter, k.Group, k.DataID) {
			continue
		}
		total++
		if total <= maxRows {
			only.Files = append(only.Files, views.File{Name: k.DataID, Href: page.ConfigURL(k, page.TabContent)})
		}
	}
	v.addFold(m, only, total)
}

// isQuiet reports whether a key's difference between two stages belongs in the collapsible lists that need no action.
// That is true of keys that aren't offered for promotion, except for hot fixes and undone changes in the target stage,
// which the page lists separately.
func isQuiet(k *promote.KeyDifference) bool {
	return !k.IsOpen() && k.State != promotion.HotFix && k.State != promotion.Undone
}

func (v *view) addFold(m *views.Pending, fold views.Fold, files int) {
	if files > 0 {
		fold.Count = i18n.Fill(v.w.Files, v.Count(files))
		fold.More = v.moreFiles(files)
		m.Folds = append(m.Folds, fold)
	}
}
