package backups

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/secret"
)

// uploadAndPreview gets a ticket, uploads a backup and calls `preview`. In a terminal, it asks for missing credentials, and waits
// until the server has the backup's master key. The key itself is never sent, because the server needs it at each start.
// After a success, the caller must close the ticket.
func uploadAndPreview(env *command.Env, server *client.Client, in io.Reader, name string, preview func() error) error {
	for {
		if err := server.AskForTicket(env); err != nil {
			return err
		}
		err := upload(env.Context(), server, in)
		if err == nil {
			err = preview()
		}
		if err == nil {
			return nil
		}
		server.CloseTicket()
		err = client.AsNotFound(fmt.Errorf("%s: %w", name, err))
		if client.CodeOf(err) != secret.CodeKeyMissing || !env.IsInteractive() || !rewind(in) {
			return err
		}
		fmt.Fprintf(env.Stderr, "nacre: %v.\n", err)
		answer, err := env.Prompt("Do that in another terminal, then press Enter to try again, or type q to quit: ")
		if err != nil || answer != "" {
			return errors.New("nothing was changed")
		}
	}
}

// rewind reports whether a backup can be read again.
func rewind(in io.Reader) bool {
	file, ok := in.(io.Seeker)
	if !ok {
		return false
	}
	_, err := file.Seek(0, io.SeekStart)
	return err == nil
}

// openError returns the error for a backup that can't be opened. In a container, the command runs as the server's user, who can't
// read the files that root has copied.
func openError(file string, err error) error {
	if !errors.Is(err, fs.ErrPermission) || os.Getuid() <= 0 {
		return command.Usage("%v", err)
	}
	return command.Usage("%v\nThis command runs as the user with the ID %d. Let that user read the file and its folder %s.",
		err, os.Getuid(), filepath.Dir(file))
}
