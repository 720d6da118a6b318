package journal

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Level is the compatibility level that this node announces to other nodes. The node understands all commands up to
// this level. The first command or field that is added after a release increases it by one.
const Level = 9

// Oldest is the Level of the previous release. Only nodes from Oldest on may run beside this one.
// A release sets Oldest to its Level, and empties laterFields.
const Oldest = 8

// addition describes a command or a field that the previous release lacks. While a node of that release is a member, a
// command that uses the addition is refused, unless isRecord is set.
type addition struct {
	// feature names what needs it, in the plural, for the refusal.
	feature string
	// isRecord marks a field that only stores an additional fact. Such a field is left out until all nodes know it, and the
	// command then does what it did in the previous release. A field that affects whether a command is accepted, or that
	// holds a value which the user asked to change, is never a record.
	isRecord bool
}

// additions contains additions by the protobuf name of the message or field.
type additions map[protoreflect.FullName]addition

// laterFields lists the additions of Level. A node of the previous release would stop at such a command. It would
// ignore such a field, so its data would differ from that of the other nodes.
var laterFields = additions{
	"nacre.auth.MarkPassword":                {feature: "the times of password changes"},
	"nacre.auth.ChangeAccess.with_namespace": {feature: "deletions of a namespace's permissions without an administrator"},
	"nacre.config.Note.applied":              {isRecord: true},
	"nacre.timeline.RecordReads":             {feature: "the readers of configurations"},
	"nacre.review.Adopt":                     {feature: "restores of requests"},
	"nacre.review.Open.follows":              {isRecord: true},
	"nacre.review.Act.earlier":               {isRecord: true},
	"nacre.review.Update.keeps_places":       {isRecord: true},
	"nacre.review.Act.dismisses":             {feature: "dismissals of schedules"},
	"nacre.review.Act.if_updates":            {feature: "conditions on the edits of requests"},
	"nacre.auth.Admit.record":                {isRecord: true},
	"nacre.apitoken.Create.created_by":       {isRecord: true},
}

// IsLater reports whether the previous release lacks a command's message or a field.
func IsLater(name protoreflect.FullName) bool {
	_, isListed := laterFields[name]
	return isListed
}

// Mixed is a Journal for clusters in which some nodes may run the previous release. SubmitMessage adapts commands
// to these nodes, and refuses those that they would misread.
type Mixed struct {
	Journal
	// Older returns what to do about the nodes that may be below Level, such as "upgrade 10.0.0.2:8848", or "" if there are none.
	Older func() string
}

// olderNodes returns the result of Mixed.Older, or "" for any other journal.
func olderNodes(j Journal) string {
	if mixed, ok := j.(Mixed); ok {
		return mixed.Older()
	}
	return ""
}

// CanUse reports whether all nodes of j know a command or field of laterFields. It panics for any other name, so that
// tests fail if a caller remains after a release has emptied laterFields.
func CanUse(j Journal, name protoreflect.FullName) bool {
	if !IsLater(name) {
		panic("journal: all nodes know " + name)
	}
	return olderNodes(j) == ""
}

// adapt prepares a command for the nodes of the previous release. It clears the records, and returns an Unavailable fault
// that ends with `fix` if the command uses any other addition.
func (all additions) adapt(m protoreflect.Message, fix string) (err error) {
	if a, isLater := all[m.Descriptor().FullName()]; isLater {
		return a.refuse(fix)
	}
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch a, isLater := all[f.FullName()]; {
		case a.isRecord:
			m.Clear(f)
		case isLater:
			err = a.refuse(fix)
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := 0; i < v.List().Len() && err == nil; i++ {
				err = all.adapt(v.List().Get(i).Message(), fix)
			}
		default:
			err = all.adapt(v.Message(), fix)
		}
		return err == nil
	})
	return err
}

func (a addition) refuse(fix string) *fault.Error {
	return fault.New(fault.Unavailable, "%s need this version of Nacre on all nodes; %s first", a.feature, fix)
}
