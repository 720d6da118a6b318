package cluster

import "github.com/nacre-server/nacre/views/i18n"

// AddTexts contains the texts for adding and replacing nodes. If a text has placeholders, the comment next to
// it lists their values.
type AddTexts struct {
	Add, AddLead                     string
	AddShared                        string // name of the database
	Replace, ReplaceLead             string // ReplaceLead: node
	ReplaceGone, ReplaceNamed        string // node
	ReplaceShared, ReplaceLost       string // node
	Single, SingleLead, SingleShared string
	SingleTitle                      string

	Changes, ChangesSame, ChangesMore string // ChangesSame, ChangesMore: members, quorum, tolerated failures
	ChangesReplace, ChangesRises      string // members, quorum, tolerated failures
	ChangesDone                       string // members, quorum, tolerated failures
	Up                                string
	ChangesNone, ChangesShared        string
	Stage, Members, Quorum, Tolerated string
	Now, OneMore, TwoMore, Both       string
	After                             string
	NoMajority                        string // members up, members, quorum
	Missing                           string // node

	Start                              string
	Address, AddressHint, AddressWrong string
	AddressOldHint                     string
	ThisAddress, ThisAddressHint       string
	Show                               string
	Loopback, LoginFrom                string
	Command, CommandThis               string // CommandThis: address
	CommandOther                       string // address
	Environment, EnvNote               string
	File, FileNote                     string
	Program, ProgramText               string // ProgramText: version
	Key, KeyFile                       string // KeyFile: path
	KeyVariable, KeyNone               string
	KeyNew, KeyNewText                 string
	Folder, FolderText                 string
	FolderThis                         string
	Database, DatabaseText             string // DatabaseText: database, variable
	Certificate                        string
	CertificateText                    string // paths of the certificate and its key
	Same                               string // environment variable
	List, ListText                     string // ListText: settings
	Files, FilesText                   string // FilesText: paths
	Own, OwnText                       string // OwnText: settings
	Tokens, TokensText                 string // TokensText: path
	Open, OpenText                     string
	OpenNode, OpenApps                 string
	OpenNodes, OpenBoth                string // OpenBoth: port
	NewNode                            string
	Joiners, JoinersText, State        string
	WaitingFor, Joins, Done            string // node
	NoneJoining, Joining               string // Joining: number
	Voter, Online, Requesting          string
	Copying                            string // applied entries, all entries
	Offline, Refused, Starting         string
	Old, OldWait, OldItself            string
	OldDone, OldShared, OldNoLeader    string
}

var addTexts = i18n.Add(&englishAdd, &chineseAdd)

// AddTextsIn returns the texts in the language of w.
func AddTextsIn(w *i18n.Words) *AddTexts { return addTexts.In(w) }

