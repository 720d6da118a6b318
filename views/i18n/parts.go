package i18n

// Parts contains texts shared by several pages. If a text has placeholders, the comment next to it lists
// their values.
type Parts struct {
	Copy, Copied                            string
	Previous, Next, PageOf, RowsOf          string // PageOf: page, pages; RowsOf: first, last, total
	Save, Cancel, Discard, Delete, Edit     string
	None                                    string
	TypeToConfirm                           string // the text to type
	InSync, Behind, Looping, NeverAcked     string
	InSyncOf                                string // number that have received it, total number
	Nobody                                  string
	Group, DataID, Namespace, Type, Content string
	Size, MD5, Revision, Changed            string
	App, Owner, OwnerIs, Tags, Desc         string // OwnerIs: name of the team
	Unified, SideBySide, IgnoreSpace        string
	Unchanged                               string // number of lines
	NoDifference, DiffCut, NoLineBreak      string
	DiffLong                                string // maximum number of lines
	DiffLines, DiffChangesCut               string
	LineCut, ValueCut                       string
	DownloadDiff, DownloadOld, DownloadNew  string
	LinesAdded, LinesRemoved                string // number of lines
	LineAdded, LineRemoved                  string
	KeysChanged, KeysAdded, KeysRemoved     string // number of keys
	KeyAdded, KeyRemoved, SecretChanged     string
	Keys, Lines, Reveal                     string
	MoreChanges                             string // number
	MoreKeys                                string // number of keys that aren't shown
	MoreActions                             string
	SelectRow                               string // name
	Selected                                string // number of rows
	Apply                                   string
	BytesUnit                               string // BytesUnit: number
}

var englishParts = Parts{
	Copy: "Copy", Copied: "Copied",
	Previous: "Previous", Next: "Next", PageOf: "Page %s of %s", RowsOf: "%s–%s of %s",
	Apply: "Apply", Save: "Save", Cancel: "Cancel", Discard: "Discard", Delete: "Delete", Edit: "Edit",
	None:          "None",
	TypeToConfirm: "Type %s to confirm",
	InSync:        "Received", Behind: "Pending", Looping: "Looping", NeverAcked: "Stale",
	InSyncOf: "%s/%s received",
	Nobody:   "No clients",
	Group:    "Group", DataID: "Data ID", Namespace: "Namespace", Type: "Type", Content: "Content",
	Size: "Size", MD5: "MD5", Revision: "Revision", Changed: "Modified",
	App: "Application", Owner: "Owner", OwnerIs: "Owner: %s", Tags: "Tags", Desc: "Description",
	Unified: "Unified", SideBySide: "Side by side", IgnoreSpace: "Ignore whitespace",
	Unchanged:    "%s unchanged lines",
	NoDifference: "No differences", NoLineBreak: "No newline at end of file", DiffCut: "The diff is too large to show in full. Download both versions to compare them.",
	DiffLong:       "Too large to compare here: more than %s line{|s}. Download both versions.",
	DiffChangesCut: "Some changes in long lines are not shown. Download the diff to see them all.",
	LineCut:        "More changes not shown", ValueCut: "This change is shortened here.",
	DiffLines:    "Unchanged parts of long lines are left out.",
	DownloadDiff: "Download diff", DownloadOld: "Old version", DownloadNew: "New version",
	LinesAdded: "%s lines added", LinesRemoved: "%s lines removed", LineAdded: "1 line added", LineRemoved: "1 line removed",
	KeysChanged: "%s changed", KeysAdded: "%s added", KeysRemoved: "%s removed",
	KeyAdded: "Added", KeyRemoved: "Removed", SecretChanged: "Secret changed",
	Keys: "Keys", Lines: "Lines", Reveal: "Reveal", MoreChanges: "%s more",
	MoreKeys:    "%s more",
	MoreActions: "More actions",
	SelectRow:   "Select %s",
	Selected:    "%s selected",
	BytesUnit:   "%s byte{|s}",
}

var chineseParts = Parts{
	Copy: "复制", Copied: "已复制",
	Previous: "上一页", Next: "下一页", PageOf: "第 %s 页，共 %s 页", RowsOf: "第 %s–%s 条，共 %s 条",
	Apply: "应用", Save: "保存", Cancel: "取消", Discard: "放弃", Delete: "删除", Edit: "编辑",
	None:          "无",
	TypeToConfirm: "请输入 %s 以确认",
	InSync:        "已收到", Behind: "待接收", Looping: "循环拉取", NeverAcked: "长期未收到",
	InSyncOf: "已收到 %s/%s",
	Nobody:   "没有客户端",
	Group:    "Group", DataID: "Data ID", Namespace: "命名空间", Type: "格式", Content: "内容",
	Size: "大小", MD5: "MD5 值", Revision: "版本号", Changed: "修改时间",
	App: "归属应用", Owner: "负责团队", OwnerIs: "负责团队：%s", Tags: "标签", Desc: "描述",
	Unified: "合并视图", SideBySide: "并排视图", IgnoreSpace: "忽略空白",
	Unchanged:    "%s 行无变化",
	NoDifference: "没有差异", NoLineBreak: "文件末尾没有换行符", DiffCut: "差异过大，未全部显示。请下载两个版本后对比。",
	DiffLong:       "总行数超过 %s 行，无法在此对比。请下载两个版本后对比。",
	DiffChangesCut: "过长的行中有部分变更未显示，请下载差异文件查看全部变更。",
	LineCut:        "还有变更未显示", ValueCut: "此处未显示完整的变更。",
	DiffLines:    "过长的行省略了未变更的部分。",
	DownloadDiff: "下载差异文件", DownloadOld: "旧版本", DownloadNew: "新版本",
	LinesAdded: "新增 %s 行", LinesRemoved: "删除 %s 行", LineAdded: "新增 1 行", LineRemoved: "删除 1 行",
	KeysChanged: "修改 %s 个", KeysAdded: "新增 %s 个", KeysRemoved: "删除 %s 个",
	KeyAdded: "新增", KeyRemoved: "删除", SecretChanged: "敏感值已修改",
	Keys: "配置项", Lines: "行差异", Reveal: "显示", MoreChanges: "另有 %s 处",
	MoreKeys:    "还有 %s 个",
	MoreActions: "更多操作",
	SelectRow:   "选择 %s",
	Selected:    "已选择 %s 项",
	BytesUnit:   "%s 字节",
}
