package emptyguard

import (
	"cmp"
	"path/filepath"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/backup"
)

var errUndecided = fault.New(fault.Unavailable, "the server is looking for earlier backups")

var lateBackups = finding.Kind{
	ID: "backups-without-data", Check: finding.CheckBackup, Severity: finding.Error,
	Commands: []advice.Command{advice.New("restore", "FILE"), advice.New("restore", "--start-empty")},
	EN: finding.Text{
		Problem: "The server started without data, but {1} has earlier backups. " +
			"It takes no backup, and answers \"unavailable\" for missing configurations.",
		Fix: "Restore one of them with `nacre restore FILE`. To go on without their data, run `nacre restore --start-empty`.",
	},
	ZH: finding.Text{
		Problem: "服务器启动时没有数据，但 {1} 中有更早的备份。它不再备份，并对缺失的配置回答“不可用”。",
		Fix:     "请用 `nacre restore FILE` 恢复其中一个备份。如果不需要这些数据，请运行 `nacre restore --start-empty`。",
	},
}

// lateBackupsElsewhere is lateBackups on a node whose own folder has none.
var lateBackupsElsewhere = finding.Kind{
	ID: "backups-without-data-elsewhere", Check: finding.CheckBackup, Severity: finding.Error,
	Commands: []advice.Command{advice.New("restore", "--start-empty")},
	EN: finding.Text{
		Problem: "The server started without data, and found earlier backups that aren't in this node's backup-dir now. " +
			"It takes no backup, and answers \"unavailable\" for missing configurations.",
		Fix: "Restore one of them. In a cluster, the node that has them names its folder. " +
			"To go on without their data, run `nacre restore --start-empty`.",
	},
	ZH: finding.Text{
		Problem: "服务器启动时没有数据，并发现过更早的备份，但它们目前不在本节点的 backup-dir 中。它不再备份，并对缺失的配置回答“不可用”。",
		Fix:     "请恢复其中一个备份。在集群中，存有备份的节点会指出其目录。如果不需要这些数据，请运行 `nacre restore --start-empty`。",
	},
}

var unreadableBackups = finding.Kind{
	ID: "backups-unreadable", Check: finding.CheckBackup, Severity: finding.Error,
	EN: finding.Text{
		Problem: "The server has no data, and can't look for earlier backups in {1}.",
		Fix:     "Give the folder and its files to the server's user, or correct backup-dir. The server looks again by itself.",
	},
	ZH: finding.Text{
		Problem: "服务器没有数据，且无法在 {1} 中查找更早的备份。",
		Fix:     "请将该目录及其文件的所有者改为服务器的用户，或更正 backup-dir。服务器会自动重新查找。",
	},
}

// refusalFor returns the fault with which a waiting node refuses clients.
func refusalFor(cause Cause, found evidence) *fault.Error {
	switch cause {
	case UnreadableFolder:
		return fault.New(fault.Unavailable, "the server waits for its backup folder: it started without data, and can't read %s. "+
			"Give the folder and its files to the server's user, or correct backup-dir; the server looks again by itself. "+
			"To continue without that folder, run `nacre restore FILE` or `nacre restore --start-empty`",
			found.unreadable).WithCode(backup.CodeAwaited)
	case SilentMember:
		return fault.New(fault.Unavailable, "the cluster started without data, and waits for members that may have earlier backups: %s. "+
			"Start them, or correct the member list. To continue without them, run `nacre restore FILE` or `nacre restore --start-empty`",
			cmp.Or(found.silent, "their data has not arrived here yet")).WithCode(backup.CodeAwaited)
	}
	where := ""
	if found.onPeer {
		where = " on another node"
	}
	return fault.New(fault.Unavailable, "the server waits for a restore: it started without data, but %s%s has earlier backups. "+
		"If its data folder or database is only missing, put it back and restart. "+
		"To restore, choose a file with `nacre backups %[1]s` and run `nacre restore FILE`. "+
		"To start empty on purpose, run `nacre restore --start-empty`",
		filepath.Dir(found.backup), where).WithCode(backup.CodeAwaited)
}

// doubtFor returns the fault that a doubting node gives instead of "not found".
func doubtFor(cause Cause, found evidence) *fault.Error {
	why := "found earlier backups"
	if cause == UnreadableFolder {
		why = "can't read " + found.unreadable
	}
	return fault.New(fault.Unavailable, "the server may have lost its configurations, and reports none as missing: "+
		"it started without data, but %s. "+
		"Run `nacre restore FILE`, or `nacre restore --start-empty` to go on without the backups", why).WithCode(backup.CodeMayBeLost)
}

// statusFor returns what a node with this verdict tells clients and operators.
func statusFor(v Verdict, hasData bool, found evidence) *status {
	s := &status{phase: v.Phase, cause: v.Cause}
	switch v.Phase {
	case Waiting:
		s.refusal = refusalFor(v.Cause, found)
		return s
	case Doubting:
		s.doubt = doubtFor(v.Cause, found)
	}
	switch {
	case v.Cause == EarlierBackup && found.backup != "" && !found.onPeer:
		s.findings = []finding.Finding{lateBackups.New("", filepath.Dir(found.backup))}
	case v.Cause == EarlierBackup:
		s.findings = []finding.Finding{lateBackupsElsewhere.New("")}
	case v.Cause == UnreadableFolder && !hasData: // with data, the scheduled backup reports the folder
		s.findings = []finding.Finding{unreadableBackups.New("", found.unreadable)}
	}
	return s
}

// logChange logs what an operator must know of a new status.
func (g *Guard) logChange(before, now *status) {
	log := g.cfg.Log
	switch {
	case before.reason() == now.reason():
	case now.phase == Waiting && now.cause == SilentMember:
		log.Info("new cluster waits for its members, refusing clients", "why", now.reason())
	case now.phase == Waiting && now.cause == UnreadableFolder:
		log.Error("server is empty and can't read its backup folder, refusing clients", "fix", now.reason())
	case now.phase == Waiting:
		log.Error("server is empty but has earlier backups, refusing clients", "data-dir", g.cfg.DataDir, "fix", now.reason())
	case now.phase == Doubting:
		log.Error("server may have lost its data, reporting no configuration as missing", "fix", now.reason())
	case before.cause != NoCause:
		log.Info("wait for a restore ended, serving clients")
	}
}

func (s *status) reason() string {
	if why := cmp.Or(s.refusal, s.doubt); why != nil {
		return why.Text
	}
	return ""
}
