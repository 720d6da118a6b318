package services

import "github.com/nacre-server/nacre/views/i18n"

// HostTexts are the texts of a host's page.
type HostTexts struct {
	Title, Open, Lead, None, NoneText string // Title: address
	Service, Port                     string
	Online, Draining, Offline         string
	Drained, DrainedAlone, Last       string
	Drain, DrainText, Force, Undrain  string
	Started, Ended                    string // address
}

// HostTextsIn returns the texts in the language of w.
func HostTextsIn(w *i18n.Words) *HostTexts { return hostTexts.In(w) }

var hostTexts = i18n.Add(&HostTexts{
	Title: "Host %s", Open: "View host", Lead: "Instances at this address, in all namespaces.",
	None: "No instances", NoneText: "No instance is registered or drained at this address.",
	Service: "Service", Port: "Port", Online: "Online", Draining: "Draining", Offline: "Offline",
	Drained: "drained with the host", DrainedAlone: "drained separately", Last: "only on this host",
	Drain: "Drain host", DrainText: "Drains every instance here. They stay offline after a reboot, until you bring the host online.",
	Force: "Also drain the last instances of a service", Undrain: "Bring host online",
	Started: "Draining %s.", Ended: "Ended the drain of %s.",
}, &HostTexts{
	Title: "主机 %s", Open: "查看主机", Lead: "该地址在所有命名空间中的实例。",
	None: "没有实例", NoneText: "该地址上没有已注册或已优雅下线的实例。",
	Service: "服务", Port: "端口", Online: "在线", Draining: "优雅下线中", Offline: "已下线",
	Drained: "随主机优雅下线", DrainedAlone: "已单独优雅下线", Last: "仅在此主机在线",
	Drain: "优雅下线主机", DrainText: "优雅下线该主机上的所有实例。重启后它们仍保持下线，直到主机重新上线。",
	Force: "同时下线服务的最后一批实例", Undrain: "主机上线",
	Started: "正在优雅下线 %s。", Ended: "已结束 %s 的优雅下线。",
})
