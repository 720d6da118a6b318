package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

// restartLeader stops the leader in an orderly way, as for an upgrade, and starts it again. Its clients move to the other
// nodes, and are spread evenly again a few minutes later.
func (p *past) restartLeader() {
	c := p.nodes
	var old *node
	p.do(func() (err error) {
		if old, err = c.awaitHealthy(p.ctx); err != nil {
			return err
		}
		return old.stop(p.ctx)
	})
	p.settle()
	p.after(40 * time.Second)
	p.do(func() error {
		if err := old.start(c.dir, c.environ, p.ago); err != nil {
			return err
		}
		_, err := c.awaitHealthy(p.ctx)
		return err
	})
	p.observe(nil)
	p.after(4 * time.Minute)
	p.do(func() error { return c.spreadClients(p.ctx, p.connections()) })
	p.settle()
}

// connections returns the number of connections of all applications. Each has one for configurations and one for services.
func (p *past) connections() int { return 2 * len(p.apps) }

// settle waits until all applications have connected again, and makes the nodes record the result.
func (p *past) settle() {
	p.do(func() error {
		return retry(p.ctx, func(ctx context.Context) error {
			_, err := p.nodes.fewestConnections(ctx, p.connections())
			return err
		})
	})
	p.do(func() error { return awaitApps(p.ctx, p.apps, (*app).connectionProblem) })
	p.observe(nil)
}

// spreadClients asks the cluster to redirect clients, until each node has about its share of all connections.
func (c *cluster) spreadClients(ctx context.Context, connections int) error {
	return retry(ctx, func(ctx context.Context) error {
		fewest, err := c.fewestConnections(ctx, connections)
		if err != nil || fewest >= connections/nodeCount*3/4 {
			return err
		}
		if err := c.callLoader(ctx, http.MethodPost, "smartReloadCluster", new(struct{})); err != nil {
			return err
		}
		return fmt.Errorf("a node has only %d of %d connections", fewest, connections)
	})
}

// fewestConnections returns the number of connections of the running node that has the fewest. It fails while the nodes
// together have less than `all`.
func (c *cluster) fewestConnections(ctx context.Context, all int) (int, error) {
	var loads struct{ Data struct{ Min, Total int } }
	if err := c.callLoader(ctx, http.MethodGet, "cluster", &loads); err != nil {
		return 0, err
	}
	if loads.Data.Total < all {
		return 0, fmt.Errorf("only %d of %d connections are open", loads.Data.Total, all)
	}
	return loads.Data.Min, nil
}

// callLoader calls the API of Nacos that distributes clients over the nodes.
func (c *cluster) callLoader(ctx context.Context, method, name string, answer any) error {
	req, err := http.NewRequestWithContext(ctx, method, c.running()[0].url()+"/nacos/v3/admin/core/loader/"+name, nil)
	if err != nil {
		return err
	}
	res, err := c.transport.RoundTrip(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s", method, req.URL.Path, res.Status)
	}
	return json.NewDecoder(res.Body).Decode(answer)
}
