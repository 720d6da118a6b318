package i18n

// Services contains the texts about services and instances. If a text has placeholders, the
// comment next to it lists their values.
type Services struct {
	Delete                                                string
	Title, New                                            string
	Count                                                 string // services
	Name, Group, AllOwners                                string
	Instances                                             string
	Ephemeral, Persistent, EphemeralHint, PersistentHint  string
	ProtectedText                                         string
	HoldTitle, EndHold, EndHoldTitle, EndHoldText         string
	HoldText                                              string // number of instances, duration
	HoldEnded                                             string // number of instances
	NotFound, NotFoundText                                string
	DeleteTitle, DeleteText                               string
	DeleteStays                                           string
	Deleted, Created, Saved                               string // Deleted, Created: name
	Create, KindLabel                                     string
	GroupHint, NameHint                                   string
	Exists, Required, BadName                             string
	Address, State, Weight, Metadata                      string
	RegisteredBy, LastBeat                                string
	FilterInstances, AnyState                             string
	Online, Offline, Overridden                           string
	Unhealthy                                             string
	ClusterOf                                             string // name
	RegisteredWeight                                      string // registered weight
	OfflineBy, DrainedBy                                  string // user, time
	OfflineItself                                         string
	KeepServing                                           string // number of instances
	NoneServing                                           string
	ChangedBy                                             string // user, time ago
	Add                                                   string
	NoInstanceFound                                       string
	TakeOffline, TakeOnline, TakeOfflineOf, TakeOnlineOf  string // TakeOfflineOf, TakeOnlineOf: instance
	IsOffline, IsOnline                                   string // instance
	ManyOffline, ManyOnline, ManyReset, ManyDrain         string // number of instances
	OfflineMany, DrainMany, DrainOf                       string // OfflineMany, DrainMany: number; DrainOf: instance
	OfflineText, CallsLeft                                string // CallsLeft: duration
	Undone, UndoTitle, UndoButton                         string
	NotAsShown, ApplyAnyway                               string
	FieldsStale                                           string // fields with their current values
	Selected                                              string // number of instances
	DrainText, DrainOver, DrainWait                       string
	DrainBad, DrainOnly                                   string
	Draining                                              string // instance
	DrainingUntil                                         string // duration
	DrainStop, DrainStopped, DrainButton                  string
	RemovedAgo                                            string // time ago
	InstanceUnknown, NotRegistered                        string
	By                                                    string // client
	OtherClients                                          string
	OverrideText                                          string
	AsRegistered, AsRegisteredIs                          string // AsRegisteredIs: value
	NotFoundNear                                          string // service, its namespace and group
	WeightHint, MetadataHint                              string
	WeightBad, PortBad, MetadataBad                       string
	MetadataLong                                          string // maximum number of characters
	OverrideReset, OverrideSaved                          string // OverrideSaved: instance
	OverrideCleared                                       string // instance
	OverrideStale                                         string // user, time ago, current override
	OverrideResetStale                                    string
	AddTitle, AddText                                     string
	Added                                                 string // instance
	Port, Cluster, ClusterHint, WrongKind                 string
	Remove, RemoveTitle, RemoveText                       string
	Removed, Restored                                     string // instance
	MarkHealthy, MarkUnhealthy                            string
	HealthUpdated                                         string // instance
	Since, Beats                                          string
	BeatTimes                                             string // interval, timeout and delete timeout
	ThresholdLabel, ThresholdHint                         string
	ThresholdBad, ServiceMetadataHint                     string
	OwnerHint                                             string
	OwnerTwice                                            string // other owner
	Selector, SelectorNone, SelectorLabel, SelectorHint   string
	Expression, SelectorBad, ExpressionUnused             string
	SettingsBy                                            string // user, time ago
	NoCheckYet                                            string
	ClustersTitle, ClustersText, Checker                  string
	CheckTCP, CheckHTTP, CheckMySQL, CheckGRPC, CheckNone string
	CheckPort, CheckPortHint, UseInstancePort             string
	CheckPath, CheckHeaders, CheckHeadersHint             string
	CheckExpected, CheckUser, CheckPassword               string
	CheckPortMissing, CheckExpectedBad                    string
	CheckFieldUnused                                      string // field
	CheckPasswordHint, CheckCommand                       string
	NewCluster, EphemeralChecks                           string
	ClusterSaved                                          string // name
	ClientBeats, ClientPersistent, ClientUDP              string
	Service                                               string
	EventNames                                            InstanceEvents
	EventDetails                                          InstanceDetails
}

