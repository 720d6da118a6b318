// Package sdks runs applications with real SDKs through restarts, partitions and outages of a cluster.
// "scripts/sdk.sh outages" installs the SDKs and starts it.
package sdks

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/server/base/settings"
)

// Options select what Run does.
type Options struct {
	Binary string
	// Dir gets a folder with the logs of each episode.
	Dir string
	// Scenes are names from SceneNames. Without any, all run.
	Scenes []string
	// Way is one of Ways. Scenes that don't have this way are skipped.
	Way string
	// Partition is the duration of the partition.
	Partition time.Duration
}

// plan is a selectable scene. Each gets its own cluster and applications.
type plan struct {
	name    string
	storage string
	// discovery is nil for the episode about configurations, which has its own proxies.
	discovery func(*fleet, context.Context) error
	// ways are those that can change the scene's result. e2e/sdk/README.md explains the choice.
	ways []string
}

var plans = []plan{
	{"rolling-restart", settings.StorageSQLite, (*fleet).rollingRestart, []string{Direct, Nginx, Firewall}},
	{"full-restart", settings.StorageSQLite, (*fleet).fullRestart, []string{Direct, Nginx}},
	{"late-database", settings.StorageMySQL, (*fleet).lateDatabase, []string{Direct, Nginx, Firewall}},
	{"partition", settings.StorageSQLite, (*fleet).partition, []string{Direct, Nginx}},
	{"stale-list", settings.StorageSQLite, (*fleet).staleList, []string{Direct, Nginx}},
	{"killed-provider", settings.StorageSQLite, (*fleet).killedProvider, []string{Direct, Nginx, Forwarder}},
	{"killed-node", settings.StorageSQLite, (*fleet).killedNode, Ways()},
	{"crash-after-move", settings.StorageSQLite, (*fleet).crashAfterMove, []string{Forwarder, Firewall}},
	{"ended-in-restart", settings.StorageSQLite, (*fleet).endedInRestart, []string{Forwarder}},
	{"ended-in-full-restart", settings.StorageSQLite, (*fleet).endedInFullRestart, []string{Forwarder, Firewall}},
	{"hung-provider", settings.StorageSQLite, (*fleet).hungProvider, []string{Forwarder}},
	{"configs", settings.StorageSQLite, nil, []string{Direct}},
	{"configs-mariadb", settings.StorageMySQL, nil, []string{Direct}},
}

// SceneNames returns the names of all scenes.
func SceneNames() (names []string) {
	for _, p := range plans {
		names = append(names, p.name)
	}
	return names
}

// Run plays the scenes, prints their results, and reports whether all passed. It needs network namespaces.
func Run(ctx context.Context, o Options) (passed bool, err error) {
	if !slices.Contains(Ways(), o.Way) {
		return false, fmt.Errorf("unknown way %q, expected one of %v", o.Way, Ways())
	}
	for _, name := range o.Scenes {
		if !slices.Contains(SceneNames(), name) {
			return false, fmt.Errorf("unknown scene %q, expected one of %v", name, SceneNames())
		}
	}
	passed = true
	for _, p := range plans {
		if len(o.Scenes) > 0 && !slices.Contains(o.Scenes, p.name) {
			continue
		}
		if !slices.Contains(p.ways, o.Way) {
			fmt.Printf("%s: %s runs only with the ways %v\n", o.Way, p.name, p.ways)
			continue
		}
		ok, err := p.run(ctx, o)
		if err != nil {
			return false, fmt.Errorf("%s: %w", p.name, err)
		}
		passed = passed && ok
	}
	return passed, nil
}

func (p plan) run(ctx context.Context, o Options) (passed bool, err error) {
	cfg := lab.Config{Binary: o.Binary, Dir: filepath.Join(o.Dir, p.name), Storage: p.storage}
	if err := os.Mkdir(cfg.Dir, 0o755); err != nil {
		return false, err
	}
	network, err := lab.NewNetwork(true, httpPort)
	if err != nil {
		return false, err
	}
	if p.discovery != nil {
		cfg.Env = []string{"NACRE_PROBE_NETWORKS=" + lab.Networks}
	}
	if o.Way == Nginx {
		if err := network.Add(nginxID); err != nil {
			network.Close()
			return false, err
		}
		cfg.Env = append(cfg.Env, "NACRE_TRUSTED_PROXIES="+network.Peer(nginxID))
	}
	l, err := lab.New(network, nodes, cfg)
	if err != nil {
		network.Close()
		return false, err
	}
	defer l.Close()
	if p.discovery == nil {
		return playConfigs(ctx, l, cfg), nil
	}
	f := &fleet{lab: l, dir: cfg.Dir, options: o}
	defer f.close()
	return f.play(ctx, p), nil
}

// printResult prints the line that scripts/sdk.sh counts, and the details, in one write.
func printResult(title, details string, err error) {
	if err != nil {
		fmt.Printf("%sFAILED %s: %s\n", details, title, strings.ReplaceAll(err.Error(), "\n", "; "))
	} else {
		fmt.Printf("%sok     %s\n", details, title)
	}
}

// startNodes starts the nodes that don't run.
func startNodes(l *lab.Lab) error {
	for _, id := range l.IDs() {
		if l.Node(id).Running() {
			continue
		}
		if err := l.Node(id).Start(); err != nil {
			return err
		}
	}
	return nil
}

// awaitNodes waits until all nodes are ready, and the cluster can lose one.
func awaitNodes(ctx context.Context, l *lab.Lab) (err error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for _, id := range l.IDs() {
		err = errors.Join(err, l.Node(id).WaitReady(ctx))
	}
	return errors.Join(err, l.WaitRecovered(ctx))
}
