package advice

import (
	"fmt"
	"strings"
	"testing"
)

func bracket(args ...string) string { return fmt.Sprint(args) }

func TestOnlyWholeMessagesAreChanged(t *testing.T) {
	for text, want := range map[string]string{
		fmt.Sprintf(UndoesUndo, 3, "n/g/a"):       "from [history n/g/a] with",
		fmt.Sprintf(ChangedTogether, "a", "n", 7): "; [rollback -n n --change 7] undoes",
		fmt.Sprintf(Recreated, 3, "n/g/a"):        "; [rm n/g/a] deletes",
		// The wording of released servers.
		"n/g/a did not exist on this server just before its last change, which created it; nacre rm n/g/a deletes it": "; [rm n/g/a] deletes",
	} {
		if got := InMessage(text, bracket); !strings.Contains(got, want) || strings.Contains(got, "nacre ") {
			t.Errorf("got %q, want %q in it", got, want)
		}
		for _, quoted := range []string{"comment: " + text, `"` + text + `"`, text + " (anna)"} {
			if got := InMessage(quoted, bracket); got != quoted {
				t.Errorf("a user's text became %q", got)
			}
		}
	}
}

func TestStatusKeepsLocalCommands(t *testing.T) {
	got := InStatus("See `nacre backups /b` and nacre config check. Run `nacre restore FILE` or nacre secrets rotate.", bracket)
	if want := "See `nacre backups /b` and nacre config check. Run `[restore FILE]` or `[secrets rotate]`."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
