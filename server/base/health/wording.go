package health

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Wording has the sentences that describe the comparison of a canary in one language. The comment beside a field lists the
// values that fill its placeholders.
type Wording struct {
	ServerErrors, LoggedErrors, ClientErrors, Slower string
	Hanging, KeepsLogging, ControlFails, MostFail    string
	Redirects, LoggedWarnings                        string
	Gaps                                             map[Gap]string
	StatusesPassed, TimesPassed                      string
	Passed, Untested, OtherCause, NoBefore           string
	Accepted                                         string // takes the sentences about the symptoms that a user accepted by resuming
	Canary, Control, Before                          string // each takes the formatted counts of a group
	Responses                                        string // takes the numbers of all, 5xx and 4xx responses
	Logged, Mean, Open, Redirected, Warned           string // each takes one number
	Named                                            string // takes an application's name and the description of its result
	More                                             string // takes one client's name and the number of further clients
	Started                                          string // takes an application's name
}

// English returns the English sentences that describe a comparison. The API uses them too.
func English() Wording {
	return Wording{
		ServerErrors: "More 5xx responses.",
		LoggedErrors: "More logged errors.",
		ClientErrors: "More 4xx responses.",
		Slower:       "Slower responses.",
		KeepsLogging: "Errors are logged repeatedly.",
		Hanging:      "Requests begin and don't end.",
		ControlFails: "Clients without the change are failing.",
		MostFail:     "At least half of the responses are 5xx.",
		Passed:       "HTTP statuses and response times passed; bodies are not checked.",
		Untested:     "Responses untested: too little traffic.",
		OtherCause:   "Another cause is possible.",
		Accepted:     "Accepted by resuming: %s",
		Canary:       "Canary: %s.",
		Control:      "Others: %s.",
		Before:       "Before the change: %s.",
		NoBefore:     "No responses were counted just before the change.",
		Responses:    "responses %s, 5xx %s, 4xx %s",
		Logged:       ", logged errors %s",
		Mean:         ", mean %s ms",
		Named:        "%s: %s",
		More:         "%s and %s more",
		Started:      "New processes of %s",
		Open:         ", open requests %s",

		Redirects:      "More redirects.",
		LoggedWarnings: "More logged warnings.",
		Redirected:     ", redirects %s",
		Warned:         ", logged warnings %s",
		StatusesPassed: "HTTP statuses passed; bodies are not checked.",
		TimesPassed:    "Response times passed.",
		Gaps: map[Gap]string{
			GapEndpoints: "Responses partly untested: Spring counts only 100 endpoints. Raise management.metrics.web.server.max-uri-tags.",
			GapBefore:    "Responses untested: too few were counted just before the change.",
			GapBurst:     "Errors inconclusive: the canary had more, which may be chance or a short burst.",
			GapTimes:     "Response times untested: too few were measured for a comparison.",
			GapSlowBurst: "Response times inconclusive: the canary was slower, which may be chance or a short burst.",
			GapBacklog:   "Response times inconclusive: many requests have not ended.",
			GapHanging:   "Hanging requests untested: the application doesn't report open requests.",
			GapCold:      "Response times and hanging requests are untested in new processes.",
			GapLate:      "Responses untested: the metrics did not arrive in time.",
		},
	}
}

// Chinese returns the wording of the console in Chinese.
func Chinese() Wording {
	return Wording{
		ServerErrors: "5xx 响应增多。",
		LoggedErrors: "错误日志增多。",
		ClientErrors: "4xx 响应增多。",
		Slower:       "响应变慢。",
		KeepsLogging: "反复记录错误。",
		Hanging:      "请求开始后一直未结束。",
		ControlFails: "未收到变更的客户端出现故障。",
		MostFail:     "至少一半的响应为 5xx。",
		Passed:       "HTTP 状态码和响应时间对比通过，未检查响应体。",
		Untested:     "响应未经验证：流量太少。",
		OtherCause:   "也可能是其他原因。",
		Accepted:     "继续发布时已接受：%s",
		Canary:       "灰度客户端：%s。",
		Control:      "其他客户端：%s。",
		Before:       "变更前：%s。",
		NoBefore:     "临近变更前未统计到响应。",
		Responses:    "响应 %s 个，5xx %s 个，4xx %s 个",
		Logged:       "，错误日志 %s 条",
		Mean:         "，平均 %s ms",
		Named:        "%s：%s",
		More:         "%s 及另外 %s 个客户端",
		Started:      "%s 的新进程",
		Open:         "，未结束的请求 %s 个",

		Redirects:      "重定向增多。",
		LoggedWarnings: "警告日志增多。",
		Redirected:     "，重定向 %s 个",
		Warned:         "，警告日志 %s 条",
		StatusesPassed: "HTTP 状态码对比通过，未检查响应体。",
		TimesPassed:    "响应时间对比通过。",
		Gaps: map[Gap]string{
			GapEndpoints: "部分响应未经验证：Spring 只统计 100 个接口。请调大 management.metrics.web.server.max-uri-tags。",
			GapBefore:    "响应未经验证：变更前统计到的响应太少。",
			GapBurst:     "错误对比无定论：灰度客户端的错误更多，但可能只是偶然或短暂波动。",
			GapTimes:     "响应时间未经验证：可供对比的数据太少。",
			GapSlowBurst: "响应时间对比无定论：灰度客户端更慢，但可能只是偶然或短暂波动。",
			GapBacklog:   "响应时间对比无定论：许多请求尚未结束。",
			GapHanging:   "请求是否挂起未经验证：应用不上报未结束的请求。",
			GapCold:      "新进程的响应时间和请求是否挂起未经验证。",
			GapLate:      "响应未经验证：未能及时读到指标。",
		},
	}
}

