package configview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
)

// A label names at most namesInLabel readers, and a sentence namesInSentence.
const namesInLabel, namesInSentence = 2, 10

// ReadersOf returns the readers of some configurations.
func ReadersOf(r *page.Request, keys ...config.Key) map[config.Key]ops.Readers {
	return r.Ops.Clients.Readers(r.Ctx.UserContext(), r.Caller(), keys)
}

// ReaderName returns the application or the user of a reader, or says that it has neither.
func ReaderName(r *page.Request, x ops.Reader) string {
	return cmp.Or(x.Name(), outcome.ReaderTextsIn(r.Words).Unnamed)
}

func readerNames(r *page.Request, list []ops.Reader, most int) string {
	var names []string
	for _, x := range list {
		names = append(names, ReaderName(r, x))
	}
	return firstNames(r, names, most)
}

func firstNames(r *page.Request, names []string, most int) string {
	if more := len(names) - most; more > 0 {
		return i18n.Fill(outcome.ReaderTextsIn(r.Words).AndMore, strings.Join(names[:most], ", "), r.Count(more))
	}
	return strings.Join(names, ", ")
}

// aboutReaders returns the text for one reader or for several, with their names.
func aboutReaders(r *page.Request, list []ops.Reader, one, many string) string {
	if len(list) > 1 {
		one = many
	}
	text := i18n.Fill(one, readerNames(r, list, namesInSentence))
	if list[0].Name() == "" { // not a name, whose case must stay
		text = strings.Replace(text, "an ", "An ", 1)
	}
	return text
}

func readersWhere(list []ops.Reader, keep func(ops.Reader) bool) []ops.Reader {
	return slices.DeleteFunc(slices.Clone(list), func(x ops.Reader) bool { return !keep(x) })
}

func isRunning(x ops.Reader) bool { return x.Runs }
func isStopped(x ops.Reader) bool { return !x.Runs }

// ReadBy returns a label that names the first readers.
func ReadBy(r *page.Request, list []ops.Reader) string {
	return i18n.Fill(outcome.ReaderTextsIn(r.Words).ReadBy, readerNames(r, list, namesInLabel))
}

// InPlaceOfNoClients returns the label of a configuration without subscribers. It is "" if it has no readers either.
func InPlaceOfNoClients(r *page.Request, all ops.Readers) string {
	switch list := all.Unsubscribed(); {
	case len(list) > 0:
		return ReadBy(r, list)
	case all.MayLackSome():
		return r.Words.Clients.ClientsUnknown
	}
	return ""
}

// GetsLater says when readers that don't subscribe get a change, without a full stop. The list must not be empty.
func GetsLater(r *page.Request, list []ops.Reader) string {
	w := outcome.ReaderTextsIn(r.Words)
	if slices.ContainsFunc(list, isStopped) {
		return aboutReaders(r, list, w.AtNextRead, w.AtNextReadMany)
	}
	return aboutReaders(r, list, w.AtRestart, w.AtRestartMany)
}

// WhoLacks says which readers lack the published version, and which may lack it. The sentences have no full stop.
func WhoLacks(r *page.Request, list []ops.Reader) (sentences []string) {
	if lacking := readersWhere(list, func(x ops.Reader) bool { return !x.HasCurrent }); len(lacking) > 0 {
		sentences = append(sentences, GetsLater(r, lacking))
	}
	if mixed := readersWhere(list, mayHaveOlder); len(mixed) > 0 {
		w := outcome.ReaderTextsIn(r.Words)
		sentences = append(sentences, aboutReaders(r, mixed, w.MayHaveOlder, w.MayHaveOlderMany))
	}
	return sentences
}

func mayHaveOlder(x ops.Reader) bool { return x.MayHaveOlder }

// RestartLabel says that a running reader lacks the published version, or may lack it. It is "" if none does.
func RestartLabel(r *page.Request, list ...ops.Reader) string {
	switch w := outcome.ReaderTextsIn(r.Words); {
	case slices.ContainsFunc(list, ops.Reader.WaitsForRestart):
		return w.WaitsForRestart
	case slices.ContainsFunc(list, mayHaveOlder):
		return w.MayNeedRestart
	}
	return ""
}