var englishAdd = AddTexts{
	Add: "Add node", AddLead: "Start Nacre on another machine with the settings below. It copies the data and joins the cluster without downtime.",
	AddShared: "Start Nacre on another machine with the database %s. It joins the cluster automatically.",
	Replace:   "Replace", ReplaceLead: "Start the new node first, then remove %s. The cluster keeps its fault tolerance.",
	ReplaceGone:   "%s is down. A new node at the same address replaces it automatically. If you use another address, remove the old node afterwards.",
	ReplaceNamed:  "%s is down. A new node with the same node-name replaces it automatically, at any address.",
	ReplaceShared: "Start the new node and stop %s, in any order.",
	ReplaceLost:   "%s is down. Start a new node with the same database, at any address.",
	Single:        "Create cluster", SingleTitle: "Create a cluster",
	SingleLead:   "This server becomes the first node and keeps its data. Other nodes start with an empty data folder. Three nodes tolerate one failure.",
	SingleShared: "All nodes use the same database. Two nodes tolerate one failure.",

	Changes: "Fault tolerance", ChangesSame: "With %s voter{|s}, the quorum is %s and the fault tolerance is %s: no improvement. Add two nodes instead.",
	ChangesMore:    "With %s voter{|s}, the quorum is %s and the fault tolerance is %s.",
	ChangesReplace: "Until you remove the old node, there are %s voter{|s}, the quorum is %s and the fault tolerance is %s.",
	ChangesRises:   "With %s voter{|s}, the quorum rises to %s, and the fault tolerance stays %s.",
	ChangesDone:    "The cluster has %s voter{|s}, a quorum of %s and a fault tolerance of %s.",
	ChangesNone:    "No node can join until the cluster has a quorum again.",
	Up:             "Up",
	ChangesShared:  "There is no quorum: every node accepts writes while it can reach the database, and clients are spread across all nodes.",
	Stage:          "Stage", Members: "Voters", Quorum: "Quorum", Tolerated: "Tolerated failures",
	Now: "Now", OneMore: "With one more node", TwoMore: "With two more nodes", Both: "Before the old node is removed", After: "After the replacement",
	NoMajority: "No quorum: %s of %s node{|s} up, %s required. Start the missing nodes before you add one.",
	Missing:    "%s is down but still counts as a voter. If it does not return, replace it instead of adding a node.",

	Start:   "Start the new node",
	Address: "Address of the new node", AddressHint: "Host and port reachable by other nodes and applications", AddressWrong: "Enter a host and a port from 1001 to 64534, such as 10.0.0.4:8848.",
	AddressOldHint: "Address of the old node, or a new one",
	ThisAddress:    "Address of this server", ThisAddressHint: "Host and port reachable by other nodes and applications",
	Show: "Show settings", Loopback: "Other machines cannot reach a loopback address.",
	LoginFrom: "Applications must log in on non-loopback addresses. Create a user for them first, or set --insecure temporarily.",
	Command:   "Command", CommandThis: "Restart this server as %s", CommandOther: "Start %s and each other node with its own address",
	Environment: "Environment", EnvNote: "For a systemd EnvironmentFile. Start with: nacre serve",
	File: "Settings file", FileNote: "Save as nacre.yaml. Start with: nacre serve --config nacre.yaml",
	Program: "Version", ProgramText: "Nacre %s, the same as this node",
	Key: "Cluster key", KeyFile: "Copy the file %s to the new machine", KeyVariable: "NACRE_CLUSTER_KEY, the same as on this node",
	KeyNone: "None: anyone who can reach the ports can join this cluster",
	KeyNew:  "Create cluster key", KeyNewText: "Nodes authenticate each other with this key. Copy the file to every machine and keep it secret.",
	Folder: "Data folder", FolderText: "Empty, on a local disk", FolderThis: "Keep the data folder of this server; start the others with an empty one",
	Database: "Database", DatabaseText: "%s, set in %s, the same as on this node", Same: "Use the same %s as the existing nodes.",
	Certificate: "Certificate", CertificateText: "Valid for the address of the new machine: certificate in %s, private key in %s",
	List: "Member list", ListText: "Add the new node to %s. Nodes use this list when they start with an empty data folder",
	Files: "Files", FilesText: "Copy to the same paths on the new machine: %s",
	Own: "Own settings", OwnText: "Not copied from this node, because each node needs its own value: %s",
	Tokens: "Access tokens", TokensText: "Copy %s to the data folders of the other nodes so that existing access tokens stay valid",
	Open: "Required ports", OpenText: "All nodes must reach each other's cluster ports. All ports use TCP.",
	OpenNode: "Node", OpenApps: "Applications and browsers", OpenNodes: "Other nodes", OpenBoth: "%s (TCP and UDP)", NewNode: "New node",
	Joiners: "Nodes", State: "State", JoinersText: "If a node does not appear within a few seconds, check its log.",
	WaitingFor: "Waiting for %s.", Joins: "%s is joining.", Done: "%s has joined the cluster.",
	NoneJoining: "No nodes are joining.", Joining: "Nodes that are joining: %s",
	Voter: "Voter", Online: "Online", Requesting: "Requesting to join", Copying: "Copying data: %s of %s entr{y|ies}",
	Offline: "Offline", Refused: "Refused", Starting: "Starting",
	Old: "Remove old node", OldWait: "Wait until the new node is a voter. Removing the old node earlier can reduce the fault tolerance.",
	OldNoLeader: "No node can be removed until the cluster has a leader.",
	OldItself:   "Automatic once the new node is a voter.",
	OldDone:     "The old node is no longer a member. Stop it if it is still running, do not reuse its data folder, and update the member lists if the address has changed.",
	OldShared:   "Automatic: the old node is removed ten minutes after it stops, unless a member list still contains it.",
}

