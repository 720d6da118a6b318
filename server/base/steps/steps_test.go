package steps

import (
	"fmt"
	"strings"
	"testing"
)

func TestCheckQuotesOnlyATimeThatWasGiven(t *testing.T) {
	for stepMs, want := range map[int64]string{0: "enter a time such as 90s", 5: "takes 5 ms"} {
		if got := fmt.Sprint(Check([]int{10, 100}, stepMs)); !strings.Contains(got, want) {
			t.Errorf("Check of %d ms = %s, want it to contain %q", stepMs, got, want)
		}
	}
}
