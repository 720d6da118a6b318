package advice

import (
	"fmt"
	"testing"
)

func bracket(args ...string) string { return fmt.Sprint(args) }

func TestCommandsSurviveTheHeader(t *testing.T) {
	remove, history := New("rm", "n/g/配置"), New("history").With("n/g/a")
	args := []any{3, remove, history}
	message := fmt.Sprintf("revision %d: %s deletes it; see %s", args...)
	values := []string{"no JSON", "{}"}
	for _, c := range In(args) {
		values = append(values, c.HeaderValue())
	}
	const want = "revision 3: [rm n/g/配置] deletes it; see [history n/g/a]"
	if got := Replace(message, FromHeader(values), bracket); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStatusKeepsLocalCommands(t *testing.T) {
	const reason = "See `nacre backups /b`. Run `nacre backup`, and `nacre restore FILE` or `nacre restore`."
	const want = "See `nacre backups /b`. Run `[backup]`, and `[restore FILE]` or `[restore]`."
	if got := Replace(reason, ForStatus(reason), bracket); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
