package users

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/users"
)

// anyAccess has the actions that give some access by themselves.
const anyAccess = auth.ReadWrite + auth.View

// summarizer sums up the access of users and roles.
type summarizer struct {
	*view
	w *views.AccessTexts
	// existing has the IDs of the namespaces. missing has the IDs and patterns in permissions that match none of them. Such a permission
	// still opens the history of a deleted namespace, and lets its users publish there. production has those of both that are production.
	existing, missing, production []string
}

func (v *view) newSummarizer() *summarizer {
	s := &summarizer{view: v, w: views.AccessTextsIn(v.Words)}
	isKnown := make(map[string]bool)
	for _, n := range v.FindNamespaces("") {
		s.existing, isKnown[n.ID] = append(s.existing, n.ID), true
	}
	for _, p := range v.admin.Permissions() {
		part := p.NamespacePart()
		if !isKnown[part] && !slices.ContainsFunc(s.existing, func(id string) bool { return auth.Matches(part, id) }) {
			s.missing = append(s.missing, part)
		}
		isKnown[part] = true
	}
	s.production = slices.DeleteFunc(slices.Concat(s.existing, s.missing), func(id string) bool { return !v.IsProtected(id) })
	return s
}

// namespacesOf returns the namespaces that count for a set: all that exist, and the missing ones in which it names a permission.
func (s *summarizer) namespacesOf(set auth.PermissionSet) []string {
	ids := slices.Clip(s.existing)
	for _, id := range s.missing {
		if set.Names(id) && set.Reach(id).Somewhere != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// permissionsOf returns the permissions that apply to a user. A disabled user has none.
func (v *view) permissionsOf(u *auth.User) auth.PermissionSet {
	if u.Disabled() {
		return auth.PermissionSet{}
	}
	return auth.NewPermissionSet(v.admin.PermissionsOf(u))
}

// withRole returns a user who has only this role.
func withRole(role string) *auth.User { return &auth.User{Roles: []string{role}} }

// inProduction returns the highest access in any production namespace.
func (s *summarizer) inProduction(set auth.PermissionSet) (highest auth.Reach) {
	for _, id := range s.production {
		r := set.Reach(id)
		highest.Everywhere = auth.AddActions(highest.Everywhere, r.Everywhere)
		highest.Somewhere = auth.AddActions(highest.Somewhere, r.Somewhere)
	}
	return highest
}

func (s *summarizer) editsProduction(set auth.PermissionSet) bool {
	return slices.ContainsFunc(s.production, set.EditsConfigs)
}

// tally counts the namespaces in which an action is allowed at least in a part, and those in which it is allowed only in a part.
type tally struct{ namespaces, onlyPartly int }

func (t *tally) add(r auth.Reach, actions string) {
	if !strings.ContainsAny(r.Somewhere, actions) {
		return
	}
	t.namespaces++
	if !strings.ContainsAny(r.Everywhere, actions) {
		t.onlyPartly++
	}
}

// extent is how far some permissions reach.
type extent struct {
	// highest is auth.Write if they allow editing anywhere, and otherwise anyAccess. main counts the namespaces with these actions,
	// and more the others that are visible.
	highest             string
	main, more, secrets tally
	// headline says that in words, without a full stop.
	headline string
}

func (s *summarizer) extentOf(set auth.PermissionSet) extent {
	e := extent{highest: auth.Write}
	ids := s.namespacesOf(set)
	for _, id := range ids {
		r := set.Reach(id)
		e.main.add(r, auth.Write)
		if !strings.Contains(r.Somewhere, auth.Write) {
			e.more.add(r, anyAccess)
		}
		e.secrets.add(r, auth.Read)
	}
	some, all := s.w.EditsSome, s.w.EditsAll
	if e.main.namespaces == 0 {
		e.highest, e.main, e.more, some, all = anyAccess, e.more, tally{}, s.w.ViewsSome, s.w.ViewsAll
	}
	switch total := len(ids); {
	case e.main.namespaces == 0:
		e.headline = s.w.NoNamespace
	case e.main.namespaces == total && total > 1:
		e.headline = i18n.Fill(all, s.Count(total))
	default:
		e.headline = i18n.Fill(some, s.Count(e.main.namespaces), s.Count(total))
	}
	return e
}

// sentence returns the answer with which the page of a user or role opens. readsAll means that reading needs no permission.
func (s *summarizer) sentence(set auth.PermissionSet, readsAll bool) []components.State {
	e, production := s.extentOf(set), s.inProduction(set)
	ending := s.w.WithoutProduction
	switch {
	case e.main.namespaces == 0 || len(s.production) == 0:
		ending = s.w.End
	case strings.ContainsAny(production.Everywhere, e.highest):
		ending = s.w.WithProduction
	case strings.ContainsAny(production.Somewhere, e.highest):
		ending = s.w.WithPartOfProduction
	}
	sentence := []components.State{{Kind: "good", Text: i18n.Fill(ending, e.headline)}}
	add := func(text string, n int) {
		if n > 0 {
			sentence = append(sentence, components.State{Text: i18n.Fill(text, s.Count(n))})
		}
	}
	add(s.w.Partly, e.main.onlyPartly)
	add(s.w.ViewsMore, e.more.namespaces)
	if !readsAll {
		add(s.w.ReadsSecrets, e.secrets.namespaces)
	}
	if !s.Settings.Auth {
		sentence = append(sentence, components.State{Kind: "wait", Text: s.w.OnlyInConsole})
	}
	return sentence
}

// withParts adds to a text about some namespaces that the access to them is partial, if it is.
func (s *summarizer) withParts(text string, t tally) string {
	switch t.onlyPartly {
	case 0:
		return text
	case t.namespaces:
		return i18n.Fill(s.w.AllInPart, text)
	}
	return i18n.Fill(s.w.SomeInPart, text, s.Count(t.onlyPartly))
}

// summary returns the cells that describe a user or role in a list.
func (s *summarizer) summary(u *auth.User, set auth.PermissionSet, readsAll bool) (m views.Summary) {
	production := s.inProduction(set)
	switch {
	case u.Disabled():
		m.Access = s.w.Disabled
	case u.HasRole(auth.RoleAdmin):
		m.Access = s.w.Administrator
	default:
		e := s.extentOf(set)
		m.Access = s.withParts(e.headline, e.main)
		if e.more.namespaces > 0 {
			m.Access = s.withParts(i18n.Fill(s.w.AndViews, m.Access, s.Count(e.more.namespaces)), e.more)
		}
		if readsAll {
			production = auth.Reach{Everywhere: production.Everywhere + auth.Read, Somewhere: production.Somewhere + auth.Read}
		}
	}
	if len(s.production) > 0 {
		m.Production = s.levelOf(production)
	}
	return m
}

// levelOf names the highest action of a reach, and says whether it includes secrets.
func (s *summarizer) levelOf(r auth.Reach) *views.Level {
	level := &views.Level{Secrets: s.w.SecretsHidden}
	if strings.Contains(r.Somewhere, auth.Read) {
		level.Secrets = s.w.WithSecrets
	}
	action := ""
	switch {
	case strings.Contains(r.Somewhere, auth.Write):
		action, level.Name, level.Edits = auth.Write, s.w.EditVerb, true
	case strings.Contains(r.Somewhere, auth.Read):
		action, level.Name = auth.Read, s.w.ReadVerb
	case strings.Contains(r.Somewhere, auth.View):
		action, level.Name = auth.View, s.w.ViewVerb
	default:
		return &views.Level{Name: s.w.None}
	}
	if !strings.Contains(r.Everywhere, action) {
		level.Name = i18n.Fill(s.w.InPart, level.Name)
	}
	return level
}
