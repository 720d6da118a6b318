package ops

// Much refers to a namespace by its ID, and a new namespace can get that ID again. So a deletion keeps what protects, ends
// what opens or acts by itself, and names both.

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/policy"
)

// DeleteOptions are the conditions of Namespaces.Remove.
type DeleteOptions struct {
	// IfEmpty refuses a namespace that has configurations, also if another node has just published one. A configuration that is
	// published directly during the call counts as published after it.
	IfEmpty bool
	// Preview refuses the deletion unless it is the current NamespaceDeletion.Preview, or "".
	Preview string
	// DryRun changes nothing.
	DryRun bool
}

// NamespaceDeletion is what the deletion of a namespace does.
type NamespaceDeletion struct {
	// Existed is false if the namespace wasn't created. Its deletion then does nothing.
	Existed bool
	// Ends lists what ends with the namespace. Stays lists what also applies to a new namespace with its ID.
	Ends, Stays []Reference
	// Users keep access to the ID, without being administrators. LosingUsers have a permission that ends. Only administrators get them.
	Users, LosingUsers []string
}

// Reference is something that refers to the ID of a namespace.
type Reference struct {
	Kind ReferenceKind
	// Name is the ID of a policy, the number of a request, the ID of a neighbouring stage, the name of a rule, target or
	// API token, or a count.
	Name string
	// Text describes it in English, for a list.
	Text string
}

// ReferenceKind is a kind of Reference.
type ReferenceKind string

// The kinds of a Reference.
const (
	RefPolicy   ReferenceKind = "policy"
	RefRequest  ReferenceKind = "request"
	RefSchedule ReferenceKind = "schedule"
	// RefPreviousStage has no name if the namespace was set to be a first stage.
	RefPreviousStage ReferenceKind = "previousStage"
	RefNextStage     ReferenceKind = "nextStage"
	RefOverrides     ReferenceKind = "overrides"
	RefConfigs       ReferenceKind = "configs"
	RefServices      ReferenceKind = "services"
	RefRule          ReferenceKind = "rule"
	RefTarget        ReferenceKind = "notificationTarget"
	RefPermissions   ReferenceKind = "permissions"
	RefToken         ReferenceKind = "token"
)

// Preview returns an ID that changes with what the deletion ends.
func (d *NamespaceDeletion) Preview() string {
	return config.MD5(fmt.Append(nil, d.Ends, d.LosingUsers))
}

// Remove deletes a namespace, but not its configurations. The permissions for its ID end if it is empty. Remove returns a Conflict fault
// if the namespace has registered instances, or a condition fails. The namespace goes last, so that repeating the call finishes a
// deletion that has stopped.
func (o Namespaces) Remove(ctx context.Context, c Caller, id string, opts DeleteOptions) (NamespaceDeletion, error) {
	if err := c.allowOperator(); err != nil {
		return NamespaceDeletion{}, err
	}
	if err := o.d.Strong(ctx); err != nil {
		return NamespaceDeletion{}, err
	}
	if err := o.checkUnused(id, opts); err != nil || o.d.Namespaces.Row(id) == nil {
		return NamespaceDeletion{}, err
	}
	if isDefault := id == "" || id == resource.DefaultNamespace; isDefault && !opts.DryRun {
		// A database of Nacos can have a row for the default namespace, which goes on without it.
		existed, err := o.d.Namespaces.Remove(ctx, c.actor(), id)
		return NamespaceDeletion{Existed: existed}, err
	}
	d := o.PreviewDeletion(c, id)
	if opts.Preview != "" && opts.Preview != d.Preview() {
		return d, notAsShown("what ends with namespace " + id)
	}
	if opts.DryRun {
		return d, nil
	}
	if err := o.endRequests(ctx, c, id); err != nil {
		return d, stoppedDeletion(id, err)
	}
	if err := o.checkUnused(id, opts); err != nil { // a schedule may have been faster
		return d, fault.Wrap(fault.Conflict, err, "%s. Its open requests have ended", fault.TextOf(err))
	}
	if err := o.endSettings(ctx, c, id); err != nil {
		return d, stoppedDeletion(id, err)
	}
	if !o.endsPermissions(c, id) { // also if a configuration has arrived since the preview
		now := o.PreviewDeletion(c, id)
		d.Ends = slices.DeleteFunc(d.Ends, func(ref Reference) bool { return ref.Kind == RefPermissions })
		d.Stays, d.Users, d.LosingUsers = now.Stays, now.Users, nil
	} else if err := o.d.Users.Accounts.EndPermissions(ctx, c.authActor(), id); err != nil {
		return d, stoppedDeletion(id, err)
	}
	existed, err := o.d.Namespaces.Remove(ctx, c.actor(), id)
	if err != nil {
		return d, stoppedDeletion(id, err)
	}
	d.Existed = existed
	if !IsOperatorInterface(c.from.Via) { // the answers of Nacos' APIs have no room for this
		d.warn(c)
	}
	return d, nil
}