// Describe returns the result of the comparison as sentences for users. If `brief` is set and no symptom was found, the
// counts are left out.
func (c Comparison) Describe(w Wording, brief bool) string {
	var sentences []string
	for _, s := range c.Signals {
		sentences = append(sentences, c.finding(w, s))
	}
	switch {
	case c.Outcome == Untested && len(c.Gaps) > 0:
		return w.Gaps[c.Gaps[0]]
	case c.Outcome == Untested:
		return w.Untested
	case sentences == nil:
		sentences = c.passed(w)
	case c.Outcome == Passed, c.Outcome == Accepted:
		sentences = []string{fmt.Sprintf(w.Accepted, strings.Join(sentences, " "))}
	case c.Outcome == Doubtful && c.Signals[0] != ControlFails && (c.Before || !c.Signals[0].mayBeIntended()):
		sentences = append(sentences, w.OtherCause)
	}
	for _, gap := range c.Gaps {
		sentences = append(sentences, w.Gaps[gap])
	}
	if brief && len(c.Signals) == 0 {
		return strings.Join(sentences, " ")
	}
	sentences = append(sentences, fmt.Sprintf(w.Canary, c.figures(w, c.Canary)), c.standard(w))
	return strings.Join(sentences, " ")
}

// standard returns the sentence that says what the canary was compared with.
func (c Comparison) standard(w Wording) string {
	switch {
	case !c.Before:
		return fmt.Sprintf(w.Control, c.figures(w, c.Control))
	case c.Control.Requests <= 0 && c.Control.Errors <= 0:
		return w.NoBefore
	}
	return fmt.Sprintf(w.Before, c.figures(w, c.Control))
}

// passed returns the sentence that says whether HTTP statuses, response times or both have passed. It returns nil if
// neither has passed.
func (c Comparison) passed(w Wording) []string {
	statuses := !slices.Contains(c.Gaps, GapBurst)
	times := !slices.ContainsFunc(c.Gaps, func(g Gap) bool { return slices.Contains([]Gap{GapTimes, GapSlowBurst, GapBacklog, GapCold}, g) })
	switch {
	case statuses && times:
		return []string{w.Passed}
	case statuses:
		return []string{w.StatusesPassed}
	case times:
		return []string{w.TimesPassed}
	}
	return nil
}

func (c Comparison) finding(w Wording, s Signal) string {
	if s == ControlFails && c.Before {
		return w.MostFail
	}
	return map[Signal]string{
		ServerErrors: w.ServerErrors, LoggedErrors: w.LoggedErrors, ClientErrors: w.ClientErrors, Slower: w.Slower,
		Hanging: w.Hanging, KeepsLogging: w.KeepsLogging, ControlFails: w.ControlFails,
		Redirects: w.Redirects, LoggedWarnings: w.LoggedWarnings,
	}[s]
}

// figures formats the counts of one group. It omits optional counters without data, such as logged errors, because an
// application may not report them at all.
func (c Comparison) figures(w Wording, of Counts) string {
	number := func(n int64) string { return strconv.FormatInt(max(n, 0), 10) }
	text := fmt.Sprintf(w.Responses, number(of.Requests), number(of.Of(ServerErrors)), number(of.Of(ClientErrors)))
	if slices.Contains(c.Signals, Redirects) && c.Canary.Redirects > 0 {
		text += fmt.Sprintf(w.Redirected, number(of.Redirects))
	}
	if slices.Contains(c.Signals, LoggedWarnings) && c.Canary.Warnings > 0 {
		text += fmt.Sprintf(w.Warned, number(of.Warnings))
	}
	if c.Canary.Errors+c.Control.Errors > 0 {
		text += fmt.Sprintf(w.Logged, number(of.Errors))
	}
	if of.TimeMs > 0 && of.Requests > 0 {
		text += fmt.Sprintf(w.Mean, strconv.FormatFloat(of.Rate(Slower), 'f', 1, 64))
	}
	if slices.Contains(c.Signals, Hanging) && c.Canary.Open > 0 {
		text += fmt.Sprintf(w.Open, fmt.Sprintf("%+d", of.Open))
	}
	return text
}
