package ops

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// The codes of the Conflict faults with which changes of instances and services are refused.
const (
	// CodeLastInstance means that a change would leave a service without a serving instance; see InstanceGoal.Force.
	CodeLastInstance fault.Code = "lastInstance"
	// CodeNotAsShown means that the instance or service has changed since the user saw it.
	CodeNotAsShown fault.Code = "notAsShown"
)

// maxWitnesses limits how many of the remaining instances of a service a command names; see Service.keepsServing.
const maxWitnesses = 16

// Serves reports whether an instance of the service is healthy and online, has a weight above 0, and isn't draining.
func (s Service) Serves(i *naming.Instance) bool { return naming.Serves(i, s.Override(i.Of())) }

// CountServing returns the number of the serving instances, without those that are listed.
func (s Service) CountServing(without ...naming.InstanceID) int {
	count, _ := s.keepsServing(without)
	return count
}

// keepsServing returns the number of the serving instances other than `leaving`, and the condition that one of them is unchanged.
// The condition names a random sample, so that simultaneous changes of other instances rarely make a plan outdated.
func (s Service) keepsServing(leaving []naming.InstanceID) (count int, _ naming.Condition) {
	type witness struct {
		id naming.InstanceID
		o  *naming.Override
		p  *naming.Persistent
	}
	isLeaving := make(map[naming.InstanceID]bool, len(leaving))
	for _, id := range leaving {
		isLeaving[id] = true
	}
	var serving []witness
	for _, i := range s.KnownInstances() {
		x := witness{i.Of(), s.Override(i.Of()), s.Persistent(i.IP, i.Port)}
		// Judge the rows that the condition names, because the list of instances can be a moment older.
		isCurrent := i.Ephemeral || x.p != nil && naming.Serves(&x.p.Instance, x.o)
		if !isLeaving[x.id] && isCurrent && naming.Serves(i, x.o) {
			serving = append(serving, x)
		}
	}
	var condition naming.Condition
	for _, n := range rand.Perm(len(serving))[:min(len(serving), maxWitnesses)] {
		condition = append(condition, naming.SeenInstance(s.key, serving[n].id, serving[n].o, serving[n].p))
	}
	return len(serving), condition
}

// Online returns the goal that brings an instance online and makes the other changes in p. It ends the instance's drain and its
// offline override. Afterwards, the application can still take the instance offline itself; see naming.Goal.
func Online(p naming.Patch) naming.Goal {
	p.Enabled, p.StopDrain = new(true), true
	p.Temporary = p.Weight == nil && len(p.Metadata) == 0
	return naming.Goal{Patch: p}
}

// Offline returns the goal that takes an instance offline at once.
func Offline() naming.Goal { return naming.Goal{Patch: naming.Patch{Enabled: new(false)}} }

// StopDrain returns the goal that ends a drain. The instance gets back the weight and the state that it had before.
func StopDrain() naming.Goal {
	return naming.Goal{Patch: naming.Patch{StopDrain: true, Temporary: true}}
}

// InstanceGoal is what an operator wants for one instance.
type InstanceGoal struct {
	Key naming.Key
	ID  naming.InstanceID
	naming.Goal
	// Force allows taking out the last serving instance of a service. Otherwise that is refused in a production namespace, and
	// for the drain of a host in every namespace.
	Force bool
}

// isGuarded reports whether a goal must leave its service a serving instance.
func (s Services) isGuarded(g *InstanceGoal) bool {
	return !g.Force && (g.ForHost || Namespaces(s).IsProduction(g.Key.Namespace))
}

// InstanceOptions are the options of EditInstances.
type InstanceOptions struct {
	// Shown is the OverridesVersion that the user saw for these instances, or "" for no condition.
	Shown string
	// DryRun changes nothing.
	DryRun bool

	// unrecorded means that the caller records the change in the timeline.
	unrecorded bool
}

// InstanceResult is the result of EditInstances.
type InstanceResult struct {
	// Edits are in the order of the goals.
	Edits []naming.Edit
	// Emptied lists the services that lose an instance and keep no serving one. After a refusal, it lists only the guarded ones.
	Emptied []naming.Key
}

