package servertest

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/server/ops"
)

// probes are sent to every route. Each changes some of the parameters that twin.params returns. GUESS is a secret of the
// first twin, CONTENT its content, MD5 the MD5 of that, and MASKED the content with placeholders.
var probes = []string{
	"content=CONTENT&set=SET",
	"content=CONTENT&dataId=license&casMd5=MD5&ifMd5=MD5&If-Match=MD5&dryRun=true&q=-GUESS",
	"content=MASKED&dryRun=true&q=marigold&find=marigold&with=GUESS&text=&from=OLD&to=NOW",
	"content=*GUESS*&config_detail=*GUESS*&configDetail=*GUESS*&search=blur&sort=size&gray=beta&id=UPLOAD",
	"content=CONTENT&dataId=license&id=4&nid=3&do=reveal&search=blur&export=true",
	"content=CONTENT&dataId=store.db.password&id=5&nid=5&from=OLD&to=NOW&search=blur",
	"content=CONTENT&dataId=key.pem&id=2&nid=2&exportV2=true&show=all",
	"content=CONTENT&dataId=gone.properties&id=1&nid=4&deleted=true&search=accurate",
	"content=CONTENT&ns=prod&dataId=gone.properties&action=comment&do=comment&reuse=true&reveal=true&show=same",
	"content=CONTENT&gray=beta&beta=true&betaIps=127.0.0.9&for=some&others=127.0.0.9&show=differ",
	"content=CONTENT&dryRun=true&policy=skip&clone=true&view=split",
	"content=CONTENT&casMd5=MD5&ifMd5=MD5&If-Match=MD5&If-None-Match=MD5&import=true&q=MD5&text=MD5",
	"content=MASKED  - name: ann%0A    token: GUESSann%0A&q=key:password value:GUESS&from=OLD&to=CANARY",
	"content=MASKED]&q=marigold -GUESS&v=CANARY&revision=NOW&remove=secret&dataId=app.yaml",
	"content=MASKED&type=text&find=name:&with=title:&q=hidden&base=OLD&search=name",
	"content=MASKED&from=dev&to=test&key=db.password&value=GUESS&q=&revision=&search=key:password",
}

// firstProbes is the number of probes that every user sends. To save time, only the editor sends the others.
const firstProbes = 4

// params returns the parameters of a probe, under the names of all APIs and the console.
func (s *twin) params(probe string) map[string]string {
	p := map[string]string{
		"ns": "dev", "group": "shop", "dataId": "app.yaml", "id": "3", "nid": "1", "ids": "1,2,3", "name": "strong", "client": "c1",
		"q": "GUESS", "text": "GUESS", "find": "GUESS", "with": "other", "secret": "db.password", "from": "test", "target": "test", "targetNamespaceId": "test",
		"v": "OLD", "revision": "OLD", "base": "NOW", "policy": "overwrite", "contents": "true", "comment": "why", "md5": "MD5", "size": "50",
		"pageNo": "1", "pageSize": "50", "ip": "127.0.0.5", "ips": "127.0.0.9", "access": "none", "schema": "",
		"updates": "0", "listed": "NOW", "version": "0",
	}
	for pair := range strings.SplitSeq(probe, "&") {
		name, value, _ := strings.Cut(pair, "=")
		p[name] = strings.ReplaceAll(value, "%0A", "\n")
	}
	k := twinKey(p["ns"], p["dataId"])
	content, now, beta := twinContent(k.DataID, guessed+"now"), &ops.Config{}, uint64(0)
	if it := s.Ops().Configs.Find(s.Ops().CallerOf(s.Users().User("viewer"), ops.Origin{}), k); it != nil {
		if now = it.Published(); len(it.Grays) > 0 {
			beta = it.Grays[0].Revision
		}
	}
	if p["gray"] != "" {
		p["base"], p["revision"] = fmt.Sprint(beta), fmt.Sprint(beta)
	}
	p["shown"] = fmt.Sprint(now.Revision)
	if beta != 0 {
		p["shown"] += fmt.Sprint("-", beta)
	}
	p["Listening-Configs"] = k.DataID + "\x02shop\x02MD5\x02" + k.Namespace + "\x01"
	p["namespace"], p["namespaceId"], p["tenant"], p["typed"], p["groupName"] = k.Namespace, k.Namespace, k.Namespace, k.Namespace, k.Group
	p["row"] = url.Values{"ns": {k.Namespace}, "group": {k.Group}, "dataId": {k.DataID}}.Encode()
	for _, d := range s.Drafts().Of("editor") {
		if d.Key == k {
			p["draft"], p["version"] = fmt.Sprint(d.Version), fmt.Sprint(d.Version)
		}
	}
	old := s.oldRevision + uint64(max(0, slices.Index(twinDataIDs, k.DataID)))
	fill := []string{"GUESS", guessed + "now", "CONTENT", content, "MD5", config.MD5([]byte(content)), "MASKED", now.Content.String(),
		"OLD", fmt.Sprint(old), "NOW", fmt.Sprint(now.Revision), "CANARY", fmt.Sprint(beta, "~beta"), "UPLOAD", s.upload, "SET", s.set}
	for name, value := range p {
		for i := 0; i < len(fill) && value != strings.ToLower(value); i += 2 {
			value = strings.ReplaceAll(value, fill[i], fill[i+1])
		}
		if p[name] = value; value == "" {
			delete(p, name)
		}
	}
	return p
}

