package ops

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/ai"
)

// newAIRig adds a user "mine", who may use the AI resources whose names start with "mine" or "a", and a user "stores",
// who may use all configurations and services.
func newAIRig(t *testing.T) *rig {
	r := newRegistryRig(t)
	admin := auth.Actor{User: "admin"}
	for user, resources := range map[string][]string{"mine": {"public:*:ai/mine*", "public:*:ai/a*"}, "stores": {"*:*:config/*", "*:*:naming/*"}} {
		r.must(r.d.Users.Accounts.AddUser(t.Context(), admin, user, "correct horse battery staple", user))
		for _, resource := range resources {
			_, err := r.d.Users.Accounts.Permit(t.Context(), admin, false, auth.Permission{Role: user, Resource: resource, Action: auth.ReadWrite})
			r.must(err)
		}
	}
	return r
}

func serverOf(mode ai.Mode, name, version, more string) ai.ServerRelease {
	return ai.ServerRelease{Mode: mode, Namespace: "public", Server: fmt.Appendf(nil, `{"name":%q,"version":%q,"protocol":"mcp-sse"%s}`, name, version, more)}
}

func withEndpoint(s ai.ServerRelease, endpoint string) ai.ServerRelease {
	s.Endpoint = []byte(endpoint)
	return s
}

const directEndpoint = `{"type":"DIRECT","data":{"address":"127.0.0.1","port":"81"}}`

func (r *rig) release(user string, s ai.ServerRelease) error {
	_, err := r.AI.ReleaseServer(r.t.Context(), r.as(user), s)
	return err
}

func (r *rig) releaseAgent(user, name, version string) error {
	card := fmt.Appendf(nil, `{"name":%q,"version":%q,"url":"http://127.0.0.1:1","preferredTransport":"JSONRPC","protocolVersion":"0.3.0"}`, name, version)
	return r.AI.ReleaseAgent(r.t.Context(), r.as(user), ai.AgentRelease{Namespace: "public", Card: card})
}

// serverText returns a server as a user sees it, or the error.
func (r *rig) serverText(user, name, version string) string {
	d, err := r.AI.View(r.as(user), "public").Server(r.t.Context(), name, "", version)
	if err != nil {
		return err.Error()
	}
	text, err := json.Marshal(d)
	r.must(err)
	return string(text)
}

func (r *rig) expectFault(what string, err error, kind fault.Kind, text string) {
	r.t.Helper()
	if err == nil || fault.KindOf(err) != kind || !strings.Contains(err.Error(), text) {
		r.t.Errorf("%s: got %v, want %s with %q", what, err, kind, text)
	}
}

func TestReleaseIsOneChangeSetUnderNacosNames(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	s := serverOf(ai.Add, "mine", "1", `,"custom":{"n":12345678901234567890},"websiteUrl":null`)
	s.Tools = []byte(`{"tools":[{"name":"t","inputSchema":{"default":null}}]}`)
	id, err := r.AI.ReleaseServer(t.Context(), r.as("mine"), s)
	r.must(err)
	var last *config.Entry
	for _, k := range [][2]string{{"mcp-tools", "-1-mcp-tools.json"}, {"mcp-server", "-1-mcp-server.json"}, {"mcp-server-versions", "-mcp-versions.json"}} {
		e := r.Configs.formal(config.Key{Namespace: "public", Group: k[0], DataID: id + k[1]})
		if e == nil || e.SrcUser != "mine" || e.AppName != "mine" || e.Type != "json" || last != nil && e.Revision != last.Revision+1 {
			t.Fatalf("%s is stored as %+v", k[0], e)
		}
		last = e
	}
	if text := r.serverText("mine", "mine", ""); !strings.Contains(text, `{"n":12345678901234567890}`) || !strings.Contains(text, `{"default":null}`) || strings.Contains(text, "websiteUrl") {
		t.Errorf("the server is %s", text)
	}

	// Sending a response back, as the MCP router does, changes nothing.
	s.Mode, s.Server, s.Endpoint = ai.Update, []byte(r.serverText("mine", "mine", "")), []byte(`{"type":"REF","data":{"groupName":"mcp-endpoints","serviceName":"mine::1"}}`)
	r.must(r.release("mine", s))
	before := r.Configs.Revision()
	if r.must(r.release("mine", s)); r.Configs.Revision() != before {
		t.Error("the same update made a change")
	}

	changes, _, err := r.d.Configs.Versions.Recent(t.Context(), config.ChangeFilter{}, nil, 10)
	r.must(err)
	first := changes[len(changes)-3:]
	if set := first[0].Note.Set; set == "" || first[1].Note.Set != set || first[2].Note.Set != set {
		t.Errorf("the history has %+v", first)
	}
}

