package client

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"time"
)

// silenceLimit is how long a request waits for its answer before the server gets a health check, and how long that check may take.
const silenceLimit = 10 * time.Second

var errFrozen = errors.New("the server doesn't answer even a health check")

// doUnlessFrozen is `do`, but gives up on a server that has stopped running. A request alone can't tell that from a long wait, such
// as for a backup.
func (c *Client) doUnlessFrozen(req *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(req.Context())
	limit, anonymous := cmp.Or(c.hintTimeout, silenceLimit), c.Anonymous()
	check := time.AfterFunc(limit, func() {
		probe, stop := context.WithTimeout(context.Background(), limit)
		defer stop()
		if _, _, err := anonymous.Probe(probe, "/livez"); errors.Is(err, context.DeadlineExceeded) {
			cancel(errFrozen)
		}
	})
	defer check.Stop()
	resp, err := c.do(req.WithContext(ctx))
	if err != nil {
		cancel(nil)
		return nil, err
	}
	resp.Body = cancelingBody{resp.Body, cancel}
	return resp, nil
}

// cancelingBody releases the context of its request when it is closed.
type cancelingBody struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

func (b cancelingBody) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
