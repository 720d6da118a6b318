package settings

import (
	"io/fs"
	"strings"
	"testing"
)

func TestOnlyDeniedFilesGetAdviceAboutPermissions(t *testing.T) {
	for cause, wantAdvice := range map[error]bool{fs.ErrPermission: true, fs.ErrNotExist: false} {
		got := whyUnreadable(&fs.PathError{Op: "open", Path: "master.key", Err: cause})
		if !strings.Contains(got, cause.Error()) || strings.Contains(got, "chmod 640") != wantAdvice {
			t.Errorf("the reason is %q, want %q with advice = %t", got, cause, wantAdvice)
		}
	}
}
