package ops

// A write has a kind and a mode. Each is set once, and the table writeRules says which rules apply to them. A rule decides
// only what depends on the data, such as whether the namespace requires an approval.

// writeKind is what a change does.
type writeKind uint8

const (
	kindPublish writeKind = iota
	kindDelete
	kindRevert         // an undo or a rollback that publishes an earlier version to all clients
	kindRevertCreation // an undo or a rollback that deletes a configuration
	kindRestore        // publishes or removes a configuration or a canary, as a backup has it
	kindStartCanary
	kindEditCanary
	kindPromoteCanary // also ends the canary's rollout, like kindStopCanary
	kindStopCanary
	kindStartRollout
	kindResumeRollout // a user restarts the current step
	kindUpdateRollout // a user merges the published version into the canary
)

// kindOf returns the kind of a change. Some kinds don't follow from the exported fields, so their operations set Change.kind.
func (o Configs) kindOf(ch *Change) writeKind {
	switch {
	case ch.kind == kindRestore, ch.kind == kindPromoteCanary, ch.continuesRollout():
		return ch.kind
	case ch.StopsCanary():
		return kindStopCanary
	case ch.Remove && ch.goesBack():
		return kindRevertCreation
	case ch.Remove:
		return kindDelete
	case ch.Rollout != nil:
		return kindStartRollout
	case ch.goesBack():
		return kindRevert
	case ch.Gray == nil:
		return kindPublish
	case o.d.Configs.Item(ch.Key).Gray(ch.Gray.Name) == nil:
		return kindStartCanary
	}
	return kindEditCanary
}

// writeMode is what happens with the changes once they are admitted.
type writeMode uint8

const (
	modeCommit  writeMode = iota // the caller makes them now
	modePreview                  // the caller only learns what they would do
	modeCompare                  // a preview of digests, which needs only the permission to view
	modeStore                    // they are stored for later, as a request or a schedule
	modeRequest                  // a stored request is published, or checked for that
	modeRollout                  // a rollout takes its own step
)

// writeRule is a check or a completion of a change.
type writeRule uint8

const (
	rulePermission        writeRule = iota // the caller may write the configuration
	ruleNamespace                          // the namespace exists
	ruleConditions                         // If-Match, the revision and the MD5
	ruleFill                               // hidden secrets, the type and the tags are filled in
	ruleFixes                              // the file of a folder reverts no change that was made since it was last applied
	ruleFirstStep                          // an edit returns a required rollout to its first step
	ruleCanaryAttributes                   // a canary changes only the content
	ruleRolloutStart                       // the change can be rolled out, and becomes a canary
	ruleValidation                         // validation rules
	ruleRevalidation                       // validation rules, which may be newer than a stored change
	ruleQuota                              // a plan has room for all its changes
	ruleCanaryQuota                        // a canary that can reach all clients fits the quotas
	ruleApproval                           // the namespace requires an approval
	ruleRequiredRollout                    // the namespace requires a rollout
	ruleRecheckedRollout                   // the same, though the requirement may be newer than a request
	ruleDisturbedCanaries                  // running canaries get the change, or are reported
	ruleRepeatedHarm                       // the same content was rolled back before, or caused an incident
	ruleKeptValues                         // Java clients may keep the values of removed keys
	ruleReaders                            // applications have read a file that is deleted
)

var (
	allKinds     = allBut[writeKind]()
	contentKinds = allBut(kindDelete, kindRevertCreation, kindStopCanary, kindRestore) // they bring a content that needs checks
	canaryKinds  = only(kindStartCanary, kindEditCanary)
	rolloutKinds = only(kindResumeRollout, kindUpdateRollout)
	// untestedKinds give clients something that no rollout has tested, and that they didn't have before.
	untestedKinds = allBut(kindRevert, kindRevertCreation, kindRestore, kindStopCanary, kindStartRollout) &^ rolloutKinds

	allModes    = allBut[writeMode]()
	storedModes = only(modeRequest, modeRollout) // the changes were completed for a user before
	callerModes = allModes &^ storedModes
)

// writeRules has the kinds and modes to which each rule applies.
var writeRules = [...]struct {
	kinds enumSet[writeKind]
	modes enumSet[writeMode]
}{
	// A namespace that was only in use ends with its last configuration, and that deletion can be undone.
	ruleNamespace: {contentKinds &^ only(kindRevert), callerModes},

	// complete
	rulePermission: {allKinds, callerModes},
	ruleConditions: {allBut(kindPromoteCanary), callerModes}, // Configs.promote checks those of a promotion
	ruleFill:       {contentKinds &^ only(kindPromoteCanary), callerModes},

	// vet, and the planner
	ruleFixes:            {only(kindPublish, kindDelete, kindStartRollout), callerModes},
	ruleFirstStep:        {only(kindEditCanary), allBut(modeRollout)},
	ruleCanaryAttributes: {canaryKinds, callerModes},
	ruleRolloutStart:     {only(kindStartRollout), callerModes},
	ruleValidation:       {contentKinds, callerModes},
	ruleRevalidation:     {contentKinds, storedModes},
	ruleQuota:            {allBut(kindRestore), callerModes},
	ruleCanaryQuota:      {canaryKinds | rolloutKinds | only(kindStartRollout), callerModes},
	ruleApproval:         {allBut(kindRestore), callerModes},
	ruleRequiredRollout:  {untestedKinds, callerModes},
	ruleRecheckedRollout: {untestedKinds, only(modeRequest)},

	// disturbances
	ruleDisturbedCanaries: {allBut(kindRestore), allModes},
	ruleRepeatedHarm:      {contentKinds &^ rolloutKinds, allBut(modeRollout)},
	ruleReaders:           {only(kindDelete, kindRevertCreation), allBut(modeRollout)},
	ruleKeptValues:        {allBut(kindRestore) &^ rolloutKinds, allBut(modeRollout)},
}

// applies reports whether a rule applies to a change whose kind is set.
func (by *authority) applies(rule writeRule, ch *candidate) bool {
	scope := &writeRules[rule]
	return scope.kinds.has(ch.kind) && scope.modes.has(by.mode) && !by.assumes.has(rule)
}

// enumSet is a set of up to 32 constants.
type enumSet[T ~uint8] uint32

func (s enumSet[T]) has(v T) bool { return s&(1<<v) != 0 }

func only[T ~uint8](values ...T) (s enumSet[T]) {
	for _, v := range values {
		s |= 1 << v
	}
	return s
}

func allBut[T ~uint8](values ...T) enumSet[T] { return ^only(values...) }
