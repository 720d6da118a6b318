package rpc

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/ai"
)

// moduleAI is the value of the label "module" on the connections of the SDKs' AiService.
const moduleAI = "ai"

const (
	codeNotModified    = 304
	codeNotImplemented = 501

	typeRegisterEndpoint   = "registerEndpoint"
	typeDeregisterEndpoint = "deregisterEndpoint"
)

// aiHandlers return the fields of their responses. They may all block.
var aiHandlers = map[string]func(*aiRequest, context.Context) (ai.Doc, error){
	"QueryMcpServerRequest": (*aiRequest).queryServer, "ReleaseMcpServerRequest": (*aiRequest).releaseServer, "McpServerEndpointRequest": (*aiRequest).serverEndpoint,
	"QueryAgentCardRequest": (*aiRequest).queryAgent, "ReleaseAgentCardRequest": (*aiRequest).releaseAgent, "AgentEndpointRequest": (*aiRequest).agentEndpoint,
	"BatchAgentEndpointRequest": (*aiRequest).agentEndpoints, "QueryPromptRequest": (*aiRequest).queryPrompt,
}

// radResponses has the response types of RAD's requests, which are refused. After an ErrorResponse, SDKs would retry and reconnect.
var radResponses = map[string]string{
	"AgentSearchRpcRequest": "AgentSearchResponse", "AgentDiscoveryRpcRequest": "AgentDiscoveryResponse", "AgentPublishRpcRequest": "AgentPublishRpcResponse",
	"AgentSubscribeRpcRequest": "AgentSubscribeRpcResponse", "AgentUnsubscribeRpcRequest": "AgentUnsubscribeRpcResponse",
	"AgentEndpointRegisterRpcRequest": "AgentEndpointOperationResponse", "AgentEndpointDeregisterRpcRequest": "AgentEndpointOperationResponse",
}

// aiRequest has the fields of all AI requests.
type aiRequest struct {
	NamespaceID, McpID, McpName, AgentName, PromptKey    string
	Version, Label, MD5, Type, RegistrationType, Address string
	Port                                                 int
	SetAsLatest, CreateDraft                             bool

	ServerSpecification, ToolSpecification, ResourceSpecification, EndpointSpecification, AgentCard json.RawMessage

	Endpoint  ai.AgentEndpoint
	Endpoints []ai.AgentEndpoint

	ai        ops.AI
	caller    ops.Caller
	endpoints *ops.Endpoints // nil unless the connection has the label module=ai
}

var (
	errNotModified = fault.New(fault.Conflict, "the prompt is not modified")
	errDraft       = fault.New(fault.Invalid, ai.LeftOut)
	errNoAIClient  = fault.New(fault.Invalid, "endpoints need a connection with the label module=ai")
)

// maxAIRequest leaves room for four specifications and the other fields.
const maxAIRequest = 5 * ai.MaxSpecification

func registerAI(s *Server) {
	for typ, handle := range aiHandlers {
		s.handlers[typ] = func(ctx context.Context, c *Conn, m *payload.Message) reply {
			if len(m.Body) > maxAIRequest {
				return s.fault(typ, fault.New(fault.Invalid, "the request has %d bytes, but a specification may have at most %d", len(m.Body), ai.MaxSpecification))
			}
			exchange := &change{requestType: requestType(typ)}
			r := &aiRequest{ai: s.cfg.Ops.AI, caller: c.caller(auth.UserOf(ctx), exchange, "").Because(reasonOf(c, m)), endpoints: c.endpoints}
			if err := json.Unmarshal(m.Body, r); err != nil {
				return s.fault(typ, fault.New(fault.Invalid, "invalid request: %.200s", err.Error()))
			}
			r.NamespaceID = cmp.Or(strings.TrimSpace(r.NamespaceID), resource.DefaultNamespace)
			fields, err := handle(r, ctx)
			switch {
			case err == errNotModified:
				return typedFailure(typ, codeNotModified, errNotModified.Text)
			case err == errDraft:
				return s.fail(typedFailure(typ, codeNotImplemented, ai.LeftOut))
			case err != nil:
				return s.fault(typ, err)
			}
			if fields["resultCode"], fields["errorCode"], fields["success"] = 200, 0, true; len(exchange.warnings) > 0 {
				fields["message"] = strings.Join(slices.Compact(exchange.warnings), "; ")
			}
			body, err := json.Marshal(fields)
			if err != nil {
				return s.fault(typ, err)
			}
			return reply{b: payload.Encode(responseType(typ), "", body)}
		}
	}
}

