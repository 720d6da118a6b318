package servertest

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
)

func addToken(t *testing.T, s *Server, owner, name string) *apitoken.Token {
	t.Helper()
	request := auth.TokenRequest{Owner: owner, Name: name, Access: apitoken.AccessRead, Namespaces: []string{"dev"}}
	_, token, err := s.Users().APITokens.Create(t.Context(), auth.Actor{User: owner}, request)
	succeed(t, err)
	return token
}

func TestRestoredTokenKeepsItsCreator(t *testing.T) {
	t.Parallel()
	s := startWithData(t)
	ctx, root, users := t.Context(), auth.Actor{User: "nacos"}, s.Users()
	succeed(t, users.Accounts.AddUser(ctx, root, "erin", loginPassword, auth.RoleAdmin))
	request := auth.TokenRequest{Owner: "nacos", Name: "ops", Access: apitoken.AccessAdmin}
	_, token, err := users.APITokens.Create(ctx, auth.Actor{User: "erin"}, request)
	succeed(t, err)
	path := export(t, s, admin)
	succeed(t, onlyError(users.APITokens.Revoke(ctx, root, token.ID)))
	wantCommand(t, s, 0, "restore --yes --accounts "+path)
	if got := users.APITokens.Get(token.ID); got == nil || got.CreatedBy != "erin" {
		t.Errorf("the restored token is %+v, want one that erin has created", got)
	}
}

func TestRestoreLeavesAccountsAlone(t *testing.T) {
	t.Parallel()
	s := startWithData(t)
	ctx, root, users := t.Context(), auth.Actor{User: "nacos"}, s.Users()
	succeed(t, users.Accounts.AddUser(ctx, root, "bob", loginPassword, "dev"))
	revoked := addToken(t, s, "nacos", "revoked")
	path := export(t, s, admin)

	permission := auth.Permission{Role: "dev", Resource: "dev:*:*", Action: auth.Read}
	succeed(t,
		users.Accounts.RemoveUser(ctx, root, "anna"), // with her token and second factor
		users.Accounts.AddUser(ctx, root, "eve", loginPassword),
		users.Accounts.ResetPassword(ctx, root, "bob", "an entirely different one"),
		onlyError(users.Accounts.SetRole(ctx, root, "dev", true, "bob")),
		onlyError(users.Accounts.Permit(ctx, root, true, permission)),
		onlyError(users.APITokens.Revoke(ctx, root, revoked.ID)))
	newer, hash := addToken(t, s, "nacos", "newer"), users.User("bob").Hash

	differences := []string{
		`stay as they are \(8\)`, `user +anna +only in the backup`, `user +eve +only on the server`,
		`user +bob +another password in the backup; roles on the server: none; in the backup: dev`,
		`permission +dev dev:\*:\* r +only in the backup`, `nacos revoked +only in the backup`, `nacos newer +only on the server`,
	}
	for command, patterns := range map[string][]string{
		"restore --dry-run":                      differences,
		"restore --yes":                          append(differences, "8 accounts differ from the backup"),
		"restore --yes --policies":               differences,
		"import --everything --policy overwrite": {"its accounts stay as they are"},
	} {
		succeed(t, publish(s, "app1.yaml", "broken before "+command))
		wantCommand(t, s, 0, command+" "+path, patterns...)
		for what, isBack := range map[string]bool{
			"deleted user": users.User("anna") != nil, "password": users.User("bob").Hash != hash, "role": users.User("bob").HasRole("dev"),
			"permission": users.Accounts.HasPermission(permission), "revoked token": users.APITokens.Get(revoked.ID) != nil,
			"newer token": users.APITokens.Get(newer.ID) == nil, "newer user": users.User("eve") == nil,
		} {
			if isBack {
				t.Errorf("after nacre %s, the %s is as in the backup, want it unchanged", command, what)
			}
		}
	}
	wantRestore(t, s, admin, 1, "--yes --accounts -n dev "+path, "accounts belong to no namespace")
}

