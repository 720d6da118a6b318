package services

import "github.com/nacre-server/nacre/views/i18n"

// Texts are the texts of the list of applications and of an application's page. Placeholders are numbers unless noted.
type Texts struct {
	Search, ShowAll, ShowTroubled, NoApplications, NoneFound        string
	NoFailures, FailingApps, WaitingApps                            string
	ChecksPassed, Running, Connected, NotChecked, Nothing, NotKnown string
	NothingVisible                                                  string
	Online, OnlineAndOffline, OnlyOffline, NoInstances, Clients     string
	FailingOf, FailedStarts, Unclear, ClientsOf, LacksChange        string
	Incident, Lost, Failing, Offline, NotReceived                   string
	NoContact                                                       string // placeholder: duration
	FailingCheck, StillCalled, NoResult, Absent                     string
	CalledBy, Calls, LastChange, ViewAll, Settings, Activity        string
	Canary                                                          string
	Promote, PromoteKeys, PendingKeys, HotFix, PendingUnknown       string
	Missing, Unpublished, MoreFiles, MoreStages                     string
	NothingSince                                                    string // placeholder: time
	WhyUnknown                                                      string // placeholders: names, sentence
	ServicesOf, Edit, Service, Group                                string // placeholder: name
	Degraded, Down, OfInstances, SomeInstances                      string
	ServiceUnhealthy, ServiceDraining, ServiceOffline               string // placeholders: service, OfInstances or SomeInstances
	LacksChangeOf                                                   string // placeholders: number, data ID
	ServicesOnline, MoreServices, AllServices, WithWeight           string
	WholeInstances, CanStop, OthersCalled, DrainCovers              string
	ActionsFor, DrainStopOf                                         string // placeholder: address
	FilePending, FilesPending, OnThisHost                           string // FilePending: data ID; OnThisHost: one of the other two
	ServiceColumn, Use, Subscribed, NotSubscribed, AllStages        string
	PromoteFiles                                                    string
	FromStage, ToStage                                              string // placeholders: PromoteKeys or PromoteFiles, stage
	NotPromotedTo                                                   string // placeholder: stage
	// Sentence is the template that turns a phrase into a sentence, by adding the language's period.
	Sentence string
}

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var texts = i18n.Add(&Texts{
	Search:           "Application, service or IP",
	ShowAll:          "Any state",
	ShowTroubled:     "Needs attention",
	NoApplications:   "No applications",
	NoneFound:        "No matching applications",
	NoFailures:       "No known failures.",
	FailingApps:      "%s application{|s} {is|are} failing.",
	WaitingApps:      "%s application{|s} need{s|} attention.",
	ChecksPassed:     "Healthy.",
	Running:          "Running.",
	Connected:        "Connected.",
	NotChecked:       "Not checked",
	Nothing:          "No instances or clients",
	NothingVisible:   "No instances or clients that you may view",
	NotKnown:         "Health not checked.",
	Online:           "%s instance{|s} online.",
	OnlineAndOffline: "%s instance{|s} online, %s offline.",
	OnlyOffline:      "%s instance{|s} offline.",
	NoInstances:      "No instances",
	Clients:          "%s client{|s}",
	FailingOf:        "%s of %s instance{|s} failing.",
	FailedStarts:     "%s failed to start",
	Unclear:          "Health of %s unknown",
	ClientsOf:        "%s of %s clients connected",
	LacksChange:      "%s {has|have} not received the last change.",
	Incident:         "Open incident",
	Lost:             "%s lost",
	Failing:          "%s failing",
	Offline:          "%s offline",
	NotReceived:      "Change not received",
	FailingCheck:     "Failing",
	StillCalled:      "still receives calls",
	NoResult:         "no health result",
	Absent:           "%s without contact",
	NoContact:        "No contact for %s",
	CalledBy:         "Called by",
	Calls:            "Calls",
	LastChange:       "Last change",
	ViewAll:          "View all %s",
	Settings:         "Service settings",
	Activity:         "View activity",
	Canary:           "Canary",
	Promote:          "Promote",
	PromoteKeys:      "Promote %s key{|s}",
	PendingKeys:      "Not promoted",
	HotFix:           "Changed only here",
	PendingUnknown:   "Pending changes are not known yet.",
	Missing:          "Not in this stage",
	Unpublished:      "%s requested but not published",
	MoreFiles:        "Configurations not shown: %s.",
	MoreStages:       "Stages not shown: %s. Select a namespace to see those around it.",
	WhyUnknown:       "Unknown for %s: %s",
	NothingSince:     "No instances or clients since %s",
	ServicesOf:       "Services of %s",
	Edit:             "Edit %s",
	Service:          "Service %s",
	Group:            "Group %s",
	Degraded:         "Degraded.",
	Down:             "Down.",
	ServiceUnhealthy: "%s is unhealthy on %s.",
	ServiceDraining:  "%s is draining on %s.",
	ServiceOffline:   "%s is offline on %s.",
	OfInstances:      "%s of %s instance{|s}",
	SomeInstances:    "%s instance{|s}",
	LacksChangeOf:    "%s {has|have} not received the last change of %s.",
	ServicesOnline:   "%s services online",
	MoreServices:     "%s more service{|s}",
	AllServices:      "All %s services",
	WithWeight:       "weight %s",
	WholeInstances:   "Each row is a whole instance, with all its services.",
	CanStop:          "Can be stopped",
	OthersCalled:     "Other services still get calls at port %s",
	ActionsFor:       "Actions for %s",
	DrainStopOf:      "Stop draining: %s",
	DrainCovers:      "This applies to %s services:",
	FilePending:      "%s pending",
	FilesPending:     "%s configurations pending",
	OnThisHost:       "%s on this host",
	ServiceColumn:    "Service",
	Use:              "Use",
	Subscribed:       "Subscribed",
	NotSubscribed:    "Not subscribed",
	AllStages:        "All stages",
	PromoteFiles:     "Promote %s configuration{|s}",
	FromStage:        "%s from %s",
	ToStage:          "%s to %s",
	NotPromotedTo:    "Not promoted to %s",
	Sentence:         "%s.",
}, &Texts{
	Search:           "应用、服务或 IP",
	ShowAll:          "全部状态",
	ShowTroubled:     "需要关注",
	NoApplications:   "没有应用",
	NoneFound:        "没有匹配的应用",
	NoFailures:       "未发现故障。",
	FailingApps:      "%s 个应用出现故障。",
	WaitingApps:      "%s 个应用需要关注。",
	ChecksPassed:     "健康。",
	Running:          "运行中。",
	Connected:        "已连接。",
	NotChecked:       "未检查",
	Nothing:          "没有实例或客户端",
	NothingVisible:   "没有你有权查看的实例或客户端",
	NotKnown:         "未做健康检查。",
	Online:           "%s 个实例在线。",
	OnlineAndOffline: "%s 个实例在线，%s 个已下线。",
	OnlyOffline:      "%s 个实例已下线。",
	NoInstances:      "没有实例",
	Clients:          "%s 个客户端",
	FailingOf:        "%s / %s 个实例出现故障。",
	FailedStarts:     "%s 个启动失败",
	Unclear:          "%s 个健康状态未知",
	ClientsOf:        "%s / %s 个客户端在线",
	LacksChange:      "%s 个尚未收到最近的变更。",
	Incident:         "异常事件未恢复",
	Lost:             "%s 个丢失",
	Failing:          "%s 个故障",
	Offline:          "%s 个已下线",
	NotReceived:      "未收到变更",
	FailingCheck:     "故障",
	StillCalled:      "仍会接收调用",
	NoResult:         "没有健康检查结果",
	Absent:           "%s 个失联",
	NoContact:        "已失联 %s",
	CalledBy:         "调用方",
	Calls:            "依赖",
	LastChange:       "最近变更",
	ViewAll:          "查看全部 %s 个",
	Settings:         "服务设置",
	Activity:         "查看动态",
	Canary:           "灰度版本",
	Promote:          "同步",
	PromoteKeys:      "同步 %s 个键",
	PendingKeys:      "待同步",
	HotFix:           "仅在此处变更",
	PendingUnknown:   "暂时无法确定待同步的变更。",
	Missing:          "此环境中没有",
	Unpublished:      "%s 个配置已监听但未发布",
	MoreFiles:        "另有 %s 个配置未显示。",
	MoreStages:       "另有 %s 个环境未显示。选择命名空间可查看其前后的环境。",
	WhyUnknown:       "%s 的状态未知：%s",
	NothingSince:     "自 %s 起没有实例或客户端",
	ServicesOf:       "%s 的服务",
	Edit:             "编辑 %s",
	Service:          "服务 %s",
	Group:            "分组 %s",
	Degraded:         "已降级。",
	Down:             "不可用。",
	ServiceUnhealthy: "%s 在 %s上不健康。",
	ServiceDraining:  "%s 正在 %s上优雅下线。",
	ServiceOffline:   "%s 已在 %s中下线。",
	OfInstances:      "%s / %s 个实例",
	SomeInstances:    "%s 个实例",
	LacksChangeOf:    "%s 个尚未收到 %s 的最近变更。",
	ServicesOnline:   "%s 个服务在线",
	MoreServices:     "另有 %s 个服务",
	AllServices:      "全部 %s 个服务",
	WithWeight:       "权重 %s",
	WholeInstances:   "每行是一个完整的实例，包含其全部服务。",
	CanStop:          "可以停止进程",
	OthersCalled:     "端口 %s 上的其他服务仍会接收调用",
	ActionsFor:       "%s 的操作",
	DrainStopOf:      "取消优雅下线：%s",
	DrainCovers:      "适用于以下 %s 个服务：",
	FilePending:      "%s 待接收",
	FilesPending:     "%s 个配置待接收",
	OnThisHost:       "%s（该主机上的部分进程）",
	ServiceColumn:    "服务",
	Use:              "使用方式",
	Subscribed:       "已监听",
	NotSubscribed:    "未监听",
	AllStages:        "全部环境",
	PromoteFiles:     "同步 %s 个配置",
	FromStage:        "%s（来自 %s）",
	ToStage:          "%s到 %s",
	NotPromotedTo:    "待同步到 %s",
	Sentence:         "%s。",
})