// InstanceEvents contains the names of instance events.
type InstanceEvents struct {
	Registered, Reregistered, Unhealthy, Healthy, Removed, Probed, Overridden, OverrideCleared string
	TakenOffline, BroughtOnline, DrainStarted, DrainStopped, Drained                           string
}

// InstanceDetails contains the details of instance events. If a text has placeholders, the comment next to it
// lists their values.
type InstanceDetails struct {
	NoBeat              string // duration
	ConnectionClosed    string // reason
	ConnectionLost      string
	ClosedAfterLoss     string
	Deregistered        string
	RegisteredUnhealthy string
	Replaced            string
	WeightReset         string
	MetadataReset       string
	MetadataEdited      string
	Weight              string // value
	Keys                string // number of keys
	DrainedWithin       string // duration
	Seconds             string // number of seconds
	OfflineLater        string // duration
	Disabled, Enabled   string
	// BecameUnhealthy and BecameHealthy describe health changes, IDChanged a changed instanceId.
	BecameUnhealthy, BecameHealthy, IDChanged string
	OneRegistrationEnded                      string // why it ended, client of the remaining registration
	NodeDown                                  string // node
	Unknown, DeregisteredElsewhere            string
	Reconnected                               string
	OwnerChanged                              string // node
	SwitchedServer, StoppedPolling            string
	AddressReused                             string
}

