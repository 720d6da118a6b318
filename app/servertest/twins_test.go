package servertest

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/fasthttp/websocket"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/ops"
)

// All secrets of a twin start with one of these texts. Users guess those of the first twin, and never send the second.
const guessed, unknown = "Aq7xKp2m", "z4RvT9bW"

// twinHost is the host name in requests to both twins.
const twinHost = "nacre.test"

// twinTime is where the clocks of both twins start. Only signIn advances them.
var twinTime = time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)

var twinDataIDs = []string{"app.yaml", "key.pem", "license", "gone.properties", "store.db.password"}

// twinUsers maps the users who may not read secrets to their permission on everything.
var twinUsers = map[string]string{"viewer": "v", "editor": "vw", "writer": "w"}

// twin is one of two servers that differ only in their secrets.
type twin struct {
	*Server
	t      *testing.T
	secret string
	clock  *clock.Fixed
	client *http.Client
	// seeded has what each configuration must contain, "" if it must not exist, and `items` what reset last saw.
	seeded map[config.Key]string
	items  map[config.Key]*config.Item
	// The keys of these maps are users.
	tokens, sessions, csrf map[string]string
	// random has pairs of a text that the server chose at random, and its name.
	random                   []string
	set, upload, lastCSRF    string
	oldRevision, lastRequest uint64
	listener                 *delivery.Session
}

func twinKey(namespace, dataID string) config.Key {
	return config.Key{Namespace: namespace, Group: "shop", DataID: dataID}
}

// twinContent returns a content with secrets. Its visible part, if any, has the word "marigold".
func twinContent(dataID, secret string) string {
	switch dataID {
	case "key.pem":
		return "-----BEGIN PRIVATE KEY-----\n" + strings.Repeat(secret, 4) + "\n-----END PRIVATE KEY-----\n"
	case "license", "store.db.password":
		return secret + "\n"
	case "gone.properties":
		return "name=marigold\ndb.password=" + secret + "\n"
	}
	return strings.ReplaceAll(`name: marigold
db:
  password: SECRET
  url: jdbc:mysql://shop:SECRETurl@db/shop
users:
  - name: ann
    token: SECRETann
  - name: bob
    token: SECRETbob
`, "SECRET", secret)
}

func newTwin(t *testing.T, secret string) *twin {
	now := clock.NewFixed(twinTime)
	s := &twin{
		Server: Start(t, withAuth(true), AdminPassword(loginPassword), OnClock(now)), clock: now, t: t, secret: secret,
		client: &http.Client{Transport: &http.Transport{DisableCompression: true}, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }},
		seeded: map[config.Key]string{}, items: map[config.Key]*config.Item{}, tokens: map[string]string{}, sessions: map[string]string{}, csrf: map[string]string{},
	}
	t.Cleanup(s.client.CloseIdleConnections)
	_, status := httpDo(t, http.MethodGet, s.URL+"/nacre/v1/status", "", "Authorization", "Bearer "+s.adminToken("status"))
	node := regexp.MustCompile(`"name":"([^"]+)"`).FindStringSubmatch(status)[1]
	s.random = []string{s.Dir, "DIR", node, "NODE", node[:8], "NODE", strings.TrimPrefix(s.URL, "http://"), "ADDRESS"}
	for _, user := range slices.Sorted(maps.Keys(twinUsers)) {
		s.addUser(user, "*:*:*", twinUsers[user])
	}
	s.seed()
	return s
}

// addUser creates a user with one permission, a token and a session.
func (s *twin) addUser(user, resource, action string) {
	t, ctx, root := s.t, s.t.Context(), auth.Actor{User: "nacos"}
	succeed(t, s.Users().Accounts.AddUser(ctx, root, user, loginPassword, user),
		onlyError(s.Users().Accounts.Permit(ctx, root, false, auth.Permission{Role: user, Resource: resource, Action: action})))
	token, made, err := s.Users().APITokens.Create(ctx, root, auth.TokenRequest{Owner: user, Name: "ci", Access: apitoken.AccessWrite, Namespaces: []string{"*"}})
	succeed(t, err)
	s.tokens[user], s.random = token, append(s.random, made.ID, "TOKEN")
	s.signIn(user)
}

