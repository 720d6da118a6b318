package finding

import (
	"github.com/nacre-server/nacre/server/base/advice"
)

// The names of checks. Scripts and alert rules depend on them.
const (
	CheckAccess        = "open access"
	CheckApplications  = "applications"
	CheckAudit         = "audit log"
	CheckBackup        = "backup"
	CheckCapacity      = "capacity"
	CheckCertificate   = "certificate"
	CheckClocks        = "clocks"
	CheckCluster       = "cluster"
	CheckConsistency   = "consistency"
	CheckDatabase      = "database"
	CheckDisk          = "disk"
	CheckFiles         = "file descriptors"
	CheckInstances     = "instances"
	CheckKeys          = "keys"
	CheckNotifications = "notifications"
	CheckSettings      = "settings"
	CheckVersions      = "versions"
)

// Findings about the cluster.
var (
	NoQuorum = Kind{
		ID: "no-quorum", Check: CheckCluster, Severity: Error, Quiet: true,
		EN: Text{
			"No quorum: {1} of {2} voters are up, as seen from this node. It refuses writes.",
			"Start the missing nodes, or check the network; if they are permanently lost, see nacre cluster recover --help.",
		},
		ZH: Text{"未过半数：从本节点看，{2} 个投票节点中仅 {1} 个在线，本节点拒绝写入。", "请启动缺失的节点或检查网络；如果节点已永久丢失，参见 nacre cluster recover --help。"},
	}
	AtRisk = Kind{
		ID: "quorum-at-risk", Check: CheckCluster, Severity: Warning, Quiet: true,
		EN: Text{
			"The cluster tolerates no further failure.",
			"Don't stop another node until all members are up.",
		},
		ZH: Text{"集群无法再容忍任何节点故障。", "所有节点恢复之前，请勿停止其他节点。"},
	}
	TooFewNodes = Kind{
		ID: "too-few-nodes", Check: CheckCluster, Severity: Warning,
		EN: Text{
			"The cluster tolerates no failure.",
			"Add nodes until it has {1}.",
		},
		ZH: Text{"集群无法容忍任何节点故障。", "请将节点增加到 {1} 个。"},
	}
	Unreachable = Kind{
		ID: "node-unreachable", Check: CheckCluster, Severity: Warning, Quiet: true,
		EN: Text{
			"Unreachable from this node.",
			"Start it and check the network, or remove it from the cluster.",
		},
		ZH: Text{"本节点无法连接。", "请启动该节点并检查网络，或将其移出集群。"},
	}
	Emptied = Kind{
		ID: "node-emptied", Check: CheckCluster, Severity: Error, Quiet: true,
		EN: Text{
			"Runs with a new data folder, and can't rejoin without a quorum.",
			"Start it with its former data folder. If that is lost, see Lost quorum in the runbooks.",
		},
		ZH: Text{"正以新的数据目录运行，集群未过半数时无法重新加入。", "请用原来的数据目录启动该节点；如果目录已丢失，参见应急手册的“失去多数派”。"},
	}
	NotJoined = Kind{
		ID: "member-not-joined", Check: CheckCluster, Severity: Warning, Quiet: true,
		EN: Text{
			"Listed as a member, but not in the cluster: {1}.",
			"If it was removed from the cluster, delete it from the member list. If it is new, start it with the cluster settings.",
		},
		ZH: Text{"在成员列表中，但未加入集群：{1}。", "如果该节点已被移出集群，请将其从成员列表中删除；如果是新节点，请使用集群设置启动它。"},
	}
	Removed = Kind{
		ID: "node-removed", Check: CheckCluster, Severity: Warning, Quiet: true,
		EN: Text{
			"Was removed from the cluster, but is still running.",
			"Stop it, and delete its address from the member lists of the other nodes and from the settings of applications.",
		},
		ZH: Text{"已从集群移除，但仍在运行。", "请停止该节点，并从其他节点的成员列表和应用的设置中删除它的地址。"},
	}
	Refused = Kind{
		ID: "member-refused", Check: CheckCluster, Severity: Error,
		EN: Text{
			"Listed as a member, but runs apart from this cluster: {1}.",
			"Compare the cluster keys of all nodes: the one that reports this may have the wrong key. Correct it and restart that node, keeping its data. Remove nodes of other clusters from the member list.",
		},
		ZH: Text{"在成员列表中，但独立于本集群运行：{1}。", "请对比所有节点的集群密钥：密钥有误的也可能是报告此问题的节点。更正后重启该节点，并保留其数据。属于其他集群的节点请从成员列表中删除。"},
	}
	TooOld = Kind{
		ID: "member-too-old", Check: CheckCluster, Severity: Error,
		EN: Text{
			"Runs a version that is too old for this cluster, and is refused.",
			"Stop all nodes, upgrade them, and start them.",
		},
		ZH: Text{"该节点的版本过旧，已被本集群拒绝。", "请停止所有节点，全部升级后再启动。"},
	}
	NotReady = Kind{
		ID: "node-not-ready", Check: CheckCluster, Severity: Warning, Quiet: true,
		EN: Text{
			"Not ready: {1}.",
			"If this lasts, see the node's log.",
		},
		ZH: Text{"未就绪：{1}。", "如果持续未就绪，请查看该节点的日志。"},
	}
	Lags = Kind{
		ID: "node-lags", Check: CheckCluster, Severity: Warning, Quiet: true,
		EN: Text{
			"Lags the leader by {1} log entries.",
			"If this lasts, check its disk and network.",
		},
		ZH: Text{"落后 Leader {1} 条日志。", "如果持续落后，请检查其磁盘和网络。"},
	}
	SlowNode = Kind{
		ID: "node-slow", Check: CheckCluster, Severity: Warning, Quiet: true,
		EN: Text{
			"Responds slowly: the other nodes wait {1} ms for it.",
			"Check its network and CPU.",
		},
		ZH: Text{
			"响应缓慢：其他节点需等待 {1} 毫秒。",
			"请检查该节点的网络和 CPU。",
		},
	}
	Unstable = Kind{
		ID: "node-unstable", Check: CheckCluster, Severity: Warning,
		EN: Text{
			"Unstable: {1} stalls in the last minute.",
			"Check its machine for swapping, CPU limits and pauses of the virtual machine.",
		},
		ZH: Text{
			"不稳定：最近一分钟内卡顿 {1} 次。",
			"请检查该机器是否存在内存换页、CPU 限流或虚拟机暂停。",
		},
	}
	SlowDisk = Kind{
		ID: "disk-slow", Check: CheckCluster, Severity: Warning, Quiet: true,
		EN: Text{
			"Its disk is slow: an fsync takes about {1} ms.",
			"Check what else uses the disk, or move to a faster one.",
		},
		ZH: Text{
			"磁盘缓慢：一次落盘约需 {1} 毫秒。",
			"请检查是否有其他程序占用磁盘，或更换更快的磁盘。",
		},
	}
	LinkDown = Kind{
		ID: "link-down", Check: CheckCluster, Severity: Warning,
		EN: Text{
			"Can't reach {1}.",
			"Check the network and firewalls between these nodes.",
		},
		ZH: Text{
			"无法连接 {1}。",
			"请检查这些节点之间的网络和防火墙。",
		},
	}
	Blocked = Kind{
		ID: "node-blocked", Check: CheckCluster, Severity: Error,
		EN: Text{
			"Runs, but most other nodes can't connect to it: {1}.",
			"Open its ports for other nodes in its firewall, and check the address that it advertises.",
		},
		ZH: Text{
			"正在运行，但多数其他节点无法连接它：{1}。",
			"请在其防火墙上开放节点间通信的端口，并检查它通告的地址。",
		},
	}
	ClockAhead = Kind{
		ID: "clock-skew", Check: CheckClocks, Severity: Warning,
		EN: Text{
			"Its clock is {1} ahead of {2}.",
			"Synchronize all machines with the same time server.",
		},
		ZH: Text{"时钟比 {2} 快 {1}。", "请让所有机器与同一个时间服务器同步。"},
	}
	ClockBehind = Kind{
		ID: ClockAhead.ID, Check: CheckClocks, Severity: Warning,
		EN: Text{
			"Its clock is {1} behind {2}.",
			"Synchronize all machines with the same time server.",
		},
		ZH: Text{"时钟比 {2} 慢 {1}。", "请让所有机器与同一个时间服务器同步。"},
	}
	// Restricted replaces a finding whose text the user may not see.
	Restricted = Kind{
		ID: "restricted",
		EN: Text{"A check has failed.", "An administrator can see the details."},
		ZH: Text{"有一项检查未通过。", "管理员可查看详情。"},
	}
	MixedVersions = Kind{
		ID: "mixed-versions", Check: CheckVersions, Severity: Warning, Quiet: true,
		EN: Text{
			"The nodes run different versions: {1}.",
			"Upgrade all nodes to the latest version.",
		},
		ZH: Text{"各节点版本不同：{1}。", "请将所有节点升级到最新版本。"},
	}
	Differs = Kind{
		ID: "data-differs", Check: CheckConsistency, Severity: Error,
		EN: Text{
			"Has different configurations than {2} at revision {1}.",
			"Decide whose data to keep: see Snapshots and clones in the runbooks.",
		},
		ZH: Text{"配置在版本 {1} 与 {2} 不一致。", "请确定保留哪一方的数据，详见应急手册的“快照与克隆”。"},
	}
	Damaged = Kind{
		ID: "data-damaged", Check: CheckConsistency, Severity: Error,
		EN: Text{
			"Its configurations differ from those of most nodes at revision {1}.",
			"Keep its data folder until you know what it has: see Snapshots and clones in the runbooks.",
		},
		ZH: Text{"配置在版本 {1} 与多数节点不一致。", "在查明其中的内容之前请保留数据目录，详见应急手册的“快照与克隆”。"},
	}
)

