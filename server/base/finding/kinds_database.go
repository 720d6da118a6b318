package finding

// Findings about an external database, and about the takeover from Nacos.
var (
	DatabaseLostChanges = Kind{
		ID: "database-lost-changes", Check: CheckConsistency, Severity: Error,
		EN: Text{
			"The database has lost changes that this node had. The node's data is saved in {1}.",
			"Restore what is missing from that file, then move it out of the data folder; see Lost changes in the runbooks.",
		},
		ZH: Text{"数据库丢失了本节点已有的变更，本节点的数据已保存到 {1}。", "请从该文件恢复缺失的内容，然后将其移出数据目录；参见应急手册的“变更丢失”。"},
	}
	DatabaseRefusedWrite = Kind{
		ID: "database-write-failed", Check: CheckDatabase, Severity: Warning,
		EN: Text{
			"A write failed in the last minute: {1}.",
			"Check the locks, privileges and disk space of the database.",
		},
		ZH: Text{"最近一分钟内有写入失败：{1}。", "请检查数据库的锁、权限和磁盘空间。"},
	}
	DatabaseClock = Kind{
		ID: "database-clock-skew", Check: CheckClocks, Severity: Warning,
		EN: Text{
			"The node's clock differs from the database's by {1}. After a restart, the node waits until the difference is at most {2}.",
			"Synchronize both machines with the same time server.",
		},
		ZH: Text{"节点与数据库的时钟相差 {1}。重启后，节点会一直等待，直到相差不超过 {2}。", "请让两台机器与同一个时间服务器同步。"},
	}
	DatabaseTimeZone = Kind{
		ID: "database-time-zone", Check: CheckSettings, Severity: Warning,
		EN: Text{
			"Changes made in Nacos have wrong times, so a rollback to a time can select the wrong ones: {1}.",
			"Set the time zone in which Nacos ran, and restart the nodes; see Time zone in Replace Nacos in place.",
		},
		ZH: Text{"在 Nacos 中所做变更的时间有误，按时间回滚可能选错变更：{1}。", "请设置 Nacos 运行时所用的时区，然后重启各节点；参见“原地替换 Nacos”中的“时区”。"},
	}
	DatabaseUnencrypted = Kind{
		ID: "database-unencrypted", Check: CheckSettings, Severity: Warning,
		EN: Text{
			"The connection to the database isn't encrypted, because the TLS handshake failed: {1}.",
			"Enable TLS 1.2 or later with an AES-GCM cipher in the database, or add tls=false to the DSN (useSSL=false for JDBC). Then restart the node.",
		},
		ZH: Text{"TLS 握手失败，数据库连接未加密：{1}。", "请在数据库中启用 TLS 1.2 或更高版本及 AES-GCM 加密套件，或在 DSN 中加上 tls=false（JDBC 参数为 useSSL=false），然后重启节点。"},
	}
	TakeoverConflict = Kind{
		ID: "takeover-conflict", Check: CheckSettings, Severity: Warning,
		EN: Text{
			"The node may serve other data than Nacos did: {1}.",
			"Check which data applications need, correct the settings, and restart the node.",
		},
		ZH: Text{"节点提供的数据可能与 Nacos 不同：{1}。", "请确认应用需要哪份数据，更正设置后重启节点。"},
	}
	DatabaseCrowded = Kind{
		ID: "database-connections", Check: CheckCapacity, Severity: Warning,
		EN: Text{
			"The database refused a connection in the last minute: {1}.",
			"Allow 16 connections per node, in the database and in its pooler.",
		},
		ZH: Text{"最近一分钟内数据库拒绝了连接：{1}。", "请在数据库及其连接池中为每个节点预留 16 个连接。"},
	}
)
