package publish

import "github.com/nacre-server/nacre/views/i18n"

// EvidenceTexts say what a rollout can see, and what it has seen. Comments list the placeholders.
type EvidenceTexts struct {
	SeesLittle                     string // application
	SeesLittlePolling              string // application
	SeesPolling                    string // application, signals
	AndMore                        string // number
	Sees                           string // application, signals
	Endpoint, Counts, Query, Comma string
	Request                        string // request and response
	NoSeries                       string
	Gaps                           GapTexts

	Failed                              string // failed clients, all
	Together                            string // responses, failed ones, usual failed ones, usual responses
	Queried, Starts, Logging, AddedKeys string // number
	Rivals, Missing                     string // names
	Moved, NoMetrics                    string // placeholder: addresses
	Uncompared, Uncounted, NotStarted   string
	NoStart, Untested, AwaitStart       string
	WaitsForStart, OnlyStarted, Skipped string

	Finish, FinishTitle, RollBack, RollBackTitle     string
	FinishText                                       string // clients
	LastWaits, RollBackStays, Changes, Content, Edit string
	Finished, WentBack                               string // data ID
	Began, Continued, Ended                          string
	Required, Reason, ReasonHint                     string
	Steps                                            StepTexts
}

// StepTexts describe the steps of a rollout.
type StepTexts struct {
	Name, Left                                 string // number; time
	Done, Paused, RolledBack, Skipped, Overdue string
}

// GapTexts say what would let a rollout see more.
type GapTexts struct {
	Instance, Path, Off, Login, Actuator, Silent, Down, Metrics, Unread string
}