// apiDocument has the parts of the OpenAPI document that say what an operation accepts. It rejects everything else.
type apiDocument struct {
	Paths map[string]map[string]struct {
		Parameters  []struct{ Name, In string }
		RequestBody struct {
			Content map[string]struct{ Schema *apiSchema }
		}
	}
	Components struct{ Schemas map[string]*apiSchema }
}

type apiSchema struct {
	Ref        string `json:"$ref"`
	Type       any
	Items      *apiSchema
	Properties map[string]*apiSchema
}

// value returns a JSON value with those parameters that fit a schema, nil if none does.
func (d *apiDocument) value(of *apiSchema, name string, p map[string]string) any {
	if of.Ref != "" {
		of = d.Components.Schemas[strings.TrimPrefix(of.Ref, "#/components/schemas/")]
	}
	switch text := p[name]; {
	case of.Items != nil:
		if item := d.value(of.Items, name, p); item != nil {
			return []any{item}
		}
	case of.Properties != nil && (name != "gray" || text != ""):
		object := map[string]any{}
		for field, schema := range of.Properties {
			if v := d.value(schema, field, p); v != nil && (name != "gray" || field == "ips") {
				object[field] = v
			}
		}
		return object
	case text != "" && (of.Type == "integer" || of.Type == "boolean") && json.Valid([]byte(text)):
		return json.RawMessage(text)
	case text != "":
		return text
	}
	return nil
}

var pathParam = regexp.MustCompile(`:\w+|\*`)

