package ops

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// Options say how Plan and Apply treat a list of changes. By default, all are made or none, as one change set. A list
// that is too large for one command is split into several sets.
type Options struct {
	// Atomic never splits the list.
	Atomic bool
	// Each makes the changes independent: a refused one doesn't stop the others.
	Each bool
	// Existing says what happens to configurations that exist. Skip and Abort need Each.
	Existing config.IfPresent
	// SkipSame leaves out the changes that would change nothing.
	SkipSame bool
	// Exact says that the contents are what all clients should get, as with files in a repository. A rollout of anything else
	// for these configurations is stopped, and one of just these contents continues. It implies SkipSame and Split.
	Exact bool
	// Split publishes what the rollout of a list can't test before it starts, instead of refusing the list: new files,
	// attributes and deletions without subscribers. If no changed file has subscribers, all are published at once.
	Split bool
	// KeepKeys refuses to replace content that a client has encrypted with content that has no data key.
	KeepKeys bool
	// Approved makes Plan assume an approval. Apply ignores it.
	Approved bool
	// Compare lets viewers plan a list that has only digests. Apply ignores it.
	Compare bool
	// Added is how many configurations earlier plans would have added, for the quotas. Its keys have no data ID.
	Added map[config.Key]int64
}

// State is what a change does.
type State string

// The states of a Row. Skipped and Aborted follow from Options.Existing.
const (
	Created State = "new"
	Same    State = "same"
	Changed State = "changed"
	Deleted State = "deleted"
	Skipped State = "skipped"
	Aborted State = "aborted"
	Denied  State = "denied"
	Invalid State = "invalid"
)

// Row is the plan for one change and, after Apply, its result.
type Row struct {
	Key   config.Key
	State State
	// Base is the revision that the change replaces, 0 for none.
	Base uint64
	// Approval means that the change needs an approval.
	Approval bool
	// Unsure means that at most secrets change, which the caller may not compare.
	Unsure bool
	// Differs names what changes in an existing configuration: "content", and the attributes.
	Differs []string
	// AddsSecret means that an existing configuration gets the tag secret.
	AddsSecret bool
	// Direct means that Options.Split publishes the change without the rollout. Untested says why the rollout can't test it.
	Direct   bool
	Untested string
	// Fault says why the change is denied or invalid.
	Fault *fault.Error
	Result
}

// Plan has one row for each change, in the same order.
type Plan struct {
	Rows []Row
	// ID differs if the changes or their effects do.
	ID string
	// Set is the ID of the last change set that Apply made, and Written the number of changes that it made.
	Set     string
	Written int
}

// planner decides the changes of one list.
type planner struct {
	Configs
	Options
	by   authority
	want []Change
	// audits means that the caller has asked for a write, so that refusals by a policy are recorded. `audited` has their codes.
	audits  bool
	audited map[fault.Code]bool
	room    *config.Room // nil if the journal decides the quotas
	seen    map[variant]bool
	aborted bool
	id      hash.Hash
	// positions has the index in `want` of each configuration. It is built when a rule first needs it.
	positions map[config.Key]int
	// superseded has the rollouts that Options.Exact stops, by ID.
	superseded map[string]*rollout.Record
	gaps       map[config.Key]gap
}

// variant names a configuration or one of its canaries.
type variant struct {
	key  config.Key
	gray string
}

func (o Configs) newPlanner(c Caller, mode writeMode, want []Change, opts Options) *planner {
	opts.SkipSame = opts.SkipSame || opts.Exact
	opts.Split = opts.Split || opts.Exact
	by := authority{caller: c, mode: mode, newFiles: &newFiles{want: want}}
	if opts.Approved && opts.Exact {
		by.assumes = only(ruleApproval)
	} else if opts.Approved {
		by.assumes = only(ruleApproval, ruleRequiredRollout)
	}
	p := &planner{
		Configs: o, Options: opts, by: by, want: want, audits: true, audited: make(map[fault.Code]bool),
		room: o.d.Configs.NewRoom(), seen: make(map[variant]bool), id: sha256.New(),
	}
	for k, n := range opts.Added {
		p.room.Assume(k, n)
	}
	return p
}

// Plan returns what Apply would do. An error means that this is unknown.
func (o Configs) Plan(ctx context.Context, c Caller, want []Change, opts Options) (*Plan, error) {
	mode := modePreview
	if opts.Compare && !slices.ContainsFunc(want, func(ch Change) bool { return ch.Digest == nil }) {
		mode = modeCompare
	}
	p := o.newPlanner(c, mode, want, opts)
	if c.from.AssumesNamespace {
		p.by.assumes |= only(ruleNamespace)
	}
	if err := o.requireNamespaces(ctx, &p.by, want); err != nil {
		return nil, err
	}
	p.audits = c.from.Precheck
	plan, _, err := p.all(ctx)
	return plan, err
}

