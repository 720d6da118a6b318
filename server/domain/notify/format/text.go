// Package format renders notifications as text, and in the formats of chats, mail and signed webhooks.
//
// Names and comments come from users. Every format treats them as plain text, so they can't mention people, add
// links or change the layout.
package format

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// Text is the human-readable form of a notification. Its fields contain no line breaks.
type Text struct {
	Title string
	Lines []string
	// Link is the URL of a page about the notification, "" for none. LinkText is the text of the link.
	Link, LinkText string
}

// MaxLines is the maximum number of items in a text.
const MaxLines = 10

// maxDetailed is the number of items up to which a notification quotes the full reason of each rollout event, such as why
// the rollout paused. This many usually fit into one chat message. With more items, the reasons are truncated, except in
// the items that ask the reader to act (Item.Advice).
const maxDetailed = 3

// maxPart is the maximum length of a name or comment in characters, maxLine that of a line in bytes. Feishu accepts
// messages of 20 KB, Teams of 28 KB.
const (
	maxPart = 200
	maxLine = 1500
)

// Of renders a message in the given language, which is one of notify.Languages.
func Of(m *notify.Message, language, link string) Text {
	w := words["en"]
	if language == "zh" {
		w = words["zh"]
	}
	t := Text{Title: w.title(m), Link: link, LinkText: w.open}
	stories := storiesOf(m.Items)
	more := m.Total
	for _, items := range stories[:min(len(stories), MaxLines)] {
		more -= len(items)
		if advice := w.advice[items[0].Advice]; advice != "" { // The advice comes first, because chat services truncate long texts.
			t.Lines = append(t.Lines, advice)
		}
		line := w.line(m, items[0])
		if len(items) > 1 {
			line = w.story(items)
		}
		if line != "" {
			t.Lines = append(t.Lines, cut(line, maxLine))
		}
	}
	if more > 0 && m.Total > MaxLines {
		t.Lines = append(t.Lines, fmt.Sprintf(w.more, more))
	}
	return t
}

// storiesOf groups the items of a notification, so that each group becomes one line. Incidents with a common cause form one group; see
// shareLine.
func storiesOf(items []notify.Item) (stories [][]*notify.Item) {
	for i := range items {
		x := &items[i]
		at := slices.IndexFunc(stories, func(s []*notify.Item) bool { return shareLine(s[0], x) })
		if at < 0 {
			at = len(stories)
			stories = append(stories, nil)
		}
		stories[at] = append(stories[at], x)
	}
	return stories
}

// shareLine reports whether a notification describes two incidents in one line. They must have the same likely cause or the same suspected
// changes, the same namespace, and the same action and user, because a line states each of these only once.
func shareLine(a, b *notify.Item) bool {
	sameCause := a.LikelyCause != nil && b.LikelyCause != nil && a.LikelyCause.Change == b.LikelyCause.Change
	sameSuspects := len(a.Suspects) > 0 && slices.Equal(a.Suspects, b.Suspects)
	sameEnd := a.Action == b.Action && a.User == b.User
	return (sameCause || sameSuspects) && sameEnd && a.NamespaceName == b.NamespaceName
}

// clean converts user input to a single line of limited length.
func clean(s string) string { return excerpt.Shorten(oneLine(s), maxPart) }

func oneLine(s string) string {
	return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) }), " ")
}

// Line converts s to a single line and truncates it to at most size bytes.
func Line(s string, size int) string { return cut(oneLine(s), size) }

// language holds the translated texts of one language. Each title has a singular and a plural form.
type language struct {
	titles  map[string][2]string // by type and phase; the plural form takes the number of items
	actions map[string]string
	advice  map[notify.Advice]string
	// `byUser`, `inNamespace`, `quoted`, `since` and `until` are format strings with one argument.
	byUser, inNamespace, quoted, since, until string
	afterTitle                                string // takes a duration
	held                                      string // takes the number of instances
	lost                                      string // takes the numbers of lost and earlier instances
	suspect, nextSuspect, moreSuspects        string // the first two formats take a suspected change's data ID, time and author; the third a count
	likelyCause, lastChange                   string // both formats take a data ID, a time and the author
	revision                                  string // a format that takes a data ID and a revision number
	undoneInVain, mayNeedRestart              string // sentences for an undo that didn't end an incident; the first takes the data ID
	services                                  string // a format that takes the names of the affected services
	test                                      string // takes a user name
	more                                      string // takes the number of omitted items
	emergency                                 string // title of changes that skipped an approval or rollout
	failed                                    string // title of requests that can't be published
	stillFailing                              string // title of a rollback after which clients still fail
	open                                      string
	minutes, hours, seconds                   string // each takes a number
}

