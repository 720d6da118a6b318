package page

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Paths of pages that several sections link to. Other paths are private to their section.
const (
	PathHome         = "/"
	PathConfigs      = "/console/configs"
	PathClone        = PathConfigs + "/clone"
	PathDelete       = PathConfigs + "/delete"
	PathDrafts       = PathConfigs + "/drafts"
	PathDeleted      = PathConfigs + "?deleted=1"
	PathCompare      = PathConfigs + "/compare"
	PathCounterpart  = PathCompare + "/open"
	PathPromote      = PathConfigs + "/promote"
	PathImportExport = "/console/transfer"
	PathSettings     = "/console/settings"
	PathNamespaces   = PathSettings + "/namespaces"
	PathRules        = PathSettings + "/rules"
	PathServices     = "/console/services"
	PathActivity     = "/console/activity"
	PathChangeDiff   = PathActivity + "/diff"
	PathDismiss      = PathActivity + "/dismiss"
	PathOutcomes     = PathActivity + "/outcomes"
	PathFeedSocket   = "/ws/feed"
	PathApplications = "/console/applications"
	PathClients      = PathApplications + "/clients"
	PathNotify       = PathSettings + "/notifications"
	PathHost         = PathServices + "/host"
	PathLocks        = PathServices + "/locks"
	PathAI           = PathServices + "/ai"
	PathRequests     = "/console/requests"
	PathChangeSet    = "/console/changes/set"
	PathCluster      = "/console/cluster"
	PathConnect      = "/console/connect"
	PathBackup       = PathSettings + "/backup"
	PathUsers        = PathSettings + "/users"
	PathAudit        = PathActivity + "/audit"
	PathLogin        = "/console/login"
	PathAccount      = "/console/account"
	PathTokens       = PathAccount + "/tokens"
	PathTwoFactor    = PathAccount + "/two-factor"
	PathLogout       = "/console/logout"

	PathConfig      = "/console/config"
	PathNew         = PathConfig + "/new"
	PathEdit        = PathConfig + "/edit"
	PathVersion     = PathConfig + "/version"
	PathRestore     = PathConfig + "/restore"
	PathUndo        = PathConfig + "/undo"
	PathMerge       = PathConfig + "/merge"
	PathRollBack    = PathConfig + "/rollback"
	PathService     = "/console/service"
	PathInstance    = "/console/instance"
	PathApplication = "/console/application"
	PathClient      = "/console/client"
)

// Tabs of a configuration's page.
const (
	TabContent  = ""
	TabKeys     = "keys"
	TabHistory  = "history"
	TabClients  = "clients"
	TabSnippets = "snippets"
)

// Filter values used in links.
const (
	StateBehind   = "behind"    // clients that haven't received a change
	ShowUnhealthy = "unhealthy" // applications and services that need attention
)

// HomePaths are the paths of the home page. They include the Nacos paths, which load balancers check for
// status 200.
var HomePaths = []string{PathHome, "/nacos", "/nacos/", "/nacos/index.html"}

// AddQuery appends an encoded query to an address, which may already have one.
func AddQuery(address, query string) string {
	switch {
	case query == "":
		return address
	case strings.Contains(address, "?"):
		return address + "&" + query
	}
	return address + "?" + query
}

// withQuery adds the name-value pairs in `more` to q, and appends the resulting query to `path`.
func withQuery(path string, q url.Values, more []string) string {
	for i := 0; i+1 < len(more); i += 2 {
		q.Set(more[i], more[i+1])
	}
	return path + "?" + q.Encode()
}

// KeyQuery returns the query string for a configuration. Additional parameters can be passed as alternating
// names and values.
func KeyQuery(k config.Key, more ...string) string {
	return withQuery("", url.Values{"ns": {k.Namespace}, "group": {k.Group}, "dataId": {k.DataID}}, more)
}

// KeyFields returns the hidden form fields for a configuration key.
func KeyFields(k config.Key) [][2]string {
	return [][2]string{{"ns", k.Namespace}, {"group", k.Group}, {"dataId", k.DataID}}
}

// ConfigURL returns the URL of a tab of a configuration's page. Additional query parameters can be passed as
// alternating names and values.
func ConfigURL(k config.Key, tab string, more ...string) string {
	if tab != TabContent {
		tab = "/" + tab
	}
	return PathConfig + tab + KeyQuery(k, more...)
}

// VersionID returns the ID of a version for URLs and forms. The ID is the revision, such as 12. For a canary,
// a tilde and the canary's name follow, such as 12~beta.
func VersionID(revision uint64, canary string) string {
	id := strconv.FormatUint(revision, 10)
	if canary != "" {
		id += "~" + canary
	}
	return id
}

