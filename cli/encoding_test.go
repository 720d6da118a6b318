package cli_test

import (
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

// Bytes in GBK. Those of 系统 are also valid UTF-8.
const gbkSystem, gbkPort = "\xcf\xb5\xcd\xb3", "\xb6\xcb\xbf\xda"

func wantContent(t *testing.T, s *clitest.Shell, name, want string) {
	t.Helper()
	if got := s.Want(0, []string{"get", name}); got != want {
		t.Errorf("get %s gives %q, want %q", name, got, want)
	}
}

func TestSingleFileIsDecodedAsNamed(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Stdin = "a: 1\nb: " + gbkPort
	for _, command := range []string{"put app.yml", "set app.yml --from-file b=-"} {
		s.Want(1, clitest.Words(command), "line 2 is not valid UTF-8", "--encoding")
	}
	s.Want(2, clitest.Words("put app.yml --encoding ansi"), "unknown encoding", "gbk")
	s.Want(2, []string{"put", "app.yml", "--encoding", ""}, "unknown encoding", "gbk")
	s.Want(2, clitest.Words("set app.yml a=2 --encoding gbk"), "requires --from-file")
	s.Want(0, clitest.Words("put app.yml --encoding gbk"))
	s.Want(1, clitest.Words("diff app.yml -"), "standard input: line 2", "--encoding")
	s.Want(0, clitest.Words("diff app.yml - --encoding gbk"))
	s.Stdin = gbkSystem
	s.Want(0, clitest.Words("set app.yml --from-file b=- --encoding gbk"))
	wantContent(t, s, "app.yml", "a: 1\nb: 系统")

	s.Stdin = "a\x00=\x001\x00"
	s.Want(1, clitest.Words("put a.properties"), "--encoding utf-16le")
	s.Want(0, clitest.Words("put a.properties --encoding utf-16le"))
	wantContent(t, s, "a.properties", "a=1")
	s.Stdin = "\ufeffa=系统"
	s.Want(0, clitest.Words("put a.properties --encoding gbk"))
	wantContent(t, s, "a.properties", "a=系统")
	s.Environ = append(s.Environ, editor(t, `printf '\357\273\277a=2' >"$1"`)...)
	s.Want(0, clitest.Words("edit a.properties"))
	wantContent(t, s, "a.properties", "a=2")
}

func TestFolderMayMixEncodings(t *testing.T) {
	t.Parallel()
	for _, command := range [][]string{{"apply"}, {"import", "-n", "public"}} {
		t.Run(command[0], func(t *testing.T) {
			s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
			write(t, dir, map[string]string{"g/gbk": gbkPort, "g/utf8": "端口", "g/mark": "\ufeff端口"})
			command = append(command, dir)
			s.Want(1, command, "g/gbk", "line 1 is not valid UTF-8", "--encoding")
			write(t, dir, map[string]string{"g/" + gbkPort: "端口"})
			s.Want(0, append(command, "--encoding", "gbk"))
			for _, name := range []string{"g/gbk", "g/utf8", "g/mark", "g/::E7::AB::AF::E5::8F::A3"} {
				wantContent(t, s, name, "端口")
			}
		})
	}
}

func TestExportKeepsByteOrderMarkUntilFileIsEdited(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	s, dir := clitest.NewShell(t, server.URL), t.TempDir()
	stored := map[string]string{"mark": "\ufeffa", "nul": "a\x00b"}
	for name, content := range stored {
		res, err := http.PostForm(server.URL+"/nacos/v1/cs/configs", url.Values{"dataId": {name}, "group": {"g"}, "content": {content}})
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
	}
	plain, described, zipped := filepath.Join(dir, "plain"), filepath.Join(dir, "described"), filepath.Join(dir, "all.zip")
	s.Want(0, []string{"export", "-n", "public", "--out", plain + "/"})
	s.Want(0, []string{"export", "-n", "public", "--out", described + "/", "--metadata"})
	s.Want(0, []string{"export", "-n", "public", "--out", zipped})
	for _, export := range []string{plain, described, zipped} {
		s.Want(0, []string{"apply", export, "--dry-run"}, "2 configurations are unchanged")
		s.Want(0, []string{"import", export, "-n", "public"})
	}
	s.Want(0, []string{"import", described, "-n", "folder", "--create-namespace"})
	s.Want(0, []string{"import", zipped, "-n", "zip", "--create-namespace"})
	for name, content := range stored {
		s.Want(0, []string{"diff", "g/" + name, filepath.Join(plain, "g", name)})
		wantContent(t, s, "folder/g/"+name, content)
		wantContent(t, s, "zip/g/"+name, content)
	}
	write(t, described, map[string]string{"g/mark": "\ufeffb"})
	s.Want(0, []string{"apply", described}, "Applied 1 change.")
	wantContent(t, s, "g/mark", "b")
}

func TestUTF16IsNotAppliedToOtherFilesOfAFolder(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	write(t, dir, map[string]string{"g/gbk": "a=\xb2\xfa\xc6\xb7", "g/wide": "a\x00=\x001\x00"})
	s.Want(1, []string{"apply", dir, "--encoding", "gbk"}, "g/wide", "NUL byte", "save it as UTF-8")
	s.Want(1, []string{"apply", dir, "--encoding", "utf-16le"}, "g/gbk", "line 1 is not valid UTF-8", "save the file as UTF-8")
	s.Want(1, []string{"import", dir, "-n", "public", "--encoding", "utf-16le"}, "g/gbk")
	if list := s.Want(0, clitest.Words("ls -n public")); strings.Count(list, "\n") != 2 {
		t.Errorf("ls after the import = %q, want a heading and only g/wide", list)
	}
	wantContent(t, s, "g/wide", "a=1")
}