func (r *aiRequest) queryServer(ctx context.Context) (ai.Doc, error) {
	d, err := r.ai.Read(r.caller, r.NamespaceID).Server(ctx, r.McpName, r.McpID, r.Version)
	return ai.Doc{"mcpServerDetailInfo": d}, err
}

func (r *aiRequest) releaseServer(ctx context.Context) (ai.Doc, error) {
	if r.CreateDraft {
		return nil, errDraft
	}
	id, err := r.ai.ReleaseServer(ctx, r.caller, ai.ServerRelease{
		Mode: ai.Add, Namespace: r.NamespaceID, Name: r.McpName,
		Server: r.ServerSpecification, Tools: r.ToolSpecification, Resources: r.ResourceSpecification, Endpoint: r.EndpointSpecification,
	})
	return ai.Doc{"mcpId": id}, err
}

// checkEndpoint returns a fault unless the request can register or deregister an endpoint.
func (r *aiRequest) checkEndpoint() error {
	if r.endpoints == nil {
		return errNoAIClient
	}
	if r.Type != typeRegisterEndpoint && r.Type != typeDeregisterEndpoint {
		return fault.New(fault.Invalid, "invalid type %.40q, must be %s or %s", r.Type, typeRegisterEndpoint, typeDeregisterEndpoint)
	}
	return nil
}

func (r *aiRequest) serverEndpoint(ctx context.Context) (ai.Doc, error) {
	if err := r.checkEndpoint(); err != nil {
		return nil, err
	}
	e := ops.ServerEndpoint{Namespace: r.NamespaceID, Name: r.McpName, Version: r.Version, Address: r.Address, Port: r.Port}
	if r.Type == typeDeregisterEndpoint {
		return ai.Doc{"type": r.Type}, r.endpoints.DeregisterServer(r.caller, e)
	}
	return ai.Doc{"type": r.Type}, r.endpoints.RegisterServer(ctx, r.caller, e)
}

func (r *aiRequest) queryAgent(ctx context.Context) (ai.Doc, error) {
	version, typ := r.Version, strings.ToUpper(r.RegistrationType)
	if typ != ai.ByURL && typ != ai.ByService { // nacos-sdk-python 3.2.0 sends the version in this field
		version, typ = cmp.Or(version, r.RegistrationType), ""
	}
	card, _, err := r.ai.Read(r.caller, r.NamespaceID).Agent(ctx, r.AgentName, version, typ)
	return ai.Doc{"agentCardDetailInfo": card}, err
}

func (r *aiRequest) releaseAgent(ctx context.Context) (ai.Doc, error) {
	return ai.Doc{}, r.ai.ReleaseAgent(ctx, r.caller, ai.AgentRelease{
		Mode: ai.Add, Namespace: r.NamespaceID, Name: r.AgentName, Card: r.AgentCard, Type: r.RegistrationType, Latest: r.SetAsLatest,
	})
}

func (r *aiRequest) agentEndpoint(context.Context) (ai.Doc, error) {
	if err := r.checkEndpoint(); err != nil {
		return nil, err
	}
	if r.Type == typeDeregisterEndpoint {
		return ai.Doc{"type": r.Type}, r.endpoints.DeregisterAgent(r.caller, r.NamespaceID, r.AgentName, r.Endpoint.Version)
	}
	return ai.Doc{"type": r.Type}, r.endpoints.RegisterAgent(r.caller, r.NamespaceID, r.AgentName, []ai.AgentEndpoint{r.Endpoint})
}

func (r *aiRequest) agentEndpoints(context.Context) (ai.Doc, error) {
	if r.endpoints == nil {
		return nil, errNoAIClient
	}
	return ai.Doc{"type": "batchRegisterEndpoint"}, r.endpoints.RegisterAgent(r.caller, r.NamespaceID, r.AgentName, r.Endpoints)
}

func (r *aiRequest) queryPrompt(ctx context.Context) (ai.Doc, error) {
	d, err := r.ai.Read(r.caller, r.NamespaceID).Prompt(ctx, ai.PromptQuery{Key: r.PromptKey, Version: r.Version, Label: r.Label})
	if err == nil && d.Text("md5") == r.MD5 {
		return nil, errNotModified
	}
	return ai.Doc{"promptInfo": d}, err
}
