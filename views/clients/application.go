package clients

import (
	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// Application is the page of an application. Empty is set if the application is unknown.
type Application struct {
	layout.Page
	Texts  *i18n.Clients
	Live   Refresh
	Crumbs []components.Crumb
	// Shortcut is zero for the unnamed clients.
	Shortcut layout.Shortcut
	Empty    *components.Empty
	Summary  AppRow
	// Incident is nil unless one of its services is failing.
	Incident *outcome.Incident
	Problems []Problem
	Owners   []string
	Files    Files
	// Pending lists the changes that wait for another stage, and may be nil.
	Pending templ.Component
	// Calls has the callers, the provided services, and what it calls. It is nil if it has nothing to do with services.
	Calls  []Uses
	Recent activity.Recent
	Table  Table
}

// Files is the table of an application's configurations, with a column for each stage.
type Files struct {
	Stages []layout.Namespace
	Rows   []FileRow
	// Note says what the table omits.
	Note string
	// Unpublished has the configurations that clients subscribe to, but that don't exist.
	Unpublished []Link
}

// FileRow is one file in all stages.
type FileRow struct {
	Name, Group, KeysHref string
	Cells                 []FileCell
}

// FileCell is a file in one stage, zero if that lacks it. Name is "" if it is that of the row.
type FileCell struct {
	Href, Name, Author string
	Changed            components.Moment
	// Outcome is that of its last change.
	Outcome outcome.Model
}

// Uses is a list of applications or services. None replaces it if it is empty, and More opens Folded.
type Uses struct {
	Title, Count, None, More string
	Rows, Folded             []Use
	// AllHref leads to a list that can be filtered, and replaces Folded. It is "" for none.
	AllHref string
}

// Use is an application or a service with its health.
type Use struct {
	Link
	States []components.State
}

// AppTexts contains the texts of the list of applications and of an application's page.
type AppTexts struct {
	Search, AllServices, NoApplication string
	Missing, NoFiles                   string
	Unpublished, MoreFiles, MoreStages string // number
	CalledBy, Calls                    string
	NoCallers, NoServices, NoCalls     string
	ServicesOf                         string // application
}

var appTexts = i18n.Add(&AppTexts{
	Search: "Application, service or IP", AllServices: "All services", NoApplication: "Service without an application",
	Missing: "Not in this stage", NoFiles: "No configuration names this application, and its clients subscribe to none that is published.",
	Unpublished: "%s subscribed but not published", MoreFiles: "Configurations not shown: %s.", MoreStages: "Stages not shown: %s. Select a namespace to see those around it.",
	CalledBy: "Called by", Calls: "Calls",
	NoCallers: "No application subscribes to its services.", NoServices: "It registers no service.", NoCalls: "It subscribes to no other service.",
	ServicesOf: "Services of %s",
}, &AppTexts{
	Search: "应用、服务或 IP", AllServices: "服务列表", NoApplication: "不属于任何应用的服务",
	Missing: "此环境中没有", NoFiles: "没有归属于该应用的配置，其客户端也未监听已发布的配置。",
	Unpublished: "%s 个配置已监听但未发布", MoreFiles: "另有 %s 个配置未显示。", MoreStages: "另有 %s 个环境未显示。选择命名空间可查看其前后的环境。",
	CalledBy: "调用方", Calls: "依赖",
	NoCallers: "没有应用订阅其服务。", NoServices: "未注册服务。", NoCalls: "未订阅其他服务。",
	ServicesOf: "%s 的服务",
})

// AppTextsIn returns the texts in the language of w.
func AppTextsIn(w *i18n.Words) *AppTexts { return appTexts.In(w) }
