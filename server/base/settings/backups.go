package settings

import "path/filepath"

const (
	// BackupsOff is the value of backup-dir that turns scheduled backups off.
	BackupsOff = "off"
	// DefaultBackupFolder is the name of the folder for backups in the data folder.
	DefaultBackupFolder = "backups"
)

// HasDefaultBackups reports whether scheduled backups go to the data folder, because backup-dir isn't set.
func (s Settings) HasDefaultBackups() bool { return s.BackupDir == "" && !s.External() }

// NamedBackupFolder returns the folder that backup-dir names, or "" if it is off or isn't set.
func (s Settings) NamedBackupFolder() string {
	if _, isSwitch := ParseSwitch(s.BackupDir); isSwitch { // Helm turns off into false
		return ""
	}
	return s.BackupDir
}

// BackupFolder returns the folder for scheduled backups, or "" if the server takes none.
func (s Settings) BackupFolder() string {
	if !s.HasDefaultBackups() {
		return s.NamedBackupFolder()
	}
	dir := filepath.Join(s.DataDir, DefaultBackupFolder)
	if abs, err := filepath.Abs(dir); err == nil { // messages name it to users in other folders
		return abs
	}
	return dir
}
