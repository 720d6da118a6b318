package servertest

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/aescipher"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// marked is a value that must not appear in any file.
const marked = "hunter2-is-the-password"

func withMaster(text string) Option {
	return With(func(s *settings.Settings) { s.MasterKey = text })
}

var (
	masterA = strings.Repeat("a", 40)
	masterB = strings.Repeat("b", 40)
	masterC = strings.Repeat("c", 40)
)

// filesContaining returns the files below dir that contain text.
func filesContaining(t *testing.T, dir, text string) (files []string) {
	t.Helper()
	seen := 0
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return nil // temporary files may vanish
		}
		b, err := os.ReadFile(path)
		if err != nil {
			return nil
		}
		if seen += len(b); bytes.Contains(b, []byte(text)) {
			files = append(files, path)
		}
		return nil
	})
	if err != nil || seen < 10_000 {
		t.Fatalf("read %d bytes below %s: %v", seen, dir, err)
	}
	return files
}

// publishMarked writes the constant `marked` to every place that stores content: a configuration, its history, a
// canary and a deleted configuration. It also saves a draft, unless one exists.
func publishMarked(t *testing.T, s *Server) {
	t.Helper()
	by := journal.Actor{User: "alice"}
	post := func(name, content string) {
		res, err := client.PostForm(s.URL+"/nacos/v1/cs/configs", url.Values{"dataId": {name}, "group": {"g"}, "content": {content}})
		if err != nil || res.StatusCode != http.StatusOK {
			t.Fatal(res, err)
		}
		_ = res.Body.Close()
	}
	post("app.yaml", "first: "+marked)
	post("app.yaml", "password: "+marked)
	post("gone.yaml", "gone: "+marked)
	k := config.Key{Namespace: "public", Group: "g", DataID: "app.yaml"}
	if _, err := s.Configs().Publish(t.Context(), by, config.PublishRequest{Key: k, Content: []byte("canary: " + marked), Gray: &config.GrayTarget{Name: "tag_x", Rule: canary.TagRule("x")}}); err != nil {
		t.Fatal(err)
	}
	if len(s.Drafts().Of("alice")) == 0 {
		if _, err := s.Drafts().Save(t.Context(), draft.Draft{User: "alice", Key: k, Content: []byte("draft: " + marked)}, 0); err != nil {
			t.Fatal(err)
		}
	}
	k.DataID = "gone.yaml"
	if _, err := s.Configs().Remove(t.Context(), by, k, "", config.Note{}); err != nil {
		t.Fatal(err)
	}
}

// checkMarked checks that the content from publishMarked can be read back.
func checkMarked(t *testing.T, s *Server) {
	t.Helper()
	if _, text := get(t, s.URL+"/nacos/v1/cs/configs?dataId=app.yaml&group=g"); text != "password: "+marked {
		t.Errorf("an application gets %q", text)
	}
	k := config.Key{Namespace: "public", Group: "g", DataID: "app.yaml"}
	if v, ok := s.Configs().Read(k, canary.Client{Tag: "x"}); !ok || string(v.Content) != "canary: "+marked || v.EncryptedDataKey != "" {
		t.Errorf("the canary is %+v", v)
	}
	if len(s.Drafts().Of("alice")) > 0 { // archives have no drafts
		if d, err := s.Drafts().Get(t.Context(), "alice", k); err != nil || string(d.Content) != "draft: "+marked {
			t.Errorf("the draft is %+v, %v", d, err)
		}
	}
	versions, err := s.Configs().Versions.List(t.Context(), k, 0, 10)
	if err != nil || len(versions) != 3 {
		t.Fatalf("%d versions, %v", len(versions), err)
	}
	first, err := s.Configs().Versions.At(t.Context(), k, "", versions[2].Revision)
	if err != nil || first == nil || first.After == nil || string(first.After.Content) != "first: "+marked || versions[2].Size != int64(len("first: "+marked)) {
		t.Errorf("the first version is %+v, of %d bytes, %v", first, versions[2].Size, err)
	}
	found, err := s.Configs().List(t.Context(), config.Filter{Content: "*" + marked + "*", PageNo: 1, PageSize: 10})
	if err != nil || found.Total != 1 || found.Items[0].Key != k {
		t.Errorf("a search for the content finds %+v, %v", found, err)
	}
}

