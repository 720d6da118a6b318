package backup

import (
	"cmp"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops/policy"
)

// storedSettings has the rows in which domains store settings. `ignored` names the fields that are no policies.
var storedSettings = []struct {
	name    string
	newRow  func() journal.Change
	ignored string
}{
	{
		name:    "review",
		newRow:  func() journal.Change { return review.Change{After: new(review.Row)} },
		ignored: "Name Request Content Last Previous Kept Policy.User Policy.AtMs Policy.Reason", // a reason is always required
	},
	{
		name:    "rollout",
		newRow:  func() journal.Change { return journal.RecordChange[rollout.Row]{After: new(rollout.Row)} },
		ignored: "Name Record",
	},
	{
		name:    "two-factor",
		newRow:  func() journal.Change { return twofactor.Change{After: new(twofactor.Factor)} },
		ignored: "User Secret Key Step Recovery EnabledMs AdminsMs",
	},
	{
		name:    "capacity",
		newRow:  func() journal.Change { return config.CapacityChange{After: new(config.Capacity)} },
		ignored: "ID Namespace Group CreatedMs ModifiedMs MaxAggrCount MaxAggrSize", // Nacre doesn't enforce the last two
	},
	{
		name:    "namespace",
		newRow:  func() journal.Change { return namespace.Change{After: new(namespace.Namespace)} },
		ignored: "ID Name Desc CreatedMs ModifiedMs",
	},
}

// leafFields returns the paths of all fields that aren't structs or pointers to them, except for the ignored ones.
func leafFields(of reflect.Type, parents []string, ignored []string) (paths [][]string) {
	if of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	if of.Kind() != reflect.Struct {
		return [][]string{parents}
	}
	for _, field := range reflect.VisibleFields(of) {
		if path := append(slices.Clip(parents), field.Name); !slices.Contains(ignored, strings.Join(path, ".")) {
			paths = append(paths, leafFields(field.Type, path, ignored)...)
		}
	}
	return paths
}

// allocate returns the field of a row with this path, and fills the pointers on the way.
func allocate(c journal.Change, path []string) reflect.Value {
	v := reflect.ValueOf(c).FieldByName("After").Elem()
	for _, name := range path {
		if v = v.FieldByName(name); v.Kind() == reflect.Pointer {
			v.Set(reflect.New(v.Type().Elem()))
			v = v.Elem()
		}
	}
	return v
}

// archivedPolicies returns the values of all policies in a stored row, as a restore sees them.
func archivedPolicies(stored journal.Change) (words []string) {
	values, _ := policiesOf(cmp.Or(settingOf(stored, nil), stored))
	for _, p := range policy.List {
		words = append(words, p.Describe(values))
	}
	return words
}

func TestEachStoredSettingIsOnListOfPolicies(t *testing.T) {
	samples := map[reflect.Type]any{
		reflect.TypeFor[bool]():           true,
		reflect.TypeFor[int64]():          int64(7),
		reflect.TypeFor[string]():         auth.TwoFactorForAll,
		reflect.TypeFor[[]string]():       []string{"dubbo"},
		reflect.TypeFor[[]netip.Prefix](): []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")},
	}
	for _, c := range storedSettings {
		for _, path := range leafFields(reflect.ValueOf(c.newRow()).FieldByName("After").Type(), nil, strings.Fields(c.ignored)) {
			t.Run(c.name+"/"+strings.Join(path, "."), func(t *testing.T) {
				row := c.newRow()
				field := allocate(row, path)
				before := archivedPolicies(row)
				if sample, ok := samples[field.Type()]; ok {
					field.Set(reflect.ValueOf(sample))
				}
				if slices.Equal(archivedPolicies(row), before) {
					t.Error("setting the field changes no policy; want it in policy.List, policiesOf and withPolicies, or among the ignored fields")
				}
			})
		}
	}
}

func TestEachKindStoresPoliciesOrData(t *testing.T) {
	data := []Kind{
		Configs, Grays, History, Namespaces, Rules, Users, Permissions, Instances, Services, Clusters, Overrides, Switches, RootKeys,
		Targets, Tokens, Factors, Stages, KeptValues, Requests,
	}
	for _, kind := range Kinds {
		t.Run(string(kind), func(t *testing.T) {
			row, err := Decode(kind, []byte("{}"))
			if err != nil {
				t.Fatal(err)
			}
			if got, want := isPolicy(row), !slices.Contains(data, kind); got != want {
				t.Errorf("policiesOf knows the kind: %t, want %t; a new kind belongs there or in this test's list of data", got, want)
			}
		})
	}
}
