package services

import "github.com/nacre-server/nacre/views/i18n"

// StateTexts are the texts for the states of instances and their counts, on all pages.
type StateTexts struct {
	SomeOffline, SomeDraining, SomeFailing  string // placeholders: number of services, number of all services
	Draining, PartlyOffline, WithoutContact string // placeholder: number of instances
	AreDraining, ArePartlyOffline           string // placeholder: number of instances
	NotRegistered                           string
}

// StateTextsIn returns the texts in the language of w.
func StateTextsIn(w *i18n.Words) *StateTexts { return stateTexts.In(w) }

var stateTexts = i18n.Add(&StateTexts{
	SomeOffline:      "%s of %s services offline",
	SomeDraining:     "%s of %s services draining",
	SomeFailing:      "%s of %s services unhealthy",
	Draining:         "%s draining",
	PartlyOffline:    "%s partly offline",
	WithoutContact:   "%s instance{|s} without contact.",
	AreDraining:      "%s instance{|s} draining.",
	ArePartlyOffline: "%s instance{|s} partly offline.",
	NotRegistered:    "not registered",
}, &StateTexts{
	SomeOffline:      "%s / %s 个服务已下线",
	SomeDraining:     "%s / %s 个服务正在优雅下线",
	SomeFailing:      "%s / %s 个服务不健康",
	Draining:         "%s 个正在优雅下线",
	PartlyOffline:    "%s 个部分下线",
	WithoutContact:   "%s 个实例失联。",
	AreDraining:      "%s 个实例正在优雅下线。",
	ArePartlyOffline: "%s 个实例部分下线。",
	NotRegistered:    "未注册",
})
