package rollout

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/steps"
	"github.com/nacre-server/nacre/server/domain/config"
	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
)

// planFields returns the plan in a form as it was typed, or the default.
func planFields(r *page.Request) (percents, step string) {
	plan := guarded.DefaultPlan()
	return cmp.Or(r.Value("steps"), steps.Join(plan.Steps, "", ", ")), cmp.Or(r.Value("step"), stepText(plan))
}

func stepText(p *guarded.Plan) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(p.Step().String())
}

// ReadPlan returns the plan of a guarded rollout in a form. Plan.Check refuses what can't be parsed.
func ReadPlan(r *page.Request) *guarded.Plan {
	percents, step := planFields(r)
	d, _ := clock.ParseDuration(step)
	plan := &guarded.Plan{StepMs: d.Milliseconds(), AwaitStart: r.Value("await-start") != ""}
	for _, text := range resource.SplitList(strings.ReplaceAll(percents, "，", ",")) {
		percent, _ := strconv.Atoi(strings.TrimSuffix(text, "%"))
		plan.Steps = append(plan.Steps, percent)
	}
	return plan
}

// PlanChoice returns the choice of a guarded rollout with only its plan.
func PlanChoice(r *page.Request, selected bool) *publish.Guarded {
	w := publish.TextsIn(r.Words)
	m := &publish.Guarded{Selected: selected, Steps: components.Field{Name: "steps", Label: w.Steps}, Time: components.Field{Name: "step", Label: w.StepTime}}
	m.Steps.Value, m.Time.Value = planFields(r)
	plan := ReadPlan(r)
	m.AwaitStart = publish.Option{Text: publish.EvidenceTextsIn(r.Words).AwaitStart, Value: "1", Selected: plan.AwaitStart}
	if plan.Check() != nil {
		m.Note = w.PlanWrong
	}
	return m
}

// GuardedChoice returns the option to roll out some configurations, and any reason why that is not possible.
func GuardedChoice(r *page.Request, keys []config.Key, selected bool) *publish.Guarded {
	m := PlanChoice(r, selected)
	if m.Note == "" {
		Preview(r, m, keys, ReadPlan(r))
	}
	return m
}

// Preview adds to m the steps that a rollout of some configurations would have now, or the reason why it can't start.
func Preview(r *page.Request, m *publish.Guarded, keys []config.Key, plan *guarded.Plan) {
	w := publish.TextsIn(r.Words)
	switch groups, err := r.Ops.Rollouts.Preview(r.Ctx.UserContext(), r.Caller(), keys, plan); {
	case fault.CodeOf(err) == guarded.CodeClients && groups.Shared > 0:
		m.Note = w.Indistinct
	case fault.CodeOf(err) == guarded.CodeClients:
		m.Note = w.TooFew
	case fault.CodeOf(err) == ops.CodeOtherCanary:
		m.Note = w.OtherCanary
	case err != nil:
		m.Note = r.ErrorText(err)
	default:
		if len(groups.Missing) > 0 { // the steps show their percentages instead of numbers that are too low
			groups.StepSizes = nil
		}
		addSizes(r, m, plan, groups.StepSizes)
		m.Required = when(r.Ops.Namespaces.Access(r.Caller(), keys[0].Namespace).RequireRollout, publish.EvidenceTextsIn(r.Words).Required)
		m.Coverage = publish.DecisionTextsIn(r.Words).Unchecked
		if groups.Checked() > 0 {
			m.Coverage = Coverage(r, groups.Checked(), len(groups.Canary))
		}
		m.Sees = DescribeCoverage(r, groups.Sees)
		switch {
		case len(groups.Missing) > 0:
			m.Note = i18n.Fill(w.Silent, strings.Join(groups.Missing, ", "))
		case groups.Shared > 0:
			m.Note = i18n.Fill(w.Shared, r.Count(groups.Shared))
		case len(groups.Control) == 0:
			m.Note = w.AllAtOnce
		}
	}
}

// addSizes adds the number of clients that have the change in each step. The bar of a step shows their share.
func addSizes(r *page.Request, m *publish.Guarded, plan *guarded.Plan, sizes []int) {
	m.Sizes = plannedSteps(r, plan, sizes)
	if len(sizes) != len(m.Sizes) {
		return
	}
	w, all := publish.DecisionTextsIn(r.Words), sizes[len(sizes)-1]
	for i := range m.Sizes {
		m.Sizes[i].Kind, m.Sizes[i].Percent = "wait", 100*sizes[i]/max(all, 1)
	}
	m.FirstStep = i18n.Fill(w.First, r.Count(sizes[0]), r.Count(all))
	m.Reach = i18n.Fill(w.InSteps, m.Sizes[len(sizes)-1].Clients, r.Count(len(sizes)))
}

// DescribePlan describes the plan of a guarded rollout.
func DescribePlan(words *i18n.Words, p *guarded.Plan) string {
	text := i18n.Fill(publish.TextsIn(words).Plan, steps.Join(p.Steps, "%", " → "), stepText(p))
	return text + when(p.AwaitStart, publish.EvidenceTextsIn(words).WaitsForStart)
}