// signIn gives a user a console session, unless the last one is still valid.
func (s *twin) signIn(user string) {
	if _, _, ok := s.Users().Sessions.Find(s.sessions[user]); ok {
		return
	}
	s.clock.Add(time.Hour) // probes without a password may have locked the user
	session, err := s.Users().Logins.WithPassword(s.t.Context(), user, loginPassword, "127.0.0.2", "test")
	succeed(s.t, err)
	s.sessions[user], s.random = session, append(s.random, auth.SessionID(session), "SESSION")
	s.send(http.MethodGet, "/console/account", s.login(user, true), nil)
	s.csrf[user] = s.lastCSRF
}

func (s *twin) login(user string, console bool) http.Header {
	if console {
		return http.Header{"Cookie": {"nacre_session=" + s.sessions[user]}, "X-Csrf-Token": {s.csrf[user]}, "Origin": {"http://" + twinHost}, "Host": {twinHost}}
	}
	return http.Header{"Authorization": {"Bearer " + s.tokens[user]}}
}

func (s *twin) seed() {
	t, ctx, o := s.t, s.t.Context(), s.Ops()
	admin, by := o.CallerOf(s.Users().User("nacos"), ops.Origin{}), journal.Actor{User: "nacos"}
	for _, id := range []string{"dev", "test", "prod"} {
		status, body := httpDo(t, http.MethodPost, s.URL+"/nacre/v1/namespaces", fmt.Sprintf(`{"id":%q,"name":%[1]q}`, id),
			"Content-Type", "application/json", "Authorization", "Bearer "+s.adminToken(id))
		if status >= 300 {
			t.Fatal(status, body)
		}
	}
	succeed(t, onlyError(o.Rules.Save(ctx, admin, ops.RuleChange{Rule: schema.Rule{
		Name: "strong", Namespaces: []string{"*"}, Group: "*", DataID: "*.yaml", Enforced: true,
		Schema: `{"required":["name"],"properties":{"users":{"uniqueItems":true},"db":{"properties":{"password":{"type":"string","minLength":8}}}}}`,
	}})))
	change := func(k config.Key, suffix string) []ops.Change {
		return changeTo(k, twinContent(k.DataID, s.secret+suffix))
	}
	for _, suffix := range []string{"old", "now"} {
		var set []config.SetItem
		for _, dataID := range twinDataIDs {
			set = append(set, config.SetItem{Publish: s.request(twinKey("dev", dataID), twinContent(dataID, s.secret+suffix))})
		}
		out, err := s.Configs().ChangeSet(ctx, by, set)
		succeed(t, err)
		if suffix == "old" {
			s.oldRevision = out[0].Revision
		}
	}
	for _, dataID := range twinDataIDs {
		s.seeded[twinKey("dev", dataID)] = twinContent(dataID, s.secret+"now")
		s.seeded[twinKey("prod", dataID)] = twinContent(dataID, s.secret+"now")
		// Only the first twin has the same secrets in two namespaces.
		s.seeded[twinKey("test", dataID)] = twinContent(dataID, s.secret+map[string]string{guessed: "now", unknown: "own"}[s.secret])
	}
	s.seeded[twinKey("dev", "gone.properties")] = ""
	s.reset()
	versions, err := s.Configs().Versions.List(ctx, twinKey("dev", "key.pem"), 0, 1)
	succeed(t, err, s.Requests().SetPolicy(ctx, review.Actor{User: "nacos"}, "prod", true))
	s.set = versions[0].Set

	prod := twinKey("prod", "app.yaml")
	closed := s.Propose(t, "nacos", ops.NewRequest{Title: "closed", Changes: change(prod, "off")})
	succeed(t, actOn(t, s.Server, "nacos", closed.ID, review.ActWithdraw))
	s.Propose(t, "nacos", ops.NewRequest{Title: "open", Changes: change(prod, "new")})
	s.Propose(t, "editor", ops.NewRequest{Title: "guess", Changes: changeTo(prod, twinContent(prod.DataID, guessed+"now"))})
	s.lastRequest = s.Propose(t, "editor", ops.NewRequest{Title: "guess", Changes: changeTo(twinKey("prod", "license"), twinContent("license", guessed+"now"))}).ID

	app := twinKey("dev", "app.yaml")
	guess := changeTo(app, twinContent(app.DataID, guessed+"now"))[0]
	guess.IfRevision = s.Configs().Item(app).Formal.Revision
	succeed(t, onlyError(o.Drafts.Save(ctx, admin, change(app, "wip")[0], 0)),
		onlyError(o.Drafts.Save(ctx, o.CallerOf(s.Users().User("editor"), ops.Origin{}), guess, 0)))
	s.listener = s.Delivery().Open(delivery.Client{ID: "c1", Transport: delivery.GRPC, IP: "127.0.0.5", App: "shop", ConnectedMs: twinTime.UnixMilli()}, silentClient{})
	succeed(t, onlyError(s.listener.Listen([]delivery.Watch{
		{Key: app, MD5: config.MD5([]byte(s.seeded[app]))},
		{Key: twinKey("dev", "license"), MD5: config.MD5([]byte(twinContent("license", s.secret+"old")))},
	})))
}