// Findings about access and keys.
var (
	Open = Kind{
		ID: "open-address", Check: CheckAccess, Severity: Warning,
		EN: Text{
			"Anyone who can reach {1} can read and change everything without a login.",
			"Create a user for your applications, then set auth to on.",
		},
		ZH: Text{"任何能访问 {1} 的人都无需登录即可读取和修改全部数据。", "请为应用创建用户，然后将 auth 设为 on。"},
	}
	KnownPassword = Kind{
		ID: "known-password", Check: CheckAccess, Severity: Warning,
		EN: Text{
			"The user nacos has the default password of Nacos, which everybody knows.",
			"Give your applications a user of their own, then change this password in the console.",
		},
		ZH: Text{"用户 nacos 仍在使用众所周知的 Nacos 默认密码。", "请先为应用创建单独的用户，然后在控制台中修改此密码。"},
	}
	MasterKeyLost = Kind{
		ID: "master-key-lost", Check: CheckKeys, Severity: Error, Commands: []advice.Command{advice.New("secrets", "rotate")},
		EN: Text{
			"The next start won't find the master key, which the data and its backups need: {1}.",
			"Don't restart. Put the key back where the server can read it. " +
				"If it is lost, provide a new one on all nodes and run `nacre secrets rotate`. Recovery from an earlier backup still needs the old key.",
		},
		ZH: Text{"下次启动将找不到主密钥，而数据和备份都依赖它：{1}。", "请勿重启。请恢复该密钥并确保服务器可以读取。如果密钥已丢失，请在所有节点上提供新密钥并运行 `nacre secrets rotate`。从之前的备份恢复仍需要旧密钥。"},
	}
	NotEncrypted = Kind{
		ID: "not-encrypted", Check: CheckKeys, Severity: Warning, Quiet: true,
		EN: Text{
			"Contents are still stored in clear: {1}.",
			"Start all nodes with the same version and master key.",
		},
		ZH: Text{"配置内容仍以明文存储：{1}。", "请使用相同的版本和主密钥启动所有节点。"},
	}
	KeyFileLost = Kind{
		ID: "key-file-lost", Check: CheckKeys, Severity: Error,
		EN: Text{
			"The next start will fail: {1}.",
			"Restore the file before you restart, for example from another node.",
		},
		ZH: Text{"下次启动将失败：{1}。", "请在重启前恢复该文件，例如从其他节点复制。"},
	}
	ClusterKeyChanged = Kind{
		ID: "cluster-key-changed", Check: CheckKeys, Severity: Warning,
		EN: Text{
			"The cluster key in {1} is not the one in use, so the other nodes will refuse this one after a restart.",
			"Restore the file, or restart all nodes with the new key.",
		},
		ZH: Text{"{1} 中的集群密钥与正在使用的不同，本节点重启后将被其他节点拒绝。", "请恢复该文件，或使用新密钥重启所有节点。"},
	}
	CertificateExpires = Kind{
		ID: "certificate-expires", Check: CheckCertificate, Severity: Warning, Quiet: true,
		EN: Text{
			"The TLS certificate expires on {1}.",
			"Replace tls-cert-file and tls-key-file; the server reloads them.",
		},
		ZH: Text{"TLS 证书将于 {1} 过期。", "请更换 tls-cert-file 和 tls-key-file，服务器会自动重新加载。"},
	}
	CertificateExpired = Kind{
		ID: "certificate-expired", Check: CheckCertificate, Severity: Error,
		EN: Text{
			"The TLS certificate expired on {1}, so clients refuse to connect.",
			"Replace tls-cert-file and tls-key-file; the server reloads them.",
		},
		ZH: Text{"TLS 证书已于 {1} 过期，客户端会拒绝连接。", "请更换 tls-cert-file 和 tls-key-file，服务器会自动重新加载。"},
	}
	CertificateUnusable = Kind{
		ID: "certificate-unusable", Check: CheckCertificate, Severity: Warning,
		EN: Text{
			"The TLS certificate files can't be used, so the old certificate stays in use: {1}.",
			"Fix tls-cert-file and tls-key-file before the next start.",
		},
		ZH: Text{"TLS 证书文件不可用，仍在使用旧证书：{1}。", "请在下次启动前修复 tls-cert-file 和 tls-key-file。"},
	}
)