// all plans the list. If it is to be written as a whole, all also returns the complete changes.
func (p *planner) all(ctx context.Context) (*Plan, []candidate, error) {
	if err := p.d.Strong(ctx); err != nil {
		return nil, nil, err
	}
	if !p.Each {
		if err := Rollouts(p.Configs).checkTogether(p.want); err != nil {
			return nil, nil, err
		}
	}
	if p.Exact {
		p.findSuperseded(ctx)
	}
	if p.Split {
		if err := p.split(ctx); err != nil {
			return nil, nil, err
		}
	}
	plan := &Plan{Rows: make([]Row, len(p.want))}
	var complete []candidate
	var carrier Carrier
	if !p.by.previews() && !p.Each {
		complete = make([]candidate, len(p.want))
	}
	for _, first := range []bool{true, false} {
		for i := range p.want {
			makesRoom := p.want[i].Remove && !p.Each // in the quotas
			if makesRoom != first {
				continue
			}
			ch := candidate{Change: p.want[i]}
			if complete != nil {
				carrier.Attach(&ch.Change, nil)
			}
			if err := p.row(ctx, &ch, &plan.Rows[i]); err != nil {
				return nil, nil, err
			}
			if complete != nil {
				complete[i] = ch
			}
		}
	}
	if err := p.checkStart(ctx, plan.Rows); err != nil {
		return nil, nil, err
	}
	plan.ID = hex.EncodeToString(p.id.Sum(nil)[:12])
	return plan, complete, nil
}

// writes reports whether Apply submits the change of a row.
func (p *planner) writes(r *Row) bool {
	switch r.State {
	case Created, Changed, Deleted:
		return true
	case Same:
		return !p.SkipSame && !r.Joined
	}
	return false
}

// row plans one change and completes it. An error means that its result is unknown.
func (p *planner) row(ctx context.Context, ch *candidate, r *Row) error {
	*r = Row{Key: ch.Key}
	carried := ch.Parsed
	ch.Parsed = ch.ParsedForStep()
	defer func() { ch.Parsed = carried }()
	if err := p.decide(ctx, ch, r); err != nil {
		f := permanent(err)
		if f == nil {
			return err
		}
		r.refuse(f)
		p.auditRefusal(ch.Key, f)
	}
	if p.by.previews() && p.writes(r) && ch.Digest == nil {
		r.Disturbs = p.previewDisturbances(ctx, &p.by, ch)
		if len(p.want) <= maxRecalled {
			r.Disturbs = p.recall(ctx, &p.by, ch, r.Disturbs)
		}
	}
	fmt.Fprintln(p.id, r.Key, r.State, r.Base, r.Approval)
	return nil
}

func (r *Row) refuse(f *fault.Error) {
	r.Fault = f
	r.State = Invalid
	if f.Kind == fault.Denied {
		r.State = Denied
	}
}

func (p *planner) decide(ctx context.Context, ch *candidate, r *Row) error {
	k := ch.Key
	now := p.current(k, ch.gray())
	err := p.completeAgainst(ctx, ch, now)
	if fault.KindOf(err) == fault.Denied {
		return err
	}
	r.Existed = now.v != nil
	r.Base = now.Revision()
	stays := r.Existed && p.Existing != config.Overwrite
	unusedPlaceholder := stays && fault.CodeOf(err) == mask.CodeHidden
	name := variant{k, ch.gray()}
	switch {
	case p.aborted:
		r.State = Aborted
		r.Existed = false
		return nil
	case err != nil && !unusedPlaceholder:
		return err
	case p.seen[name] && ch.Digest != nil:
		return fault.New(fault.Invalid, "duplicate entry in the list")
	case p.seen[name]:
		return fault.New(fault.Invalid, "%s occurs twice in the list of changes", k)
	case ch.Rollout != nil && p.Each:
		return fault.New(fault.Invalid, "%s: a rollout can't be one of several independent changes", k)
	case ch.IfAbsent && r.Existed:
		return conflict("configuration %s already exists", k)
	}
	p.seen[name] = true
	fmt.Fprintln(p.id, config.MD5(ch.known), ch.From.v != nil && ch.From.v.key != k, ch.Note.From)

	p.setEffect(ch, now, r)
	if err := p.meetRollout(ch, r); err != nil {
		return err
	}
	switch {
	case !p.writes(r), ch.Digest != nil:
		r.MD5 = p.by.caller.md5Of(now)
		return nil
	case stays && p.Existing == config.Abort:
		r.State = Aborted
		p.aborted = true
		return nil
	case stays:
		r.State = Skipped
		return nil
	case p.KeepKeys && !ch.Remove && importexport.LosesKey(p.formal(k), config.MD5(ch.Content), ch.EncryptedDataKey):
		return importexport.MissingKey
	}

	if err := p.reportGap(ch, r); err != nil {
		return err
	}
	r.Approval = Requests(p.Configs).Requires(k.Namespace)
	ch.single = len(p.want) == 1 && !p.Each
	together := func(k config.Key) *Change { return p.peer(ctx, k) }
	if err := p.vet(ctx, &p.by, ch, together); err != nil {
		return err
	}
	if p.room == nil || !p.by.applies(ruleQuota, ch) {
		return nil
	}
	return p.room.Take(ch.setItem())
}

