package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/ai"
)

// AI reads and changes MCP servers, A2A agents and prompts. Only the permissions of the kind auth.AI count, although
// the data are configurations and instances.
type AI struct{ d *Deps }

// AIReader reads the registries of one namespace for a caller. It must not outlive the request.
type AIReader struct {
	d         *Deps
	c         Caller
	namespace string
	action    string
	// forPeople makes the read of a secret a reveal.
	forPeople bool
}

// Read returns a reader for applications, which need the permission to read.
func (o AI) Read(c Caller, namespace string) AIReader {
	return AIReader{o.d, c, namespace, auth.Read, false}
}

// Inspect is like Read for the admin routes, on which the read of a secret is a reveal.
func (o AI) Inspect(c Caller, namespace string) AIReader {
	return AIReader{o.d, c, namespace, auth.Read, true}
}

// View returns a reader that needs only the permission to view, and then hides secrets.
func (o AI) View(c Caller, namespace string) AIReader {
	return AIReader{o.d, c, namespace, auth.View, false}
}

// Namespaces returns the namespaces in which the caller may view a server or agent, sorted.
func (o AI) Namespaces(c Caller) []string {
	return slices.DeleteFunc(o.d.AI.Namespaces(), func(id string) bool {
		visible := func(n ai.Name) bool { return c.May(auth.View, auth.OfAI(id, n.Name)) }
		return !c.MaySome(auth.View, auth.OfAI(id, "")) ||
			!slices.ContainsFunc(o.d.AI.Names(ai.Servers, id), visible) && !slices.ContainsFunc(o.d.AI.Names(ai.Agents, id), visible)
	})
}

// view shows secrets under the same conditions as Configs.Text.
func (r AIReader) view(name string) ai.View {
	reads := r.c.from.Session == "" && r.c.May(auth.Read, auth.OfAI(r.namespace, name))
	return ai.View{
		Text: func(e *config.Entry) []byte {
			switch {
			case !reads:
				return Configs{r.d}.formalContent(e).Masked()
			case r.forPeople:
				return r.c.revealed(Configs{r.d}.formalContent(e))
			}
			return e.Content
		},
		Instances: func(k naming.Key) []*naming.Instance {
			hosts := r.d.Naming.Lookup(k, naming.Query{HealthyOnly: true}).Hosts
			if !reads {
				hosts, _ = r.d.hideInstances(hosts)
			}
			return slices.DeleteFunc(slices.Clone(hosts), func(i *naming.Instance) bool { return i.Weight == 0 })
		},
	}
}

// allowAI checks the permission for a name. A blank name passes if there is any, so that it is reported as missing.
func (c Caller) allowAI(action, namespace, name string) error {
	if err := resource.CheckNamespace(namespace); err != nil || namespace == "" {
		return fault.New(fault.Invalid, "invalid namespace %.70q", namespace)
	}
	if name == "" {
		return c.allowSome(action, auth.OfAI(namespace, ""))
	}
	return c.allow(action, auth.OfAI(namespace, name[:min(len(name), resource.MaxDataID)]))
}

var errHiddenServer = fault.New(fault.Denied, "permission denied: this refers to an MCP server that you may not view").WithCode(auth.CodeMayNot)

// allowFoundServer is like allowAI for a name that was found by an ID. The fault names it only to a caller who may view it.
func (c Caller) allowFoundServer(action, namespace, name string) error {
	err := c.allowAI(action, namespace, name)
	if fault.CodeOf(err) == auth.CodeMayNot && name != "" && !c.May(auth.View, auth.OfAI(namespace, name)) {
		return errHiddenServer
	}
	return err
}

// caughtUp repeats a read that found nothing, because another node may have just made the change.
func (d *Deps) caughtUp(ctx context.Context, read func() error) error {
	if err := read(); fault.KindOf(err) != fault.NotFound {
		return err
	}
	if err := d.Strong(ctx); err != nil {
		return err
	}
	return read()
}

// find returns the index with an ID or, for "", with a name. It checks the permission for the name that it finds.
func (r AIReader) find(kind *ai.Kind, name, id string) (*ai.Index, error) {
	var ix *ai.Index
	if id == "" {
		if err := r.c.allowAI(r.action, r.namespace, name); err != nil {
			return nil, err
		}
		if err := kind.CheckName(name); err != nil {
			return nil, err
		}
		ix = r.d.AI.Find(kind, r.namespace, name)
	} else {
		ix = r.d.AI.ServerByID(r.namespace, id)
		name = ""
		if ix != nil {
			name = ix.Name
		}
		if err := r.c.allowFoundServer(r.action, r.namespace, name); err != nil {
			return nil, err
		}
	}
	if ix == nil {
		return nil, kind.NotFound(r.namespace, cmp.Or(id, name))
	}
	return ix, nil
}

