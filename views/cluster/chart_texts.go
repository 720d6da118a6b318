package cluster

import "github.com/nacre-server/nacre/views/i18n"

// ChartTexts contains the texts of the charts.
type ChartTexts struct {
	Charts, Range                        string
	Range5m, Range15m, Range1h, Range24h string
	Total, Lowest                        string
	Highest                              string
	Peak, InPeriod                       string
	InRange, Since                       string // time range; time
	Table, Time                          string
	Zoom, ZoomIn, ZoomOut                string
	Earlier, Later, Drag                 string
	Empty, Failed, Download              string

	TopApps, TopOperations, AllOperations      string
	Unnamed, Console, Others, UnknownOperation string
	NoRequests, NoErrors                       string
	NotCounted, CallersHidden                  string
	Counted, CountedLess                       string // two times; nodes

	Requests, RequestsHelp   string
	Errors, ErrorsHelp       string
	Publishes, PublishesHelp string
	Latency, LatencyHelp     string
	Clients, ClientsHelp     string
	Failing                  string
	FailingHelp              string
	Delivery, DeliveryHelp   string
	RoundTrip, RoundTripHelp string
	CPU, CPUHelp             string
	Memory, MemoryHelp       string
	Disk, DiskHelp           string
	Fsync, FsyncHelp         string

	// The names of charts in the row of a hot node.
	FsyncShort, RoundTripShort string

	Lanes, Events, Machines, Now string
	Running, Former, ReplaceNode string
	Degraded                     string // the end of Texts.IsDegraded that is red
	Up                           string // duration
	Behind                       string // number of log entries
	IsDown, HasBeenDown          string // node; node, duration
	Coverage, Lacking            string // two numbers of nodes; names of nodes
	NoDataSince                  string // time

	Refusing, Incident, Incidents string
	EventsFailed, EventsPartial   string
	ManyEvents                    string // number
	Elected, Restarted, WentDown  string // node
	Joined, Removed, Unstable     string // node
	StoppedResponding             string // node
	WasDown                       string // node, duration
}

var chartTexts = i18n.Add(&englishCharts, &chineseCharts)

// ChartTextsIn returns the texts in the language of w.
func ChartTextsIn(w *i18n.Words) *ChartTexts { return chartTexts.In(w) }

var englishCharts = ChartTexts{
	Charts: "Charts", Range: "Time range",
	Range5m: "5 min", Range15m: "15 min", Range1h: "1 h", Range24h: "24 h",
	Total: "total", Lowest: "lowest", InRange: "in %s",
	Highest: "highest",
	Peak:    "peak", InPeriod: "in this period", Since: "since %s",
	Table: "View as table", Time: "Time",
	Zoom: "Zoom", ZoomIn: "Zoom in", ZoomOut: "Zoom out", Earlier: "Earlier", Later: "Later", Drag: "Drag across the chart to zoom in.",
	Empty: "No data in this period", Failed: "Could not load the charts. Retrying…", Download: "Open chart data",

	TopApps: "Top applications", TopOperations: "Top operations", AllOperations: "Show all operations",
	Unnamed: "Clients without a name", Console: "Console", Others: "Others", UnknownOperation: "Unknown",
	NoRequests: "No requests in this period", NoErrors: "No errors in this period",
	NotCounted:    "Nothing was counted in this period. Nodes keep these counts for a day, or until they restart.",
	CallersHidden: "To see the top applications and operations, you need permission to view all namespaces.",
	Counted:       "Counted from %s to %s.", CountedLess: "Earlier requests to %s are missing, because counts begin at the start of a node.",

	Requests: "Requests", RequestsHelp: "HTTP and gRPC requests per second.",
	Errors: "Errors", ErrorsHelp: "API requests that failed because of the server, such as writes without a quorum.",
	Publishes: "Publishes", PublishesHelp: "Counted on the node that received them.",
	Latency: "Publish latency", LatencyHelp: "p99 of the time until a change is durable and applied.",
	Clients: "Clients", ClientsHelp: "A client that is connected to two nodes counts at only one of them.",
	Failing:     "Failing instances",
	FailingHelp: "Instances that are lost, unhealthy or fail their checks. The leader counts them.",
	Delivery:    "Delivery latency", DeliveryHelp: "p99 of the time until a client acknowledges a push, or long-polls with the new content.",
	RoundTrip: "Network latency", RoundTripHelp: "Round trip from each node to its nearest peer.",
	CPU: "CPU", CPUHelp: "Used by Nacre on each node. 100% is one core.",
	Memory: "Memory", MemoryHelp: "Resident memory of each node.",
	Disk: "Free disk space", DiskHelp: "On the disk of the data folder.",
	Fsync: "Disk latency", FsyncHelp: "p99 of an fsync of the Raft log.",

	FsyncShort: "Disk", RoundTripShort: "Network",

	Lanes: "Nodes and charts. The arrow keys move the crosshair.", Events: "Events", Machines: "Machines", Now: "Now",
	Running: "Running", Former: "Removed", ReplaceNode: "Replace node…", Degraded: "degraded.", Up: "Up %s", Behind: "Lags by %s",
	IsDown: "%s is down", HasBeenDown: "%s has been down for %s",
	Coverage: "%s of %s nodes", Lacking: "The marked figures lack the latest values of %s.", NoDataSince: "No data since %s",

	Refusing: "This node refuses writes", Incident: "Incident", Incidents: "Incidents",
	EventsFailed: "Could not read the stored events, such as incidents.", EventsPartial: "Older events are in Activity.",
	ManyEvents: "%s events", Elected: "%s became leader", Restarted: "%s restarted", WentDown: "%s went down",
	Joined: "%s joined", Removed: "%s was removed", Unstable: "%s became unstable", StoppedResponding: "%s stopped responding",
	WasDown: "%s was down for %s",
}

