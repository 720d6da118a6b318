package client

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/fault"
)

// smallContent is the size in bytes up to which parsing a content costs less than asking for the server's limit.
const smallContent = 64 << 10

// codeTooLarge is the code with which the API refuses a content above its limit.
const codeTooLarge fault.Code = "tooLarge"

// MaxContent returns the server's setting max-config-size or, if the server doesn't say, the highest value that it can have.
func (c *Client) MaxContent(ctx context.Context) int {
	if c.maxContent != 0 {
		return c.maxContent
	}
	var state struct {
		MaxContent int `json:"maxContent,string"`
	}
	c.maxContent = bounded.Limit
	_, text, err := c.Anonymous().Probe(ctx, "/nacos/v1/console/server/state")
	if err == nil && json.Unmarshal([]byte(text), &state) == nil && state.MaxContent > 0 {
		c.maxContent = state.MaxContent
	}
	return c.maxContent
}

// CheckSize returns an error if a content is too large for the server. Call it before parsing the content, which can take hundreds of
// times its size in memory. A small content passes, and is left to the server.
func (c *Client) CheckSize(ctx context.Context, name string, size int) error {
	if size <= smallContent || size <= c.MaxContent(ctx) {
		return nil
	}
	return c.TooLarge(ctx, name)
}

// TooLarge returns the error for a content that exceeds MaxContent.
func (c *Client) TooLarge(ctx context.Context, name string) error {
	err := fmt.Errorf("%s is too large: at most %d bytes are allowed (setting max-config-size)", name, c.MaxContent(ctx))
	return command.Classify(fault.Limited, codeTooLarge, err)
}
