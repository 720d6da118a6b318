package diff

import (
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/content/format"
)

// A text has no excerpt if a key is in quotes or has no equals sign, so the last line here makes Keys parse both texts whole.
func TestKeysOfExcerptsAreThoseOfWholeTexts(t *testing.T) {
	for _, c := range []struct {
		typ      format.Type
		lines    []string
		profile  string
		lastLine string
	}{
		{typ: format.YAML, profile: "spring.profiles: dev\n", lastLine: "\"last\": 1\n", lines: []string{
			"a: 1\n", "a: 2\n", "a.b: 1\n", "max-size: 1\n", "maxSize: '1'\n", "db:\n  host: x\n  port: 1\n", "db:\n  host: x\n", "db: {}\n",
			"db.host: y\n", "l:\n- id: a\n  n: 1\n", "l:\n- id: b\n- id: a\n", "m[0]: 1\n", "m[1001]: 1\n", "z: 0\n",
		}},
		{typ: format.Properties, profile: "spring.profiles=dev\n", lastLine: "last 1\n", lines: []string{
			"a=1\n", "a=2\n", "a.b=1\n", "max-size=1\n", "maxSize=2\n", "l[0].id=a\n", "l[1].id=b\n", "l[0].id=b\n", "l[1001].id=c\n",
			"y=\\\n  1\n", "z=0\n",
		}},
	} {
		t.Run(string(c.typ), rapid.MakeCheck(func(t *rapid.T) {
			lines := rapid.SliceOfN(rapid.SampledFrom(c.lines), 0, 3)
			profile := rapid.SampledFrom([]string{"", c.profile}).Draw(t, "profile")
			common := profile + strings.Join(lines.Draw(t, "common"), "")
			a, b := common+strings.Join(lines.Draw(t, "a"), ""), strings.Join(lines.Draw(t, "b"), "")+common
			got, err := Keys(c.typ, []byte(a), []byte(b))
			want, wantErr := Keys(c.typ, []byte(a+c.lastLine), []byte(b+c.lastLine))
			if (err == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
				t.Fatalf("changes from %q to %q = %+v, %v, want %+v, %v", a, b, got, err, want, wantErr)
			}
		}))
	}
}
