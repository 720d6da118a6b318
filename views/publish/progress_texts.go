package publish

import (
	"github.com/nacre-server/nacre/views/i18n"
)

// ProgressTexts describe changes in progress, and what another change does to them. Comments list the placeholders.
type ProgressTexts struct {
	Rollout                 string
	Canary, Request, Author string // name or number
	// Data ID, and one of the above. Blocked, EitherWay and Precedes also have the time.
	Merged, Bypassed, Paused, Stopped, Replaced, Stale, Blocked string
	Restarted, EitherWay, Precedes                              string
	Repeated                                                    string // data ID, ThisContent or ThisValue, namespace, time
	Caused                                                      string // like Repeated, without the namespace
	ThisContent, ThisValue                                      string // ThisValue: keys
	Failed                                                      string // two numbers
	Keep                                                        string // number, addresses
	More                                                        string // number
	Kept                                                        string // data ID, keys
	KeptAfterDeletion                                           string // placeholders: data ID, addresses, keys
	SetValue                                                    string
	CannotRun, Missed, Server                                   string
	Stages                                                      StageNames
}

// StageNames are the stages of a change.
type StageNames struct {
	Canary, RollingOut, Paused, Published, Stopped, RolledBack, Undone, Replaced, Unknown string
}

var progressTexts = i18n.Add(&ProgressTexts{
	Rollout: "the rollout", Canary: "the canary %s", Request: "request %s", Author: " by %s",
	Merged:    "%s: this change will be merged into %s.",
	Bypassed:  "%s: %s won't get this change until it is updated.",
	Paused:    "%s: this change pauses %s.",
	Restarted: "%s: this change pauses %s and returns it to its first step. The other clients get the published version.",
	Stopped:   "%s: this change stops %s.",
	Replaced:  "%s: this change replaces %s.",
	Stale:     "%s: %s will be stale, and must then be updated.",
	Blocked:   "%s: %s is scheduled for %s. If this change goes out before then, that request won't be published unless it is updated.",
	EitherWay: "%s: %s is scheduled for %s, and conflicts with this change. " +
		"If this change goes out before then, that request will need an update. If it goes out later, this change will.",
	Precedes:    "%s: %s is published first, on %s. This request will then need an update, or it won't be published.",
	Repeated:    "%s: %s was rolled back in %s at %s.",
	Caused:      "%s: %s was published at %s, and probably caused an incident.",
	ThisContent: "this content", ThisValue: "this value of %s", Failed: "%s of %s clients failed.",
	Keep: "%s client{|s} will keep the old content: %s.",
	Kept: "%s: set a value instead of removing %s. Running Java instances may keep the old value until they restart.",

	KeptAfterDeletion: "%s: restart the Java processes on %s after the deletion, because they may keep the values of %s.",

	SetValue:  "Set value",
	More:      "%s more change{|s} in progress will be affected.",
	CannotRun: "can't be published as scheduled",
	Missed:    "The scheduled time was missed. Publish now, or schedule again.",
	Server:    "Nacre",
	Stages: StageNames{
		Canary: "Canary", RollingOut: "Rolling out", Paused: "Paused", Published: "Published", Stopped: "Stopped", RolledBack: "Rolled back",
		Undone: "Undone", Replaced: "Replaced", Unknown: "Published, history expired",
	},
}, &ProgressTexts{
	Rollout: "分批发布", Canary: "灰度 %s", Request: "审批单 %s", Author: "（%s）",
	Merged:      "%s：此变更将合入%s。",
	Bypassed:    "%s：%s在更新前不会包含此变更。",
	Paused:      "%s：此变更将暂停%s。",
	Restarted:   "%s：此变更将暂停%s，并使其退回第一批。其余客户端将获得已发布的版本。",
	Stopped:     "%s：此变更将停止%s。",
	Replaced:    "%s：此变更将替换%s。",
	Stale:       "%s：%s将过期，之后需要更新。",
	Blocked:     "%s：%s定于 %s 发布。如果此变更先发布，该审批单不更新就不会发布。",
	EitherWay:   "%s：%s定于 %s 发布，与此变更冲突。如果此变更先发布，该审批单需要更新；如果此变更后发布，此变更需要更新。",
	Precedes:    "%s：%s将于 %s 先发布。届时此审批单需要更新，否则不会发布。",
	Repeated:    "%s：%s曾在 %s 于 %s 被回滚。",
	Caused:      "%s：%s曾于 %s 发布，很可能引发了异常事件。",
	ThisContent: "该内容", ThisValue: "%s 的该取值", Failed: "客户端故障 %s / %s。",
	Keep: "%s 个客户端将保留旧内容：%s。",
	Kept: "%s：建议为 %s 设置一个值，而不是删除。运行中的 Java 实例在重启前可能保留原值。",

	KeptAfterDeletion: "%s：删除后请重启 %s 上的 Java 进程，因为它们可能保留 %s 的值。",

	SetValue:  "设置取值",
	More:      "另有 %s 个进行中的变更会受影响。",
	CannotRun: "无法按时发布",
	Missed:    "已错过定时发布时间，请立即发布或重新定时。",
	Server:    "系统",
	Stages: StageNames{
		Canary: "灰度中", RollingOut: "分批发布中", Paused: "已暂停", Published: "已发布", Stopped: "已停止", RolledBack: "已回滚",
		Undone: "已撤销", Replaced: "已被覆盖", Unknown: "已发布，历史已过期",
	},
})

// ProgressTextsIn returns the texts in the language of w.
func ProgressTextsIn(w *i18n.Words) *ProgressTexts { return progressTexts.In(w) }
