package history

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about the history and deleted configurations. If a text has placeholders, the
// comment next to it lists their values.
type Texts struct {
	Title, Empty, EmptyText                        string
	Published, Changed, Removed                    string
	Restored, Imported, Cloned, Promoted           string
	Undone                                         string
	CanaryStarted, CanaryChanged, CanaryEnded      string // name
	FromRevision                                   string // revision
	Unknown                                        string
	Revision, ContentUnavailable                   string // Revision: revision
	Compare, CompareTitle                          string
	CompareRevision, RestoreRevision, UndoRevision string // revision
	CompareSelected                                string // revision
	SelectOther                                    string // name of a version
	MoreVersions, FilterHint, NoneFound            string
	Current, UndoHint, RestoreHint                 string
	PublishedFrom                                  string // IP address
	Status                                         string // outcome
	Restore, RestoreShort                          string
	Missing                                        string // revision
	DeletedTitle, DeletedText                      string
	DeletedEmpty, DeletedEmptyText                 string
	DeletedNone, DeletedFilter, DeletedWhen        string
	DeletedBy                                      string
	DeletedDone                                    string // name
	NotRestored                                    string // names of canaries
	LinesPlusMinus                                 string // added, removed
	Attributes                                     string
	From, To, Nothing, Rule                        string
	OfCanary                                       string // revision, name
	Undo, Previous, Next                           string // Previous, Next: revision
	Reverted, SetChanged                           string
	SetTitle, SetHidden                            string // number of configurations
	SetRequest                                     string // number of the request
	SetMissing, Unapproved                         string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "History", Empty: "No history", EmptyText: "Published, restored and deleted versions are listed here.",
	Published: "Published", Changed: "Changed", Removed: "Deleted",
	Restored: "Restored", Imported: "Imported", Cloned: "Copied", Promoted: "Canary published to all",
	Undone:        "Deletion undone",
	CanaryStarted: "Canary started: %s", CanaryChanged: "Canary changed: %s", CanaryEnded: "Canary ended: %s",
	FromRevision: "from revision %s",
	Unknown:      "unknown",
	Revision:     "Revision %s", ContentUnavailable: "Content no longer available",
	Compare: "Compare", CompareTitle: "Compare revisions",
	CompareRevision: "Compare revision %s with the current version", RestoreRevision: "Restore revision %s", UndoRevision: "Undo revision %s",
	CompareSelected: "Compare revision %s with the selected version", SelectOther: "%s is selected. Select Compare on the other version.",
	MoreVersions: "More versions", FilterHint: "Filter by text, key:, value: or by:", NoneFound: "No matching versions",
	Current: "Current", UndoHint: "Reverts only this change. Later ones stay.", RestoreHint: "Returns the whole file to this version.",
	PublishedFrom: "Published from %s", Status: "Status: %s",
	Restore: "Restore this version", RestoreShort: "Restore",
	Missing:      "Revision %s was not found, or its content is no longer available.",
	DeletedTitle: "Deleted configurations", DeletedText: "They can be restored until their history expires.",
	DeletedEmpty: "No deleted configurations", DeletedEmptyText: "Deleted configurations appear here.",
	DeletedNone: "No deleted configuration matches this filter.", DeletedFilter: "Part of group or data ID", DeletedWhen: "Deleted",
	DeletedBy:      "Deleted by",
	DeletedDone:    "Restored %s.",
	NotRestored:    "Canaries not restored: %s.",
	LinesPlusMinus: "+%s −%s",
	Attributes:     "Attributes",
	From:           "From", To: "To", Nothing: "Empty", Rule: "Rule", OfCanary: "%s (canary %s)",
	Undo: "Undo change", Previous: "← Revision %s", Next: "Revision %s →",
	Reverted: "Undone", SetChanged: "Changed together",
	SetTitle: "Change of %s configuration{|s}", SetHidden: "You do not have permission to read %s more configuration{|s} of this change.",
	SetRequest: "Request %s",
	SetMissing: "This change was not found, or its history has expired.", Unapproved: "emergency",
}

var chinese = Texts{
	Title: "历史版本", Empty: "没有历史版本", EmptyText: "发布、回滚和删除的版本会显示在这里。",
	Published: "发布", Changed: "修改", Removed: "删除",
	Restored: "恢复", Imported: "导入", Cloned: "复制", Promoted: "灰度转全量",
	Undone:        "撤销删除",
	CanaryStarted: "开始灰度发布：%s", CanaryChanged: "修改灰度版本：%s", CanaryEnded: "结束灰度发布：%s",
	FromRevision: "来自版本 %s",
	Unknown:      "未知",
	Revision:     "版本 %s", ContentUnavailable: "内容已清理",
	Compare: "对比", CompareTitle: "版本对比",
	CompareRevision: "对比版本 %s 与当前版本", RestoreRevision: "恢复版本 %s", UndoRevision: "撤销版本 %s",
	CompareSelected: "对比版本 %s 与所选版本", SelectOther: "已选择%s。请在另一个版本上点击“对比”。",
	MoreVersions: "更多版本", FilterHint: "筛选：关键字、key:、value: 或 by:", NoneFound: "没有匹配的版本",
	Current: "当前版本", UndoHint: "只撤销此次变更，保留之后的变更。", RestoreHint: "将整个配置恢复到此版本。",
	PublishedFrom: "发布来源：%s", Status: "状态：%s",
	Restore: "恢复此版本", RestoreShort: "恢复",
	Missing:      "未找到版本 %s，或其内容已清理。",
	DeletedTitle: "已删除的配置", DeletedText: "历史版本保留期内均可恢复。",
	DeletedEmpty: "没有已删除的配置", DeletedEmptyText: "删除的配置会显示在这里。",
	DeletedNone: "没有匹配的已删除配置。", DeletedFilter: "Group 或 Data ID，模糊匹配", DeletedWhen: "删除时间",
	DeletedBy:      "操作人",
	DeletedDone:    "已恢复 %s。",
	NotRestored:    "以下灰度版本未恢复：%s。",
	LinesPlusMinus: "+%s −%s",
	Attributes:     "属性",
	From:           "从", To: "到", Nothing: "空", Rule: "灰度规则", OfCanary: "%s（灰度版本 %s）",
	Undo: "撤销变更", Previous: "← 版本 %s", Next: "版本 %s →",
	Reverted: "撤销", SetChanged: "批量变更",
	SetTitle: "%s 个配置的批量变更", SetHidden: "此变更还包含 %s 个您无权查看的配置。",
	SetRequest: "审批单 %s",
	SetMissing: "未找到此变更，或其历史版本已清理。", Unapproved: "紧急变更",
}
