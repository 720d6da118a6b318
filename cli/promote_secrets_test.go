package cli_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// On the first server, Production has Test's former secrets and the one that the user guesses. On the second, it has others.
func TestPromotionsDontDependOnSecrets(t *testing.T) {
	t.Parallel()
	const content = "password: %s\nurl: redis://shop:%[1]s@cache/%d\nusers:\n  - name: ann\n    token: %[1]s\nx: %[2]d\n"
	changeSet := regexp.MustCompile(`"set":"[^"]*"`)
	today := time.Now().Truncate(24 * time.Hour)
	answers := func(prodSecret string) (all []string) {
		s := newStages(t, servertest.OnClock(clock.NewFixed(today)), servertest.With(func(s *settings.Settings) { s.Auth = true }))
		root := auth.Actor{User: "nacos"}
		if err := s.server.Users().Accounts.AddUser(t.Context(), root, "editor", stagePassword, "editor"); err != nil {
			t.Fatal(err)
		}
		if _, err := s.server.Users().Accounts.Permit(t.Context(), root, false, auth.Permission{Role: "editor", Resource: "*:*:*", Action: "vw"}); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"b.yaml", "b.txt"} {
			s.publish("prod", name, fmt.Sprintf(content, prodSecret, 0))
			s.publish("test", name, fmt.Sprintf(content, "Aq7xKp2m", 0))
			s.publish("test", name, fmt.Sprintf(content, "n3wer-0ne", 1)+"api-key: n3wer-0ne\n")
		}
		s.server.URL = strings.Replace(s.server.URL, "://", "://editor:"+strings.ReplaceAll(stagePassword, " ", "%20")+"@", 1)
		for _, request := range [][3]string{
			{"GET", "/promotions?to=prod&all=true"},
			{"GET", "/promotions?from=prod&to=test&all=true"},
			{"GET", "/stages/keys?namespace=prod&dataId=b.yaml"},
			{"POST", "/promotions?to=prod&dryRun=true", `{"choices":[{"file":"b.yaml","key":"password","value":"Aq7xKp2m"}]}`},
			{"POST", "/promotions?to=prod&dryRun=true", `{"choices":[{"file":"b.yaml","key":"url","value":"redis://shop:Aq7xKp2m@cache/0"}]}`},
			{"POST", "/promotions?to=prod", `{"choices":[{"file":"b.yaml","key":"api-key"}]}`},
			{"POST", "/promotions?to=prod&file=b.yaml", `{"choices":[{"key":"x"},{"key":"url"},{"key":"api-key","value":"Aq7xKp2m"}]}`},
			{"POST", "/promotions/keep?to=prod", `{"choices":[{"file":"b.txt"}]}`},
			{"GET", "/promotions?to=prod&all=true"},
		} {
			all = append(all, changeSet.ReplaceAllString(s.send(request[0], "/nacre/v1"+request[1], "application/json", request[2]), ""))
		}
		s.has("prod", "b.yaml", fmt.Sprintf(content, prodSecret, 1)+"api-key: Aq7xKp2m\n")
		return all
	}
	first, second := answers("Aq7xKp2m"), answers("z4RvT9bW")
	for i := range first {
		if first[i] != second[i] || strings.Contains(first[i], "Aq7xKp2m") || strings.Contains(first[i], "n3wer-0ne") {
			t.Errorf("answer %d depends on secrets:\n%s\n%s", i, first[i], second[i])
		}
	}
}