func (s *twin) adminToken(name string) string {
	token, _, err := s.Users().APITokens.Create(s.t.Context(), auth.Actor{User: "nacos"}, auth.TokenRequest{Owner: "nacos", Name: name, Access: apitoken.AccessAdmin})
	succeed(s.t, err)
	return token
}

func (s *twin) request(k config.Key, content string) *config.PublishRequest {
	r := &config.PublishRequest{Key: k, Content: []byte(content)}
	if k.DataID == "license" {
		r.Tags = []string{config.TagSecret}
	} else if k.DataID == "app.yaml" {
		r.Type = "yaml"
	}
	return r
}

// reset gives the changed configurations their secrets back. Otherwise, a published guess would make the twins equal.
func (s *twin) reset() {
	ctx, by := s.t.Context(), journal.Actor{User: "nacos"}
	// A timer would close the requests of probes when they become outdated, at different moments on the twins. No probe
	// changes what the seeded requests are based on.
	for _, r := range s.Requests().All() {
		if r.ID > s.lastRequest && !r.Status.IsClosed() {
			succeed(s.t, onlyError(s.Requests().Act(ctx, review.Actor{User: r.Author}, r.ID, review.Action{Name: review.ActWithdraw})))
		}
	}
	for _, k := range slices.SortedFunc(maps.Keys(s.seeded), func(a, b config.Key) int { return strings.Compare(a.String(), b.String()) }) {
		if last, seen := s.items[k]; seen && last == s.Configs().Item(k) {
			continue
		}
		if content := s.seeded[k]; content == "" {
			succeed(s.t, onlyError(s.Configs().Remove(ctx, by, k, "", config.Note{})))
		} else if it := s.Configs().Item(k); it == nil || it.Formal == nil || string(it.Formal.Content) != content || s.items[k] != nil {
			succeed(s.t, onlyError(s.Configs().Publish(ctx, by, *s.request(k, content))))
		}
		if k == twinKey("dev", "app.yaml") {
			r := s.request(k, twinContent(k.DataID, s.secret+"try"))
			r.Gray = &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.9")}
			succeed(s.t, onlyError(s.Configs().Publish(ctx, by, *r)))
		}
		s.items[k] = s.Configs().Item(k)
	}
}

// send returns a response, and its text with status and headers. It doesn't wait for the events of a stream.
func (s *twin) send(method, target string, header http.Header, body []byte) (*http.Response, string) {
	req, err := http.NewRequestWithContext(s.t.Context(), method, s.URL+target, bytes.NewReader(body))
	succeed(s.t, err)
	req.Header, req.Host = header, twinHost
	res, err := s.client.Do(req)
	succeed(s.t, err)
	defer res.Body.Close()
	var text strings.Builder
	text.WriteString(res.Status + "\n")
	// The date is that of the machine, and the length includes random texts.
	succeed(s.t, res.Header.WriteSubset(&text, map[string]bool{"Date": true, "Content-Length": true}))
	if res.Header.Get("Content-Type") != "text/event-stream" {
		succeed(s.t, onlyError(io.Copy(&text, res.Body)))
	}
	page := text.String()
	if _, rest, ok := strings.Cut(page, `name="csrf" content="`); ok { // masked with random bytes for each page
		s.lastCSRF, _, _ = strings.Cut(rest, `"`)
		page = strings.ReplaceAll(page, s.lastCSRF, "CSRF")
	}
	return res, page
}