var chineseAdd = AddTexts{
	Add: "添加节点", AddLead: "在另一台机器上使用以下设置启动 Nacre。它会复制数据并加入集群，期间服务不中断。",
	AddShared: "使用数据库 %s 在另一台机器上启动 Nacre，它会自动加入集群。",
	Replace:   "替换", ReplaceLead: "先启动新节点，再移除 %s，集群的容错能力保持不变。",
	ReplaceGone:   "%s 已离线。相同地址的新节点会自动替换它；如使用其他地址，请随后移除旧节点。",
	ReplaceNamed:  "%s 已离线。node-name 相同的新节点会自动替换它，地址不限。",
	ReplaceShared: "启动新节点并停止 %s，先后顺序不限。",
	ReplaceLost:   "%s 已离线。请使用相同的数据库启动新节点，地址不限。",
	Single:        "组建集群", SingleTitle: "组建集群",
	SingleLead:   "本服务器成为第一个节点并保留数据，其他节点从空的数据目录启动。三个节点可容忍一个节点故障。",
	SingleShared: "所有节点使用同一个数据库。两个节点可容忍一个节点故障。",

	Changes: "容错能力", ChangesSame: "%s 个投票节点时，至少需要 %s 个在线，可容忍 %s 个节点故障，容错能力没有提升。建议添加两个节点。",
	ChangesMore:    "%s 个投票节点时，至少需要 %s 个在线，可容忍 %s 个节点故障。",
	ChangesReplace: "移除旧节点之前，有 %s 个投票节点，至少需要 %s 个在线，可容忍 %s 个节点故障。",
	ChangesRises:   "%s 个投票节点时，所需的在线节点增加到 %s 个，仍只能容忍 %s 个节点故障。",
	ChangesDone:    "集群有 %s 个投票节点，至少需要 %s 个在线，可容忍 %s 个节点故障。",
	ChangesNone:    "过半节点恢复之前，新节点无法加入。",
	Up:             "在线节点",
	ChangesShared:  "不要求过半节点在线：只要能连接数据库，每个节点都可写入，客户端分布在所有节点上。",
	Stage:          "阶段", Members: "投票节点", Quorum: "最少在线节点", Tolerated: "可容忍故障数",
	Now: "现在", OneMore: "增加一个节点", TwoMore: "增加两个节点", Both: "移除旧节点之前", After: "替换之后",
	NoMajority: "未过半数：%s/%s 个节点在线，至少需要 %s 个。添加节点之前，请先启动离线的节点。",
	Missing:    "%s 已离线，但仍计为投票节点。如不再恢复，请替换该节点，而不是添加节点。",

	Start:   "启动新节点",
	Address: "新节点的地址", AddressHint: "其他节点和应用可以访问的主机和端口", AddressWrong: "请填写主机和 1001 到 64534 之间的端口，例如 10.0.0.4:8848。",
	AddressOldHint: "旧节点的地址，或其他地址",
	ThisAddress:    "本服务器的地址", ThisAddressHint: "其他节点和应用可以访问的主机和端口",
	Show: "显示设置", Loopback: "其他机器无法访问回环地址。",
	LoginFrom: "使用非回环地址时应用必须登录。请先为其创建用户，或临时设置 --insecure。",
	Command:   "命令", CommandThis: "以 %s 重新启动本服务器", CommandOther: "启动 %s，其他节点各用自己的地址",
	Environment: "环境变量", EnvNote: "用于 systemd 的 EnvironmentFile。启动命令：nacre serve",
	File: "设置文件", FileNote: "保存为 nacre.yaml。启动命令：nacre serve --config nacre.yaml",
	Program: "版本", ProgramText: "Nacre %s，与本节点相同",
	Key: "集群密钥", KeyFile: "将文件 %s 复制到新机器", KeyVariable: "NACRE_CLUSTER_KEY，与本节点相同",
	KeyNone: "无：任何能访问这些端口的人都可以加入本集群",
	KeyNew:  "生成集群密钥", KeyNewText: "节点使用该密钥相互认证。请将文件复制到每台机器并妥善保密。",
	Folder: "数据目录", FolderText: "空目录，位于本地磁盘", FolderThis: "本服务器沿用原目录，其他节点使用空目录",
	Database: "数据库", DatabaseText: "%s，在 %s 中设置，与本节点相同", Same: "%s 必须与现有节点的设置相同。",
	Certificate: "证书", CertificateText: "对新机器的地址有效：证书放在 %s，私钥放在 %s",
	List: "成员列表", ListText: "请将新节点加入 %s。节点从空的数据目录启动时会使用该列表",
	Files: "文件", FilesText: "复制到新机器的相同路径：%s",
	Own: "节点专属设置", OwnText: "每个节点的值各不相同，因此未从本节点复制：%s",
	Tokens: "访问令牌", TokensText: "将 %s 复制到其他节点的数据目录，使现有访问令牌保持有效",
	Open: "需开放的端口", OpenText: "所有节点必须能相互访问集群端口，均为 TCP。",
	OpenNode: "节点", OpenApps: "应用和浏览器", OpenNodes: "其他节点", OpenBoth: "%s（TCP 和 UDP）", NewNode: "新节点",
	Joiners: "节点", State: "状态", JoinersText: "如果节点几秒后仍未出现，请查看它的日志。",
	WaitingFor: "正在等待 %s。", Joins: "%s 正在加入。", Done: "%s 已加入集群。",
	NoneJoining: "目前没有节点正在加入。", Joining: "正在加入的节点：%s",
	Voter: "投票节点", Online: "在线", Requesting: "正在请求加入", Copying: "正在复制数据：%s/%s 条",
	Offline: "离线", Refused: "被拒绝", Starting: "启动中",
	Old: "移除旧节点", OldWait: "请等待新节点成为投票节点，提前移除旧节点可能降低容错能力。",
	OldNoLeader: "集群选出 Leader 之前，无法移除节点。",
	OldItself:   "新节点成为投票节点后自动完成。",
	OldDone:     "旧节点已不在集群中。如仍在运行请将其停止，不要再使用其数据目录；如果地址已改变，请更新成员列表。",
	OldShared:   "自动完成：旧节点停止十分钟后移除，除非成员列表中仍包含它。",
}
