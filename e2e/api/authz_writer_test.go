package api

import (
	"archive/zip"
	"bytes"
	"io"
	"mime/multipart"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
)

// upload uploads a ZIP of the files as a multipart form.
func upload(t *testing.T, s *servertest.Server, login, target string, files ...string) (int, string) {
	t.Helper()
	var archive, body bytes.Buffer
	z := zip.NewWriter(&archive)
	for _, name := range files {
		f, err := z.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(f, "of the ZIP"); err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	form := multipart.NewWriter(&body)
	part, err := form.CreateFormFile("file", "x.zip")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := part.Write(archive.Bytes()); err != nil {
		t.Fatal(err)
	}
	form.Close()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL+target, &body)
	if err != nil {
		t.Fatal(err)
	}
	req.Header = http.Header{"Authorization": {login}, "Content-Type": {form.FormDataContentType()}}
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		t.Error(err)
	}
	return res.StatusCode, string(text)
}

func TestNamespaceWritersCanImportArchives(t *testing.T) {
	t.Parallel()
	s, _, _ := startWithDevUser(t)
	if status, body := send(t, s, adminLogin, http.MethodPost, "/nacos/v1/console/namespaces", "customNamespaceId=dev&namespaceName=dev"); status != http.StatusOK {
		t.Fatal(status, body)
	}
	if status, body := send(t, s, adminLogin, http.MethodPost, "/nacos/v1/console/namespaces", "customNamespaceId=prod&namespaceName=prod"); status != http.StatusOK {
		t.Fatal(status, body)
	}
	paths := []string{"/nacos/v1/cs/configs?import=true&policy=OVERWRITE&namespace=", "/nacos/v3/admin/cs/config/import?policy=OVERWRITE&namespaceId=", "/nacos/v3/console/cs/config/import?policy=OVERWRITE&namespaceId="}
	for i, path := range paths {
		name := string(rune('a'+i)) + ".txt"
		if status, body := upload(t, s, devLogin, path+"dev", "g/"+name, "open/"+name); status != http.StatusOK || !strings.Contains(body, `"succCount":2`) {
			t.Errorf("%sdev is answered with %d %s", path, status, body)
		}
		if status, body := upload(t, s, devLogin, path+"prod", "g/a"); status != http.StatusForbidden {
			t.Errorf("%sprod is answered with %d %s", path, status, body)
		}
	}
	restrictToOpenGroup(t, s) // only the group "open" remains
	for i, path := range paths {
		name := string(rune('p'+i)) + ".txt"
		status, body := upload(t, s, devLogin, path+"dev", "g/"+name, "open/"+name)
		for group, want := range map[string]bool{"g": false, "open": true} {
			if got := s.Configs().Item(config.Key{Namespace: "dev", Group: group, DataID: name}) != nil; got != want {
				t.Errorf("%sdev imports into the group %s: %t, want %t; the answer is %d %s", path, group, got, want, status, body)
			}
		}
	}
}

func TestNamespaceWritersCanPromoteCanaries(t *testing.T) {
	t.Parallel()
	s, prod, _ := startWithDevUser(t)
	own := config.Key{Namespace: "dev", Group: "g", DataID: "a"}
	for _, k := range []config.Key{own, prod} {
		for _, more := range []string{"formal", "variant&betaIps=10.0.0.9"} {
			if status, body := send(t, s, adminLogin, http.MethodPost, "/nacos/v1/cs/configs", "dataId=a&group=g&tenant="+k.Namespace+"&content="+more); status != http.StatusOK {
				t.Fatal(status, body)
			}
		}
	}
	for k, want := range map[config.Key]string{own: "variant", prod: "formal"} {
		status, body := send(t, s, devLogin, http.MethodPost, "/nacre/v1/promote?group=g&dataId=a&gray=beta&namespace="+k.Namespace, "")
		if got := string(s.Configs().Item(k).Formal.Content); got != want || (status == http.StatusOK) != (want == "variant") {
			t.Errorf("%s has %q, want %q; the answer is %d %s", k, got, want, status, body)
		}
	}
}
