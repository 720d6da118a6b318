package golden

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

func TestRecordedTranscriptsWithAuth(t *testing.T) {
	t.Parallel()
	const password = "correct horse battery staple"
	for _, name := range []string{"java3-auth", "raw-auth"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, key := t.TempDir(), []byte("the key that signs tokens in this test")
			if err := os.WriteFile(filepath.Join(dir, "token.key"), key, 0o600); err != nil {
				t.Fatal(err)
			}
			s := servertest.Start(t, servertest.InDir(dir), servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }))
			ctx, by, users := t.Context(), auth.Actor{User: "nacos"}, s.Users()
			if err := users.Accounts.AddUser(ctx, by, "reader", password, "readers"); err != nil {
				t.Fatal(err)
			}
			if _, err := users.Accounts.Permit(ctx, by, false, auth.Permission{Role: "readers", Resource: "public:*:*", Action: auth.Read}); err != nil {
				t.Fatal(err)
			}
			r := newGRPCReplay(t, name, s.GRPC)
			r.secrets = strings.NewReplacer("<password>", password, "<token:nacos>", token(t, s, "nacos"), "<token:reader>", token(t, s, "reader"), "<token:nacos:expired>", expired(t, key))
			r.run(nil)
		})
	}
}

func token(t *testing.T, s *servertest.Server, name string) string {
	t.Helper()
	text, err := s.Users().AccessTokens.Issue(s.Users().User(name))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func expired(t *testing.T, key []byte) string {
	t.Helper()
	text, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "nacos", "exp": now().Add(-time.Hour).Unix()}).SignedString(key)
	if err != nil {
		t.Fatal(err)
	}
	return text
}
