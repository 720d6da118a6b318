package cli_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// gitFolder is a folder that a pipeline applies.
type gitFolder struct {
	*clitest.Shell
	dir string
	// flags are added to each run of apply.
	flags []string
}

func newGitFolder(t *testing.T, s *clitest.Shell, flags ...string) *gitFolder {
	return &gitFolder{Shell: s, dir: t.TempDir(), flags: flags}
}

// commit changes a file; an empty content removes it.
func (g *gitFolder) commit(name, content string) *gitFolder {
	write(g.T, g.dir, map[string]string{name: content})
	return g
}

func (g *gitFolder) apply(code int, flags string, has ...string) {
	g.T.Helper()
	g.Want(code, slices.Concat([]string{"apply", g.dir}, g.flags, clitest.Words(flags)), has...)
}

func (g *gitFolder) do(line string) {
	g.T.Helper()
	g.Want(0, clitest.Words(line))
}

func TestApplyStopsAtEachKindOfFix(t *testing.T) {
	t.Parallel()
	const applied = "pool: 5\nhost: a\npassword: Old-Secret\n"
	server := servertest.Start(t)
	for _, c := range []struct{ name, fix, commit, want string }{
		{name: "changed", fix: "set db.yml pool=50 -m night", commit: applied, want: `the change of pool by alice (revision `},
		{name: "comment", fix: "set db.yml pool=50 -m night", commit: applied, want: `, "night")`},
		{name: "other-key", fix: "set db.yml pool=50", commit: strings.Replace(applied, ": a", ": b", 1), want: "the change of pool by"},
		{name: "added", fix: "set db.yml retries=3", commit: applied, want: "the change of retries by"},
		{name: "removed", fix: "unset db.yml host", commit: applied, want: "the change of host by"},
		{name: "rotated", fix: "set db.yml password=New-Secret", commit: applied, want: "the change of password by"},
		{name: "deleted", fix: "rm db.yml --yes", commit: applied, want: "the deletion by"},
		{name: "rollback", fix: "rollback db.yml --yes", commit: applied, want: "the rollback of pool by"},
		{name: "pruned", fix: "set db.yml pool=50", want: "the change of pool by"},
		{name: "no-keys", fix: "put hosts --content other", commit: applied, want: "hosts: would revert the change by"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := " -n " + c.name
			g := newGitFolder(t, clitest.NewShell(t, server.URL), "--prune", "-n", c.name)
			g.do("namespaces create " + c.name)
			g.commit("hosts", "a b c").commit("db.yml", strings.Replace(applied, "5", "4", 1)).apply(0, "")
			g.commit("db.yml", applied).apply(0, "")
			g.do(c.fix + in)
			g.commit("db.yml", c.commit).commit("new.yml", "a: 1")
			for _, flags := range []string{"", "--dry-run --diff"} {
				g.apply(5, flags, c.want, "--overwrite", "Nothing was changed")
			}
			if _, out, errOut := g.Run("apply", g.dir, "--prune", "--diff", "-n", c.name); strings.Contains(out+errOut, "-Secret") {
				t.Errorf("the output has a secret:\n%s%s", out, errOut)
			}
			g.Want(3, clitest.Words("get new.yml"+in))
			g.apply(0, "--overwrite", c.want, "Applied 2 changes")
			g.apply(0, "--dry-run")
		})
	}
}

