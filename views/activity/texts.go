package activity

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of the activity. If a text has placeholders, the comment next to it lists their values.
type Texts struct {
	Title, FilterHint, Kind, AllKinds                  string
	Changes, Incidents, Instances, Clients             string
	Requests, Rollouts, Nodes                          string
	Around, Since                                      string // time
	Export, ExportHint, OnlyChanges                    string
	ExportFailed                                       string // reason
	ExportStarts                                       string // time
	From, To, Now, Apply                               string
	BadTime                                            string // text
	BadPeriod                                          string
	Live, Paused                                       string
	Lost, Ended                                        string // time
	Searched                                           string // time
	None, Pages, Newest, Older                         string
	Undo, Restore                                      string
	RollBackAll, Dismiss, DismissHint                  string
	Recent, RecentFailed, ViewAll                      string
	DismissDone                                        string
	ViewVersion, ViewHistory, ViewSet, ViewInstances   string
	ViewRequest, Investigate                           string
	Configs, Services, Apps, More                      string // number
	Request                                            string // number
	LostInstances                                      string // lost, before
	Recovered                                          string // duration
	Dismissed, ManyLost, ManyEnded                     string
	Up, Down, Offline, Connected, Disconnected         string // number
	Opened, Approved, Rejected, Withdrawn, Failed      string
	Node                                               string // name
	Server                                             string
	Leader, Started, Joined, NodeDown, NodeUp, Removed string
	Unstable, Stable                                   string
	Hold, HoldEnded                                    string
	Gap                                                string // start, end
	NoQuorum, NoDatabase, NoDisk                       string
	Outage                                             string // cause, start, end, duration

	FailedChecks, FailedStarts     string // lost, before
	UnknownCount, FailedStartCount string // number
	Expired                        string
	LostClients                    string // lost, before

	Burst, BurstAtLeast, MoreKeys                       string // placeholders: a count; Burst also has a duration
	WeightChanged, MetadataChanged                      string // placeholders of WeightChanged: old weight, new weight
	New                                                 string // placeholder: number
	Wall, LeaveWall, NoListener, NoScope                string
	DownNow                                             string
	ByNames, SearchKeys                                 string
	NoMatch, OnlyNames, Closed                          string
	Cause                                               string // placeholders: configuration, author, time
	DownAndUp, UpAndDown, StoppedAndUp, ClientsBothWays string
	UpAndStopped                                        string
	HealthyLevel, ConnectedLevel                        string // placeholders: numbers

	Weekdays                                                              [7]string
	Date, DateWithYear, ShortDate                                         string // layouts of package time
	Today, Yesterday, Received, FailingNow, NoneFound, ViewUndo, ViewHost string
	WeekdayDate, For, ClientsGone                                         string // weekday, date; another text, duration; lost, all
	Until, EventsSearched, After, PromotedFrom                            string // time; time; duration; name
	FailedAfter                                                           string // lost, before, names, duration
	Entries, HostDrained, HostOnline, DrainBegun, Drained                 string // number
	TakenOffline, BroughtOnline, MarkedHealthy, MarkedUnhealthy           string // number
	PausedRollout, ResumedRollout, FinishedEarly                          string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Activity", FilterHint: "Filter by text, key:, by: or app:", Kind: "Event type", AllKinds: "All events",
	Changes: "Changes", Incidents: "Incidents", Instances: "Instances", Clients: "Clients", Requests: "Approvals", Rollouts: "Rollouts", Nodes: "Nodes",
	Around: "Around %s", Since: "Since %s",
	From: "From", To: "To", Now: "Now", Apply: "Show time range",
	Export: "Export CSV", ExportHint: "All changes of configurations that match the filter and the time range.",
	OnlyChanges:  "The export lists only changes of configurations. Select All events or Changes.",
	ExportFailed: "This file is incomplete, and lacks older changes: %s",
	ExportStarts: "Changes before %s may be missing, because they are older than the history's retention.",
	BadTime:      "“%s” is not a time. Enter a time such as 14:05 or 2026-12-27 14:05.", BadPeriod: "The start must be before the end.",
	Live: "Live", Paused: "Paused", Lost: "Disconnected since %s. Reconnecting…", Ended: "You are signed out or no longer have access. Last update: %s.",
	Searched: "Searched back to %s.",
	None:     "No activity yet", Pages: "Pages", Newest: "Show newest", Older: "Show older",
	Undo: "Undo change", Restore: "Restore this version",
	RollBackAll: "Roll back namespace", Dismiss: "Dismiss", DismissHint: "Ends the incident, for example after a planned scale-down.",
	Recent: "Latest activity", RecentFailed: "Could not read the activity from the database.", ViewAll: "View all",
	DismissDone: "Dismissed the incident.",
	ViewVersion: "View revision", ViewHistory: "View history", ViewSet: "View differences", ViewInstances: "View instances", ViewRequest: "View request", Investigate: "Investigate",
	Configs: "%s configuration{|s}", Services: "%s service{|s}", Apps: "%s application{|s}", More: "and %s more", Request: "Request %s",
	LostInstances: "lost %s of %s instances", Recovered: "recovered after %s", Dismissed: "incident dismissed",
	FailedChecks: "failed health checks on %s of %s instances", FailedStarts: "lost %s of %s instances, and new ones fail to start",
	UnknownCount: "%s unknown", FailedStartCount: "%s failed to start",
	Expired:  "incident closed without recovery",
	ManyLost: "lost at least half of their instances", ManyEnded: "recovered or were closed",
	Up: "%s instance{|s} came up", Down: "%s instance{|s} went down", Offline: "%s instance{|s} stopped or taken offline",
	Connected: "%s client{|s} connected", Disconnected: "%s client{|s} disconnected",
	DownAndUp: "instances went down and came up", UpAndDown: "instances came up and went down", StoppedAndUp: "instances stopped and started", ClientsBothWays: "clients disconnected and connected",
	UpAndStopped: "instances started and stopped",
	HealthyLevel: "healthy: %s", ConnectedLevel: "clients: %s",
	Opened: "Approval requested", Approved: "Approved", Rejected: "Rejected", Withdrawn: "Withdrawn", Failed: "Could not be published",
	Node: "Node %s", Server: "Server",
	Leader: "became leader", Started: "started", Joined: "joined", NodeDown: "stopped responding", NodeUp: "responds again", Removed: "was removed",
	Unstable: "began to stall repeatedly", Stable: "stopped stalling",
	Hold: "began to hold silent instances; their health is unknown", HoldEnded: "stopped holding instances",
	Gap: "No data %s–%s", Outage: "%s %s–%s, writes were refused for %s",
	LostClients: "lost %s of %s clients after a change",
	NoQuorum:    "No quorum", NoDatabase: "Database unavailable", NoDisk: "Data folder full or lost",
	Burst: "%s changes in %s", BurstAtLeast: "At least %s changes", MoreKeys: "and %s more key{|s}",
	WeightChanged: "Weight %s → %s", MetadataChanged: "Metadata changed",
	New: "%s new", Wall: "Wall screen", LeaveWall: "Exit wall screen",
	NoListener: "listener: and read: work only in the list of configurations.",
	NoScope:    "app:, service: and user: work only in Activity. Use by: to filter by author.",
	ByNames:    "Changes were found by name, author and comment.", SearchKeys: "Search changed keys, too",
	OnlyNames: "Older changes were searched only by name, author and comment.",
	NoMatch:   "No matches so far", Closed: "Closed",
	DownNow: "Down now", Cause: "Likely cause: %s, changed by %s at %s",
	Today:           "Today",
	Yesterday:       "Yesterday",
	WeekdayDate:     "%s, %s",
	Date:            "2 January",
	DateWithYear:    "2 January 2006",
	ShortDate:       "2 Jan",
	Received:        "Received",
	FailingNow:      "Failing now",
	Until:           "Until %s",
	NoneFound:       "No matching activity",
	EventsSearched:  "Instances, clients and nodes were searched back to %s.",
	FailedAfter:     "%s of %s instances of %s, %s later",
	ClientsGone:     "%s of %s clients disconnected",
	After:           "After %s",
	For:             "%s for %s",
	Entries:         "%s entr{y|ies}",
	PromotedFrom:    "Promoted from %s",
	ViewUndo:        "View undo",
	ViewHost:        "View host",
	HostDrained:     "Host drained, %s instance{|s} offline",
	HostOnline:      "Host brought online, %s instance{|s}",
	DrainBegun:      "Began to drain %s instance{|s}",
	Drained:         "%s instance{|s} drained",
	TakenOffline:    "%s instance{|s} taken offline",
	BroughtOnline:   "%s instance{|s} brought online",
	MarkedHealthy:   "%s instance{|s} marked healthy",
	MarkedUnhealthy: "%s instance{|s} marked unhealthy",
	PausedRollout:   "Paused the rollout",
	ResumedRollout:  "Resumed the rollout",
	FinishedEarly:   "Finished the rollout early",
	Weekdays:        [7]string{"Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"},
}

