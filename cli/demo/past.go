package demo

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// shopAge is how long ago the shop was set up.
const shopAge = 96 * time.Hour

// past creates the history that the demo shows when it starts. It really makes each change and causes each failure while the
// clocks of the nodes are set back, so the history has only what the nodes observed. After an error, its methods do nothing.
type past struct {
	*script
	ctx context.Context
	ago time.Duration
	err error
}

// playPast creates the history of the demo's shop, and then sets the clocks of the nodes to the machine's time.
func (s *script) playPast(ctx context.Context) error {
	p := &past{script: s, ctx: ctx, ago: shopAge}
	p.observe(nil)
	p.earlierDays()
	p.today()
	p.at(0)
	p.observe(nil)
	p.do(func() error { return p.nodes.orderAll(ctx, orderFill) })
	p.do(func() error { return p.nodes.orderAll(ctx, orderCopy) })
	p.do(func() error { return p.nodes.chooseConsole(ctx) })
	return p.err
}

func (p *past) earlierDays() {
	p.at(51*time.Hour + 12*time.Minute)
	p.edit(production, edit{user: "bob", file: "search.yml", comment: "Hot fix: indexing slows searches", keys: set("search.indexer.refresh-interval", "30s")})

	p.at(28*time.Hour + 6*time.Minute)
	p.stage(edit{user: "alice", file: gatewayFile, comment: "Allow more requests", keys: set("rate-limiter.replenish-rate", "800")})
	p.at(27*time.Hour + 31*time.Minute)
	p.promote("Tested in Staging", gatewayFile)
	p.at(26*time.Hour + 17*time.Minute)
	p.edit(production, edit{user: "bob", file: "payments.yml", comment: "Raise the refund limit", keys: set("payments.refunds.limit", "500"), needsReview: true})
	p.at(25*time.Hour + 44*time.Minute)
	p.release(edit{user: "ci", file: "mailer.yml", comment: "Wait longer for the mail server", keys: set("mailer.connection-timeout", "8s")})
	p.at(24*time.Hour + 25*time.Minute)
	p.release(edit{user: "alice", file: commonFile, comment: "Trace fewer requests", keys: set("management.tracing.sampling.probability", "0.05")})
}

func (p *past) today() {
	p.at(6*time.Hour + 9*time.Minute)
	p.promoteRelease()
	p.at(3*time.Hour + 38*time.Minute)
	p.updatePrices()
	p.at(3*time.Hour + 4*time.Minute)
	p.edit(production, edit{user: "bob", file: "cart.yml", comment: "Keep carts for longer", keys: set("cart.expires-after", "14d"), needsReview: true})
	p.at(2*time.Hour + 47*time.Minute)
	p.prepareRelease()
	p.at(52 * time.Minute)
	p.failAndUndo()
	p.at(34 * time.Minute)
	p.loseInstance()
	p.at(27 * time.Minute)
	p.restartLeader()
	p.at(21 * time.Minute)
	p.drainHost()
	p.at(15 * time.Minute)
	p.release(edit{user: "alice", file: ordersFile, comment: "Free shipping above 60", keys: set("shipping.free-above", "60")})
	p.at(9 * time.Minute)
	p.addRoute("invoices", "orders", development, staging, production)
	p.after(2 * time.Minute)
	p.addRoute("shipping", "search", development, staging)
	p.edit(development, edit{user: "carol", file: "accounts.yml", comment: "Try passkeys", keys: set("accounts.login.passkeys", "true")})

	// Nacre checks the health of an application for 5 minutes after a change. All applications use this file, so changing
	// it 4 minutes before the present keeps all health checks running while the demo starts.
	p.at(4 * time.Minute)
	p.release(edit{user: "ci", file: commonFile, comment: "Wait longer for Redis", keys: set("spring.data.redis.timeout", "3s")})
}

