package scenario

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/aged"
	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// history returns a history of which a twentieth belongs to one configuration.
func (e *Env) history(rows int) aged.History {
	rows = max(rows-rows%1000, 3000)
	return aged.History{Rows: rows, BusyEvery: 20, DeleteEvery: 1000, Files: e.opts.Configs, Size: e.opts.Size, End: time.Now()}
}

// ageRestore restores a long history to an empty server, and backs that up.
func ageRestore(e *Env, res *report.Result) error {
	s, err := e.startAged()
	if err != nil {
		return err
	}
	defer s.close()
	h := e.history(e.opts.History)
	restore, err := s.seed(h)
	if err != nil {
		return err
	}
	res.Ops = int64(h.Rows)
	return s.compareWithBackup(res, restore)
}

func (s *agedServer) compareWithBackup(res *report.Result, restore commandCost) error {
	backup, err := s.command("backup", s.path("backup.gz"))
	if err != nil {
		return err
	}
	res.Add("backup_cpu_s", backup.server.Seconds(), report.Lower)
	res.Add("backup_cli_cpu_s", backup.cli.Seconds(), report.Lower)
	res.Add("restore_cpu_s", restore.server.Seconds(), report.Lower)
	res.Add("restore_cli_cpu_s", restore.cli.Seconds(), report.Lower)
	res.Add("restore_to_backup", float64(restore.server+restore.cli)/float64(backup.server+backup.cli), report.Lower)
	res.Add("restore_anon_peak_mib", mib(restore.peak), report.Lower)
	res.Add("progress_lines", float64(bytes.Count(restore.output, []byte("%\n"))), report.Neutral)
	return nil
}

// age compares the CPU time of each page with that on a server with a hundredth of the history and past clients.
func age(e *Env, res *report.Result) error {
	var sites [2]agedSite
	for i, rows := range []int{e.opts.History / 100, e.opts.History} {
		s, err := e.startAged()
		if err != nil {
			return err
		}
		defer s.close()
		res.Figures = nil // those of the young server are not reported
		sites[i].agedServer = s
		if err := sites[i].grow(res, e.history(rows)); err != nil {
			return err
		}
	}
	ratios := make(map[string]float64)
	notes := make(map[string]string)
	var slowest time.Duration
	for name := range sites[0].pages {
		if sites[1].pages[name] == "" {
			continue
		}
		least := [2]time.Duration{math.MaxInt64, math.MaxInt64} // background work only adds
		for i := range 2 * e.opts.Repeats {
			cpu, err := sites[i%2].view(name)
			if err != nil {
				return err
			}
			least[i%2] = min(least[i%2], cpu)
		}
		slowest = max(slowest, least[1])
		ratios[name] = float64(least[1]) / float64(least[0])
		notes[name] = fmt.Sprintf("%s: %s, young %s", name, least[1].Round(time.Microsecond), least[0].Round(time.Microsecond))
	}
	worst := slices.SortedFunc(maps.Keys(ratios), func(a, b string) int { return cmp.Compare(ratios[b], ratios[a]) })
	over := 0
	for _, name := range worst {
		if ratios[name] > 2 {
			over++
			res.Notes = append(res.Notes, notes[name])
		}
	}
	res.Ops = int64(len(worst))
	res.Add("pages_over_twice", float64(over), report.Lower)
	res.Add("page_ratio_median", ratios[worst[len(worst)/2]], report.Lower)
	res.Add("page_ratio_max", ratios[worst[0]], report.Lower)
	res.Add("page_cpu_max_ms", slowest.Seconds()*1000, report.Lower)
	return nil
}

// agedSite is a server with its pages.
type agedSite struct {
	*agedServer
	browser *aged.Browser
	pages   map[string]string
}

