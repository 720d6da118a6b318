package servertest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/review"
)

// followOutput is the JSON output of nacre migrate follow.
type followOutput struct {
	Configs, Namespaces int
	Changes             []struct{ Result, Namespace, Group, DataID string }
	Differences         []struct{ Namespace, Group, DataID, Reason string }
	Kinds               []struct {
		Kind      string
		New, Same int
	}
	Problems []struct{ Kind, Name, State, Reason string }
}

// summary lists changes and differences in a short form.
func (f *followOutput) summary() string {
	var all []string
	for _, c := range f.Changes {
		all = append(all, c.Result+" "+c.Namespace+"/"+c.DataID)
	}
	for _, d := range f.Differences {
		all = append(all, "differs "+d.Namespace+"/"+d.DataID+" "+d.Reason)
	}
	return strings.Join(all, "; ")
}

// follow runs nacre migrate follow once.
func follow(t *testing.T, source string, s *Server, args ...string) (followOutput, int) {
	t.Helper()
	var out, errOut bytes.Buffer
	args = append([]string{"migrate", "follow", source, "--once", "-o", "json", "--server", s.URL}, args...)
	code := cli.Main(t.Context(), args, cli.Env{Stdout: &out, Stderr: &errOut, Environ: []string{"NACRE_PASSWORD=" + newPassword, "NACOS_PASSWORD=" + loginPassword}})
	var f followOutput
	if err := json.Unmarshal(out.Bytes(), &f); err != nil {
		t.Fatalf("exit %d: %v; %s%s", code, err, out.String(), errOut.String())
	}
	return f, code
}