func TestOnlyAIPermissionsDecide(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	ctx, mine := t.Context(), r.as("mine")
	id, err := r.AI.ReleaseServer(ctx, r.as("admin"), serverOf(ai.Add, "theirs", "1", ""))
	r.must(err)
	r.must(r.release("mine", serverOf(ai.Add, "mine", "1", "")))

	named := serverOf(ai.Add, "theirs", "2", "")
	named.Name = "mine"
	r.expectFault("the name in the specification", r.release("mine", named), fault.Denied, "ai/theirs")
	r.expectFault("the ID of another server", r.release("mine", serverOf(ai.Add, "mine2", "2", `,"id":"`+id+`"`)), fault.Conflict, "another name")
	r.expectFault("only an ID", r.release("mine", serverOf(ai.Add, "", "2", `,"id":"`+id+`"`)), fault.Denied, "")
	_, err = r.AI.Read(mine, "public").Server(ctx, "mine", id, "")
	r.expectFault("read by ID", err, fault.Denied, "")
	r.expectFault("delete by ID", r.AI.Delete(ctx, mine, ai.Servers, "public", "mine", id, ""), fault.Denied, "")
	r.expectFault("permissions for configurations", r.release("stores", serverOf(ai.Add, "new", "1", "")), fault.Denied, "ai/new")
	_, err = r.AI.Read(r.as("v"), "public").Server(ctx, "mine", "", "")
	r.expectFault("an application that may only view", err, fault.Denied, "needs r")
	if p, err := r.AI.Read(mine, "public").List(ai.Servers, "", false, 1, 10); err != nil || p.Total != 1 {
		t.Errorf("the list is %v, %v", p, err)
	}
	if len(r.AI.Namespaces(mine)) != 1 || len(r.AI.Namespaces(r.as("stores"))) != 0 {
		t.Error("the namespaces don't follow the permissions")
	}

	const ref = `{"type":"REF","data":{"groupName":"g","serviceName":"closed"}}`
	r.expectFault("a reference to another service", r.release("mine", withEndpoint(serverOf(ai.Add, "mine", "2", ""), ref)), fault.Denied, "naming/closed")
	front := `,"remoteServerConfig":{"frontEndpointConfigList":[{"endpointType":"REF","endpointData":{"groupName":"g","serviceName":"closed"}}]}`
	r.expectFault("a front endpoint in another service", r.release("mine", serverOf(ai.Add, "mine", "2", front)), fault.Denied, "naming/closed")
	r.must(r.release("admin", withEndpoint(serverOf(ai.Add, "mine", "2", ""), ref)))
	r.must(r.release("mine", withEndpoint(serverOf(ai.Add, "mine", "3", ""), ref)))
	endpoints := r.AI.Endpoints(r.d.Naming.Open(naming.Client{ID: "c"}, nil))
	r.expectFault("an endpoint in another service", endpoints.RegisterServer(ctx, mine, ServerEndpoint{"public", "mine", "3", "127.0.0.1", 82}), fault.Denied, "naming/closed")
}

func TestAgentsDontShareConfigurations(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	r.must(r.writeAs("admin", put(config.Key{Namespace: "public", Group: "agent", DataID: "app.yml"}, "a: 1")))
	r.expectFault("another configuration", r.releaseAgent("mine", "app.yml", "1"), fault.Conflict, "belongs to something else")
	r.must(r.releaseAgent("admin", "a-b", "1"))
	r.expectFault("another agent's version", r.releaseAgent("mine", "a", "b-1"), fault.Conflict, "belongs to something else")
	r.must(r.releaseAgent("admin", "bot 1", "1"))
	if r.Configs.formal(config.Key{Namespace: "public", Group: "agent-version", DataID: "____:bot_032_049-1"}) == nil {
		t.Error("the name isn't encoded as in Nacos")
	}
	if p, _ := r.AI.Read(r.as("admin"), "public").List(ai.Agents, "", false, 1, 10); p.Total != 2 {
		t.Errorf("the list is %v", p)
	}
}

