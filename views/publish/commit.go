package publish

import (
	"strings"

	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// The ways to publish, which are the values of the form field "for".
const (
	WayAll     = "all"
	WayGuarded = "guarded"
	WayCanary  = "some"
)

// Placeholders within texts. They are characters for private use, so that no name contains them by chance.
const (
	// TimeSlot stands for the time that the user has entered.
	TimeSlot = "\ue000"
	// FactSlot stands for the fact of a Phrase, and LinkSlot for the file of a Sentence.
	FactSlot = "\ue001"
	LinkSlot = "\ue002"
)

// The names of the facts that the server updates while the user edits a rollout or a canary.
const (
	FactFirstStep = "first-step"
	FactSteps     = "steps"
	FactMatches   = "matches"
)

// Phrase is a text that follows the fields of a decision.
type Phrase struct {
	// Plain is shown without scripts, so it must be true whatever the fields contain.
	Plain string
	// A script shows Now while the form has no time, and Later while it has one. If both are "", Plain stays.
	Now, Later string
	// Fact names the value of FactSlot. Unknown replaces it until the server has answered.
	Fact, Unknown string
}

func (p Phrase) attributes() templ.Attributes {
	if p.Now == "" && p.Later == "" {
		return nil
	}
	return templ.Attributes{"data-now": p.Now, "data-later": p.Later, "data-uses": p.Fact, "data-unknown": p.Unknown}
}

// Label is the text of the filled button: the action, and below it the clients and the time.
type Label struct {
	// Way is the way to publish for which the label is shown, "" if there is no choice.
	Way            string
	Action, Detail Phrase
}

// Commit is the filled button of a decision.
type Commit struct {
	// ID is that of the element. Name and Value are the field that the button sends, "" for none.
	ID, Name, Value string
	Labels          []Label
	// HasShortcut means that Ctrl+Enter presses the button.
	HasShortcut bool
}

// When is the field for the time of a decision.
type When struct {
	Field components.Field
	// Unset says when the changes are made if the user enters no time.
	Unset string
}

// Sentence says what will change, where, and for which clients.
type Sentence struct {
	// Answer is its beginning, and may have a LinkSlot for File.
	Answer string
	File   components.Tab
	// Targets are the namespaces that change.
	Targets []Namespace
	// Reaches has its end for each way to publish. Time stands within each.
	Reaches []Reach
	Time    Phrase
	Impact  Impact
}

// Reach names the clients of one way to publish.
type Reach struct {
	// Way is like Label.Way.
	Way     string
	Clients Phrase
	// Href leads to the list of the clients, "" for none.
	Href string
	// Apps names the applications of the clients, and Steps continues the sentence, as in ", in 3 steps". Both may be "".
	Apps, Steps string
	// End follows the sentence.
	End string
}

// afterClients returns the rest of the sentence: the applications, the steps and the time.
func (r *Reach) afterClients(words *i18n.Words, time Phrase) Phrase {
	with := func(time string) string {
		switch w, rest := DecisionTextsIn(words), r.Steps+time; {
		case r.Apps == "":
			return rest
		case rest == "":
			return i18n.Fill(w.Apps, r.Apps)
		default:
			return i18n.Fill(w.AppsWithin, r.Apps, rest)
		}
	}
	if time.Now == "" && time.Later == "" {
		return Phrase{Plain: with(time.Plain)}
	}
	return Phrase{Plain: with(time.Plain), Now: with(time.Now), Later: with(time.Later)}
}

// Impact describes the clients that use some files.
type Impact struct {
	// Count is their number, as in "6 clients", and Apps names their applications. If these are "", Text says what is known.
	Count, Apps, Text string
	// Receivers are the clients that get the change, as in "All 6 clients".
	Receivers string
	// Canaries counts the clients that keep a canary, and Absent names the nodes whose clients are unknown. Both may be "".
	Canaries, Absent string
	// Readers says when the applications that don't subscribe get the change. It may be "".
	Readers string
}

// aroundFile returns the answer before and after the link to its file.
func (s *Sentence) aroundFile() (before, after string) {
	before, after, _ = strings.Cut(s.Answer, LinkSlot)
	return before, after
}

// DecisionTexts contains the texts of the filled button, and of the sentence that follows it.
type DecisionTexts struct {
	Decision, Guarded, Canary                 string
	When, Now, AfterApproval, SetTime, NoTime string
	TimeHint                                  string // time zone
	TimeWrong, WithdrawHint, Emergency        string
	// TimeLayout and TimeLayoutWithYear are layouts of package time.
	TimeLayout, TimeLayoutWithYear string

	StartRollout, StartCanary string
	ScheduleFor               string // time
	AtOnce, AtOnceOrLater     string // clients
	AtTime                    string // clients, time
	ClientsIn                 string // clients, namespace
	RolloutIn, CanaryIn       string // namespace, clients
	Namespaces                string // number

	AllClients, NoClients, StepByStep, Selected, OfCanary string
	All, UpTo, CanaryClients                              string // number
	Some, First                                           string // number, all clients
	InSteps                                               string // clients, number of steps

	For, ReachSteps, ReachSelected string
	On                             string // time
	Apps                           string // applications
	AppsWithin                     string // applications, rest of the sentence
	Unchecked                      string
}

var decisionTexts = i18n.Add(&DecisionTexts{
	Decision: "Decision", Guarded: "Guarded", Canary: "Canary",
	When: "When", Now: "Now", AfterApproval: "After approval", SetTime: "Set a time", NoTime: "Remove time",
	TimeHint:     "Optional. The time zone is %s.",
	TimeWrong:    "Enter a time in the future, at most a year from now.",
	WithdrawHint: "Until then, you can withdraw it under Approvals.", Emergency: "Emergency?",
	TimeLayout: "2 Jan, 15:04", TimeLayoutWithYear: "2 Jan 2006, 15:04",

	StartRollout: "Start rollout", StartCanary: "Start canary", ScheduleFor: "Schedule for %s",
	AtOnce: "%s, now", AtOnceOrLater: "%s, now or at the time that you enter", AtTime: "%s, on %s",
	ClientsIn: "%s in %s", RolloutIn: "Rollout in %s: %s", CanaryIn: "Canary in %s: %s", Namespaces: "%s namespace{|s}",

	AllClients: "All clients", NoClients: "No clients", StepByStep: "Step by step", Selected: "Selected clients",
	OfCanary: "Clients of the canary", All: "All %s clients", UpTo: "Up to %s client{|s}", CanaryClients: "%s canary client{|s}",
	Some: "%s of %s client{|s}", First: "%s of %s client{|s} first", InSteps: "%s, in %s step{|s}",

	For: "for", ReachSteps: "all clients, in steps", ReachSelected: "the selected clients", On: "on %s", Apps: ": %s.",
	AppsWithin: " (%s)%s.", Unchecked: "No health check on the canary clients.",
}, &DecisionTexts{
	Decision: "发布决定", Guarded: "分批发布", Canary: "灰度发布",
	When: "时间", Now: "立即", AfterApproval: "批准后", SetTime: "设置时间", NoTime: "清除时间",
	TimeHint:     "可选。时区为 %s。",
	TimeWrong:    "请填写未来一年以内的时间。",
	WithdrawHint: "在此之前，可在审批页面撤回。", Emergency: "紧急情况？",
	TimeLayout: "1月2日 15:04", TimeLayoutWithYear: "2006年1月2日 15:04",

	StartRollout: "开始分批发布", StartCanary: "开始灰度发布", ScheduleFor: "定于 %s 发布",
	AtOnce: "%s，立即生效", AtOnceOrLater: "%s，立即或在所填时间生效", AtTime: "%s，%s 生效",
	ClientsIn: "%s（%s）", RolloutIn: "在 %s 分批发布：%s", CanaryIn: "在 %s 灰度发布：%s", Namespaces: "%s 个命名空间",

	AllClients: "全部客户端", NoClients: "没有客户端", StepByStep: "逐批推送", Selected: "所选客户端",
	OfCanary: "灰度客户端", All: "全部 %s 个客户端", UpTo: "最多 %s 个客户端", CanaryClients: "%s 个灰度客户端",
	Some: "%s / %s 个客户端", First: "首批 %s / %s 个客户端", InSteps: "%s，分 %s 批",

	For: "· 影响", ReachSteps: "全部客户端，逐批推送", ReachSelected: "所选客户端", On: "· %s 发布", Apps: "（%s）",
	AppsWithin: "（%s）%s", Unchecked: "灰度客户端都没有健康检查。",
})

// DecisionTextsIn returns the texts in the language of w.
func DecisionTextsIn(w *i18n.Words) *DecisionTexts { return decisionTexts.In(w) }