// asNacos2 returns the address of a proxy for s without the v3 API, which Nacos up to 2.x doesn't have.
func asNacos2(t *testing.T, s *Server) string {
	target, err := url.Parse(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	proxy := proxyTo(target)
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/nacos/v3/") {
			http.Error(w, `{"status":404,"error":"Not Found"}`, http.StatusNotFound)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(old.Close)
	return old.URL
}

// publishAll publishes a configuration with all attributes, like the console of Nacos.
func publishAll(t *testing.T, s *Server, tenant, dataID, content, desc string) {
	t.Helper()
	form := url.Values{"dataId": {dataID}, "group": {"g"}, "tenant": {tenant}, "content": {content}, "desc": {desc}, "type": {"yaml"}, "appName": {"shop"},
		"config_tags": {"a,b"}, "username": {"nacos"}, "password": {loginPassword}}
	if status, body := httpDo(t, http.MethodPost, s.URL+"/nacos/v1/cs/configs", form.Encode(), "Content-Type", "application/x-www-form-urlencoded"); status != http.StatusOK {
		t.Fatalf("publishing %s: %d %s", dataID, status, body)
	}
}

// has checks the content and description of a configuration, and that it has the other attributes of
// publishAll.
func (s *Server) has(t *testing.T, namespace, dataID, content, desc string) {
	t.Helper()
	status, body := httpDo(t, http.MethodGet, s.URL+"/nacre/v1/config?group=g&namespace="+namespace+"&dataId="+url.QueryEscape(dataID), "")
	var c struct {
		Content, Type, AppName, Desc string
		Tags                         []string
	}
	if err := json.Unmarshal([]byte(body), &c); status != http.StatusOK || err != nil {
		t.Errorf("%s: %d %s", dataID, status, body)
	} else if c.Content != content || c.Desc != desc || c.Type != "yaml" || c.AppName != "shop" || !slices.Equal(c.Tags, []string{"a", "b"}) {
		t.Errorf("%s was copied as %+v", dataID, c)
	}
}

func TestFollowSkipsApprovalOnlyWithEmergency(t *testing.T) {
	t.Parallel()
	from, to := Start(t, AdminPassword(loginPassword), withAuth(true)), Start(t, AdminPassword(newPassword), withAuth(true))
	succeed(t, to.Requests().SetPolicy(t.Context(), review.Actor{User: "nacos"}, "public", true))
	publishAll(t, from, "", "a.yaml", "x: 1", "")
	if f, code := follow(t, from.URL, to); code != cli.ExitDiffers || !strings.Contains(f.summary(), "--emergency REASON") {
		t.Errorf("without a reason: exit %d, %s", code, f.summary())
	}
	if f, code := follow(t, from.URL, to, "--emergency", "migration"); code != cli.ExitOK || f.summary() != "created public/a.yaml" {
		t.Errorf("with a reason: exit %d, %s", code, f.summary())
	}
	publishAll(t, from, "", "a.yaml", "x: 2", "")
	if f, code := follow(t, from.URL, to, "--emergency", "migration"); code != cli.ExitOK || f.summary() != "updated public/a.yaml" {
		t.Errorf("the copy counts as a local change: exit %d, %s", code, f.summary())
	}
}

func TestFollowCopiesFromNacos(t *testing.T) {
	t.Parallel()
	for name, address := range map[string]func(*testing.T, *Server) string{
		"API v3": func(_ *testing.T, s *Server) string { return s.URL },
		"API v1": asNacos2,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			from, to := Start(t, AdminPassword(loginPassword), withAuth(true)), Start(t)
			source := address(t, from)
			if status, body := httpDo(t, http.MethodPost, from.URL+"/nacos/v1/console/namespaces", "customNamespaceId=dev&namespaceName=Development&namespaceDesc=of+the+shop&username=nacos&password="+url.QueryEscape(loginPassword),
				"Content-Type", "application/x-www-form-urlencoded"); status != http.StatusOK {
				t.Fatal(status, body)
			}
			const odd = "x: \"ä <&>\u2028\"\r\n\ttail  \n"
			publishAll(t, from, "", "a.yaml", odd, "first")
			publishAll(t, from, "dev", "a.yaml", "x: 2", "")
			publishAll(t, from, "dev", "gone.yaml", "x: 3", "")
			to.mustPublish(t, "own.yaml", "x: 4")

			if f, code := follow(t, source, to, "--dry-run"); code != cli.ExitDiffers || len(f.Changes) != 3 {
				t.Errorf("dry run: exit %d, %s", code, f.summary())
			}
			if f, code := follow(t, source, to); code != cli.ExitOK || f.summary() != "created dev/a.yaml; created dev/gone.yaml; created public/a.yaml" || f.Configs != 3 || f.Namespaces != 2 {
				t.Errorf("first run: exit %d, %+v", code, f)
			}
			to.has(t, "public", "a.yaml", odd, "first")
			to.has(t, "dev", "a.yaml", "x: 2", "")
			if _, body := httpDo(t, http.MethodGet, to.URL+"/nacre/v1/namespaces/dev", ""); !strings.Contains(body, `"name":"Development","desc":"of the shop"`) {
				t.Errorf("the namespace was copied as %s", body)
			}
			if f, code := follow(t, source, to); code != cli.ExitOK || f.summary() != "" {
				t.Errorf("nothing changed: exit %d, %s", code, f.summary())
			}

			// Change only an attribute, change a configuration on both sides, and delete some at the source.
			publishAll(t, from, "", "a.yaml", odd, "second")
			publishAll(t, from, "dev", "a.yaml", "x: 5", "")
			publishAll(t, to, "dev", "a.yaml", "x: 6", "")
			for _, query := range []string{"tenant=dev&dataId=gone.yaml", "dataId=own.yaml"} {
				if status, body := httpDo(t, http.MethodDelete, from.URL+"/nacos/v1/cs/configs?group=g&username=nacos&password="+url.QueryEscape(loginPassword)+"&"+query, ""); status != http.StatusOK {
					t.Fatal(status, body)
				}
			}
			if f, code := follow(t, source, to); code != cli.ExitDiffers || !strings.HasPrefix(f.summary(), "deleted dev/gone.yaml; updated public/a.yaml; differs dev/a.yaml changed on this server") {
				t.Errorf("after changes: exit %d, %s", code, f.summary())
			}
			to.has(t, "public", "a.yaml", odd, "second")
			to.has(t, "dev", "a.yaml", "x: 6", "")
			if err := to.holds(t, "own.yaml", "x: 4"); err != nil {
				t.Error(err)
			}
			if f, code := follow(t, source, to, "--overwrite"); code != cli.ExitOK || f.summary() != "updated dev/a.yaml" {
				t.Errorf("with --overwrite: exit %d, %s", code, f.summary())
			}
			to.has(t, "dev", "a.yaml", "x: 5", "")
		})
	}
}