// Findings about a node's resources and backups.
var (
	DiskLow = Kind{
		ID: "disk-low", Check: CheckDisk, Severity: Warning,
		EN: Text{
			"Low disk space: {1} free.",
			"Free up space or enlarge the disk. The node refuses writes when it is full.",
		},
		ZH: Text{"磁盘空间不足，剩余 {1}。", "请释放空间或扩容磁盘。磁盘写满后节点将拒绝写入。"},
	}
	InodesLow = Kind{
		ID: "inodes-low", Check: CheckDisk, Severity: Warning,
		EN: Text{
			"The disk of the data folder is running out of inodes: {1} free.",
			"Delete other files on that disk; df -i shows the count. Without free inodes, restores and the next start fail.",
		},
		ZH: Text{"数据目录所在磁盘的 inode 不足，剩余 {1} 个。", "请删除该磁盘上的其他文件，可用 df -i 查看数量。inode 耗尽后，恢复和下次启动都会失败。"},
	}
	FolderUnusable = Kind{
		ID: "folder-unusable", Check: CheckDisk, Severity: Error,
		EN: Text{
			"Writes are refused: {1}.",
			"Follow the runbook before you restart the server.",
		},
		ZH: Text{"写入被拒绝：{1}。", "请先按应急手册操作，再重启服务器。"},
	}
	DiskStalls = Kind{
		ID: "disk-stalls", Check: CheckDisk, Severity: Warning,
		EN: Text{
			"Writes wait more than a second for the disk, and can time out.",
			"Check what else uses the disk of the data folder, or move to a faster one.",
		},
		ZH: Text{"写入需等待磁盘一秒以上，可能会超时。", "请检查是否有其他程序占用数据目录所在的磁盘，或更换更快的磁盘。"},
	}
	SettingsInvalid = Kind{
		ID: "settings-invalid", Check: CheckSettings, Severity: Error,
		EN: Text{
			"The next start will fail: {1}.",
			"Correct the settings file, and run nacre config check.",
		},
		ZH: Text{"下次启动将失败：{1}。", "请更正设置文件，然后运行 nacre config check。"},
	}
	AuditFails = Kind{
		ID: "audit-fails", Check: CheckAudit, Severity: Error,
		EN: Text{
			"Changes are not recorded in the audit log: {1}.",
			"Check that the server can write to {2}. It retries by itself, and records the gap.",
		},
		ZH: Text{"变更未能写入审计日志：{1}。", "请确认服务器可以写入 {2}。服务器会自动重试，并记录缺口。"},
	}
	AuditFileLost = Kind{
		ID: "audit-file-lost", Check: CheckAudit, Severity: Warning,
		EN: Text{
			"The audit log's file {1} was deleted, moved or cut off. The log continues in a new file.",
			"Put the file back if you have it, and run nacre audit verify. Don't let other programs rotate these files.",
		},
		ZH: Text{"审计日志文件 {1} 被删除、移走或截断，日志已在新文件中继续。", "如果仍有该文件，请将其放回，然后运行 nacre audit verify。请勿让其他程序轮转这些文件。"},
	}
	FilesExhausted = Kind{
		ID: "files-exhausted", Check: CheckFiles, Severity: Error,
		EN: Text{
			"The server uses {1} of {2} file descriptors, and each client needs one.",
			"Raise its limit ({3}).",
		},
		ZH: Text{"已使用 {1} 个文件描述符（上限 {2}），每个客户端需要一个。", "请提高上限（{3}）。"},
	}
	NoFilesForClients = Kind{
		ID: "full-files", Check: CheckCapacity, Severity: Error,
		EN: Text{
			"New clients were refused in the last minute, at {1} client connections and a limit of {2} open files.",
			"Raise its limit ({3}), or add nodes.",
		},
		ZH: Text{"最近一分钟内有新客户端被拒绝：当时已有 {1} 个客户端连接，文件描述符上限为 {2}。", "请提高上限（{3}），或增加节点。"},
	}
	NoMemoryForClients = Kind{
		ID: "full-memory", Check: CheckCapacity, Severity: Error,
		EN: Text{
			"New clients were refused in the last minute, at {1} client connections and a memory limit of {2} MiB.",
			"Raise the memory limit of its container or GOMEMLIMIT, or add nodes.",
		},
		ZH: Text{"最近一分钟内有新客户端被拒绝：当时已有 {1} 个客户端连接，内存上限为 {2} MiB。", "请提高容器的内存上限或 GOMEMLIMIT，或增加节点。"},
	}
	FileLimitLow = Kind{
		ID: "file-limit-low", Check: CheckFiles, Severity: Warning,
		EN: Text{
			"The server is limited to {1} file descriptors, and each client needs one.",
			"Raise its limit ({2}).",
		},
		ZH: Text{"文件描述符上限仅为 {1}，每个客户端需要一个。", "请提高上限（{2}）。"},
	}
	InstancesHeld = Kind{
		ID: "instances-held", Check: CheckInstances, Severity: Warning, Quiet: true,
		EN: Text{
			"Many instances fell silent at once; holding {1} until {2} at the latest.",
			"Check the network. If they are really down, end the hold on the console's page Apps & services.",
		},
		ZH: Text{"大量实例同时失联，已保留 {1} 个，最迟保留到 {2}。", "请检查网络。如果实例确实已下线，请在“应用与服务”页面结束保留。"},
	}
	BackupFailed = Kind{
		ID: "backup-failed", Check: CheckBackup, Severity: Warning,
		EN: Text{
			"The scheduled backup failed: {1}.",
			"Check that the server can write to {2} (backup-dir), and that its disk has space. The server retries by itself.",
		},
		ZH: Text{"定时备份失败：{1}。", "请确认服务器可以写入 {2}（backup-dir），且磁盘空间充足。服务器会自动重试。"},
	}
	BackupOld = Kind{
		ID: "backup-old", Check: CheckBackup, Severity: Error,
		EN: Text{
			"No backup has succeeded since {1}.",
			"Fix the other findings: a backup needs a quorum or the database, and a writable backup-dir.",
		},
		ZH: Text{"自 {1} 起没有成功的备份。", "请先处理其他问题：备份需要过半节点在线或数据库可用，且 backup-dir 可写。"},
	}
	RestoreInterrupted = Kind{
		ID: "restore-interrupted", Check: CheckBackup, Severity: Error,
		EN: Text{
			"The restore that started at {1} was interrupted, so only a part of the data is that of the backup from {2}.",
			"Run the same restore again to finish it.",
		},
		ZH: Text{"{1} 开始的恢复已中断，只有部分数据来自 {2} 的备份。", "请再次运行同一恢复命令以完成恢复。"},
	}
)

