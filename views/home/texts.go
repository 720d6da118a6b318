package home

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of the home page. Comments list the values of placeholders.
type Texts struct {
	Title, Welcome, WelcomeText, Start, StartText, New, Connect string
	Move, MoveText, MoveAction, Import, Demo, DemoText          string
	// These texts form the headline of the home page and the details below it. The colored beginning of a headline, such
	// as "2 applications are failing", has no period, because the page appends either " after one change." or ".".
	Failing, HaveFailing, Open, MoreOpen, Problems, Delivering string // number
	AllOnline, Online, Offline, Unchecked                      string // placeholder: number
	Nodes, Received, NoClients                                 string // number
	OpenIn                                                     string // number, namespaces
	Silent                                                     string // nodes
	AfterChange, Stop, Unknown, Degraded, Empty                string
	NoIncidents, NotRecorded, TooManyStale, ChecksPassed       string

	Attention, Waiting, InProgress, Configs  string
	HealthyLegend, OnlineLegend, NotRunning  string
	View, ViewCluster, Review                string
	NeedsUpdate, AwaitsApproval, NotCompared string
	AwaitsPublish                            string
	ScheduledFor, NotPublished               string // time
	Stale                                    string // clients
	Pending, HotFixes                        string // configurations, stage
	NotYetIn                                 string // stage
}

var texts = i18n.Add(&Texts{
	Title:          "Overview",
	Welcome:        "Welcome to Nacre",
	WelcomeText:    "Configuration and service discovery for your applications. Nacos clients work without changes.",
	Start:          "Publish your first configuration",
	StartText:      "Review each change, see who has received it, and undo it if it goes wrong.",
	New:            "New configuration",
	Connect:        "Connect application",
	Move:           "Bring your Nacos data",
	MoveText:       "Copy your data, run both servers side by side, and switch applications one at a time.",
	MoveAction:     "Move from Nacos",
	Import:         "Import files",
	Demo:           "Explore the demo",
	DemoText:       "Starts a temporary cluster with sample applications. Watch a bad change stop itself and a node fail.",
	Failing:        "%s application{|s} {is|are} failing",
	HaveFailing:    "%s application{|s} {has|have} failing instances",
	AfterChange:    " after one change.",
	Stop:           ".",
	Open:           "%s incident{|s} {is|are} open",
	MoreOpen:       "%s more incident{|s} {is|are} open.",
	OpenIn:         "%s incident{|s} {is|are} open in %s.",
	Problems:       "%s problem{|s} need{s|} attention",
	Unknown:        "Some states are unknown",
	AllOnline:      "All %s applications are online.",
	ChecksPassed:   "The last health checks passed. Failed requests are only seen during rollouts.",
	Online:         "%s application{|s} {is|are} online.",
	Offline:        "%s application{|s} {is|are} offline.",
	Unchecked:      "The health of %s application{|s} is not checked.",
	Nodes:          "All %s nodes are up.",
	Degraded:       "The server is degraded, but reads and writes work.",
	Received:       "%s client{|s} {has|have} received {its|their} configurations.",
	Delivering:     "%s client{|s} {has|have} yet to receive a change",
	NoClients:      "%s configuration{|s}, no clients.",
	Empty:          "No configurations or applications to show.",
	Silent:         "Incomplete: %s did not respond.",
	NoIncidents:    "Incomplete: could not read the incidents from the database.",
	NotRecorded:    "Incomplete: incidents are not recorded while writes are refused.",
	TooManyStale:   "Incomplete: too many clients are out of date to count them all.",
	Attention:      "Needs attention",
	Waiting:        "Waiting for you",
	InProgress:     "In progress",
	Configs:        "Configurations",
	HealthyLegend:  "Healthy instances",
	OnlineLegend:   "Instances online",
	NotRunning:     "Offline",
	View:           "View",
	ViewCluster:    "View cluster",
	Review:         "Review",
	Stale:          "has %s client{|s} out of date for over a minute",
	AwaitsPublish:  "Approved, not yet published",
	ScheduledFor:   "Scheduled for %s",
	NotPublished:   "was not published on %s",
	NeedsUpdate:    "Stale, needs an update",
	AwaitsApproval: "Waiting for approval",
	Pending:        "%s in %s",
	HotFixes:       "%s change{|s} made only in %s",
	NotYetIn:       "Not yet in %s",
	NotCompared:    "Too many configurations to compare here",
}, &Texts{
	Title:          "概览",
	Welcome:        "欢迎使用 Nacre",
	WelcomeText:    "为应用提供配置管理和服务发现。Nacos 客户端无需修改即可使用。",
	Start:          "发布第一个配置",
	StartText:      "发布前检查变更，发布后查看获取情况，出错时可以撤销。",
	New:            "新建配置",
	Connect:        "接入应用",
	Move:           "迁移 Nacos 数据",
	MoveText:       "复制数据，两套服务并行运行，再逐个切换应用。",
	MoveAction:     "从 Nacos 迁移",
	Import:         "导入文件",
	Demo:           "体验演示环境",
	DemoText:       "启动带示例应用的临时集群，观察错误变更自动回滚和节点故障。",
	Failing:        "%s 个应用出现故障",
	HaveFailing:    "%s 个应用有故障实例",
	AfterChange:    "，起因可能是同一次变更。",
	Stop:           "。",
	Open:           "%s 个异常事件未结束",
	MoreOpen:       "另有 %s 个异常事件未结束。",
	OpenIn:         "另有 %s 个异常事件未结束，位于 %s。",
	Problems:       "%s 个问题需要处理",
	Unknown:        "部分状态未知",
	AllOnline:      "全部 %s 个应用均在线。",
	ChecksPassed:   "最近的健康检查已通过。只有分批发布期间才能发现失败的请求。",
	Online:         "%s 个应用在线。",
	Offline:        "%s 个应用离线。",
	Unchecked:      "%s 个应用未经健康检查。",
	Nodes:          "全部 %s 个节点运行正常。",
	Degraded:       "服务端已降级，但读写正常。",
	Received:       "%s 个客户端均已收到配置。",
	Delivering:     "%s 个客户端尚未收到变更",
	NoClients:      "%s 个配置，没有客户端。",
	Empty:          "没有可显示的配置或应用。",
	Silent:         "数据不完整：节点 %s 无响应。",
	NoIncidents:    "数据不完整：无法从数据库读取异常事件记录。",
	NotRecorded:    "数据不完整：无法写入期间不会记录异常事件。",
	TooManyStale:   "数据不完整：未同步的客户端过多，无法全部统计。",
	Attention:      "待处理",
	Waiting:        "等待您处理",
	InProgress:     "进行中",
	Configs:        "配置",
	HealthyLegend:  "健康实例",
	OnlineLegend:   "在线实例",
	NotRunning:     "离线",
	View:           "查看",
	ViewCluster:    "查看集群",
	Review:         "审批",
	Stale:          "有 %s 个客户端超过 1 分钟未同步",
	AwaitsPublish:  "已批准，尚未发布",
	ScheduledFor:   "将于 %s 发布",
	NotPublished:   "未能于 %s 发布",
	NeedsUpdate:    "已过期，需要更新",
	AwaitsApproval: "等待审批",
	Pending:        "%s（%s）",
	HotFixes:       "%s 个变更仅在 %s 中",
	NotYetIn:       "尚未同步到 %s",
	NotCompared:    "配置过多，无法在此对比",
})

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }
