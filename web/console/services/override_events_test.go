package services

import (
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/i18n"
)

func TestOverrideEventSaysWhatChanged(t *testing.T) {
	t.Parallel()
	const drain, removed = "drained within 4 s, offline 10 s later", ""
	for _, tc := range []struct {
		name             string
		details          []string
		registersOffline bool
		gap              time.Duration // between the events
		want             string
	}{
		{name: "first event", details: []string{"weight 3, 1 keys of metadata"}, want: "Overridden weight 3, 1 metadata key"},
		{name: "weight", details: []string{"offline, weight 3", "offline, weight 7"}, want: "Overridden weight 3 → 7"},
		{name: "weight reset", details: []string{"offline, weight 3", "offline"}, want: "Overridden weight reset"},
		{name: "key added", details: []string{"1 keys of metadata", "2 keys of metadata"}, want: "Overridden 1 → 2 metadata keys"},
		{name: "value edited", details: []string{"1 keys of metadata", "1 keys of metadata"}, want: "Overridden metadata edited"},
		{name: "offline", details: []string{"weight 3", "offline, weight 3"}, want: "Taken offline"},
		{name: "online", details: []string{"offline, weight 3", "weight 3"}, want: "Brought online"},
		{name: "online without other overrides", details: []string{"offline", removed}, want: "Brought online"},
		{name: "still offline", details: []string{"offline", removed}, registersOffline: true, want: "Override removed"},
		{name: "reset", details: []string{"offline, weight 3", removed}, want: "Override removed"},
		{name: "drain", details: []string{"weight 3", "weight 3, " + drain}, want: "Drain started draining over 4 s, offline 10 s later"},
		{name: "first drain", details: []string{drain}, want: "Drain started draining over 4 s, offline 10 s later"},
		{name: "online after a drain whose end a restart has lost", details: []string{drain, removed}, gap: 14 * time.Second, want: "Brought online"},
		{name: "drain stopped just in time", details: []string{drain, removed}, gap: 13 * time.Second, want: "Drain stopped"},
		{name: "drain stopped", details: []string{"weight 3, " + drain, "weight 3"}, want: "Drain stopped"},
		{name: "drain ended", details: []string{drain, drainEnded}, want: "Drained"},
		{name: "online after a drain", details: []string{"weight 3, " + drain, drainEnded, "weight 3"}, want: "Brought online"},
		{name: "unknown part", details: []string{"weight 3", "weight 3, color red"}, want: "Overridden weight 3, color red"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			events, got := overrideEvents{words: i18n.For("en", ""), registersOffline: tc.registersOffline}, ""
			for i, text := range tc.details {
				n := naming.HistoryEntry{AtMs: int64(i) * tc.gap.Milliseconds(), What: naming.OverrideSet, Detail: text, By: "ops"}
				if text == removed {
					n.What = naming.OverrideRemoved
				}
				name, detail := events.describe(n)
				got = strings.TrimSpace(name.Text + " " + detail)
			}
			if got != tc.want {
				t.Errorf("the last of the events %q reads %q, want %q", tc.details, got, tc.want)
			}
		})
	}
}
