package demo

import (
	"encoding/json"
	"maps"
	"net/http"
	"testing"
	"time"
)

func get(t *testing.T, address string, answer any) {
	t.Helper()
	res, err := http.Get(address)
	must(t, err)
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s", address, res.Status)
	}
	must(t, json.NewDecoder(res.Body).Decode(answer))
}

// checkPast checks what the nodes have recorded of the shop's past.
func checkPast(t *testing.T, server string) {
	t.Helper()
	type row struct {
		AtMs                     int64
		Kind, Action, Name, User string
	}
	var feed struct{ Rows []row }
	get(t, server+"/nacre/v1/activity?namespace=prod&kind=change&kind=incident&kind=request", &feed)
	counts := make(map[string]int)
	days := make(map[string]bool)
	for _, r := range feed.Rows {
		counts[r.Kind+" "+r.Action]++
		counts[r.User+" "+r.Name]++
		days[time.UnixMilli(r.AtMs).UTC().Format(time.DateOnly)] = true
	}
	for what, want := range map[string]int{
		"incident started": 4, "incident recovered": 4, "request open": 2,
		"bob shared-mq.yml": 1, "alice shared-mq.yml": 1, "ci catalog-prices.json": 24, "bob gateway.yml": 1,
	} {
		if counts[what] != want {
			t.Errorf("the feed has %q %d times, want %d", what, counts[what], want)
		}
	}
	if len(days) < 4 {
		t.Errorf("the feed has the days %v, want at least four", days)
	}

	var open struct{ Total int }
	get(t, server+"/nacre/v1/incidents", &open)
	if open.Total != 0 {
		t.Errorf("the demo starts with %d incidents", open.Total)
	}
}

// checkOneCause checks that the incidents of the tour all name the change of the shared file.
func checkOneCause(t *testing.T, server string) {
	t.Helper()
	type change struct{ DataID, Operator string }
	var open struct {
		Incidents []struct {
			Service     string
			LikelyCause change
		}
	}
	get(t, server+"/nacre/v1/incidents", &open)
	got := make(map[string]change)
	for _, i := range open.Incidents {
		got[i.Service] = i.LikelyCause
	}
	cause := change{"shared-db.yml", "bob"}
	want := map[string]change{"orders": cause, "payments": cause, "StockService": cause, "ReservationService": cause, "WarehouseService": cause}
	if !maps.Equal(got, want) {
		t.Errorf("the causes are %v, want %v", got, want)
	}
}