func TestCredentialsInSpecificationsAreSecrets(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	s := withEndpoint(serverOf(ai.Create, "mine", "1", `,"localServerConfig":{"env":{"API_KEY":"hunter1"}},
		"packages":[{"environmentVariables":[{"name":"X","value":"hunter2","isSecret":true}]}],
		"remoteServerConfig":{"frontEndpointConfigList":[{"endpointType":"BACKEND","headers":[{"name":"Authorization","value":"hunter3"}]}]}`), directEndpoint)
	s.Tools = []byte(`{"securitySchemes":[{"id":"a","defaultCredential":"hunter4"}]}`)
	r.must(r.release("admin", s))
	listings, _, err := r.AI.Registry(r.as("v"), "public").Listings(ListingQuery{Limit: 1})
	r.must(err)
	if text := r.serverText("v", "mine", "") + fmt.Sprint(listings); strings.Contains(text, "hunter") || len(listings) != 1 || !strings.Contains(text, `"port":81`) {
		t.Errorf("a viewer sees %s", text)
	}
	text := r.serverText("mine", "mine", "")
	for i := range 4 {
		if !strings.Contains(text, fmt.Sprint("hunter", i+1)) {
			t.Errorf("a reader sees %s", text)
		}
	}
}

func TestViewersGetEndpointsOfServersNamedLikeSecrets(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	r.must(r.release("admin", withEndpoint(serverOf(ai.Create, "password", "1.0.0", ""), directEndpoint)))
	if text := r.serverText("v", "password", ""); !strings.Contains(text, `"port":81`) {
		t.Errorf("a viewer sees %s", text)
	}
}

func TestDamagedConfigurationsAreNamedAndCanBeReplaced(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	s := withEndpoint(serverOf(ai.Add, "mine", "1", ""), directEndpoint)
	s.Tools = []byte(`{"tools":[]}`)
	id, err := r.AI.ReleaseServer(t.Context(), r.as("mine"), s)
	r.must(err)
	key := func(group, suffix string) config.Key {
		return config.Key{Namespace: "public", Group: group, DataID: id + suffix}
	}
	index, version := key("mcp-server-versions", "-mcp-versions.json"), key("mcp-server", "-1-mcp-server.json")
	for _, c := range []struct {
		change Change
		want   string
		repair ai.Mode
	}{
		{put(version, "[]"), version.DataID + " is damaged: it must be a JSON object", ai.Update},
		{put(version, `{"name":"mine","enabled":"no"}`), "enabled must be of the type boolean", ai.Update},
		{put(key("mcp-tools", "-1-mcp-tools.json"), `{"toolsMeta":{"t":1}}`), "toolsMeta.*.enabled must be", ai.Update},
		{Removal(version, "", config.Note{}), "has no version", ai.Add},
	} {
		r.must(r.writeAs("admin", c.change))
		if text := r.serverText("mine", "mine", ""); !strings.Contains(text, c.want) {
			t.Errorf("got %s, want %s", text, c.want)
		}
		s.Mode = c.repair
		if r.must(r.release("mine", s)); !strings.Contains(r.serverText("mine", "mine", ""), `"port":81`) {
			t.Errorf("not repaired after %q", c.want)
		}
	}

	r.must(r.writeAs("admin", put(index, `{"id":"`+id+`","name":"mine","description":{},"versionDetails":[{"version":"1"}]}`)))
	if p, err := r.AI.Read(r.as("mine"), "public").List(ai.Servers, "", false, 1, 10); err != nil || p.Items[0]["description"] != nil {
		t.Errorf("clients can't read the list %v, %v", p, err)
	}
	r.must(r.writeAs("admin", put(index, `{"id":"`+id+`","name":"mine","versionDetails":[{"version":1}]}`)))
	r.expectFault("a release with a damaged index", r.release("mine", s), fault.Conflict, index.DataID+" is damaged")
}

