package app

import (
	"strings"
	"testing"
)

func TestRedactorHidesCredentials(t *testing.T) {
	hide := redactor([]string{"a key of the cluster", "", "s3cret"})
	for text, want := range map[string]string{
		`msg="can't join with a key of the cluster"`:                                                       `msg="can't join with ********"`,
		`root:s3cret@tcp(db)`:                                                                              `root:********@tcp(db)`,
		`url=http://127.0.0.1:8848/console/setup/ABCDEF`:                                                   `url=http://127.0.0.1:8848/console/setup/********`,
		`GET /nacos/v1/cs/configs?accessToken=abc.def-1&dataId=a`:                                          `GET /nacos/v1/cs/configs?accessToken=********&dataId=a`,
		`error="contents: \"Authorization: Bearer abc.def\\r\\nHost: a\""`:                                 `error="contents: \"Authorization: Bearer ********\\r\\nHost: a\""`,
		`Cookie: nacre_lang=en; nacre_session_8848=ABCDEF; nacre_theme=dark`:                               `Cookie: ********; nacre_session_8848=********; nacre_theme=dark`,
		`{"username":"nacos","password":"x"}`:                                                              `{"username":"nacos","password":"********"}`,
		`msg="the administrator was made with the password in NACRE_ADMIN_PASSWORD, which does not count"`: `msg="the administrator was made with the password in NACRE_ADMIN_PASSWORD, which does not count"`,
		`time=2026-12-18T16:00:00Z level=INFO msg=serving configs=3`:                                       `time=2026-12-18T16:00:00Z level=INFO msg=serving configs=3`,
	} {
		if got := hide(text); got != want {
			t.Errorf("%s\nbecomes %s\nnot     %s", text, got, want)
		}
	}
	if got := redactor(nil)("a" + strings.Repeat("b", 3)); got != "abbb" {
		t.Error(got)
	}
}
