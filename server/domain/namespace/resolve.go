package namespace

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/suggest"
)

// CodeAmbiguous is the fault code for a name that several namespaces have.
const CodeAmbiguous fault.Code = "namespaceAmbiguous"

// CodeHidden is the fault code for a namespace that the user could not see, whether it exists or not.
const CodeHidden = fault.CodeNamespaceHidden

// Match is the result of looking up a namespace by its ID or name.
type Match struct {
	// ID is the ID of the namespace. If none was found, it is the text that was looked up.
	ID string
	// Unknown means that the namespace doesn't exist, or that the user may not see it.
	Unknown bool
	// Nearest describes the visible namespace that is most similar to an unknown one, "" if none is similar.
	Nearest string
	// Shadowed is the ID of a visible namespace whose name is ID, if ID exists only because clients use it. That happens
	// when an application is configured with the name.
	Shadowed string
	denied   bool // the user could not see a namespace with this ID, whether it exists or not
}

// Problem returns a sentence that names an unknown namespace and the nearest match, or a shadowed one. It returns ""
// if there is neither.
func (m Match) Problem() string {
	if m.Shadowed != "" {
		return "using the ID " + m.ID + ", which exists only because clients use it; the namespace with this name has the ID " + m.Shadowed
	}
	if !m.Unknown {
		return ""
	}
	text := "namespace " + quoted(m.ID) + " not found"
	if m.denied {
		text += " or not permitted"
	}
	if m.Nearest != "" {
		text += ", did you mean " + m.Nearest + "?"
	}
	return text
}

// Code returns the fault code for an unknown namespace.
func (m Match) Code() fault.Code {
	if m.denied {
		return CodeHidden
	}
	return CodeAbsent
}

// Resolve looks up the namespace that a user typed. An ID takes precedence over a name, even if the user may not see
// it, so that a text never means different namespaces for different users. Names and suggestions are limited to the
// namespaces that `sees` accepts. Resolve returns an Invalid fault if several of them have the name.
func (s *Service) Resolve(text string, sees func(id string) bool) (Match, error) {
	return s.ResolveName(text, sees, func(int64) bool { return true })
}

// ResolveName is like Resolve, but clients can't take over a name by using it as an ID. Such an ID takes precedence only
// if usedBefore is true for the time at which the namespace with that name was created.
func (s *Service) ResolveName(text string, sees func(id string) bool, usedBefore func(ms int64) bool) (Match, error) {
	exists, permitted := s.Exists(text), sees(text)
	if permitted && s.Created(text) {
		return Match{ID: text}, nil
	}
	visible := s.visible(sees)
	var named []string
	for _, n := range visible {
		if n.ID != text && strings.TrimSpace(n.Name) == text {
			named = append(named, n.ID)
			if exists && !s.Created(text) {
				exists = usedBefore(n.CreatedMs)
			}
		}
	}
	switch {
	case exists && permitted:
		return Match{ID: text, Shadowed: cmp.Or(named...)}, nil
	case exists || len(named) == 0:
		return Match{ID: text, Unknown: true, Nearest: nearest(text, visible), denied: !permitted}, nil
	case len(named) == 1:
		return Match{ID: named[0]}, nil
	}
	return Match{}, fault.New(fault.Invalid, "%d namespaces have the name %s; use one of their IDs: %s",
		len(named), quoted(text), strings.Join(named[:min(len(named), 10)], ", ")).WithCode(CodeAmbiguous)
}

// Unknown returns the Match for an ID that no namespace has.
func (s *Service) Unknown(id string, sees func(id string) bool) Match {
	return Match{ID: id, Unknown: true, Nearest: nearest(id, s.visible(sees)), denied: !sees(id)}
}

// visible returns the namespaces that `sees` accepts, starting with the default one.
func (s *Service) visible(sees func(id string) bool) []*Namespace {
	all := append([]*Namespace{{ID: resource.DefaultNamespace, Name: resource.DefaultNamespace}}, s.All()...)
	return slices.DeleteFunc(all, func(n *Namespace) bool { return !sees(n.ID) })
}

// ResolveAll replaces the names in a list of namespaces with IDs, and returns the unknown and shadowing namespaces, which
// stay in the list. Patterns with '*' are left as they are.
func (s *Service) ResolveAll(list []string, sees func(id string) bool) (unknown []Match, err error) {
	for i, text := range list {
		if text = strings.TrimSpace(text); text == "" || strings.Contains(text, "*") {
			continue
		}
		m, err := s.Resolve(text, sees)
		if err != nil {
			return nil, err
		}
		if list[i] = m.ID; m.Problem() != "" {
			unknown = append(unknown, m)
		}
	}
	return unknown, nil
}

// nearest describes the namespace whose ID or name is most similar to text, or else starts with it. It ignores case.
func nearest(text string, all []*Namespace) string {
	if len(text) > 4*MaxName {
		return ""
	}
	byWord := make(map[string]*Namespace, 2*len(all))
	for _, n := range all {
		byWord[strings.ToLower(n.Name)] = n
	}
	for _, n := range all {
		byWord[strings.ToLower(n.ID)] = n
	}
	text, words := strings.ToLower(text), slices.Sorted(maps.Keys(byWord))
	word := suggest.Nearest(text, slices.Values(words))
	if i, _ := slices.BinarySearch(words, text); word == "" && len(text) >= 3 && i < len(words) && strings.HasPrefix(words[i], text) {
		word = words[i]
	}
	switch n := byWord[word]; {
	case word == "":
		return ""
	case word == strings.ToLower(n.ID):
		return n.ID
	default:
		return quoted(n.Name) + " (ID " + n.ID + ")"
	}
}

// quoted returns text for a message: unchanged if it is a valid ID, otherwise shortened and in quotes.
func quoted(text string) string {
	if resource.CheckNamespace(text) == nil {
		return text
	}
	return strconv.Quote(text[:min(len(text), 4*MaxName)])
}
