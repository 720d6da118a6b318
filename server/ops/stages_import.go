package ops

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/stages"
)

const (
	// baselineTime is how long the first import into a namespace may take if it consists of several archives. Once a file
	// in the namespace is older than this, each further archive counts as a later import.
	baselineTime = time.Hour
	// baselineSample is the maximum number of files that isInUse looks at. The check must be cheap, because it runs for each batch of an
	// import.
	baselineSample = 1000
)

// MarkLaterImport marks the files that an import creates as new in their stage, so that they are offered for promotion.
// It marks nothing during the first import into a namespace, which may consist of several archives. For an import in
// several batches, pass true for `repeats` if another batch contains files that already exist, which shows that the
// import isn't the first.
func (o Stages) MarkLaterImport(namespace string, changes []Change, repeats bool) {
	exists := func(ch Change) bool { return Configs(o).formal(ch.Key) != nil && !apprecords.Is(ch.Key) }
	if !repeats && !slices.ContainsFunc(changes, exists) && !o.isInUse(namespace) {
		return
	}
	revision := o.d.Configs.Revision()
	for i := range changes {
		if !exists(changes[i]) {
			changes[i].Note.LaterImportAt = revision
		}
	}
}

// isInUse reports whether the first import into a namespace is over: a file there was changed after its creation, or is older than
// baselineTime.
func (o Stages) isInUse(namespace string) bool {
	if o.d.Search == nil {
		return false
	}
	oldestMs := o.d.Clock.Now().Add(-baselineTime).UnixMilli()
	seen := 0
	for k := range o.d.Search.Keys(namespace) {
		e := Configs(o).formal(k)
		if e == nil || apprecords.Is(k) {
			continue
		}
		if e.ModifiedMs != e.CreatedMs || e.CreatedMs < oldestMs {
			return true
		}
		seen++
		if seen == baselineSample {
			break
		}
	}
	return false
}

// AfterImport returns the stages to which files imported into a namespace can be promoted: the stages that follow the
// namespace. If no order is known, but the namespace has the name of a stage before production, such as "test", it
// assumes that the default namespace is production. It then returns the default namespace, unless that is empty or hidden
// from the caller.
func (o Stages) AfterImport(c Caller, namespace string) []stages.Stage {
	if o.d.Requests == nil {
		return nil
	}
	own := stages.Stage{Namespace: namespace}
	for _, s := range o.List(c) {
		if s.Stage == own && (s.Next != nil || s.Stored) {
			return s.Next
		}
	}
	public := stages.Named{Stage: stages.Stage{Namespace: resource.DefaultNamespace}, Production: true}
	isEarlier := stages.Order([]stages.Named{o.named(own), public})[public.Stage] == own
	if isEarlier && c.SeesNamespace(public.Namespace) && o.d.Configs.CountIn(public.Namespace) > 0 {
		return []stages.Stage{public.Stage}
	}
	return nil
}
