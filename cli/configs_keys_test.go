package cli_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/domain/auth"
)

func TestKeysAreSetReadAndRemoved(t *testing.T) {
	t.Parallel()
	_, s := startWithCIUser(t, auth.ViewWrite)
	s.Stdin = "# shop\r\npool:\r\n  size: 5 # why\r\n  idle: 1\r\npassword: Tulip\r\n---\r\npool.idle: 2\r\n"
	s.Want(0, clitest.Words("put app.yml"))
	s.Want(0, clitest.Words("set app.yml pool.size=20 hosts=a,b=c --user ci"), "changed pool.size; added hosts")
	s.Want(0, clitest.Words("set app.yml pool.size=20"), "Unchanged")
	s.Want(1, clitest.Words("set app.yml pool.size=30 pool.idle=3"), "line 4 (document 1) and line 8 (document 2)", "--document")
	s.Want(0, clitest.Words("unset app.yml pool.idle --document 1"), "removed pool.idle")
	s.Want(3, clitest.Words("unset app.yml pool.sise"), "key pool.sise not found")
	s.Want(3, clitest.Words("set ap.yml a=1"), "did you mean app.yml")
	s.Want(5, clitest.Words("set app.yml pool.size=20 --if-revision 999"))
	s.Want(2, clitest.Words("set app.yml pool.size 20"), "KEY=VALUE")
	s.Want(1, clitest.Words("set app.yml pool.size=many --as number"), "not a number")
	s.Want(0, clitest.Words("set --request app.yml pool.size=40 --user ci"), "Opened request 1")
	s.Want(0, clitest.Words("get app.yml password --user ci"), "((hidden))", "permission r")
	s.Want(0, clitest.Words("get app.yml password"), "Tulip\n")
	s.Stdin = "#Maple\n"
	if code, _, warnings := s.Run(clitest.Words("set app.yml --from-file password=-")...); code != 0 || warnings != "" {
		t.Errorf("setting another key than request 1 exits with %d and %q, want 0 and no warning", code, warnings)
	}
	const want = "# shop\r\npool:\r\n  size: 20 # why\r\npassword: \"#Maple\"\r\nhosts: a,b=c\r\n---\r\npool.idle: 2\r\n"
	if got := s.Want(0, clitest.Words("get app.yml")); got != want {
		t.Errorf("the content is %q", got)
	}
	s.Want(0, clitest.Words("set app.yml pool.size=50"), "request 1")
}

func TestSetKeepsTypesAndNamesSpellings(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, []string{"put", "app.yml", "--content", "maxSize: 10\n"})
	s.Want(1, clitest.Words("set app.yml maxSize=2O"), "must be a number", "with --as")
	s.Want(0, clitest.Words("set app.yml max-size=20"), "max-size matches maxSize in line 1")
	s.Want(0, clitest.Words("get app.yml max-size"), "max-size matches maxSize in line 1")
	s.Want(0, clitest.Words("set app.yml maxSize=2O --as string"))
	s.Want(0, clitest.Words("get app.yml"), "maxSize: 2O\n")
}

func TestSetNamesOtherFilesWithTheKey(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, []string{"put", "orders.yml", "--content", "max-size: 1\nzh-CN: 1\nzh_CN: 1\n"})
	s.Want(0, []string{"put", "orders-fat.yml", "--content", "maxSize: 5\nzh_CN: 5\n"})
	s.Want(0, clitest.Words("set orders.yml max-size=2 zh-CN=2 own=2"), "orders-fat.yml also sets maxSize;")
	s.Want(0, clitest.Words("unset orders.yml zh_CN"), "orders-fat.yml also sets zh_CN;")
}

func TestPromotionKnowsStagesAndSecretsInDataIDs(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	server.CreateNamespaces(t, "fat", "pro")
	s := clitest.NewShell(t, server.URL)
	for _, line := range []string{
		"-n pro orders-pro.properties --content a=1", "-n fat orders-fat.properties --content a=1", "-n fat orders-fat.properties --content a=2",
		"-n fat shop-online.properties --content a=1", "-n fat store.db.user --content seata", "-n fat store.db.password --content Tq7mZ4",
	} {
		s.Want(0, clitest.Words("put "+line))
	}
	s.Want(4, clitest.Words("promote --from fat --to pro --app orders --check"), "orders-")
	s.Want(4, clitest.Words("promote --from fat --to pro --app shop-online --check"), "shop-online")
	s.Want(1, clitest.Words("promote --from fat --to pro --yes"), "store.db.password")
	s.Want(0, clitest.Words("get -n pro store.db.user"), "seata")
	s.Want(3, clitest.Words("get -n pro store.db.password"))
}

func TestHugeInputsAreRefused(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	huge := filepath.Join(t.TempDir(), "huge")
	if err := errors.Join(os.WriteFile(huge, nil, 0o600), os.Truncate(huge, bounded.Limit+1)); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"set", "a.yml", "--from-file", "a=" + huge}, {"put", "a.yml", huge}, {"diff", "a.yml", huge}} {
		s.Want(1, args, "huge is too large: at most 10485760 bytes")
	}
	s.Want(2, []string{"ls", "--ca-cert", huge}, "larger than 64 MiB")
}

func TestSetStillPublishesWholeContents(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	dir := t.TempDir()
	write(t, dir, map[string]string{"env=prod": "a=3"})
	s.Stdin = "a=1"
	for want, args := range map[string][]string{"a=1": {"-m", "x=y"}, "a=2": {"--content", "a=2"}, "a=3": {filepath.Join(dir, "env=prod")}} {
		s.Want(0, append([]string{"set", "plain"}, args...))
		s.Want(0, clitest.Words("get plain"), want)
	}
}

func TestConcurrentSetsOnSeveralNodesAllSucceed(t *testing.T) {
	t.Parallel()
	const scripts = 20
	nodes := servertest.Cluster(t, 3).Nodes
	s := clitest.NewShell(t, nodes[0].URL)
	s.Want(0, clitest.Words("put app.properties --content first=1"))
	var running sync.WaitGroup
	for i := range scripts {
		script := clitest.NewShell(t, nodes[i%len(nodes)].URL)
		running.Go(func() { script.Want(0, []string{"set", "app.properties", fmt.Sprintf("key%d=set", i)}) })
	}
	running.Wait()
	if got := s.Want(0, clitest.Words("get app.properties")); strings.Count(got, "=set") != scripts {
		t.Errorf("the content is %q", got)
	}
}