// Findings about applications and other programs.
var (
	TargetFails = Kind{
		ID: "target-fails", Check: CheckNotifications, Severity: Warning, External: true,
		EN: Text{
			"Notifications don't reach the target {1}: {2}.",
			"Correct or disable it on the Notifications page of the console, or send a test message if it works again.",
		},
		ZH: Text{"通知无法送达目标 {1}：{2}。", "请在控制台的通知页面更正或停用该目标；如果它已恢复，请发送一条测试消息。"},
	}
	LoginRefused = Kind{
		ID: "login-refused", Check: CheckApplications, Severity: Warning, External: true,
		EN: Text{
			"All requests from {1} are refused: {2}.",
			"Set a valid user name and password in the application, and restart it.",
		},
		ZH: Text{"来自 {1} 的请求全部被拒绝：{2}。", "请在应用中设置正确的用户名和密码，然后重启应用。"},
	}
	LoginNotRenewed = Kind{
		ID: "login-not-renewed", Check: CheckApplications, Severity: Warning, External: true,
		EN: Text{
			"All requests from {1} are refused, because it hasn't renewed its login.",
			"Check the application's password, and restart it. nacos-client 3.0 needs -DclientWorkerThreadCount=4.",
		},
		ZH: Text{"来自 {1} 的请求全部被拒绝，因为它没有续期登录。", "请检查应用的密码并重启应用。nacos-client 3.0 需要加上 -DclientWorkerThreadCount=4。"},
	}
	PermissionMissing = Kind{
		ID: "permission-missing", Check: CheckApplications, Severity: Warning, External: true,
		EN: Text{
			"All requests from {1} are refused: {2}.",
			"Grant the permission to a role of this user, or correct the application's namespace.",
		},
		ZH: Text{"来自 {1} 的请求全部被拒绝：{2}。", "请为该用户的角色授予权限，或更正应用的命名空间。"},
	}
)
