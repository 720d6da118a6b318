package i18n

// Clients contains the texts about clients and their subscriptions. If a text has placeholders, the comment
// next to it lists their values.
type Clients struct {
	ViewClients, ViewCallers, Calls, HasAll                string
	CallersOf                                              string // service
	ClientsOf                                              string // application or IP address
	ConnectedCount, LackChanges                            string // number
	Title, Applications, AppsAndServices                   string
	Client, Labels, Transport                              string
	State, MD5, Push, Ack, Actions                         string
	NoApp                                                  string
	GRPC, HTTP                                             string
	Canary                                                 string // name
	Polling, BetweenPolls                                  string
	Filter, AllStates, NotInSync, OnlyCanary               string
	AllTransports                                          string
	MissingNodes                                           string // nodes
	Node                                                   string
	AllInSync, SomeInSync                                  string // AllInSync: clients; SomeInSync: received, all
	AllInSyncAfter                                         string // number of clients, seconds
	PublishedNoClients, Superseded                         string
	NoListeners, NoListenersText, NoListenersAction        string
	NoneFound, NoneFoundText, ShowAll                      string
	NotifyAll                                              string // number of clients
	Notify, NotifyClient                                   string // NotifyClient: client
	Notified, NotifiedNone                                 string // Notified: number of clients
	Attempts                                               string // number of notifications
	None, NoneText, NoneAction                             string
	Configs                                                string
	ClientsUnknown, ClientsUnknownText                     string
	OnMissingNodes, AndOnMissingNodes                      string // OnMissingNodes: nodes; AndOnMissingNodes: addresses, nodes
	Unknown, Incomplete                                    string
	LastSeen                                               string
	SameAddress                                            string
	BehindCount                                            string // number of pending configurations and services
	ID, Address, Socket, App, SDK, Tag                     string
	Connected, ConnectedNow                                string
	Via                                                    string // address
	Timeline                                               string
	NotConnected, NotConnectedText, NotFound, NotFoundText string
	Seconds                                                string // number of seconds
	Ago                                                    string // duration
	CSVClient, CSVAddress, CSVConnected                    string
	CSVBehindFor, CSVExpectedMD5                           string
	StateLegend                                            string
}

var englishClients = Clients{
	ViewClients:    "View clients",
	ViewCallers:    "View callers",
	CallersOf:      "Callers of %s",
	ClientsOf:      "Clients of %s",
	Calls:          "Calls",
	HasAll:         "It has received every change.",
	ConnectedCount: "%s client{|s} connected.",
	LackChanges:    "%s {has|have} not received a change.",
	Title:          "Clients", Applications: "Applications", AppsAndServices: "Apps & services",
	Client: "Client", Labels: "Labels", Transport: "Transport",
	State: "State", MD5: "Client MD5", Push: "Last push", Ack: "Last ack", Actions: "Actions",
	NoApp: "Unnamed",
	GRPC:  "gRPC", HTTP: "HTTP long polling",
	Canary:  "canary %s",
	Polling: "Polling", BetweenPolls: "Between polls",
	Filter: "Address, application, SDK or label", AllStates: "Any state", NotInSync: "Not received", OnlyCanary: "Canary",
	AllTransports: "Any transport",
	MissingNodes:  "Some nodes did not respond. Their data is not included: %s.", Node: "Node",
	AllInSync: "All %s received.", SomeInSync: "%s/%s received.",
	AllInSyncAfter:     "All %s received after %s.",
	PublishedNoClients: "Nothing reads it now.", Superseded: "A newer revision has been published. This page shows its status.",
	NoListeners: "No clients yet", NoListenersText: "Clients appear here when they read this configuration and listen for changes.", NoListenersAction: "Show code samples",
	NoneFound: "No matching clients", NoneFoundText: "No connected client matches this filter.", ShowAll: "Show all",
	NotifyAll: "Notify %s client{|s}", Notify: "Notify", NotifyClient: "Notify %s",
	Notified: "Notified %s client{|s}.", NotifiedNone: "No clients to notify: all connected clients have received it.",
	Attempts: "Notified %s time{|s}.",
	None:     "No connected clients", NoneText: "Applications appear here when they connect, poll or send a heartbeat.", NoneAction: "Connect application",
	Configs:        "Configurations",
	ClientsUnknown: "Clients unknown", ClientsUnknownText: "Clients may be connected to a node that did not respond.",
	OnMissingNodes: "any host connected to %s (no response)", AndOnMissingNodes: "%s and any host connected to %s (no response)",
	Unknown: "Unknown", Incomplete: "Incomplete",
	LastSeen: "Last seen", SameAddress: "Other clients at this address",
	BehindCount: "%s change{|s} not received",
	ID:          "ID", Address: "Address", Socket: "Socket", App: "Application", SDK: "SDK", Tag: "Tag",
	Via: "via %s", Connected: "Connected", ConnectedNow: "Connected",
	Timeline:     "Events",
	NotConnected: "Client not connected", NotConnectedText: "It disconnected or stopped polling. It gets a new ID when it reconnects.",
	NotFound: "Client not found", NotFoundText: "It may be connected to a node that is not responding.",
	Ago: "%s ago", Seconds: "%s s",
	CSVClient: "client", CSVAddress: "address", CSVConnected: "connected", CSVBehindFor: "out of date for (s)", CSVExpectedMD5: "expected MD5",
	StateLegend: "State",
}

