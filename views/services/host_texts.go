package services

import "github.com/nacre-server/nacre/views/i18n"

// HostTexts are the texts of a host's page.
type HostTexts struct {
	Title, Open, None                string // Title: address
	MoreServices                     string // number
	CanStop, HiddenCalled            string
	Drained, DrainedAlone, Last      string
	Drain, DrainText, Force, Undrain string
	Started, Ended                   string // address
}

// HostTextsIn returns the texts in the language of w.
func HostTextsIn(w *i18n.Words) *HostTexts { return hostTexts.In(w) }

var hostTexts = i18n.Add(&HostTexts{
	Title: "Host %s", Open: "View host",
	None:         "No instance is registered or drained at this address.",
	MoreServices: "%s more service{|s}",
	CanStop:      "The host can be stopped.",
	HiddenCalled: "Don't stop the host yet: services that you may not view still get calls.",
	Drained:      "drained with the host", DrainedAlone: "drained separately", Last: "only on this host",
	Drain: "Drain host", DrainText: "Drains every instance here, in all namespaces. They stay offline after a reboot, until you bring the host online.",
	Force: "Also drain the last instances of a service", Undrain: "Bring host online",
	Started: "Draining %s.", Ended: "Ended the drain of %s.",
}, &HostTexts{
	Title: "主机 %s", Open: "查看主机",
	None:         "该地址上没有已注册或已优雅下线的实例。",
	MoreServices: "另有 %s 个服务",
	CanStop:      "可以停止该主机。",
	HiddenCalled: "请暂勿停止该主机：您无权查看的服务仍会接收调用。",
	Drained:      "随主机优雅下线", DrainedAlone: "已单独优雅下线", Last: "仅在此主机在线",
	Drain: "优雅下线主机", DrainText: "优雅下线该主机在所有命名空间中的实例。重启后它们仍保持下线，直到主机重新上线。",
	Force: "同时下线服务的最后一批实例", Undrain: "主机上线",
	Started: "正在优雅下线 %s。", Ended: "已结束 %s 的优雅下线。",
})