func TestDeepSpecificationsStaySmall(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	r.must(r.release("mine", serverOf(ai.Add, "mine", "1", `,"x":`+strings.Repeat("[", 60)+strings.Repeat("0,", 100_000)+"0"+strings.Repeat("]", 60))))
}

func TestReleasesNeedApproval(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	r.must(r.releaseAgent("mine", "mine", "1"))
	fixed := withEndpoint(serverOf(ai.Create, "mine-fixed", "1", ""), directEndpoint)
	r.must(r.release("mine", fixed))
	r.must(r.Requests.SetPolicy(t.Context(), r.as("admin"), "public", true))
	before, s := r.Configs.Revision(), withEndpoint(serverOf(ai.Create, "mine", "1", ""), directEndpoint)
	r.expectFault("a release", r.release("mine", s), fault.Denied, "require an approval")
	r.expectFault("a deletion", r.AI.Delete(t.Context(), r.as("mine"), ai.Agents, "public", "mine", "", ""), fault.Denied, "require an approval")
	r.must(r.releaseAgent("mine", "mine", "1")) // an application that restarts
	fixed.Mode = ai.Update
	r.must(r.release("mine", fixed))
	r.expectFault("another address", r.release("mine", withEndpoint(fixed, strings.Replace(directEndpoint, "81", "82", 1))), fault.Denied, "require an approval")
	if r.Configs.Revision() != before || r.d.Naming.Exists(naming.Key{Namespace: "public", Group: "mcp-endpoints", Name: "mine::1"}) {
		t.Error("something was changed")
	}
	r.must(r.release("rwe", s))
}

func TestDeletingVersionsKeepsTheOthers(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	direct, before := naming.Key{Namespace: "public", Group: "mcp-endpoints", Name: "mine::1"}, r.d.Configs.Stats().Configs
	r.must(r.release("mine", withEndpoint(serverOf(ai.Create, "mine", "1", ""), directEndpoint)))
	if r.d.Naming.State().Cluster(direct, "DEFAULT").Checker.Type != naming.CheckNone {
		t.Error("the fixed endpoint has health checks")
	}
	r.must(r.AI.writer(r.as("admin"), direct).SetCluster(t.Context(), naming.Cluster{Checker: naming.Checker{Type: naming.CheckTCP}}))
	r.must(r.release("mine", withEndpoint(serverOf(ai.Update, "mine", "1", ""), strings.Replace(directEndpoint, "81", "82", 1))))
	if r.d.Naming.State().Cluster(direct, "DEFAULT").Checker.Type != naming.CheckNone {
		t.Error("a new fixed endpoint in an existing service has health checks")
	}
	r.must(r.release("mine", withEndpoint(serverOf(ai.Add, "mine", "2", ""), `{"type":"REF","data":{"groupName":"mcp-endpoints","serviceName":"mine::1"}}`)))
	r.must(r.AI.Delete(t.Context(), r.as("mine"), ai.Servers, "public", "mine", "", "1"))
	if text := r.serverText("mine", "mine", ""); !strings.Contains(text, `"is_latest":true`) || !strings.Contains(text, `"port":81`) {
		t.Errorf("the other version is %s", text)
	}
	r.must(r.AI.Delete(t.Context(), r.as("mine"), ai.Servers, "public", "mine", "", "2"))
	if r.d.Configs.Stats().Configs != before || r.d.Naming.Exists(direct) || len(r.AI.Namespaces(r.as("admin"))) != 0 {
		t.Error("something is left")
	}
}

