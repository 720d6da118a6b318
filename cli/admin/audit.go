package admin

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// AuditCmd holds the commands for the audit log.
type AuditCmd struct {
	Verify VerifyCmd `cmd:"" help:"Verify the integrity of a node's audit log."`
}

// VerifyCmd verifies the hash chain of an audit log.
type VerifyCmd struct {
	DataDir string   `name:"data-dir" env:"NACRE_DATA_DIR" default:"./data" placeholder:"DIR" help:"Data folder of the node. The node may be running."`
	Files   []string `arg:"" optional:"" name:"file" type:"path" help:"Consecutive audit log files to verify instead of those in the data folder; - for standard input."`
}

// Help implements kong.HelpProvider.
func (*VerifyCmd) Help() string {
	return "Each line contains a hash of itself and of the previous line. The command names the first line that was changed, removed, added or moved, and exits with 1. " +
		"Someone with write access to the files could rewrite the whole log. To detect this, store the printed hash of the last line elsewhere and compare it later."
}

// Run implements the command.
func (c *VerifyCmd) Run(env *command.Env) error {
	var found audit.Report
	var err error
	where := c.DataDir
	if len(c.Files) > 0 {
		where = strings.Join(c.Files, ", ")
		for i := range c.Files {
			if c.Files[i], err = env.InputFile(c.Files[i]); err != nil {
				return err
			}
		}
		found, err = audit.VerifyFiles(c.Files...)
	} else {
		found, err = audit.VerifyDir(filepath.Join(c.DataDir, audit.Folder))
	}
	switch {
	case err != nil:
		return err
	case found.Wrong != nil:
		return errors.New(found.Wrong.String())
	case found.Lines == 0:
		return fmt.Errorf("no audit log in %s", where)
	}
	lines, files := output.Plural(int(found.Lines), "line", "lines"), output.Plural(found.Files, "file", "files")
	_, err = fmt.Fprintf(env.Stdout, "Verified %s in %s, sequence %d to %d.\nHash of the last line: %s\n", lines, files, found.First, found.Last, found.Chain)
	return err
}