// aboutApps returns a sentence about some applications, or nothing if there are none.
func aboutApps(r *page.Request, text string, names []string) []string {
	if len(names) == 0 {
		return nil
	}
	return []string{i18n.Fill(text, firstNames(r, names, namesInSentence))}
}

// ReadSentences says who has read a configuration without subscribing to it, or since when it hasn't been read.
func ReadSentences(r *page.Request, all ops.Readers, watch ops.Watch, hasSubscribers bool) (sentences []string) {
	w := outcome.ReaderTextsIn(r.Words)
	add := func(text string) { sentences = append(sentences, text+w.FullStop) }
	list := all.Unsubscribed()
	if !hasSubscribers && len(list) == 0 {
		list = all.List
	}
	running := readersWhere(list, isRunning)
	switch {
	case len(running) > 0:
		add(aboutReaders(r, running, w.AtStartup, w.AtStartupMany))
	case slices.ContainsFunc(list, func(x ops.Reader) bool { return x.MayRun }): // its IdleDays rest on a guess
		add(ReadBy(r, list))
	case len(list) > 0 && (list[0].IdleDays == 0 || watch.SinceMs != 0):
		latest := readersWhere(list, func(x ops.Reader) bool { return x.IdleDays == list[0].IdleDays })
		add(i18n.Fill(w.LastReadBy, daysAgo(r, list[0].IdleDays), readerNames(r, latest, namesInSentence)))
	case len(list) > 0: // there may be later reads
		add(ReadBy(r, list))
	case hasSubscribers:
	case all.IsPartial:
		sentences = append(sentences, w.TooManyReads)
	case watch.SinceMs != 0:
		add(i18n.Fill(w.NotReadSince, date(r, watch.SinceMs)))
	}
	for _, text := range WhoLacks(r, readersWhere(all.Unsubscribed(), isRunning)) {
		add(text)
	}
	if !hasSubscribers && len(all.Recent()) == 0 {
		return slices.Concat(sentences, aboutApps(r, w.MustRestart, watch.MustRestart), aboutApps(r, w.Uncertain, watch.Uncertain))
	}
	return sentences
}

// DescribeRead says when a reader that doesn't subscribe has read a configuration.
func DescribeRead(r *page.Request, x ops.Reader) string {
	w := outcome.ReaderTextsIn(r.Words)
	const day = 24 * time.Hour
	days := int(r.Now.Truncate(day).Sub(time.UnixMilli(x.ReadMs).Truncate(day)) / day)
	switch {
	case x.Runs:
		return i18n.Fill(w.ReadAtStartup, daysAgo(r, days))
	case x.MayRun:
		return i18n.Fill(w.LastRead, daysAgo(r, days))
	}
	return i18n.Fill(w.LastRead, daysAgo(r, x.IdleDays))
}

func daysAgo(r *page.Request, days int) string {
	if days <= 0 {
		return outcome.ReaderTextsIn(r.Words).Today
	}
	return r.Words.Time.Ago(time.Duration(days) * 24 * time.Hour)
}

// DescribeGap says why a search for unread files leaves out some. It is "" if the record of reads is complete.
func DescribeGap(r *page.Request, gap ops.ReadGap) string {
	w := outcome.ReaderTextsIn(r.Words)
	var sentences []string
	switch {
	case !gap.IsShort:
	case len(gap.MustRestart) > 0:
		sentences = aboutApps(r, w.LeftOutUntilRestart, gap.MustRestart)
	case gap.SinceMs == 0:
		sentences = []string{w.NotAllRecorded}
	default:
		sentences = []string{i18n.Fill(w.RecordedSince, date(r, gap.SinceMs))}
	}
	return strings.Join(append(sentences, aboutApps(r, w.Uncertain, gap.Uncertain)...), " ")
}

// date returns the viewer's date at a time, such as "3 January".
func date(r *page.Request, ms int64) string {
	w, at := outcome.ReaderTextsIn(r.Words), r.Local(ms)
	if at.Year() == r.Local(r.Now.UnixMilli()).Year() {
		return at.Format(w.DayLayout)
	}
	return at.Format(w.DateLayout)
}
