package admin_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestNewKeyIsRandom(t *testing.T) {
	_, first, _ := clitest.Run(t, nil, "cluster", "new-key")
	code, second, _ := clitest.Run(t, nil, "cluster", "new-key")
	if code != command.ExitOK || first == second || len(strings.TrimSpace(second)) != 43 {
		t.Errorf("%d: %q, %q", code, first, second)
	}
}

func TestClusterCommandsPrintServerResponses(t *testing.T) {
	var asked string
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("lastKnown") { // the check of the version
			return
		}
		body, _ := io.ReadAll(r.Body)
		if asked == "" { // record only the first request; the command then fetches the cluster state
			asked = r.Method + " " + r.URL.Path + " " + strings.TrimSpace(string(body))
		}
		switch {
		case r.Method == http.MethodGet:
			fmt.Fprint(w, `{"id":"c","leader":"a","voters":3,"reached":2,"needed":2,"waiting":"","members":[
				{"id":"a","address":"10.0.0.1:8848","state":"UP","role":"leader","version":"1"},
				{"id":"","address":"10.0.0.3:8848","state":"DOWN","role":"none","why":"it was not reached yet"}]}`)
		case strings.Contains(string(body), "last"):
			w.WriteHeader(http.StatusConflict)
			fmt.Fprint(w, `{"error":{"kind":"conflict","message":"the cluster would stand still"}}`)
		default:
			fmt.Fprint(w, `{"done":true}`)
		}
	}))
	defer srv.Close()
	for _, tc := range []struct {
		name, args, asked, stdout, stderr string
		code                              int
	}{
		{"members", "members", "GET /nacre/v1/cluster ", "Of 3 voters, 2 are up and 2 are required; tolerates 0 more failures.", "", command.ExitOK},
		{"members that are away", "members", "GET /nacre/v1/cluster ", "it was not reached yet", "", command.ExitOK},
		{"unknown lag", "members", "GET /nacre/v1/cluster ", "DOWN   none    -  ", "", command.ExitOK},
		{"remove", "remove 10.0.0.3:8848", `POST /nacre/v1/cluster/remove {"member":"10.0.0.3:8848","force":false}`, "10.0.0.3:8848 was removed from the cluster. Stop the node if it is still running.\nOf 3 voters, 2 are up", "", command.ExitOK},
		{"remove by force", "remove ab --force", `POST /nacre/v1/cluster/remove {"member":"ab","force":true}`, "ab was removed from the cluster.", "", command.ExitOK},
		{"a removal that is refused", "remove last", `POST /nacre/v1/cluster/remove {"member":"last","force":false}`, "", "the cluster would stand still", command.ExitFail},
		{"transfer to any", "transfer-leader", `POST /nacre/v1/cluster/transfer {"to":""}`, "10.0.0.1:8848 is now the leader.", "", command.ExitOK},
		{"transfer to one", "transfer-leader b", `POST /nacre/v1/cluster/transfer {"to":"b"}`, "10.0.0.1:8848 is now the leader.", "", command.ExitOK},
	} {
		t.Run(tc.name, func(t *testing.T) {
			asked = ""
			args := append([]string{"cluster"}, strings.Fields(tc.args)...)
			code, stdout, stderr := clitest.Run(t, nil, append(args, "--server", srv.URL)...)
			if code != tc.code || asked != tc.asked || !strings.Contains(stdout, tc.stdout) || !strings.Contains(stderr, tc.stderr) {
				t.Errorf("code %d, asked %s\n%s%s", code, asked, stdout, stderr)
			}
		})
	}
}

func TestRecoverRequiresForceSingle(t *testing.T) {
	var dir string
	recover := func(fail error, args ...string) (int, string) {
		var out bytes.Buffer
		code := cli.Main(t.Context(), append([]string{"cluster", "recover"}, args...), command.Env{Stdout: &out, Stderr: &out,
			LastEntry: func(context.Context, settings.Settings, *slog.Logger) (uint64, uint64, error) { return 3, 41, fail },
			Recover: func(_ context.Context, s settings.Settings, _ *slog.Logger) (string, error) {
				dir = s.DataDir
				return "c1", fail
			}})
		return code, out.String()
	}
	if code, out := recover(nil, "--data-dir", "d"); code != command.ExitOK || dir != "" || !strings.Contains(out, "Last log entry of the node in d: term 3, index 41. Nothing was changed.") {
		t.Errorf("without a word it did %d, %q: %s", code, dir, out)
	}
	if code, out := recover(nil, "--data-dir", "d", "--force-single"); code != command.ExitOK || dir != "d" || !strings.Contains(out, "is now the only member of cluster c1") {
		t.Errorf("it did %d, %q: %s", code, dir, out)
	}
	if code, out := recover(errors.New("in use"), "--force-single"); code != command.ExitFail || !strings.Contains(out, "in use") {
		t.Errorf("a failure is %d: %s", code, out)
	}
}

func TestMembersShowsLeaderWithMySQL(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"leader":"b","members":[{"id":"a","state":"UP","role":"member"},{"id":"b","state":"UP","role":"member"}]}`)
	}))
	defer srv.Close()
	if _, stdout, _ := clitest.Run(t, nil, "cluster", "members", "--server", srv.URL); strings.Count(stdout, "leader") != 1 || strings.Count(stdout, "member") != 1 {
		t.Error(stdout)
	}
}
