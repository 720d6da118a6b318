package client

import (
	"io"
	"strings"
	"testing"
)

func TestServeIsAdvisedOnlyForAnUnnamedLocalServer(t *testing.T) {
	for c, want := range map[*Client]bool{
		{URL: DefaultServer}:                  true,
		{URL: DefaultServer, savedAs: "test"}: false,
		{URL: "https://nacre.example.com"}:    false,
	} {
		if err := c.ConnectionError(t.Context(), io.EOF); strings.Contains(err.Error(), "nacre serve") != want {
			t.Errorf("context %q: %v", c.savedAs, err)
		}
	}
}