func get(t *testing.T, url string) (int, string) {
	t.Helper()
	res, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	var b bytes.Buffer
	_, _ = b.ReadFrom(res.Body)
	return res.StatusCode, b.String()
}

func TestEncryptionLeavesNoPlaintextOnDisk(t *testing.T) {
	t.Parallel()
	dir, log := t.TempDir(), new(bytes.Buffer)
	debug := slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})
	s := Start(t, InDir(dir), withMaster(masterA), AdminPassword("correct horse battery"), LogTo(debug))
	publishMarked(t, s)
	checkMarked(t, s)
	archive := filepath.Join(t.TempDir(), "all.gz")
	if out, code := nacre(t, s, admin, "backup", archive); code != 0 {
		t.Fatalf("backup: %d\n%s", code, out)
	}
	if files := filesContaining(t, dir, marked); files != nil {
		t.Errorf("in clear in %q", files)
	}
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	if files := filesContaining(t, dir, marked); files != nil {
		t.Errorf("after the stop, in clear in %q", files)
	}
	if text := log.String(); text == "" || strings.Contains(text, marked) {
		t.Errorf("the log has contents in clear, or nothing: %s", text)
	}
	for name, master := range map[string]string{"no key": "", "another key": masterB} {
		set := settings.Default()
		set.HTTPAddr, set.DataDir, set.MasterKey = "127.0.0.1:0", dir, master
		if _, err := app.New(t.Context(), set, app.Options{}); err == nil || !strings.Contains(err.Error(), "encrypted with the master key") || !strings.Contains(err.Error(), "set master-key-file") {
			t.Errorf("a start with %s: %v", name, err)
		}
	}
	s = Start(t, InDir(dir), withMaster(masterB+"\n"+masterA))
	checkMarked(t, s)
	if text := fmt.Sprint(rowsOf(t, archive)); strings.Contains(text, marked) || !strings.Contains(text, "nacre:") {
		t.Errorf("the backup has contents in clear: %s", text)
	}
}

// TestAESPluginCompatibility publishes a configuration for the Nacos AES client plugin, as plaintext and as
// ciphertext, and reads it with each kind of client.
func TestAESPluginCompatibility(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := Start(t, InDir(dir))
	const content = "password: " + marked
	k := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "cipher-aes-db.yml"}
	address := s.URL + "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=" + k.DataID
	put := func(key, text string) {
		t.Helper()
		body, _ := json.Marshal(map[string]string{"content": text, "encryptedDataKey": key})
		req, _ := http.NewRequestWithContext(t.Context(), http.MethodPut, s.URL+"/nacre/v1/config?group=DEFAULT_GROUP&dataId="+k.DataID, bytes.NewReader(body))
		req.Header.Set("Content-Type", "application/json")
		res, err := client.Do(req)
		if err != nil || res.StatusCode != http.StatusOK {
			t.Fatal(res, err)
		}
		_ = res.Body.Close()
	}
	// delivered returns the ciphertext and data key that a client with the plugin receives.
	delivered := func() (text, key string) {
		t.Helper()
		var answer struct {
			Data struct{ Content, EncryptedDataKey, MD5 string }
		}
		_, body := get(t, s.URL+"/nacos/v3/client/cs/config?groupName=DEFAULT_GROUP&dataId="+k.DataID)
		if err := json.Unmarshal([]byte(body), &answer); err != nil || answer.Data.MD5 != config.MD5([]byte(answer.Data.Content)) {
			t.Fatalf("%s: %v", body, err)
		}
		return answer.Data.Content, answer.Data.EncryptedDataKey
	}
	check := func(what, want string) {
		t.Helper()
		text, key := delivered()
		if clear, ok := aescipher.Decrypt(key, []byte(text)); !ok || string(clear) != want {
			t.Errorf("%s: the plugin gets %q", what, text)
		}
		if _, text := get(t, address); text != want {
			t.Errorf("%s: an HTTP client gets %q", what, text)
		}
		if text := string(s.Configs().Item(k).Formal.Content); text != want {
			t.Errorf("%s: the console shows %q", what, text)
		}
	}
	put("", content)
	check("published in clear", content)
	text, key := delivered()
	put("", content)
	if again, _ := delivered(); again != text {
		t.Error("the same content is another text")
	}
	put(key, "edited: 1")
	check("edited with the old key", "edited: 1")
	put(key, text)
	check("published by the plugin", content)
	versions, err := s.Configs().Versions.List(t.Context(), k, 0, 10)
	if err != nil {
		t.Fatal(err)
	}
	if err := rollBack(t, s.Ops(), k, versions[1].Revision); err != nil {
		t.Fatal(err)
	}
	check("restored", "edited: 1")
	canary := config.PublishRequest{Key: k, Content: []byte("canary: 1"), Gray: &config.GrayTarget{Name: "tag_x", Rule: canary.TagRule("x")}}
	for _, seen := range []string{"", config.MD5(canary.Content)} {
		canary.CASMD5 = seen
		if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, canary); err != nil {
			t.Errorf("publishing a canary with the expected MD5 %q: %v", seen, err)
		}
	}
	// An HTTP client polls with the MD5 of the plaintext.
	listening := k.DataID + "\x02DEFAULT_GROUP\x02" + config.MD5([]byte("edited: 1")) + "\x01"
	res, err := client.PostForm(s.URL+"/nacos/v1/cs/configs/listener", url.Values{"Listening-Configs": {listening}})
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	var b bytes.Buffer
	if _, _ = b.ReadFrom(res.Body); strings.Contains(b.String(), k.DataID) {
		t.Errorf("a client in sync is told of a change: %s", &b)
	}
	if files := filesContaining(t, dir, marked); files != nil {
		t.Errorf("in clear in %q", files)
	}
}

