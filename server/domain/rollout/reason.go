package rollout

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/health"
)

// These are the phrases in Event.Reason that tell a user what to do. Event.Explanation removes them. Reason needs
// them, because the feed and the audit log show it without the Advice.
const (
	askDecision = "The comparison of responses needs your decision."
	askAccept   = " Roll back, or resume to accept this."
	askIntended = " Roll back, or resume if that is intended."
	askStart    = " Restart one client, of any application with an SDK of version 2 or later."
	askRestart  = " Restart these clients: they may have kept a value of the change."
	askSetValue = " until you set one, or restart the canary's clients"
)

var withoutRequests = strings.NewReplacer(askDecision, "", askAccept, "", askIntended, "", askStart, "", askRestart, "", askSetValue, "")

// Explanation returns the event's Reason without the phrases that tell the user what to do. Use it in a text that already shows the Advice.
func (e *Event) Explanation() string { return strings.TrimSpace(withoutRequests.Replace(e.Reason())) }

// Summary says what a user must do, if anything, and then why. It is for the latest event of a rollout.
func (e *Event) Summary() string { return strings.TrimSpace(e.Advice().EN + " " + e.Explanation()) }

// Reason explains the event in a few sentences.
func (e *Event) Reason() string {
	t := e.Tallies
	switch e.Cause {
	case Passed, Failures:
		return e.Preface(English()) + e.result() + e.named() + e.Facts().context()
	case Doubtful:
		return askDecision + e.Facts().comparisons() + askAccept + e.Facts().context()
	case Moved:
		return "Started with this content, and registered in another group or namespace: " + Names(e.Failed) + "." + askIntended
	case NoStart:
		return "Waiting for a process to start with this content and pass its checks." + askStart
	case Untested:
		if e.LacksMetrics() {
			return "Waiting for the metrics of " + e.Detail + ", without which responses can't be compared."
		}
		return "The namespace requires a test, and nothing has confirmed the canary yet. It needs traffic without errors or, if it counts no requests, a health check." +
			e.Facts().comparisons()
	case FailedStarts:
		return fmt.Sprintf("%d of %d new canary clients failed to start, %d of %d others.", t.Canary.Failed, t.Canary.Of, t.Control.Failed, t.Control.Of) + e.named() + e.Facts().context()
	case Published:
		return "Revision " + e.Detail + " was published after this canary."
	case Edited:
		return "The canary was changed, or another one was started."
	case OtherCanary:
		return "Another canary was started."
	case Deleted:
		return "The canary was deleted."
	case Unreachable:
		return "No response from " + e.Detail + "."
	case NoAnswer:
		return "Health unknown: no result for " + e.Detail + "."
	case QueryFailed:
		return "Health unknown: the Prometheus query failed (" + e.Detail + ")."
	case NoClients:
		return "Waiting for a healthy client."
	case Refused:
		return "The rollout can't continue: " + e.Detail + "."
	case Regrouped:
		return "The canary clients have left, so the step starts again. " + e.watching()
	case Merged:
		return "Merged the published version. " + e.watching()
	case Recovered:
		return "Resumed automatically. " + e.watching()
	}
	switch {
	case e.State == Running:
		return e.watching()
	case e.User == "":
		return "Requested through the API." + e.skipped() + e.named()
	}
	return "Requested by " + e.User + "." + e.skipped() + e.named()
}

// Preface returns "In the previous step, " for an event that starts a new step, and otherwise "". Without these words, the results in the
// event would seem to describe the new step.
func (e *Event) Preface(w Wording) string {
	if e.Cause == Passed && e.State == Running {
		return w.PreviousStep
	}
	return ""
}

// IsCutShort reports whether a user has finished the rollout before its last step had passed.
func (e *Event) IsCutShort() bool {
	return e.State == Completed && e.Cause == ByUser && e.Evidence != nil
}

func (e *Event) skipped() string {
	if e.IsCutShort() {
		return " The remaining tests were skipped."
	}
	return ""
}

func (e *Event) watching() string {
	return fmt.Sprintf("Watching %s and %s. %s", plural(e.Tallies.Canary.Of, "canary client"), plural(e.Tallies.Control.Of, "other"), e.coverage()) + e.Facts().context()
}

// IsUnconfirmed reports whether a step passed without failures, although not all clients confirmed their health.
func (e *Event) IsUnconfirmed() bool {
	canary := e.Tallies.Canary
	return canary.Failed == 0 && (e.Checked < canary.Of || canary.Of == 0)
}

// IsUncompared reports whether no clients without the canary were left.
func (e *Event) IsUncompared() bool { return e.Evidence != nil && e.Tallies.Control.Of == 0 }