func TestDeletingAllVersionsLeavesNothingAfterARollback(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	id, err := r.AI.ReleaseServer(t.Context(), r.as("mine"), withEndpoint(serverOf(ai.Add, "mine", "1", ""), directEndpoint))
	r.must(err)
	r.must(r.releaseAgent("mine", "a", "1"))
	r.must(r.releaseAgent("mine", "a-b", "1"))
	key := func(group, dataID string) config.Key {
		return config.Key{Namespace: "public", Group: group, DataID: dataID}
	}
	indexes := []*config.Entry{r.Configs.formal(key("mcp-server-versions", id+"-mcp-versions.json")), r.Configs.formal(key("agent", "a"))}
	r.must(r.release("mine", withEndpoint(serverOf(ai.Add, "mine", "2", ""), directEndpoint)))
	r.must(r.releaseAgent("mine", "a", "2"))
	for _, e := range indexes {
		r.must(r.writeAs("admin", put(e.Key, string(e.Content))))
	}

	r.must(r.AI.Delete(t.Context(), r.as("mine"), ai.Servers, "public", "mine", "", ""))
	r.must(r.AI.Delete(t.Context(), r.as("mine"), ai.Agents, "public", "a", "", ""))
	for k, stays := range map[config.Key]bool{key("mcp-server", id+"-2-mcp-server.json"): false, key("agent-version", "a-2"): false, key("agent-version", "a-b-1"): true} {
		if exists := r.Configs.formal(k) != nil; exists != stays {
			t.Errorf("%s exists: %v", k, exists)
		}
	}
	if left := r.d.Naming.Instances(naming.Key{Namespace: "public", Group: "mcp-endpoints", Name: "mine::2"}, ""); len(left) > 0 {
		t.Errorf("the endpoints %v remain", left)
	}
}

func TestConcurrentReleasesMakeOneServer(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			if err := r.release("mine", serverOf(ai.Add, "mine", fmt.Sprint(i), "")); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	p, err := r.AI.Read(r.as("mine"), "public").List(ai.Servers, "", false, 1, 10)
	if r.must(err); p.Total != 1 || len(p.Items[0].List("versionDetails")) != 8 {
		t.Errorf("the list is %v", p)
	}
}

func TestInvalidReleasesChangeNothing(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	for want, s := range map[string]ai.ServerRelease{
		"invalid MCP server name":           serverOf(ai.Add, "a b", "1", ""),
		"versionDetail.version is required": serverOf(ai.Add, "a", "", ""),
		"invalid version":                   serverOf(ai.Add, "a", "1::2", ""),
		"must be a UUID":                    serverOf(ai.Add, "a", "1", `,"id":"x"`),
		"description must be of the type":   serverOf(ai.Add, "a", "1", `,"description":1`),
		"is not valid JSON":                 serverOf(ai.Add, "a", "1", `,`),
		"64 levels":                         serverOf(ai.Add, "a", "1", `,"x":`+strings.Repeat("[", 70)+strings.Repeat("]", 70)),
		"at most 1048576":                   serverOf(ai.Add, "a", "1", strings.Repeat(" ", ai.MaxSpecification)),
		"at most 262144":                    serverOf(ai.Add, "a", "1", `,"description":"`+strings.Repeat("x", 1<<18)+`"`),
		"endpointSpecification is required": serverOf(ai.Create, "a", "1", ""),
		"the port 0":                        withEndpoint(serverOf(ai.Create, "a", "1", ""), `{"type":"DIRECT","data":{"address":"127.0.0.1","port":"0"}}`),
	} {
		r.expectFault(want, r.release("admin", s), fault.Invalid, want)
	}
	if r.Configs.Revision() != 0 {
		t.Error("something was stored")
	}
}

func TestRefusalForIDDoesNotNameHiddenServer(t *testing.T) {
	t.Parallel()
	r := newAIRig(t)
	ctx, mine := t.Context(), r.as("mine")
	id, err := r.AI.ReleaseServer(ctx, r.as("admin"), serverOf(ai.Add, "theirs", "1", ""))
	r.must(err)

	_, readErr := r.AI.Read(mine, "public").Server(ctx, "", id, "")
	for action, err := range map[string]error{
		"read":    readErr,
		"release": r.release("mine", serverOf(ai.Add, "", "2", `,"id":"`+id+`"`)),
		"delete":  r.AI.Delete(ctx, mine, ai.Servers, "public", "", id, ""),
	} {
		if fault.KindOf(err) != fault.Denied || strings.Contains(fault.TextOf(err), "theirs") {
			t.Errorf("%s: got %v, want a refusal without the name", action, err)
		}
	}
	_, err = r.AI.Read(r.as("v"), "public").Server(ctx, "", id, "")
	r.expectFault("a user who may view the server", err, fault.Denied, "ai/theirs")
}
