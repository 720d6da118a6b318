package outcome

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of an outcome. If a text has placeholders, the comment next to it lists their values.
type Texts struct {
	Suspect, SuspectHint                        string
	Title                                       string
	Received                                    string // count
	NoClients, ExpiredHint                      string
	NoClientsHint                               string
	OnCanary, Lost, Left                        string // number
	NotChecked, Checking, Unknown, DegradedHint string
	NotCheckedHint, CheckingHint, UnknownHint   string
	PassedHint, UncheckedHint                   string // number
	Failed, Recovered, Undone, RolledBack       string
	Started, NotStarted                         string
	Superseded                                  string
	By                                          string // another text, user
	RecoveredAfter                              string // duration
	PromotedTo                                  string // names
	Problem                                     string // service, what happened, duration
	Undo, Investigate                           string

	CheckFailed, CheckPassed string
	RevisionFailed           string // revision
}

var texts = i18n.Add(&Texts{
	Title:    "Outcome",
	Received: "%s received", NoClients: "No clients",
	NoClientsHint: "No client subscribes to this configuration now. Earlier clients may have received the change.",
	OnCanary:      "%s on a canary", Lost: "%s client{|s} lost", Left: "%s client{|s} disconnected",
	NotChecked: "Not checked", Checking: "Checking", Unknown: "Unknown",
	Suspect:        "Suspect",
	SuspectHint:    "An application that uses this configuration is failing, and this change may be the cause.",
	DegradedHint:   "An application that uses this configuration is failing, but this change is not the likely cause.",
	ExpiredHint:    "The history has expired or could not be read, or you may not view it.",
	NotCheckedHint: "No instance that uses this configuration has answered a health check since the change.",
	CheckingHint:   "Waiting for health checks that began after the change.",
	UnknownHint:    "A node or an instance did not respond, or you may not view the service.",
	PassedHint:     "%s instance{|s} passed a health check after the change.", UncheckedHint: "%s service{|s} {was|were} not checked.",
	Failed: "Failed", Recovered: "Recovered", Undone: "Undone", RolledBack: "Rolled back",
	Started:        "An instance has started with this content.",
	NotStarted:     "No running instance has started with this change yet, so values that are read only at startup are untested.",
	Superseded:     "Changed again",
	By:             "%s by %s",
	RecoveredAfter: "Recovered after %s",
	PromotedTo:     "Promoted to %s",
	Problem:        "%s %s, %s after this change.",
	Undo:           "Undo change", Investigate: "Investigate",
	CheckFailed: "Failed its health check", CheckPassed: "Passed its health check again",
	RevisionFailed: "Revision %s failed",
}, &Texts{
	Title:    "变更结果",
	Received: "%s 已收到", NoClients: "没有客户端",
	NoClientsHint: "目前没有客户端订阅此配置。之前的客户端可能已收到此变更。",
	OnCanary:      "%s 个处于灰度", Lost: "%s 个客户端丢失", Left: "%s 个客户端已断开",
	NotChecked: "未检查", Checking: "检查中", Unknown: "未知",
	Suspect:        "可疑",
	SuspectHint:    "使用此配置的应用出现故障，此变更可能与之有关。",
	DegradedHint:   "使用该配置的应用正在故障，但此变更不是可能的原因。",
	ExpiredHint:    "历史已过期或无法读取，或您无权查看。",
	NotCheckedHint: "变更之后，使用该配置的实例均未响应过健康检查。",
	CheckingHint:   "正在等待变更之后的健康检查结果。",
	UnknownHint:    "有节点或实例未响应，或您无权查看该服务。",
	PassedHint:     "%s 个实例在变更之后通过了健康检查。", UncheckedHint: "%s 个服务未检查。",
	Failed: "故障", Recovered: "已恢复", Undone: "已撤销", RolledBack: "已回滚",
	Started:        "已有实例使用此内容启动。",
	NotStarted:     "运行中的实例都还没有使用此变更启动过，因此只在启动时读取的值尚未得到验证。",
	Superseded:     "之后又有变更",
	By:             "%s（操作人：%s）",
	RecoveredAfter: "%s后恢复",
	PromotedTo:     "已同步到 %s",
	Problem:        "%s %s，发生在此变更 %s之后。",
	Undo:           "撤销变更", Investigate: "排查",
	CheckFailed: "健康检查失败", CheckPassed: "健康检查恢复通过",
	RevisionFailed: "版本 %s 故障",
})

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }
