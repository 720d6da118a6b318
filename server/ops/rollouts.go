package ops

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// Rollouts follows canaries and steers guarded rollouts. A Change with a plan starts one.
type Rollouts struct{ d *Deps }

// CodeOtherCanary is the code of a Conflict fault if another canary is in the way of a rollout.
const CodeOtherCanary fault.Code = "otherCanary"

// mustBeAlone returns a fault if a configuration has more canaries than a rollout's own.
func mustBeAlone(it *config.Item, k config.Key, own int) error {
	if it != nil && len(it.Grays) > own {
		return fault.New(fault.Conflict, "a rollout must be the only canary of %s; stop the other or publish it to all first", k).WithCode(CodeOtherCanary)
	}
	return nil
}

// prepare turns a complete change with a plan into the publish of a new canary.
func (o Rollouts) prepare(c Caller, ch *candidate) error {
	if err := ch.Rollout.Check(); err != nil {
		return err
	}
	if r := Configs(o).rolloutWith(c, ch); r != nil && r.IsActive() && ch.supersedes == nil {
		return cmp.Or(checkJoin(&ch.Change, r), alreadyRollingOut(&ch.Change, r, ""))
	}
	e := Configs(o).formal(ch.Key)
	switch {
	case ch.Gray != nil:
		return fault.New(fault.Invalid, "a rollout selects its clients itself, so it can't be combined with a canary")
	case ch.IfAbsent && e != nil:
		return conflict("configuration %s already exists", ch.Key)
	case e == nil:
		return fault.New(fault.Invalid, "a rollout needs a published version to return to; publish %s without one first", ch.Key)
	case (&storedItem{Attributes: ch.Attributes, Keep: ch.Keep}).changesAttributes(e):
		return fault.New(fault.Invalid, "a rollout changes only the content; publish the attributes of %s separately", ch.Key)
	case ch.CASMD5 != "" && ch.CASMD5 != e.MD5:
		return config.ErrCAS
	}
	if err := o.checkSyntax(ch, e); err != nil {
		return err
	}
	ch.Base = cmp.Or(ch.IfRevision, e.Revision)
	ch.IfRevision = 0
	ch.CASMD5 = ""
	ch.IfAbsent = true
	ch.Gray = &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(ch.Rollout.Steps[0])}
	own := 0
	if ch.supersedes != nil {
		own = 1
	}
	err := mustBeAlone(o.d.Configs.Item(ch.Key), ch.Key, own)
	if err != nil && !c.reads(ch.Key) && o.active(ch.Key, canary.GrayPercent) != nil {
		const hint = "%s. If this change repeats that rollout: one with a typed secret can join it only with the permission r"
		return fault.Wrap(fault.Conflict, err, hint, fault.TextOf(err)).WithCode(CodeOtherCanary)
	}
	return err
}

// checkSyntax refuses to roll out a content that applications can't parse. If the published version has errors, too,
// they evidently read it in another way.
func (o Rollouts) checkSyntax(ch *candidate, published *config.Entry) error {
	content := Configs(o).proposed(&ch.PublishRequest)
	if published.Opaque() || content.syntaxError() == nil || Configs(o).formalContent(published).syntaxError() != nil {
		return nil
	}
	content.v.text = ch.known // the message must not depend on hidden values
	detail := ""
	if p := content.syntaxError(); p != nil && ch.From.v == nil {
		detail = fmt.Sprintf(": line %d: %s", p.Line, p.Text)
	}
	return fault.New(fault.Invalid, "a rollout needs valid syntax, but %s is not valid %s%s", ch.Key.DataID, content.keyType(), detail)
}

// checkTogether returns a fault unless changes can be made as one. Canaries can only be combined in one rollout.
func (o Rollouts) checkTogether(want []Change) error {
	if len(want) < 2 {
		return nil
	}
	first := &want[0]
	for i := range want {
		ch := &want[i]
		switch {
		case ch.Gray != nil:
			return fault.New(fault.Invalid, "%s: a canary can't be changed together with other changes", ch.Key)
		case !reflect.DeepEqual(ch.Rollout, first.Rollout):
			return fault.New(fault.Invalid, "%s: changes that are made together must all have the same rollout, or none", ch.Key)
		case ch.Rollout != nil && ch.Key.Namespace != first.Key.Namespace:
			return fault.New(fault.Invalid, "%s: a rollout can't span namespaces", ch.Key)
		}
	}
	return nil
}

// RolloutPreview has the groups of a rollout's first step, and the number of clients that each step reaches.
type RolloutPreview struct {
	rollout.Groups
	StepSizes []int
	Sees      []rollout.Coverage
	// Missing names the nodes that did not respond. Their clients are in no group and no step.
	Missing []string
}

// Preview describes a rollout of at least one configuration that starts now, or returns why it can't start. Shared is set
// either way.
func (o Rollouts) Preview(ctx context.Context, c Caller, keys []config.Key, plan *rollout.Plan) (p RolloutPreview, _ error) {
	var files []rollout.File
	for _, k := range keys {
		if err := c.denial(auth.Write, auth.OfConfig(k)); err != nil {
			return p, err
		}
		if err := mustBeAlone(o.d.Configs.Item(k), k, 0); err != nil {
			return p, err
		}
		files = append(files, rollout.File{Key: k})
	}
	if err := plan.Check(); err != nil {
		return p, err
	}
	r := &rollout.Record{Plan: plan}
	r.SetFiles(files)
	observation := o.observe(ctx, r, &config.GrayTarget{Name: canary.GrayPercent})
	begun, err := r.Begin(rollout.Event{}, observation, 0)
	if err != nil {
		p.Shared = observation.Connections - len(observation.Clients)
		return p, err
	}
	return RolloutPreview{begun.Groups, begun.StepSizes(), begun.Last().Facts().Sees, observation.Missing}, nil
}