func TestApplyFollowsAFolderThatTakesOverFixes(t *testing.T) {
	t.Parallel()
	g := newGitFolder(t, clitest.NewShell(t, servertest.Start(t).URL))
	g.do("put db.properties --content pool=1")
	g.do("set db.properties pool=2")
	g.commit("db.properties", "pool=1").apply(0, "", "Applied 1 change") // the first apply
	g.do("set db.properties pool=50")
	g.commit("db.properties", "pool=60").apply(0, "", "Applied 1 change") // a third value

	// A run that writes nothing counts, too.
	g.do("set db.properties pool=70")
	g.commit("db.properties", "pool=70").apply(0, "", "1 configuration is unchanged")
	g.do("set db.properties pool=80")
	g.apply(5, "", "the change of pool")
	g.commit("db.properties", "pool=80").apply(0, "")
	g.commit("db.properties", "pool=60").apply(0, "", "Applied 1 change") // git revert

	// So does the first run for a folder that was exported.
	g.do("put shop.properties --content a=1")
	g.commit("shop.properties", "a=1").apply(0, "", "2 configurations are unchanged")
	g.do("set shop.properties a=2")
	g.apply(5, "", "shop.properties: would revert the change of a")
}

func TestApplyKeepsARotatedSecretBehindItsPlaceholder(t *testing.T) {
	t.Parallel()
	g := newGitFolder(t, clitest.NewShell(t, servertest.Start(t).URL))
	g.Want(0, []string{"put", "db.yml", "--content", "password: Old-Secret\npool: 1\n"})
	g.commit("db.yml", "password: ((hidden))\npool: 2\n").apply(0, "")
	g.do("set db.yml password=New-Secret")
	g.apply(0, "", "1 configuration is unchanged")
	g.do("set db.yml password=Third-Secret")
	g.commit("db.yml", "password: ((hidden))\npool: 3\n").apply(0, "", "Applied 1 change")
	g.Want(0, clitest.Words("get db.yml"), "Third-Secret", "pool: 3")
}

// startWithReviewer returns a server with the second administrator ben, and a shell of the first.
func startWithReviewer(t *testing.T) (*servertest.Server, *clitest.Shell) {
	const password = "correct horse battery"
	server := servertest.Start(t, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }))
	if err := server.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "ben", password, auth.RoleAdmin); err != nil {
		t.Fatal(err)
	}
	s := clitest.NewShell(t, server.URL)
	s.Environ = append(s.Environ, "NACRE_PASSWORD="+password)
	return server, s
}

func TestApplyThroughARequestProtectsLaterFixes(t *testing.T) {
	t.Parallel()
	server, s := startWithReviewer(t)
	g := newGitFolder(t, s)
	g.commit("db.yml", "pool: 1\n").apply(0, "")
	g.commit("db.yml", "pool: 2\n").apply(0, "--request", "Opened request 1")
	g.do("request approve 1 --user ben")
	g.do("request publish 1")
	g.commit("db.yml", "pool: 1\n").apply(4, "--dry-run") // git revert
	g.do("set db.yml pool=50 --user ben")
	g.commit("db.yml", "pool: 2\n").apply(5, "--request", "the change of pool by ben")

	// The check of a pull request needs no permission to write.
	reader := *g
	reader.Shell = clitest.NewShell(t, server.URL)
	token := g.Want(0, clitest.Words("token create check --namespace public --access read"))
	reader.Environ = append(reader.Environ, "NACRE_TOKEN="+strings.TrimSpace(token))
	reader.commit("db.yml", "pool: 2\nmore: 1\n").apply(5, "--dry-run", "the change of pool by ben")
}

func TestApplyThroughARolloutProtectsFixes(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	g := newGitFolder(t, clitest.NewShell(t, server.URL), "--rollout", "10,100", "--step", "1h")
	g.commit("g/a", "x=1\ny=1\n").commit(".metadata.yml", "metadata:\n- {dataId: a, group: g, type: properties}\n").apply(0, "")
	startApps(server, 0, 4)
	g.commit("g/a", "x=2\ny=1\n").apply(0, "", "Started 1 guarded rollout")
	g.do("rollout finish g/a")
	g.commit("g/a", "x=1\ny=1\n").apply(0, "", "Started 1 guarded rollout") // git revert

	// The rollout publishes a fix that was merged into it, but the folder still lacks it.
	g.do("set g/a y=9 -m night")
	g.apply(5, "", "the change of y by alice", "night")
	g.do("rollout finish g/a")
	g.Want(0, clitest.Words("get g/a"), "x=1\ny=9\n")
	g.apply(5, "", "the change of y by alice", "night")
}