// with calls `read` for an index; see find and caughtUp.
func (r AIReader) with(ctx context.Context, kind *ai.Kind, name, id string, read func(ai.View, *ai.Index) error) error {
	return r.d.caughtUp(ctx, func() error {
		ix, err := r.find(kind, name, id)
		if err != nil {
			return err
		}
		return read(r.view(ix.Name), ix)
	})
}

// Server returns a version of the MCP server with an ID or, for "", with a name; see ai.View.Server.
func (r AIReader) Server(ctx context.Context, name, id, version string) (d ai.Doc, err error) {
	err = r.with(ctx, ai.Servers, name, id, func(v ai.View, ix *ai.Index) (err error) {
		d, err = v.Server(ix, version)
		return err
	})
	return d, err
}

// Agent returns a version of an agent's card; see ai.View.Agent.
func (r AIReader) Agent(ctx context.Context, name, version, typ string) (card ai.Doc, registered bool, err error) {
	err = r.with(ctx, ai.Agents, name, "", func(v ai.View, ix *ai.Index) (err error) {
		card, registered, err = v.Agent(ix, version, typ)
		return err
	})
	return card, registered, err
}

// Summary returns a server or agent as an item of a list.
func (r AIReader) Summary(ctx context.Context, kind *ai.Kind, name string) (d ai.Doc, err error) {
	err = r.with(ctx, kind, name, "", func(v ai.View, ix *ai.Index) error {
		d = v.Summary(ix)
		return nil
	})
	return d, err
}

// Prompt returns a prompt. The namespace in q is ignored.
func (r AIReader) Prompt(ctx context.Context, q ai.PromptQuery) (d ai.Doc, err error) {
	if err := r.c.allowAI(r.action, r.namespace, q.Key); err != nil {
		return nil, err
	}
	q.Namespace = r.namespace
	err = r.d.caughtUp(ctx, func() (err error) {
		d, err = r.view(q.Key).Prompt(r.d.AI, q)
		return err
	})
	return d, err
}

// Names returns the sorted names that the caller may see and that match a text: the whole name if `exact` is set,
// otherwise a part of it in any case, with * for any characters. A blank text matches all.
func (r AIReader) Names(kind *ai.Kind, text string, exact bool) ([]ai.Name, error) {
	if err := r.c.allowAI(r.action, r.namespace, ""); err != nil {
		return nil, err
	}
	if len(text) > resource.MaxDataID {
		return nil, fault.New(fault.Invalid, "the search has %d characters, at most %d are allowed", len(text), resource.MaxDataID)
	}
	list := r.d.AI.Names(kind, r.namespace)
	all := r.c.May(r.action, auth.OfAI(r.namespace, ""))
	if exact && text != "" {
		list = list[ai.Position(list, text):ai.Position(list, text+"\x00")]
	} else if all && text == "" {
		return list, nil
	}
	pattern := "*" + strings.ToLower(text) + "*"
	return slices.DeleteFunc(slices.Clone(list), func(n ai.Name) bool {
		return !auth.Matches(pattern, strings.ToLower(n.Name)) || !all && !r.c.May(r.action, auth.OfAI(r.namespace, n.Name))
	}), nil
}

// List returns a page of summaries, sorted by name; see Names for the search.
func (r AIReader) List(kind *ai.Kind, search string, exact bool, pageNo, pageSize int) (config.Page[ai.Doc], error) {
	names, err := r.Names(kind, search, exact)
	p := config.Page[ai.Doc]{Total: len(names), Number: max(pageNo, 1), Size: max(pageSize, 1), Items: []ai.Doc{}}
	if err == nil && pageSize > ai.MaxPage {
		err = fault.New(fault.Invalid, "the page size is %d, at most %d is allowed", pageSize, ai.MaxPage)
	}
	if err != nil || p.Number > p.Pages() {
		return p, err
	}
	names = names[(p.Number-1)*p.Size:]
	for _, n := range names[:min(len(names), p.Size)] {
		if ix := r.d.AI.Load(kind, r.namespace, n); ix != nil {
			p.Items = append(p.Items, r.view(n.Name).Summary(ix))
		}
	}
	return p, nil
}
