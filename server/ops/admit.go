package ops

import (
	"context"
	"fmt"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// authority is what permits changes: the caller's permissions, an approved request, or a rollout.
type authority struct {
	// caller gets the warnings. It is zero if the server acts by itself.
	caller Caller
	mode   writeMode
	// assumes has the rules that count as met: the approval that a new request will get, or the rollout that the user
	// chooses after a preview.
	assumes enumSet[writeRule]
	// request is the request that is being published, in modeRequest.
	request *review.Request
	// isOutlook means that the request is only checked, for its page.
	isOutlook bool
	// rollout is the record of the rollout that makes the changes, as it is after them, in modeRollout.
	rollout *rollout.Record
	// newFiles saves a plan from reading the history of each file that it creates. It may be nil.
	newFiles *newFiles
	// reads has the readers of each namespace in which a file is deleted, so that the nodes are asked once.
	reads map[string]*readRecord
	// watches has the result of watchOf for these records, as the caller sees it.
	watches map[string]*Watch
}

func byRequest(r *review.Request) authority { return authority{mode: modeRequest, request: r} }

// byRollout is the authority of a rollout's own step. c is zero unless a user's change has caused the step.
func byRollout(c Caller, next *rollout.Record) authority {
	return authority{caller: c, mode: modeRollout, rollout: next}
}

func (by *authority) previews() bool { return by.mode == modePreview || by.mode == modeCompare }

// denial returns a Denied fault unless the caller may change a configuration or, for a comparison, view it.
func (by *authority) denial(k config.Key) error {
	if by.mode == modeCompare && by.caller.May(auth.View, auth.OfConfig(k)) {
		return nil
	}
	return by.caller.finalDenial(auth.Write, auth.OfConfig(k))
}

// candidate is a change on its way through admit and commit.
type candidate struct {
	Change
	known     []byte   // the content as the caller knows it
	oldSchema *string  // the attribute schema, if it changes while a rule uses it
	warnings  []string // for the caller, if the change is made
	// single means that the change gets a command of its own, which can consume `approval`.
	single   bool
	approval *review.Request
	// supersedes is the rollout that the change ends; see Options.Exact.
	supersedes *rollout.Record
	// restarts means that the change edits a required rollout, and returns it to its first step; see prepareEdit.
	restarts bool

	// The results of commit.
	out      config.Outcome
	started  string // ID of the rollout
	disturbs []Disturbance
}

// peers returns the complete change that is made to a configuration together with another one, nil for none.
type peers func(config.Key) *Change

func noPeers(config.Key) *Change { return nil }

// admit checks changes that are made together. Each passes complete and then vet, as in a plan. A missing permission and
// a refusal by a policy are recorded in the audit log.
func (o Configs) admit(ctx context.Context, by authority, want ...Change) (admitted, error) {
	if err := o.requireNamespaces(ctx, &by, want); err != nil {
		return admitted{}, err
	}
	changes := make([]candidate, len(want))
	var carrier Carrier
	for i := range changes {
		ch := &changes[i]
		ch.Change = want[i]
		ch.single = len(want) == 1 && by.mode != modeStore
		if !by.caller.usesNacosAPI() { // Publishes through Nacos' APIs get no warnings, so they are rarely parsed.
			carrier.Attach(&ch.Change, nil)
		}
		if err := o.complete(ctx, &by, ch); err != nil {
			return admitted{}, by.caller.refused(auth.OfConfig(ch.Key), err)
		}
	}
	together := func(k config.Key) *Change {
		for i := range changes {
			if changes[i].Key == k {
				return &changes[i].Change
			}
		}
		return Rollouts(o).otherFile(&changes[0].Change, k)
	}
	for i := range changes {
		if err := o.vet(ctx, &by, &changes[i], together); err != nil {
			return admitted{}, by.caller.refused(auth.OfConfig(changes[i].Key), err)
		}
		if changes[i].Note.Emergency && by.caller.mode == signedIn { // only the login permits this, so its name counts
			by.caller.from.Operator = ""
		}
	}
	return admitted{by: by, changes: changes}, nil
}

// complete sets the kind of a change, checks its permission and conditions, and gives it the content and attributes to store.
func (o Configs) complete(ctx context.Context, by *authority, ch *candidate) error {
	ch.kind = o.kindOf(&ch.Change)
	if !by.applies(rulePermission, ch) { // the change was completed before it was stored
		return o.keepSchema(ctx, ch)
	}
	if err := by.denial(ch.Key); err != nil {
		return err
	}
	ch.Note.Request = 0
	ch.Note.Emergency = false
	if by.applies(ruleConditions, ch) {
		if err := o.confirmConditions(ctx, by.caller, &ch.Change); err != nil {
			return err
		}
	}
	if by.applies(ruleFill, ch) {
		if err := o.fill(ctx, by.caller, ch); err != nil {
			return err
		}
	} else if !ch.Remove {
		ch.known = ch.Content
	}
	switch {
	case ch.kind == kindPromoteCanary:
		return o.checkLoneCanary(ctx, ch.Key)
	case ch.Remove && ch.Rollout != nil:
		return fault.New(fault.Invalid, "%s can't be deleted with a rollout", ch.Key)
	case ch.Remove:
		return config.CheckRemoval(ch.Key, ch.gray(), ch.Note)
	}
	return o.d.Configs.Check(ch.PublishRequest)
}

// confirmConditions is checkConditions, but refuses a change only after this node has caught up.
func (o Configs) confirmConditions(ctx context.Context, c Caller, ch *Change) (err error) {
	if o.checkConditions(c, ch) == nil {
		return nil
	}
	// The caller may have read from a node that was more up to date, or from the history of Nacos.
	if err := o.d.Strong(ctx); err != nil {
		return err
	}
	ch.IfRevision, err = o.d.Configs.Versions.Resolve(ctx, ch.Key, ch.gray(), ch.IfRevision)
	if err != nil {
		return err
	}
	return o.checkConditions(c, ch)
}

// fill gives a publish its real content, and the attributes that it must keep.
func (o Configs) fill(ctx context.Context, c Caller, ch *candidate) (err error) {
	if ch.KeepAttributes && o.formal(ch.Key) != nil {
		ch.Keep |= config.AllFields &^ config.FieldDataKey
	}
	o.fillType(c, &ch.Change)
	o.fillTags(&ch.Change)
	if ch.Load != nil {
		ch.Content, err = ch.Load()
		if err != nil {
			return err
		}
	}
	if len(ch.Content) > o.MaxContent() { // before it is parsed
		return o.d.Configs.Check(ch.PublishRequest)
	}
	ch.known, err = o.fillSecrets(ctx, c, &ch.Change)
	if err != nil {
		return err
	}
	ch.warnings, err = o.keepHidden(ctx, c, &ch.Change)
	if err != nil {
		return err
	}
	if ch.Gray != nil && ch.Base != 0 {
		if err := Rollouts(o).checkManualMerge(ctx, &ch.Change); err != nil {
			return err
		}
	}
	return o.keepSchema(ctx, ch)
}

// vet applies the requirements of rollouts, the validation rules and the approval policy to a complete change.
func (o Configs) vet(ctx context.Context, by *authority, ch *candidate, together peers) error {
	if ch.kind == kindRestore { // the history shows that it had no approval
		ch.Note.Emergency = o.d.Requests != nil && o.d.Requests.Protects(ch.Key.Namespace)
	}
	for _, rule := range vetOrder {
		if !by.applies(rule, ch) {
			continue
		}
		if err := o.enforce(ctx, rule, by, ch, together); err != nil {
			return err
		}
	}
	return nil
}

// vetOrder has the rules of vet. The first refusal counts, so a user isn't sent to get an approval for an invalid change.
var vetOrder = [...]writeRule{
	ruleFixes, ruleFirstStep, ruleCanaryAttributes, ruleRolloutStart, ruleValidation, ruleCanaryQuota, ruleApproval, ruleRequiredRollout,
	ruleRecheckedRollout, ruleRevalidation,
}

// enforce applies one rule of vet. It is a switch because functions in the table would move their arguments to the heap.
func (o Configs) enforce(ctx context.Context, rule writeRule, by *authority, ch *candidate, together peers) error {
	switch rule {
	case ruleFixes:
		return o.keepFixes(ctx, by, ch)
	case ruleFirstStep:
		Rollouts(o).prepareEdit(by, ch)
		return nil
	case ruleCanaryAttributes:
		return o.checkCanaryAttributes(&ch.Change)
	case ruleRolloutStart:
		return Rollouts(o).prepare(by.caller, ch)
	case ruleValidation:
		return o.checkRules(ctx, by.caller, ch, together)
	case ruleCanaryQuota:
		return o.checkCanaryQuota(ch)
	case ruleApproval:
		return o.checkApproval(ctx, by.caller, ch)
	case ruleRequiredRollout:
		return Rollouts(o).checkRequired(ctx, by, ch)
	case ruleRecheckedRollout:
		return Rollouts(o).recheckRequired(ctx, by.request, ch)
	case ruleRevalidation:
		return o.recheckRules(ctx, by, ch, together)
	}
	return fmt.Errorf("vet has no rule %d", rule)
}

func conflict(format string, args ...any) error {
	return fault.New(fault.Conflict, format, args...).WithCode(config.CodeCAS)
}

// checkConditions compares the conditions of a change with the current version. It turns them into a revision, which
// the journal compares again.
func (o Configs) checkConditions(c Caller, ch *Change) error {
	k := ch.Key
	guessed := ch.CASMD5 != "" && !c.reads(k)
	needsVersion := ch.IfMatch != "" || ch.IfRevision != 0
	if !needsVersion && !guessed {
		return nil
	}
	now := o.current(k, ch.gray())
	want := strings.ToLower(strings.Trim(ch.IfMatch, `"`))
	switch {
	case now.v == nil && needsVersion:
		return conflict("configuration %s not found, so If-Match cannot match", k)
	case now.v == nil:
		ch.CASMD5 = config.AbsentMD5
		return nil
	case ch.IfMatch != "" && want != "*" && !c.matchesMD5(now, want):
		return conflict("%s has the MD5 %s, which does not match If-Match", k, c.md5Of(now))
	case ch.IfRevision != 0 && ch.IfRevision != now.v.revision:
		return conflict("%s has revision %d, not %d", k, now.v.revision, ch.IfRevision)
	case guessed && !c.matchesMD5(now, ch.CASMD5):
		return config.ErrCAS
	case guessed:
		ch.CASMD5 = now.v.md5
	}
	ch.IfRevision = now.v.revision
	return nil
}

// matchesMD5 reports whether a version has this MD5 or checksum. Those who may not read secrets can't test an MD5 of them.
func (c Caller) matchesMD5(of Content, md5 string) bool {
	v := of.v
	if md5 == checksum(v.key, v.gray, v.revision) {
		return true
	}
	if !c.reads(v.key) && of.HasSecrets() {
		return false
	}
	return md5 == v.md5 || md5 == config.MD5(v.text)
}