var englishServices = Services{
	NotAsShown:       "Nothing was changed, because the state has changed in the meantime. Check the current state, and try again.",
	ApplyAnyway:      "Your changes are not applied yet. Apply again to take this instance out of service anyway.",
	FieldsStale:      "Another user has saved other values: %s. Your changes are not saved yet. Save again to overwrite them.",
	DrainOnly:        "Nothing was changed, because the durations apply only to a drain. Select Drain, or reset the durations.",
	ExpressionUnused: "An expression needs the selector By label. Select it, or clear this field.",
	CheckPortMissing: "Enter a port, or check the port of each instance.",
	CheckExpectedBad: "Enter an HTTP status from 100 to 599.",
	CheckFieldUnused: "Nothing was saved, because this type of health check doesn't use the field %s. Select another type, or save again.",

	Delete: "Delete service",
	Title:  "Services", New: "New service", Count: "%s service{|s}",
	Name: "Name", Group: "Group", AllOwners: "All owners",
	Instances: "Instances",
	Ephemeral: "Ephemeral", Persistent: "Persistent", EphemeralHint: "Removed when the application disconnects or stops sending heartbeats", PersistentHint: "Kept until deleted; the server checks their health",
	HoldTitle: "Many instances fell silent at once.",
	HoldText:  "The network may be at fault, so callers keep %s silent instance{|s} as healthy for up to %s.",
	EndHold:   "End hold", EndHoldTitle: "End the hold?", HoldEnded: "Ended the hold of %s instance{|s}.",
	EndHoldText:   "Callers in all namespaces lose the silent instances. End the hold only if these instances are really down.",
	ProtectedText: "Protection is active: too few instances are healthy, so callers get all as healthy.",
	NotFound:      "Service not found", NotFoundText: "Services without instances or settings are removed automatically after a minute.",
	DeleteTitle: "Delete this service?", DeleteText: "Deletes its settings, clusters and instance overrides.", DeleteStays: "The service is recreated when an application registers an instance, and its callers are notified.",
	Deleted: "Deleted %s.", Created: "Created %s.", Saved: "Settings saved.",
	Create: "Create service", KindLabel: "Instance type",
	GroupHint: "Services in different groups are independent, even with the same name.", NameHint: "Name used by applications.",
	Exists: "This service already exists.", Required: "This field is required.", BadName: "Service names: up to 512 characters, without spaces, Chinese characters or @@. Group names: up to 128 letters, digits and . : _ -",
	Address: "Address", State: "State", Weight: "Weight", Metadata: "Metadata",
	RegisteredBy: "Registered by", LastBeat: "Last heartbeat",
	FilterInstances: "Address or metadata", AnyState: "Any state",
	Online: "Online", Offline: "Offline", Overridden: "Overridden",
	Unhealthy: "Unhealthy",
	ClusterOf: "Cluster %s", RegisteredWeight: "registered as %s",
	OfflineBy: "Offline · %s, %s", DrainedBy: "Drained · %s, %s", OfflineItself: "registered as offline",
	KeepServing: "%s other instance{|s} keep{s|} serving.", NoneServing: "No other instance is serving.",
	ChangedBy:       "Overridden by %s, %s",
	Add:             "Add instance",
	NoInstanceFound: "No matching instances.",
	TakeOffline:     "Take offline", TakeOnline: "Bring online", TakeOfflineOf: "Take offline: %s", TakeOnlineOf: "Bring online: %s",
	IsOffline: "%s is offline.", IsOnline: "%s is online.",
	ManyOffline: "%s instance{|s} {is|are} offline.", ManyOnline: "%s instance{|s} {is|are} online.", ManyReset: "Reset %s instance{|s} to their registered values.", ManyDrain: "Draining %s instance{|s}.",
	OfflineMany: "Take %s instance{|s} offline", DrainMany: "Drain %s instance{|s}", DrainOf: "Drain: %s",
	OfflineText: "Offline instances stay offline until you bring them online again, even if they re-register.",
	CallsLeft:   "Calls end in %s",
	Undone:      "Change undone.", UndoTitle: "Undo this change?", UndoButton: "Undo",
	Selected:  "%s selected",
	DrainText: "Reduces the weight to 0, then takes the instance offline. The drain continues after a restart.", DrainOver: "Ramp down over (seconds)", DrainWait: "Grace period (seconds)",
	DrainBad: "Enter whole numbers from 0 to 604,800 seconds (7 days).",
	Draining: "Draining %s.", DrainingUntil: "Draining, offline in %s", DrainStop: "Stop draining", DrainStopped: "Draining stopped. The original weight is restored.", DrainButton: "Start draining",
	RemovedAgo: "Removed %s", InstanceUnknown: "This instance is not registered, and no events are recorded.", NotRegistered: "Not registered",
	By: "by %s", OtherClients: "Also registered by",
	OverrideText: "Overrides what the application registers, even after it re-registers.",
	AsRegistered: "As registered", AsRegisteredIs: "As registered: %s",
	NotFoundNear: "%s has instances in %s.",
	WeightHint:   "Stays after the instance registers again. Some clients ignore weights: to stop all calls, take the instance offline.", MetadataHint: "JSON object with string values, merged over the registered metadata.",
	WeightBad:     "Enter a weight from 0 to 10,000, such as 2 or 0.5.",
	PortBad:       "Enter a port from 0 to 65,535.",
	MetadataBad:   "Enter a JSON object whose values are strings, numbers or booleans.",
	MetadataLong:  "Keys and values must not exceed %s characters in total.",
	OverrideReset: "Reset overrides", OverrideSaved: "Updated %s.", OverrideCleared: "Reset %s to its registered values.",
	OverrideStale:      "%s changed this instance %s, after you opened the page: %s. Your changes are not applied yet. Apply again to overwrite.",
	OverrideResetStale: "The overrides were reset after you opened the page. Your changes are not applied yet. Apply again to set them.",
	AddTitle:           "Add persistent instance", AddText: "Kept until deleted; the server checks its health.",
	Added: "Added %s.", Port: "Port", Cluster: "Cluster", ClusterHint: "Letters, digits and -. Default: DEFAULT.", WrongKind: "This service has ephemeral instances, which applications register themselves. A service cannot mix instance types.",
	Remove: "Remove instance", RemoveTitle: "Remove this instance?", RemoveText: "Callers no longer receive this instance.", Removed: "Removed %s.", Restored: "Restored %s.",
	MarkHealthy: "Mark healthy", MarkUnhealthy: "Mark unhealthy", HealthUpdated: "Updated the health of %s.",
	Since: "Registered", Beats: "Heartbeats", BeatTimes: "Every %s; unhealthy after %s, removed after %s",
	ThresholdLabel: "Protection threshold", ThresholdHint: "0 to 1. When the share of healthy instances drops to this value, clients receive all instances as healthy. 0 disables protection.",
	ThresholdBad: "Enter a threshold from 0 to 1.", ServiceMetadataHint: "JSON object with string values.",
	OwnerHint: "Team responsible for this service.", OwnerTwice: "The metadata has another owner: %s. Remove it there.",
	Selector: "Selector", SelectorNone: "None: clients receive all instances", SelectorLabel: "By label", SelectorHint: "Example: CONSUMER.label.zone = PROVIDER.label.zone returns only instances in the client's zone.",
	Expression: "Expression", SelectorBad: "Invalid expression. Expected CONSUMER.label.A = PROVIDER.label.A, with several joined by &.",
	SettingsBy:    "Settings by %s, %s",
	NoCheckYet:    "None yet",
	ClustersTitle: "Clusters and health checks", ClustersText: "Health checks for persistent instances, per cluster.", Checker: "Health check",
	CheckTCP: "TCP connection", CheckHTTP: "HTTP request", CheckMySQL: "MySQL statement", CheckGRPC: "gRPC health protocol", CheckNone: "None: set manually",
	CheckPort: "Health check port", CheckPortHint: "Used unless the instance port is checked.", UseInstancePort: "Check the port of each instance",
	CheckPath: "Path", CheckHeaders: "Headers", CheckHeadersHint: "name:value|name:value", CheckExpected: "Expected status", CheckUser: "User", CheckPassword: "Password",
	CheckPasswordHint: "Leave empty to keep the current password.", CheckCommand: "Statement", NewCluster: "Add cluster",
	EphemeralChecks: "The health of ephemeral instances depends on their connection or heartbeats.", ClusterSaved: "Saved cluster %s.",
	ClientBeats: "HTTP heartbeats", ClientPersistent: "Persistent instances", ClientUDP: "UDP push",
	Service: "Service",
	EventNames: InstanceEvents{
		Registered: "Registered", Reregistered: "Re-registered", Unhealthy: "Unhealthy", Healthy: "Healthy", Removed: "Removed",
		Probed: "Health check", Overridden: "Overridden", OverrideCleared: "Override removed",
		TakenOffline: "Taken offline", BroughtOnline: "Brought online",
		DrainStarted: "Drain started", DrainStopped: "Drain stopped", Drained: "Drained",
	},
	EventDetails: InstanceDetails{
		NoBeat: "no heartbeat for %s", ConnectionClosed: "connection closed: %s", ConnectionLost: "connection lost", Deregistered: "deregistered", RegisteredUnhealthy: "registered as unhealthy",
		ClosedAfterLoss: "because the connection was lost",
		Replaced:        "replaced by the client's new registration", Weight: "weight %s", Keys: "%s metadata key{|s}",
		WeightReset: "weight reset", MetadataReset: "metadata reset", MetadataEdited: "metadata edited",
		Seconds: "%s s", DrainedWithin: "draining over %s", OfflineLater: "offline %s later", Disabled: "online → offline", Enabled: "offline → online",
		BecameUnhealthy: "healthy → unhealthy", BecameHealthy: "unhealthy → healthy", IDChanged: "instance ID changed",
		OneRegistrationEnded: "one of two registrations ended (%s); showing the one by %s", NodeDown: "node %s went down, and the client did not reconnect",
		Unknown: "client no longer connected to its node", DeregisteredElsewhere: "deregistered on another node", Reconnected: "client reconnected",
		OwnerChanged: "client moved to node %s", SwitchedServer: "client switched to another server", StoppedPolling: "client stopped polling",
		AddressReused: "another service registered at its address",
	},
}

