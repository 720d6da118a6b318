package backups

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// A restore's progress is requested more often than it is printed, so that it is known when the server stops answering.
const (
	pollInterval  = 250 * time.Millisecond
	pollsPerPrint = 20
)

// callRestore runs a restore or its preview, and prints its progress to standard error meanwhile. It returns the last
// progress that the server reported.
func callRestore(env *command.Env, server *client.Client, query url.Values, request, report any) (backup.RestoreProgress, error) {
	ctx, stop := context.WithCancel(env.Context())
	last := make(chan backup.RestoreProgress, 1)
	go func() {
		last <- followProgress(ctx, env.Stderr, func(p *backup.RestoreProgress) error {
			return server.Call(ctx, http.MethodGet, "/archive/restore", nil, nil, p)
		})
	}()
	err := server.Call(ctx, http.MethodPost, "/archive/restore", query, request, report)
	stop()
	return <-last, err
}

// followProgress prints changes of the progress, until ctx ends or `get` fails. It returns
// the last progress, which is zero if there was none.
func followProgress(ctx context.Context, w io.Writer, get func(*backup.RestoreProgress) error) (last backup.RestoreProgress) {
	var printed backup.RestoreProgress
	for polls := 1; ; polls++ {
		select {
		case <-ctx.Done():
			return last
		case <-time.After(pollInterval):
		}
		var now backup.RestoreProgress
		if get(&now) != nil {
			return last
		}
		if now.Phase != backup.PhaseIdle {
			last = now
		}
		if polls%pollsPerPrint == 0 && last != printed {
			fmt.Fprintf(w, "%s: %d%%\n", last.Phase, last.Percent)
			printed = last
		}
	}
}

// restoreError returns the error of a failed restore. If the server didn't answer, it adds how far the restore got.
func restoreError(err error, last backup.RestoreProgress) error {
	if !client.IsUnanswered(err) {
		return client.AsConflict(err)
	}
	progress := "The restore may be partly done"
	switch last.Phase {
	case backup.PhaseWriting:
		progress = fmt.Sprintf("The restore had written at least %d%% of the backup", last.Percent)
	case backup.PhaseVerifying:
		progress = "The restore had written all changes, but not verified them"
	}
	return client.Unfinished(err, progress, "finish it")
}
