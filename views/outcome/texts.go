package outcome

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of an outcome. If a text has placeholders, the comment next to it lists their values.
type Texts struct {
	Title                                     string
	Received                                  string // two numbers
	NoClients, Uncounted, UncountedHint       string
	OnCanary, Lost                            string // number
	Healthy, NotChecked, Checking, Unknown    string
	NotCheckedHint, CheckingHint, UnknownHint string
	PassedHint, UncheckedHint                 string // number
	Failed                                    string
	Started, NotStarted                       string
	Superseded, Unavailable                   string
	UndoneBy, StoppedBy, RolledBackBy         string // user
	Recovered                                 string // another text, duration
	StillFailing                              string // another text
	PromotedTo                                string // names
	Problem                                   string // service, what happened, duration
	Undo, Investigate                         string

	LikelyCause, NoCause, CauseUnknown, Early string
	LastChange, HiddenCause                   string
	Others                                    string // number
	Before                                    string // duration
	CheckFailed, CheckPassed                  string
}

var texts = i18n.Add(&Texts{
	Title:    "Outcome",
	Received: "%s of %s received", NoClients: "No clients", Uncounted: "Delivery unknown",
	UncountedHint: "A node did not respond, so its clients are not counted.",
	OnCanary:      "%s on a canary", Lost: "%s client{|s} lost",
	Healthy: "Healthy", NotChecked: "Not checked", Checking: "Checking", Unknown: "Health unknown",
	NotCheckedHint: "No instance that uses this configuration has answered a health check since the change.",
	CheckingHint:   "Waiting for health checks that began after the change.",
	UnknownHint:    "A node or an instance did not respond, or you may not view the service.",
	PassedHint:     "%s instance{|s} passed a health check after the change.", UncheckedHint: "%s service{|s} {was|were} not checked.",
	Failed:     "Failed",
	Started:    "A process has started with this change.",
	NotStarted: "No running process has started with this change yet, so values that are read only at startup are untested.",
	Superseded: "Changed again", Unavailable: "Outcome unknown",
	UndoneBy: "Undone by %s", StoppedBy: "Stopped by %s", RolledBackBy: "Rolled back by %s",
	Recovered: "%s, recovered after %s", StillFailing: "%s, not recovered yet",
	PromotedTo: "Promoted to %s",
	Problem:    "%s %s, %s after this change.",
	Undo:       "Undo change", Investigate: "Investigate",
	LikelyCause:  "Likely cause",
	NoCause:      "No likely cause found.",
	HiddenCause:  "The likely cause is a change that you may not view, or whose history has expired.",
	LastChange:   "Last change",
	CauseUnknown: "The cause is unknown, because the history could not be read.", Early: "No incident yet",
	Others: "%s other change{|s} before it", Before: "%s earlier",
	CheckFailed: "Failed its health check", CheckPassed: "Passed its health check again",
}, &Texts{
	Title:    "变更结果",
	Received: "%s / %s 已获取", NoClients: "没有客户端", Uncounted: "推送状态未知",
	UncountedHint: "有节点未响应，其客户端未计入。",
	OnCanary:      "%s 个处于灰度", Lost: "%s 个客户端丢失",
	Healthy: "健康", NotChecked: "未检查", Checking: "检查中", Unknown: "健康状态未知",
	NotCheckedHint: "变更之后，使用该配置的实例均未响应过健康检查。",
	CheckingHint:   "正在等待变更之后的健康检查结果。",
	UnknownHint:    "有节点或实例未响应，或您无权查看该服务。",
	PassedHint:     "%s 个实例在变更之后通过了健康检查。", UncheckedHint: "%s 个服务未检查。",
	Failed:     "故障",
	Started:    "已有进程使用此变更启动。",
	NotStarted: "运行中的进程都还没有使用此变更启动过，因此只在启动时读取的值尚未得到验证。",
	Superseded: "之后又有变更", Unavailable: "结果未知",
	UndoneBy: "%s 已撤销", StoppedBy: "%s 已停止", RolledBackBy: "%s 已回滚",
	Recovered: "%s，%s后恢复", StillFailing: "%s，尚未恢复",
	PromotedTo: "已同步到 %s",
	Problem:    "%s %s，发生在此变更 %s之后。",
	Undo:       "撤销变更", Investigate: "排查",
	LikelyCause:  "可能的原因",
	NoCause:      "未找到可能的原因。",
	HiddenCause:  "可能的原因是您无权查看或历史已过期的变更。",
	LastChange:   "最近的变更",
	CauseUnknown: "无法读取历史版本，原因未知。", Early: "尚未构成异常事件",
	Others: "此前的其他 %s 个变更", Before: "早 %s",
	CheckFailed: "健康检查失败", CheckPassed: "健康检查恢复通过",
})

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }
