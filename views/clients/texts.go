package clients

import "github.com/nacre-server/nacre/views/i18n"

// Texts are the texts of a client's page and of a configuration's clients. Placeholders are numbers unless noted.
type Texts struct {
	Connected                                           string
	Connections, NoInstance, Unclear, PossibleInstances string
	LacksChange                                         string // placeholder: name
	LacksChanges, NoProvider                            string
	ReceivedAgo                                         string // placeholder: time ago
	Revision, EarlierRevision, Unpublished, Healthy     string
	LastPush, LastAck                                   string // placeholder: time
	OneLacking, Lacking                                 string
	AllClients, InApplications, ShowAllOf               string
	For                                                 string // placeholder: duration
	NeverAcked, Looping, NextPoll                       string
	StoppedPolling, Gone, Copies                        string
	OnNode                                              string // placeholder: node
	Export                                              string
	Online, StateFor                                    string // StateFor: state, duration
	EventConnected, EventGone                           string
	ToNode                                              string // placeholder: node
	// EventDetail joins who caused an event and what happened.
	EventDetail string
}

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var texts = i18n.Add(&Texts{
	Connected:         "Connected.",
	Connections:       "Connections",
	NoInstance:        "It registers no instance, so its health is not checked.",
	Unclear:           "Other clients at this address may belong to the same program.",
	PossibleInstances: "Instances at this address",
	LacksChange:       "It has not received the last change of %s.",
	LacksChanges:      "It has not received %s changes.",
	NoProvider:        "A service that it calls has no provider.",
	ReceivedAgo:       "Received %s",
	Revision:          "Revision %s",
	EarlierRevision:   "Earlier revision",
	Unpublished:       "Not published",
	Healthy:           "%s healthy",
	LastPush:          "Last push: %s.",
	LastAck:           "Last acknowledgment: %s.",
	Lacking:           "%s of %s clients have not received it.",
	OneLacking:        "1 of %s client{|s} has not received it.",
	AllClients:        "All clients",
	InApplications:    "%s in %s application{|s}",
	ShowAllOf:         "Show all %s",
	For:               "for %s.",
	NeverAcked:        "Notified %s time{|s} without an acknowledgment.",
	Looping:           "Polls repeatedly with an outdated MD5.",
	NextPoll:          "Fetches changes with its next poll.",
	StoppedPolling:    "It has stopped polling.",
	Gone:              "Disconnected since the change",
	Copies:            "%s clients",
	OnNode:            "on %s",
	Export:            "Export clients as CSV",
	Online:            "%s online",
	StateFor:          "%s for %s",
	EventConnected:    "Connected",
	EventGone:         "Disconnected",
	ToNode:            "to %s",
	EventDetail:       ": ",
}, &Texts{
	Connected:         "已连接。",
	Connections:       "连接",
	NoInstance:        "它没有注册实例，因此不做健康检查。",
	Unclear:           "同一地址的其他客户端可能属于同一个程序。",
	PossibleInstances: "该地址上的实例",
	LacksChange:       "尚未收到 %s 的最近一次变更。",
	LacksChanges:      "尚未收到 %s 项变更。",
	NoProvider:        "它调用的服务没有提供者。",
	ReceivedAgo:       "%s已收到",
	Revision:          "版本 %s",
	EarlierRevision:   "较早的版本",
	Unpublished:       "未发布",
	Healthy:           "%s 健康",
	LastPush:          "上次推送：%s。",
	LastAck:           "上次确认：%s。",
	Lacking:           "%s / %s 个客户端尚未收到。",
	OneLacking:        "1 / %s 个客户端尚未收到。",
	AllClients:        "全部客户端",
	InApplications:    "%s 个，属于 %s 个应用",
	ShowAllOf:         "显示全部 %s 个",
	For:               "已持续 %s。",
	NeverAcked:        "已通知 %s 次，仍未确认。",
	Looping:           "反复使用旧的 MD5 轮询。",
	NextPoll:          "将在下次轮询时获取变更。",
	StoppedPolling:    "已停止轮询。",
	Gone:              "变更后断开的客户端",
	Copies:            "%s 个客户端",
	OnNode:            "节点 %s",
	Export:            "导出客户端 CSV",
	Online:            "%s 在线",
	StateFor:          "%s，已持续 %s",
	EventConnected:    "已连接",
	EventGone:         "已断开",
	ToNode:            "到节点 %s",
	EventDetail:       "：",
})
