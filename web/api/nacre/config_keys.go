package nacre

import (
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/openapi"
)

var (
	kindNames = map[format.Kind]string{
		format.Null: "null", format.Bool: "boolean", format.Number: "number", format.String: "string", format.List: "list", format.Object: "object",
	}
	givenKinds = map[string]format.Kind{"": format.Null, "boolean": format.Bool, "number": format.Number, "string": format.String}
)

type getKeyIn struct {
	keyIn
	Path     string `query:"key" required:"true" doc:"path such as pool.size or servers[0].host" example:"pool.size"`
	Document int    `query:"document" doc:"number of the document in YAML or properties, from 1 (default: the one that has the key)"`
	readIn
}

func (a *api) getKey(c *fiber.Ctx, in *getKeyIn) (*apitypes.KeyAnswer, error) {
	a.CountRead()
	v, err := a.Ops.Configs.Value(c.UserContext(), a.Caller(c), in.key(), format.Key{Path: in.Path, Document: in.Document})
	if err != nil {
		return nil, err
	}
	a.noteFetch(c, a.Caller(c), in.key())
	return &apitypes.KeyAnswer{Key: in.Path, Value: v.Text, Type: kindNames[v.Kind], Hidden: v.Hidden, Line: v.Line, Revision: v.Revision}, nil
}

type editKeysIn struct {
	keyIn
	IfMatch    string `header:"If-Match" doc:"quoted MD5: change the keys only if the current content matches"`
	IfRevision uint64 `query:"ifRevision" doc:"change the keys only if the configuration has this revision" example:"42"`
	Request    bool   `query:"request" doc:"request an approval instead of publishing"`
	noteIn
	waitIn
	Body apitypes.KeysBody `body:"true"`
}

func (a *api) editKeys(c *fiber.Ctx, in *editKeysIn) (*apitypes.KeysAnswer, error) {
	wait, err := in.timeout()
	if err != nil {
		return nil, err
	}
	if in.Request && wait > 0 {
		return nil, fault.New(fault.Invalid, "wait cannot be combined with request")
	}
	edits, err := editsOf(in.Body.Keys)
	if err != nil {
		return nil, err
	}
	r, err := a.Ops.Configs.EditKeys(c.UserContext(), a.CallerAs(c, in.Operator), ops.KeyChange{
		Key: in.key(), Edits: edits, Comment: in.Comment, IfMatch: in.IfMatch, IfRevision: in.IfRevision,
		Rollout: planOf(in.Body.Rollout), Request: in.Request,
	})
	if err != nil {
		return nil, err
	}
	out := &apitypes.KeysAnswer{
		Result: keysResult(&r), MD5: r.MD5, Revision: r.Revision, Rollout: r.Rollout, Request: r.Request, Disturbs: disturbsOf(r.Disturbs),
		Joined: r.Joined, Existing: string(r.Existing), SyncAnswer: a.sync(c, in.key(), r.Revision, wait),
	}
	for _, e := range r.Edits {
		out.Keys = append(out.Keys, apitypes.KeyResult{Key: e.Key, Effect: string(e.Effect)})
	}
	return out, nil
}

func keysResult(r *ops.KeyResult) string {
	switch {
	case r.Request != 0:
		return "requested"
	case r.Rollout != "":
		return "started"
	case r.Written:
		return "updated"
	}
	return "unchanged"
}

func editsOf(list []apitypes.KeyEdit) (edits []format.Edit, _ error) {
	for _, e := range list {
		kind, known := givenKinds[e.Type]
		if !known {
			return nil, fault.New(fault.Invalid, "unknown type %.40q, must be string, number or boolean", e.Type)
		}
		if e.Delete == (e.Value != nil) {
			return nil, fault.New(fault.Invalid, "key %.100q needs either value or delete", e.Key)
		}
		edits = append(edits, format.Edit{Key: format.Key{Path: e.Key, Document: e.Document}, Remove: e.Delete, Value: text(e.Value), As: kind})
	}
	return edits, nil
}

func keyOperations(a *api) []endpoint {
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "getKey", Method: http.MethodGet, Path: "/config/keys", Summary: "Get the value of one key in YAML, properties, JSON or TOML.",
			Faults:  []int{http.StatusNotFound, http.StatusServiceUnavailable},
			Example: apitypes.KeyAnswer{Key: "pool.size", Value: "20", Type: "number", Line: 3, Revision: 42},
		}, a.getKey),
		jsonEndpoint(openapi.Operation{
			ID: "editKeys", Method: http.MethodPatch, Path: "/config/keys", Summary: "Set and remove keys in YAML, properties, JSON or TOML.",
			Text: "All other bytes of the content stay. All edits are made or none, on the latest version, so concurrent requests don't overwrite " +
				"each other. A key that occurs several times is refused with its lines. Needs the permissions to view and to write.",
			Faults:  []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusServiceUnavailable},
			Example: apitypes.KeysAnswer{Result: "updated", Keys: []apitypes.KeyResult{{Key: "pool.size", Effect: "changed"}}, MD5: exampleMD5, Revision: 43},
		}, a.editKeys),
	}
}
