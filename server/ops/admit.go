package ops

import (
	"cmp"
	"context"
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
	// request is the request that is being published.
	request *review.Request
	// rollout is the record of the rollout that makes the changes, as it is after them.
	rollout *rollout.Record
	// assumesApproval is for previews and new requests. `later` means that the changes are stored instead of committed.
	assumesApproval, later bool
	// assumesRollout is for previews after which the user chooses the rollout, and for updates of requests.
	assumesRollout bool
	// compares means that the changes are digests in a plan; see Options.Compare.
	compares bool
}

// isStored reports whether the changes were completed for a user before, and come from a request or a rollout.
func (by *authority) isStored() bool { return by.request != nil || by.rollout != nil }

// denial returns a Denied fault unless the caller may change a configuration or, for a comparison, view it.
func (by *authority) denial(k config.Key) error {
	if by.compares && by.caller.May(auth.View, auth.OfConfig(k)) {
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
	changes := make([]candidate, len(want))
	for i := range changes {
		ch := &changes[i]
		ch.Change = want[i]
		ch.single = len(want) == 1 && !by.later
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

// complete checks the permission and the conditions of a change, and gives it the content and attributes to store.
func (o Configs) complete(ctx context.Context, by *authority, ch *candidate) error {
	if by.isStored() {
		return o.keepSchema(ctx, ch)
	}
	c := by.caller
	if err := by.denial(ch.Key); err != nil {
		return err
	}
	ch.Note.Request = 0
	ch.Note.Emergency = false
	if ch.promotes {
		ch.known = ch.Content
		return o.checkLoneCanary(ctx, ch.Key)
	}
	if err := o.checkConditions(c, &ch.Change); err != nil {
		// The caller may have read from a node that was more up to date, or from the history of Nacos.
		if err := o.d.Strong(ctx); err != nil {
			return err
		}
		ch.IfRevision, err = o.d.Configs.Versions.Resolve(ctx, ch.Key, ch.gray(), ch.IfRevision)
		if err != nil {
			return err
		}
		if err := o.checkConditions(c, &ch.Change); err != nil {
			return err
		}
	}
	switch {
	case ch.Remove && ch.Rollout != nil:
		return fault.New(fault.Invalid, "%s can't be deleted with a rollout", ch.Key)
	case ch.Remove:
		return config.CheckRemoval(ch.Key, ch.gray(), ch.Note)
	case ch.restores:
		ch.known = ch.Content
	default:
		if err := o.fill(ctx, c, ch); err != nil {
			return err
		}
	}
	return o.d.Configs.Check(ch.PublishRequest)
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
	if !ch.restores {
		Rollouts(o).prepareEdit(by, ch)
	}
	if by.isStored() {
		if err := Rollouts(o).recheckRequired(ctx, by.request, ch); err != nil {
			return err
		}
		return o.recheckRules(ctx, by, ch, together)
	}
	if ch.restores {
		ch.Note.Emergency = o.d.Requests != nil && o.d.Requests.Protects(ch.Key.Namespace)
		return nil
	}
	if err := o.checkCanaryAttributes(&ch.Change); err != nil {
		return err
	}
	if ch.Rollout != nil {
		if err := Rollouts(o).prepare(by.caller, ch); err != nil {
			return err
		}
	}
	if err := cmp.Or(o.checkRules(ctx, by.caller, ch, together), o.checkCanaryQuota(ch)); err != nil {
		return err
	}
	if !by.assumesApproval {
		if err := o.checkApproval(ctx, by.caller, ch); err != nil {
			return err
		}
	}
	return Rollouts(o).checkRequired(ctx, by, ch)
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
