package settings

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/platform"
	keys "github.com/nacre-server/nacre/server/base/secret"
)

// masterKeyEnv is the environment variable with the master key itself.
const masterKeyEnv = "NACRE_MASTER_KEY"

// masterKeyTimeout limits the command that prints the master key.
const masterKeyTimeout = 30 * time.Second

// ErrNotRunnable matches the error of a master-key-command whose program is missing or not executable.
var ErrNotRunnable = errors.New("the command can't be run")

// notRunnableCodes are the exit codes with which sh reports that a program is not executable or is missing.
var notRunnableCodes = []int{126, 127}

// notRunnableError makes an error match ErrNotRunnable without changing its text.
type notRunnableError struct{ error }

// Unwrap returns the original error and ErrNotRunnable.
func (e notRunnableError) Unwrap() []error { return []error{e.error, ErrNotRunnable} }

// MasterKeys reads the master keys from their source: a file, the output of a command, or the environment. The
// first line of `text` is the current key, and further lines are former keys. `text` is "" if no source is set.
// `setting` is the name of the source, for messages. A file or command can return different keys on each call.
func (s Settings) MasterKeys(ctx context.Context) (text, setting string, err error) {
	switch {
	case s.MasterKeyFile != "":
		b, err := bounded.ReadFile(s.MasterKeyFile)
		if err != nil {
			return "", "", s.sourced(wrong("master-key-file", s.MasterKeyFile, "must be a readable file: %s", whyUnreadable(err)))
		}
		return masterKeyText(b), "master-key-file", nil
	case s.MasterKeyCommand != "":
		text, err := output(ctx, s.MasterKeyCommand)
		if err != nil {
			invalid := s.sourced(wrong("master-key-command", s.MasterKeyCommand, "must print the master key: %s", err))
			if errors.Is(err, ErrNotRunnable) {
				return "", "", notRunnableError{invalid}
			}
			return "", "", invalid
		}
		return masterKeyText([]byte(text)), "master-key-command", nil
	}
	return s.MasterKey, masterKeyEnv, nil
}

// decodeText returns the text of a file without its byte order mark. Windows PowerShell writes UTF-16.
func decodeText(b []byte) string { return string(charset.Default.Convert(b)) }

// masterKeyText decodes master keys. Stored data may be encrypted with a first key that includes the byte order mark of its
// file, so that form is added as a former key.
func masterKeyText(b []byte) string {
	text := decodeText(b)
	first, _, _ := strings.Cut(string(b), "\n")
	if text != string(b) && len(strings.TrimSpace(first)) >= keys.MinMaster {
		return text + "\n" + first
	}
	return text
}

// HasMasterKey reports whether there is a source of a master key.
func (s Settings) HasMasterKey() bool { return s.MasterKeyFile+s.MasterKeyCommand+s.MasterKey != "" }

// output returns what a shell command prints.
func output(ctx context.Context, command string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, masterKeyTimeout)
	defer cancel()
	cmd := platform.Shell(ctx, command)
	var out, failure bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &out, &failure, time.Second
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			err = fmt.Errorf("no result within %s", masterKeyTimeout)
		} else if cmd.Process == nil || slices.Contains(notRunnableCodes, cmd.ProcessState.ExitCode()) {
			err = notRunnableError{err}
		}
		return "", fmt.Errorf("%w %.200s", err, strings.TrimSpace(failure.String()))
	}
	return out.String(), nil
}

// checkMasterKey checks that there is only one source, and that the key isn't stored beside the data that it protects.
func (s Settings) checkMasterKey(add func(*Error)) {
	if s.MasterKeyCommand != "" && s.MasterKeyFile != "" {
		add(wrong("master-key-command", s.MasterKeyCommand, "can't be combined with master-key-file; remove one of them"))
	}
	if s.MasterKey != "" && s.MasterKeyFile+s.MasterKeyCommand != "" {
		add(wrong(masterKeyEnv, masked, "can't be combined with master-key-file or master-key-command; remove one of them"))
	}
	if s.MasterKeyFile == "" {
		return
	}
	if isInside(s.MasterKeyFile, s.DataDir) {
		add(wrong("master-key-file", s.MasterKeyFile, "must be outside the data folder %s, or a copy of the folder would contain its key", s.DataDir))
	} else if backups := s.BackupFolder(); backups != "" && isInside(s.MasterKeyFile, backups) {
		add(wrong("master-key-file", s.MasterKeyFile,
			"must be outside backup-dir %s, or a copy of the backups would contain their key", backups))
	}
}

func isInside(file, dir string) bool {
	file, err := filepath.Abs(file)
	if err != nil {
		return false
	}
	dir, err = filepath.Abs(dir)
	return err == nil && strings.HasPrefix(file, dir+string(filepath.Separator))
}
