package cli_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func TestCompletion(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	server.CreateNamespaces(t, "shop")
	s := clitest.NewShell(t, server.URL)
	for _, name := range []string{"app.yaml", "api.yaml", "orders/app:eu.yaml", "other/x"} {
		s.Want(0, []string{"put", name, "--content", "x"})
	}
	for _, name := range []string{"shop/DEFAULT_GROUP/db-test.yml", "shop/DEFAULT_GROUP/db-prod.yml"} {
		s.Want(0, []string{"put", name, "--content", "pool:\n  size: 5\n  idle: 2\nurl: x\ntwo words: 1\n"})
	}
	s.Want(0, []string{"put", "shop/DEFAULT_GROUP/db-test.yml", "--content", "pool:\n  size: 6\n  idle: 2\nurl: z\ntwo words: 2\n"})
	s.Want(0, []string{"put", "shop/DEFAULT_GROUP/pay-test.yml", "--content", "fee: 1\n"})
	s.Want(0, []string{"login", server.URL, "--name", "prod"})
	for line, want := range map[string]string{
		"hist":                            "history",
		"cluster re":                      "remove recover",
		"context ":                        "ls use",
		"get a":                           "api.yaml app.yaml",
		"kv get a":                        "api.yaml app.yaml",
		"get o":                           "orders/ other/",
		"get orders/":                     "orders/app:eu.yaml",
		"get public/orders/a":             "public/orders/app:eu.yaml",
		"get -g orders ":                  "app:eu.yaml",
		"get app.yaml ":                   "",
		"rm app.yaml ap":                  "api.yaml app.yaml",
		"get --group o":                   "orders other",
		"get --group=o":                   "--group=orders --group=other",
		"get --namespace p":               "public",
		"get -n shop db-test.yml ":        "pool.idle pool.size url",
		"set db-test.yml -n shop u":       "url=",
		"unset -n shop db-test.yml url p": "pool.idle pool.size",
		"get missing.yml ":                "",
		"promote --to ":                   "public shop",
		"promote --to public,sh":          "public,shop",
		"promote --to=public,shop/p":      "--to=public,shop/prod",
		"promote --from shop/":            "shop/prod shop/test",
		"rollback app.yaml --to ":         "",
		"namespaces rm s":                 "shop",
		"get --revision ":                 "",
		"get --out":                       "--output",
		"get -o ":                         "table json yaml",
		"get --server pr":                 "prod",
		"context use ":                    "prod",
		"put app.yaml ":                   ":files",
		"apply ":                          ":files",
		"get --ca-cert ":                  ":files",
		"serve --mode ":                   "standalone cluster",
		"--http-a":                        "--http-addr",
		"get --server http://[::1 a":      "",
		"completion ":                     "bash zsh fish",
		"nothing like this ":              "",

		"promote --to shop/prod --key ":               "fee pool.size url",
		"promote --from shop/test --skip=p":           "--skip=pool.size",
		"promote pay-test.yml --to shop/prod --skip ": "fee",
		"promote --to shop/prod --keep db-test.yml:":  "db-test.yml:pool.size db-test.yml:url",
		"promote --to shop/prod --set ":               "fee= pool.size= url=",
		"promote --to shop/prod --from-file p":        "pool.size=",
		"promote --to shop/prod --set url=http:":      "",
		"promote --key ":                              "",
	} {
		code, out, stderr := s.Run(append([]string{"__complete"}, strings.Split(line, " ")...)...)
		var got []string
		for line := range strings.Lines(out) {
			word, _, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
			got = append(got, word)
		}
		if code != 0 || stderr != "" || strings.Join(got, " ") != want {
			t.Errorf("%q: %q, want %q (exit %d, %s)", line, got, want, code, stderr)
		}
	}
}

// TestCompletionScripts completes words in the shells that are installed.
//
//nacre:test programs
func TestCompletionScripts(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, clitest.Words("put orders/app:eu.yaml --content x"))
	bin := t.TempDir()
	// With AsNacre set, the test binary runs nacre; see TestMain.
	if err := os.Symlink(clitest.Executable(t), filepath.Join(bin, "nacre")); err != nil {
		t.Fatal(err)
	}
	for shell, script := range map[string]string{
		"bash": `source <(nacre completion bash)
complete_line() { COMP_LINE=$1 COMP_POINT=${#1} COMP_WORDBREAKS=$' \t\n=:'; _nacre; echo "${COMPREPLY[@]}"; }
complete_line "nacre histo"; complete_line "nacre get orders/"; complete_line "nacre get orders/app:e"; complete_line "nacre get --group=o"`,
		"fish": `nacre completion fish | source
complete -C "nacre histo"; complete -C "nacre get orders/"; complete -C "nacre get orders/app:e"; complete -C "nacre get --group=o"`,
		"zsh": `autoload -Uz compinit && compinit -D -u; source <(nacre completion zsh)
compadd() { local a; for a in "${(@P)@[-1]}"; do print -r -- $a; done }
_describe() { local a; for a in "${(@P)@[-1]}"; do print -r -- ${a%%:*}; done }
complete_line() { words=("$@"); CURRENT=$#; _nacre; }
complete_line nacre histo; complete_line nacre get orders/; complete_line nacre get orders/app:e; complete_line nacre get --group=o`,
	} {
		t.Run(shell, func(t *testing.T) {
			path, err := exec.LookPath(shell)
			if err != nil {
				t.Skip(err)
			}
			cmd := exec.CommandContext(t.Context(), path, "-c", script)
			cmd.Env = append(append(os.Environ(), s.Environ...), "PATH="+bin+":"+os.Getenv("PATH"), clitest.AsNacre+"=1")
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Errorf("%v\n%s", err, out)
			}
			want := []string{"history", "orders/app:eu.yaml", "orders/app:eu.yaml", "--group=orders"}
			if shell == "bash" { // bash replaces only the part after the last : or =
				want[2], want[3] = "eu.yaml", "orders"
			}
			for line := range strings.Lines(string(out)) {
				word, _, _ := strings.Cut(strings.TrimSpace(line), "\t")
				if len(want) == 0 || word != want[0] {
					t.Fatalf("%q is not in the place of %q:\n%s", word, want, out)
				}
				want = want[1:]
			}
			if len(want) > 0 {
				t.Errorf("%q are missing:\n%s", want, out)
			}
		})
	}
}

func TestMain(m *testing.M) { clitest.Main(m) }
