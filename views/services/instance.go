package services

import (
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// InstanceDetail is the page of an instance.
type InstanceDetail struct {
	layout.Page
	clients.Program
	Crumbs []components.Crumb
	Answer []components.State
	// MissingNodes names the nodes that didn't respond, "" if all did.
	MissingNodes string
	Live         clients.Refresh
	// Incident is nil unless its service is failing.
	Incident *outcome.Incident
	Host     clients.Link
	Events   []clients.Event
	// Services is empty if the instance has only one. ServicesNote says why the page has no actions for all of them, or is "".
	Services     []InstanceService
	ServicesNote string

	Weight, Metadata Editable
	// RegisteredWeight is "" unless it differs from the effective weight. LastChange says who has set the overrides, "" for none.
	RegisteredWeight, LastChange string
	// Facts follow the weight, and Pairs are the effective metadata.
	Facts, Pairs []components.Fact
	// Reveal shows the secrets in Pairs, nil if the user gets no more. IsRevealed stops the refresh, which would hide them again.
	Reveal     *components.Reveal
	IsRevealed bool

	// Each action is nil if it isn't available. The header has either Drain or Resume, which stops a drain or brings the instance online.
	Drain, State                                       *Dialog
	Resume, TakeOffline, Reset, ResetWeight, SetHealth *Form
	Remove                                             *components.Confirm
}

// InstanceService is one service of an instance. Its link opens the instance's page with the details for that service.
type InstanceService struct {
	clients.Link
	Pearl, Note, Weight string
	State               components.State
	// IsCurrent means that the page shows the details for this service.
	IsCurrent bool
	// Action changes only this service. It may be nil.
	Action *Form
}

// Editable is a value that is edited in its row. Href opens the Form. Both are empty for users who may not change it.
type Editable struct {
	Value, Href string
	Form        *Form
}

// Dialog is a form that a button with the text Opener opens. It starts open if it has a Problem.
type Dialog struct {
	Form
	Opener, Title, Text string
}

// InstanceTexts are the texts of an instance's page.
type InstanceTexts struct {
	Instance, HealthyAndOnline, Online string
	WithWeight, ResetWeight            string // weight
	Drain, OverrideState               string
	DrainTitle, StateTitle, ViewHost   string // address
	EditWeight, EditMetadata           string
	ApplyWeight, ApplyMetadata         string
	ApplyState, OwnMetadata, LastKnown string
	TypeSecret, CanStop                string // CanStop: address
	Services, WithWeights, OthersStale string
	HiddenServices, ReadOnlyServices   string
	AllServices, OthersFailing         string // number
	OthersCalled                       string // ports
	Covers                             string // number, names
	OnlyService                        string // name
}

// InstanceTextsIn returns the texts in the language of w.
func InstanceTextsIn(w *i18n.Words) *InstanceTexts { return instanceTexts.In(w) }

var instanceTexts = i18n.Add(&InstanceTexts{
	Instance:         "Instance",
	HealthyAndOnline: "Healthy and online,",
	Online:           "Online,",
	WithWeight:       "with weight %s.",
	ResetWeight:      "Reset to %s",
	Drain:            "Drain…",
	CanStop:          "The process at %s can be stopped.",
	OverrideState:    "Override state…",
	DrainTitle:       "Drain %s?",
	StateTitle:       "Override the state of %s",
	ViewHost:         "View host %s",
	EditWeight:       "Edit weight",
	EditMetadata:     "Edit metadata",
	ApplyWeight:      "Apply weight",
	ApplyMetadata:    "Apply metadata",
	ApplyState:       "Apply state",
	OwnMetadata:      "Metadata overrides",
	TypeSecret:       "A placeholder ((hidden)) stands for no stored secret of its key. Enter the value itself.",
	LastKnown:        "The instance is known from before the server's restart, and has not registered again.",
	Services:         "Services",
	WithWeights:      "with weights that differ by service.",
	OthersCalled:     "Don't stop the process yet: other services still get calls at port %s.",
	OthersStale:      "This value has changed in another service of the instance. Check it below, then apply your value again.",
	HiddenServices:   "This instance also has services that you may not view, so you can change its services only one by one.",
	ReadOnlyServices: "You may not change all services of this instance, so you can change its services only one by one.",
	AllServices:      "This applies to its %s services.",
	OthersFailing:    "%s other instance{|s} {is|are} failing.",
	Covers:           "This applies to its %s services: %s.",
	OnlyService:      "This applies only to %s.",
}, &InstanceTexts{
	Instance:         "实例",
	HealthyAndOnline: "健康且在线，",
	Online:           "在线，",
	WithWeight:       "权重为 %s。",
	ResetWeight:      "重置为 %s",
	Drain:            "优雅下线…",
	CanStop:          "可以停止 %s 的进程。",
	OverrideState:    "指定状态…",
	DrainTitle:       "优雅下线 %s？",
	StateTitle:       "指定 %s 的状态",
	ViewHost:         "查看主机 %s",
	EditWeight:       "编辑权重",
	EditMetadata:     "编辑元数据",
	ApplyWeight:      "保存权重",
	ApplyMetadata:    "保存元数据",
	ApplyState:       "保存状态",
	OwnMetadata:      "覆盖的元数据",
	TypeSecret:       "占位符 ((hidden)) 没有对应的已存敏感值，请直接输入该值。",
	LastKnown:        "该实例是服务器重启前的已知实例，尚未重新注册。",
	Services:         "服务",
	WithWeights:      "各服务的权重不同。",
	OthersCalled:     "请暂勿停止该进程：端口 %s 上的其他服务仍会接收调用。",
	OthersStale:      "该实例的另一个服务中，此值已被修改。请核对后重新保存。",
	HiddenServices:   "该实例还有您无权查看的服务，因此只能逐个修改服务。",
	ReadOnlyServices: "您无权修改该实例的全部服务，因此只能逐个修改服务。",
	AllServices:      "适用于该实例的 %s 个服务。",
	OthersFailing:    "另有 %s 个实例出现故障。",
	Covers:           "适用于该实例的 %s 个服务：%s。",
	OnlyService:      "仅适用于 %s。",
})
