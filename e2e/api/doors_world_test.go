package api

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// The administrators of every site.
const operator, colleague = "nacos", "colleague"

// site is a server on which worlds live side by side.
type site struct {
	*servertest.Server
	transport *http.Transport
	worlds    int
	// These keep the logins of users, because a login costs more than a write.
	tokens   map[string]string
	sessions map[string][]*http.Cookie
}

func newSite(t *testing.T, a *action) *site {
	s := &site{transport: &http.Transport{DisableCompression: true}, tokens: map[string]string{}, sessions: map[string][]*http.Cookie{}}
	if a.start != nil {
		s.Server = a.start(t)
	} else {
		s.Server = start(t)
	}
	t.Cleanup(s.transport.CloseIdleConnections)
	if err := s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: operator}, colleague, password, auth.RoleAdmin); err != nil {
		t.Fatal(err)
	}
	return s
}

// world is a new namespace in the starting state of an action. Rows also use {ns} in the names of users and other things
// outside namespaces, so that worlds don't meet.
type world struct {
	*site
	t      *testing.T
	action *action
	ns     string
	vars   map[string]string
}

func (s *site) newWorld(t *testing.T, a *action) *world {
	s.worlds++
	w := &world{site: s, t: t, action: a, ns: fmt.Sprintf("world%04d", s.worlds)}
	tomorrow := time.Now().UTC().Add(24 * time.Hour).Truncate(time.Minute)
	w.vars = map[string]string{
		"ns": w.ns, "password": password,
		"tomorrow": tomorrow.Format("2006-01-02T15:04"), "tomorrowMs": strconv.FormatInt(tomorrow.UnixMilli(), 10),
	}
	w.call("POST /namespaces", `{"id":"{ns}","name":"{ns}"}`)
	if a.given != nil {
		a.given(w)
	}
	return w
}

// set defines the variable {name}.
func (w *world) set(name string, value any) { w.vars[name] = fmt.Sprint(value) }

var variable = regexp.MustCompile(`\{[a-zA-Z0-9]+\}`)

// expand replaces the variables in a text.
func (w *world) expand(text string) string {
	return variable.ReplaceAllStringFunc(text, func(name string) string {
		value, isSet := w.vars[name[1:len(name)-1]]
		if !isSet {
			w.t.Fatalf("the variable %s in %q is not set", name, text)
		}
		return value
	})
}

// stored returns the state of the world, without the name by which it differs from other worlds.
func (w *world) stored() string {
	return strings.ReplaceAll(w.action.stored(w), w.ns, "{ns}") + "\n"
}

// token returns an access token of a user whose password is `password`.
func (w *world) token(user string) string {
	if w.tokens[user] == "" {
		login := url.Values{"username": {user}, "password": {password}}
		status, text := w.do(w.newRequest("POST /nacos/v1/auth/login", login.Encode()))
		var answer struct{ AccessToken string }
		if err := json.Unmarshal([]byte(text), &answer); err != nil || answer.AccessToken == "" {
			w.t.Fatalf("login of %s: want a token, got %d %s", user, status, text)
		}
		w.tokens[user] = answer.AccessToken
	}
	return w.tokens[user]
}

// newRequest returns a request without a login. For `route`, see door.
func (w *world) newRequest(route, body string) *http.Request {
	method, target, _ := strings.Cut(route, " ")
	contentType := "application/x-www-form-urlencoded"
	if !strings.HasPrefix(target, "/nacos/") {
		target = "/nacre/v1" + target
		contentType = "application/json"
	}
	req, err := http.NewRequestWithContext(w.t.Context(), method, w.URL+target, strings.NewReader(body))
	if err != nil {
		w.t.Fatal(err)
	}
	if body != "" {
		req.Header.Set("Content-Type", contentType)
	}
	return req
}

func (w *world) do(req *http.Request) (status int, text string) {
	res, err := (&http.Client{Transport: w.transport, Timeout: await.Limit}).Do(req)
	if err != nil {
		w.t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		w.t.Fatal(err)
	}
	return res.StatusCode, string(body)
}

func (w *world) request(user, route, body string) (status int, text string) {
	req := w.newRequest(w.expand(route), w.expand(body))
	req.Header.Set("Authorization", "Bearer "+w.token(w.expand(user)))
	if user == colleague && strings.HasPrefix(route, "PUT /config?") { // their hot fixes arrive also where an approval is required
		req.Header.Set("Nacre-Reason", "hot fix")
	}
	return w.do(req)
}

// answer is the JSON of a response.
type answer struct{ value any }

func parseAnswer(text string) answer {
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	var value any
	if d.Decode(&value) != nil {
		return answer{text}
	}
	return answer{value}
}