var chineseServices = Services{
	NotAsShown:       "状态在此期间已发生变化，未做任何修改。请确认当前状态后重试。",
	ApplyAnyway:      "您的修改尚未生效。再次保存将使该实例停止提供服务。",
	FieldsStale:      "其他用户已保存了不同的值：%s。您的修改尚未保存，再次保存将覆盖对方的修改。",
	DrainOnly:        "时长仅适用于优雅下线，未做任何修改。请选择“优雅下线”，或恢复默认时长。",
	ExpressionUnused: "表达式仅适用于按标签的选择器。请选择该选择器，或清空此项。",
	CheckPortMissing: "请输入端口，或改为检查各实例的端口。",
	CheckExpectedBad: "请输入 100 到 599 之间的 HTTP 状态码。",
	CheckFieldUnused: "该健康检查类型不使用“%s”，未保存任何内容。请选择其他类型，或再次保存。",

	Delete: "删除服务",
	Title:  "服务", New: "新建服务", Count: "%s 个服务",
	Name: "名称", Group: "Group", AllOwners: "全部负责团队",
	Instances: "实例",
	Ephemeral: "临时实例", Persistent: "持久化实例", EphemeralHint: "应用断开连接或停止发送心跳后自动移除", PersistentHint: "手动移除前一直保留，由服务器进行健康检查",
	HoldTitle: "大量实例同时失联。",
	HoldText:  "可能是网络故障，因此 %s 个失联实例仍作为健康实例提供给调用方，最多再保留 %s。",
	EndHold:   "结束保留", EndHoldTitle: "结束实例保留？", HoldEnded: "已结束对 %s 个实例的保留。",
	EndHoldText:   "所有命名空间的调用方都将失去这些失联实例。请确认它们确实已停止后再结束保留。",
	ProtectedText: "已触发保护阈值：健康实例过少，调用方会收到全部实例并视为健康。",
	NotFound:      "服务不存在", NotFoundText: "既没有实例也没有设置的服务会在一分钟后自动删除。",
	DeleteTitle: "删除该服务？", DeleteText: "将删除该服务的设置、集群以及对实例的手动修改。", DeleteStays: "应用再次注册实例时会重新创建该服务，并通知其调用方。",
	Deleted: "已删除 %s。", Created: "已创建 %s。", Saved: "设置已保存。",
	Create: "新建服务", KindLabel: "实例类型",
	GroupHint: "不同 Group 中的同名服务互不相关。", NameHint: "应用使用的服务名。",
	Exists: "该服务已存在。", Required: "此项必填。", BadName: "服务名最多 512 个字符，不能包含空格、汉字和 @@；Group 名最多 128 个字符，只能使用字母、数字和 . : _ -",
	Address: "地址", State: "状态", Weight: "权重", Metadata: "元数据",
	RegisteredBy: "注册方", LastBeat: "上次心跳",
	FilterInstances: "地址或元数据", AnyState: "全部状态",
	Online: "在线", Offline: "已下线", Overridden: "手动修改",
	Unhealthy: "不健康",
	ClusterOf: "集群 %s", RegisteredWeight: "注册值 %s",
	OfflineBy: "已下线 · %s，%s", DrainedBy: "已优雅下线 · %s，%s", OfflineItself: "注册时即为下线",
	KeepServing: "还有 %s 个实例在提供服务。", NoneServing: "没有其他实例在提供服务。",
	ChangedBy:       "由 %s 手动修改，%s",
	Add:             "添加实例",
	NoInstanceFound: "没有匹配的实例。",
	TakeOffline:     "下线", TakeOnline: "上线", TakeOfflineOf: "下线：%s", TakeOnlineOf: "上线：%s",
	IsOffline: "%s 已下线。", IsOnline: "%s 已上线。",
	ManyOffline: "%s 个实例已下线。", ManyOnline: "%s 个实例已上线。", ManyReset: "已将 %s 个实例重置为注册值。", ManyDrain: "正在优雅下线 %s 个实例。",
	OfflineMany: "下线 %s 个实例", DrainMany: "优雅下线 %s 个实例", DrainOf: "优雅下线：%s",
	OfflineText: "下线后，实例即使重新注册也保持下线状态，直到您手动上线。",
	CallsLeft:   "调用将在 %s后结束",
	Undone:      "已撤销。", UndoTitle: "撤销这次修改？", UndoButton: "撤销",
	Selected:  "已选择 %s 项",
	DrainText: "权重逐步降为 0，然后实例下线。重启不影响该过程。", DrainOver: "权重下降时长（秒）", DrainWait: "下线前等待（秒）",
	DrainBad: "请输入 0 到 604,800 秒（7 天）之间的整数。",
	Draining: "正在优雅下线 %s。", DrainingUntil: "优雅下线中，%s后下线", DrainStop: "取消优雅下线", DrainStopped: "已取消优雅下线，权重已恢复。", DrainButton: "开始优雅下线",
	RemovedAgo: "%s移除", InstanceUnknown: "该实例未注册，也没有事件记录。", NotRegistered: "未注册",
	By: "来自 %s", OtherClients: "其他注册客户端",
	OverrideText: "优先于应用注册的值，应用重新注册后依然有效。",
	AsRegistered: "使用注册值", AsRegisteredIs: "使用注册值：%s",
	NotFoundNear: "%s 在 %s 中有实例。",
	WeightHint:   "实例重新注册后依然有效。部分客户端会忽略权重，要停止所有调用请将实例下线。", MetadataHint: "值为字符串的 JSON 对象；与注册的元数据合并，同名键以此处为准。",
	WeightBad:     "请输入 0 到 10,000 之间的权重，例如 2 或 0.5。",
	PortBad:       "请输入 0 到 65,535 之间的端口。",
	MetadataBad:   "请输入值为字符串、数字或布尔值的 JSON 对象。",
	MetadataLong:  "键与值合计最多 %s 个字符。",
	OverrideReset: "重置为注册值", OverrideSaved: "已更新 %s。", OverrideCleared: "已将 %s 重置为注册值。",
	OverrideStale:      "在您打开页面后，%s 于%s修改了该实例：%s。您的修改尚未生效，再次保存将覆盖对方的修改。",
	OverrideResetStale: "在您打开页面后，该实例已重置为注册值。您的修改尚未生效，如仍需要请再次保存。",
	AddTitle:           "添加持久化实例", AddText: "手动移除前一直保留，由服务器进行健康检查。",
	Added: "已添加 %s。", Port: "端口", Cluster: "集群", ClusterHint: "字母、数字和 -，默认为 DEFAULT。", WrongKind: "该服务使用由应用注册的临时实例，同一服务不能混用实例类型。",
	Remove: "移除实例", RemoveTitle: "移除该实例？", RemoveText: "移除后，调用方不再收到该实例。", Removed: "已移除 %s。", Restored: "已恢复 %s。",
	MarkHealthy: "标记为健康", MarkUnhealthy: "标记为不健康", HealthUpdated: "已设置 %s 的健康状态。",
	Since: "注册时间", Beats: "心跳", BeatTimes: "每 %s一次，%s后不健康，%s后移除",
	ThresholdLabel: "保护阈值", ThresholdHint: "0 到 1。健康实例比例降到该值时，客户端会收到全部实例，并将其视为健康实例。0 表示关闭。",
	ThresholdBad: "请输入 0 到 1 之间的保护阈值。", ServiceMetadataHint: "值为字符串的 JSON 对象。",
	OwnerHint: "负责该服务的团队。", OwnerTwice: "元数据中有另一个 owner：%s。请先在元数据中删除。",
	Selector: "服务路由类型", SelectorNone: "无：客户端收到全部实例", SelectorLabel: "标签", SelectorHint: "示例：CONSUMER.label.zone = PROVIDER.label.zone 仅返回与客户端 zone 相同的实例。",
	Expression: "表达式", SelectorBad: "表达式无效。格式为 CONSUMER.label.A = PROVIDER.label.A，多个条件以 & 连接。",
	SettingsBy:    "由 %s 设置，%s",
	NoCheckYet:    "暂无",
	ClustersTitle: "集群与健康检查", ClustersText: "按集群设置持久化实例的健康检查。", Checker: "健康检查",
	CheckTCP: "TCP 连接", CheckHTTP: "HTTP 请求", CheckMySQL: "MySQL 语句", CheckGRPC: "gRPC 健康检查协议", CheckNone: "无：手动设置",
	CheckPort: "健康检查端口", CheckPortHint: "未选择检查实例端口时使用。", UseInstancePort: "检查每个实例的端口",
	CheckPath: "路径", CheckHeaders: "请求头", CheckHeadersHint: "格式为“名称:值|名称:值”", CheckExpected: "期望的状态码", CheckUser: "用户名", CheckPassword: "密码",
	CheckPasswordHint: "留空则保留现有密码。", CheckCommand: "语句", NewCluster: "添加集群",
	EphemeralChecks: "临时实例的健康状态由连接或心跳决定。", ClusterSaved: "已保存集群 %s。",
	ClientBeats: "HTTP 心跳", ClientPersistent: "持久化实例", ClientUDP: "UDP 推送",
	Service: "服务",
	EventNames: InstanceEvents{
		Registered: "注册", Reregistered: "重新注册", Unhealthy: "变为不健康", Healthy: "恢复健康", Removed: "移除",
		Probed: "健康检查", Overridden: "手动修改", OverrideCleared: "重置为注册值",
		TakenOffline: "下线", BroughtOnline: "上线",
		DrainStarted: "开始优雅下线", DrainStopped: "停止优雅下线", Drained: "优雅下线完成",
	},
	EventDetails: InstanceDetails{
		NoBeat: "%s没有心跳", ConnectionClosed: "连接已关闭：%s", ConnectionLost: "连接中断", Deregistered: "主动注销", RegisteredUnhealthy: "注册为不健康",
		ClosedAfterLoss: "因连接中断",
		Replaced:        "被客户端的新注册替换", Weight: "权重 %s", Keys: "元数据 %s 项",
		WeightReset: "权重已重置", MetadataReset: "元数据已重置", MetadataEdited: "元数据已修改",
		Seconds: "%s 秒", DrainedWithin: "在 %s内优雅下线", OfflineLater: "%s后下线", Disabled: "在线 → 已下线", Enabled: "已下线 → 在线",
		BecameUnhealthy: "健康 → 不健康", BecameHealthy: "不健康 → 健康", IDChanged: "实例 ID 已改变",
		OneRegistrationEnded: "两个注册之一已结束（%s），现显示 %s 的注册", NodeDown: "节点 %s 已宕机，且客户端没有重新连接",
		Unknown: "客户端已不在原节点上", DeregisteredElsewhere: "已在其他节点注销", Reconnected: "客户端重新连接",
		OwnerChanged: "客户端已迁移到节点 %s", SwitchedServer: "客户端已切换到其他服务器", StoppedPolling: "客户端停止轮询",
		AddressReused: "其他服务已在该地址注册",
	},
}
