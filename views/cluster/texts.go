package cluster

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of the cluster page. If a text has placeholders, the comment next to it lists
// their values.
type Texts struct {
	Title                                   string
	ClientsCounted                          string // placeholder: time
	Nodes, Node, ThisNode                   string
	ID, Addresses, State                    string
	Leader, Follower, Candidate, Starting   string
	Term, Committed, Applied, Written       string
	WrittenNote, AppliedNote, CommittedNote string
	LastContact, Itself                     string
	Version, Uptime                         string
	RoundTrip                               string
	Memory, Disk, DiskOf                    string // DiskOf: free, total
	Database, Log, LogEntries               string // LogEntries: index of the last entry
	Snapshot, SnapshotNone, SnapshotAt      string // SnapshotAt: index
	SnapshotAge                             string // index, time ago
	Fsync, FsyncNote, FsyncUnknown          string // FsyncNote: number of fsyncs, number of writes
	Storage, StorageText                    string
	DatabaseUp                              string
	Revision, Configs                       string

	// Health of the server.
	Healthy, Degraded, Down, Separator string
	MembersUp                          string // members up, members
	ReadOnly, ReadOnlyText             string
	RunningReadOnly, Runbook           string
	AtRisk                             string
	IsHealthy                          string
	IsDegraded                         string
	NeedsAttention                     string
	ServerIsHealthy                    string
	ServerNeedsAttention               string
	HasNoQuorum                        string
	HasNoLeader                        string
	IsReadOnly, HasNoDatabase          string
	IsNotReady                         string
	OnlyNode                           string
	NodesUp                            string // nodes up, nodes
	OneNodeUp                          string // nodes
	WritesNeed                         string // quorum
	ToleratesNone                      string
	ToleratesOne                       string
	Tolerates                          string // nodes
	ToleratesAll                       string
	NoQuorum, NoQuorumText             string // NoQuorum: MembersUp, quorum
	NoLeader, NoLeaderText             string

	// Problems that need attention.
	ProblemOf string // node, problem

	// Short causes of a node's state.
	Slow, SlowDisk, DiskLow, DiskUnusable, Lagging string
	Unstable                                       string
	Refused                                        string
	CutOff, LinkDown, NoDatabase, NotReady, Full   string

	Since string // time

	// The following texts are only used if there are several nodes.
	NonVoter                                string
	DownFor                                 string // duration
	Error                                   string
	Lag                                     string
	LagNote                                 string
	ContactAgo                              string // duration
	ContactNever, ContactNoLeader           string
	Checksum, ChecksumSame, ChecksumDiffers string // ChecksumSame, ChecksumDiffers: revision
	ChecksumOther, ChecksumNote             string
	Clients                                 string
	Reached, NotReached                     string // Reached: round-trip time in ms
	Unknown                                 string
	Transfer, TransferTitle                 string // TransferTitle: node
	TransferText                            string
	TransferStays                           string
	Transferred                             string // node
	UnknownVoter                            string

	BackupTab                             string
	Backup, BackupText, BackupDownload    string
	Support, SupportText, SupportDownload string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title: "Cluster",
	Nodes: "Nodes", Node: "Node",
	Healthy: "Healthy", Degraded: "Degraded", Down: "Down", Separator: ": ",
	MembersUp:            "%s of %s node{|s} up",
	AtRisk:               "One more failure stops writes.",
	IsHealthy:            "The cluster is healthy.",
	IsDegraded:           "The cluster is degraded.",
	NeedsAttention:       "The cluster needs attention.",
	ServerIsHealthy:      "The server is healthy.",
	ServerNeedsAttention: "The server needs attention.",
	HasNoQuorum:          "This node has no quorum.",
	HasNoLeader:          "This node has no leader.",
	IsReadOnly:           "This node is read-only.",
	HasNoDatabase:        "No node reaches the database.",
	IsNotReady:           "This node is not ready.",
	OnlyNode:             "It is a single node. If it fails, changes stop until it is back.",
	NodesUp:              "%s of %s nodes are up.",
	OneNodeUp:            "1 of %s nodes is up.",
	WritesNeed:           "Writes need %s.",
	ToleratesNone:        "Writes stop if one fails.",
	ToleratesOne:         "Writes continue if one fails.",
	Tolerates:            "Writes continue if %s fail.",
	ToleratesAll:         "Writes continue while one of them reaches the database.",
	NoQuorum:             "no quorum, %s, %s required", NoQuorumText: "This node is read-only and may serve stale data.",
	ReadOnly: "Read-only", ReadOnlyText: "Discovery and reads still work. Data may be out of date.",
	RunningReadOnly: "Running, read-only", Runbook: "Open runbook",
	NoLeader: "no leader", NoLeaderText: "Reads continue. Writes wait for a new leader.",
	ProblemOf: "%s: %s",
	DownFor:   "for %s", ContactNoLeader: "No leader",
	ThisNode: "this node", ClientsCounted: "Clients were counted at %s.",
	ID: "Node ID", Addresses: "Addresses", State: "State",
	Leader: "Leader", Follower: "Follower", Candidate: "Candidate", Starting: "Starting",
	Term: "Term", Committed: "Committed index", Applied: "Applied index", Written: "Database index",
	WrittenNote: "Last log entry written to the database. It usually follows within 250 ms.", AppliedNote: "Last log entry visible on this node.", CommittedNote: "Last log entry stored on a quorum.",
	LastContact: "Last contact", Itself: "This node",
	Version: "Version", Uptime: "Uptime",
	RoundTrip: "Round trip",
	Memory:    "Memory", Disk: "Disk", DiskOf: "%s of %s free",
	Database: "Database", Log: "Raft log", LogEntries: "last index %s",
	Snapshot: "Snapshot", SnapshotNone: "None", SnapshotAt: "index %s", SnapshotAge: "index %s, %s",
	Fsync: "Fsync p99", FsyncNote: "%s fsync{|s} for %s write{|s}", FsyncUnknown: "No recent writes",
	DatabaseUp: "Connected",
	Storage:    "Storage", StorageText: "Embedded: Raft log and SQLite",
	Revision: "Revision", Configs: "Configurations",

	Slow: "Slow", SlowDisk: "Slow disk", DiskLow: "Disk almost full", DiskUnusable: "Disk full or lost", Lagging: "Lagging", Unstable: "Unstable",
	Refused: "Refused", CutOff: "Cut off", LinkDown: "Link down", NoDatabase: "No database", NotReady: "Not ready", Full: "Refuses new clients",

	Since: "since %s",

	NonVoter: "Joining",
	Error:    "Error",
	Lag:      "Lag", LagNote: "Committed log entries that this node has not applied yet.",
	ContactAgo: "%s ago", ContactNever: "Never",
	Checksum: "Configuration checksum", ChecksumSame: "Matches this node at revision %s", ChecksumDiffers: "Mismatch with this node at revision %s", ChecksumOther: "Not compared yet",
	ChecksumNote: "Compared every 10 seconds at the same revision.",
	Clients:      "Clients",
	Reached:      "%s ms", NotReached: "No response", Unknown: "Unknown",
	Transfer: "Make leader", TransferTitle: "Transfer leadership to %s?", TransferText: "Writes pause for a few hundred milliseconds.", TransferStays: "Clients stay connected and can read.",
	Transferred:  "%s is now the leader.",
	UnknownVoter: "Unknown voter",

	BackupTab: "Backup and encryption",
	Backup:    "Backup", BackupText: "One file with configurations, history, namespaces, users and persistent instances. Restore it with nacre restore FILE.",
	BackupDownload: "Download backup",
	Support:        "Support bundle", SupportText: "Recent logs, status, settings and metrics of each node. Has names and addresses, but no passwords, keys or configuration contents.",
	SupportDownload: "Download bundle",
}

