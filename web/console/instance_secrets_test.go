package console_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestInstancePagesHideSecretsAndKeepThem(t *testing.T) {
	t.Parallel()
	const secret = "Tulip4711"
	s := signedIn(t, servertest.With(withAuth))
	i := naming.Instance{IP: "127.0.0.1", Port: 30899, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true}
	for _, value := range []string{secret + "-old", secret} {
		i.Metadata = naming.MetadataOf(map[string]string{"user.password": value})
		if err := s.Naming().RegisterPersistent(t.Context(), naming.Actor{}, ordersKey, i); err != nil {
			t.Fatal(err)
		}
	}
	at := func(more ...string) url.Values {
		return serviceParams(ordersKey, append(more, "ip", i.IP, "port", "30899", "cluster", i.Cluster)...)
	}
	withoutSecret := func(a answer) answer {
		t.Helper()
		if n := strings.Index(a.body, secret); n >= 0 {
			t.Errorf("a page has the secret: %s", a.body[max(0, n-200):n+50])
		}
		return a
	}
	wantValue := func(key, want string) {
		t.Helper()
		if got, _ := s.Naming().Instance(ordersKey, i.Of()).Metadata.Get(key); got != want {
			t.Errorf("applications get %s=%q, want %q", key, got, want)
		}
	}
	page := pageOf("/console/instance", at())
	save := func(metadata string) answer {
		return s.post("/console/instance", at("edit", "metadata", "shown", s.overrideField(page), "metadata", metadata))
	}

	withoutSecret(s.get(page)).is(200, "user.password ((hidden))", "Reveal secrets")
	withoutSecret(s.get("/console/activity"))
	s.get(pageOf("/console/service", serviceParams(ordersKey, "text", "password=Tulip"))).hides("30899")
	s.post(pageOf("/console/instance/reveal", at()), nil).is(200, "user.password "+secret)
	s.get("/console/activity/audit?action=service.reveal").is(200, "Revealed secrets in metadata orders")
	viewer := s.member(t, "vera", "public:*:*", "vw")
	withoutSecret(viewer.get(page + "&edit=metadata")).is(200).hides("Reveal secrets")
	withoutSecret(viewer.post(pageOf("/console/instance/reveal", at()), nil)).is(403)

	s.follow(save(`{"token": "` + secret + `"}`))
	withoutSecret(s.get(page + "&edit=metadata"))
	withoutSecret(s.follow(save(`{"token": "((hidden))", "zone": "b"}`)))
	wantValue("token", secret)
	save(`{"other": "((hidden))"}`).is(400, "stands for no stored secret")
	s.undo(withoutSecret(s.follow(save(`{"token": "Maple0815"}`))))
	wantValue("token", secret)
	s.undo(withoutSecret(s.follow(s.submit(page, "/console/instance/remove"))))
	wantValue("user.password", secret)
}
