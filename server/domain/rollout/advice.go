package rollout

import "slices"

// Advice is a sentence that says what a user must do, in English and Chinese. It is zero if no user must act.
type Advice struct{ EN, ZH string }

// Advice returns what a user must do while e is the latest event of its rollout.
func (e *Event) Advice() Advice {
	switch {
	case len(e.Broken) > 0 && e.Facts().Early:
		return Advice{"Check again in a minute, and restart the clients that still fail then.", "请一分钟后再查看，并重启届时仍未恢复的客户端。"}
	case len(e.Broken) > 0:
		return Advice{
			"Restart the clients that still fail, because they may have kept a value of the change.",
			"请重启仍未恢复的客户端，它们可能仍保留着该变更中的值。",
		}
	case e.State.WentBack() && e.Facts().AddedKeys > 0:
		return Advice{
			"If the canary's clients use Spring, restart them, or set values for the keys that the rollback removed.",
			"如果灰度客户端使用 Spring，请重启它们，或为回滚删除的键设置值。",
		}
	case e.State != Paused:
		return Advice{}
	case e.LacksMetrics():
		return Advice{
			"Check why the metrics don't arrive, or resume to continue without them.",
			"请检查为何读不到指标；如不需要指标，请继续。",
		}
	case e.Cause == Doubtful && !e.ImplicatesCanary():
		return Advice{
			"Resume if this change is a fix, or else find out why the other clients fail.",
			"如果该变更用于修复故障，请继续；否则请先排查其他客户端的故障。",
		}
	}
	return adviceForPause(e.Cause)
}

func adviceForPause(c Cause) Advice {
	switch c {
	case Doubtful:
		return Advice{"Roll back, or resume if you accept the following result.", "请回滚；如可接受以下结果，请继续。"}
	case Moved:
		return Advice{"Roll back, or resume if the new group or namespace is intended.", "请回滚；如新的分组或命名空间符合预期，请继续。"}
	case Failures, FailedStarts:
		return Advice{
			"Read the logs of the failed clients, and roll back if the change is the cause.",
			"请查看故障客户端的日志；如由该变更引起，请回滚。",
		}
	case NoStart:
		return Advice{"Restart one client, of any application with an SDK of version 2 or later.", "请重启任一应用的一个实例，其 SDK 须为 2.x 或更高版本。"}
	case Untested:
		return Advice{"Give the canary what it needs for a test, or roll back.", "请为灰度提供验证所需的条件，或回滚。"}
	case Published:
		return Advice{"Update the rollout with the published version, or roll back.", "请将已发布的版本合并到灰度，或回滚。"}
	case Edited:
		return Advice{"Review the canary, and then resume or roll back.", "请检查灰度内容，然后继续或回滚。"}
	case OtherCanary:
		return Advice{"Stop the other canary, or roll back.", "请停止另一个灰度，或回滚。"}
	case Unreachable:
		return Advice{"Check the nodes that don't respond, or roll back.", "请检查无响应的节点，或回滚。"}
	case NoAnswer:
		return Advice{"Check the clients whose health is unknown, or roll back.", "请检查健康状态未知的客户端，或回滚。"}
	case QueryFailed:
		return Advice{"Check Prometheus and the setting health-query, or roll back.", "请检查 Prometheus 和 health-query 设置，或回滚。"}
	case NoClients:
		return Advice{"Start a client, or roll back.", "请启动一个客户端，或回滚。"}
	case Refused:
		return Advice{"Fix the following problem and resume, or roll back.", "请解决以下问题后继续，或回滚。"}
	}
	return Advice{}
}

// ImplicatesCanary reports whether the event suggests that the rollout's change is harmful. It returns false if responses
// fail only on the clients that don't have the change.
func (e *Event) ImplicatesCanary() bool {
	if results := e.Facts().Results; e.Cause == Doubtful && results != nil {
		return slices.ContainsFunc(results, func(r Result) bool { return !r.IsOnlyAboutControl() })
	}
	return e.Cause.IsFailure()
}