func (e *Event) result() string {
	t := e.Tallies
	text := fmt.Sprintf("%d of %d canary clients failed, %d of %d others.", t.Canary.Failed, t.Canary.Of, t.Control.Failed, t.Control.Of)
	switch {
	case e.IsUnconfirmed():
		return plural(t.Canary.Of, "canary client") + " stayed connected. " + e.coverage() + e.tested()
	case e.IsUncompared():
		text = fmt.Sprintf("%d of %d canary clients failed.", t.Canary.Failed, t.Canary.Of)
	}
	text = strings.TrimSpace(text + " " + e.Facts().DescribeSymptoms(English()))
	switch {
	case e.Cause == Passed:
		return text + " " + e.coverage() + e.tested()
	case e.Facts().OnlyStarted:
		text += " Only processes that started with this content fail, so a value that is read at startup may be wrong."
	case e.IsUncompared() && e.State == Paused:
		text += " No other clients are left to compare with, so another cause is possible."
	}
	return text + e.Facts().comparisons()
}

// tested says what a step that has passed did and didn't show.
func (e *Event) tested() (text string) {
	facts := e.Evidence
	if facts == nil {
		return ""
	}
	if facts.Queried > 0 {
		text = fmt.Sprintf(" The Prometheus query confirmed %d.", facts.Queried)
	}
	switch {
	case facts.Results != nil, facts.Compared > 0:
		text += facts.comparisons()
	case facts.Counted > 0:
		text += " Responses untested: too little traffic."
	case e.Checked > 0 && facts.Queried == 0:
		text += " Responses not checked."
	}
	switch {
	case facts.Starts > 0:
		text += " " + plural(facts.Starts, "client") + " started with this content."
	case e.State == Completed:
		text += " The rollout saw no process start with this content, so it did not test values that are read only at startup."
	}
	return text
}

// Describe says what the comparison of each application's request metrics has found.
func (e Evidence) Describe(w Wording) string {
	var texts []string
	for _, r := range e.Results {
		name := r.Clients
		if r.More > 0 {
			name = fmt.Sprintf(w.More, name, strconv.Itoa(r.More))
		}
		if r.Started {
			name = fmt.Sprintf(w.Started, name)
		}
		texts = append(texts, fmt.Sprintf(w.Named, name, r.Describe(w.Wording, len(e.Results) > 2)))
		if before := r.Earlier; before != (health.Counts{}) {
			texts = append(texts, fmt.Sprintf(w.HadErrors, max(before.Requests, 0), before.Of(health.ServerErrors), before.Errors))
		}
	}
	return strings.Join(texts, " ")
}

func (e Evidence) comparisons() (text string) {
	if e.Results != nil {
		return " " + e.Describe(English())
	}
	if e.Canary.Requests > 0 {
		text += fmt.Sprintf(" Of %d responses, %d were 4xx or 5xx (usually %d of %d).", e.Canary.Requests, e.Canary.Failed, e.Usual.Failed, e.Usual.Requests)
	}
	if e.Logging > 0 {
		text += " " + plural(e.Logging, "client") + " kept logging errors after receiving the change; see the log from then on."
	}
	return text
}

// context names what else may have played a part.
func (e Evidence) context() (text string) {
	if e.AddedKeys > 0 {
		text = " The rollback removed " + plural(e.AddedKeys, "key") + ". Spring can keep a removed key's value" + askSetValue + "."
	}
	if len(e.Rivals) > 0 {
		text += " Another rollout had reached the same clients: " + strings.Join(e.Rivals, ", ") + "."
	}
	if e.Missing != "" {
		text += " No response from " + e.Missing + ", whose clients are not watched."
	}
	return text
}

func (e *Event) coverage() string {
	if e.Checked == 0 {
		return "Health not checked."
	}
	return fmt.Sprintf("Health checked on %d of %d.", e.Checked, e.Tallies.Canary.Of)
}

func (e *Event) named() string {
	switch {
	case len(e.Broken) > 0 && e.Facts().ChangedAgain:
		return " " + fmt.Sprintf(English().ChangedAgain, Names(e.Broken))
	case len(e.Broken) > 0:
		return " Still failing after the rollback: " + Names(e.Broken) + "." + askRestart
	case e.Rechecked:
		return " Recovered or left since: " + Names(e.Failed) + "."
	case len(e.Failed) > 0 && e.Cause != ByUser:
		return " Failed: " + Names(e.Failed) + "."
	}
	return ""
}

// Names lists the first members. It is short enough for the comment of a revision.
func Names(list []Member) string {
	const enough = 120
	var text strings.Builder
	for i := range list {
		if text.Len() > enough {
			return fmt.Sprintf("%s, +%d", &text, len(list)-i)
		}
		if i > 0 {
			text.WriteString(", ")
		}
		fmt.Fprintf(&text, "%.80s", list[i].Name())
	}
	return text.String()
}

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