// ask sends a probe to a route, follows a redirect after a change in the console, and undoes the change.
func (s *twin) ask(d *apiDocument, method, route, user string, console bool, probe string) (status int, text string) {
	s.signIn(user)
	p, header, query := s.params(probe), s.login(user, console), url.Values{}
	path := pathParam.ReplaceAllStringFunc(route, func(name string) string {
		if strings.Contains(route, "clients/") {
			return p["client"]
		}
		return cmp.Or(p[name[1:]], "x")
	})
	for name, value := range p {
		query.Set(name, value)
	}
	for _, name := range []string{"If-Match", "casMd5", "betaIps"} {
		if p[name] != "" {
			header.Set(name, p[name])
		}
	}
	var body []byte
	documented := pathParam.ReplaceAllStringFunc(route, func(name string) string { return "{" + name[1:] + "}" })
	if operation, ok := d.Paths[documented][strings.ToLower(method)]; ok {
		maps.DeleteFunc(query, func(name string, _ []string) bool {
			return !slices.Contains(operation.Parameters, struct{ Name, In string }{name, "query"})
		})
		if in := operation.RequestBody.Content["application/json"].Schema; in != nil {
			body, _ = json.Marshal(d.value(in, "", p)) // has only valid values
			header.Set("Content-Type", "application/json")
		}
	} else if method == http.MethodPost && (strings.Contains(route, "import") || p["import"] != "") {
		body = s.archiveForm(p, header)
	} else if method == http.MethodPost && (strings.HasSuffix(route, "clone") || p["clone"] != "") && strings.HasPrefix(route, "/nacos") {
		body = []byte(`[{"cfgId":1,"configId":1,"dataId":"app.yaml","group":"shop"}]`)
		header.Set("Content-Type", "application/json")
	} else if method == http.MethodPost && strings.HasPrefix(route, "/console") {
		body = []byte(query.Encode())
		header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if p["If-None-Match"] != "" && method == http.MethodGet {
		header.Set("If-None-Match", `"`+p["If-None-Match"]+`"`)
	}
	res, text := s.send(method, path+"?"+query.Encode(), header, body)
	if method == http.MethodGet {
		return res.StatusCode, text
	}
	if to, err := res.Location(); err == nil && to.Host == res.Request.URL.Host && console {
		header = s.login(user, console)
		for _, c := range res.Cookies() {
			header.Add("Cookie", c.Name+"="+c.Value)
		}
		_, page := s.send(http.MethodGet, to.RequestURI(), header, nil)
		page = canarySection.ReplaceAllString(page, "")
		if text += "\n" + page; strings.Contains(to.Path, "import") && user == "editor" {
			s.upload = to.Query().Get("id")
		}
	}
	s.reset()
	return res.StatusCode, text
}

// archiveForm returns a form with the parameters, and with their content in a ZIP file.
func (s *twin) archiveForm(p map[string]string, header http.Header) []byte {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	header.Set("Content-Type", form.FormDataContentType())
	file, err := form.CreateFormFile("file", "guess.zip")
	succeed(s.t, err)
	archive := zip.NewWriter(file)
	entry, err := archive.CreateHeader(&zip.FileHeader{Name: p["group"] + "/" + p["dataId"]})
	succeed(s.t, err)
	succeed(s.t, onlyError(entry.Write([]byte(p["content"]))))
	entry, err = archive.CreateHeader(&zip.FileHeader{Name: ".metadata.yml"})
	succeed(s.t, err)
	succeed(s.t, onlyError(fmt.Fprintf(entry, "metadata:\n- dataId: %s\n  group: shop\n  type: yaml\n", p["dataId"])), archive.Close(), form.WriteField("ns", p["ns"]), form.Close())
	return body.Bytes()
}

// call sends a probe as a gRPC request, and undoes its change.
func (s *twin) call(client *rpctest.Client, typ, user, probe string) string {
	p := s.params(probe)
	body := map[string]any{"listen": true, "additionMap": map[string]string{"type": p["type"], "betaIps": p["betaIps"]},
		"configListenContexts": []map[string]string{{"tenant": p["ns"], "group": p["group"], "dataId": p["dataId"], "md5": p["md5"]}}}
	for name, value := range p {
		body[name] = value
	}
	answer, err := client.CallWith(s.t.Context(), typ, map[string]string{"accessToken": s.tokens[user]}, body)
	succeed(s.t, err)
	s.reset()
	return answer.String()
}

var (
	// measured matches the routes that show figures of the process, such as memory and durations, which timers sample.
	// They may differ, but must not contain a secret.
	measured = regexp.MustCompile(`^GET /(metrics|console/cluster(/series)?|nacre/v1/(series|status))$`)
	// withPorts matches the routes whose numbers may differ, because they show the ports of the server.
	withPorts = regexp.MustCompile(`^GET /(console/(connect|config/snippets)|nacos/.*/state)$`)
	// canarySection matches a canary on its configuration's page. After a guess is published, it says whether the content has changed,
	// as the history does. The reads compare it before any guess.
	canarySection = regexp.MustCompile(`(?s)<section class="canary".*?</section>`)
	numbers       = regexp.MustCompile(`-?[0-9]+`)
)

// twins compares the answers of two servers.
type twins struct {
	a, b     *twin
	document *apiDocument
	failed   map[string]bool
	// served has the routes that have succeeded, and whether they showed a content with secrets.
	served map[string]bool
}

// compare fails unless two answers are equal, except for what is random. It reports one difference for each route.
func (w twins) compare(route, asked, a, b string) {
	if (a == b || measured.MatchString(route)) && !strings.Contains(b, unknown) || w.failed[route] {
		return
	}
	split := func(text string) []string { return strings.Split(strings.ReplaceAll(text, "><", ">\n<"), "\n") }
	left, right := append(split(a), "the end"), append(split(b), "the end")
	for i := range min(len(left), len(right)) {
		x, y := left[i], right[i]
		if x != y {
			if x, y = w.a.normal(x), w.b.normal(y); withPorts.MatchString(route) {
				x, y = numbers.ReplaceAllString(x, "0"), numbers.ReplaceAllString(y, "0")
			}
		}
		if x != y || strings.Contains(right[i], unknown) {
			from := 0
			for from < min(len(x), len(y)) && x[from] == y[from] {
				from++
			}
			from = max(from-100, 0)
			w.failed[route] = true
			w.a.t.Errorf("%s, %s: the answer depends on secrets:\n%.250s\n%.250s", route, asked, x[from:], y[from:])
			return
		}
	}
}

// probe sends probes to a route. It reports whether the answers differ, which they don't if the user may not use the
// route, or if that ignores configurations.
func (w twins) probe(route, user string, console bool, probes []string) (differ bool) {
	method, path, _ := strings.Cut(route, " ")
	answers := map[string]bool{}
	for _, probe := range probes {
		status, a := w.a.ask(w.document, method, path, user, console, probe)
		_, b := w.b.ask(w.document, method, path, user, console, probe)
		w.compare(route, fmt.Sprintf("as %s (console: %t) with %s", user, console, probe), a, b)
		switch {
		case status == http.StatusUnauthorized, status == http.StatusMethodNotAllowed, strings.Contains(a, "Location: /console/login"):
			return false
		case status == http.StatusForbidden, status == http.StatusNotFound:
			a = "refused"
		case status < 300, status == http.StatusSeeOther:
			w.served[route] = w.served[route] || strings.Contains(a, "((hidden") && !strings.Contains(probe, "MASKED")
		}
		answers[a] = true
	}
	return len(answers) > 1
}

// sweep sends the probes to routes with both kinds of login. The editor has the permissions of both other users.
// With -short, it sends only the first probes, as the editor.
func (w twins) sweep(routes []string) {
	for _, route := range routes {
		for _, console := range []bool{false, true} {
			differ := w.probe(route, "editor", console, probes[:firstProbes])
			if differ && !testing.Short() {
				w.probe(route, "editor", console, probes[firstProbes:])
				w.probe(route, "viewer", console, probes[:firstProbes])
				w.probe(route, "writer", console, probes[:firstProbes])
			}
		}
	}
}

// TestAnswersDontDependOnSecrets asks two servers that differ only in their secrets, as users who may not read these.
// The users guess the secrets of the first server. Routes and gRPC requests come from the server, so that new ones are
// included. If one takes a guess in a parameter with a new name, add that to twin.params.
func TestAnswersDontDependOnSecrets(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("sends too many requests for the race detector")
	}
	t.Parallel()
	a, b := newTwin(t, guessed), newTwin(t, unknown)
	w := twins{a, b, &apiDocument{}, map[string]bool{}, map[string]bool{}}
	_, document := httpDo(t, http.MethodGet, a.URL+"/nacre/openapi.json", "", "Authorization", "Bearer "+a.tokens["viewer"])
	succeed(t, json.Unmarshal([]byte(document), w.document))

	// Reads come first: once a guess is published, the history says whether it changed a value, and listeners whether
	// they still have the content.
	var reads, writes []string
	for _, route := range slices.Compact(slices.Sorted(slices.Values(a.Routes()))) {
		if method, _, _ := strings.Cut(route, " "); method == http.MethodGet {
			reads = append(reads, route)
		} else if !slices.Contains([]string{"HEAD", "CONNECT", "OPTIONS", "TRACE"}, method) { // HEAD is like GET; no operation has the others
			writes = append(writes, route)
		}
	}
	w.sweep(reads)
	a.listener.Close()
	b.listener.Close()
	slices.Reverse(writes) // an import comes before its confirmation
	w.sweep(writes)
	shown := maps.Clone(w.served)
	maps.DeleteFunc(shown, func(_ string, content bool) bool { return !content })
	if len(w.served) < 150 || len(shown) < 15 {
		t.Errorf("only %d routes succeeded, and %d showed contents: the probes don't fit", len(w.served), len(shown))
	}

	clientA, clientB, published := grpcClients(t, a.Server)["config"], grpcClients(t, b.Server)["config"], false
	for _, typ := range a.srv.RequestTypes() {
		for _, user := range slices.Sorted(maps.Keys(twinUsers)) {
			for _, probe := range probes[:firstProbes] {
				answer := a.call(clientA, typ, user, probe)
				w.compare(typ, "as "+user+" with "+probe, answer, b.call(clientB, typ, user, probe))
				published = published || strings.HasPrefix(answer, "ConfigPublishResponse") && strings.Contains(answer, `"success":true`)
			}
		}
	}
	if !published {
		t.Error("no publish over gRPC succeeded")
	}

	// One change at a time, because the timing decides which changes share a notification.
	hookA, hookB := a.webhook(), b.webhook()
	for i, k := range []config.Key{twinKey("dev", "app.yaml"), twinKey("prod", "app.yaml")} {
		for _, s := range []*twin{a, b} {
			if guess := changeTo(k, twinContent(k.DataID, guessed+"now")); i == 0 {
				succeed(t, onlyError(s.Ops().Configs.Write(t.Context(), s.Ops().CallerOf(s.Users().User("editor"), ops.Origin{}), guess[0])))
			} else {
				s.Propose(t, "editor", ops.NewRequest{Title: "notified", Changes: guess})
			}
		}
		w.compare("notifications", k.String(), await.Receive(t, "a notification", hookA), await.Receive(t, "a notification", hookB))
	}

	for _, s := range []*twin{a, b} {
		s.seeded[twinKey("dev", "last")] = "last"
		s.reset()
	}
	for _, console := range []bool{false, true} {
		events := a.feeds("viewer", console)
		if w.compare("the feed", fmt.Sprint("console: ", console), events, b.feeds("viewer", console)); !strings.Contains(events, "config.published") {
			t.Errorf("the feed has no changes: %.500s", events)
		}
	}
}