// ParseVersionID parses the result of VersionID.
func ParseVersionID(id string) (revision uint64, canary string) {
	number, canary, _ := strings.Cut(id, "~")
	revision, _ = strconv.ParseUint(number, 10, 64)
	return revision, canary
}

// KeyURL returns the URL of the page that shows one key of a configuration in all stages.
func KeyURL(k config.Key, key string) string { return ConfigURL(k, TabKeys, "q", key) }

// UndoURL returns the URL of the page that undoes the change in a history row, or the change set that it belongs to.
func UndoURL(nid int64) string { return PathUndo + "?nid=" + strconv.FormatInt(nid, 10) }

// RollBackURL returns the URL of the page that returns the configuration of a history row, or its whole namespace, to
// the state just before that row.
func RollBackURL(nid int64, wholeNamespace bool) string {
	address := PathRollBack + "?nid=" + strconv.FormatInt(nid, 10)
	if wholeNamespace {
		address += "&scope=namespace"
	}
	return address
}

// ListURL returns the URL of the configuration list, filtered by `search`. If `all` is set, it searches all
// namespaces.
func ListURL(ns, search string, all bool) string {
	q := url.Values{"ns": {ns}}
	if search != "" {
		q.Set("q", search)
	}
	if all {
		q.Set("all", "1")
	}
	return PathConfigs + "?" + q.Encode()
}

// QuoteSearch quotes a search value if necessary.
func QuoteSearch(s string) string {
	if strings.ContainsAny(s, " \t\"") || s == "" {
		return `"` + strings.ReplaceAll(s, `"`, `\"`) + `"`
	}
	return s
}

// ServiceURL returns the URL of a service's page at path. Additional query parameters can be passed as
// alternating names and values.
func ServiceURL(path string, k naming.Key, more ...string) string {
	return withQuery(path, url.Values{"ns": {k.Namespace}, "group": {k.Group}, "name": {k.Name}}, more)
}

// HostURL returns the URL of the page with all instances at an IP address.
func HostURL(ip string) string { return PathHost + "?" + url.Values{"ip": {ip}}.Encode() }

// InstanceURL returns the URL of an instance's page.
func InstanceURL(k naming.Key, id naming.InstanceID) string {
	return ServiceURL(PathInstance, k, "ip", id.IP, "port", strconv.Itoa(id.Port), "cluster", id.Cluster)
}

// ClientURL returns the URL of a client's page.
func ClientURL(id string) string { return PathClient + "?" + url.Values{"id": {id}}.Encode() }

// ApplicationURL returns the URL of an application's page in the current scope. The name is "" for unnamed clients.
func (r *Request) ApplicationURL(name string) string {
	return PathApplication + "?" + r.ScopeQuery("name", name).Encode()
}

// ApplicationIn returns the URL of an application's page in a namespace, "" for all.
func ApplicationIn(ns, name string) string {
	if ns == "" {
		return withQuery(PathApplication, url.Values{paramAll: {"1"}, "name": {name}}, nil)
	}
	return withQuery(PathApplication, url.Values{"ns": {ns}, "name": {name}}, nil)
}

// ActivityURL returns the URL of the activity of a namespace ("" for all) with a filter such as service:orders. It shows
// the 30 minutes before and after aroundMs, or the last hour if that is 0.
func ActivityURL(ns, filter string, aroundMs int64) string {
	q := url.Values{"ns": {ns}}
	if ns == "" {
		q = url.Values{paramAll: {"1"}}
	}
	if filter != "" {
		q.Set("q", filter)
	}
	if aroundMs != 0 {
		q.Set("around", strconv.FormatInt(aroundMs, 10))
	}
	return PathActivity + "?" + q.Encode()
}

// RequestURL returns the URL of a request for approval.
func RequestURL(id uint64) string { return PathRequests + "/request?id=" + strconv.FormatUint(id, 10) }

// PathEditRequest is the editor of a request's change.
const PathEditRequest = PathEdit + "/request"

// EditRequestURL returns the URL of the editor with the change of k in a request.
func EditRequestURL(id uint64, k config.Key) string {
	return PathEditRequest + KeyQuery(k, "request", strconv.FormatUint(id, 10))
}

// UserURL returns the URL of a user's page.
func UserURL(name string) string { return PathUsers + "/user?" + url.Values{"user": {name}}.Encode() }

// RoleURL returns the URL of a role's page.
func RoleURL(name string) string { return PathUsers + "/role?" + url.Values{"role": {name}}.Encode() }

// UndeleteURL returns the review that restores a configuration which was deleted in this revision.
func UndeleteURL(k config.Key, revision uint64) string {
	return PathRestore + KeyQuery(k, "v", VersionID(revision, ""), "deleted", "1")
}
