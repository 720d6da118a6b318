package journal

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Level is the compatibility level that this node announces to other nodes. The node understands all commands up to
// this level. Increase it whenever you add a field to laterFields or add a new kind of command.
const Level = 1

// laterFields are the command fields that were added after level 0, the first release. Nodes of that level ignore them,
// so their data would differ from that of newer nodes. The value names the feature that needs the field, or is "" if
// the field can be left out.
var laterFields = map[protoreflect.FullName]string{
	"nacre.config.Attributes.owner":   "owners of configurations",
	"nacre.config.ChangeSet.items":    "changes of several configurations at once",
	"nacre.config.Seal.contents":      "encrypted contents",
	"nacre.config.Seal.history":       "encrypted contents",
	"nacre.draft.Save.data_key":       "encrypted contents",
	"nacre.rootkey.Create.root":       "encrypted contents",
	"nacre.rootkey.Rotate.roots":      "encrypted contents",
	"nacre.rootkey.Progress.id":       "encrypted contents",
	"nacre.config.Attributes.kept":    "",
	"nacre.config.Note.set":           "",
	"nacre.config.Note.request":       "",
	"nacre.config.Note.emergency":     "",
	"nacre.config.TrimHistory.ran_ms": "",
	"nacre.config.TrimHistory.marks":  "",
	"nacre.auth.Admit.roles_kept":     "",
	"nacre.schema.Save.at_ms":         "validation rules",
	"nacre.schema.Delete.name":        "validation rules",
	"nacre.auth.SyncUser.name":        "logins with LDAP",
	"nacre.draft.Save.owner":          "owners of configurations",
	"nacre.notify.Save.target":        "notifications",
	"nacre.notify.Remove.target":      "notifications",
	"nacre.notify.Record.rows":        "notifications",
	"nacre.notify.Send.delivery":      "notifications",
	"nacre.config.Note.token":         "",
	"nacre.apitoken.Create.id":        "API tokens",
	"nacre.apitoken.Revoke.tokens":    "API tokens",
	"nacre.apitoken.RecordUse.uses":   "API tokens",
	"nacre.twofactor.Enable.user":     "authenticator apps",
	"nacre.twofactor.UseCode.user":    "authenticator apps",
	"nacre.twofactor.Disable.user":    "authenticator apps",
	"nacre.twofactor.Require.at_ms":   "requirements of two-factor login",
	"nacre.review.Open.at_ms":         "requests for approval",
	"nacre.review.Act.at_ms":          "requests for approval",
	"nacre.review.Policy.at_ms":       "approvals",
	"nacre.review.Sweep.at_ms":        "requests for approval",
	"nacre.review.Seal.id":            "encrypted contents",
	"nacre.review.Reserve.last":       "requests for approval",
	"nacre.twofactor.Seal.user":       "encrypted contents",
}

// Mixed is a Journal for clusters in which some nodes may run an older version. SubmitMessage adapts commands
// to these nodes, and refuses those that they would misread.
type Mixed struct {
	Journal
	// Older returns the addresses of the nodes that don't understand all commands, or "" if there are none.
	Older func() string
}

// adapt strips the fields that older nodes would ignore from a command. It returns an Unavailable fault if such a
// field is required. `older` lists the addresses of the older nodes.
func adapt(m protoreflect.Message, older string) (err error) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch feature, later := laterFields[f.FullName()]; {
		case later && feature != "" && v.String() != "":
			err = fault.New(fault.Unavailable, "%s need all nodes to run this version of Nacre; upgrade %s first", feature, older)
		case later:
			m.Clear(f)
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := 0; i < v.List().Len() && err == nil; i++ {
				err = adapt(v.List().Get(i).Message(), older)
			}
		default:
			err = adapt(v.Message(), older)
		}
		return err == nil
	})
	return err
}

// forNodes adapts m if j is the journal of a cluster with older nodes.
func forNodes(j Journal, m proto.Message) error {
	if mixed, ok := j.(Mixed); ok {
		if older := mixed.Older(); older != "" {
			return adapt(m.ProtoReflect(), older)
		}
	}
	return nil
}