var words = map[string]*language{
	"en": {
		titles: map[string][2]string{
			"config.changed": {"Configuration changed", "%d configurations changed"}, "approval.requested": {"Approval requested", "%d approvals requested"},
			"approval.decided":    {"Approval decided", "%d approvals decided"},
			"client.stalestarted": {"Client out of date", "%d client subscriptions out of date"}, "client.staleended": {"Client in sync again or gone", "%d client subscriptions in sync again or gone"},
			"instance.crashed":          {"Instance crashed", "%d instances crashed"},
			"instance.unhealthystarted": {"Instance unhealthy", "%d instances unhealthy"}, "instance.unhealthyended": {"Instance healthy again or removed", "%d instances healthy again or removed"},
			"instance.heldstarted": {"Many instances fell silent and are held", "Many instances fell silent and are held on %d nodes"}, "instance.heldended": {"Instance hold ended", "Instance hold ended on %d nodes"},
			"service.incidentstarted": {"Service lost instances", "%d services lost instances"}, "service.incidentended": {"Incident ended", "%d incidents ended"},
			"node.downstarted": {"Node down", "%d nodes down"}, "node.downended": {"Node up again or removed", "%d nodes up again or removed"},
			"certificate.expiringstarted": {"TLS certificate expires soon", "TLS certificates of %d nodes expire soon"}, "certificate.expiringended": {"TLS certificate renewed", "TLS certificates of %d nodes renewed"},
			"rollout.paused": {"Rollout paused", "%d rollouts paused"}, "rollout.ended": {"Rollout ended", "%d rollouts ended"},
			"server.findingstarted": {"Nacre needs attention", "Nacre needs attention: %d problems"}, "server.findingended": {"Problem resolved", "%d problems resolved"},

			"cluster.outagestarted": {"Outage: writes are refused"}, "cluster.outageended": {"Outage ended: writes are accepted"},
			"isolatedstarted": {"Possible outage: a node refuses writes and can't reach the others"}, "isolatedended": {"Node accepts writes again"},

			"test": {"Test message from Nacre", "Test message from Nacre"},
		},
		actions: map[string]string{
			notify.ActionPublished: "published", notify.ActionDeleted: "deleted", notify.ActionCanaryStarted: "canary %s started", notify.ActionCanaryChanged: "canary %s changed",
			notify.ActionCanaryEnded: "canary %s ended", notify.ActionRequested: "approval requested", notify.ActionApproved: "approved", notify.ActionRejected: "rejected",
			notify.ActionSkipped: "approval skipped", notify.ActionWithdrawn: "withdrawn", notify.ActionFailed: "not published",
			notify.ActionRecovered: "recovered", notify.ActionDismissed: "dismissed", notify.ActionExpired: "closed without recovery",
			"failedChecks": "health checks fail", "failedStarts": "new processes fail to start",
			"paused": "paused", "completed": "completed", "rolledBack": "rolled back", "stopped": "rolled back", notify.ActionStillFailing: "rolled back",
		},
		advice: map[notify.Advice]string{
			notify.RestartFailing: "Restart the clients that still fail, because they may have kept a value of the change.",
			notify.RestartCanary:  "If the canary's clients use Spring, restart them, or set values for the keys that the rollback removed.",
			notify.RestartOne:     "Restart one client, so that the rollout can continue.",
			notify.UpdateRollout:  "Update the rollout with the published version, or roll it back.",
			notify.RemoveCause:    "Remove the cause of the pause, or roll back. The rollout resumes by itself when the cause is gone.",
			notify.Decide:         "Resume the rollout, or roll it back.",
		},
		stillFailing: "Clients still fail after a rollback",
		byUser:       " by %s", inNamespace: "%s in %s", quoted: " “%s”", since: " since %s", until: "expires %s", afterTitle: " for more than %s", test: "Sent by %s.",
		lost:    "lost %d of %d instances",
		suspect: ". Suspected: %s at %s%s", nextSuspect: "; %s at %s%s", moreSuspects: "; and %d more",
		revision: "%s (revision %d)", undoneInVain: ". Undoing %s didn't help", mayNeedRestart: ". The instances may need a restart, or the cause lies elsewhere",
		likelyCause: ". Likely cause: %s at %s%s",
		lastChange:  ". Last change: %s at %s%s",
		services:    ". Services: %s",
		held:        ": %d held", emergency: "Emergency change", failed: "Requested change not published",
		more: "… and %d more", open: "Open in Nacre", minutes: "%d min", hours: "%d h", seconds: "%d s",
	},
	"zh": {
		titles: map[string][2]string{
			"config.changed": {"配置已变更", "%d 个配置已变更"}, "approval.requested": {"有新的审批申请", "有 %d 个新的审批申请"}, "approval.decided": {"审批已处理", "%d 个审批已处理"},
			"client.stalestarted": {"客户端配置未同步", "%d 个客户端订阅未同步"}, "client.staleended": {"客户端已恢复同步或已断开", "%d 个客户端订阅已恢复同步或已断开"},
			"instance.crashed":          {"实例异常退出", "%d 个实例异常退出"},
			"instance.unhealthystarted": {"实例不健康", "%d 个实例不健康"}, "instance.unhealthyended": {"实例已恢复健康或已移除", "%d 个实例已恢复健康或已移除"},
			"instance.heldstarted": {"大量实例同时失联，已暂时保留", "大量实例同时失联，%d 个节点已暂时保留这些实例"}, "instance.heldended": {"实例保留已结束", "%d 个节点的实例保留已结束"},
			"service.incidentstarted": {"服务实例大量丢失", "%d 个服务的实例大量丢失"}, "service.incidentended": {"异常事件已结束", "%d 个异常事件已结束"},
			"node.downstarted": {"节点宕机", "%d 个节点宕机"}, "node.downended": {"节点已恢复或已移除", "%d 个节点已恢复或已移除"},
			"certificate.expiringstarted": {"TLS 证书即将到期", "%d 个节点的 TLS 证书即将到期"}, "certificate.expiringended": {"TLS 证书已更新", "%d 个节点的 TLS 证书已更新"},
			"rollout.paused": {"分批发布已暂停", "%d 个分批发布已暂停"}, "rollout.ended": {"分批发布已结束", "%d 个分批发布已结束"},
			"server.findingstarted": {"Nacre 有问题待处理", "Nacre 有 %d 个问题待处理"}, "server.findingended": {"问题已解决", "%d 个问题已解决"},

			"cluster.outagestarted": {"服务中断：无法写入"}, "cluster.outageended": {"服务中断已结束：已恢复写入"},
			"isolatedstarted": {"可能发生服务中断：有节点拒绝写入，且无法连接其他节点"}, "isolatedended": {"节点已恢复写入"},

			"test": {"来自 Nacre 的测试消息", "来自 Nacre 的测试消息"},
		},
		actions: map[string]string{
			notify.ActionPublished: "已发布", notify.ActionDeleted: "已删除", notify.ActionCanaryStarted: "灰度 %s 已开始", notify.ActionCanaryChanged: "灰度 %s 已变更",
			notify.ActionCanaryEnded: "灰度 %s 已结束", notify.ActionRequested: "申请审批", notify.ActionApproved: "已通过", notify.ActionRejected: "已驳回",
			notify.ActionSkipped: "已跳过审批", notify.ActionWithdrawn: "已撤回", notify.ActionFailed: "未能发布",
			notify.ActionRecovered: "已恢复", notify.ActionDismissed: "已忽略", notify.ActionExpired: "未恢复，已自动关闭",
			"failedChecks": "健康检查失败", "failedStarts": "新进程启动失败",
			"paused": "已暂停", "completed": "已完成", "rolledBack": "已回滚", "stopped": "已回滚", notify.ActionStillFailing: "已回滚",
		},
		advice: map[notify.Advice]string{
			notify.RestartFailing: "请重启仍然异常的客户端，它们可能保留了此次变更的值。",
			notify.RestartCanary:  "如果灰度客户端使用 Spring，请重启它们，或为回滚所删除的配置项设置值。",
			notify.RestartOne:     "请重启一个客户端，以便分批发布继续。",
			notify.UpdateRollout:  "请将已发布的版本合并到分批发布中，或回滚。",
			notify.RemoveCause:    "请排除暂停的原因，或回滚。原因消除后，分批发布会自动继续。",
			notify.Decide:         "请继续分批发布，或回滚。",
		},
		stillFailing: "回滚后客户端仍然异常",
		byUser:       "，操作人 %s", inNamespace: "%s（%s）", quoted: "，“%s”", since: "，自 %s 起", until: "到期时间 %s", afterTitle: "超过 %s", test: "由 %s 发送。",
		lost:    "丢失 %d 个实例（共 %d 个）",
		suspect: "。可疑变更：%s，%s%s", nextSuspect: "；%s，%s%s", moreSuspects: "；另有 %d 个",
		revision: "%s（版本 %d）", undoneInVain: "。撤销 %s 后故障未消除", mayNeedRestart: "。实例可能需要重启，原因也可能在别处",
		likelyCause: "。可能的原因：%s，%s%s",
		lastChange:  "。最近的变更：%s，%s%s",
		services:    "。服务：%s",
		held:        "：保留 %d 个实例", emergency: "紧急变更", failed: "申请的变更未能发布",
		more: "……以及另外 %d 个", open: "在 Nacre 中查看", minutes: " %d 分钟", hours: " %d 小时", seconds: " %d 秒",
	},
}

