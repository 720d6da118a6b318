package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/quorum"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

// fieldShown is the form field with the outcome that the dialog for a removal has shown.
const fieldShown = "shown"

// shownOutcome returns the value of fieldShown for the nodes that remain after a removal.
func shownOutcome(left quorum.Count) string { return fmt.Sprintf("%d/%d", left.Up, left.Voters) }

// removal returns the confirmation dialog for removing a member, which shows the remaining fault tolerance.
func (v *view) removal(s *clusterview.State, a *clusterquery.Answer[clusterquery.Node]) components.Confirm {
	w, left := cluster.RemoveTextsIn(v.Words), s.CountWithout(a.ID)
	r := components.Confirm{
		ID: "remove-" + a.ID, Action: pathRemoveMember, Button: w.Remove, Title: i18n.Fill(w.Title, a.DisplayName()),
		Text: describeRemaining(&v.Format, left), Unaffected: w.StopIt, Note: i18n.Fill(w.EditLists, v.memberLists()),
		Hidden: [][2]string{{"id", a.ID}, {fieldShown, shownOutcome(left)}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
	}
	if a.Err != nil {
		r.Unaffected = w.KeepItOff
	}
	if !left.HasQuorum() {
		r.RequiredText = a.DisplayName()
	}
	return r
}

// describeRemaining says how many nodes remain after a removal, and what that means for writes.
func describeRemaining(f *page.Format, left quorum.Count) string {
	w := cluster.RemoveTextsIn(f.Words)
	voters, needed := f.Count(left.Voters), f.Count(left.Needed())
	switch {
	case !left.HasQuorum():
		return i18n.Fill(w.LosesQuorum, voters, f.Count(left.Up), needed)
	case left.Up < left.Voters:
		return i18n.Fill(w.KeepsSomeDown, voters, f.Count(left.Up), needed, f.Count(left.Tolerance())) + " " + tolerance(f, left)
	}
	return i18n.Fill(w.Keeps, voters, needed, f.Count(left.Tolerance())) + " " + tolerance(f, left)
}

// memberLists names the sources of this node's member list.
func (v *view) memberLists() string {
	var lists []string
	for _, l := range v.Settings.Describe() {
		switch {
		case l.Value == "":
		case l.Name == "members":
			lists = append(lists, l.Name)
		case slices.Contains([]string{"cluster-conf", "address-server"}, l.Name):
			lists = append(lists, l.Value)
		}
	}
	if len(lists) == 0 {
		return "members"
	}
	return strings.Join(lists, ", ")
}

// removeMember removes a member, unless the outcome is no longer the one that the dialog has shown. If the cluster would lose its
// quorum, the user must confirm by typing the member's name.
func (v *view) removeMember() error {
	id, name, s, err := v.member()
	if err != nil {
		return err
	}
	w, left := cluster.RemoveTextsIn(v.Words), s.CountWithout(id)
	if v.Ctx.FormValue(fieldShown) != shownOutcome(left) {
		return v.DoneWith(page.PathCluster, page.Flash{Text: i18n.Fill(w.Changed, name), Bad: true})
	}
	force := !left.HasQuorum()
	if force && strings.TrimSpace(v.Ctx.FormValue("typed")) != name {
		return fault.New(fault.Invalid, "%s", i18n.Fill(v.Words.Parts.TypeToConfirm, name))
	}
	op, err := v.Ops.Nodes.Operate(v.Caller())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(v.Ctx.UserContext(), operationTimeout)
	defer cancel()
	if err := op.Remove(ctx, id, force); err != nil {
		return err
	}
	v.Log.Info("member removed from the console", "member", name, "id", id, "belowQuorum", force, "user", v.User.Name)
	return v.Done(page.PathCluster, i18n.Fill(w.Removed, name)+" "+i18n.Fill(w.EditLists, v.memberLists()), "")
}