// Shown returns the OverridesVersion of the instances before the change.
func (e *InstanceResult) Shown() string {
	before := make([]*naming.Override, len(e.Edits))
	for n := range e.Edits {
		before[n] = e.Edits[n].Before
	}
	return OverridesVersion(before...)
}

// OverridesVersion identifies the settings of overrides, each of which may be nil; see InstanceOptions.Shown.
func OverridesVersion(overrides ...*naming.Override) string {
	return strconv.FormatUint(naming.SettingsVersion(overrides...), 36)
}

// EditInstances takes instances to their goals, all or none. If all have reached them, it succeeds and changes nothing. It returns a
// Conflict fault with CodeNotAsShown or CodeLastInstance, and with the latter also the plan. Both checks hold against
// simultaneous changes on other nodes.
func (s Services) EditInstances(ctx context.Context, c Caller, goals []InstanceGoal, o InstanceOptions) (InstanceResult, error) {
	for _, g := range goals {
		if err := c.allow(auth.Write, auth.OfService(g.Key)); err != nil {
			return InstanceResult{}, err
		}
	}
	return s.edit(ctx, c, o, func() ([]InstanceGoal, error) { return goals, nil })
}

// edit is EditInstances for goals that depend on the state. `find` must check the caller's permissions.
func (s Services) edit(ctx context.Context, c Caller, o InstanceOptions, find func() ([]InstanceGoal, error)) (InstanceResult, error) {
	var done InstanceResult
	err := s.d.untilCurrent(ctx, naming.CodeOutdated, func() error {
		goals, err := find()
		if err != nil {
			return err
		}
		if done.Edits, err = s.planEdits(ctx, c, goals); err != nil {
			return err
		}
		changes := slices.ContainsFunc(done.Edits, func(e naming.Edit) bool { return e.Changes() })
		if changes && o.Shown != "" && o.Shown != done.Shown() {
			return notAsShown("an instance")
		}
		conditions, err := s.guard(ctx, goals, &done)
		if err != nil || o.DryRun {
			return err
		}
		if o.unrecorded {
			return s.d.Naming.Overrides.Commit(ctx, done.Edits, conditions...)
		}
		return s.commitAndRecord(ctx, c, done.Edits, conditions)
	})
	return done, err
}

func notAsShown(what string) error {
	return fault.New(fault.Conflict, "nothing was changed: %s has changed since it was shown", what).WithCode(CodeNotAsShown)
}

func lastInstance(services ...naming.Key) error {
	const refusal = "nothing was changed: no other instance of %.500s is serving; this needs force"
	return fault.New(fault.Conflict, refusal, joinKeys(services)).WithCode(CodeLastInstance)
}

func joinKeys(services []naming.Key) string {
	names := make([]string, len(services))
	for n, k := range services {
		names[n] = k.String()
	}
	return strings.Join(names, ", ")
}

func (s Services) planEdits(ctx context.Context, c Caller, goals []InstanceGoal) ([]naming.Edit, error) {
	edits := make([]naming.Edit, len(goals))
	for n, g := range goals {
		w := Service{d: s.d, key: g.Key}.writerFor(c)
		err := w.fillPatch(g.ID, &g.Patch)
		if err != nil {
			return nil, err
		}
		if edits[n], err = s.d.Naming.Overrides.Plan(ctx, w.by, g.Key, g.ID, g.Goal); err != nil {
			return nil, err
		}
	}
	return edits, nil
}

