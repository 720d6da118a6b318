package backup

import (
	"path/filepath"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// files lists the backups in backup-dir.
func (v *view) files() cluster.BackupFiles {
	w := cluster.BackupFileTextsIn(v.Words)
	m := cluster.BackupFiles{Texts: w, Manual: v.ManualLink(page.HelpBackup)}
	list, err := v.Ops.Backups.List(v.Ctx.UserContext(), v.Caller())
	switch {
	case err != nil:
		m.Lead = fault.TextOf(err)
	case list.Dir == "":
		m.Lead = w.Off
	case len(list.Files) == 0:
		m.Lead = i18n.Fill(w.None, list.Dir)
	default:
		m.Lead = i18n.Fill(w.Folder, list.Dir)
		for _, f := range list.Files {
			m.Rows = append(m.Rows, v.file(w, f))
		}
	}
	return m
}

func (v *view) file(w *cluster.BackupFileTexts, f backup.File) cluster.BackupFile {
	row := cluster.BackupFile{Made: v.Moment(f.MadeMs), Name: filepath.Base(f.Path), Size: v.Words.Size(f.Size), Note: f.Problem}
	switch f.State {
	case backup.FileOK:
		row.State = components.State{Kind: cluster.Healthy, Text: w.Intact}
	case backup.FileEmpty:
		row.State = components.State{Kind: "off", Text: w.Empty}
	case backup.FileDamaged:
		row.State = components.State{Kind: cluster.Down, Text: w.Damaged}
	case backup.FileUnreadable:
		row.State = components.State{Kind: "warn", Text: w.Unreadable}
	default:
		row.State = components.State{Kind: cluster.Degraded, Text: w.Unknown}
		row.Note = w.UnknownNote
	}
	if !f.IsIntact() {
		return row
	}
	if f.Stale {
		row.Note = w.Outage
	}
	if f.Future {
		row.Note = w.Future
	}
	row.Configs = v.Words.Number(f.Contents.Configs)
	row.Namespaces = v.Words.Number(f.Contents.Namespaces)
	row.Users = v.Words.Number(f.Contents.Users)
	row.Instances = v.Words.Number(f.Contents.Instances)
	return row
}
