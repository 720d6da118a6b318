package naming

import (
	"math"
	"strconv"
)

const (
	// Dubbo ignores the weight of an instance. It reads dubboWeightKey in the metadata, whose default is dubboWeight.
	dubboWeightKey = "weight"
	dubboWeight    = 100
	// dubboApplicationKey is in the metadata of an instance that stands for a whole application.
	dubboApplicationKey = "dubbo.metadata.revision"
	// unscaledKey takes the place of a scaled weight. Dubbo 3.3 compares only the keys that an application's instance has
	// now, so it would overlook a key that just vanished, and keep the old weight.
	unscaledKey = "nacre.weight"
)

// IsDubbo reports whether Dubbo registered the instance, for an interface or for a whole application.
func (i *Instance) IsDubbo() bool {
	_, ofInterface := i.Metadata.Get("dubbo")
	_, ofApplication := i.Metadata.Get(dubboApplicationKey)
	return ofInterface || ofApplication
}

// forConsumers returns an instance with its override applied, in a form that its consumers understand.
func forConsumers(shown, registered *Instance) *Instance {
	if shown.Weight == registered.Weight || registered.Weight == 0 {
		if _, ofApplication := shown.Metadata.Get(dubboApplicationKey); ofApplication {
			return withMetadata(shown, unscaledKey, "registered")
		}
		return shown
	}
	if !shown.IsDubbo() {
		return shown
	}
	text, _ := shown.Metadata.Get(dubboWeightKey)
	own, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		own = dubboWeight
	}
	weight := math.Round(float64(own) * shown.Weight / registered.Weight)
	if own > 0 && shown.Weight > 0 {
		weight = max(weight, 1)
	}
	const limit = 1_000_000 // Dubbo adds up weights in 32 bits
	return withMetadata(shown, dubboWeightKey, strconv.Itoa(int(min(weight, limit))))
}

func withMetadata(of *Instance, key, value string) *Instance {
	i := *of
	i.Metadata = Metadata{{key, value}}.MergeOver(of.Metadata)
	return &i
}
