package client

import (
	"context"
	"fmt"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/finding"
)

// WarnOfLostKey prints a warning for each node that has lost its master key.
func (c *Client) WarnOfLostKey(env *command.Env) {
	ctx, cancel := context.WithTimeout(env.Context(), 5*time.Second)
	defer cancel()
	var result apitypes.Findings
	if c.Get(ctx, "/findings", nil, &result) != nil {
		return
	}
	for _, f := range result.Findings {
		if f.ID == finding.MasterKeyLost.ID {
			fmt.Fprintf(env.Stderr, "warning: %s\n", output.Printable(c.FindingText(f)))
		}
	}
}