func (s *Server) encryptionStatus(t *testing.T) string {
	_, text := get(t, s.URL+"/nacre/v1/secrets/keys")
	return text
}

// TestExistingContentsAreEncrypted turns encryption on for a server with data, and rotates its key.
func TestExistingContentsAreEncrypted(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(t.TempDir(), "master.key")
	write := func(keys ...string) {
		if err := os.WriteFile(file, []byte(strings.Join(keys, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := Start(t, InDir(dir))
	publishMarked(t, s)
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	write(masterA)
	keyed := With(func(s *settings.Settings) { s.MasterKeyFile = file })
	s = Start(t, InDir(dir), keyed, AdminPassword("correct horse battery"))
	before := s.Configs().Revision()
	await.Until(t, func() error {
		if text := s.encryptionStatus(t); !strings.Contains(text, `"encrypted":2,"total":2,"history":true`) {
			return errors.New(text)
		}
		return nil
	})
	checkMarked(t, s)
	if now := s.Configs().Revision(); now != before {
		t.Errorf("encrypting raised the revision from %d to %d", before, now)
	}
	archive := filepath.Join(t.TempDir(), "all.gz")
	if out, code := nacre(t, s, admin, "backup", archive); code != 0 {
		t.Fatalf("backup: %d\n%s", code, out)
	}
	if text := rowsOf(t, archive); strings.Contains(text, marked) {
		t.Errorf("still in clear: %s", text)
	}
	status := s.encryptionStatus(t)
	if out, code := nacre(t, s, admin, "secrets", "rotate"); code != 0 || !strings.Contains(out, "already in use") {
		t.Errorf("rotation without a new key: %d\n%s", code, out)
	}
	write("# new", masterB, masterA)
	if out, code := nacre(t, s, admin, "secrets", "rotate"); code != 0 || !strings.Contains(out, "The master key is now") || s.encryptionStatus(t) == status {
		t.Errorf("rotation: %d\n%s", code, out)
	}
	publishMarked(t, s)
	// A data key's name begins with the ID of its root key.
	earlier, rootOf := rowsOf(t, archive), regexp.MustCompile(`"nacre:[\w-]{10}`)
	item := s.Configs().Item(config.Key{Namespace: "public", Group: "g", DataID: "app.yaml"})
	current := rootOf.FindString(`"` + item.Formal.Sealing.Key.Name())
	if strings.Contains(earlier, current) || !strings.HasPrefix(`"`+item.Grays[0].Sealing.Key.Name(), current) {
		t.Error("later contents have a retired root key")
	}
	token, _ := nacre(t, s, admin, "token", "create", "ci", "--access", "admin")
	login := "NACRE_TOKEN=" + strings.TrimSpace(token) // the password is not enough after storeSecrets
	storeSecrets(t, s)
	write(masterC, masterB)
	later := filepath.Join(t.TempDir(), "later.gz")
	for _, args := range [][]string{{"secrets", "rotate"}, {"backup", later}} {
		out, code := nacre(t, s, login, args...)
		if code != 0 {
			t.Fatalf("%s: %d\n%s", args, code, out)
		}
	}
	if used := slices.Compact(rootOf.FindAllString(rowsOf(t, later), -1)); len(used) != 1 || used[0] == current || strings.Contains(earlier, used[0]) {
		t.Errorf("a backup after a rotation uses the root keys %q", used)
	}
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	write(masterC)
	s = Start(t, InDir(dir), keyed)
	if out, code := nacre(t, s, login, "secrets", "status"); code != 0 || !strings.Contains(out, "2 of 2 configurations and canaries are encrypted, and the whole history") {
		t.Errorf("status: %d\n%s", code, out)
	}

	// The backup was made with the old key.
	other := Start(t, withMaster(masterB), AdminPassword("correct horse battery"))
	if out, code := nacre(t, other, admin, "restore", "--yes", archive); code != 1 || !strings.Contains(out, "replace its key in NACRE_MASTER_KEY, restart") || strings.Contains(out, "--policy") {
		t.Errorf("restoring without the key: %d\n%s", code, out)
	}
	for _, keys := range []string{masterB + "\n" + masterA, masterA} {
		other := Start(t, withMaster(keys), AdminPassword("correct horse battery"))
		if out, code := nacre(t, other, admin, "restore", "--yes", archive); code != 0 {
			t.Errorf("restoring: %d\n%s", code, out)
		}
		checkMarked(t, other)
		if files := filesContaining(t, other.Dir, marked); files != nil {
			t.Errorf("after restoring, in clear in %q", files)
		}
	}
}

func TestClusterEncryptsWhenAllNodesHaveTheKey(t *testing.T) {
	t.Parallel()
	files, first := make([]string, 3), masterA
	n := 0
	c := Cluster(t, 3, With(func(s *settings.Settings) {
		files[n%3] = filepath.Join(t.TempDir(), "master.key")
		if err := os.WriteFile(files[n%3], []byte(first), 0o600); err != nil {
			t.Fatal(err)
		}
		s.MasterKeyFile = files[n%3]
		n++
	}))
	publishMarked(t, c.Nodes[1])
	for _, s := range c.Nodes {
		await.Until(t, func() error {
			if s.Configs().Revision() < c.Nodes[1].Configs().Revision() {
				return errors.New("a node is behind")
			}
			return nil
		})
		checkMarked(t, s)
		if found := filesContaining(t, s.Dir, marked); found != nil {
			t.Errorf("in clear in %q", found)
		}
	}
	rotate := func(on int) string {
		res, err := client.Post(c.Nodes[on].URL+"/nacre/v1/secrets/keys/rotate", "", nil)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		var b bytes.Buffer
		_, _ = b.ReadFrom(res.Body)
		return fmt.Sprint(res.StatusCode, " ", b.String())
	}
	for i, path := range files {
		if i == 1 {
			if answer := rotate(0); !strings.HasPrefix(answer, "503") || !strings.Contains(answer, "be confirmed on") {
				t.Errorf("rotation while nodes lack the key: %s", answer)
			}
		}
		if err := os.WriteFile(path, []byte(masterB+"\n"+masterA), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	before := c.Nodes[0].encryptionStatus(t)
	if answer := rotate(2); !strings.HasPrefix(answer, "200") {
		t.Errorf("rotation: %s", answer)
	}
	await.Until(t, func() error {
		if c.Nodes[0].encryptionStatus(t) == before {
			return errors.New("the key was not rotated on another node")
		}
		return nil
	})

	// A new node replays the whole log, but has only the new key.
	first = masterB
	added := c.Add()
	c.WaitReady()
	await.Until(t, func() error {
		if added.Configs().Revision() < c.Nodes[1].Configs().Revision() {
			return errors.New("the new node is behind")
		}
		return nil
	})
	checkMarked(t, added)
}

// TestEncryptionLeavesNoPlaintextOnMySQL enables encryption for a populated database that two servers share.
func TestEncryptionLeavesNoPlaintextOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	s := Start(t, OnMySQL(dsn))
	publishMarked(t, s)
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	s = Start(t, OnMySQL(dsn), withMaster(masterA))
	await.Until(t, func() error {
		if text := s.encryptionStatus(t); !strings.Contains(text, `"encrypted":2,"total":2,"history":true`) {
			return errors.New(text)
		}
		return nil
	})
	checkMarked(t, s)
	res, err := client.Post(s.URL+"/nacre/v1/secrets/keys/rotate", "", nil) // adds a root key
	if err != nil || res.StatusCode != http.StatusOK {
		t.Fatal(res, err)
	}
	_ = res.Body.Close()
	publishMarked(t, s)
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, table := range []string{"config_info", "config_info_gray", "his_config_info", "nacre_draft"} {
		var clear, all int
		if err := db.QueryRow("SELECT COUNT(*), COALESCE(SUM(content LIKE ?), 0) FROM "+table, "%"+marked+"%").Scan(&all, &clear); err != nil || clear > 0 || all == 0 {
			t.Errorf("%d of %d rows of %s are in clear, %v", clear, all, table, err)
		}
	}
	other := Start(t, OnMySQL(dsn), withMaster(masterA))
	if v, ok := other.Configs().Read(config.Key{Namespace: "public", Group: "g", DataID: "app.yaml"}, canary.Client{}); !ok || string(v.Content) != "password: "+marked {
		t.Errorf("another server reads %+v", v)
	}
	set := settings.Default()
	set.HTTPAddr, set.DataDir, set.Storage, set.MySQLDSN = "127.0.0.1:0", t.TempDir(), settings.StorageMySQL, dsn
	if _, err := app.New(t.Context(), set, app.Options{}); err == nil || !strings.Contains(err.Error(), "no master key is configured") {
		t.Errorf("a start without the key: %v", err)
	}
}

// BenchmarkEncryptedPublish measures what encryption costs: the CPU time of a publish of 1 KiB and the memory
// per configuration, with and without a master key.
func BenchmarkEncryptedPublish(b *testing.B) {
	for _, master := range []string{"", masterA} {
		b.Run(fmt.Sprintf("key=%t", master != ""), func(b *testing.B) {
			s := Start(b, withMaster(master))
			cpu := func() time.Duration {
				var u syscall.Rusage
				_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
				return time.Duration(u.Utime.Nano() + u.Stime.Nano())
			}
			heap := func() uint64 {
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				return m.HeapAlloc
			}
			text, held, n := strings.Repeat("key: value\n", 93), heap(), 0
			begin := cpu()
			for b.Loop() {
				var all sync.WaitGroup
				for range 32 {
					n++
					k := config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprint("c", n)}
					all.Go(func() {
						if _, err := s.Configs().Publish(b.Context(), journal.Actor{}, config.PublishRequest{Key: k, Content: []byte(text + k.DataID)}); err != nil {
							b.Error(err)
						}
					})
				}
				all.Wait()
			}
			b.ReportMetric(float64((cpu()-begin).Microseconds())/float64(n), "cpu-µs/publish")
			b.ReportMetric(float64(heap()-held)/float64(n), "B/config")
		})
	}
}

func rollBack(t *testing.T, o *ops.Ops, k config.Key, revision uint64) error {
	change, err := o.Configs.PlanRollback(t.Context(), o.System(), ops.Target{Kind: ops.Republish, Key: k, Revision: revision})
	if err == nil {
		_, err = o.Configs.Rollback(t.Context(), o.System(), change)
	}
	return err
}
