package transfer

import (
	"fmt"
	"io"
	"os"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
)

// checkStdout returns an error if --out means standard output and the export can't go there.
func (c *ExportCmd) checkStdout(env *command.Env) error {
	switch {
	case !command.IsStdout(c.Out):
		return nil
	case c.Format == "folder":
		return command.Usage("--out %s is standard output; --format folder requires a folder", c.Out)
	}
	return env.PrepareArchiveOutput()
}

// zipToStdout writes the ZIP file to standard output after it has been checked.
func (r *exporter) zipToStdout() error {
	f, a, err := r.fetch(r.env.TempDir())
	if err != nil {
		return err
	}
	defer f.Close()
	if os.Remove(f.Name()) != nil { // now, because a closed pipe kills the process
		r.env.OnClose(func() { _ = os.Remove(f.Name()) }) // Windows doesn't delete open files
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	if _, err := io.Copy(r.env.Stdout, f); err != nil {
		return err
	}
	fmt.Fprintf(r.env.Stderr, "exported %s of namespace %s\n", output.Plural(len(a.Items), "configuration", "configurations"), r.Namespace)
	return r.missing(a)
}