// unknownContent stands in for the content of a digest that differs from the current one.
const unknownContent = "\x00unknown"

// completeAgainst is like complete. A digest becomes the content `now` if it matches, as far as the caller may know.
func (p *planner) completeAgainst(ctx context.Context, ch *candidate, now Content) error {
	d := ch.Digest
	if d == nil {
		return p.complete(ctx, &p.by, ch)
	}
	ch.Content = []byte(unknownContent)
	if now.v != nil && (p.by.caller.matchesMD5(now, d.MD5) || d.MD5 == config.MD5(now.Masked())) {
		ch.From = now
		if e := p.formal(ch.Key); e != nil && ch.EncryptedDataKey == "" {
			ch.EncryptedDataKey = e.EncryptedDataKey
		}
	}
	if err := p.complete(ctx, &p.by, ch); err != nil {
		return err
	}
	if !p.by.previews() {
		return fault.New(fault.Invalid, "%s: an MD5 can stand in for the content only in a dry run", ch.Key)
	}
	if d.Size > int64(p.MaxContent()) {
		return fault.New(fault.Invalid, "the content has %d bytes, at most %d are allowed", d.Size, p.MaxContent())
	}
	return nil
}

// peer implements peers: it returns the complete change of k if the list has one that would be written.
func (p *planner) peer(ctx context.Context, k config.Key) *Change {
	if p.positions == nil {
		p.positions = make(map[config.Key]int, len(p.want))
		for i := range slices.Backward(p.want) {
			p.positions[p.want[i].Key] = i
		}
	}
	i, listed := p.positions[k]
	if !listed || p.want[i].Gray != nil || p.want[i].Digest != nil {
		return nil
	}
	trial := *p
	trial.room = nil
	trial.seen = make(map[variant]bool)
	trial.id = sha256.New()
	trial.by.assumes = only(ruleApproval, ruleRequiredRollout)
	ch := candidate{Change: p.want[i]}
	var r Row
	if err := trial.decide(ctx, &ch, &r); err != nil || !p.writes(&r) {
		return nil
	}
	return &ch.Change
}

// setEffect gives a row what a complete change does to the current content.
func (p *planner) setEffect(ch *candidate, now Content, r *Row) {
	switch {
	case ch.Remove && p.d.Configs.Item(ch.Key) == nil:
		r.State = Same
	case ch.Remove:
		r.State = Deleted
	case now.v == nil:
		r.State = Created
	case ch.Gray != nil:
		r.State = Changed
	default:
		r.Differs, r.Unsure = p.differences(p.by.caller, ch, now)
		r.AddsSecret = ch.Keep&config.FieldTags == 0 && ch.IsSecret() && !now.IsSecret()
		r.State = Changed
		if len(r.Differs) == 0 {
			r.State = Same
		}
	}
}

// differences returns Row.Differs and Row.Unsure for a complete publish. It is the only answer to "would this change
// anything?".
func (o Configs) differences(c Caller, ch *candidate, now Content) (names []string, unsure bool) {
	same, unsure := o.compare(c, now, &ch.Change, ch.known)
	if ch.Digest != nil && ch.From.v == nil {
		same = false
		unsure = !c.reads(ch.Key) && now.HasSecrets()
	}
	e := o.formal(ch.Key)
	if !same || e == nil {
		names = append(names, "content")
	}
	if e == nil {
		return names, false
	}
	was := e.Attributes
	a := ch.Attributes
	was.Type = config.KnownType(was.Type)
	a.Type = config.KnownType(a.Type)
	if !e.Opaque() && a.EncryptedDataKey == "" { // the server keeps its own data key
		a.EncryptedDataKey = e.EncryptedDataKey
	}
	fields := was.Differ(&a) &^ ch.Keep
	return append(names, attributeNames(fields)...), unsure && fields == 0
}

// attributeNames returns the names that attributes have in Nacre's API.
func attributeNames(fields config.Fields) (names []string) {
	for _, f := range config.AttributeFields {
		if fields&f.ID != 0 {
			names = append(names, strings.Replace(f.Name, "configTags", "tags", 1))
		}
	}
	return names
}
