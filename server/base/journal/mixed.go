package journal

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Level is the compatibility level that this node announces to other nodes. The node understands all commands up to
// this level. The first command or field that is added after a release increases it by one.
const Level = 9

// Oldest is the Level of the previous release. Only nodes from Oldest on may run beside this one.
const Oldest = 8

// BlameLevel is the journal Level that all nodes must support before incidents store their likely cause. Incidents are
// stored as JSON, so the new field can't be listed in laterFields like a protobuf field.
const BlameLevel = 5

// SuspectsLevel is the journal Level that all nodes must support before incidents also store the changes that are
// suspected of causing them.
const SuspectsLevel = 6

// addition describes a command or a field that was added after level 0, the first release.
type addition struct {
	// level is the first Level that understands it. It never changes after a release.
	level int
	// feature names what needs it, in the plural. It is "" for a field that can be left out.
	feature string
}

// additions contains additions by the protobuf name of the message or field.
type additions map[protoreflect.FullName]addition

// laterFields lists all additions. A node of a lower level would stop at such a command. It would ignore such a
// field, so its data would differ from that of newer nodes.
var laterFields = additions{
	// Commands
	"nacre.config.ChangeSet":   {1, "changes of several configurations at once"},
	"nacre.config.Seal":        {1, "encrypted contents"},
	"nacre.rootkey.Create":     {1, "encrypted contents"},
	"nacre.rootkey.Rotate":     {1, "encrypted contents"},
	"nacre.rootkey.Progress":   {1, "encrypted contents"},
	"nacre.review.Seal":        {1, "encrypted contents"},
	"nacre.twofactor.Seal":     {1, "encrypted contents"},
	"nacre.schema.Save":        {1, "validation rules"},
	"nacre.schema.Delete":      {1, "validation rules"},
	"nacre.auth.SyncUser":      {1, "logins with LDAP"},
	"nacre.auth.ChangeAccess":  {8, "users with more than 100 roles"},
	"nacre.auth.MarkPassword":  {9, "the times of password changes"},
	"nacre.notify.Save":        {1, "notifications"},
	"nacre.notify.Remove":      {1, "notifications"},
	"nacre.notify.Record":      {1, "notifications"},
	"nacre.notify.Send":        {1, "notifications"},
	"nacre.apitoken.Create":    {1, "API tokens"},
	"nacre.apitoken.Revoke":    {1, "API tokens"},
	"nacre.apitoken.RecordUse": {1, "API tokens"},
	"nacre.twofactor.Enable":   {1, "authenticator apps"},
	"nacre.twofactor.UseCode":  {1, "authenticator apps"},
	"nacre.twofactor.Disable":  {1, "authenticator apps"},
	"nacre.twofactor.Require":  {1, "requirements of two-factor login"},
	"nacre.review.Policy":      {1, "approvals"},
	"nacre.review.Open":        {1, "requests for approval"},
	"nacre.review.Act":         {1, "requests for approval"},
	"nacre.review.Sweep":       {1, "requests for approval"},
	"nacre.review.Reserve":     {1, "requests for approval"},
	"nacre.review.Update":      {2, "updates of requests"},
	"nacre.review.Production":  {2, "production namespaces"},
	"nacre.review.SetAccess":   {3, "access settings of namespaces"},
	"nacre.review.SetStage":    {4, "stored orders of stages"},
	"nacre.review.Keep":        {4, "kept values"},
	"nacre.bridge.Put":         {3, "the records of bridges"},
	"nacre.timeline.Record":    {2, "incidents and events"},
	"nacre.timeline.Dismiss":   {2, "incidents and events"},
	"nacre.rollout.Save":       {2, "guarded rollouts"},
	"nacre.rollout.SetDefault": {2, "guarded rollouts"},
	"nacre.naming.Overrides":   {8, "changes of several instances at once"},
	"nacre.lock.Enter":         {2, "the locks of Java SDK 3.3"},
	"nacre.lock.Extend":        {2, "the locks of Java SDK 3.3"},
	"nacre.lock.Leave":         {2, "the locks of Java SDK 3.3"},

	// Fields of older commands
	"nacre.config.ChangeSet.Item.canary":     {3, "rollouts of several configurations"},
	"nacre.config.ChangeSet.Item.promote":    {3, "rollouts of several configurations"},
	"nacre.review.Act.unschedule":            {3, "approvals after the scheduled time"},
	"nacre.naming.Drain.of_host":             {4, "drains of hosts"},
	"nacre.review.SetAccess.require_rollout": {4, "required rollouts"},
	"nacre.review.SetAccess.require_test":    {4, "required rollouts"},
	"nacre.review.Act.blocked":               {3, "notices of blocked schedules"},
	"nacre.config.TrimHistory.expiry":        {7, "versions that outlive the retention"},

	"nacre.naming.Deregister.conditions":   {8, ""},
	"nacre.naming.Describe.conditions":     {8, ""},
	"nacre.naming.SetCluster.conditions":   {8, ""},
	"nacre.naming.Drain.host_also_drained": {8, ""},

	"nacre.config.Attributes.keep_secret":       {2, ""},
	"nacre.config.ChangeSet.Item.stop_canaries": {2, "rollbacks that stop canaries"},
	"nacre.review.Act.updates":                  {2, "updates of requests"},

	"nacre.config.Attributes.owner":     {1, "owners of configurations"},
	"nacre.draft.Save.owner":            {1, "owners of configurations"},
	"nacre.draft.Save.data_key":         {1, "encrypted contents"},
	"nacre.config.Attributes.kept":      {1, ""},
	"nacre.config.Note.set":             {1, ""},
	"nacre.config.Note.request":         {1, ""},
	"nacre.config.Note.emergency":       {1, ""},
	"nacre.config.Note.token":           {1, ""},
	"nacre.config.Note.origin":          {4, ""},
	"nacre.config.TrimHistory.ran_ms":   {1, ""},
	"nacre.config.TrimHistory.marks":    {1, ""},
	"nacre.config.Adopt.unapproved":     {2, ""},
	"nacre.config.Adopt.record":         {2, ""},
	"nacre.review.Actor.authority":      {2, ""},
	"nacre.review.Act.canary":           {2, ""},
	"nacre.review.Act.continues":        {2, ""},
	"nacre.review.Act.if_revision":      {2, ""},
	"nacre.review.Policy.reason":        {2, "required reasons"},
	"nacre.auth.Admit.roles_kept":       {1, ""},
	"nacre.auth.Admit.sent":             {3, ""},
	"nacre.auth.SetRole.unlimited":      {8, ""},
	"nacre.apitoken.Create.unique_name": {8, ""},
	"nacre.apitoken.Create.created_by":  {9, ""},
	"nacre.apitoken.Create.parents":     {2, ""},
	"nacre.rootkey.Rotate.fresh":        {2, "rotations of the master key"},
	"nacre.review.Open.numbered":        {2, ""},
	"nacre.review.Act.numbered":         {2, ""},

	"nacre.review.Open.if_id":            {8, ""},
	"nacre.config.Remove.if_revision":    {8, ""},
	"nacre.schema.Delete.if_version":     {8, ""},
	"nacre.notify.Save.if_modified_ms":   {8, ""},
	"nacre.notify.Remove.if_modified_ms": {8, ""},

	"nacre.auth.Admit.record":                {9, ""},
	"nacre.auth.ChangeAccess.with_namespace": {9, ""},
}

