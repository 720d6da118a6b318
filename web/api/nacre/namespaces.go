package nacre

import (
	"cmp"
	"slices"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// namespacesAPI are the operations on namespaces.
type namespacesAPI struct{ *api }

type namespacesIn struct {
	readIn
	pageIn
}

type namespacePage struct {
	Total      int                      `json:"total"`
	Page       int                      `json:"page"`
	Pages      int                      `json:"pages"`
	Namespaces []apitypes.NamespaceBody `json:"namespaces" doc:"the default namespace first, then by creation time"`
}

func (a namespacesAPI) namespaces(c *fiber.Ctx, in *namespacesIn) (*namespacePage, error) {
	by := a.Caller(c)
	all := a.Ops.Namespaces.List(by)
	if id := resource.DefaultNamespace; by.SeesNamespace(id) {
		all = slices.Insert(all, 0, &namespace.Namespace{ID: id, Name: id})
	}
	out := &namespacePage{Total: len(all), Page: in.Page, Pages: in.pageCount(len(all)), Namespaces: []apitypes.NamespaceBody{}}
	for _, n := range nacos.PageOfList(all, in.Page, in.Size) {
		out.Namespaces = append(out.Namespaces, a.namespaceBody(by, n))
	}
	return out, nil
}

const defaultDesc = "Default Namespace"

func (a namespacesAPI) namespaceBody(by ops.Caller, n *namespace.Namespace) apitypes.NamespaceBody {
	b := apitypes.NamespaceBody{
		ID: n.ID, Name: n.Name, Desc: n.Desc, Default: n.ID == resource.DefaultNamespace, Configs: a.Ops.Namespaces.CountConfigs(by, n.ID),
		CreatedMs: n.CreatedMs, ModifiedMs: n.ModifiedMs, Production: a.Ops.Namespaces.IsProduction(n.ID), GuardedRollout: a.Ops.Rollouts.IsDefault(n.ID),
	}
	if b.Default {
		b.Desc = defaultDesc
	}
	return b
}

type namespaceIn struct {
	ID string `path:"id" doc:"namespace ID or name; public is the default namespace" example:"dev"`
}

func (a namespacesAPI) namespace(c *fiber.Ctx, in *namespaceIn) (*apitypes.NamespaceBody, error) {
	ns, err := a.FindNamespace(c, in.ID)
	if err != nil {
		return nil, err
	}
	if ns.Unknown {
		return nil, unknownNamespace(ns)
	}
	n, err := a.Ops.Namespaces.Get(a.Caller(c), ns.ID)
	if n == nil {
		return nil, cmp.Or(err, error(fault.New(fault.NotFound, "namespace %s not found", ns.ID).WithCode(namespace.CodeAbsent)))
	}
	b := a.namespaceBody(a.Caller(c), n)
	b.Warning = ns.Problem()
	return &b, nil
}

type createNamespaceIn struct {
	dryRunIn
	operatorIn
	Body apitypes.CreateNamespaceBody `body:"true"`
}

func (a namespacesAPI) createNamespace(c *fiber.Ctx, in *createNamespaceIn) (*apitypes.NamespaceBody, error) {
	id := in.Body.ID
	if id == "" {
		id = uuid.NewString()
	}
	n := ops.NamespaceChange{ID: id, Name: in.Body.Name, Desc: in.Body.Desc, Production: in.Body.Production}
	production, err := a.Ops.Namespaces.Create(c.UserContext(), a.CallerAs(c, in.Operator), n, in.DryRun)
	if err != nil || in.DryRun {
		return &apitypes.NamespaceBody{ID: id, Name: n.Name, Desc: n.Desc, Production: production}, err
	}
	return a.namespace(c, &namespaceIn{ID: id})
}

type updateNamespaceIn struct {
	namespaceIn
	operatorIn
	Body updateNamespaceBody `body:"true"`
}

type updateNamespaceBody struct {
	Name       string `json:"name" optional:"true" doc:"up to 256 characters, without @#$%^&*; required unless production is the only field"`
	Desc       string `json:"desc" optional:"true" doc:"up to 256 characters; cleared if missing, unless production is the only field"`
	Production *bool  `json:"production" optional:"true" doc:"needs an administrator; kept if missing"`
}

func (a namespacesAPI) updateNamespace(c *fiber.Ctx, in *updateNamespaceIn) (*apitypes.NamespaceBody, error) {
	ns, err := a.FindNamespace(c, in.ID)
	if err != nil {
		return nil, err
	}
	b, by, existed := in.Body, a.CallerAs(c, in.Operator), !ns.Unknown
	in.ID = ns.ID
	isDefault := ns.ID == resource.DefaultNamespace
	switch {
	case existed && b.Production != nil && (b.Name+b.Desc == "" || isDefault && b.Name == ns.ID && cmp.Or(b.Desc, defaultDesc) == defaultDesc):
		err = a.Ops.Namespaces.SetProduction(c.UserContext(), by, ns.ID, *b.Production)
	case isDefault:
		err = fault.New(fault.Invalid, "the default namespace cannot be changed, except for the field production")
	case existed || b.Production == nil:
		existed, err = a.Ops.Namespaces.Update(c.UserContext(), by, ops.NamespaceChange{ID: ns.ID, Name: b.Name, Desc: b.Desc, Production: b.Production})
	}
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
	IfEmpty bool   `query:"ifEmpty" doc:"refuse with 409 if the namespace has configurations, which otherwise stay"`
	DryRun  bool   `query:"dryRun" doc:"change nothing, only report what would end and stay"`
	Preview string `query:"preview" doc:"ID from a dry run; refuse with 409 if anything else would end now"`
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
	opts := ops.DeleteOptions{IfEmpty: in.IfEmpty, Preview: in.Preview, DryRun: in.DryRun}
	d, err := a.Ops.Namespaces.Remove(c.UserContext(), a.CallerAs(c, in.Operator), in.ID, opts)
	answer := &existedAnswer{Existed: d.Existed, Ends: referencesOf(d.Ends), Stays: referencesOf(d.Stays), Users: d.Users}
	answer.LosingUsers = d.LosingUsers
	if in.DryRun {
		answer.Preview = d.Preview()
	}
	return answer, err
}

func referencesOf(list []ops.Reference) (out []apitypes.NamespaceReference) {
	for _, ref := range list {
		out = append(out, apitypes.NamespaceReference{Kind: string(ref.Kind), Name: ref.Name, Text: ref.Text})
	}
	return out
}
