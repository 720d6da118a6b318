package nacos

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/viewjson"
)

// firstValue returns the JSON value at the start of text. Anything after it is ignored, as in Nacos.
func firstValue(text string) (fastjson.Value, bool) {
	v, _, ok := fastjson.First(unsafeBytes(strings.ToValidUTF8(text, "\uFFFD")))
	return v, ok
}

// metadataOf parses an object whose values are strings, numbers or booleans. null is an empty object. The
// result shares memory with v.
func metadataOf(v fastjson.Value) (naming.Metadata, bool) {
	if v.IsNull() {
		return nil, true
	}
	var m naming.Metadata
	sorted := true
	err := v.Fields(func(key string, v fastjson.Value) error {
		text, present, ok := v.View()
		switch {
		case !ok:
			return fastjson.ErrBody
		case !present: // null also removes an earlier value of the key
			m = slices.DeleteFunc(m, func(p naming.Pair) bool { return p.Key == key })
			return nil
		}
		sorted = sorted && (len(m) == 0 || m[len(m)-1].Key < key)
		m = append(m, naming.Pair{Key: key, Value: text})
		return nil
	})
	if err != nil || sorted {
		return m, err == nil
	}
	slices.SortStableFunc(m, func(a, b naming.Pair) int { return strings.Compare(a.Key, b.Key) })
	last := m[:0]
	for i, one := range m { // for duplicate keys, the last value wins
		if i+1 == len(m) || m[i+1].Key != one.Key {
			last = append(last, one)
		}
	}
	return last, true
}

// BeatInfo is the content of a full heartbeat.
type BeatInfo struct {
	IP, Cluster string
	Port        int
	Weight      float64
	Metadata    naming.Metadata
}

func (b *BeatInfo) set(key, text string) (err error) {
	switch key {
	case "ip":
		b.IP = text
	case "cluster":
		b.Cluster = text
	case "port":
		b.Port, err = strconv.Atoi(strings.TrimSpace(text))
	case "weight":
		b.Weight, err = strconv.ParseFloat(strings.TrimSpace(text), 64)
	}
	return err
}

// Beat parses the `beat` parameter. The result may share memory with `text`. The default weight is 1.
func Beat(text string) (b BeatInfo, ok bool) {
	b.Weight = 1
	v, ok := firstValue(text)
	if !ok {
		return b, false
	}
	err := v.Fields(func(key string, v fastjson.Value) error {
		switch key {
		case "metadata":
			if b.Metadata, ok = metadataOf(v); !ok {
				return fastjson.ErrBody
			}
		case "ip", "cluster", "port", "weight":
			text, present, ok := v.View()
			if !ok {
				return fastjson.ErrBody
			}
			if present {
				return b.set(key, text)
			}
		}
		return nil
	})
	return b, err == nil
}

// Decimal formats a number for JSON as Java formats a double.
func Decimal(f float64) json.Number { return json.Number(viewjson.AppendDouble(nil, f)) }

// IDs of the HTTP API's encodings, for naming.View.Encoded. Other protocols use higher IDs.
const (
	formV1 = iota // the service as a JSON object
	formV2        // the same object in an envelope
	formV3        // only the list of instances, in an envelope
)
