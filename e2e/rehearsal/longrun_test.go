package rehearsal

import (
	"flag"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

var (
	duration = flag.Duration("duration", 0, "length of the scene LongRun, which is skipped without it")
	oldDeb   = flag.String("old-deb", "", "deb with which LongRun starts")
	newDeb   = flag.String("new-deb", "", "deb to which LongRun upgrades")
)

// roundLength is the time between two deployments, and also that between two trims of the history.
const roundLength = 10 * time.Minute

// longRun is a shop that stays open for hours.
type longRun struct {
	*shop
	start time.Time
	// history has the number of yesterday's history rows at the start, and after each round.
	history []int
}

func TestLongRun(t *testing.T) {
	if *duration == 0 {
		t.Skip("run it with make long-run")
	}
	if *oldDeb == "" || *newDeb == "" || onDatabase() {
		t.Fatal("LongRun needs -old-deb, -new-deb and embedded storage")
	}
	// The 24 backups that a node keeps are there before the upgrade.
	backups := fmt.Sprint("NACRE_BACKUP_INTERVAL=", max(*duration/60, 20*time.Second))
	s := install(t, setup{deb: *oldDeb, env: []string{"NACRE_HISTORY_RETENTION=1", backups}})
	s.importYesterday()
	r := &longRun{shop: s.openShop(), start: time.Now()}
	r.countHistory()
	pipeline := r.startPipeline()
	usage := r.startSampling()

	rounds := 2 * max(int(*duration/roundLength/2), 1)
	for i := range rounds {
		if i == rounds/2 {
			r.try("upgrade", r.upgrade)
		}
		r.round(i + 1)
		time.Sleep(time.Until(r.start.Add(*duration / time.Duration(rounds) * time.Duration(i+1)))) // not a wait: the course of the scene
		r.try("history", r.countHistory)
	}

	r.try("usage", usage.expectLevel)
	r.try("pipeline", pipeline.expectNoFailure)
	r.try("history", r.expectHistoryExpired)
	r.try("calls", r.expectNoFailedCalls)
	r.try("alerts", func() {
		noError(t, r.checkSeries(fmt.Sprintf(`last_over_time(ALERTS{alertstate="firing"}[%.0fs])`, time.Since(r.start).Seconds()), 0))
	})
	r.try("alarms", r.expectQuiet)
	t.Logf("%d rounds, %d completed rollouts, %d alarms", rounds, r.completedRollouts(), len(r.alarms()))
}

func (r *longRun) elapsed() time.Duration { return time.Since(r.start).Round(time.Second) }

// try runs a step in a goroutine of its own, so that a fatal error ends only the step, and not hours of measurements.
func (r *longRun) try(name string, step func()) {
	var running sync.WaitGroup
	completed := false
	running.Go(func() {
		step()
		completed = true
	})
	running.Wait()
	if !completed {
		r.t.Errorf("%v: the step %q failed", r.elapsed(), name)
	}
}

func (r *longRun) round(n int) {
	r.try("change", func() { r.changeGreeting(fmt.Sprint("approved-", n)) })
	r.try("scale", func() {
		r.orders = append(r.orders, r.startSpring("orders", 1)...)
		r.awaitTraffic()
	})
	r.try("rollout", func() { r.rollOut(fmt.Sprint("guarded-", n)) })
	r.try("deploy", r.deploy)
	r.try("job", func() { r.startLight("report-job", 1)[0].stop() })
	r.try("backups", r.checkBackups)
	r.try("console", r.expectConsole)
	r.try("calls", func() {
		r.t.Logf("%v: round %d ended; calls of Spring %s, of Dubbo %s; %d alarms",
			r.elapsed(), n, r.storefront.calls().summary(), r.visitor.calls().summary(), len(r.alarms()))
	})
}

func (c calls) summary() string { return fmt.Sprintf("%d (%d failed)", c.OK+c.Failed, c.Failed) }

func (r *longRun) rollOut(greeting string) {
	before := r.completedRollouts()
	noError(r.t, r.tryChange("orders.yml", r.shopConfig("hello", greeting), object{"steps": []int{50, 100}, "stepMs": 10_000}))
	eventually(r.t, func() error {
		if r.completedRollouts() == before {
			return fmt.Errorf("the rollout has not completed; alarms: %v", r.alarms())
		}
		return nil
	})
	r.awaitGreeting(greeting, r.orders...)
}

func (r *longRun) completedRollouts() (n int) {
	for _, message := range r.notifications("rollout.ended") {
		if strings.Contains(message.body, "completed") {
			n++
		}
	}
	return n
}

// checkBackups has each node verify its latest backup.
func (r *longRun) checkBackups() {
	for _, node := range r.nodes {
		node.await(`nacre restore --dry-run "$(ls /var/backups/nacre/nacre-*.gz | tail -n 1)"`)
	}
}

// upgrade follows docs/upgrade.md.
func (r *longRun) upgrade() {
	leader, followers := r.roles()
	for _, node := range append(followers, leader) {
		r.try("upgrade of "+node.ip, func() {
			node.installDeb(*newDeb)
			r.awaitReady()
			r.changeGreeting("upgraded-" + strings.ReplaceAll(node.ip, ".", "-"))
			node.must("cmp /usr/bin/nacre /proc/$(cat /run/nacre.service.pid)/exe")
			r.t.Logf("%v: upgraded %s", r.elapsed(), node.ip)
		})
	}
}

// importYesterday gives the cluster the history that the pipeline would have written a day ago, because the shortest
// retention is one day. These rows expire as fast as the pipeline adds new ones.
func (s *site) importYesterday() {
	source := s.newMachine("yesterday", "10.0.0.21")
	source.must("echo NACRE_TEST_CLOCK_OFFSET=/run/offset >/etc/default/nacre")
	source.installDeb(*oldDeb)
	write := func(expiresIn time.Duration, rows int) {
		source.must(fmt.Sprintf(`echo %v >/run/offset
			sleep 1.1 # the server reads the file once a second
			curl -fsS --fail-early -X POST 'http://127.0.0.1:8848/nacos/v1/cs/configs?group=writes&dataId=yesterday&content=%s[1-%d]'`,
			expiresIn-24*time.Hour, padding(contentSize), rows))
	}
	for expiresIn := 2 * roundLength; expiresIn <= max(*duration+roundLength, 14*roundLength); expiresIn += roundLength {
		// Imported rows expire on time only if a later row is already overdue, and is followed by one that expires
		// within a tenth of the retention: see clock.Estimate.
		if expiresIn == 14*roundLength {
			write(-time.Hour, 1)
		}
		write(expiresIn, int(roundLength/time.Second)/ticksPerPublish)
	}
	source.must(`rm /run/offset
		env -u NACRE_PASSWORD NACRE_SETUP_TOKEN="$(sed -n 's|.*/console/setup/\(\w*\).*|\1|p' "$JOURNAL" | tail -n 1)" nacre backup yesterday.gz
		systemctl stop nacre`)
	s.nodes[0].copyFrom(source, "yesterday.gz")
	s.nodes[0].must("nacre import --everything yesterday.gz")
}

func (r *longRun) countHistory() {
	var page struct{ Total int }
	r.api(admin, "GET /nacre/v1/history?group=writes&dataId=yesterday", nil, &page)
	r.history = append(r.history, page.Total)
}

func (r *longRun) expectHistoryExpired() {
	trims := 0
	for i := 1; i < len(r.history); i++ {
		if r.history[i] < r.history[i-1] {
			trims++
		}
	}
	r.t.Logf("history expired in %d rounds; yesterday's rows by round: %v", trims, r.history)
	if trims < 2 {
		r.t.Error("history must expire at least twice, which takes 40 minutes")
	}
}
