package source

import (
	"bytes"
	"errors"
	"io"
	"os"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/charset"
)

// usualLimit is the default of max-config-size. A file up to this size is read even if the setting is lower, because it may have been
// published before, and be unchanged.
const usualLimit = 10 << 20

// readContent reads the file of a content. It returns bounded.ErrTooLarge as soon as the text must exceed `limit`, which it only calls for
// a large file.
func readContent(r io.Reader, e charset.Encoding, limit func() int) ([]byte, error) {
	head, err := bounded.ReadAll(io.LimitReader(r, usualLimit+1))
	if err != nil || len(head) <= usualLimit {
		return head, err
	}
	most := limit() + len("\ufeff")
	if !e.Of(head).IsUTF8() {
		most *= 4 // UTF-32 has four bytes for one of UTF-8
	}
	if len(head) > most {
		return nil, bounded.ErrTooLarge
	}
	all, err := bounded.ReadAll(io.LimitReader(io.MultiReader(bytes.NewReader(head), r), int64(most)+1))
	if len(all) > most {
		return nil, bounded.ErrTooLarge
	}
	return all, err
}

// anySize returns the options for reading a file that is no content.
func anySize() Options { return Options{MaxContent: func() int { return bounded.Limit }} }

// Limit returns Options.MaxContent for a server.
func Limit(env *command.Env, server *client.Client) func() int {
	return func() int { return server.MaxContent(env.Context()) }
}

// ReadFile returns the bytes of a file with a content or a value, or those of standard input for the path -. It stops reading one that is
// too large for the server, and returns an error that matches bounded.ErrTooLarge.
func ReadFile(env *command.Env, server *client.Client, path string, e charset.Encoding) ([]byte, error) {
	if path == "-" && env.Stdin != nil {
		return readContent(env.Stdin, e, Limit(env, server))
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return readContent(f, e, Limit(env, server))
}

// ReadError returns the error of a command for an error of ReadFile. `advice` follows unless the file is too large.
func ReadError(env *command.Env, server *client.Client, name string, err error, advice string) error {
	if errors.Is(err, bounded.ErrTooLarge) {
		return server.TooLarge(env.Context(), name)
	}
	return command.Usage("cannot read %s: %v%s", name, command.Cause(err), advice)
}
