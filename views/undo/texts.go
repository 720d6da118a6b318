package undo

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts about undoing and rolling back. Comments list the values of placeholders.
type Texts struct {
	EndsRollout                            string
	Undo, RollBack, Resolve, Preview, Time string
	Namespace, UndoLead, Ended             string
	Recreates, Repeated                    string
	UndoOne, RestoreOne, RollBackBefore    string // name, revision
	UndoSet, Undone, RolledBack, More      string // number
	RollBackTo                             string // namespace, time
	RollBackAll, Points                    string
	Stops, Left, HistoryStarts             string // names, or a time
	Conflict, NoMerge, EnterTime           string
	Nothing, NothingSince, NothingToUndo   string

	CreatedLater   string
	RestoreDeleted string // name
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Undo: "Undo change", RollBack: "Roll back", Resolve: "Resolve conflict", Preview: "Review changes", Time: "Time",
	Namespace: "Whole namespace", UndoLead: "Later changes are kept.",
	Ended:     "Canaries that ended with this change stay ended.",
	Recreates: "Will be recreated",
	Repeated:  "The selected revision published the same content again, so this undoes the change before it.",
	UndoOne:   "Undo the change of %s in revision %s", RestoreOne: "Restore %s to revision %s", RollBackBefore: "Roll back %s to before revision %s",
	UndoSet: "Undo change of %s configuration{|s}", Undone: "Undid the change of %s configuration{|s}.", RolledBack: "Rolled back %s configuration{|s}.",
	RollBackAll: "Roll back namespace", Points: "Roll back to before a change",
	More:       "and %s more",
	RollBackTo: "Roll back %s to %s", Stops: "Stops canary %s", EndsRollout: "Rolls back the rollout", Left: "Not changed: %s.",
	HistoryStarts: "History starts on %s. Choose a later time.",
	Conflict:      "A later change conflicts with this one.", NoMerge: "It was changed or deleted later. Restore a version to revert those changes, too.",
	EnterTime: "Enter a time such as 14:04 or 2026-11-26 14:04:29, or 20m for that long ago.",
	Nothing:   "No differences", NothingSince: "Nothing has changed since then.", NothingToUndo: "The current version no longer has this change.",

	CreatedLater:   "Created later",
	RestoreDeleted: "Restore %s",
}

var chinese = Texts{
	Undo: "撤销变更", RollBack: "回滚", Resolve: "解决冲突", Preview: "预览变更", Time: "时间",
	Namespace: "整个命名空间", UndoLead: "之后的变更会保留。",
	Ended:     "随此变更结束的灰度发布不会恢复。",
	Recreates: "将重新创建",
	Repeated:  "所选版本只是再次发布了相同的内容，因此将撤销它之前的那次变更。",
	UndoOne:   "撤销 %s 在版本 %s 的变更", RestoreOne: "将 %s 恢复到版本 %s", RollBackBefore: "将 %s 回滚到版本 %s 之前",
	UndoSet: "撤销 %s 个配置的变更", Undone: "已撤销 %s 个配置的变更。", RolledBack: "已回滚 %s 个配置。",
	RollBackAll: "回滚命名空间", Points: "回滚到某次变更之前",
	More:       "另有 %s 项",
	RollBackTo: "将 %s 回滚到 %s", Stops: "停止灰度 %s", EndsRollout: "将回滚分批发布", Left: "未变更：%s。",
	HistoryStarts: "历史版本最早到 %s，请选择更晚的时间。",
	Conflict:      "之后的变更与此变更冲突。", NoMerge: "该配置之后已被修改或删除。如需一并撤销，请恢复某个历史版本。",
	EnterTime: "请输入时间，例如 14:04 或 2026-11-26 14:04:29，或用 20m 表示 20 分钟前。",
	Nothing:   "没有差异", NothingSince: "此后没有任何变更。", NothingToUndo: "当前版本已不包含此变更。",

	CreatedLater:   "之后新建",
	RestoreDeleted: "恢复 %s",
}