// guardedCommands is the addition of KindGuarded, which has no protobuf message.
var guardedCommands = addition{2, "guarded changes"}

// LevelOf returns the level that introduced a command's message or a field, or 0 if laterFields doesn't list it.
func LevelOf(name protoreflect.FullName) int { return laterFields[name].level }

// Mixed is a Journal for clusters in which some nodes may run an older version. SubmitMessage adapts commands
// to these nodes, and refuses those that they would misread.
type Mixed struct {
	Journal
	// Older returns the addresses of the nodes below a level, or "" if there are none.
	Older func(level int) string
}

// adapt strips the fields that some nodes would ignore from a command. It returns an Unavailable fault if such a
// field is required, or if some nodes don't know the command. For `older`, see Mixed.
func (all additions) adapt(m protoreflect.Message, older func(level int) string) (err error) {
	if a, nodes := all.unknownOn(m.Descriptor(), older); nodes != "" {
		return a.refuse(nodes)
	}
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch a, nodes := all.unknownOn(f, older); {
		case nodes != "" && a.feature != "" && v.String() != "":
			err = a.refuse(nodes)
		case nodes != "":
			m.Clear(f)
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := 0; i < v.List().Len() && err == nil; i++ {
				err = all.adapt(v.List().Get(i).Message(), older)
			}
		default:
			err = all.adapt(v.Message(), older)
		}
		return err == nil
	})
	return err
}

// unknownOn returns the nodes that don't know a message or a field, or "" if all know it.
func (all additions) unknownOn(d protoreflect.Descriptor, older func(level int) string) (a addition, nodes string) {
	a, later := all[d.FullName()]
	if !later {
		return a, ""
	}
	return a, older(a.level)
}

func (a addition) refuse(nodes string) *fault.Error {
	return fault.New(fault.Unavailable, "%s need a newer version of Nacre on all nodes; upgrade %s first", a.feature, nodes)
}