var chineseClients = Clients{
	ViewClients:    "查看客户端",
	ViewCallers:    "查看调用方",
	CallersOf:      "%s 的调用方",
	ClientsOf:      "%s 的客户端",
	Calls:          "依赖",
	HasAll:         "已收到所有变更。",
	ConnectedCount: "%s 个客户端已连接。",
	LackChanges:    "%s 个尚未收到变更。",
	Title:          "客户端", Applications: "应用", AppsAndServices: "应用与服务",
	Client: "客户端", Labels: "标签", Transport: "连接方式",
	State: "状态", MD5: "客户端 MD5", Push: "上次推送", Ack: "上次确认", Actions: "操作",
	NoApp: "未命名",
	GRPC:  "gRPC 长连接", HTTP: "HTTP 长轮询",
	Canary:  "灰度版本 %s",
	Polling: "轮询中", BetweenPolls: "等待下次轮询",
	Filter: "地址、应用、SDK 或标签", AllStates: "全部状态", NotInSync: "未收到", OnlyCanary: "灰度版本",
	AllTransports: "全部连接方式",
	MissingNodes:  "部分节点无响应，未包含以下节点的数据：%s。", Node: "节点",
	AllInSync: "%s 个客户端均已收到。", SomeInSync: "已收到 %s/%s。",
	AllInSyncAfter:     "%s 个客户端均已收到，用时 %s。",
	PublishedNoClients: "当前没有客户端读取它。", Superseded: "已有更新的版本发布，本页显示新版本的状态。",
	NoListeners: "暂无客户端", NoListenersText: "客户端监听该配置后会显示在这里。", NoListenersAction: "查看示例代码",
	NoneFound: "没有匹配的客户端", NoneFoundText: "已连接的客户端均不符合筛选条件。", ShowAll: "显示全部",
	NotifyAll: "通知 %s 个客户端", Notify: "通知", NotifyClient: "通知 %s",
	Notified: "已通知 %s 个客户端。", NotifiedNone: "无需通知：所有已连接的客户端均已收到。",
	Attempts: "已通知 %s 次。",
	None:     "没有已连接的客户端", NoneText: "应用建立连接、轮询或发送心跳后会显示在这里。", NoneAction: "接入应用",
	Configs:        "配置",
	ClientsUnknown: "客户端未知", ClientsUnknownText: "未响应的节点上可能有客户端连接。",
	OnMissingNodes: "连接到 %s（无响应）的主机", AndOnMissingNodes: "%s 以及连接到 %s（无响应）的主机",
	Unknown: "未知", Incomplete: "数据不完整",
	LastSeen: "最近活动", SameAddress: "同一地址的其他客户端",
	BehindCount: "%s 项变更未收到",
	ID:          "客户端 ID", Address: "地址", Socket: "连接地址", App: "应用", SDK: "SDK 版本", Tag: "标记",
	Via: "经由 %s", Connected: "连接时间", ConnectedNow: "已连接",
	Timeline:     "事件",
	NotConnected: "客户端未连接", NotConnectedText: "客户端已断开连接或停止轮询，重新连接后会分配新的 ID。",
	NotFound: "未找到客户端", NotFoundText: "客户端可能连接在无响应的节点上。",
	Ago: "%s前", Seconds: "%s 秒",
	CSVClient: "客户端", CSVAddress: "地址", CSVConnected: "连接时间", CSVBehindFor: "未同步时长（秒）", CSVExpectedMD5: "期望的 MD5",
	StateLegend: "状态",
}
