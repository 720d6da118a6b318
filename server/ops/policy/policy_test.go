package policy

import (
	"net/netip"
	"reflect"
	"testing"

	"github.com/nacre-server/nacre/server/domain/auth"
)

func TestEachValueHasOnePolicy(t *testing.T) {
	samples := map[reflect.Type]any{
		reflect.TypeFor[bool]():           true,
		reflect.TypeFor[int64]():          int64(7),
		reflect.TypeFor[string]():         auth.TwoFactorForAll,
		reflect.TypeFor[[]string]():       []string{"dubbo"},
		reflect.TypeFor[[]netip.Prefix](): []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")},
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Values]()) {
		if field.Anonymous {
			continue
		}
		t.Run(field.Name, func(t *testing.T) {
			sample, ok := samples[field.Type]
			if !ok {
				t.Fatalf("the field has the type %s, want one that has a sample", field.Type)
			}
			var values, copied Values
			reflect.ValueOf(&values).Elem().FieldByIndex(field.Index).Set(reflect.ValueOf(sample))
			var on []string
			for _, p := range List {
				if p.IsOn(values) {
					on = append(on, p.ID)
					p.Set(&copied, values)
				}
			}
			if len(on) != 1 || !reflect.DeepEqual(copied, values) {
				t.Errorf("setting the field turns on the policies %q, which copy %+v; want one policy of List that copies %+v", on, copied, values)
			}
		})
	}
}
