package activity

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of the activity. If a text has placeholders, the comment next to it lists their values.
type Texts struct {
	Title, FilterHint, Kind, AllKinds                     string
	Changes, Incidents, Instances, Clients                string
	Requests, Rollouts, Nodes                             string
	LastHour, LastDay, LastWeek, LastMonth                string
	Around, Since                                         string // time
	From, To, Now, Apply                                  string
	BadTime                                               string // text
	BadPeriod                                             string
	Live, Paused                                          string
	Lost, Ended                                           string // time
	Healthy, NoData                                       string
	Highest                                               string // duration, number
	HealthyNow, NoDataBefore, MarkedSince, Searched       string // number; time; time; time
	ChartLabel                                            string // start, end
	None, Previous, Pages, Newest, Older                  string
	Current, Undo, Restore                                string
	RollBackAll, Dismiss, DismissHint                     string
	Recent, RecentFailed, ViewAll                         string
	OfClients                                             string // connected, all
	DismissDone                                           string
	ViewVersion, ViewHistory, ViewSet, ViewService        string
	ViewRequest, Investigate                              string
	Configs, Services, Apps, More                         string // number
	Request                                               string // number
	LostInstances                                         string // lost, before
	Recovered                                             string // duration
	Dismissed, ManyLost, ManyEnded                        string
	Up, Down, Offline, Connected, Disconnected, HealthyTo string // number
	Opened, Approved, Rejected, Withdrawn, Failed         string
	Node                                                  string // name
	Server                                                string
	Leader, Started, Joined, NodeDown, NodeUp, Removed    string
	Unstable, Stable                                      string
	Hold, HoldEnded                                       string
	ClientConnected, ClientGone, ClientBehind             string
	ClientLooping, ClientInSync                           string
	Gap                                                   string // start, end
	NoQuorum, NoDatabase, NoDisk                          string
	Outage                                                string // cause, start, end, duration

	FailedChecks, FailedStarts                               string // lost, before
	LostCount, FailingCount, UnknownCount, FailedStartCount  string // number
	Expired, OpenIncident, Failing, FailingNote, UnknownNote string
	Later                                                    string
	LostClients                                              string // lost, before

	Burst, BurstAtLeast, BurstDeleted, AndOthers, MoreKeys string // number; number; number; names; number
	OpenCount                                              string // number, names
	FailingChanges                                         string // names
	New                                                    string // number
	NoneOpen, Wall, LeaveWall, Tried, SearchOn, NoListener string
	DownNow, UpAgain                                       string
	NoMatch, OnlyNames, Closed, NoFailure                  string
	Cause                                                  string // configuration, author, time
	DownAndUp, UpAndDown, StoppedAndUp, ClientsBothWays    string
	HealthyLevel, ConnectedLevel                           string // numbers
	Resolved                                               string // time
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Activity", FilterHint: "Filter by text, key:, by:, app: or service:", Kind: "Event type", AllKinds: "All events",
	Changes: "Changes", Incidents: "Incidents", Instances: "Instances", Clients: "Clients", Requests: "Requests", Rollouts: "Rollouts", Nodes: "Nodes",
	LastHour: "Last hour", LastDay: "Last 24 hours", LastWeek: "Last 7 days", LastMonth: "Last 30 days", Around: "Around %s", Since: "Since %s",
	From: "From", To: "To", Now: "Now", Apply: "Apply",
	BadTime: "“%s” is not a time. Enter a time such as 14:05 or 2026-12-27 14:05.", BadPeriod: "The start must be before the end.",
	Live: "Live", Paused: "Paused", Lost: "Disconnected since %s. Reconnecting…", Ended: "You are signed out or no longer have access. Last update: %s.",
	Healthy: "Healthy instances", NoData: "No data", HealthyNow: "Healthy instances: %s now", Highest: "lowest per %s, scale 0–%s", NoDataBefore: "No data before %s", MarkedSince: "since %s", Searched: "Searched back to %s, not the whole period.",
	ChartLabel: "Healthy instances, changes and incidents from %s to %s",
	None:       "No activity in this period", Previous: "Show previous event", Pages: "Pages", Newest: "Newest", Older: "Older",
	Current: "Current", Undo: "Undo change", Restore: "Restore this version",
	RollBackAll: "Roll back namespace", Dismiss: "Dismiss", DismissHint: "Ends the incident, for example after a planned scale-down.",
	Recent: "Recent activity", RecentFailed: "Could not read the activity from the database.", ViewAll: "View all", OfClients: "%s of %s clients connected",
	DismissDone: "Dismissed the incident.",
	ViewVersion: "View revision", ViewHistory: "View history", ViewSet: "View differences", ViewService: "View service", ViewRequest: "View request", Investigate: "Investigate",
	Configs: "%s configuration{|s}", Services: "%s service{|s}", Apps: "%s application{|s}", More: "and %s more", Request: "Request %s",
	LostInstances: "lost %s of %s instances", Recovered: "recovered after %s", Dismissed: "incident dismissed",
	FailedChecks: "failed health checks on %s of %s instances", FailedStarts: "lost %s of %s instances, and new ones fail to start",
	LostCount: "%s lost", FailingCount: "%s failing", UnknownCount: "%s unknown", FailedStartCount: "%s failed to start",
	Expired: "incident closed without recovery", OpenIncident: "Open incident", Failing: "Failing",
	FailingNote: "Still receives calls", UnknownNote: "No health result",
	ManyLost: "lost at least half of their instances", ManyEnded: "recovered or were closed",
	Up: "%s instance{|s} came up", Down: "%s instance{|s} went down", Offline: "%s instance{|s} stopped or taken offline",
	Connected: "%s client{|s} connected", Disconnected: "%s client{|s} disconnected", HealthyTo: "%s healthy",
	DownAndUp: "instances went down and came up", UpAndDown: "instances came up and went down", StoppedAndUp: "instances stopped and started", ClientsBothWays: "clients disconnected and connected",
	HealthyLevel: "healthy: %s", ConnectedLevel: "clients: %s",
	Opened: "opened", Approved: "approved", Rejected: "rejected", Withdrawn: "withdrawn", Failed: "could not be published",
	Node: "Node %s", Server: "Server",
	Leader: "became leader", Started: "started", Joined: "joined", NodeDown: "stopped responding", NodeUp: "responds again", Removed: "was removed",
	Unstable: "began to stall repeatedly", Stable: "stopped stalling",
	Hold: "began to hold silent instances; their health is unknown", HoldEnded: "stopped holding instances",
	ClientConnected: "connected", ClientGone: "disconnected", ClientBehind: "out of date", ClientLooping: "looping", ClientInSync: "back in sync",
	Gap: "No data %s–%s", Outage: "%s %s–%s, writes were refused for %s",
	Later: "Show later events", LostClients: "lost %s of %s clients after a change",
	NoQuorum: "No quorum", NoDatabase: "Database unavailable", NoDisk: "Data folder full or lost",
	Burst: "%s change{|s}", BurstAtLeast: "At least %s changes", BurstDeleted: "%s deleted", AndOthers: "%s and others", MoreKeys: "and %s more key{|s}",
	New: "%s new", OpenCount: "%s open incident{|s}: %s", NoneOpen: "No open incidents", Wall: "Wall screen", LeaveWall: "Exit wall screen",
	Tried: "Tried", SearchOn: "Search further", NoListener: "listener: works only in the list of configurations.",
	OnlyNames: "Older changes were searched only by name, author and comment.",
	NoMatch:   "No matches so far", Resolved: "Recovered at %s", Closed: "Closed",
	FailingChanges: "Failing after a change of %s", DownNow: "Down now", UpAgain: "Up again", NoFailure: "No known failure", Cause: "Likely cause: %s, changed by %s at %s",
}