// Tallies fills a sentence that compares the clients of a canary with the others.
func Tallies(r *page.Request, sentence string, t guarded.Tallies) string {
	return i18n.Fill(sentence, r.Count(t.Canary.Failed), r.Count(t.Canary.Of), r.Count(t.Control.Failed), r.Count(t.Control.Of))
}

// StateText names the state of a rollout.
func StateText(words *i18n.Words, s guarded.State) string {
	w := publish.TextsIn(words)
	return map[guarded.State]string{guarded.Running: w.Running, guarded.Paused: w.Paused, guarded.RolledBack: w.RolledBack, guarded.Completed: w.Completed, guarded.Stopped: w.RolledBack}[s]
}

// Reason explains why an event of a rollout, such as a pause, happened. It returns "" if a user stopped the rollout while
// no client was failing.
func Reason(r *page.Request, e *guarded.Event) string {
	return join(" ", cause(r, e), circumstances(r, e))
}

// WithAdvice prefixes `why`, the explanation of a rollout's latest event, with the action that the user must take, if
// there is any.
func WithAdvice(r *page.Request, e *guarded.Event, why string) string {
	if r.Words == i18n.All[0] {
		return join(" ", e.Advice().EN, why)
	}
	return e.Advice().ZH + why
}

// ShortReason is like Reason, without the evidence.
func ShortReason(r *page.Request, e *guarded.Event) string {
	if e.Cause == guarded.Failures {
		return failures(r, e)
	}
	return cause(r, e)
}

func cause(r *page.Request, e *guarded.Event) string {
	more := publish.EvidenceTextsIn(r.Words)
	switch w := publish.TextsIn(r.Words); {
	case e.Cause == guarded.Passed && e.IsUnconfirmed():
		return e.Preface(wording(r)) + join(" ", i18n.Fill(w.Stayed, r.Count(e.Tallies.Canary.Of)), Coverage(r, e.Checked, e.Tallies.Canary.Of), tested(r, e))
	case e.Cause == guarded.Passed:
		return e.Preface(wording(r)) + join(" ", failures(r, e), Coverage(r, e.Checked, e.Tallies.Canary.Of), tested(r, e), failedClients(r, e))
	case e.Cause == guarded.Failures:
		return join(" ", failures(r, e), comparisons(r, e.Facts()), failedClients(r, e))
	case e.Cause == guarded.Doubtful:
		return comparisons(r, e.Facts())
	case e.Cause == guarded.FailedStarts:
		return join(" ", Tallies(r, w.FailedStarts, e.Tallies), failedClients(r, e))
	case e.Cause == guarded.Moved:
		return i18n.Fill(more.Moved, guarded.Names(e.Failed))
	case e.Cause == guarded.NoStart:
		return more.NoStart
	case e.LacksMetrics():
		return i18n.Fill(more.NoMetrics, e.Detail)
	case e.Cause == guarded.Untested:
		return join(" ", more.Untested, comparisons(r, e.Facts()))
	case e.Cause == guarded.NoAnswer:
		return i18n.Fill(w.NoAnswer, e.Detail)
	case e.Cause == guarded.QueryFailed:
		return i18n.Fill(w.QueryFailed, e.Detail)
	case e.Cause == guarded.NoClients:
		return w.TooFew
	case e.State == guarded.Running:
		return i18n.Fill(w.Watching, r.Count(e.Tallies.Canary.Of), r.Count(e.Tallies.Control.Of))
	case e.IsCutShort():
		return more.Skipped
	case e.State != guarded.Paused:
		return when(e.Rechecked, failedClients(r, e))
	case e.Cause == guarded.Published:
		return i18n.Fill(w.Newer, e.Detail)
	case e.Cause == guarded.Unreachable:
		return i18n.Fill(w.Silent, e.Detail)
	case e.Cause == guarded.Refused:
		return i18n.Fill(w.Refused, e.Detail)
	case e.Cause != guarded.ByUser:
		return w.Edited
	case e.User == "":
		return w.Requested
	default:
		return i18n.Fill(w.PausedBy, e.User)
	}
}

// Coverage says how many canary clients have a working health check.
func Coverage(r *page.Request, checked, of int) string {
	w := publish.TextsIn(r.Words)
	if checked == 0 {
		return w.HealthUnchecked
	}
	return i18n.Fill(w.HealthChecked, r.Count(checked), r.Count(of))
}

func failedClients(r *page.Request, e *guarded.Event) string {
	w := publish.TextsIn(r.Words)
	switch {
	case len(e.Broken) > 0 && e.Facts().ChangedAgain:
		return i18n.Fill(wording(r).ChangedAgain, guarded.Names(e.Broken))
	case len(e.Broken) > 0:
		return i18n.Fill(w.StillBroken, guarded.Names(e.Broken))
	case e.Rechecked:
		return i18n.Fill(w.RecoveredClients, guarded.Names(e.Failed))
	case len(e.Failed) > 0:
		return i18n.Fill(w.FailedClients, guarded.Names(e.Failed))
	}
	return ""
}
