package services

import (
	"cmp"
	"fmt"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
)

// OfflineFlags are the flags of the commands that take instances offline.
type OfflineFlags struct {
	CallerCache *time.Duration `placeholder:"DURATION" help:"With offline: how long callers may keep an offline instance in their cache. The command waits that long. Default: 35s, as in Spring Cloud LoadBalancer."`
}

// checkState refuses the flags of `offline` for the state `online`.
func (f *OfflineFlags) checkState(state string, drain time.Duration, force bool) error {
	hasOfflineFlag := drain > 0 || force || f.CallerCache != nil
	if state == "online" && hasOfflineFlag {
		return command.Usage("--drain, --force and --caller-cache apply only to offline")
	}
	return nil
}

// isLastInstance reports whether the server has refused to take out a service's last serving instance. That is the only conflict that
// the requests for instances and hosts can have.
func isLastInstance(err error) bool { return client.HasKind(err, fault.Conflict) }

// adviseForce adds the flag that overrides the refusal to take out a service's last instance.
func adviseForce(refusal error) error {
	return command.Exit(command.ExitConflict, fmt.Errorf("%w\nTo take it offline nevertheless, add --force.", refusal))
}

// awaitLastCalls waits until callers have dropped instances that have been offline for `offlineFor`. The server can't see their calls.
// `stillOffline` is called after the wait, and returns an error if an instance has come back meanwhile.
func (f *OfflineFlags) awaitLastCalls(env *command.Env, offlineFor time.Duration, stillOffline func() error) error {
	wait := *cmp.Or(f.CallerCache, new(apitypes.CallerCache)) - offlineFor.Truncate(time.Second)
	if wait <= 0 {
		return nil
	}
	fmt.Fprintf(env.Stderr, "Offline. Waiting %s for the callers' caches to expire.\n", wait)
	select {
	case <-env.Context().Done():
		return fmt.Errorf("offline, but calls may still arrive: %w", env.Context().Err())
	case <-time.After(wait):
		return stillOffline()
	}
}