// guard completes a plan with what keeps serving. It returns the conditions under which the guarded services keep a serving
// instance, or a fault with CodeLastInstance.
func (s Services) guard(ctx context.Context, goals []InstanceGoal, plan *InstanceResult) (conditions []naming.Condition, _ error) {
	leaving := make(map[naming.Key][]naming.InstanceID)
	losesOne, isGuarded := make(map[naming.Key]bool), make(map[naming.Key]bool)
	for n, e := range plan.Edits {
		leaving[e.Key] = append(leaving[e.Key], e.ID)
		losesOne[e.Key] = losesOne[e.Key] || e.TakesOut
		isGuarded[e.Key] = isGuarded[e.Key] || e.TakesOut && s.isGuarded(&goals[n])
	}
	plan.Emptied = nil
	var refused []naming.Key
	for _, k := range slices.SortedFunc(maps.Keys(leaving), naming.Key.Compare) {
		count, condition := Service{d: s.d, key: k}.keepsServing(leaving[k])
		if count == 0 && isGuarded[k] && refused == nil {
			s.d.Naming.CatchUp(ctx, k, "", 0) // a replacement may just have registered on another node
			count, condition = Service{d: s.d, key: k}.keepsServing(leaving[k])
		}
		switch {
		case count == 0 && isGuarded[k]:
			refused = append(refused, k)
		case count == 0 && losesOne[k]:
			plan.Emptied = append(plan.Emptied, k)
		case isGuarded[k]:
			conditions = append(conditions, condition)
		}
	}
	if refused != nil {
		plan.Emptied = refused
		return nil, lastInstance(refused...)
	}
	return conditions, nil
}

// commitAndRecord makes edits, and records their effects in the timeline.
func (s Services) commitAndRecord(ctx context.Context, c Caller, edits []naming.Edit, conditions []naming.Condition) error {
	var effects []func() timeline.Actions
	for _, e := range edits {
		if e.Changes() {
			effects = append(effects, Service{d: s.d, key: e.Key}.writerFor(c).watch(e.ID))
		}
	}
	if err := s.d.Naming.Overrides.Commit(ctx, edits, conditions...); err != nil {
		return err
	}
	var all timeline.Actions
	for _, effect := range effects {
		one := effect()
		all.AtMs = cmp.Or(all.AtMs, one.AtMs)
		all.List, all.Operations = append(all.List, one.List...), append(all.Operations, one.Operations...)
	}
	// The feed joins only consecutive operations of one kind.
	slices.SortStableFunc(all.Operations, func(a, b timeline.Operation) int { return cmp.Compare(a.Action, b.Action) })
	Activity(s).store(ctx, all)
	return nil
}

// PersistentVersion identifies the registration of a persistent instance, whatever its health.
func PersistentVersion(p *naming.Persistent) string {
	i := p.Instance
	i.Healthy = false
	return strconv.FormatUint(naming.Hash(i), 36)
}

// RemovePersistent deregisters a persistent instance and returns it, or a NotFound fault. `shown` is its PersistentVersion, or "" for
// no condition. For `guarded` and the other faults, see EditInstances.
func (w ServiceWriter) RemovePersistent(ctx context.Context, id naming.InstanceID, shown string, guarded bool) (*naming.Persistent, error) {
	var p *naming.Persistent
	err := w.d.untilCurrent(ctx, naming.CodeOutdated, func() error {
		if p = w.Persistent(id.IP, id.Port); p == nil {
			return fault.New(fault.NotFound, "persistent instance %s not found", id.Address())
		}
		if shown != "" && shown != PersistentVersion(p) {
			return notAsShown("the instance")
		}
		id = p.Instance.Of()
		conditions := []naming.Condition{{naming.SeenInstance(w.key, id, w.Override(id), p)}}
		if guarded {
			count, keepsServing := w.keepsServing([]naming.InstanceID{id})
			if count == 0 {
				return lastInstance(w.key)
			}
			conditions = append(conditions, keepsServing)
		}
		_, err := w.d.Naming.DeregisterPersistent(ctx, w.by, w.key, id.IP, id.Port, conditions...)
		return err
	})
	return p, err
}

// RestorePersistent undoes RemovePersistent. It returns a Conflict fault with CodeNotAsShown if another instance has been registered
// at the address.
func (w ServiceWriter) RestorePersistent(ctx context.Context, i naming.Instance) error {
	if err := w.d.Strong(ctx); err != nil {
		return err
	}
	switch p := w.Persistent(i.IP, i.Port); {
	case p == nil:
		return w.Register(ctx, i, false)
	case PersistentVersion(p) != PersistentVersion(&naming.Persistent{Instance: i}):
		return notAsShown("the instance")
	}
	return nil
}
