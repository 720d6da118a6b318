package naming

import "testing"

func TestDubboConsumersGetTheWeightInTheMetadata(t *testing.T) {
	for _, c := range []struct {
		name     string
		metadata Metadata
		weight   float64
		want     string
	}{
		{"interface", Metadata{{"dubbo", "2.0.2"}}, 0, "0"},
		{"application", Metadata{{"dubbo.metadata.revision", "1"}}, 0.25, "25"},
		{"a weight of its own", Metadata{{"dubbo", "2.0.2"}, {"weight", "40"}}, 2, "80"},
		{"a tiny weight still gets calls", Metadata{{"dubbo", "2.0.2"}}, 0.001, "1"},
		{"unchanged", Metadata{{"dubbo", "2.0.2"}}, 1, ""},
		{"not Dubbo", nil, 0, ""},
	} {
		w := newTestRegistry(t, Config{})
		client, _ := w.connect("1")
		i := at(1)
		i.Metadata = c.metadata
		w.must(client.Register(key("s"), i))
		w.must(w.Overrides.Set(t.Context(), alice, key("s"), i.Of(), Patch{Weight: &c.weight}))
		if got, _ := w.Lookup(key("s"), Query{}).Hosts[0].Metadata.Get("weight"); got != c.want {
			t.Errorf("%s: consumers get %q, want %q", c.name, got, c.want)
		}
		if got := w.Instances(key("s"), "")[0].Metadata; !got.equal(c.metadata) {
			t.Errorf("%s: operators see %v", c.name, got)
		}
	}
}

// Dubbo 3.3.5 keeps the weight of an application's instance unless one of the keys that it has now is new or differs.
func TestDubboNoticesThatAWeightWasRestored(t *testing.T) {
	registered := &Instance{Weight: 1, Metadata: Metadata{{"dubbo.metadata.revision", "1"}}}
	drained := forConsumers(&Instance{Metadata: registered.Metadata}, registered).Metadata
	restored := forConsumers(registered, registered).Metadata
	if restored.MergeOver(drained).equal(drained) {
		t.Errorf("%v adds nothing to %v", restored, drained)
	}
}