// TestFollowDoesNotDeleteLocallyChangedConfig changes a configuration while the command checks whether to
// delete it.
func TestFollowDoesNotDeleteLocallyChangedConfig(t *testing.T) {
	t.Parallel()
	from, to := Start(t), Start(t)
	target, err := url.Parse(from.URL)
	if err != nil {
		t.Fatal(err)
	}
	var deleted atomic.Bool
	proxy := proxyTo(target)
	source := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/nacos/v3/admin/cs/config" && r.URL.Query().Get("dataId") == "a" && deleted.Load() {
			if status, body := to.publish(t, "a", "own"); status != http.StatusOK {
				t.Errorf("publish: %d %s", status, body)
			}
		}
		proxy.ServeHTTP(w, r)
	}))
	defer source.Close()
	from.mustPublish(t, "a", "copied")
	from.mustPublish(t, "b", "copied")
	if f, code := follow(t, source.URL, to); code != cli.ExitOK || len(f.Changes) != 2 {
		t.Fatalf("exit %d, %s", code, f.summary())
	}
	if status, body := httpDo(t, http.MethodDelete, from.URL+"/nacos/v1/cs/configs?group=g&dataId=a", ""); status != http.StatusOK {
		t.Fatal(status, body)
	}
	deleted.Store(true)
	if f, code := follow(t, source.URL, to); code != cli.ExitDiffers || !strings.HasPrefix(f.summary(), "differs public/a ") {
		t.Errorf("exit %d, %s", code, f.summary())
	}
	if err := to.holds(t, "a", "own"); err != nil {
		t.Error(err)
	}
}

// TestFollowCutoverLosesNoChange moves running clients from one server to the other while configurations
// change.
func TestFollowCutoverLosesNoChange(t *testing.T) {
	t.Parallel()
	from, to := Start(t), Start(t)
	front := httptest.NewServer(nil) // the address that the clients know
	defer front.Close()
	var mu sync.Mutex
	current := from
	front.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		target, err := url.Parse(current.URL)
		mu.Unlock()
		if err != nil {
			t.Error(err)
		}
		proxyTo(target).ServeHTTP(w, r)
	})

	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan int)
	go func() {
		ended <- cli.Main(ctx, []string{"migrate", "follow", from.URL, "--server", to.URL, "--interval=100ms"}, cli.Env{Stdout: t.Output(), Stderr: t.Output()})
	}()
	const configs, changes = 5, 20
	name := func(i int) string { return string(rune('a' + i%configs)) }
	for i := range changes {
		from.mustPublish(t, name(i), fmt.Sprint("value ", i))
	}
	await.Until(t, func() error {
		for i := range configs {
			if err := to.holds(t, name(i), fmt.Sprint("value ", changes-configs+i)); err != nil {
				return err
			}
		}
		return nil
	})

	// A client that is stale at the cutover must still get the new value.
	from.mustPublish(t, "a", "last at Nacos")
	stop()
	if code := <-ended; code != cli.ExitOK {
		t.Errorf("following ended with %d", code)
	}
	if f, code := follow(t, from.URL, to); code != cli.ExitOK {
		t.Errorf("the last comparison: exit %d, %s", code, f.summary())
	}
	mu.Lock()
	current = to
	mu.Unlock()
	client := &Server{URL: front.URL}
	if status, body := poll(t, client, "value 15"); status != http.StatusOK || body != "a%02g%01\n" {
		t.Errorf("a client with the value of before is answered %d %q", status, body)
	}
	if got, err := read(client, "a"); err != nil || got != "last at Nacos" {
		t.Errorf("it reads %q, %v", got, err)
	}
	changed := make(chan error)
	go func() {
		status, body := poll(t, client, "last at Nacos")
		if status != http.StatusOK || body != "a%02g%01\n" {
			changed <- errors.New("the poll ended with " + fmt.Sprint(status, body))
		}
		close(changed)
	}()
	to.mustPublish(t, "a", "first at Nacre")
	if err := <-changed; err != nil {
		t.Error(err)
	}
}

