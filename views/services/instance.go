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
})
