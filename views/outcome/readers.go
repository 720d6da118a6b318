package outcome

import "github.com/nacre-server/nacre/views/i18n"

// ReaderTexts contains the texts about the applications that have read a configuration. If a text has placeholders, the comment
// next to it lists their values. Texts that end in Many are for several names.
type ReaderTexts struct {
	Readers, Unnamed, Today, NoSubscribers, NoSubscribersText string
	AndMore                                                   string // names, number
	AtStartup, AtStartupMany                                  string // names
	AtRestart, AtRestartMany                                  string // names
	AtNextRead, AtNextReadMany                                string // names
	ReadBy                                                    string // names
	LastReadBy                                                string // time, names
	NotReadSince                                              string // date
	ReadBeforeDeletion                                        string // data ID, names
	WaitsForRestart, TooManyReads, ReadsUnknown               string
	NotAllRecorded, MayNeedRestart                            string
	MayHaveOlder, MayHaveOlderMany                            string // names
	MustRestart, LeftOutUntilRestart, Uncertain               string // names
	MayBeNeeded                                               string // data ID, names
	RecordedSince                                             string // date
	ReadAtStartup, LastRead                                   string // time
	// DayLayout and DateLayout are layouts of package time, for a day of this year and of another one.
	DayLayout, DateLayout string
	// FullStop ends a sentence.
	FullStop string
}

var readerTexts = i18n.Add(&ReaderTexts{
	Readers: "Readers", Unnamed: "an unnamed client", Today: "today", AndMore: "%s and %s more",
	NoSubscribers:       "No subscribers",
	NoSubscribersText:   "No client is notified when this configuration changes.",
	AtStartup:           "%s read it at startup, and doesn't subscribe",
	AtStartupMany:       "%s read it at startup, and don't subscribe",
	AtRestart:           "%s gets this change when it restarts",
	AtRestartMany:       "%s get this change when they restart",
	AtNextRead:          "%s gets this change when it restarts or reads the file again",
	AtNextReadMany:      "%s get this change when they restart or read the file again",
	ReadBy:              "Read by %s",
	LastReadBy:          "Last read %s by %s",
	NotReadSince:        "Not read since %s",
	ReadBeforeDeletion:  "%s was read in the last 30 days by %s, which may fail to start without it.",
	WaitsForRestart:     "Waits for a restart",
	TooManyReads:        "This namespace has more reads than Nacre records, so an application may be using this configuration.",
	ReadsUnknown:        "Not all reads are recorded, so a running application may be using this configuration.",
	NotAllRecorded:      "Not all reads are recorded, so configurations that may have been read are left out.",
	RecordedSince:       "All reads are recorded only since %s, so configurations that may have been read are left out.",
	MayNeedRestart:      "May need a restart",
	MayHaveOlder:        "%s has read this version, but a process that started earlier may still run with an older one",
	MayHaveOlderMany:    "%s have read this version, but processes that started earlier may still run with an older one",
	MustRestart:         "It may have been read at startup by %s. Restart each, so that Nacre can record its reads.",
	LeftOutUntilRestart: "Configurations that may have been read at startup by %s are left out. Restart each to record its reads.",
	Uncertain:           "Nacre can't tell whether %s read configurations before it recorded reads.",
	MayBeNeeded:         "%s may be needed by %s, whose reads at startup are unknown until a restart.",
	ReadAtStartup:       "Read at startup · %s",
	LastRead:            "Last read %s",
	DayLayout:           "2 January", DateLayout: "2 January 2006", FullStop: ".",
}, &ReaderTexts{
	Readers: "读取方", Unnamed: "未命名的客户端", Today: "今天", AndMore: "%s 及另外 %s 个",
	NoSubscribers:       "没有监听者",
	NoSubscribersText:   "此配置变更时不会通知任何客户端。",
	AtStartup:           "%s 在启动时读取了它，但没有监听",
	AtStartupMany:       "%s 在启动时读取了它，但都没有监听",
	AtRestart:           "%s 重启后才会获得此变更",
	AtRestartMany:       "%s 重启后才会获得此变更",
	AtNextRead:          "%s 重启或再次读取后才会获得此变更",
	AtNextReadMany:      "%s 重启或再次读取后才会获得此变更",
	ReadBy:              "读取方：%s",
	LastReadBy:          "最近读取于%s，读取方：%s",
	NotReadSince:        "自 %s起未被读取",
	ReadBeforeDeletion:  "%s 在最近 30 天内被 %s 读取过，删除后这些应用可能无法启动。",
	WaitsForRestart:     "等待重启",
	TooManyReads:        "此命名空间的读取超出了 Nacre 的记录上限，因此可能有应用正在使用此配置。",
	ReadsUnknown:        "读取记录不完整，因此可能有运行中的应用正在使用此配置。",
	NotAllRecorded:      "读取记录不完整，因此未列出可能被读取过的配置。",
	RecordedSince:       "完整的读取记录始于 %s，因此未列出可能被读取过的配置。",
	MayNeedRestart:      "可能需要重启",
	MayHaveOlder:        "%s 已读取此版本，但更早启动的进程可能仍在使用旧版本",
	MayHaveOlderMany:    "%s 都已读取此版本，但更早启动的进程可能仍在使用旧版本",
	MustRestart:         "%s 可能在启动时读取过它。请重启这些应用，以便 Nacre 记录它们的读取。",
	LeftOutUntilRestart: "未列出 %s 可能在启动时读取过的配置。请重启这些应用，以便 Nacre 记录它们的读取。",
	Uncertain:           "Nacre 无法判断 %s 在开始记录之前是否读取过配置。",
	MayBeNeeded:         "%s 可能被 %s 使用，这些应用在启动时读取了哪些配置，要到重启后才能得知。",
	ReadAtStartup:       "启动时读取 · %s",
	LastRead:            "最近读取于%s",
	DayLayout:           "1 月 2 日", DateLayout: "2006 年 1 月 2 日", FullStop: "。",
})

// ReaderTextsIn returns the texts in the language of w.
func ReaderTextsIn(w *i18n.Words) *ReaderTexts { return readerTexts.In(w) }
