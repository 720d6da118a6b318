package protocols

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// countServiceNames requests path and returns the number of names in the response and the total that it reports.
func countServiceNames(t *testing.T, s *servertest.Server, path string) (names, count int) {
	t.Helper()
	res, err := http.Get(s.URL + path)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	var page struct {
		Count    int
		Doms     []string
		Services map[string][]string
	}
	if err := json.Unmarshal(body, &page); err != nil {
		t.Fatalf("%.200s: %v", body, err)
	}
	return len(page.Doms) + len(page.Services["public"]), page.Count
}

// Dubbo and Spring Cloud ask for the first page of 2³¹−1 names, nacos-sync for page 0.
func TestClientCanListAllServiceNames(t *testing.T) {
	t.Parallel()
	s := start(t, nil)
	const n = 10_001
	for i := range n {
		k := naming.Key{Namespace: "public", Group: "g", Name: fmt.Sprint("s", i)}
		if err := s.Naming().HTTP.Register(naming.Actor{}, k, naming.Instance{IP: "10.0.0.1", Port: 1 + i, Healthy: true, Enabled: true, Weight: 1}); err != nil {
			t.Fatal(err)
		}
	}
	for _, path := range []string{
		"/nacos/v1/ns/service/list?groupName=g&pageNo=1&pageSize=2147483647", "/nacos/v1/ns/service/list?groupName=g&pageNo=0&pageSize=2147483647",
		"/nacos/v1/ns/service/names?namespaceId=public&expr=s",
	} {
		if names, count := countServiceNames(t, s, path); names != n || count != n {
			t.Errorf("%s: %d names, counted %d, want %d", path, names, count, n)
		}
	}
}