// at returns the value at a path such as "changes.0.revision", or nil.
func (a answer) at(path string) any {
	value := a.value
	for part := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		list, _ := value.([]any)
		value = object[part]
		if i, err := strconv.Atoi(part); err == nil && i < len(list) {
			value = list[i]
		}
	}
	return value
}

// list returns the items of the list at a path.
func (a answer) list(path string) (items []answer) {
	values, _ := a.at(path).([]any)
	for _, value := range values {
		items = append(items, answer{value})
	}
	return items
}

// line returns the answer for a description of what is stored. It leaves out empty fields and those in `omit`. Of
// revisions, times and numeric IDs, which differ between worlds, it shows only that they are set.
func (a answer) line(omit ...string) string {
	text, _ := json.Marshal(withoutVarying(a.value, omit)) // parsed JSON can always be encoded
	return string(text) + "\n"
}

var varying = regexp.MustCompile(`^(nid|change|set|request|revision|\w+Revision|\w+Ms)$`)

func withoutVarying(value any, omit []string) any {
	switch value := value.(type) {
	case []any:
		out := make([]any, len(value))
		for i := range value {
			out[i] = withoutVarying(value[i], omit)
		}
		return out
	case map[string]any:
		out := map[string]any{}
		for key, field := range value {
			_, isNumber := field.(json.Number)
			switch {
			case slices.Contains(omit, key), isEmpty(field):
			case varying.MatchString(key), key == "id" && isNumber:
				out[key] = "…"
			default:
				out[key] = withoutVarying(field, omit)
			}
		}
		return out
	}
	return value
}

func isEmpty(value any) bool {
	if list, isList := value.([]any); isList {
		return len(list) == 0
	}
	return value == nil || value == "" || value == false || value == json.Number("0")
}

// call sends a request as the operator, which must succeed.
func (w *world) call(route, body string) answer {
	w.t.Helper()
	return w.callAs(operator, route, body)
}

func (w *world) callAs(user, route, body string) answer {
	w.t.Helper()
	status, text := w.request(user, route, body)
	if status != http.StatusOK {
		w.t.Fatalf("%s %s: want 200, got %d %s", route, body, status, text)
	}
	return parseAnswer(text)
}

// get reads a path below /nacre/v1. If nothing is found there, the answer is empty.
func (w *world) get(path string) answer {
	w.t.Helper()
	status, text := w.request(operator, "GET "+path, "")
	if status == http.StatusNotFound {
		return answer{}
	}
	if status != http.StatusOK {
		w.t.Fatalf("GET %s: want 200 or 404, got %d %s", path, status, text)
	}
	return parseAnswer(text)
}

// publish publishes a content in the default group, and returns its revision.
func (w *world) publish(user, dataID, content string) any {
	w.t.Helper()
	body, _ := json.Marshal(map[string]string{"content": content}) // strings can always be encoded
	return w.callAs(user, "PUT /config?namespace={ns}&dataId="+dataID, string(body)).at("revision")
}

// storedConfigs describes the configurations of the world with their canaries and history, and its requests and rollouts.
func storedConfigs(w *world) string { return configsIn(w, w.ns) }

func configsIn(w *world, ns string) string {
	var out strings.Builder
	names := []string{"group=DEFAULT_GROUP&dataId=app.yaml"} // the list omits it if it is deleted, or has only canaries
	for _, row := range w.get("/configs?namespace=" + ns).list("configs") {
		names = append(names, fmt.Sprintf("group=%s&dataId=%s", row.at("group"), row.at("dataId")))
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		query := "?namespace=" + ns + "&" + name
		out.WriteString("file " + w.get("/config"+query).line("md5", "modifiedFrom"))
		var history []string
		for _, v := range w.get("/versions" + query).list("versions") {
			history = append(history, fmt.Sprintf("version %s %s %q %s by %s %q\n",
				name, v.at("md5"), v.at("grayName"), v.at("kind"), v.at("operator"), typedComment(v)))
		}
		// As in Nacos, the history records a publish of the same content, which is no change.
		out.WriteString(strings.Join(slices.Compact(history), ""))
	}
	for _, r := range w.get("/requests?namespace=" + ns).list("requests") {
		out.WriteString("request " + r.line("rollout"))
	}
	for _, r := range w.get("/rollouts?namespace=" + ns).list("rollouts") {
		out.WriteString("rollout " + r.line("id"))
	}
	return out.String()
}

// typedComment returns the comment of a version, unless the console has generated it as a summary, which it does if the user
// gives none. Summaries start with a capital letter, and the table's own comments don't.
func typedComment(version answer) string {
	comment, _ := version.at("comment").(string)
	if first, _ := utf8.DecodeRuneInString(comment); unicode.IsUpper(first) {
		return ""
	}
	return comment
}