// lapsed returns a Denied fault if those who started or approved a rollout could no longer do so.
func (o Rollouts) lapsed(r *rollout.Record) *fault.Error {
	as := r.Authority
	requests := Requests(o)
	switch q := o.d.Requests.Get(as.Request); {
	case q != nil:
		return requests.lapsed(q)
	case requests.Requires(r.Key.Namespace) && !as.Emergency:
		return lapse("namespace %s requires an approval", r.Key.Namespace)
	case as.AccountMs == 0:
		return nil
	}
	q := &review.Request{Namespace: r.Key.Namespace, Emergency: as.Emergency}
	for _, k := range r.Keys() {
		q.Items = append(q.Items, review.Item{Group: k.Group, DataID: k.DataID})
	}
	_, f := requests.holder(q, &review.Authority{User: as.User, CreatedMs: as.AccountMs, Token: as.Token}, true)
	return f
}

// covers reports whether the authority of a rollout, which may be nil, covers its canary as it is.
func (o Rollouts) covers(r *rollout.Record) bool {
	if r == nil {
		return false
	}
	for _, f := range r.Files() {
		if g := o.d.Configs.Item(f.Key).Gray(r.Name); g == nil || g.Revision != f.Revision {
			return false
		}
	}
	return o.lapsed(r) == nil
}

// settled returns a rollout after what others have done to its configuration, or r itself if that is nothing.
func (o Rollouts) settled(r *rollout.Record) *rollout.Record {
	if !r.IsActive() {
		return r
	}
	files := r.Files()
	var deleted, edited, crowded bool
	var newer uint64
	isCurrent := o.d.Rollouts.Record(r.ID) == r
	for i, f := range files {
		if o.d.Configs.Revision() < f.Revision {
			return r
		}
		it := o.d.Configs.Item(f.Key)
		g := it.Gray(r.Name)
		takenOver := isCurrent && !o.owns(r, f.Key)
		switch {
		case g == nil || it.Formal == nil || takenOver:
			deleted = true
		case g.Revision != f.Revision:
			edited = true
			files[i].Revision = g.Revision
		case !Configs(o).hasContentOf(it.Formal, f.Base):
			newer = it.Formal.Revision
		case len(it.Grays) > 1:
			crowded = true
		}
	}

	e := rollout.Event{AtMs: clock.Millis(o.d.Clock), State: rollout.Paused, Cause: rollout.Edited}
	switch {
	case deleted:
		e.State = rollout.Stopped
		e.Cause = rollout.Deleted
	case edited:
		next := r.After(e)
		next.SetFiles(files)
		next.Groups = rollout.Groups{}
		next.Authority = rollout.Authority{}
		return next
	case r.Last().State != rollout.Running:
		return r
	case newer != 0:
		e.Cause = rollout.Published
		e.Detail = strconv.FormatUint(newer, 10)
	case crowded:
		e.Cause = rollout.OtherCanary
	default:
		return r
	}
	return r.After(e)
}

// seesRollout reports whether the caller may view or change all configurations of a rollout.
func (c Caller) seesRollout(r *rollout.Record) bool {
	return !slices.ContainsFunc(r.Keys(), func(k config.Key) bool { return !c.seesDelivery(k) })
}

// List returns the rollouts that the caller may view or change, newest first: of a namespace or, for "", of all. Ended
// ones are kept as long as the history.
func (o Rollouts) List(c Caller, namespace string) (list []*rollout.Record) {
	for _, r := range o.d.Rollouts.Rollouts() {
		if r.Key.Namespace == cmp.Or(namespace, r.Key.Namespace) && c.seesRollout(r) {
			list = append(list, o.shown(c, r))
		}
	}
	return list
}

// Get returns a rollout, or a NotFound fault unless the caller may view or change its configuration.
func (o Rollouts) Get(c Caller, id string) (*rollout.Record, error) {
	r, err := o.find(c, id)
	if err != nil {
		return nil, err
	}
	return o.shown(c, r), nil
}

func (o Rollouts) find(c Caller, id string) (*rollout.Record, error) {
	if r := o.d.Rollouts.Record(id); r != nil && r.Plan != nil && c.seesRollout(r) {
		return o.settled(r), nil
	}
	return nil, fault.New(fault.NotFound, "rollout %.40q not found", id)
}

// IsDefault reports whether the console suggests a guarded rollout in a namespace.
func (o Rollouts) IsDefault(namespace string) bool {
	return o.d.Rollouts != nil && o.d.Rollouts.IsDefault(namespace)
}

// SetDefault is for administrators. The default outlasts its namespace, like an approval policy.
func (o Rollouts) SetDefault(ctx context.Context, c Caller, namespace string, guarded bool) error {
	if err := c.allowAdmin(); err != nil {
		return err
	}
	if guarded && !o.d.Namespaces.Exists(namespace) {
		return fault.New(fault.NotFound, "namespace %q not found", namespace)
	}
	return o.d.Rollouts.SetDefault(ctx, c.actor(), namespace, guarded)
}
