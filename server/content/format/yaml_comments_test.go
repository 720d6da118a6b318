package format

import (
	"strings"
	"testing"
)

func TestKeysAreEditedBeforeACommentWithoutSpace(t *testing.T) {
	for _, c := range []struct{ text, key, want string }{
		{"a: \"*\"# c\nb: 1\n", "b", "a: \"*\"# c\nb: 2\n"},
		{"a: '1'# c\nb: 1\n", "c", "a: '1'# c\nb: 1\nc: 2\n"},
		{"a: []# c\n", "a[0]", "a: # c\n  - 2\n"},
		{"a: [1, 'x'# c\n  ]\n", "a[2]", "a: [1, 'x', 2 # c\n  ]\n"},
	} {
		if got, err := edited(YAML, c.text, Edit{Key: Key{Path: c.key}, Value: "2"}); got != c.want || err != nil {
			t.Errorf("%q became %q, want %q; error %v", c.text, got, c.want, err)
		}
	}
	if got, err := edited(YAML, "a: \"*\"# c\n", Edit{Key: Key{Path: "a"}, Value: "2", As: Number}); got != "a: 2 # c\n" || err != nil {
		t.Errorf("a plain value before the comment: %q, %v", got, err)
	}
}

func TestCommentsWithoutSpaceCostLimitedWork(t *testing.T) {
	problems := Check(YAML, []byte("l:\n"+strings.Repeat("- 'x'# c\n", 20_000)))
	if last := problems[len(problems)-1]; last.Severity != Error || last.Code != "yamlComment" {
		t.Errorf("the last problem is %+v", last)
	}
}