// title returns the title of a message. It includes the namespace if all items share one.
func (w *language) title(m *notify.Message) string {
	forms := w.titles[string(m.Type)+m.Phase]
	if len(m.Items) > 0 && m.Items[0].Cause == notify.CauseIsolated {
		forms = w.titles[notify.CauseIsolated+m.Phase]
	}
	title := forms[0]
	if m.Total > 1 {
		title = fmt.Sprintf(forms[1], m.Total)
	}
	if len(m.Items) > 0 && m.Items[0].Emergency {
		title = w.emergency
	} else if len(m.Items) > 0 && m.Items[0].Action == notify.ActionFailed {
		title = w.failed
	} else if len(m.Items) > 0 && m.Items[0].Action == notify.ActionStillFailing {
		title = w.stillFailing
	}
	if m.Phase == notify.Started && m.AfterMs > 0 {
		title += fmt.Sprintf(w.afterTitle, strings.TrimSpace(w.duration(m.AfterMs)))
	}
	if m.Total > len(m.Items) || len(m.Items) == 0 {
		return title
	}
	name := m.Items[0].NamespaceName
	for i := range m.Items {
		if m.Items[i].NamespaceName != name {
			return title
		}
	}
	if name == "" {
		return title
	}
	return fmt.Sprintf(w.inNamespace, title, clean(name))
}

