package v3

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/ai"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func (a *api) registerAI(router nacos.Router) {
	const mcp, a2a = "/nacos/v3/admin/ai/mcp", "/nacos/v3/admin/ai/a2a"
	router.Add(mcp, nacos.Get(a.serve(a.getServer)), nacos.Post(a.serve(a.releaseServer(ai.Create))),
		nacos.Put(a.serve(a.releaseServer(ai.Update))), nacos.Delete(a.serve(a.removeServer)))
	router.Add(mcp+"/list", nacos.Get(a.serve(a.listAI(ai.Servers, "mcpName"))))
	router.Add(a2a, nacos.Get(a.serve(a.getAgent)), nacos.Post(a.serve(a.releaseAgent(ai.Create))),
		nacos.Put(a.serve(a.releaseAgent(ai.Update))), nacos.Delete(a.serve(a.removeAgent)))
	router.Add(a2a+"/list", nacos.Get(a.serve(a.listAI(ai.Agents, "agentName"))))
	router.Add(a2a+"/version/list", nacos.Get(a.serve(a.agentVersions)))
	router.Add("/nacos/v3/client/ai/prompt", nacos.Get(a.serve(a.getPrompt)))

	// nacos-client 3.3 asks for this before it uses agents. After a 404, it goes by the abilities of its gRPC connection.
	router.Add("/nacos/v3/client/ai/capabilities", nacos.Get(a.serve(func(*fiber.Ctx, *nacos.Params) error { return notFound("%s", ai.LeftOut) })))
	leftOut := a.serve(func(c *fiber.Ctx, _ *nacos.Params) error {
		// nacos-cli shows only the message.
		return nacos.SendJSON(c, fiber.StatusNotImplemented, nacos.JSON, nacos.Result{Code: nacos.APIDisabled, Message: ai.LeftOut, Data: ai.LeftOut})
	})
	for _, side := range []string{"admin", "client", "console"} {
		router.Add("/nacos/v3/"+side+"/ai/*", nacos.EveryMethod(leftOut)...)
	}
}

func namespaceOf(p *nacos.Params) string { return nacos.Namespace(p.Text("namespaceId")) }

func (a *api) aiReader(c *fiber.Ctx, p *nacos.Params) ops.AIReader {
	return a.Ops.AI.Inspect(a.Caller(c), namespaceOf(p))
}

func respond(c *fiber.Ctx, data any, err error) error {
	if err != nil {
		return err
	}
	return nacos.OK(c, data)
}

func (a *api) listAI(kind *ai.Kind, nameParam string) nacos.Handler {
	return func(c *fiber.Ctx, p *nacos.Params) error {
		no, size, err := page(p)
		if err != nil {
			return err
		}
		search := strings.ToLower(p.Text("search"))
		if search != "" && search != "accurate" && search != "blur" {
			return fault.New(fault.Invalid, "invalid search %.40q, must be accurate or blur", search)
		}
		found, err := a.aiReader(c, p).List(kind, p.Text(nameParam), search != "blur", no, size)
		return respond(c, fiber.Map{"totalCount": found.Total, "pageNumber": no, "pagesAvailable": found.Pages(), "pageItems": found.Items}, err)
	}
}

func (a *api) getServer(c *fiber.Ctx, p *nacos.Params) error {
	d, err := a.aiReader(c, p).Server(c.UserContext(), p.Text("mcpName"), p.Text("mcpId"), p.Text("version"))
	return respond(c, d, err)
}

func jsonParam(p *nacos.Params, name string) []byte {
	text, _ := p.Bytes(name)
	return text
}

func (a *api) releaseServer(mode ai.Mode) nacos.Handler {
	return func(c *fiber.Ctx, p *nacos.Params) error {
		namespace := namespaceOf(p)
		if mode == ai.Update && p.Text("namespaceId") == "" { // the MCP router sends it only in the specification
			namespace = ""
		}
		id, err := a.Ops.AI.ReleaseServer(c.UserContext(), a.Caller(c), ai.ServerRelease{
			Mode: mode, Namespace: namespace, Name: p.Text("mcpName"), ID: p.Text("mcpId"),
			Server: jsonParam(p, "serverSpecification"), Tools: jsonParam(p, "toolSpecification"),
			Resources: jsonParam(p, "resourceSpecification"), Endpoint: jsonParam(p, "endpointSpecification"),
			Latest: p.Text("latest") == "" || boolParam(p, "latest"), Override: boolParam(p, "overrideExisting"),
		})
		if mode == ai.Update {
			return respond(c, "ok", err)
		}
		return respond(c, id, err)
	}
}

func (a *api) removeServer(c *fiber.Ctx, p *nacos.Params) error {
	return respond(c, "ok", a.Ops.AI.Delete(c.UserContext(), a.Caller(c), ai.Servers, namespaceOf(p), p.Text("mcpName"), p.Text("mcpId"), p.Text("version")))
}

func (a *api) getAgent(c *fiber.Ctx, p *nacos.Params) error {
	card, _, err := a.aiReader(c, p).Agent(c.UserContext(), p.Text("agentName"), p.Text("version"), p.Text("registrationType"))
	return respond(c, card, err)
}

func (a *api) agentVersions(c *fiber.Ctx, p *nacos.Params) error {
	d, err := a.aiReader(c, p).Summary(c.UserContext(), ai.Agents, p.Text("agentName"))
	return respond(c, d["versionDetails"], err)
}

func (a *api) releaseAgent(mode ai.Mode) nacos.Handler {
	return func(c *fiber.Ctx, p *nacos.Params) error {
		return respond(c, "ok", a.Ops.AI.ReleaseAgent(c.UserContext(), a.Caller(c), ai.AgentRelease{
			Mode: mode, Namespace: namespaceOf(p), Name: p.Text("agentName"), Card: jsonParam(p, "agentCard"),
			Type: p.Text("registrationType"), Latest: boolParam(p, "setAsLatest"),
		}))
	}
}

func (a *api) removeAgent(c *fiber.Ctx, p *nacos.Params) error {
	err := a.Ops.AI.Delete(c.UserContext(), a.Caller(c), ai.Agents, namespaceOf(p), p.Text("agentName"), "", p.Text("version"))
	if fault.KindOf(err) == fault.NotFound { // as in Nacos
		err = nil
	}
	return respond(c, "ok", err)
}

func (a *api) getPrompt(c *fiber.Ctx, p *nacos.Params) error {
	reader := a.Ops.AI.Read(a.Caller(c), namespaceOf(p))
	d, err := reader.Prompt(c.UserContext(), ai.PromptQuery{Key: p.Text("promptKey"), Version: p.Text("version"), Label: p.Text("label")})
	if err == nil && d.Text("md5") == p.Text("md5") {
		return c.SendStatus(fiber.StatusNotModified)
	}
	return respond(c, d, err)
}
