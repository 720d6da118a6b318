package manual

import (
	"crypto/md5"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// quickStart matches the commands of a README's quick start, and the output after the edit.
var quickStart = regexp.MustCompile("(?s)```sh quickstart\n(.*?)```.*?```text\n(.*?)```")

func TestQuickStartWaitsForAnEdit(t *testing.T) {
	t.Parallel()
	english := quickStart.FindStringSubmatch(read(t, "README.md"))
	chinese := quickStart.FindStringSubmatch(read(t, "README.zh.md"))
	if english == nil || chinese == nil {
		t.Fatal("a README has no quick start")
	}
	script, output := english[1], english[2]
	if chinese[1] != script || chinese[2] != output {
		t.Error("the READMEs have different quick starts")
	}
	s := newShell(t)
	if err := os.Symlink(s.bin, filepath.Join(s.dir, "bin")); err != nil {
		t.Fatal(err)
	}
	s.must(t, "("+script+") >poll.log 2>&1 &") // after a failure, it ends with the server
	eventually(t, fmt.Sprintf("…%x…", md5.Sum([]byte("currency: EUR"))), func() string {
		return s.must(t, "curl -fsS 'http://127.0.0.1:8848/nacos/v1/cs/configs/listener?dataId=hello.yml&group=DEFAULT_GROUP'")
	})
	if early := s.must(t, "cat poll.log"); matches("…"+output, early) {
		t.Fatalf("curl returned before the edit:\n%s", early)
	}
	s.must(t, "nacre put hello.yml --content 'currency: USD'")
	eventually(t, "…"+output, func() string { return s.must(t, "cat poll.log") })
}