// line describes an item.
func (w *language) line(m *notify.Message, x *notify.Item) string {
	switch m.Type {
	case notify.TestMessage:
		if x.User == "" {
			return ""
		}
		return fmt.Sprintf(w.test, clean(x.User))
	case notify.NodeDown, notify.Outage:
		if x.Reason == "" {
			return clean(x.Node) + w.time(w.since, x.SinceMs)
		}
		return clean(x.Node) + w.time(w.since, x.SinceMs) + ": " + clean(x.Reason)
	case notify.InstanceHeld:
		return clean(x.Node) + fmt.Sprintf(w.held, x.Instances) + w.time(w.since, x.SinceMs)
	case notify.CertificateExpiring:
		return strings.TrimSpace(clean(x.Node) + " " + w.time(w.until, x.UntilMs))
	case notify.ServerFinding:
		return w.finding(m.Phase, x)
	case notify.ServiceIncident:
		return path(x.NamespaceName, x.Group, x.Service) + ": " + w.incident(x)
	case notify.InstanceUnhealthy, notify.InstanceCrashed:
		return path(x.NamespaceName, x.Group, x.Service) + ": " + clean(x.Instance) + w.time(w.since, x.SinceMs)
	case notify.ClientStale:
		return clean(strings.TrimSpace(x.App+" "+cmp.Or(x.ClientIP, x.Client))) + ": " + path(x.NamespaceName, x.Group, x.DataID) + w.time(w.since, x.SinceMs)
	}
	action := w.actions[x.Action]
	if strings.Contains(action, "%s") {
		action = fmt.Sprintf(action, clean(x.Canary))
	}
	line := path(x.NamespaceName, x.Group, x.DataID) + ": " + action
	if x.User != "" {
		line += fmt.Sprintf(w.byUser, clean(x.User))
	}
	if x.Advice != "" || x.Rollout != "" && len(m.Items) <= maxDetailed { // Don't truncate the reason: the reader needs all of it.
		line += ". " + oneLine(x.Reason)
	} else if x.Reason != "" {
		line += ". " + clean(x.Reason)
	}
	if x.Comment != "" {
		line += fmt.Sprintf(w.quoted, clean(x.Comment))
	}
	return line
}

