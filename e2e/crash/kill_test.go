package crash

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/trials"
)

// rounds returns how many times to kill the server. NACRE_CRASH_ROUNDS overrides the default.
func rounds(t *testing.T, byDefault int) int {
	if v := os.Getenv("NACRE_CRASH_ROUNDS"); v != "" {
		n, err := strconv.Atoi(v)
		if err != nil {
			t.Fatalf("NACRE_CRASH_ROUNDS: %v", err)
		}
		return n
	}
	if testing.Short() {
		return 10
	}
	return byDefault
}

// writer changes its own keys sequentially, so after a crash only its last change has an unknown outcome.
type writer struct {
	id     int
	client *http.Client
	random *rand.Rand
	keys   []string
	seq    int
	held   map[string]string   // last known content of each key
	past   map[string][]string // expected history of each key: operation and content, oldest first
	doubt  *change
}

type change struct{ key, content string }

func (w *writer) dataID(i int) string { return fmt.Sprintf("w%d.k%d", w.id, i) }

// work makes changes until one is not acknowledged, and returns its error. It calls acked after each of the others.
func (w *writer) work(ctx context.Context, base string, acked func()) error {
	for {
		w.seq++
		c := change{key: w.keys[w.random.IntN(len(w.keys))], content: fmt.Sprintf("%d/%d %s", w.id, w.seq, strings.Repeat("x", w.random.IntN(2000)))}
		if w.held[c.key] != "" && w.random.IntN(8) == 0 {
			c.content = ""
		}
		w.doubt = &c
		var err error
		if c.content == "" {
			err = remove(ctx, w.client, base, c.key)
		} else {
			err = publish(ctx, w.client, base, c.key, c.content)
		}
		if err != nil {
			return err
		}
		acked()
		w.took(c)
		w.doubt = nil
	}
}

// took records a change that was applied.
func (w *writer) took(c change) {
	old := w.held[c.key]
	switch {
	case c.content == "":
		w.past[c.key] = append(w.past[c.key], "D "+old)
	case old == "":
		w.past[c.key] = append(w.past[c.key], "I "+c.content)
	default:
		w.past[c.key] = append(w.past[c.key], "U "+old)
	}
	w.held[c.key] = c.content
}

// check compares the server's contents with the acknowledged writes. It accepts either outcome of the
// unacknowledged change and records which one happened.
func (w *writer) check(t *testing.T, base string) {
	for _, k := range w.keys {
		got, err := read(w.client, base, k)
		if err != nil {
			t.Fatalf("reading %s: %v", k, err)
		}
		if got == w.held[k] {
			continue
		}
		if w.doubt != nil && w.doubt.key == k && got == w.doubt.content {
			w.took(*w.doubt)
			w.doubt = nil
			continue
		}
		t.Fatalf("%s holds %.30q, acknowledged was %.30q (in doubt: %+.30v)", k, got, w.held[k], w.doubt)
	}
	w.doubt = nil
}

// checkHistory compares each key's history with every change that took effect.
func (w *writer) checkHistory(t *testing.T, base string) (rows int) {
	for _, k := range w.keys {
		var got []string
		for page := 1; ; page++ {
			var p struct {
				PagesAvailable int
				PageItems      []struct{ ID, OpType string }
			}
			getJSON(t, w.client, base+"/nacos/v1/cs/history?"+url.Values{
				"search": {"accurate"}, "dataId": {k}, "group": {"crash"}, "pageNo": {strconv.Itoa(page)}, "pageSize": {"500"},
			}.Encode(), &p)
			for _, row := range p.PageItems {
				var full struct{ Content string }
				getJSON(t, w.client, base+"/nacos/v1/cs/history?"+url.Values{"dataId": {k}, "group": {"crash"}, "nid": {row.ID}}.Encode(), &full)
				got = append(got, strings.TrimSpace(row.OpType)+" "+full.Content)
			}
			if page >= p.PagesAvailable {
				break
			}
		}
		if len(got) != len(w.past[k]) {
			t.Fatalf("%s has %d rows of history, %d changes took effect", k, len(got), len(w.past[k]))
		}
		for i, row := range got {
			if want := w.past[k][len(got)-1-i]; row != want {
				t.Fatalf("%s: row %d of history is %.40q, want %.40q", k, i, row, want)
			}
		}
		rows += len(got)
	}
	return rows
}

func getJSON(t *testing.T, c *http.Client, target string, to any) {
	t.Helper()
	res, err := c.Get(target)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: %d", target, res.StatusCode)
	}
	if err := json.NewDecoder(res.Body).Decode(to); err != nil {
		t.Fatalf("GET %s: %v", target, err)
	}
}

func TestKillUnderLoadLosesNoAcknowledgedWrite(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	seed := trials.Seed(t)
	var writers []*writer
	for id := range 8 {
		w := &writer{id: id, client: newClient(), random: rand.New(rand.NewPCG(seed, uint64(id))), held: map[string]string{}, past: map[string][]string{}}
		for i := range 4 {
			w.keys = append(w.keys, w.dataID(i))
		}
		writers = append(writers, w)
	}
	var acks atomic.Int64
	n, random := rounds(t, 60), rand.New(rand.NewPCG(seed, uint64(len(writers))))
	for range n {
		p := start(t, dir)
		for _, w := range writers {
			w.check(t, p.URL)
		}
		// The server is killed right after an acknowledgement, while the other writers' changes are in flight.
		last := acks.Load() + 10 + random.Int64N(150)
		var wg sync.WaitGroup
		for _, w := range writers {
			wg.Go(func() {
				err := w.work(t.Context(), p.URL, func() {
					if acks.Add(1) == last {
						p.Kill()
					}
				})
				if acks.Load() < last {
					t.Errorf("a change failed before the server was killed: %v", err)
				}
			})
		}
		wg.Wait()
		if t.Failed() {
			t.Fatal(p.Log())
		}
		for _, w := range writers {
			w.client.CloseIdleConnections()
		}
	}
	p := start(t, dir)
	rows := 0
	for _, w := range writers {
		w.check(t, p.URL)
		rows += w.checkHistory(t, p.URL)
	}
	t.Logf("%d kills, %d changes acknowledged, %d rows of history, nothing lost", n, acks.Load(), rows)
	p.Terminate(t)
	p = start(t, dir)
	for _, w := range writers {
		w.check(t, p.URL)
	}
	p.Terminate(t)
}
