package home

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of the home page. If a text has placeholders, the comment next to it lists their
// values.
type Texts struct {
	Welcome, WelcomeText               string
	Start, StartText, New, Connect     string
	Move, MoveText, MoveAction, Import string
	Demo, DemoText, ViewCluster        string
	Namespaces, Configs, Services      string
	Undone                             string // user, instances that are back, lost instances

	Title, Working, Server                      string
	Attention, Nothing, Past, View, Review      string
	Silent                                      string // nodes
	NeedsUpdate, NotRecorded                    string
	NoIncidents, TooManyStale                   string
	AfterChange                                 string // duration, Data ID
	LastChange                                  string // Data ID, duration
	Stale                                       string // clients
	NotifyFailed, NeedsApproval, AwaitsApproval string
	Answer                                      string
	StorageExternal                             string // product, name of the database
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Welcome: "Welcome to Nacre", WelcomeText: "Configuration and service discovery for your applications. Nacos clients work without changes.",
	Start: "Publish your first configuration", StartText: "Review each change, see which clients have it, and undo it if it goes wrong.",
	New: "New configuration", Connect: "Connect application",
	Move: "Bring your Nacos data", MoveText: "Copy your data, run both servers side by side, and switch applications one at a time.",
	MoveAction: "Move from Nacos", Import: "Import files",
	Demo: "Explore the demo", DemoText: "Starts a temporary cluster with sample applications. Watch a bad change stop itself and a node fail.",
	ViewCluster: "View dashboard", Namespaces: "Namespaces", Configs: "Configurations", Services: "Services", Undone: "Undone by %s, %s of %s are back",

	Title:     "Overview",
	Working:   "Reads and writes work.",
	Server:    "Server: ",
	Attention: "Needs attention", Nothing: "Nothing needs attention.", Past: "Last 24 hours", View: "View", Review: "Review",
	Silent: "Incomplete: %s did not respond.", NoIncidents: "Incomplete: could not read the incidents from the database.",
	NeedsUpdate: "is stale and needs an update", NotRecorded: "Incomplete: incidents are not recorded while writes are refused.",
	TooManyStale: "Incomplete: too many clients are out of date to count them all.",
	LastChange:   "No likely cause. Last change: %s, %s earlier",
	AfterChange:  "%s after a change of %s", Stale: "has %s client{|s} out of date for over a minute",
	NotifyFailed: "did not receive its last notification", NeedsApproval: "needs your approval", AwaitsApproval: "is waiting for approval",
	Answer: "Response",

	StorageExternal: "%s: %s",
}

var chinese = Texts{
	Welcome: "欢迎使用 Nacre", WelcomeText: "为应用提供配置管理和服务发现。Nacos 客户端无需修改即可使用。",
	Start: "发布第一个配置", StartText: "发布前检查变更，发布后查看哪些客户端已生效，出错时可以撤销。",
	New: "新建配置", Connect: "接入应用",
	Move: "迁移 Nacos 数据", MoveText: "复制数据，两套服务并行运行，再逐个切换应用。",
	MoveAction: "从 Nacos 迁移", Import: "导入文件",
	Demo: "体验演示环境", DemoText: "启动带示例应用的临时集群，观察错误变更自动回滚和节点故障。",
	ViewCluster: "查看监控", Namespaces: "命名空间", Configs: "配置", Services: "服务", Undone: "%s 已撤销，已恢复 %s / %s 个实例",

	Title:     "概览",
	Working:   "读写正常。",
	Server:    "服务端：",
	Attention: "待处理", Nothing: "暂无待处理事项。", Past: "最近 24 小时", View: "查看", Review: "审批",
	Silent: "数据不完整：节点 %s 无响应。", NoIncidents: "数据不完整：无法从数据库读取异常事件记录。",
	NeedsUpdate: "已过期，需要更新", NotRecorded: "数据不完整：无法写入期间不会记录异常事件。",
	TooManyStale: "数据不完整：未同步的客户端过多，无法全部统计。",
	LastChange:   "未找到可能的原因。最近的变更：%s，早 %s",
	AfterChange:  "此前 %s，%s 有变更", Stale: "有 %s 个客户端超过 1 分钟未同步",
	NotifyFailed: "最近一条通知发送失败", NeedsApproval: "等待您审批", AwaitsApproval: "等待审批",
	Answer: "响应",

	StorageExternal: "%s 数据库：%s",
}
