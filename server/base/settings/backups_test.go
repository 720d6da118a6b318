package settings

import (
	"path/filepath"
	"testing"
)

func TestBackupFolder(t *testing.T) {
	data := t.TempDir()
	for _, c := range []struct{ storage, given, want string }{
		{StorageSQLite, "", filepath.Join(data, "backups")},
		{StorageSQLite, "off", ""},
		{StorageSQLite, "false", ""},
		{StorageSQLite, "./off", "./off"},
		{StorageMySQL, "", ""},
		{StorageMySQL, "/backups", "/backups"},
	} {
		if got := (Settings{DataDir: data, Storage: c.storage, BackupDir: c.given}).BackupFolder(); got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.storage, c.given, got, c.want)
		}
	}
	if _, _, err := Load(Input{Flags: map[string]string{"backup-dir": "on"}}); err == nil {
		t.Error("backup-dir on is accepted, want a refusal")
	}
}
