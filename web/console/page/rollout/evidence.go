package rollout

import (
	"slices"
	"strings"

	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
)

// DescribeCoverage returns a text for each application in `list`. The text says which health signals a rollout can observe,
// such as a health endpoint or request counters, and gives advice if a signal is missing.
func DescribeCoverage(r *page.Request, list []guarded.Coverage) (texts []string) {
	w := publish.EvidenceTextsIn(r.Words)
	advice := map[guarded.Gap]string{
		guarded.GapInstance: w.Gaps.Instance, guarded.GapPath: w.Gaps.Path, guarded.GapOff: w.Gaps.Off, guarded.GapLogin: w.Gaps.Login,
		guarded.GapActuator: w.Gaps.Actuator, guarded.GapSilent: w.Gaps.Silent, guarded.GapDown: w.Gaps.Down, guarded.GapMetrics: w.Gaps.Metrics,
		guarded.GapUnread: w.Gaps.Unread,
	}
	for _, s := range list {
		name := s.Clients + when(s.More > 0, i18n.Fill(w.AndMore, r.Count(s.More)))
		sees, seesLittle := w.Sees, w.SeesLittle
		if s.Polling {
			sees, seesLittle = w.SeesPolling, w.SeesLittlePolling
		}
		text := i18n.Fill(seesLittle, name)
		if signals := join(w.Comma, when(s.Endpoint, w.Endpoint), when(s.Counts, w.Counts), when(s.Query, w.Query)); signals != "" {
			text = i18n.Fill(sees, name, signals)
		}
		texts = append(texts, join(" ", text, when(s.NoSeries, w.NoSeries), when(s.Request != "", i18n.Fill(w.Request, s.Request)), advice[s.Gap]))
	}
	return texts
}

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

// join joins the texts that aren't empty.
func join(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), separator)
}

// failures compares the failures of the canary's clients with those of the others, if there are any.
func failures(r *page.Request, e *guarded.Event) string {
	w := publish.EvidenceTextsIn(r.Words)
	text := Tallies(r, publish.TextsIn(r.Words).Failed, e.Tallies)
	if e.IsUncompared() {
		text = i18n.Fill(w.Failed, r.Count(e.Tallies.Canary.Failed), r.Count(e.Tallies.Canary.Of))
	}
	text = join(" ", text, e.Facts().DescribeSymptoms(wording(r)))
	if e.Facts().OnlyStarted {
		return join(" ", text, w.OnlyStarted)
	}
	return join(" ", text, when(e.IsUncompared() && e.State == guarded.Paused, w.Uncompared))
}

// tested says what a step that has passed did and didn't show.
func tested(r *page.Request, e *guarded.Event) string {
	w, facts := publish.EvidenceTextsIn(r.Words), e.Evidence
	if facts == nil {
		return ""
	}
	responses := when(e.Checked > 0 && facts.Queried == 0, w.Uncounted)
	if facts.Results != nil || facts.Compared > 0 {
		responses = comparisons(r, *facts)
	} else if facts.Counted > 0 {
		responses = wording(r).Untested
	}
	starts := when(e.State == guarded.Completed, w.NotStarted)
	if facts.Starts > 0 {
		starts = i18n.Fill(w.Starts, r.Count(facts.Starts))
	}
	return join(" ", when(facts.Queried > 0, i18n.Fill(w.Queried, r.Count(facts.Queried))), responses, starts)
}

func wording(r *page.Request) guarded.Wording {
	if r.Words == i18n.All[0] {
		return guarded.English()
	}
	return guarded.Chinese()
}

// comparisons returns a text that compares the responses of the instances on the canary with the usual responses, for
// each application. Some stored events only have totals for all applications together, and then so does the text.
func comparisons(r *page.Request, e guarded.Evidence) string {
	w := publish.EvidenceTextsIn(r.Words)
	number := r.Words.Number
	together := i18n.Fill(w.Together, number(e.Canary.Requests), number(e.Canary.Failed), number(e.Usual.Failed), number(e.Usual.Requests))
	return join(" ", e.Describe(wording(r)), when(e.Canary.Requests > 0, together), when(e.Logging > 0, i18n.Fill(w.Logging, r.Count(e.Logging))))
}

// circumstances names what else may have played a part.
func circumstances(r *page.Request, e *guarded.Event) string {
	w, facts := publish.EvidenceTextsIn(r.Words), e.Facts()
	rivals := when(facts.Rivals != nil, i18n.Fill(w.Rivals, strings.Join(facts.Rivals, ", ")))
	added := when(facts.AddedKeys > 0, i18n.Fill(w.AddedKeys, r.Count(facts.AddedKeys)))
	return join(" ", added, rivals, when(facts.Missing != "", i18n.Fill(w.Missing, facts.Missing)))
}
