package app

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// rescueTimeout limits the backup of a stopping server whose data folder is lost.
const rescueTimeout = time.Minute

// rescueLostFolder writes a backup if the files of embedded storage are no longer in the data folder. Their data may
// exist only in this process.
func (s *operations) rescueLostFolder(ctx context.Context) error {
	if s.backend.Files() == nil || s.folder.Lost() == nil || s.isEmpty() {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rescueTimeout)
	defer cancel()
	// A missing data folder isn't recreated for the backup, because the new folder would be in the way when the operator
	// moves the original back.
	dataDir, _ := filepath.Abs(s.settings.DataDir) // datadir.Open has already resolved this path without an error
	var failures []error
	for _, dir := range []string{s.settings.BackupFolder(), dataDir, filepath.Dir(dataDir), os.TempDir()} {
		if dir == "" {
			continue
		}
		path := filepath.Join(dir, fmt.Sprintf("nacre-%s-rescued-%.8s.gz", s.clock.Now().UTC().Format("20060102T150405Z"), s.backend.ID()))
		err := s.writeStaleBackup(ctx, path)
		if err == nil {
			s.log.Error("data folder is lost, saved its data before stopping", "file", path, "fix", "put the folder back, or run nacre restore with this file")
			return nil
		}
		failures = append(failures, err)
	}
	return fmt.Errorf("save the data of the lost data folder: %w", errors.Join(failures...))
}

func (s *operations) writeStaleBackup(ctx context.Context, path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err = errors.Join(s.backups.WriteRescue(ctx, f, s.readLocal), f.Sync(), f.Close()); err != nil {
		_ = os.Remove(path) // an incomplete file is useless
	}
	return err
}