func (w *language) incident(x *notify.Item) string {
	by := func(user string) string {
		if user == "" {
			return ""
		}
		return fmt.Sprintf(w.byUser, clean(user))
	}
	line := fmt.Sprintf(w.lost, x.Lost, x.Instances) + w.time(w.since, x.SinceMs)
	if x.Action != "" {
		line += "; " + w.actions[x.Action] + by(x.User)
	} else if x.Cause != "" {
		line += "; " + w.actions[x.Cause]
	}
	change := func(form string, r *notify.Related) string {
		return fmt.Sprintf(form, w.changeName(r, x.Suspects), w.time("%s", r.AtMs), by(r.User))
	}
	switch {
	case x.LikelyCause != nil:
		line += change(w.likelyCause, x.LikelyCause)
	case len(x.Suspects) > 0:
		const most = 5
		line += change(w.suspect, &x.Suspects[0])
		for n := 1; n < min(len(x.Suspects), most); n++ {
			line += change(w.nextSuspect, &x.Suspects[n])
		}
		if more := len(x.Suspects) - most; more > 0 {
			line += fmt.Sprintf(w.moreSuspects, more)
		}
		if at := slices.IndexFunc(x.Suspects, func(r notify.Related) bool { return r.UndoneInVain }); at >= 0 {
			line += fmt.Sprintf(w.undoneInVain, w.changeName(&x.Suspects[at], x.Suspects))
			if x.Action != notify.ActionRecovered {
				line += w.mayNeedRestart
			}
		}
	case len(x.Related) > 0:
		line += change(w.lastChange, &x.Related[0])
	}
	return line
}

// changeName returns the data ID of a change, with its revision if another suspected change has the same data ID.
func (w *language) changeName(r *notify.Related, suspects []notify.Related) string {
	if slices.ContainsFunc(suspects, func(other notify.Related) bool { return other.DataID == r.DataID && other != *r }) {
		return fmt.Sprintf(w.revision, clean(r.DataID), r.Revision)
	}
	return clean(r.DataID)
}

// story returns one line that describes several incidents with a common cause. The names of the services come last, because a long line is
// truncated.
func (w *language) story(items []*notify.Item) string {
	sum := *items[0]
	names := []string{clean(sum.Service)}
	for _, x := range items[1:] {
		names = append(names, clean(x.Service))
		sum.Lost += x.Lost
		sum.Instances += x.Instances
		sum.SinceMs = min(sum.SinceMs, x.SinceMs)
		if x.Cause != sum.Cause {
			sum.Cause = ""
		}
	}
	slices.Sort(names)
	return clean(sum.NamespaceName) + ": " + w.incident(&sum) + fmt.Sprintf(w.services, strings.Join(names, ", "))
}

func (w *language) finding(phase string, x *notify.Item) string {
	if x.Finding == nil {
		return ""
	}
	text := x.Finding.EN
	if w == words["zh"] {
		text = x.Finding.ZH
	}
	line := text.Problem
	if phase == notify.Started {
		line += " " + text.Fix
	}
	if x.Node != "" {
		line = x.Node + ": " + line
	}
	return oneLine(line)
}

func path(parts ...string) string {
	for i := range parts {
		parts[i] = clean(parts[i])
	}
	return strings.Join(parts, " / ")
}

func (w *language) time(form string, ms int64) string {
	if ms == 0 {
		return ""
	}
	return fmt.Sprintf(form, clock.Readable(ms))
}

func (w *language) duration(ms int64) string {
	switch s := ms / 1000; {
	case s%3600 == 0:
		return fmt.Sprintf(w.hours, s/3600)
	case s%60 == 0:
		return fmt.Sprintf(w.minutes, s/60)
	default:
		return fmt.Sprintf(w.seconds, s)
	}
}
