package mount

import (
	"testing"

	"github.com/valyala/fasthttp"
)

func TestRequestPathsMapToRoutes(t *testing.T) {
	for _, tc := range []struct {
		name, prefix, context, forwarded, asked, route, base string
	}{
		{name: "a page", asked: "/console/configs?ns=a%2Fb", route: "/console/configs?ns=a%2Fb"},
		{name: "an API of Nacos", asked: "/nacos/v1/cs/configs?dataId=a", route: "/nacos/v1/cs/configs?dataId=a"},
		{name: "a version that does not exist", asked: "/v1/cs/configs", route: "/v1/cs/configs"},
		{name: "a path that only looks like one of Nacos", asked: "/nacosx/console/a", route: "/nacosx/console/a"},

		{name: "a slash at the end in v1", asked: "/nacos/v1/cs/configs/?dataId=a/", route: "/nacos/v1/cs/configs?dataId=a/"},
		{name: "a slash at the end in v2", context: "/conf", asked: "/conf/v2/cs/config/", route: "/nacos/v2/cs/config"},
		{name: "a slash at the end in v3", asked: "/nacos/v3/admin/cs/config/", route: "/nacos/v3/admin/cs/config/"},
		{name: "a slash at the end of the console", asked: "/console/", route: "/console"},
		{name: "a slash at the end of a page", asked: "/nacos/console/configs/", route: "/console/configs", base: "/nacos"},
		{name: "the first page", asked: "/", route: "/"},
		{name: "the first page of Nacos 3", asked: "/index.html", route: "/"},

		{name: "the console at Nacos' address", asked: "/nacos/", route: "/", base: "/nacos"},
		{name: "the same without a slash", asked: "/nacos", route: "/", base: "/nacos"},
		{name: "the page that Nacos redirects to", asked: "/nacos/index.html?a=1", route: "/?a=1", base: "/nacos"},
		{name: "a page, by a proxy that forwards only /nacos/", asked: "/nacos/console/configs?ns=a", route: "/console/configs?ns=a", base: "/nacos"},
		{name: "a script, by the same", asked: "/nacos/static/a.js", route: "/static/a.js", base: "/nacos"},
		{name: "an API to which a page links, by the same", asked: "/nacos/nacos/v3/console/server/state", route: "/nacos/v3/console/server/state", base: "/nacos"},
		{name: "the feed, by the same", asked: "/nacos/ws/feed", route: "/ws/feed", base: "/nacos"},

		{name: "the API of Nacos 3's console port", asked: "/v3/console/cs/config?a=1", route: "/nacos/v3/console/cs/config?a=1"},
		{name: "its login", asked: "/v3/auth/user/login", route: "/nacos/v3/auth/user/login"},
		{name: "a probe without the context path", asked: "/v3/console/health/readiness", route: "/nacos/v3/console/health/readiness"},

		{name: "a probe of Spring's deployments", asked: "/actuator/health", route: "/nacos/actuator/health"},
		{name: "the same with the context path", asked: "/nacos/actuator/health/readiness", route: "/nacos/actuator/health"},
		{name: "whether the process lives", asked: "/nacos/actuator/health/liveness", route: "/livez"},
		{name: "the page that Nacos' chart names", asked: "/v3/console/index.html", route: "/"},

		{name: "a prefix that the proxy strips", prefix: "/tools/nacre", asked: "/console/configs", route: "/console/configs", base: "/tools/nacre"},
		{name: "a prefix that the proxy keeps", prefix: "/tools/nacre", asked: "/tools/nacre/console/configs", route: "/console/configs", base: "/tools/nacre"},
		{name: "the prefix alone", prefix: "/tools/nacre", asked: "/tools/nacre", route: "/", base: "/tools/nacre"},
		{name: "an API below the prefix", prefix: "/a", asked: "/a/nacos/v1/cs/configs", route: "/nacos/v1/cs/configs", base: "/a"},
		{name: "the first page below prefix and context path", prefix: "/a", asked: "/a/nacos/", route: "/", base: "/a/nacos"},
		{name: "the context path as the prefix", prefix: "/nacos", asked: "/nacos/console/configs", route: "/console/configs", base: "/nacos"},
		{name: "an API below that", prefix: "/nacos", asked: "/nacos/v1/cs/configs", route: "/nacos/v1/cs/configs", base: "/nacos"},
		{name: "an API where the proxy strips it", prefix: "/nacos", asked: "/v1/cs/configs", route: "/nacos/v1/cs/configs", base: "/nacos"},
		{name: "a prefix that begins own paths, asked without the proxy", prefix: "/nacre", asked: "/nacre/v1/locks?a=1", route: "/nacre/v1/locks?a=1", base: "/nacre"},
		{name: "the same, kept by the proxy", prefix: "/nacre", asked: "/nacre/nacre/v1/locks", route: "/nacre/v1/locks", base: "/nacre"},
		{name: "its first page", prefix: "/nacre", asked: "/nacre/", route: "/", base: "/nacre"},
		{name: "a page below it", prefix: "/nacre", asked: "/nacre/console/configs", route: "/console/configs", base: "/nacre"},
		{name: "the console's own path as the prefix, stripped", prefix: "/console", asked: "/console/configs", route: "/console/configs", base: "/console"},
		{name: "the same, kept", prefix: "/console", asked: "/console/console/configs", route: "/console/configs", base: "/console"},

		{name: "a prefix that the proxy names", forwarded: "/a/", asked: "/console/configs", route: "/console/configs", base: "/a"},
		{name: "it counts more than the setting", prefix: "/b", forwarded: "/a, /x", asked: "/console/configs", route: "/console/configs", base: "/a"},
		{name: "one that is another site", forwarded: "//evil.example", asked: "/console", route: "/console", base: "/evil.example"},
		{name: "one that would end an attribute", forwarded: `/a"b`, asked: "/console", route: "/console"},

		{name: "another context path", context: "/conf", asked: "/conf/v1/cs/configs?a=1", route: "/nacos/v1/cs/configs?a=1"},
		{name: "the usual one beside it", context: "/conf", asked: "/nacos/v1/cs/configs", route: "/nacos/v1/cs/configs"},
		{name: "the console below another one", context: "/conf", asked: "/conf/", route: "/", base: "/conf"},
		{name: "no context path", context: "/", asked: "/v1/cs/configs", route: "/nacos/v1/cs/configs"},
		{name: "the console without one", context: "/", asked: "/", route: "/"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if tc.context == "" {
				tc.context = Context
			}
			p := New(Config{Prefix: tc.prefix, ContextPath: tc.context, Trusted: func(*fasthttp.RequestCtx) bool { return true }})
			var ctx fasthttp.RequestCtx
			ctx.Request.SetRequestURI(tc.asked)
			ctx.Request.Header.Set("X-Forwarded-Prefix", tc.forwarded)
			p.RewriteRequest(&ctx)
			if got := string(ctx.RequestURI()); got != tc.route {
				t.Errorf("route %s, want %s", got, tc.route)
			}
			if got := string(ctx.URI().RequestURI()); got != tc.route {
				t.Errorf("parsed as %s, want %s", got, tc.route)
			}
			if got := Base(&ctx); got != tc.base {
				t.Errorf("links begin with %q, want %q", got, tc.base)
			}
		})
	}
}

func TestForwardedPrefixRequiresTrustedProxy(t *testing.T) {
	var ctx fasthttp.RequestCtx
	ctx.Request.SetRequestURI("/")
	ctx.Request.Header.Set("X-Forwarded-Prefix", "/a")
	New(Config{ContextPath: Context, Trusted: func(*fasthttp.RequestCtx) bool { return false }}).RewriteRequest(&ctx)
	if got := Base(&ctx); got != "" {
		t.Errorf("links begin with %q", got)
	}
}

func TestRedirectHeadersGetPrefix(t *testing.T) {
	p := New(Config{Prefix: "/a", ContextPath: Context})
	for name, tc := range map[string]struct{ value, want string }{
		"Location":       {"/console/login?back=%2Fconsole", "/a/console/login?back=%2Fconsole"},
		"HX-Replace-Url": {"/console/configs", "/a/console/configs"},
		"location":       {"https://login.example/authorize", "https://login.example/authorize"},
	} {
		var ctx fasthttp.RequestCtx
		ctx.Request.SetRequestURI("/console")
		p.RewriteRequest(&ctx)
		ctx.Response.Header.Set(name, tc.value)
		p.RewriteResponse(&ctx)
		if got := string(ctx.Response.Header.Peek(name)); got != tc.want {
			t.Errorf("%s: %s, want %s", name, got, tc.want)
		}
	}
}

func TestPrefixIsStrippedFromReferer(t *testing.T) {
	for from, want := range map[string]string{
		"https://host/a/console/configs?q=1": "https://host/console/configs?q=1", "https://host/a": "https://host/", "https://host/ab": "https://host/ab", "https://host": "https://host",
	} {
		var ctx fasthttp.RequestCtx
		ctx.Request.SetRequestURI("/console")
		ctx.Request.Header.Set("Referer", from)
		New(Config{Prefix: "/a", ContextPath: Context}).RewriteRequest(&ctx)
		if got := string(ctx.Request.Header.Peek("Referer")); got != want {
			t.Errorf("%s becomes %s, want %s", from, got, want)
		}
	}
}

func TestHTMLLinksGetPrefix(t *testing.T) {
	for page, want := range map[string]string{
		`<a href="/console">`:                        `<a href="/a/console">`,
		`<a class="x" href="/">/</a>`:                `<a class="x" href="/a/">/</a>`,
		"<form\n\taction=\"/console/x?a=1&amp;b\">":  "<form\n\taction=\"/a/console/x?a=1&amp;b\">",
		`<a href="//host/x">`:                        `<a href="//host/x">`,
		`<a href="https://host/x">`:                  `<a href="https://host/x">`,
		`<input name="back" value="/console">`:       `<input name="back" value="/console">`,
		`<p>href=&#34;/console&#34;</p>`:             `<p>href=&#34;/console&#34;</p>`,
		`<div data-activity="/ws/feed" data-x="/y">`: `<div data-activity="/a/ws/feed" data-x="/y">`,
		`no link`: `no link`,
	} {
		if got := string(HTML([]byte(page), "/a")); got != want {
			t.Errorf("%s\nbecomes %s\nwant    %s", page, got, want)
		}
	}
}