func TestApplyNeedsOverwriteForAServerWithoutTheGuard(t *testing.T) {
	t.Parallel()
	target, err := url.Parse(servertest.Start(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	// The previous release knows neither the parameter nor the route.
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("apply") || strings.HasSuffix(r.URL.Path, "/applied") {
			refusesWith("")(w, r)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(old.Close)
	g := newGitFolder(t, clitest.NewShell(t, old.URL))
	g.commit("a.yml", "a: 1").apply(1, "", "can't tell whether the folder would revert", "--overwrite")
	g.Want(3, clitest.Words("get a.yml"))
	g.apply(0, "--overwrite", "Applied 1 change")
	g.apply(0, "", "1 configuration is unchanged")
}

func TestApplyRefusesConflictMarkers(t *testing.T) {
	t.Parallel()
	g := newGitFolder(t, clitest.NewShell(t, servertest.Start(t).URL))
	g.commit("notes.md", "Heading\n=======\n").apply(0, "")
	g.commit("a.properties", "<<<<<<< HEAD\na=1\n=======\na=2\n>>>>>>> main\n").apply(1, "", "line 1: marker of a merge conflict")
	g.Want(1, []string{"put", "a.txt", filepath.Join(g.dir, "a.properties"), "--type", "text"}, "marker of a merge conflict")
	g.Want(1, []string{"import", g.dir, "-n", "public"}, "marker of a merge conflict")
	g.Want(3, clitest.Words("get a.properties"))
	g.apply(0, "--no-validate", "Applied 1 change")
}

func TestLinkThatLeavesTheFolderStopsApplyAndImport(t *testing.T) {
	t.Parallel()
	s, outside := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	write(t, outside, map[string]string{"file": "private: [text"})
	for _, c := range []struct{ name, link, target string }{
		{name: "file", link: "b.txt", target: filepath.Join(outside, "file")},
		{name: "folder", link: "g", target: outside},
		{name: "metadata", link: ".metadata.yml", target: filepath.Join(outside, "file")},
		{name: "git's own files", link: "b.txt", target: ".git/config"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, dir, map[string]string{"a.txt": "a", ".git/config": "private"})
			link(t, dir, c.link, c.target)
			for _, args := range [][]string{{"apply", dir, "--diff"}, {"import", dir, "-n", "public"}} {
				code, out, errOut := s.Run(args...)
				if out += errOut; code != 1 || !strings.Contains(out, "leaves the folder") || strings.Contains(out, "private") {
					t.Errorf("%s: exit %d, want 1 and a refusal without the content:\n%s", args[0], code, out)
				}
			}
			if code, _, _ := s.Run("get", "a.txt"); code != 3 {
				t.Errorf("get a.txt: exit %d, want 3, because nothing may be written", code)
			}
		})
	}
}

func TestLargeFilesAreRefusedBeforeTheyAreParsed(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, servertest.With(func(s *settings.Settings) { s.MaxConfigSize = 100 << 10 }))
	g := newGitFolder(t, clitest.NewShell(t, server.URL))
	g.do("put a.json --content {}")
	file := filepath.Join(g.dir, "a.json")
	for _, size := range []int{101 << 10, 11 << 20} {
		if err := os.WriteFile(file, []byte(strings.Repeat("]", size)), 0o600); err != nil { // a parser would report this instead
			t.Fatal(err)
		}
		for _, args := range [][]string{
			{"put", "a.json", file}, {"diff", "a.json", file}, {"set", "a.json", "--from-file", "a=" + file},
			{"apply", g.dir}, {"import", g.dir, "-n", "public", "--policy", "overwrite"},
		} {
			g.Want(1, args, "at most 102400")
		}
	}
}
