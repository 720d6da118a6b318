package nacre

import (
	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace"
)

// namespacesAPI are the operations on namespaces.
type namespacesAPI struct{ *api }

type namespaceBody struct {
	ID         string `json:"id"`
	Name       string `json:"name"`
	Desc       string `json:"desc"`
	Default    bool   `json:"default" doc:"whether this is the default namespace"`
	Configs    int64  `json:"configs" doc:"number of configurations"`
	CreatedMs  int64  `json:"createdMs" doc:"0 for the default namespace"`
	ModifiedMs int64  `json:"modifiedMs" doc:"0 for the default namespace"`
	Warning    string `json:"warning,omitempty" doc:"set if the ID that was asked for is also the name of another namespace"`
}

type namespacesIn struct {
	pageIn
}

type namespacePage struct {
	Total      int             `json:"total"`
	Page       int             `json:"page"`
	Pages      int             `json:"pages"`
	Namespaces []namespaceBody `json:"namespaces" doc:"the default namespace first, then by creation time"`
}

func (a namespacesAPI) namespaces(c *fiber.Ctx, in *namespacesIn) (*namespacePage, error) {
	all, byDefault := a.NamespacesOf(c)
	first := 0 // index of all[0] in the list
	if byDefault {
		first = 1
	}
	total := len(all) + first
	out := &namespacePage{Total: total, Page: in.Page, Pages: in.pageCount(total), Namespaces: []namespaceBody{}}
	for i := (in.Page - 1) * in.Size; i < min(total, in.Page*in.Size); i++ {
		if i < first {
			out.Namespaces = append(out.Namespaces, a.defaultNamespace())
			continue
		}
		out.Namespaces = append(out.Namespaces, a.namespaceBody(all[i-first]))
	}
	return out, nil
}

func (a namespacesAPI) defaultNamespace() namespaceBody {
	id := resource.DefaultNamespace
	return namespaceBody{ID: id, Name: id, Desc: "Default Namespace", Default: true, Configs: a.Configs.CountIn(id)}
}

func (a namespacesAPI) namespaceBody(n *namespace.Namespace) namespaceBody {
	return namespaceBody{ID: n.ID, Name: n.Name, Desc: n.Desc, Configs: a.Configs.CountIn(n.ID), CreatedMs: n.CreatedMs, ModifiedMs: n.ModifiedMs}
}

type namespaceIn struct {
	ID string `path:"id" doc:"namespace ID or name; public is the default namespace" example:"dev"`
}

func (a namespacesAPI) namespace(c *fiber.Ctx, in *namespaceIn) (*namespaceBody, error) {
	ns, err := a.FindNamespace(c, in.ID)
	if err != nil {
		return nil, err
	}
	if ns.Unknown {
		return nil, unknownNamespace(ns)
	}
	id := ns.ID
	if id == resource.DefaultNamespace {
		b := a.defaultNamespace()
		return &b, nil
	}
	n := a.Namespaces.Get(id)
	if n == nil {
		return nil, fault.New(fault.NotFound, "namespace %s not found", id)
	}
	b := a.namespaceBody(n)
	b.Warning = ns.Problem()
	return &b, nil
}

type createNamespaceIn struct {
	dryRunIn
	operatorIn
	Body createNamespaceBody `body:"true"`
}

type createNamespaceBody struct {
	ID   string `json:"id" optional:"true" doc:"up to 64 letters, digits, '_' and '-'; generated if missing"`
	Name string `json:"name" doc:"up to 256 characters, without @#$%^&*"`
	Desc string `json:"desc" optional:"true" doc:"up to 256 characters"`
}

func (a namespacesAPI) createNamespace(c *fiber.Ctx, in *createNamespaceIn) (*namespaceBody, error) {
	id := in.Body.ID
	if id == "" {
		id = uuid.NewString()
	}
	if in.DryRun {
		return &namespaceBody{ID: id, Name: in.Body.Name, Desc: in.Body.Desc}, a.Namespaces.CheckNew(id, in.Body.Name, in.Body.Desc)
	}
	if err := a.Namespaces.Create(c.UserContext(), namespace.Actor(a.actor(c, in.Operator)), id, in.Body.Name, in.Body.Desc); err != nil {
		return nil, err
	}
	return a.namespace(c, &namespaceIn{ID: id})
}

type updateNamespaceIn struct {
	namespaceIn
	operatorIn
	Body updateNamespaceBody `body:"true"`
}

type updateNamespaceBody struct {
	Name string `json:"name" doc:"up to 256 characters, without @#$%^&*"`
	Desc string `json:"desc" optional:"true" doc:"up to 256 characters; cleared if missing"`
}

func (a namespacesAPI) updateNamespace(c *fiber.Ctx, in *updateNamespaceIn) (*namespaceBody, error) {
	ns, err := a.FindNamespace(c, in.ID)
	if err != nil {
		return nil, err
	}
	if in.ID = ns.ID; ns.ID == resource.DefaultNamespace {
		return nil, fault.New(fault.Invalid, "the default namespace cannot be changed")
	}
	existed, err := a.Namespaces.Update(c.UserContext(), namespace.Actor(a.actor(c, in.Operator)), in.ID, in.Body.Name, in.Body.Desc)
	if err != nil {
		return nil, err
	}
	if !existed {
		ns.Unknown = true
		return nil, unknownNamespace(ns)
	}
	return a.namespace(c, &in.namespaceIn)
}

type removeNamespaceIn struct {
	namespaceIn
	operatorIn
}

// removeNamespace removes a namespace, but not its configurations.
func (a namespacesAPI) removeNamespace(c *fiber.Ctx, in *removeNamespaceIn) (*existedAnswer, error) {
	ns, err := a.FindNamespace(c, in.ID)
	if err != nil {
		return nil, err
	}
	if in.ID = ns.ID; ns.ID == resource.DefaultNamespace {
		return nil, fault.New(fault.Invalid, "the default namespace cannot be deleted")
	}
	if ns.Unknown {
		warnUnknown(c, ns)
	}
	existed, err := a.RemoveNamespace(c.UserContext(), namespace.Actor(a.actor(c, in.Operator)), in.ID)
	return &existedAnswer{Existed: existed}, err
}