var chinese = Texts{
	Title: "动态", FilterHint: "筛选：关键字、key:、by: 或 app:", Kind: "事件类型", AllKinds: "全部事件",
	Changes: "变更", Incidents: "异常事件", Instances: "实例", Clients: "客户端", Requests: "审批", Rollouts: "分批发布", Nodes: "节点",
	Around: "%s 前后", Since: "%s 至今",
	From: "开始时间", To: "结束时间", Now: "现在", Apply: "查看该时间段",
	Export: "导出 CSV", ExportHint: "符合筛选条件和时间范围的全部配置变更。",
	OnlyChanges:  "导出只包含配置变更，请选择全部类型或变更。",
	ExportFailed: "此文件不完整，缺少更早的变更：%s",
	ExportStarts: "%s 之前的变更已超过历史保留期，可能缺失。",
	BadTime:      "“%s”不是有效的时间，请输入 14:05 或 2026-12-27 14:05 这样的格式。", BadPeriod: "开始时间必须早于结束时间。",
	Live: "实时", Paused: "已暂停", Lost: "自 %s 起连接中断，正在重新连接…", Ended: "您已退出登录，或不再有权查看。最后更新：%s。",
	Searched: "已搜索至 %s。",
	None:     "还没有动态", Pages: "分页", Newest: "查看最新", Older: "查看更早",
	Undo: "撤销变更", Restore: "恢复此版本",
	RollBackAll: "回滚命名空间", Dismiss: "忽略", DismissHint: "结束该异常事件，例如计划内缩容之后。",
	Recent: "最新动态", RecentFailed: "无法从数据库读取动态。", ViewAll: "查看全部",
	DismissDone: "已忽略该异常事件。",
	ViewVersion: "查看版本", ViewHistory: "查看历史版本", ViewSet: "查看差异", ViewInstances: "查看实例", ViewRequest: "查看审批单", Investigate: "排查",
	Configs: "%s 个配置", Services: "%s 个服务", Apps: "%s 个应用", More: "还有 %s 个", Request: "审批单 %s",
	LostInstances: "丢失 %s 个实例（共 %s 个）", Recovered: "已恢复，持续 %s", Dismissed: "异常事件已忽略",
	FailedChecks: "%s 个实例健康检查失败（共 %s 个）", FailedStarts: "丢失 %s 个实例（共 %s 个），新实例启动失败",
	UnknownCount: "%s 个未知", FailedStartCount: "%s 个启动失败",
	Expired:  "异常事件未恢复，已自动关闭",
	ManyLost: "丢失了至少一半的实例", ManyEnded: "已恢复或已关闭",
	Up: "%s 个实例上线", Down: "%s 个实例异常或丢失", Offline: "%s 个实例主动下线",
	Connected: "%s 个客户端已连接", Disconnected: "%s 个客户端已断开",
	DownAndUp: "实例异常后又上线", UpAndDown: "实例上线后又异常", StoppedAndUp: "有实例下线，也有实例上线", ClientsBothWays: "有客户端断开，也有客户端连接",
	UpAndStopped: "实例上线后又下线",
	HealthyLevel: "健康实例：%s", ConnectedLevel: "客户端：%s",
	Opened: "已提交审批", Approved: "已通过", Rejected: "已驳回", Withdrawn: "已撤回", Failed: "未能发布",
	Node: "节点 %s", Server: "服务器",
	Leader: "成为 Leader", Started: "已启动", Joined: "已加入集群", NodeDown: "无响应", NodeUp: "已恢复响应", Removed: "已移除",
	Unstable: "开始反复卡顿", Stable: "已不再卡顿",
	Hold: "开始保留失联实例，其健康状态未知", HoldEnded: "已停止保留实例",
	Gap: "%s–%s 无数据", Outage: "%s %s–%s，无法写入，持续 %s",
	LostClients: "变更后丢失 %s 个客户端（共 %s 个）",
	NoQuorum:    "节点未过半数", NoDatabase: "数据库不可用", NoDisk: "数据目录已满或丢失",
	Burst: "%s 次变更，历时 %s", BurstAtLeast: "至少 %s 次变更", MoreKeys: "还有 %s 个配置项",
	WeightChanged: "权重 %s → %s", MetadataChanged: "修改了元数据",
	New: "%s 条新动态", Wall: "大屏模式", LeaveWall: "退出大屏",
	NoListener: "listener: 和 read: 只能用于配置列表。",
	NoScope:    "app:、service: 和 user: 只能用于动态。请使用 by: 按作者筛选。",
	ByNames:    "已按名称、作者和备注查找变更。", SearchKeys: "同时搜索变更的配置项",
	OnlyNames: "更早的变更只按名称、作者和备注搜索。",
	NoMatch:   "暂未找到匹配项", Closed: "已关闭",
	DownNow: "当前不可用", Cause: "可能的原因：%s（%s 于 %s 修改）",
	Today:           "今天",
	Yesterday:       "昨天",
	WeekdayDate:     "%s，%s",
	Date:            "1月2日",
	DateWithYear:    "2006年1月2日",
	ShortDate:       "1月2日",
	Received:        "已收到",
	FailingNow:      "正在故障",
	Until:           "截至 %s",
	NoneFound:       "没有匹配的动态",
	EventsSearched:  "实例、客户端和节点的事件已搜索至 %s。",
	FailedAfter:     "%s / %s 个实例（%s），变更 %s之后",
	ClientsGone:     "%s / %s 个客户端已断开",
	After:           "持续 %s",
	For:             "%s，持续 %s",
	Entries:         "%s 项",
	PromotedFrom:    "从 %s 同步",
	ViewUndo:        "查看撤销",
	ViewHost:        "查看主机",
	HostDrained:     "主机已优雅下线，%s 个实例下线",
	HostOnline:      "主机已上线，共 %s 个实例",
	DrainBegun:      "开始优雅下线 %s 个实例",
	Drained:         "%s 个实例已优雅下线",
	TakenOffline:    "%s 个实例已下线",
	BroughtOnline:   "%s 个实例已上线",
	MarkedHealthy:   "%s 个实例已标记为健康",
	MarkedUnhealthy: "%s 个实例已标记为不健康",
	PausedRollout:   "暂停了分批发布",
	ResumedRollout:  "继续了分批发布",
	FinishedEarly:   "提前完成了分批发布",
	Weekdays:        [7]string{"星期日", "星期一", "星期二", "星期三", "星期四", "星期五", "星期六"},
}
