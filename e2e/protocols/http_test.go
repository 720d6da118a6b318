package protocols

import (
	"net/url"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/web/api/apitest"
)

type scenario = apitest.Scenario

func start(t *testing.T, change func(*settings.Settings)) *servertest.Server {
	return servertest.Start(t, servertest.With(func(s *settings.Settings) {
		s.TrustedProxies = []string{"127.0.0.1"}
		if change != nil {
			change(s)
		}
	}))
}

func run(t *testing.T, s *servertest.Server, list []scenario) {
	t.Helper()
	apitest.Run(t, s.URL, s.Configs(), list)
}

func form(pairs ...string) url.Values {
	v := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		v.Add(pairs[i], pairs[i+1])
	}
	return v
}

// content returns the form that publishes g/a.yaml.
func content(text string, more ...string) url.Values {
	return form(append([]string{"dataId", "a.yaml", "group", "g", "content", text}, more...)...)
}

// instance returns the form for the instance 10.0.0.1:80 of service s.
func instance(more ...string) url.Values {
	return form(append([]string{"serviceName", "s", "ip", "10.0.0.1", "port", "80"}, more...)...)
}

func send(name, method, path string, f url.Values, want string) scenario {
	return scenario{Name: name, Method: method, Path: path, Form: f, Want: want, WantHeader: map[string]string{"Content-Type": "application/json"}}
}

func rejected(name, method, path string, f url.Values, status int, want string) scenario {
	return scenario{Name: name, Method: method, Path: path, Form: f, Status: status, Want: want}
}
