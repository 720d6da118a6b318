package console_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/signin"
)

// Opening any page prepares the index, so that even the first search doesn't have to read all configurations.
func TestPagePreparesSearchIndex(t *testing.T) {
	t.Parallel()
	const configs = 20
	s := signedIn(t)
	for i := range configs - 1 {
		s.publish("public", "g", fmt.Sprint("hay", i), "straw", "alice")
	}
	s.publish("public", "g", "wanted", "needle", "alice")

	// The page gets an index that counts its reads.
	var reads atomic.Int64
	index := search.New(search.Source{Each: s.Configs().Each, Get: func(k config.Key) *config.Item {
		reads.Add(1)
		return s.Configs().Item(k)
	}})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var running sync.WaitGroup
	running.Go(func() { _ = index.Run(ctx) })
	namespaces, _ := namespace.New(s.clock, namespace.Options{})
	app := fiber.New()
	page.Register(app, page.Deps{
		Ops: ops.New(ops.Deps{Users: s.Users(), Configs: s.Configs(), Search: index, Namespaces: namespaces, Timeline: timeline.New()}), ClientIP: (*fiber.Ctx).IP, Clock: s.clock, Ready: func() error { return nil },
	}, signin.Require, &signin.Section)

	req := httptest.NewRequest(http.MethodGet, "/console/account", nil)
	req.Host = strings.TrimPrefix(s.url, "http://")
	req.Header.Set("Cookie", s.cookies())
	res, err := app.Test(req, int(await.Limit.Milliseconds()))
	if err != nil || res.StatusCode != http.StatusOK {
		t.Fatal(res, err)
	}
	res.Body.Close()
	await.True(t, "the index has read all configurations", func() bool { return reads.Load() >= configs })
	stop()
	running.Wait()

	reads.Store(0)
	q, err := search.Parse("needle", 0)
	if err != nil {
		t.Fatal(err)
	}
	if found, err := index.Find(t.Context(), q, 1, 10); err != nil || found.Total != 1 {
		t.Fatalf("found %d configurations, want 1: %v", found.Total, err)
	}
	if n := reads.Load(); n > 2 { // the result is read once to match it and once to return it
		t.Errorf("the first search made %d reads for 1 result among %d configurations", n, configs)
	}
}

func TestStarFindsDataIDs(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "logback.xml", "<a/>", "alice")
	s.publish("public", "g", "shop.yml", "mappers: sql/*.xml", "alice")
	s.get(page.ListURL("public", "*.xml", false)).is(200, "logback").hides("shop.yml")
	s.get(page.ListURL("public", `"*.xml"`, false)).is(200, "shop.yml").hides("logback")
	s.get("/console/find?q=*.xml").is(200, "logback.xml").hides("shop.yml")
	s.get("/console/activity?ns=public&q=log*.xml").is(200, "logback.xml")
}

func TestSearchListsNamesBeforeContents(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for i := range 110 {
		s.publish("public", "g", fmt.Sprintf("gateway-%03d.yml", i), "route: ruoyi-job", admin)
	}
	s.publish("public", "g", "ruoyi-job.yml", "port: 1", admin)
	page := text(s.get("/console/configs?ns=public&q=ruoyi-job").is(200, "110 matches in 110 configurations, and 1 more by name").hides("gateway-099.yml").body)
	if name, content := strings.Index(page, "ruoyi-job.yml"), strings.Index(page, "gateway-000.yml"); name < 0 || name > content {
		t.Errorf("the file with this name is at %d, want it before the first content at %d", name, content)
	}
	s.get("/console/configs?ns=public&q=ruoyi-job&page=2").is(200, "gateway-099.yml", "gateway-109.yml").hides("gateway-098.yml", "ruoyi-job.yml")
	s.get("/console/configs?ns=public&q=ruoyi-job&sort=name").is(200, "gateway-099.yml").hides("ruoyi-job.yml")
}
