package home

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of the home page. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Title, Working                     string
	Figures                            string
	Namespaces, Configs, Changed       string
	Services, Unhealthy                string
	UnhealthyNote                      string // number of instances
	UnhealthyOne                       string
	Clients, Behind                    string
	BehindNote                         string // number of clients out of date for over a minute
	Latest                             string
	ColumnChanged, LatestNone          string
	Charts, Range15m, Range1h, Range24 string
	Table, ChartMax, ChartTime         string
	ChartEmpty, ChartFailed            string
	ChartRestart, ChartTotal           string
	ChartPublishes, ChartReads         string
	ChartLatency                       string
	ChartClients, ChartMemory          string
	ChartFsync, ChartPush              string
	LinePublishes, LineReads           string
	P50, P99                           string
	LineClients                        string
	LineBehind, LineRSS, LineHeap      string
	EmptyTitle, EmptyText, EmptyButton string
	EmptyConnect                       string
	TryTitle, TryText                  string
	StepPublish, StepPublishText       string
	StepRead, StepReadText             string
	StepWait, StepWaitText             string
	Answer                             string
	StorageMySQL                       string // name of the database
	Endpoints                          string
	EndpointAPI, EndpointMetrics       string
	EndpointReady, EndpointState       string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title:      "Overview",
	Figures:    "Key figures",
	Namespaces: "Namespaces", Configs: "Configurations", Changed: "Changed in 24 h",
	Services: "Services", Unhealthy: "Unhealthy services", UnhealthyNote: "%s instance{|s}", UnhealthyOne: "1 instance", Working: "Reads and writes work.",
	Clients: "Clients", Behind: "Out of date", BehindNote: "%s for over a minute",
	Latest: "Recent changes", ColumnChanged: "Modified", LatestNone: "No configurations yet.",
	ChartPublishes: "Publishes", ChartReads: "Reads", ChartLatency: "Publish latency", ChartPush: "Delivery latency",
	ChartRestart: "Restart", ChartTotal: "Total",
	LinePublishes: "Publishes", LineReads: "Reads", P50: "p50", P99: "p99",
	Charts: "Charts", Range15m: "15 minutes", Range1h: "1 hour", Range24: "24 hours",
	Table: "View as table", ChartMax: "Maximum", ChartTime: "Time",
	ChartEmpty: "No data in this period.", ChartFailed: "Could not load the data. Retrying…",
	ChartClients: "Connected clients", ChartMemory: "Memory",
	ChartFsync:  "Fsync latency",
	LineClients: "Clients",
	LineBehind:  "Out of date", LineRSS: "Process (RSS)", LineHeap: "Heap",
	EmptyTitle:  "Publish your first configuration",
	EmptyText:   "Create one here, or publish, read and watch one with the commands below. Nacos clients work without changes.",
	EmptyButton: "New configuration", EmptyConnect: "Connect application",
	TryTitle:    "Try it with curl",
	TryText:     "Publish a configuration, read it, and watch it for changes.",
	StepPublish: "Publish", StepPublishText: "Returns once the write is durable.",
	StepRead: "Read", StepReadText: "Returns the content exactly as published.",
	StepWait: "Watch for changes", StepWaitText: "Waits up to 30 seconds for a change. Publish different content in a second terminal, and the request returns at once. The hexadecimal string is the MD5 of the client's current content.",
	Answer: "Response",

	StorageMySQL: "MySQL: %s",
	Endpoints:    "Endpoints",
	EndpointAPI:  "Nacre API (OpenAPI)", EndpointMetrics: "Prometheus metrics",
	EndpointReady: "Readiness", EndpointState: "Nacos server state",
}

var chinese = Texts{
	Title:      "概览",
	Figures:    "关键指标",
	Namespaces: "命名空间", Configs: "配置", Changed: "24 小时内变更",
	Services: "服务", Unhealthy: "不健康服务", UnhealthyNote: "%s 个实例", UnhealthyOne: "1 个实例", Working: "读写正常。",
	Clients: "客户端", Behind: "未同步", BehindNote: "%s 个超过一分钟",
	Latest: "最近变更", ColumnChanged: "修改时间", LatestNone: "暂无配置。",
	ChartPublishes: "发布", ChartReads: "读取", ChartLatency: "发布延迟", ChartPush: "推送延迟",
	ChartRestart: "重启", ChartTotal: "合计",
	LinePublishes: "发布", LineReads: "读取", P50: "p50", P99: "p99",
	Charts: "图表", Range15m: "15 分钟", Range1h: "1 小时", Range24: "24 小时",
	Table: "以表格显示", ChartMax: "最大值", ChartTime: "时间",
	ChartEmpty: "该时间段内没有数据。", ChartFailed: "无法加载数据，正在重试…",
	ChartClients: "已连接的客户端", ChartMemory: "内存",
	ChartFsync:  "落盘（fsync）延迟",
	LineClients: "客户端",
	LineBehind:  "未同步", LineRSS: "进程内存（RSS）", LineHeap: "堆内存",
	EmptyTitle:  "发布第一个配置",
	EmptyText:   "在此新建，或使用下面的命令发布、读取和监听配置。Nacos 客户端无需修改即可使用。",
	EmptyButton: "新建配置", EmptyConnect: "接入应用",
	TryTitle:    "用 curl 试一试",
	TryText:     "发布、读取并监听一个配置。",
	StepPublish: "发布", StepPublishText: "写入持久化后返回。",
	StepRead: "读取", StepReadText: "返回内容与发布时完全一致。",
	StepWait: "监听变更", StepWaitText: "最多等待 30 秒。在另一个终端发布不同的内容，请求会立即返回。其中的十六进制字符串是客户端当前内容的 MD5。",
	Answer: "响应",

	StorageMySQL: "MySQL 数据库：%s",
	Endpoints:    "接口",
	EndpointAPI:  "Nacre API（OpenAPI 文档）", EndpointMetrics: "Prometheus 指标",
	EndpointReady: "就绪状态", EndpointState: "Nacos 服务器状态",
}