// TestFollowReadsOnlyWhatChanges counts the requests at the source.
func TestFollowReadsOnlyWhatChanges(t *testing.T) {
	t.Parallel()
	from, to := Start(t), Start(t)
	for i := range 20 {
		from.mustPublish(t, fmt.Sprint("c", i), "v")
	}
	if f, code := follow(t, from.URL, to); code != cli.ExitOK || len(f.Changes) != 20 {
		t.Fatalf("exit %d, %s", code, f.summary())
	}
	target, err := url.Parse(from.URL)
	if err != nil {
		t.Fatal(err)
	}
	var lists, reads, readsOfChanged atomic.Int64
	proxy := proxyTo(target)
	counted := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/nacos/v3/admin/cs/history/configs":
			lists.Add(1)
		case "/nacos/v3/admin/cs/config":
			reads.Add(1)
			if r.URL.Query().Get("dataId") == "c7" {
				readsOfChanged.Add(1)
			}
		}
		proxy.ServeHTTP(w, r)
	}))
	defer counted.Close()
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan int)
	go func() {
		ended <- cli.Main(ctx, []string{"migrate", "follow", counted.URL, "--server", to.URL, "--interval=100ms"}, cli.Env{Stdout: t.Output(), Stderr: t.Output()})
	}()
	calm, since := int64(0), int64(0)
	await.Until(t, func() error { // wait until reads stop; recent changes are read repeatedly
		if n := reads.Load(); n != calm {
			calm, since = n, lists.Load()
		}
		if lists.Load() < since+3 {
			return fmt.Errorf("%d reads for %d lists", reads.Load(), lists.Load())
		}
		return nil
	})
	listsBefore, changedBefore := lists.Load(), readsOfChanged.Load()
	from.mustPublish(t, "c7", "changed")
	await.Until(t, func() error { return to.holds(t, "c7", "changed") })
	stop()
	if code := <-ended; code != cli.ExitOK {
		t.Errorf("following ended with %d", code)
	}
	counted.Close() // waits for requests in flight
	// The changed configuration is read once per round until it has settled. One round may have begun earlier.
	rounds, changed := lists.Load()-listsBefore+1, readsOfChanged.Load()-changedBefore
	if others := reads.Load() - calm - changed; others > 0 || changed > rounds {
		t.Errorf("one change took %d reads of it and %d of other configurations, in %d rounds", changed, others, rounds)
	}
}

func TestFollowDryRunReportsRefusals(t *testing.T) {
	t.Parallel()
	from, to := Start(t, AdminPassword(loginPassword), withAuth(true)), Start(t, With(func(s *settings.Settings) { s.MaxConfigSize = 1024 }))
	publishAll(t, from, "", "large.yaml", "x: "+strings.Repeat("a", 2000), "")
	publishAll(t, from, "", "small.yaml", "x: 1", "")
	dry, code := follow(t, from.URL, to, "--dry-run")
	if code != cli.ExitDiffers || !strings.HasPrefix(dry.summary(), "created public/small.yaml; differs public/large.yaml") {
		t.Errorf("dry run: exit %d, %s", code, dry.summary())
	}
	if done, _ := follow(t, from.URL, to); done.summary() != dry.summary() {
		t.Errorf("the dry run said %s, the real run %s", dry.summary(), done.summary())
	}
}
