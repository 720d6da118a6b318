package delivery

import (
	"strings"
	"testing"
)

func TestReadConfirmsOnlyARepeatedPushOfTheLastChange(t *testing.T) {
	const confirmed = "set:B push read:B push read:B"
	for name, tc := range map[string]struct {
		sdk, steps string
		inSync     bool
	}{
		"never listens again":   {"v2.10.0", confirmed, true},
		"deleted":               {"", "set: push push read:", true},
		"first push":            {"", "set:B push read:B", false},
		"outdated read":         {"", "set:B push push set:C push push read:B", false},
		"pushes of another one": {"", "set:B push push set:C read:C", false},
		"changed back":          {"", confirmed + " set:A", false},
		"corrected by a listen": {"", confirmed + " listen:A", false},
		"looping":               {"", "set:B push listen:X push listen:X read:B", false},
		"Java SDK":              {"Nacos-Java-Client:v3.0.3", confirmed, false},
		"Go SDK":                {"Nacos-Go-Client:v2.3.2", confirmed, false},
		"Python SDK":            {"Nacos-Python-Client:v2.0.9", confirmed, false},
	} {
		w, k := newTestLedger(0), key("a")
		w.set(k, "A")
		s := w.Open(Client{ID: "1", Transport: GRPC, SDK: tc.sdk}, &notificationCounter{})
		listen(t, s, "A", k)
		for step := range strings.FieldsSeq(tc.steps) {
			switch action, md5, _ := strings.Cut(step, ":"); action {
			case "set":
				w.set(k, md5)
			case "push":
				w.NotifyAgain(k, "")
				s.Acked(k, s.TakePending(nil, 1)[0].Revision)
			case "read":
				s.Served(k, md5)
			case "listen":
				listen(t, s, md5, k)
			}
		}
		if state := onlyListener(t, w, k).State; (state == InSync) != tc.inSync {
			t.Errorf("%s: the state is %v", name, state)
		}
		s.Close()
	}
}
