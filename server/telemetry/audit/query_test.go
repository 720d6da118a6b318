package audit

import (
	"bytes"
	"testing"
)

func TestAppendLowerEqualsToLower(t *testing.T) {
	inserts := []string{"Ä", "\u212a", "İ", "订单"} // U+212A is the Kelvin sign, whose lower case is ASCII
	for b := range 256 {
		inserts = append(inserts, string([]byte{byte(b)}))
	}
	const around = "@AZ[`az{Order-Service.YAML"
	for _, insert := range inserts {
		for at := range len(around) + 1 {
			text := []byte(around[:at] + insert + around[at:])
			if got, want := appendLower(nil, text), bytes.ToLower(text); !bytes.Equal(got, want) {
				t.Fatalf("appendLower(%q) = %q, want %q", text, got, want)
			}
		}
	}
}
