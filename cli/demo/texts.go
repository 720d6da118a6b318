package demo

// welcome takes the sign-in link, the console's address, the administrator and the password.
const welcome = `
Open this link to sign in and take the tour:

  %s

To sign in as another user, or to connect an application:

Server:    %s
Users:     %s (administrator), alice, bob, carol, ci
Password:  %s
Logins:    off for applications on this machine (auth: off)

Ctrl+C stops the demo and deletes its data.

`

const yourTurn = `
Your turn: Staging has changes to promote, and bob is waiting in Approvals.
Three applications fail while maximum-pool-size in shared-db.yml is below 10.
To repeat the tour, open the link above again.

`

// The pages of the tour.
const (
	inProduction        = "?ns=" + production
	pathOverview        = "/" + inProduction
	pathActivity        = "/console/activity" + inProduction
	pathPending         = "/console/configs/compare" + inProduction
	pathOrders          = "/console/config" + inProduction + "&group=DEFAULT_GROUP&dataId=" + ordersFile
	pathShippingHistory = "/console/config/history" + inProduction + "&group=DEFAULT_GROUP&dataId=" + shippingFile
	pathCluster         = "/console/cluster?range=5m"
)

// The parts of the announcement. An em space separates them.
var (
	textReady  = text{"This cluster and its data are temporary.\u2003[Start tour](%s)", "此集群及其数据都是临时的。\u2003[开始导览](%s)"}
	textStep   = text{"Tour %d/%d\u2003%s\u2003%s", "导览 %d/%d\u2003%s\u2003%s"}
	textLinks  = text{"[%s](%s)\u2003[End tour](%s)", "[%s](%s)\u2003[结束导览](%s)"}
	textFinish = text{"[Finish](%s)", "[完成](%s)"}
	textNext   = text{"Next →", "下一步 →"}
	textSkip   = text{"Skip", "跳过"}
	textFailed = text{"This step failed: %v.", "此步骤失败：%v。"}
)

// What the steps say. Each fits on one line of a laptop, together with its links.
var (
	textChange    = text{"alice is about to change checkout.yml. Watch the feed…", "alice 即将修改 checkout.yml，请留意动态…"}
	textDelivered = text{"alice changed checkout.yml, and %d of %d instances have received it, without a restart.", "alice 修改了 checkout.yml，%d / %d 个实例已收到，无需重启。"}
	textPending   = text{"These changes in Staging are not in Production yet. Promote shipping.yml, or let alice do it.", "Staging 中的这些变更尚未同步到 Production。您可以同步 shipping.yml，或交给 alice。"}
	textPromoted  = text{"Only the changed key was promoted. Production has kept its own hosts and passwords.", "只同步了变更的键，Production 保留了自己的地址和密码。"}

	textRollout    = text{"bob makes a timeout too short. A guarded rollout tries it on a few clients…", "bob 把超时时间改得过短，分批发布先将其推送给少数客户端…"}
	textRolledBack = text{"%d canary clients failed, so Nacre rolled the change back before it reached the others.", "%d 个灰度客户端出现故障，Nacre 已自动回滚，其他客户端未受影响。"}

	textOutage    = text{"Now bob shrinks the connection pool in a shared file, without a rollout…", "这次 bob 未经分批发布，就调小了共享配置中的连接池…"}
	textIncident  = text{"%d applications are failing, and one change explains it. Undo it, or let alice do it.", "%d 个应用出现故障，原因是同一次变更。您可以撤销它，或交给 alice。"}
	textUndo      = text{"After the undo, the instances pass their health checks again…", "撤销后，实例将重新通过健康检查…"}
	textRecovered = text{"The applications have recovered. The feed has the change, the failure and the undo.", "应用均已恢复。动态记录了变更、故障和撤销。"}

	textKill     = text{"The demo kills the process of one of the three nodes…", "演示程序将强制结束三个节点之一的进程…"}
	textSurvived = text{"%s is down, and %s leads. A change still reached %d of %d instances.", "%s 已宕机，Leader 是 %s。新的变更仍推送到了 %d / %d 个实例。"}
	textRestart  = text{"The node starts again…", "该节点正在重启…"}
	textReturned = text{"The node has rejoined, and the cluster is healthy again.", "节点已重新加入，集群恢复正常。"}
)