// grow gives the server its history, a restart with expired rows, and its past clients.
func (s *agedSite) grow(res *report.Result, h aged.History) error {
	h.Expired = h.Rows / 20
	restore, err := s.seed(h)
	if err != nil {
		return err
	}
	began := time.Now()
	if err := s.restart(); err != nil {
		return err
	}
	res.Add("start_s", time.Since(began).Seconds(), report.Lower)
	if s.browser, err = aged.SignIn(s.URL, agedUser, agedPassword, s.trust); err != nil {
		return err
	}
	s.cleanups = append(s.cleanups, s.browser.Close)
	client := wire.NewClient(wire.Options{Addr: s.GRPC, Token: s.browser.Token(), Dial: s.env.http.Dialer().Dial, TLS: s.trust})
	if err := s.writeAfterStart(res, client, h); err != nil {
		return err
	}
	if err := s.keepListener(client); err != nil {
		return err
	}
	if err := s.keepServices(client); err != nil {
		return err
	}
	if err := s.env.setup(h.Rows/20, func(i int) error { return s.visit(client, i) }); err != nil {
		return err
	}
	if err := s.awaitIdle(); err != nil {
		return err
	}
	if err := s.compareWithBackup(res, restore); err != nil {
		return err
	}
	s.pages, err = s.browser.Pages(h, s.browser.Get)
	return err
}

// writeAfterStart publishes while the server checks its history and deletes the expired rows.
func (s *agedSite) writeAfterStart(res *report.Result, client *wire.Client, h aged.History) error {
	conn, err := client.Dial(s.env.ctx, "config", nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	times := make([]float64, 200)
	for i := range times {
		began := time.Now()
		if err := conn.Publish("after-start", fmt.Sprint(i)); err != nil {
			return err
		}
		times[i] = time.Since(began).Seconds() * 1000
		time.Sleep(s.env.opts.Duration / time.Duration(len(times)))
	}
	slices.Sort(times)
	res.Add("write_after_start_p50_ms", times[len(times)/2], report.Lower)
	res.Add("write_after_start_max_ms", slices.Max(times), report.Lower)
	if _, err := s.browser.Get(fmt.Sprint("/nacre/v1/history/", h.Expired)); err == nil || !strings.Contains(err.Error(), ": 404") {
		res.Note("the expired rows were not all deleted while the writes were measured")
	}
	return nil
}

// keepListener connects a client that stays. The few short-lived clients of the young server can all fall between two
// samples of the timeline, and the page of their application would then show less than on the old server.
func (s *agedSite) keepListener(client *wire.Client) error {
	conn, err := client.Dial(s.env.ctx, "config", nil)
	if err != nil {
		return err
	}
	s.cleanups = append(s.cleanups, conn.Close)
	content, err := conn.Query("after-start")
	if err != nil {
		return err
	}
	_, err = conn.Listen([]string{"after-start"}, []string{payload.MD5(content)})
	return err
}

// keepServices registers an instance that stays for each service. An empty service expires, and its pages with it.
func (s *agedSite) keepServices(client *wire.Client) error {
	conn, err := client.Dial(s.env.ctx, "naming", nil)
	if err != nil {
		return err
	}
	s.cleanups = append(s.cleanups, conn.Close)
	for i := range s.env.opts.Services {
		if err := conn.Register(openapi.Instance{Service: fmt.Sprint("job-", i), IP: "127.0.0.1", Port: 1}); err != nil {
			return err
		}
	}
	return nil
}

// visit is the life of a short-lived client. Half of them listen to a configuration, and the others register an instance and
// crash: they never deregister it.
func (s *agedSite) visit(client *wire.Client, i int) error {
	module := []string{"config", "naming"}[i%2]
	conn, err := client.Dial(s.env.ctx, module, nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	if module == "naming" {
		job := openapi.Instance{Service: fmt.Sprint("job-", i/2%s.env.opts.Services), IP: fmt.Sprintf("127.1.%d.%d", i>>8&255, i&255), Port: 1}
		return conn.Register(job)
	}
	if _, err := conn.Query("after-start"); err != nil {
		return err
	}
	_, err = conn.Listen([]string{"after-start"}, []string{""})
	return err
}

// awaitIdle waits until the check of the history has ended, whose CPU time would count for the pages.
func (s *agedSite) awaitIdle() error {
	const limit = 600
	for range limit {
		cpu, err := s.cpuOf(func() error {
			time.Sleep(time.Second)
			return s.env.ctx.Err()
		})
		if err != nil || cpu < 30*time.Millisecond {
			return err
		}
	}
	return fmt.Errorf("the server is still busy after %d s", limit)
}

func (s *agedSite) view(name string) (time.Duration, error) {
	return s.cpuOf(func() error {
		_, err := s.browser.Get(s.pages[name])
		time.Sleep(2 * time.Millisecond) // the time of a running thread is not yet counted
		return err
	})
}