// promoteRelease edits five files in Development and Staging, and then promotes them to Production.
func (p *past) promoteRelease() {
	var files []string
	for _, e := range []edit{
		{user: "carol", file: "accounts.yml", comment: "Keep customers signed in", keys: set("accounts.session.expires-after", "30d")},
		{user: "alice", file: "catalog.yml", comment: "Larger product pages", keys: set("catalog.page-size", "48")},
		{user: "bob", file: checkoutFile, comment: "Allow checkout as a guest", keys: set("checkout.guests", "true")},
		{user: "alice", file: shippingFile, comment: "Later pickup", keys: set("shipping.pickup-hour", "18")},
		{user: "bob", file: "stock.yml", comment: "Warn earlier of low stock", keys: set("stock.low-threshold", "20")},
	} {
		p.stage(e)
		p.after(7 * time.Minute)
		files = append(files, e.file)
	}
	p.promote("Release 4.11", files...)
}

// prepareRelease makes changes in Staging without promoting them. The first four changes require a decision by the user
// who promotes them.
func (p *past) prepareRelease() {
	for _, e := range []edit{
		{user: "alice", file: "payments.yml", comment: "Verify webhooks", keys: set("payments.webhook.signing-secret", rand.Text(), "payments.webhook.tolerance", "5m")},
		{user: "carol", file: "search.yml", comment: "Show new products sooner", keys: set("search.indexer.refresh-interval", "1s")},
		{user: "alice", file: "invoices.yml", comment: "Archive invoices", keys: set("invoices.archive.url", "https://archive.staging.example.com", "invoices.archive.years", "10")},
		{user: "bob", file: "stock.yml", comment: "Remove the old locking", keys: []apitypes.KeyEdit{{Key: "stock.reservations.legacy-locking", Delete: true}}},
		{user: "ci", file: "catalog.yml", comment: "Cache product pages longer", keys: set("spring.cache.redis.time-to-live", "30m", "catalog.images.quality", "85")},
		{user: "bob", file: checkoutFile, comment: "Enable wallets", keys: set("checkout.wallets", "true", "resilience4j.retry.instances.payments.max-attempts", "2")},
		{user: "ci", file: "mailer.yml", comment: "Larger digests", keys: set("mailer.digest.batch-size", "500")},
		{user: "alice", file: ordersFile, comment: "Returns within 30 days", keys: set("returns.window-days", "30", "returns.free-label", "true")},
	} {
		p.stage(e)
		p.after(11 * time.Minute)
	}
}

// updatePrices simulates a CI pipeline that publishes the same file many times within minutes.
func (p *past) updatePrices() {
	var update edit
	for i := range 24 {
		update = edit{user: "ci", file: pricesFile, comment: "Update prices", keys: set("version", strconv.Itoa(1041+i))}
		p.edit(production, update)
		p.after(15 * time.Second)
	}
	// The earlier stages get the last update too. Otherwise, it would count as a hot fix in Production.
	p.stage(update)
}

// failAndUndo publishes a bad setting for the message broker, crashes the instances that use it, undoes the change, and
// restarts the instances.
func (p *past) failAndUndo() {
	users := p.users(queueFile)
	p.edit(production, edit{user: "bob", file: queueFile, comment: "Fewer idle consumers", keys: set("spring.rabbitmq.listener.simple.max-concurrency", "2")})
	// The crash must follow quickly. If a health check passed after the change, Nacre would call the change only a
	// suspect, and not the likely cause.
	p.after(2 * time.Second)
	p.crash(users)
	p.after(4 * time.Minute)
	p.do(func() error { return p.nodes.undo(p.ctx, queueFile) })
	p.after(25 * time.Second)
	p.restart(users)
}

// loseInstance crashes and restarts one instance, so that the history has a failure that no change has caused.
func (p *past) loseInstance() {
	one := p.users("search.yml")[:1]
	p.crash(one)
	p.after(3 * time.Minute)
	p.restart(one)
}

