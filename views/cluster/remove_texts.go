package cluster

import "github.com/nacre-server/nacre/views/i18n"

// RemoveTexts contains the texts for removing a node. If a text has placeholders, the comment next to it lists their values.
type RemoveTexts struct {
	Remove        string
	Title         string // node
	Keeps         string // voters, quorum, tolerated failures
	KeepsSomeDown string // voters, voters that are up, quorum, tolerated failures
	LosesQuorum   string // voters, voters that are up, quorum
	StopIt        string
	KeepItOff     string
	EditLists     string // sources of the member list
	Changed       string // node
	Removed       string // node
	Unknown       string
	// State is the state of a removed node on its own pages, and IsRemoved their headline.
	State, IsRemoved     string
	UseAnother, StopThis string
}

var removeTexts = i18n.Add(&englishRemove, &chineseRemove)

// RemoveTextsIn returns the texts in the language of w.
func RemoveTextsIn(w *i18n.Words) *RemoveTexts { return removeTexts.In(w) }

var englishRemove = RemoveTexts{
	Remove:        "Remove node",
	Title:         "Remove %s from the cluster?",
	Keeps:         "The cluster keeps %s node{|s}, with a quorum of %s and a fault tolerance of %s.",
	KeepsSomeDown: "The cluster keeps %s node{|s}, only %s of them up, with a quorum of %s and a fault tolerance of %s.",
	LosesQuorum:   "Writes will stop: the cluster keeps %s node{|s}, only %s of them up, and needs %s. Start the missing nodes first.",
	StopIt:        "Stop the node afterwards, and never start it with its old data folder again.",
	KeepItOff:     "The node does not respond. Never start it with its old data folder again.",
	EditLists:     "Delete its address from the member list (%s) of each node, and from the settings of applications and proxies.",
	Changed:       "%s was not removed, because the state of the cluster changed after you opened the dialog. Check the nodes and try again.",
	Removed:       "Removed %s from the cluster.",
	Unknown:       "This node is not a member of the cluster.",
	State:         "Removed",
	IsRemoved:     "This node was removed from the cluster.",
	UseAnother:    "Open the console of another node.",
	StopThis:      "Stop this node, and never start it with its old data folder again.",
}

var chineseRemove = RemoveTexts{
	Remove:        "移除节点",
	Title:         "从集群移除 %s？",
	Keeps:         "移除后剩余 %s 个节点，至少 %s 个在线才能写入，可容忍 %s 个节点故障。",
	KeepsSomeDown: "移除后剩余 %s 个节点，其中仅 %s 个在线；至少 %s 个在线才能写入，可容忍 %s 个节点故障。",
	LosesQuorum:   "写入将会中断：移除后剩余 %s 个节点，其中仅 %s 个在线，而至少需要 %s 个。请先启动离线的节点。",
	StopIt:        "移除后请停止该节点，切勿再使用原来的数据目录启动它。",
	KeepItOff:     "该节点无响应。切勿再使用原来的数据目录启动它。",
	EditLists:     "请从每个节点的成员列表（%s）以及应用和代理的设置中删除它的地址。",
	Changed:       "未移除 %s：打开对话框之后，集群状态已发生变化。请检查各节点后重试。",
	Removed:       "已从集群移除 %s。",
	Unknown:       "该节点不在集群中。",
	State:         "已移除",
	IsRemoved:     "本节点已从集群移除。",
	UseAnother:    "请打开其他节点的控制台。",
	StopThis:      "请停止本节点，切勿再使用原来的数据目录启动它。",
}
