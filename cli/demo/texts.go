package demo

// welcome takes the sign-in link, the console's address, the administrator and the password.
const welcome = `
Open this link to sign in and take the tour:

  %s

To sign in as another user, or to connect an application:

Server:    %s
Users:     %s (administrator), alice, bob, carol
Password:  %s

Ctrl+C stops the demo and deletes its data.

`

const yourTurn = `
Your turn: an application fails while its pool.size is 0, and bob's request is waiting for a review.
To repeat the tour, open the link above again.

`

// The pages of the tour.
const (
	inProduction       = "?ns=" + production
	pathOverview       = "/" + inProduction
	pathActivity       = "/console/activity" + inProduction
	pathPending        = "/console/configs/compare" + inProduction
	pathOrders         = "/console/config" + inProduction + "&group=DEFAULT_GROUP&dataId=" + ordersFile
	pathGatewayHistory = "/console/config/history" + inProduction + "&group=DEFAULT_GROUP&dataId=" + gatewayFile
	pathCluster        = "/console/cluster?range=5m"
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
	textChange    = text{"alice is about to change orders.yml. Watch the feed…", "alice 即将修改 orders.yml，请留意动态…"}
	textDelivered = text{"alice changed orders.yml, and %d of %d clients have received it, without a restart.", "alice 修改了 orders.yml，%d / %d 个客户端已收到，无需重启。"}
	textPending   = text{"A new rate limit in Staging is not in Production yet. Promote it, or let alice do it.", "Staging 中的新限流值尚未同步到 Production。您可以同步它，或交给 alice。"}
	textPromoted  = text{"Only that key was promoted. Production has kept its own hosts and passwords.", "只同步了这一个键，Production 保留了自己的地址和密码。"}

	textRollout    = text{"bob sets pool.size to 0 by mistake. A guarded rollout tries it on a few clients…", "bob 误将 pool.size 设为 0，分批发布先将其推送给少数客户端…"}
	textRolledBack = text{"%d of %d clients failed, so Nacre rolled the change back after %.0f seconds.", "%d / %d 个客户端出现故障，Nacre 在 %.0f 秒后自动回滚。"}

	textOutage    = text{"Now bob breaks payments without a rollout. An incident opens in about 45 seconds…", "这次 bob 未经分批发布就改坏了 payments，约 45 秒后会出现异常事件…"}
	textIncident  = text{"The incident names the change that caused it. Undo it, or let alice do it.", "异常事件指出了引发它的变更。您可以撤销它，或交给 alice。"}
	textUndo      = text{"After the undo, payments passes its health checks again…", "撤销后，payments 将重新通过健康检查…"}
	textRecovered = text{"payments has recovered. The feed has the change, the incident and the undo.", "payments 已恢复。动态记录了变更、异常事件和撤销。"}

	textKill     = text{"The demo kills the process of one of the three nodes…", "演示程序将强制结束三个节点之一的进程…"}
	textSurvived = text{"Node %d is down, and node %d leads. A new change still reached %d of %d clients.", "节点 %d 已宕机，Leader 是节点 %d。新的变更仍推送到了 %d / %d 个客户端。"}
	textRestart  = text{"The node starts again…", "该节点正在重启…"}
	textReturned = text{"The node has rejoined. Select any chart to zoom in and see who is calling.", "节点已重新加入。点击任一图表即可放大并查看调用方。"}
)
