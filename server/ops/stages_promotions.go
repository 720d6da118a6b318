package ops

import (
	"context"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// PrepareComparison checks that two stages exist and that the caller may compare them. It then waits briefly until this
// node has the latest changes made through other nodes, so that the comparison is up to date.
func (o Stages) PrepareComparison(ctx context.Context, c Caller, from, to stages.Stage) error {
	for _, stage := range []stages.Stage{from, to} {
		if stage.Namespace == "" {
			return fault.New(fault.Invalid, "a source and a target stage are required")
		}
		if err := Configs(o).RequireSome(c, auth.View, stage.Namespace); err != nil {
			return err
		}
		if !o.d.Namespaces.Exists(stage.Namespace) {
			return fault.New(fault.NotFound, "namespace %q not found", stage.Namespace)
		}
	}
	overlap := from.Word == to.Word || from.Word == "" || to.Word == ""
	if from.Namespace == to.Namespace && overlap {
		return fault.New(fault.Invalid, "the source and the target are both %s; choose two stages", from.Namespace)
	}
	isOfSource := func(k config.Key) bool { return stages.WordOf(k) == from.Word }
	if from.Word != "" && !slices.ContainsFunc(o.keysIn(from.Namespace), func(k config.Key) bool { return c.views(k) && isOfSource(k) }) {
		return fault.New(fault.NotFound, "no configuration of %s has the stage %q in its name", from.Namespace, from.Word)
	}
	if to.Word != "" && stages.WordOf(config.Key{DataID: to.Word}) != to.Word {
		return fault.New(fault.Invalid, "%q is not the name of a stage, such as test or prod", to.Word)
	}
	if o.d.Freshness != nil {
		_ = o.d.Freshness.Confirm(ctx) // in an outage, pages show what the node has; checks and writes call Sync first
	}
	return nil
}

// Sync waits until this node has applied everything that any node has acknowledged.
func (o Stages) Sync(ctx context.Context) error { return o.d.Strong(ctx) }

// Words returns the words that stand for a stage in names and values, such as "prod" for Production.
func (o Stages) Words(s stages.Stage) []string { return o.named(s).Words() }

// ViewsAllIn reports whether the caller may view all configurations of a namespace.
func (c Caller) ViewsAllIn(namespace string) bool { return c.configs(auth.View, namespace) == nil }

// IsLarger reports whether a namespace has more than `most` configurations. It returns false if the caller may not see the namespace.
func (o Stages) IsLarger(c Caller, namespace string, most int64) bool {
	return c.SeesNamespace(namespace) && o.d.Configs.CountIn(namespace) > most
}

// BeganMs returns when a stage got the first of its files. It is math.MaxInt64 if the stage is empty or hidden from the caller.
func (o Stages) BeganMs(c Caller, s stages.Stage) int64 {
	firstMs := int64(math.MaxInt64)
	if !c.SeesNamespace(s.Namespace) {
		return firstMs
	}
	for _, k := range o.keysIn(s.Namespace) {
		e := Configs(o).formal(k)
		isEarlier := e != nil && e.CreatedMs < firstMs
		if isEarlier && (s.Word == "" || stages.WordOf(k) == s.Word) {
			firstMs = e.CreatedMs
		}
	}
	return firstMs
}

// FirstCreatedMs returns the creation time of the oldest configuration that the caller may view in a namespace, or
// math.MaxInt64 if there is none.
func (o Configs) FirstCreatedMs(c Caller, namespace string) int64 {
	find := func() (first config.Key) {
		firstMs := int64(math.MaxInt64)
		for k := range o.d.Search.Keys(namespace) {
			if e := o.formal(k); e != nil && e.CreatedMs < firstMs && c.views(k) {
				first, firstMs = k, e.CreatedMs
			}
		}
		return first
	}
	var first config.Key
	if c.ViewsAllIn(namespace) {
		first = cached(o.d.firstFiles, o.d.Search.Generation(), find, namespace)
	} else {
		first = find()
	}
	if e := o.formal(first); e != nil {
		return e.CreatedMs
	}
	return math.MaxInt64
}

// WhyUnpaired returns the error that explains why Pairs has left a file out of a comparison of stages, for example because the file doesn't
// exist or the caller may not view it.
func (o Stages) WhyUnpaired(c Caller, from stages.Stage, k config.Key) error {
	if err := c.allow(auth.View, auth.OfConfig(k)); err != nil {
		return err
	}
	inSource := k.Namespace == from.Namespace && (from.Word == "" || stages.WordOf(k) == from.Word)
	switch {
	case Configs(o).formal(k) == nil || !inSource:
		return fault.New(fault.NotFound, "configuration %s/%s not found in %s", k.Group, k.DataID, o.Name(from)).WithCode(config.CodeAbsent)
	case apprecords.Is(k):
		return fault.New(fault.Invalid, "%s is written by applications, and can't be promoted", k)
	}
	return errHidden
}

// FilesOfApp returns the files that the caller may view and that belong to an application, or that its clients use.
func (o Stages) FilesOfApp(c Caller, namespace, name string) (own []config.Key) {
	uses := make(map[config.Key]bool)
	for _, app := range Activity(o).Apps(c, namespace) {
		for _, k := range app.Configs {
			uses[k] = uses[k] || app.Name == name
		}
	}
	for k := range Configs(o).filesOf(c, namespace, name) {
		uses[k] = true
	}
	for _, k := range o.keysIn(namespace) {
		if uses[k] && c.views(k) {
			own = append(own, k)
		}
	}
	return own
}

// RowsOfChange takes the ID of one history row in a stage, and returns all rows of the same change, such as the other files of its change
// set. It omits the rows that the caller may not view. The change must have been published to all clients.
func (o Stages) RowsOfChange(ctx context.Context, c Caller, stage stages.Stage, nid int64) (rows []Version, _ error) {
	row, err := Configs(o).historyRow(ctx, nid)
	if err != nil {
		return nil, err
	}
	if err := c.allowFound(auth.View, row.Key); err != nil {
		return nil, err
	}
	if row.Key.Namespace != stage.Namespace {
		return nil, fault.New(fault.Invalid, "change %d was not made in %s", nid, o.Name(stage))
	}
	expired, err := o.d.Configs.Versions.HasExpired(ctx, new(row.Version()))
	if err != nil {
		return nil, err
	}
	if expired {
		return nil, fault.New(fault.NotFound, "change %d is older than the history's retention; promote its keys by name instead", nid)
	}
	whole, err := Configs(o).wholeChangeOf(ctx, row.Version())
	if err != nil {
		return nil, err
	}
	if !whole.isPublished() {
		return nil, fault.New(fault.Invalid, "change %d is a canary or rollout that was not published to all clients", nid)
	}
	for _, v := range whole.rows {
		if c.views(v.Key) {
			rows = append(rows, summaryOf(c, &v))
		}
	}
	return rows, nil
}

// HidesPartOf reports whether the caller can see only a part of the change that a history row belongs to. That is so if the caller may not
// view one of the change's files in the row's namespace, or that file's counterpart in the stage `to`.
func (o Stages) HidesPartOf(ctx context.Context, c Caller, nid int64, from, to stages.Stage) (bool, error) {
	row, err := Configs(o).historyRow(ctx, nid)
	if err != nil {
		return false, err
	}
	if err := c.allowFound(auth.View, row.Key); err != nil {
		return false, err
	}
	whole, err := Configs(o).wholeChangeOf(ctx, row.Version())
	isHidden := func(v config.Version) bool {
		if v.Key.Namespace != row.Key.Namespace {
			return false
		}
		counterpart := v.Key // This default applies to a deleted file, for which pairNames finds no target.
		counterpart.Namespace = to.Namespace
		for p := range o.pairNames(from, to, slices.Values([]config.Key{v.Key})) {
			counterpart = p.Target
		}
		return !c.views(v.Key) || !c.views(counterpart)
	}
	return slices.ContainsFunc(whole.rows, isHidden), err
}

// Kept returns the digests of the source file's values that users decided not to promote, so that the target file keeps
// its own values. The result is empty unless the caller may view both files.
func (o Stages) Kept(c Caller, source, target config.Key) review.Kept {
	if !c.views(source) || !c.views(target) {
		return review.Kept{}
	}
	return o.d.Requests.Kept(source, target)
}

// AllowKeep returns a Denied fault unless the caller may decide that a target file keeps its own values in promotions.
// That decision requires the permission to change the file.
func (o Stages) AllowKeep(c Caller, target config.Key) error {
	return c.allow(auth.Write, auth.OfConfig(target))
}

// StoreKept updates the decisions that a target file keeps its own values in promotions. It stores the decisions in
// `added`, and deletes those whose digests are in `removed`. `summary` describes the update for the audit log.
func (o Stages) StoreKept(ctx context.Context, c Caller, added review.Kept, removed []string, summary string) error {
	if err := c.allow(auth.View, auth.OfConfig(config.Key(added.Source))); err != nil {
		return err
	}
	if err := o.AllowKeep(c, config.Key(added.Target)); err != nil {
		return err
	}
	return o.d.Requests.Keep(ctx, c.reviewActor(), added, removed, excerpt.Shorten(summary, config.MaxComment))
}

// DryRun checks changes as Apply would, and writes nothing. `refusal` says why the changes would be rejected. err means that the check
// itself has failed.
func (o Configs) DryRun(ctx context.Context, c Caller, want []Change, opts Options) (rows []Row, refusal, err error) {
	p := o.newPlanner(c, modePreview, want, opts)
	p.audits = c.from.Precheck
	checked, _, err := p.all(ctx)
	if err == nil {
		rows = checked.Rows
		err = p.refusal(rows)
	}
	if permanent(err) != nil {
		return rows, err, nil
	}
	return rows, nil, err
}

// WarnOfUntested gives the caller one warning for each planned change that a guarded rollout in the target stage can't
// test on some clients first. The warning includes the reason from Row.Untested. It also returns the warnings.
func (o Stages) WarnOfUntested(c Caller, target stages.Stage, rows ...Row) (warnings []string) {
	for i := range rows {
		if reason := rows[i].Untested; reason != "" {
			text := "untested in " + target.String() + ": " + reason
			c.warn("%s", text)
			warnings = append(warnings, text)
		}
	}
	return warnings
}

// Promotions finds out whether a change still has to be promoted to the next stage, which is shown with the change's
// outcome. It is an interface because its implementation is in package promote, which imports this package.
type Promotions interface {
	// HasOpenKeys reports whether a change has set a key that still has to be promoted, or for which a user must still
	// decide whether to promote it. The promotion leads from the stage of the file `source` to the stage of the file
	// `counterpart`. `change` maps the IDs of the change's history rows to their files.
	HasOpenKeys(ctx context.Context, c Caller, change map[int64]config.Key, source, counterpart config.Key) (bool, error)
}

// Connect supplies the implementation of Promotions. Call it before any operation.
func (o *Ops) Connect(p Promotions) { o.d.promotions = p }
