package api

import (
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Query parameters select the handler of /nacos/v1/cs/configs. A parameter that doesn't select a handler must
// not change the required permission.
func TestActionParametersDoNotBypassPermissions(t *testing.T) {
	t.Parallel()
	s, prod, _ := startWithDevUser(t)
	restrictToOpenGroup(t, s) // only dev:open:* remains
	own := config.Key{Namespace: "dev", Group: "g", DataID: "a"}
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, config.PublishRequest{Key: own, Content: []byte(secret)}); err != nil {
		t.Fatal(err)
	}
	for _, k := range []config.Key{prod, own} {
		id := wireID(s.Configs().Item(k).Formal.ID)
		for _, more := range []string{
			"search=", "search=x", "export=false&ids=" + id, "exportV2=false&ids=" + id, "exportV2=true&show=all&ids=" + id, "delType=x&ids=" + id, "delType=ids&ids=" + id,
			"clone=false", "clone=true", "import=false", "import=false&namespace=dev",
		} {
			target := "/nacos/v1/cs/configs?dataId=a&group=g&tenant=" + k.Namespace + "&" + more
			for method, form := range map[string]string{http.MethodGet: "", http.MethodPost: "content=changed", http.MethodDelete: ""} {
				if status, body := send(t, s, devLogin, method, target, form); status < 300 && (strings.Contains(body, secret) || body == "true") {
					t.Errorf("%s %s is answered with %d %.100s", method, target, status, body)
				}
			}
			if e := s.Configs().Item(k); e == nil || string(e.Formal.Content) != secret {
				t.Fatalf("%s was changed with %s", k, more)
			}
		}
	}
}