var chineseCharts = ChartTexts{
	Charts: "图表", Range: "时间范围",
	Range5m: "5 分钟", Range15m: "15 分钟", Range1h: "1 小时", Range24h: "24 小时",
	Total: "合计", Lowest: "最低", InRange: "%s内",
	Highest: "最高",
	Peak:    "峰值", InPeriod: "该时间段内", Since: "自 %s 起",
	Table: "以表格显示", Time: "时间",
	Zoom: "缩放", ZoomIn: "放大", ZoomOut: "缩小", Earlier: "前移", Later: "后移", Drag: "在图表上拖动即可放大。",
	Empty: "该时间段内没有数据", Failed: "无法加载图表，正在重试…", Download: "打开图表数据",

	TopApps: "应用排行", TopOperations: "操作排行", AllOperations: "显示全部操作",
	Unnamed: "未命名的客户端", Console: "控制台", Others: "其他", UnknownOperation: "未知",
	NoRequests: "该时间段内没有请求", NoErrors: "该时间段内没有错误",
	NotCounted:    "该时间段内没有统计数据。节点保留一天的统计，重启后清空。",
	CallersHidden: "查看应用和操作排行需要所有命名空间的查看权限。",
	Counted:       "统计时间：%s 至 %s。", CountedLess: "统计从节点启动时开始，因此缺少 %s 更早的请求。",

	Requests: "请求", RequestsHelp: "每秒的 HTTP 和 gRPC 请求数。",
	Errors: "错误", ErrorsHelp: "因服务端原因失败的 API 请求，例如节点未过半数时的写入。",
	Publishes: "发布", PublishesHelp: "按接收请求的节点统计。",
	Latency: "发布延迟", LatencyHelp: "变更持久化并生效所需时间的 p99。",
	Clients: "客户端", ClientsHelp: "同时连接两个节点的客户端只计入其中一个节点。",
	Failing:     "故障实例",
	FailingHelp: "丢失、不健康或未通过检查的实例，由 Leader 统计。",
	Delivery:    "推送延迟", DeliveryHelp: "客户端确认推送，或带着新内容再次发起长轮询所需时间的 p99。",
	RoundTrip: "网络往返时间", RoundTripHelp: "各节点到最近节点的往返时间。",
	CPU: "CPU 使用率", CPUHelp: "Nacre 的用量，100% 为一个核心。",
	Memory: "内存", MemoryHelp: "各节点的常驻内存。",
	Disk: "磁盘剩余空间", DiskHelp: "数据目录所在的磁盘。",
	Fsync: "落盘延迟", FsyncHelp: "Raft 日志写入磁盘所需时间的 p99。",

	FsyncShort: "落盘", RoundTripShort: "网络",

	Lanes: "节点与图表。方向键可移动十字线。", Events: "事件", Machines: "机器", Now: "现在",
	Running: "运行中", Former: "已移除", ReplaceNode: "替换节点…", Degraded: "已降级。", Up: "运行 %s", Behind: "落后 %s 条",
	IsDown: "%s 不可用", HasBeenDown: "%s 不可用，已持续 %s",
	Coverage: "%s/%s 个节点", Lacking: "带标记的数字缺少 %s 的最新数据。", NoDataSince: "自 %s 起没有数据",

	Refusing: "本节点拒绝写入", Incident: "异常事件", Incidents: "异常事件",
	EventsFailed: "无法读取异常事件等已保存的记录。", EventsPartial: "更早的事件请查看动态。",
	ManyEvents: "%s 个事件", Elected: "%s 成为 Leader", Restarted: "%s 已重启", WentDown: "%s 不可用",
	Joined: "%s 已加入集群", Removed: "%s 已移除", Unstable: "%s 变得不稳定", StoppedResponding: "%s 无响应",
	WasDown: "%s 曾不可用 %s",
}