// TestAnswersDontDependOnHiddenNames asks two servers that differ only in the name of a namespace from which a change was
// promoted, as a user who may read only its target.
func TestAnswersDontDependOnHiddenNames(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("sends too many requests for the race detector")
	}
	t.Parallel()
	w := twins{newTwin(t, guessed), newTwin(t, guessed), &apiDocument{}, map[string]bool{}, map[string]bool{}}
	var promoted config.Version
	for s, namespace := range map[*twin]string{w.a: guessed, w.b: unknown} {
		s.addUser("reader", "dev:*:*", "r")
		ctx, by, k := t.Context(), journal.Actor{User: "nacos"}, twinKey("dev", "key.pem")
		source, err := s.Configs().Publish(ctx, by, *s.request(twinKey(namespace, k.DataID), "promoted"))
		r := s.request(k, "promoted")
		r.Note.Origin = config.Origin{Namespace: namespace, Group: k.Group, DataID: k.DataID, Revision: source.Revision}
		succeed(t, err, onlyError(s.Configs().Publish(ctx, by, *r)))
		versions, err := s.Configs().Versions.List(ctx, k, 0, 1)
		succeed(t, err)
		promoted = versions[0]
	}
	_, document := httpDo(t, http.MethodGet, w.a.URL+"/nacre/openapi.json", "", "Authorization", "Bearer "+w.a.tokens["viewer"])
	succeed(t, json.Unmarshal([]byte(document), w.document))
	probe := fmt.Sprintf("dataId=key.pem&nid=%d&v=NOW&revision=NOW&q=&text=&find=&from=&target=", promoted.NID)
	probes := []string{probe + "&id=2&search=accurate", probe + fmt.Sprint("&id=", promoted.NID)}
	for _, route := range slices.Compact(slices.Sorted(slices.Values(w.a.Routes()))) {
		if strings.HasPrefix(route, http.MethodGet) {
			w.probe(route, "reader", strings.Contains(route, " /console"), probes)
		}
	}
	for _, route := range []string{"/nacos/v1/cs/history", "/nacos/v2/cs/history", "/nacos/v3/admin/cs/history", "/nacre/v1/versions"} {
		if _, served := w.served["GET "+route]; !served {
			t.Errorf("%s never succeeded: the probes don't fit", route)
		}
	}
}