func TestOnlyNewServerGetsAccountsUnasked(t *testing.T) {
	t.Parallel()
	source, _ := startWithAdmin(t)
	ctx, root := t.Context(), auth.Actor{User: "nacos"}
	token := addToken(t, source, "nacos", "ci")
	succeed(t, source.Users().Accounts.AddUser(ctx, root, "anna", loginPassword))
	path := export(t, source, admin)
	revokeAndRestore := func(s *Server) {
		t.Helper()
		succeed(t, s.Users().Accounts.RemoveUser(ctx, root, "anna"), onlyError(s.Users().APITokens.Revoke(ctx, root, token.ID)))
		wantRestore(t, s, admin, 0, "--yes "+path, `stay as they are \(2\)`, "except for what it keeps")
	}
	revokeAndRestore(source) // it has nothing but an administrator, but has written the backup
	wantRestore(t, source, admin, 0, "--yes "+asEarlierRelease(t, path, nil), `stay as they are \(2\)`)

	fresh, _ := startWithAdmin(t)
	wantRestore(t, fresh, admin, 0, "--yes "+path, "The server is new")
	revokeAndRestore(fresh)

	emptied, _ := startWithAdmin(t)
	succeed(t, onlyError(emptied.Configs().Remove(ctx, journal.Actor{}, publishIn(t, emptied, "public"), "", config.Note{})))
	wantRestore(t, emptied, admin, 0, "--yes "+path, "user +anna +only in the backup")
}

func TestOlderServerGetsAccountsOnce(t *testing.T) {
	t.Parallel()
	s, _ := startWithAdmin(t)
	ctx, root := t.Context(), auth.Actor{User: "nacos"}
	publishIn(t, s, "public")
	leaked := addToken(t, s, "nacos", "leaked")
	snapshot := t.TempDir()
	succeed(t, s.Stop(), os.CopyFS(snapshot, os.DirFS(s.Dir)))
	s = Start(t, InDir(s.Dir))
	succeed(t, onlyError(s.Users().APITokens.Revoke(ctx, root, leaked.ID)), s.Users().Accounts.AddUser(ctx, root, "anna", loginPassword))
	for _, content := range []string{"1", "2", "3", "4", "5", "6", "7", "8", "9"} {
		succeed(t, publish(s, "a", content))
	}
	path := export(t, s, admin)
	succeed(t, s.Stop())

	s = Start(t, InDir(snapshot))
	wantRestore(t, s, admin, 0, "--yes "+path, "older than the backup, so it gets the accounts")
	if s.Users().User("anna") == nil || s.Users().APITokens.Get(leaked.ID) != nil {
		t.Fatal("the older server has kept its accounts, want those of the backup")
	}
	succeed(t, s.Users().Accounts.RemoveUser(ctx, root, "anna"))
	wantRestore(t, s, admin, 0, "--yes "+path, "user +anna +only in the backup")
}

func TestDataFolderIsOnlyForItsOwner(t *testing.T) {
	t.Parallel()
	s, _ := startWithAdmin(t)
	wantPrivate := func(when string) {
		t.Helper()
		publishIn(t, s, when)
		succeed(t, onlyError(os.Stat(filepath.Join(s.Dir, "nacre.db-wal"))))
		succeed(t, filepath.WalkDir(s.Dir, func(path string, _ fs.DirEntry, _ error) error {
			if info, err := os.Stat(path); err == nil && path != s.Dir && info.Mode()&0o077 != 0 {
				t.Errorf("in a %s folder, %s has the mode %s, want access only for its owner", when, path, info.Mode())
			}
			return nil
		}))
	}
	wantPrivate("new")
	succeed(t, s.Stop(), os.Chmod(filepath.Join(s.Dir, "nacre.db"), 0o644))
	s = Start(t, InDir(s.Dir))
	wantPrivate("used")
}