var chinese = Texts{
	Title: "动态", FilterHint: "筛选：关键字、key:、by:、app: 或 service:", Kind: "事件类型", AllKinds: "全部事件",
	Changes: "变更", Incidents: "异常事件", Instances: "实例", Clients: "客户端", Requests: "审批单", Rollouts: "分批发布", Nodes: "节点",
	LastHour: "最近 1 小时", LastDay: "最近 24 小时", LastWeek: "最近 7 天", LastMonth: "最近 30 天", Around: "%s 前后", Since: "%s 至今",
	From: "开始时间", To: "结束时间", Now: "现在", Apply: "确定",
	BadTime: "“%s”不是有效的时间，请输入 14:05 或 2026-12-27 14:05 这样的格式。", BadPeriod: "开始时间必须早于结束时间。",
	Live: "实时", Paused: "已暂停", Lost: "自 %s 起连接中断，正在重新连接…", Ended: "您已退出登录，或不再有权查看。最后更新：%s。",
	Healthy: "健康实例", NoData: "无数据", HealthyNow: "健康实例：当前 %s 个", Highest: "每 %s的最低值，范围 0–%s", NoDataBefore: "%s 之前没有数据", MarkedSince: "（自 %s 起）", Searched: "已搜索至 %s，尚未覆盖整个时间段。",
	ChartLabel: "%s 至 %s 的健康实例、变更和异常事件",
	None:       "该时间段内没有动态", Previous: "查看上一条事件", Pages: "分页", Newest: "最新", Older: "更早",
	Current: "当前", Undo: "撤销变更", Restore: "恢复此版本",
	RollBackAll: "回滚命名空间", Dismiss: "忽略", DismissHint: "结束该异常事件，例如计划内缩容之后。",
	Recent: "最近动态", RecentFailed: "无法从数据库读取动态。", ViewAll: "查看全部", OfClients: "%s / %s 个客户端在线",
	DismissDone: "已忽略该异常事件。",
	ViewVersion: "查看版本", ViewHistory: "查看历史版本", ViewSet: "查看差异", ViewService: "查看服务", ViewRequest: "查看审批单", Investigate: "排查",
	Configs: "%s 个配置", Services: "%s 个服务", Apps: "%s 个应用", More: "还有 %s 个", Request: "审批单 %s",
	LostInstances: "丢失 %s 个实例（共 %s 个）", Recovered: "已恢复，持续 %s", Dismissed: "异常事件已忽略",
	FailedChecks: "%s 个实例健康检查失败（共 %s 个）", FailedStarts: "丢失 %s 个实例（共 %s 个），新实例启动失败",
	LostCount: "%s 个丢失", FailingCount: "%s 个异常", UnknownCount: "%s 个未知", FailedStartCount: "%s 个启动失败",
	Expired: "异常事件未恢复，已自动关闭", OpenIncident: "异常事件未恢复", Failing: "异常",
	FailingNote: "仍会接收调用", UnknownNote: "没有健康检查结果",
	ManyLost: "丢失了至少一半的实例", ManyEnded: "已恢复或已关闭",
	Up: "%s 个实例上线", Down: "%s 个实例异常或丢失", Offline: "%s 个实例主动下线",
	Connected: "%s 个客户端已连接", Disconnected: "%s 个客户端已断开", HealthyTo: "%s 个健康",
	DownAndUp: "实例异常后又上线", UpAndDown: "实例上线后又异常", StoppedAndUp: "有实例下线，也有实例上线", ClientsBothWays: "有客户端断开，也有客户端连接",
	HealthyLevel: "健康实例：%s", ConnectedLevel: "客户端：%s",
	Opened: "已提交", Approved: "已通过", Rejected: "已驳回", Withdrawn: "已撤回", Failed: "未能发布",
	Node: "节点 %s", Server: "服务器",
	Leader: "成为 Leader", Started: "已启动", Joined: "已加入集群", NodeDown: "无响应", NodeUp: "已恢复响应", Removed: "已移除",
	Unstable: "开始反复卡顿", Stable: "已不再卡顿",
	Hold: "开始保留失联实例，其健康状态未知", HoldEnded: "已停止保留实例",
	ClientConnected: "连接", ClientGone: "断开", ClientBehind: "未同步", ClientLooping: "循环拉取", ClientInSync: "恢复同步",
	Gap: "%s–%s 无数据", Outage: "%s %s–%s，无法写入，持续 %s",
	Later: "查看之后的事件", LostClients: "变更后丢失 %s 个客户端（共 %s 个）",
	NoQuorum: "节点未过半数", NoDatabase: "数据库不可用", NoDisk: "数据目录已满或丢失",
	Burst: "%s 次变更", BurstAtLeast: "至少 %s 次变更", BurstDeleted: "%s 次删除", AndOthers: "%s 等", MoreKeys: "还有 %s 个配置项",
	New: "%s 条新动态", OpenCount: "%s 个异常事件未恢复：%s", NoneOpen: "没有未恢复的异常事件", Wall: "大屏模式", LeaveWall: "退出大屏",
	Tried: "尝试", SearchOn: "继续搜索", NoListener: "listener: 只能用于配置列表。",
	OnlyNames: "更早的变更只按名称、作者和备注搜索。",
	NoMatch:   "暂未找到匹配项", Resolved: "已于 %s 恢复", Closed: "已关闭",
	FailingChanges: "%s 变更后出现故障", DownNow: "当前不可用", UpAgain: "已恢复", NoFailure: "未发现故障", Cause: "可能的原因：%s（%s 于 %s 修改）",
}