var randomTexts = regexp.MustCompile(strings.Join([]string{
	`name="(csrf|entry)" value="[^"]+"`,               // tokens against forged forms
	`name="input-key" content="[^"]+"`,                // masked with random bytes
	`Nacre-Form-Token: [\w-]+\.[\w-]+`,                // the same
	`nacre_(flash|entry)=[^;]+`,                       // their cookie, and a message signed with the session, which the next page shows
	`-[0-9a-f]{12}\b`,                                 // IDs of change sets
	`_127\.0\.0\.1_\d+`,                               // ports in the IDs of connections
	`(\b|%3D)[A-Z2-7]{26}\b`,                          // IDs of uploads
	`\b([A-Z2-7]{32}|[A-Z2-7]{4}( [A-Z2-7]{4}){7})\b`, // a new second factor
	` d="M4 4h1v1h[^"]+"`,                             // and its QR code
	`\b[0-9.]+ [KMGT]iB free\b`,                       // the disk, which other tests write to
}, "|"))

// normal returns a line of a response without what is random.
func (s *twin) normal(line string) string {
	for i := 0; i < len(s.random); i += 2 {
		line = strings.ReplaceAll(line, s.random[i], s.random[i+1])
	}
	return randomTexts.ReplaceAllString(line, "RANDOM")
}

// feeds returns what a user gets from both kinds of feed, from the first event to that of the configuration "last".
func (s *twin) feeds(user string, console bool) string {
	var text strings.Builder
	ctx, cancel := context.WithTimeout(s.t.Context(), await.Limit)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+"/nacre/v1/feed?since=0", nil)
	succeed(s.t, err)
	req.Header, req.Host = s.login(user, console), twinHost
	res, err := s.client.Do(req)
	succeed(s.t, err)
	defer res.Body.Close()
	for lines := bufio.NewScanner(res.Body); lines.Scan() && !strings.Contains(lines.Text(), `"last"`); {
		text.WriteString(lines.Text() + "\n")
	}
	socket, refusal, err := websocket.DefaultDialer.DialContext(ctx, "ws"+strings.TrimPrefix(s.URL, "http")+"/ws/feed?since=0", req.Header)
	if refusal == nil {
		s.t.Fatal(err)
	}
	defer refusal.Body.Close()
	if text.WriteString(refusal.Status + "\n"); err != nil {
		return s.renumbered(text.String())
	}
	defer socket.Close()
	succeed(s.t, socket.SetReadDeadline(time.Now().Add(await.Limit)))
	for message := []byte(nil); !bytes.Contains(message, []byte(`"dataId":"last"`)); {
		_, message, err = socket.ReadMessage()
		succeed(s.t, err)
		text.WriteString(strings.ReplaceAll(string(message), "},{", "}\n{") + "\n")
	}
	return s.renumbered(text.String())
}

var eventNumber = regexp.MustCompile(`\b\d{16}\b`)

// renumbered counts the events of a feed from its first number, which depends on the node's random ID.
func (s *twin) renumbered(events string) string {
	first, err := strconv.ParseInt(eventNumber.FindString(events), 10, 64)
	succeed(s.t, err)
	return eventNumber.ReplaceAllStringFunc(events, func(text string) string {
		number, err := strconv.ParseInt(text, 10, 64)
		succeed(s.t, err)
		return strconv.FormatInt(number-first, 10)
	})
}

// webhook adds a target for all notifications, and returns the bodies that it receives.
func (s *twin) webhook() <-chan string {
	bodies := make(chan string, 100)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a part would fail the comparison
		bodies <- string(body)
	}))
	s.t.Cleanup(receiver.Close)
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Events: notify.Types, Namespaces: []string{"dev", "prod"}, Language: "en"}
	succeed(s.t, onlyError(s.Notify().Save(s.t.Context(), journal.Actor{User: "nacos"}, target, notify.Secrets{URL: receiver.URL}, true)))
	return bodies
}
