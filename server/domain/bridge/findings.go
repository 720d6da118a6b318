package bridge

import (
	"cmp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/finding"
)

// stoppedAfter is how long a bridge may fail or be silent. It reports every 10 seconds, and its mirrors outlive it by
// at least two minutes.
const stoppedAfter = 45 * time.Second

var stopped = finding.Kind{
	ID: "bridge-stopped", Check: "bridge", Severity: finding.Error, External: true,
	Commands: []advice.Command{advice.New("migrate", "follow"), advice.New("migrate", "forget", "{1}")},
	EN: finding.Text{
		Problem: "The bridge to Nacos at {1} has not reported since {2}. Changes are not copied, and mirrors of instances expire after 2 to 3 minutes.",
		Fix:     "Start `nacre migrate follow` again. If the move is over, run `nacre migrate forget {1}`.",
	},
	ZH: finding.Text{
		Problem: "与 Nacos（{1}）的桥接自 {2} 起没有上报。变更不再复制，实例镜像会在 2 到 3 分钟后过期。",
		Fix:     "请重新启动 `nacre migrate follow`。如果迁移已结束，请运行 `nacre migrate forget {1}`。",
	},
}

// failing has the ID of stopped, so that a failing bridge that then exits is one finding.
var failing = finding.Kind{
	ID: stopped.ID, Check: stopped.Check, Severity: finding.Error, External: true, Commands: stopped.Commands,
	EN: finding.Text{
		Problem: "The bridge to Nacos at {1} has been failing since {2}: {3}.",
		Fix:     "Check Nacos and the output of `nacre migrate follow`. If the move is over, stop the command and run `nacre migrate forget {1}`.",
	},
	ZH: finding.Text{
		Problem: "与 Nacos（{1}）的桥接自 {2} 起持续失败：{3}。",
		Fix:     "请检查 Nacos 和 `nacre migrate follow` 的输出。如果迁移已结束，请停止该命令并运行 `nacre migrate forget {1}`。",
	},
}

var uncopied = finding.Kind{
	ID: "bridge-uncopied", Check: stopped.Check, Severity: finding.Warning, External: true,
	Commands: []advice.Command{advice.New("migrate", "status", "{1}")},
	EN: finding.Text{
		Problem: "Changes at Nacos ({1}) that are not copied: {2}. They conflict with changes made here, or are refused.",
		Fix:     "Run `nacre migrate status {1}` to list them. Publish the same content on both servers, or follow once with --overwrite.",
	},
	ZH: finding.Text{
		Problem: "Nacos（{1}）上有 {2} 项变更未能复制：它们与本地的修改冲突，或被拒绝。",
		Fix:     "请运行 `nacre migrate status {1}` 列出这些变更，然后在两边发布相同的内容，或加上 --overwrite 同步一次。",
	},
}

// Findings returns a finding for each bridge that should be running but doesn't work, or that leaves out changes.
func (s *State) Findings() (all []finding.Finding) {
	for _, run := range s.mainRuns() {
		row := s.Get(sourceRow(run.Bridge))
		if row == nil {
			continue
		}
		address := row.Source.Addresses[len(row.Source.Addresses)-1]
		kind := stopped
		if run.Run.Error != "" {
			kind = failing
		}
		if clock.Mono().Sub(run.worked) > stoppedAfter {
			all = append(all, kind.New(run.Bridge, address, time.UnixMilli(run.Run.WorkedMs), run.Run.Error))
		}
		if count := s.Get(copyRow(run.Bridge, uncopiedKey)); count != nil {
			all = append(all, uncopied.New(run.Bridge, address, count.Copy.Base))
		}
	}
	slices.SortStableFunc(all, func(a, b finding.Finding) int { return cmp.Compare(a.Subject, b.Subject) })
	return all
}

// mainRuns returns at most one run per bridge: one that mirrors instances also does the work of one that doesn't.
func (s *State) mainRuns() (list []observedRun) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, run := range s.runs {
		_, isMirrored := s.runs[runRow(run.Bridge, true)]
		if run.Run.Instances == isMirrored {
			list = append(list, run)
		}
	}
	return list
}