var evidenceTexts = i18n.Add(&EvidenceTexts{
	AndMore:    " and %s more client{|s}",
	SeesLittle: "%s: the rollout sees only crashes and failed starts.",
	Sees:       "%s: the rollout sees crashes, failed starts, %s.",
	Endpoint:   "its health endpoint", Counts: "failed and slow responses, logged errors", Query: "the Prometheus query", Comma: ", ",
	Request:  "%s.",
	NoSeries: "The Prometheus query has no result for it; check its traffic and the scrape interval.",
	Gaps: GapTexts{
		Instance: "It registers no instance, so it can't be checked.",
		Path:     "Name its health endpoint in the metadata nacre.health.path.",
		Off:      "Check the settings health-requests and probe-networks.",
		Login:    "Permit this path without a login.",
		Actuator: "Add the actuator, or name the health endpoint in the metadata nacre.health.path.",
		Silent:   "Check that Nacre can reach this port.",
		Down:     "Its health check already fails, so it is ignored.",
		Metrics:  "To see failed responses and logged errors, expose the actuator's metrics or set health-query.",
		Unread:   "Its metrics have not been read yet. Each step waits for them.",
	},
	SeesLittlePolling: "%s: the rollout sees only crashes.",
	SeesPolling:       "%s: the rollout sees crashes, %s.",

	Failed:        "%s of %s canary clients failed.",
	Together:      "Of %s responses, %s were 4xx or 5xx (usually %s of %s).",
	AddedKeys:     "The rollback removed %s key{|s}. Spring can keep a removed key's value.",
	Queried:       "The Prometheus query confirmed %s.",
	Starts:        "%s client{|s} started with this content.",
	Rivals:        "Another rollout had reached the same clients: %s.",
	Missing:       "No response from %s, whose clients are not watched.",
	Logging:       "%s client{|s} kept logging errors after receiving the change; see the log from then on.",
	Moved:         "Started with this content, and registered in another group or namespace: %s.",
	NoMetrics:     "Waiting for the metrics of %s, without which responses can't be compared.",
	Uncompared:    "No other clients are left to compare with, so another cause is possible.",
	Uncounted:     "Responses not checked.",
	NotStarted:    "The rollout saw no instance start with this content, so it did not test values that are read only at startup.",
	NoStart:       "Waiting for an instance to start with this content and pass its checks.",
	Untested:      "The namespace requires a test, and nothing has confirmed the canary yet. It needs traffic without errors or, if it counts no requests, a health check.",
	AwaitStart:    "Wait for an instance to start with it",
	OnlyStarted:   "Only instances that started with this content fail, so a value that is read at startup may be wrong.",
	Skipped:       "The remaining tests were skipped.",
	WaitsForStart: ", waits for a start",
	Finish:        "Finish now", FinishTitle: "Finish this rollout now?", RollBack: "Roll back", RollBackTitle: "Roll back this rollout?",
	FinishText:    "The remaining tests are skipped, and all %s client{|s} receive{s|} this version.",
	RollBackStays: "All other clients keep their version. The change stays in the history.",
	LastWaits:     "The last step waits for an instance to start.",
	Changes:       "Changes in the rollout", Content: "Rollout", Edit: "Edit change",
	Began: "Rollout started", Continued: "Rollout continued", Ended: "Rollout ended",
	Finished: "Completed the rollout of %s.", WentBack: "Rolled back the rollout of %s.",
	Required: "Skips the rollout that this namespace requires. Only for emergencies.",
	Reason:   "Reason to skip the rollout", ReasonHint: "This namespace requires rollouts. Skipping one is audited and notified as an emergency.",
	Steps: StepTexts{Name: "Step %s", Left: "%s left", Done: "Done", Paused: "Paused", RolledBack: "Rolled back", Skipped: "Skipped", Overdue: "Waiting for checks"},
}, &EvidenceTexts{
	AndMore:    " 及另外 %s 个客户端",
	SeesLittle: "%s：分批发布只能发现崩溃和启动失败。",
	Sees:       "%s：分批发布可观察崩溃、启动失败、%s。",
	Endpoint:   "健康检查接口", Counts: "失败或变慢的响应、错误日志", Query: "Prometheus 查询", Comma: "、",
	Request:  "%s。",
	NoSeries: "Prometheus 查询没有该应用的结果，请检查其流量和抓取间隔。",
	Gaps: GapTexts{
		Instance: "该应用未注册实例，无法检查。",
		Path:     "请在元数据 nacre.health.path 中指定健康检查接口。",
		Off:      "请检查 health-requests 和 probe-networks 设置。",
		Login:    "请允许免登录访问该路径。",
		Actuator: "请引入 Actuator，或在元数据 nacre.health.path 中指定健康检查接口。",
		Silent:   "请确认 Nacre 能访问该端口。",
		Down:     "其健康检查已处于失败状态，将被忽略。",
		Metrics:  "如需观察失败的响应和错误日志，请暴露 Actuator 的 metrics 接口，或设置 health-query。",
		Unread:   "尚未读到该应用的指标。每一批都会等待指标。",
	},
	SeesLittlePolling: "%s：分批发布只能发现崩溃。",
	SeesPolling:       "%s：分批发布可观察崩溃、%s。",

	Failed:        "灰度客户端故障 %s / %s。",
	Together:      "%s 个响应中 %s 个为 4xx 或 5xx（通常为 %s / %s）。",
	AddedKeys:     "回滚删除了 %s 个键。Spring 可能仍保留被删除键的值。",
	Queried:       "Prometheus 查询确认了 %s 个。",
	Starts:        "%s 个客户端已使用该内容启动。",
	Rivals:        "另一个分批发布也覆盖了这些客户端：%s。",
	Missing:       "节点 %s 无响应，其客户端未被观察。",
	Logging:       "%s 个客户端收到变更后持续记录错误，请查看此后的日志。",
	Moved:         "以下客户端使用该内容启动后，注册到了其他分组或命名空间：%s。",
	NoMetrics:     "正在等待 %s 的指标，没有指标就无法对比响应。",
	Uncompared:    "没有可供对比的其他客户端，也可能是其他原因。",
	Uncounted:     "未检查响应。",
	NotStarted:    "本次分批发布期间未发现有实例使用该内容启动，因此没有验证只在启动时读取的值。",
	NoStart:       "正在等待有实例使用该内容启动并通过检查。",
	Untested:      "该命名空间要求验证，但灰度尚未得到确认。需要没有错误的流量；不统计请求的应用则需要健康检查。",
	AwaitStart:    "等待有实例使用该变更启动",
	OnlyStarted:   "只有使用该内容启动的实例出现故障，启动时读取的值可能有误。",
	Skipped:       "已跳过剩余的验证。",
	WaitsForStart: "，等待启动",
	Finish:        "立即完成", FinishTitle: "立即完成该分批发布？", RollBack: "回滚", RollBackTitle: "回滚该分批发布？",
	FinishText:    "将跳过剩余的验证，全部 %s 个客户端都会收到该版本。",
	RollBackStays: "其他客户端不受影响，该变更可在历史版本中查看。",
	LastWaits:     "最后一批将等待有实例启动。",
	Changes:       "分批发布的变更", Content: "分批发布", Edit: "编辑变更",
	Began: "开始分批发布", Continued: "继续分批发布", Ended: "结束分批发布",
	Finished: "%s 的分批发布已完成。", WentBack: "%s 的分批发布已回滚。",
	Required: "将跳过该命名空间要求的分批发布。仅限紧急情况。",
	Reason:   "跳过分批发布的原因", ReasonHint: "该命名空间要求分批发布。跳过将作为紧急变更记入审计日志并发送通知。",
	Steps: StepTexts{Name: "第 %s 批", Left: "剩余 %s", Done: "已完成", Paused: "已暂停", RolledBack: "已回滚", Skipped: "已跳过", Overdue: "等待检查结果"},
})

// EvidenceTextsIn returns the texts in the language of w.
func EvidenceTextsIn(w *i18n.Words) *EvidenceTexts { return evidenceTexts.In(w) }
