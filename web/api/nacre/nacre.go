// Package nacre is Nacre's own API: JSON under /nacre/v1. The routes and the OpenAPI document are generated
// from the same table.
//
// It offers what Nacos' API doesn't support, such as revisions, conditional changes and import previews. The
// CLI and the console's scripts use it.
package nacre

import (
	"context"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"sync"

	"github.com/gofiber/fiber/v2"
	"golang.org/x/sync/semaphore"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// Prefix is the path prefix of the API.
const Prefix = "/nacre/v1"

// DocumentPath is the path of the OpenAPI document.
const DocumentPath = "/nacre/openapi.json"

// Deps are the dependencies of the API.
type Deps struct {
	nacos.Deps
	Promotions *promote.Service
	// Version is the version of this build.
	Version string
	// Label is the version with the commit.
	Label string
	// ServerID identifies this cluster or standalone server.
	ServerID func() string
	// Access returns how applications can reach this node: for example, whether it only listens on a loopback address,
	// and which networks need no login.
	Access func() apitypes.Access
	// Node returns the state of this node. It must not block.
	Node func() Node
	// Draining is canceled when the server starts to shut down, which ends all event streams.
	Draining context.Context
	// ConfirmRead waits briefly until this node has every change that was acknowledged or sent as an event before the call,
	// and reports whether it has. If it is nil, reads are local by default.
	ConfirmRead func(context.Context) bool
	// Members gives access to the cluster. It is nil on a standalone server.
	Members Cluster
}

type api struct {
	Deps
	checks *semaphore.Weighted // limits concurrent validations of large contents
}

// Register adds the routes to r, the root router of the server. No other routes may exist below /nacre/v1.
func Register(r fiber.Router, d Deps) {
	a := &api{d, semaphore.NewWeighted(maxConcurrentChecks)}
	ops := operations(a)
	for i := range ops {
		o := &ops[i]
		needsLogin := !strings.HasPrefix(o.Path, "/archive") // only users may learn the commit
		r.Add(o.Method, Prefix+o.fiberPath(), func(c *fiber.Ctx) error {
			if needsLogin {
				c.Set(apitypes.HeaderVersion, d.Label)
			}
			if err := a.serve(c, o); err != nil {
				return a.fail(c, err)
			}
			return nil
		})
	}
	doc := sync.OnceValue(func() []byte { return Document(d.Version) }) // on demand, because it would delay the start
	r.Get(DocumentPath, func(c *fiber.Ctx) error {
		c.Set(fiber.HeaderContentType, fiber.MIMEApplicationJSON)
		return c.Send(doc())
	})
	allowed := methodsByPath(ops)
	for path, methods := range allowed {
		allow := strings.Join(methods, ", ")
		r.All(path, func(c *fiber.Ctx) error {
			c.Set(fiber.HeaderAllow, allow)
			return sendError(c, http.StatusMethodNotAllowed, fault.New(fault.Invalid, "method %s not allowed; use %s", c.Method(), allow))
		})
	}
	r.All(Prefix+"/*", func(c *fiber.Ctx) error {
		c.Set(apitypes.HeaderVersion, d.Label)
		unknown := fault.New(fault.NotFound, "unknown path %s; %s lists all operations", c.Path(), DocumentPath)
		return sendError(c, http.StatusNotFound, unknown.WithCode(fault.CodeUnknownPath))
	})
}

func methodsByPath(ops []endpoint) map[string][]string {
	m := make(map[string][]string)
	for i := range ops {
		p := Prefix + ops[i].fiberPath()
		m[p] = append(m[p], ops[i].Method)
	}
	return m
}

const apiText = "The API of Nacre, with JSON requests and responses. Failed requests return an object `error` with a `kind` and a `code` " +
	"for programs and a `message` for people. " +
	"If a request is refused before it reaches the API, for example while the node starts, `error` and `message` are strings. " +
	"Every change of a configuration has a `revision`; " +
	"revisions increase with each change on the server. Times are in milliseconds since 1970. " +
	"Namespaces are accepted by ID or name; reads and publishes in an unknown one return 404, and the feed the header Nacre-Warning. " +
	"If the server requires a login, send a user name and password (Basic) or an access token (Bearer). " +
	"Requests without a valid login return 401, and requests without permission return 403. " +
	"The operations under /archive take a ticket from openArchive instead."

var logins = []openapi.Login{
	{Scheme: "bearer", Text: "An API token, or the accessToken that POST /nacos/v1/auth/login returns."},
	{Scheme: "basic", Text: "A user name and password. After too many failed logins, the server returns 503 with the kind limited."},
}

// Document returns the OpenAPI document of this API for a server of the given version.
func Document(version string) []byte {
	spec := openapi.API{
		Title: "Nacre", Version: version, Text: apiText + codesText(), Prefix: Prefix, Errors: errorResponses, OtherTag: "configurations",
		Logins: logins,
		Tags:   []string{"namespaces", "history", "imports", "status", "export", "delivery", "naming", "sd", "audit", "archive", "cluster", "locks", "bridges"},
	}
	for _, o := range operations(&api{}) {
		spec.Operations = append(spec.Operations, o.Operation)
	}
	b, err := spec.Document()
	if err != nil {
		panic("encode OpenAPI document: " + err.Error())
	}
	return append(b, '\n')
}

// serve parses a request, ensures the consistency that it asks for, and calls the handler.
func (a *api) serve(c *fiber.Ctx, o *endpoint) error {
	ns, err := a.ResolveNamespace(c)
	if err != nil {
		return err
	}
	in := reflect.New(o.In).Interface()
	if o.Writes() {
		err = o.DecodeWrite(c, in, url.Values{"namespace": {ns.ID}})
	} else {
		err = openapi.Decode(c, in)
	}
	if err != nil {
		return err
	}
	if r, ok := in.(interface{ fresh(*api, *fiber.Ctx) error }); ok {
		if err := r.fresh(a, c); err != nil {
			return err
		}
	}
	out, err := callIn(c, ns, o, in)
	if fault.CodeOf(err) == auth.CodeMayNot && ns.Nearest != "" {
		return fault.Wrap(fault.Denied, err, "%s; %s", fault.TextOf(err), ns.Problem()).WithCode(auth.CodeMayNot)
	}
	if err != nil || out == nil {
		return err
	}
	return nacos.EncodeInTurn(func() error { return c.JSON(out) })
}
