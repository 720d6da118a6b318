package clock

import (
	"testing"
	"time"
)

func TestParseDuration(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{
		"0": 0, "1500ms": 1500 * time.Millisecond, " 20m ": 20 * time.Minute, "1h30m": 90 * time.Minute,
		"1d": day, "1d12h": 36 * time.Hour, "2w": 14 * day, "1w1d1s": 8*day + time.Second,
	} {
		if got, ok := ParseDuration(text); !ok || got != want {
			t.Errorf("ParseDuration(%q) = %v, %t; want %v", text, got, ok, want)
		}
	}
	for _, text := range []string{"", "5", "d", "-5m", "-1d", "1d-1h", "1h1d", "1d1d", "soon", "99999999h", "99999999w", "15000w900000h"} {
		if got, ok := ParseDuration(text); ok {
			t.Errorf("ParseDuration(%q) = %v, want a refusal", text, got)
		}
	}
}

func TestParsePast(t *testing.T) {
	now := time.Date(2026, 11, 26, 14, 30, 0, 0, time.FixedZone("", 8*3600))
	for text, want := range map[string]string{
		"14:04": "11-26 06:04:00", "9:04:29": "11-26 01:04:29", "23:50": "11-25 15:50:00",
		"20m ago": "11-26 06:10:00", "1d": "11-25 06:30:00", "1h30m": "11-26 05:00:00",
		"2026-11-25": "11-24 16:00:00", "2026-11-25 14:04": "11-25 06:04:00", "2026-11-25T14:04:29Z": "11-25 14:04:29",
		"2026-11-25 13:56 UTC": "11-25 13:56:00", "2026-11-25 13:56:07 UTC+8": "11-25 05:56:07", "13:56 UTC-3:30": "11-25 17:26:00",
		"2026-11-25 13:56:07 -0800": "11-25 21:56:07", "2026-11-25 13:56:07 UTC+05:45": "11-25 08:11:07",
		"2026-11-25T13:56:07.250+01:00": "11-25 12:56:07", "2026-11-25 13:56:07.250": "11-25 05:56:07",
		"13 May, 06:00 UTC": "05-13 06:00:00", "2026年5月13日 06:00 UTC+8": "05-12 22:00:00", "13:56 UTC+25": "", "13:56 CST": "",
		"25:00": "", "1404": "", "-5m": "", "0s": "", "9999w": "", "1969-12-31": "", "": "",
	} {
		got := ""
		if at, err := ParsePast(text, now); err == nil {
			got = at.UTC().Format("01-02 15:04:05")
		}
		if got != want {
			t.Errorf("ParsePast(%q) = %q in UTC, want %q", text, got, want)
		}
	}
}

func FuzzParsePast(f *testing.F) {
	for _, seed := range []string{"1w2d3h", "14:04", "2026-11-25T14:04:29Z"} {
		f.Add(seed)
	}
	now := time.Date(2026, 11, 26, 14, 30, 0, 0, time.UTC)
	f.Fuzz(func(t *testing.T, text string) {
		if d, _ := ParseDuration(text); d < 0 {
			t.Errorf("ParseDuration(%q) = %v, want no negative duration", text, d)
		}
		if at, err := ParsePast(text, now); err == nil && at.Unix() <= 0 {
			t.Errorf("ParsePast(%q) = %v, want no time before 1970", text, at)
		}
	})
}
