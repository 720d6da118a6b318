package console_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/web/console/page/manual"
)

func TestManualHeadingsHaveAnchors(t *testing.T) {
	t.Parallel()
	s, heading := signedIn(t), regexp.MustCompile(`<h\d (id="[^"]+")`)
	for _, p := range manual.Pages() {
		body := s.get(manual.Path+"/"+p.Name).is(http.StatusOK, p.Title).body
		for _, m := range heading.FindAllStringSubmatch(body, -1) {
			if n := strings.Count(body, " "+m[1]); n != 1 {
				t.Errorf("%s has %d elements with %s", p.Name, n, m[1])
			}
		}
	}
}

func TestChineseManualKeepsEnglishAnchors(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, c := range []struct{ page, lang, html string }{
		{"connect", "en", `<h2 id="use-tls">Use TLS`},
		{"connect", "zh-CN", `<h2 id="use-tls">使用 TLS`},
		{"connect", "zh-CN", `<article lang="zh-CN">`},
		{"connect", "zh-CN", `href="` + manual.Path + `/migrate-from-nacos#switch-the-applications">接受旧 Token`},
		{"runbooks", "zh-CN", `href="#empty-a-node">清空节点`},
		{"reference/api", "zh-CN", `本页只有英文版`},
		{"reference/api", "zh-CN", `<article lang="en">`},
	} {
		if !strings.Contains(s.get(manual.Path+"/"+c.page, "Accept-Language", c.lang).is(http.StatusOK).body, c.html) {
			t.Errorf("%s in %s lacks %s", c.page, c.lang, c.html)
		}
	}
	s.get(manual.Path + "/missing").is(http.StatusNotFound)
	for _, text := range []string{"反向代理", "reverse proxy"} {
		if found := manual.Search(text, "zh-CN", 10); !slices.Contains(found, manual.Match{Title: "反向代理", Page: "集群生产部署", Href: manual.Path + "/production#reverse-proxy"}) {
			t.Errorf("a search for %q finds %v", text, found)
		}
	}
}