var chinese = Texts{
	Title: "集群管理",
	Nodes: "节点列表", Node: "节点",
	Healthy: "健康", Degraded: "降级", Down: "不可用", Separator: "：",
	MembersUp:            "%s/%s 个节点在线",
	AtRisk:               "再有一个节点故障，将无法写入。",
	IsHealthy:            "集群运行正常。",
	IsDegraded:           "集群已降级。",
	NeedsAttention:       "集群有问题需要处理。",
	ServerIsHealthy:      "服务器运行正常。",
	ServerNeedsAttention: "服务器有问题需要处理。",
	HasNoQuorum:          "本节点无法连接过半节点。",
	HasNoLeader:          "本节点没有 Leader。",
	IsReadOnly:           "本节点只读。",
	HasNoDatabase:        "所有节点都无法连接数据库。",
	IsNotReady:           "本节点未就绪。",
	OnlyNode:             "当前为单节点。如果它发生故障，恢复之前将无法变更。",
	NodesUp:              "%s/%s 个节点在线。",
	OneNodeUp:            "1/%s 个节点在线。",
	WritesNeed:           "写入至少需要 %s 个。",
	ToleratesNone:        "任一节点故障都将无法写入。",
	ToleratesOne:         "一个节点故障时仍可写入。",
	Tolerates:            "%s 个节点故障时仍可写入。",
	ToleratesAll:         "只要有一个节点能连接数据库，就可以写入。",
	NoQuorum:             "未过半数，%s，至少需要 %s 个", NoQuorumText: "本节点只读，数据可能过时。",
	ReadOnly: "只读", ReadOnlyText: "服务发现和读取仍然可用，数据可能过时。",
	RunningReadOnly: "运行中，只读", Runbook: "查看应急手册",
	NoLeader: "没有 Leader", NoLeaderText: "读取正常，写入需等待新的 Leader。",
	ProblemOf: "%s：%s",
	DownFor:   "已持续 %s", ContactNoLeader: "没有 Leader",
	ThisNode: "本节点", ClientsCounted: "客户端统计于 %s。",
	ID: "节点 ID", Addresses: "地址", State: "状态",
	Leader: "Leader", Follower: "Follower", Candidate: "Candidate", Starting: "启动中",
	Term: "任期", Committed: "已提交索引", Applied: "已应用索引", Written: "数据库索引",
	WrittenNote: "已写入数据库的最后一条日志，延迟通常不超过 250 毫秒。", AppliedNote: "该节点可读取的最后一条日志。", CommittedNote: "已由过半节点持久化的最后一条日志。",
	LastContact: "最近通信", Itself: "本节点",
	Version: "版本", Uptime: "运行时间",
	RoundTrip: "往返时间",
	Memory:    "内存", Disk: "磁盘", DiskOf: "剩余 %s，共 %s",
	Database: "数据库", Log: "Raft 日志", LogEntries: "最新索引 %s",
	Snapshot: "快照", SnapshotNone: "无", SnapshotAt: "索引 %s", SnapshotAge: "索引 %s，%s",
	Fsync: "落盘（fsync）p99", FsyncNote: "落盘 %s 次，共 %s 次写入", FsyncUnknown: "最近没有写入",
	DatabaseUp: "已连接",
	Storage:    "存储", StorageText: "内嵌存储：Raft 日志与 SQLite",
	Revision: "版本号", Configs: "配置数",

	Slow: "响应缓慢", SlowDisk: "磁盘缓慢", DiskLow: "磁盘将满", DiskUnusable: "磁盘已满或丢失", Lagging: "复制落后", Unstable: "不稳定",
	Refused: "被拒绝", CutOff: "已隔离", LinkDown: "链路中断", NoDatabase: "数据库不可用", NotReady: "未就绪", Full: "拒绝新客户端",

	Since: "自 %s 起",

	NonVoter: "加入中",
	Error:    "错误",
	Lag:      "复制延迟", LagNote: "已提交但该节点尚未应用的日志条目。",
	ContactAgo: "%s前", ContactNever: "从未",
	Checksum: "配置校验和", ChecksumSame: "与本节点一致（版本 %s）", ChecksumDiffers: "与本节点不一致（版本 %s）", ChecksumOther: "尚未对比",
	ChecksumNote: "每 10 秒在同一版本上对比一次。",
	Clients:      "客户端",
	Reached:      "%s 毫秒", NotReached: "无响应", Unknown: "未知",
	Transfer: "设为 Leader", TransferTitle: "将 Leader 转移到 %s？", TransferText: "写入会暂停几百毫秒。", TransferStays: "客户端保持连接，读取不受影响。",
	Transferred:  "%s 已成为 Leader。",
	UnknownVoter: "未知投票节点",

	BackupTab: "备份与加密",
	Backup:    "备份", BackupText: "包含配置、历史版本、命名空间、用户和持久化实例的单个文件，可用 nacre restore FILE 恢复。",
	BackupDownload: "下载备份",
	Support:        "诊断包", SupportText: "各节点近期的日志、状态、设置和指标。包含名称和地址，不含密码、密钥和配置内容。",
	SupportDownload: "下载诊断包",
}