// drainHost drains one host of the shop. It does nothing if all instances share one IP address, as they do on macOS.
func (p *past) drainHost() {
	ip := p.users(gatewayFile)[0].ip
	if ip == host {
		return
	}
	p.do(func() error {
		return p.nodes.post(p.ctx, "alice", "/naming/host", url.Values{"ip": {ip}, "over": {"0s"}, "wait": {"0s"}}, nil)
	})
	p.observe(nil)
}

func (p *past) addRoute(name, next string, namespaces ...string) {
	e := edit{user: "bob", file: gatewayFile, comment: "Add the route for " + name}
	for _, namespace := range namespaces {
		p.do(func() error { return e.insertRoute(p.ctx, p.nodes, namespace, name, next) })
	}
}

// do runs an action and stores its error. It retries while the server answers 503, which means that nothing was written,
// as during an election on a busy machine.
func (p *past) do(action func() error) {
	if p.err != nil {
		return
	}
	_ = retry(p.ctx, func(context.Context) error {
		p.err = action()
		if client.StatusCode(p.err) == http.StatusServiceUnavailable {
			return p.err
		}
		return nil
	})
}

// The method `at` advances the clocks of the nodes, so that they are only `ago` behind the real time.
func (p *past) at(ago time.Duration) {
	p.ago = ago
	p.do(func() error { return p.nodes.setClocks(p.ctx, ago) })
}

func (p *past) after(d time.Duration) { p.at(p.ago - d) }

// edit sends each change to another node, as a load balancer would.
func (p *past) edit(namespace string, e edit) {
	p.nodes.console = p.nodes.nodes[p.nodes.console.number%nodeCount]
	p.do(func() error {
		_, err := e.send(p.ctx, p.nodes, namespace)
		return err
	})
}

// promote returns when all clients have received the promotion, as `edit` does. If the clocks advanced during a push, the
// dashboard would show their step as the delivery latency.
func (p *past) promote(comment string, files ...string) {
	p.do(func() error { return p.nodes.promote(p.ctx, comment, files...) })
	p.do(func() error {
		return retry(p.ctx, func(ctx context.Context) error {
			var summary struct{ Behind int }
			if err := p.nodes.anonymous(p.nodes.console).Get(ctx, "/delivery/summary", nil, &summary); err != nil {
				return err
			}
			if summary.Behind > 0 {
				return fmt.Errorf("%d subscriptions have not received the promotion", summary.Behind)
			}
			return nil
		})
	})
}

// stage makes an edit in Development and Staging. The method `release` also makes it in Production.
func (p *past) stage(e edit) {
	p.edit(development, e)
	p.edit(staging, e)
}

func (p *past) release(e edit) {
	p.stage(e)
	p.edit(production, e)
}

func (p *past) crash(apps []*app) {
	for _, a := range apps {
		a.crash()
	}
	p.observe(apps)
	p.after(time.Minute)
	// Make the nodes check the instances a second time, so that they see that the failure has lasted long enough to open
	// an incident.
	p.observe(apps)
}

func (p *past) restart(apps []*app) {
	for _, a := range apps {
		a.start()
	}
	p.do(func() error { return awaitApps(p.ctx, apps, (*app).connectionProblem) })
	p.observe(nil)
}

// observe waits until every running node lists all instances of Production except the instances in `down`. It then makes the nodes
// store the resulting incidents and events.
func (p *past) observe(down []*app) {
	want := 0
	for _, a := range p.users(commonFile) {
		if !slices.Contains(down, a) {
			want += len(a.provided())
		}
	}
	for _, n := range p.nodes.running() {
		p.do(func() error {
			return retry(p.ctx, func(ctx context.Context) error {
				var answer struct{ Services []struct{ Instances int } }
				if err := p.nodes.anonymous(n).Get(ctx, "/naming/services", url.Values{"namespace": {production}}, &answer); err != nil {
					return err
				}
				listed := 0
				for _, s := range answer.Services {
					listed += s.Instances
				}
				if listed != want {
					return fmt.Errorf("node %d lists %d instances instead of %d", n.number, listed, want)
				}
				return nil
			})
		})
	}
	p.do(func() error { return p.nodes.record(p.ctx) })
}
