package outcome

import (
	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// Incident is a card that describes failing services. Failures with the same likely cause, or with the same suspected
// changes, share one card.
type Incident struct {
	// Label says whether there is a likely cause, and State how the failure has ended, unless it Lasts.
	Label, State string
	Start        components.Moment
	Lasts        bool
	// Title names the cause, or else is the Summary of the failure. Href and Comment may be "".
	Summary, Title, Href, Comment string
	// Keys, MoreKeys and Evidence describe the cause. Without Evidence, the card has Instances and Note.
	Keys      []ChangedKey
	MoreKeys  string
	Evidence  []Evidence
	Instances components.Instances
	Note      string
	Undo      components.Tab
	// Suspects lists the changes that may have caused the failure, and is only set if no likely cause is known. MoreSuspects
	// is the text that counts the suspects which don't fit on the card.
	Suspects     []Suspect
	MoreSuspects string
	// Only the incident's page has the rest. Others are the other changes before it.
	Dismiss    templ.Component
	Others     []Suspect
	OthersText string
}

// ChangedKey is a key with its values. Each is "" if it is missing or secret.
type ChangedKey struct {
	Name  string
	Value components.Value
}

// Evidence is one entry in the timeline on an incident's card, such as the delivery of a change, the failure, or the undo.
// An entry without a Time shows its Label instead.
type Evidence struct {
	Pearl, Label, Text, Detail string
	Time                       components.Moment
	// Delivery is set if this entry describes an undo or a later edit. It links to the clients of the configuration, and
	// says how many of them have that version, as in "3 of 5 received it".
	Delivery components.Tab
}

// Suspect is a change before an incident.
type Suspect struct {
	Name, Href, What, Facts string
	Undo                    components.Tab
	// FollowUp describes the undo of the suspected change, or a later edit of the same keys. It is nil if there is neither.
	FollowUp *Evidence
}

// IncidentTexts contains the texts of an incident's card. Comments list the values of placeholders.
type IncidentTexts struct {
	Count, Others, Instances, Clients, All        string // placeholder: number
	LikelyCause, NoCause, CauseUnknown            string
	HiddenCause, HistoryFailed, Early             string
	Changed, Created, Deleted                     string // placeholders: user, Data ID
	LastChange                                    string // placeholders: Data ID, duration
	Earlier                                       string // placeholder: duration
	InSteps                                       string // placeholders: duration, duration
	UndoneInVain                                  string // placeholder: Data ID
	ReachedCanary                                 string
	MayNeedRestart                                string
	Undone, ChangedAgain                          string // placeholder: user
	Delivered                                     string // placeholders: number, number
	Suspects                                      string // placeholder: number
	Suspected                                     string // placeholder: Data IDs
	SinceLastStart, BeforeFailure, HiddenSuspects string
	Before, WereHealthy, WereRunning              string
	TheChange, Published, Received                string
	Failed                                        string // placeholders: number, duration
	In, InAndCannotStart                          string // placeholder: names
}

var incidentTexts = i18n.Add(&IncidentTexts{
	Count:            "%s incident{|s}",
	Others:           "%s other change{|s} before it",
	Instances:        "%s instance{|s}",
	Clients:          "%s client{|s}",
	All:              "All %s",
	LikelyCause:      "Likely cause",
	NoCause:          "No likely cause",
	CauseUnknown:     "Cause unknown",
	HiddenCause:      "The likely cause is a change that you may not view, or whose history has expired.",
	HistoryFailed:    "The history could not be read.",
	Early:            "No incident yet",
	Changed:          "%s changed %s",
	Created:          "%s created %s",
	Deleted:          "%s deleted %s",
	LastChange:       "Last change: %s, %s earlier",
	Earlier:          "%s earlier",
	InSteps:          "in steps, from %s to %s earlier",
	UndoneInVain:     "Undoing %s didn't help.",
	MayNeedRestart:   "The instances may need a restart, or the cause lies elsewhere.",
	Undone:           "Undone by %s",
	ReachedCanary:    "reached the canary",
	ChangedAgain:     "Changed again by %s",
	Delivered:        "%s of %s received it",
	Suspects:         "%s suspect{|s}",
	Suspected:        "Suspected: %s",
	SinceLastStart:   "Changed since the last successful start. The cause may also lie elsewhere, such as in a new release.",
	BeforeFailure:    "Changed before the failure. The cause may also lie elsewhere.",
	HiddenSuspects:   "A change that you may not view, or whose history has expired, is a suspect.",
	Before:           "Before",
	WereHealthy:      "healthy",
	WereRunning:      "running",
	TheChange:        "The change",
	Published:        "was published",
	Received:         "received the change",
	Failed:           "%s failed %s later",
	In:               "in %s",
	InAndCannotStart: "in %s, and new ones fail to start",
}, &IncidentTexts{
	Count:            "%s 个异常事件",
	Others:           "此前的其他 %s 个变更",
	Instances:        "%s 个实例",
	Clients:          "%s 个客户端",
	All:              "全部 %s 个",
	LikelyCause:      "可能的原因",
	NoCause:          "未找到可能的原因",
	CauseUnknown:     "原因未知",
	HiddenCause:      "可能的原因是您无权查看或历史已过期的变更。",
	HistoryFailed:    "无法读取历史版本。",
	Early:            "尚未构成异常事件",
	Changed:          "%s 修改了 %s",
	Created:          "%s 创建了 %s",
	Deleted:          "%s 删除了 %s",
	LastChange:       "最近的变更：%s，早 %s",
	Earlier:          "早 %s",
	InSteps:          "分步发布，早 %s至 %s",
	UndoneInVain:     "撤销 %s 后故障未消除。",
	MayNeedRestart:   "实例可能需要重启，原因也可能在别处。",
	Undone:           "%s 已撤销",
	ReachedCanary:    "已推送到灰度客户端",
	ChangedAgain:     "%s 已再次修改",
	Delivered:        "%s/%s 已收到",
	Suspects:         "%s 个可疑变更",
	Suspected:        "可疑变更：%s",
	SinceLastStart:   "以下是上次成功启动之后的变更。原因也可能在别处，例如应用的新版本。",
	BeforeFailure:    "以下是故障之前的变更。原因也可能在别处。",
	HiddenSuspects:   "有可疑变更您无权查看，或其历史已过期。",
	Before:           "此前",
	WereHealthy:      "健康",
	WereRunning:      "正常运行",
	TheChange:        "变更",
	Published:        "已发布",
	Received:         "已收到变更",
	Failed:           "%s 个在 %s后出现故障",
	In:               "涉及 %s",
	InAndCannotStart: "涉及 %s，且新实例无法启动",
})

// IncidentTextsIn returns the texts in the language of w.
func IncidentTextsIn(w *i18n.Words) *IncidentTexts { return incidentTexts.In(w) }