func stoppedDeletion(id string, err error) error {
	const text = "the deletion of namespace %s has stopped, and may have ended its requests, settings and permissions; " +
		"repeat it to finish: %s"
	return fault.Wrap(fault.KindOf(err), err, text, id, fault.TextOf(err)).WithCode(fault.CodeOf(err))
}

func (o Namespaces) checkUnused(id string, opts DeleteOptions) error {
	if opts.IfEmpty && o.d.Configs.CountIn(id) > 0 {
		return fault.New(fault.Conflict, "namespace %s has configurations, so it was not deleted; delete them first", id)
	}
	if services, instances := o.d.Naming.Queries.CountIn(id); instances > 0 && o.d.Namespaces.Get(id) != nil {
		const refusal = "namespace %s is in use: it has %d services with %d instances; deregister them first"
		return fault.New(fault.Conflict, refusal, id, services, instances)
	}
	return nil
}

// endsPermissions reports whether the deletion of a namespace ends the permissions for its ID. Applications need them as long as
// configurations or services keep the ID in use.
func (o Namespaces) endsPermissions(c Caller, id string) bool {
	services, _ := o.d.Naming.Queries.CountIn(id)
	isEmpty := services == 0 && o.d.Configs.CountIn(id) == 0
	return isEmpty && id != "" && id != resource.DefaultNamespace && o.d.Users.Accounts.CanEndPermissions(c.authActor())
}

// endRequests closes the open requests and schedules of a namespace. Publishing uses up a request in the same command, so
// each is either published before this returns, or never. See storedItem.InCreated for those that are opened meanwhile.
func (o Namespaces) endRequests(ctx context.Context, c Caller, id string) error {
	for _, r := range o.openRequests(id) {
		a := review.Action{Name: review.ActFailed, Text: deletedNamespace(id).Text}
		if _, err := o.d.Requests.Act(ctx, c.reviewActor(), r.ID, a); err != nil && fault.CodeOf(err) != review.CodeState {
			return err
		}
	}
	return nil
}

func deletedNamespace(id string) *fault.Error {
	return fault.New(fault.Conflict, noLongerValid+"namespace %s was deleted", id)
}

func (o Namespaces) openRequests(id string) []*review.Request {
	return slices.DeleteFunc(o.d.Requests.All(), func(r *review.Request) bool { return r.Namespace != id || r.Status.IsClosed() })
}

// endSettings ends the policies that open a namespace, its links to other stages and its overrides.
func (o Namespaces) endSettings(ctx context.Context, c Caller, id string) error {
	by := c.reviewActor()
	if o.IsProduction(id) { // the mark may follow from the name, which is about to go
		if err := o.mark(ctx, c, NamespaceChange{ID: id}, true); err != nil {
			return err
		}
	}
	values := o.policies(id)
	if slices.ContainsFunc(policy.List, func(p policy.Policy) bool { return p.Effect == policy.Opens && p.IsOn(values) }) {
		// Only these parts are sent, so that a protection that another user adds at this moment stays.
		if err := o.d.Requests.SetAccess(ctx, by, id, review.AccessChange{Exempt: []string{}, PublicMCP: new(false)}); err != nil {
			return err
		}
	}
	if _, isStored := o.d.Requests.Previous(id); isStored {
		if err := o.d.Requests.SetPrevious(ctx, by, id, nil); err != nil {
			return err
		}
	}
	for _, next := range o.nextStages(id) {
		if err := o.d.Requests.SetPrevious(ctx, by, next, new("")); err != nil {
			return err
		}
	}
	for _, x := range o.d.Naming.State().OverridesIn(id) {
		if _, err := o.d.Naming.Overrides.Clear(ctx, naming.Actor{User: c.actor().User, IP: c.from.IP}, x.Key, x.Of); err != nil {
			return err
		}
	}
	return nil
}

// nextStages returns the namespaces that an administrator has placed directly after another.
func (o Namespaces) nextStages(id string) []string {
	ids := []string{resource.DefaultNamespace}
	for _, n := range o.d.Namespaces.All() {
		ids = append(ids, n.ID)
	}
	return slices.DeleteFunc(ids, func(next string) bool {
		previous, _ := o.d.Requests.Previous(next)
		return previous != id
	})
}

// policies returns the policies of a namespace.
func (o Namespaces) policies(id string) policy.Values {
	values := policy.Values{
		Approval: Requests(o).Requires(id), PreselectRollout: Rollouts(o).IsDefault(id),
		Production: o.IsProduction(id), Access: o.d.accessOf(id),
	}
	if limits := o.d.Configs.Limits(id, ""); limits != nil {
		values.Quota, values.MaxSize = limits.Quota, limits.MaxSize
	}
	return values
}

// PreviewDeletion returns what Remove would do, from this node's memory. It is empty unless the caller may delete the namespace.
func (o Namespaces) PreviewDeletion(c Caller, id string) NamespaceDeletion {
	if !c.hasOpenRights() && !c.IsAdmin() || o.d.Namespaces.Row(id) == nil {
		return NamespaceDeletion{}
	}
	d := NamespaceDeletion{Existed: true}
	values := o.policies(id)
	for _, p := range policy.List {
		if !p.IsOn(values) {
			continue
		}
		ref := Reference{RefPolicy, p.ID, p.Name}
		if value := p.Describe(values); value != "on" {
			ref.Text += " (" + value + ")"
		}
		if p.Effect == policy.Opens {
			d.Ends = append(d.Ends, ref)
		} else {
			d.Stays = append(d.Stays, ref)
		}
	}
	d.Ends = append(d.Ends, o.endingWith(id)...)
	d.Stays = append(d.Stays, o.outliving(c, id)...)
	o.addPermissions(c, &d, id)
	return d
}

// addPermissions adds the permissions for a namespace to d.Ends or d.Stays, and lists the affected users.
func (o Namespaces) addPermissions(c Caller, d *NamespaceDeletion, id string) {
	ending, losing := o.d.Users.Accounts.PermissionsFor(id)
	if o.endsPermissions(c, id) {
		d.Ends = appendCount(d.Ends, RefPermissions, "permissions", len(ending))
	} else {
		d.Stays = appendCount(d.Stays, RefPermissions, "permissions", len(ending))
		ending, losing = nil, nil
	}
	if !c.IsAdmin() {
		return
	}
	d.LosingUsers = losing
	for _, u := range o.d.Users.Accounts.Users() {
		if u.HasRole(auth.RoleAdmin) || u.Disabled() || !o.d.Users.AccessOf(u).SeesNamespace(id) {
			continue
		}
		kept := slices.DeleteFunc(o.d.Users.PermissionsOf(u), func(p auth.Permission) bool { return slices.Contains(ending, p) })
		if strings.ContainsAny(auth.NewPermissionSet(kept).Reach(id).Somewhere, auth.View+auth.ReadWrite) {
			d.Users = append(d.Users, u.Name)
		}
	}
	for _, t := range o.d.Users.APITokens.List("") {
		isCovered := slices.Contains(d.Users, t.Owner) || o.isAdministrator(t.Owner)
		if slices.Contains(t.Namespaces, id) && isCovered && !t.Expired(clock.Millis(o.d.Clock)) {
			d.Stays = append(d.Stays, Reference{RefToken, t.Name, "API token " + t.Name + " of " + t.Owner})
		}
	}
}

func (o Namespaces) isAdministrator(name string) bool {
	u := o.d.Users.User(name)
	return u != nil && u.HasRole(auth.RoleAdmin)
}

// endingWith returns what ends with a namespace, except for its policies.
func (o Namespaces) endingWith(id string) (list []Reference) {
	for _, r := range slices.Backward(o.openRequests(id)) {
		ref := Reference{RefRequest, strconv.FormatUint(r.ID, 10), fmt.Sprintf("request %d by %s", r.ID, r.Author)}
		if r.PublishMs != 0 {
			ref.Kind = RefSchedule
			ref.Text += " (scheduled for " + utcTime(r.PublishMs) + ")"
		}
		list = append(list, ref)
	}
	switch previous, isStored := o.d.Requests.Previous(id); {
	case previous != "":
		list = append(list, Reference{RefPreviousStage, previous, "link to the previous stage " + previous})
	case isStored:
		list = append(list, Reference{RefPreviousStage, "", "place as a first stage"})
	}
	for _, next := range o.nextStages(id) {
		list = append(list, Reference{RefNextStage, next, "link to the next stage " + next})
	}
	return appendCount(list, RefOverrides, "overrides of instances", len(o.d.Naming.State().OverridesIn(id)))
}

// outliving returns what still refers to the ID of a deleted namespace, except for its policies and users.
func (o Namespaces) outliving(c Caller, id string) (list []Reference) {
	services, _ := o.d.Naming.Queries.CountIn(id)
	list = appendCount(list, RefConfigs, "configurations", int(o.d.Configs.CountIn(id)))
	list = appendCount(list, RefServices, "services", services)
	for _, r := range Rules(o).List(c) {
		if slices.Contains(r.Namespaces, id) {
			list = append(list, Reference{RefRule, r.Name, "validation rule " + r.Name})
		}
	}
	if o.d.Notify == nil || !c.IsAdmin() {
		return list
	}
	for _, t := range o.d.Notify.Targets() {
		if slices.Contains(t.Namespaces, id) {
			list = append(list, Reference{RefTarget, t.Name, "notification target " + t.Name})
		}
	}
	return list
}

func appendCount(list []Reference, kind ReferenceKind, what string, count int) []Reference {
	if count == 0 {
		return list
	}
	return append(list, Reference{kind, strconv.Itoa(count), fmt.Sprintf("%s (%d)", what, count)})
}

// maxWarnedList limits a list in a warning, in characters, because warnings are HTTP headers.
const maxWarnedList = 1000

// warn gives the caller the result as warnings.
func (d *NamespaceDeletion) warn(c Caller) {
	warn := func(lead string, texts []string) {
		if len(texts) > 0 {
			c.warn("%s: %s", lead, excerpt.Shorten(strings.Join(texts, ", "), maxWarnedList))
		}
	}
	warn("ended with the namespace", textsOf(d.Ends))
	warn("users who lost permissions", d.LosingUsers)
	warn("kept for its ID", textsOf(d.Stays))
	warn("users who keep access to its ID", d.Users)
}

func textsOf(list []Reference) (texts []string) {
	for _, ref := range list {
		texts = append(texts, ref.Text)
	}
	return texts
}
