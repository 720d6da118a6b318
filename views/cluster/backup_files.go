package cluster

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// BackupFiles is the list of the backups in backup-dir.
type BackupFiles struct {
	Folder string
	Rows   []BackupFile
}

// BackupFile is a row of BackupFiles. Its counts are "" unless the file is intact.
type BackupFile struct {
	Made                                        components.Moment
	State                                       components.State
	Name, Note                                  string
	Configs, Namespaces, Users, Instances, Size string
}

// BackupFileTexts are the texts of BackupFiles.
type BackupFileTexts struct {
	Title, Folder, None, Off                                         string
	Made, State, Configs, Namespaces, Users, Instances, Size, Name   string
	Intact, Empty, Damaged, Unreadable, Unknown, UnknownNote, Outage string
	Future                                                           string
	Latest                                                           string // time ago
	NoneIntact                                                       string
	Broken                                                           string // number
}

func (w *BackupFileTexts) columns() []components.Column {
	const count = "number wide"
	return []components.Column{
		{Text: w.Name}, {Text: w.Made}, {Text: w.State}, {Text: w.Configs, Class: "number"},
		{Text: w.Namespaces, Class: count}, {Text: w.Users, Class: count}, {Text: w.Instances, Class: count}, {Text: w.Size, Class: count},
	}
}

// BackupFileTextsIn returns the texts in the language of w.
func BackupFileTextsIn(w *i18n.Words) *BackupFileTexts { return backupFileTexts.In(w) }

var backupFileTexts = i18n.Add(&BackupFileTexts{
	Title: "Scheduled backups", Folder: "In %s on this node",
	None: "No backups in %s yet. The server takes none while it is empty.",
	Off:  "The server takes no backups. Set backup-dir to a folder to turn them on.",
	Made: "Created", State: "State", Configs: "Configurations", Namespaces: "Namespaces", Users: "Users", Instances: "Instances", Size: "Size", Name: "File",
	Intact: "Intact", Empty: "Empty", Damaged: "Damaged", Unreadable: "Unreadable", Unknown: "Unknown",
	UnknownNote: "Not read yet. Reload the page.", Outage: "Taken during an outage; may be out of date.",
	Future:     "Dated in the future by a wrong clock; its age is unknown.",
	Latest:     "The last backup succeeded %s.",
	NoneIntact: "No backup on this node is known to be intact.",
	Broken:     "%s backup{|s} {is|are} damaged or unreadable.",
}, &BackupFileTexts{
	Title: "定时备份", Folder: "位于本节点的 %s",
	None: "%s 中还没有备份。服务器没有数据时不会备份。",
	Off:  "服务器未开启定时备份。将 backup-dir 设为一个目录即可开启。",
	Made: "创建时间", State: "状态", Configs: "配置", Namespaces: "命名空间", Users: "用户", Instances: "实例", Size: "大小", Name: "文件",
	Intact: "完好", Empty: "无数据", Damaged: "已损坏", Unreadable: "无法读取", Unknown: "未知",
	UnknownNote: "尚未读取，请刷新页面。", Outage: "在服务中断期间创建，可能已过时。",
	Future:     "因时钟错误，其时间晚于当前时间，实际创建时间未知。",
	Latest:     "最近一次成功备份：%s。",
	NoneIntact: "本节点没有确认完好的备份。",
	Broken:     "%s 个备份已损坏或无法读取。",
})
