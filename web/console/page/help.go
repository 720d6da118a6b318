package page

import (
	"cmp"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/web/console/page/manual"
)

// helpPages maps the paths of console pages to the part of the manual that explains them. Other pages use the entry of
// their console section.
var helpPages = map[string]string{
	PathHome:                       "console.md#overview",
	PathConfigs:                    "console.md#search",
	PathConfigs + "/replace":       "console.md#change-several-configurations",
	PathClone:                      "console.md#change-several-configurations",
	PathConfig:                     "console.md#edit-and-publish",
	PathNew:                        "console.md#edit-and-publish",
	PathEdit:                       "console.md#edit-and-publish",
	PathConfig + "/review":         "console.md#edit-and-publish",
	PathConfig + "/history":        "changes.md#undo-and-roll-back",
	PathVersion:                    "changes.md#undo-and-roll-back",
	PathConfig + "/" + TabClients:  "monitoring.md#delivery-status",
	PathConfig + "/" + TabSnippets: "connect.md",
	PathChangeSet:                  "changes.md#undo-and-roll-back",
	PathRequests:                   "changes.md#approvals",
	PathCompare:                    "reference/console.md#promote-changes",
	PathPromote:                    "reference/console.md#promote-changes",
	PathConfig + "/" + TabKeys:     "reference/console.md#keys-by-stage",
	PathConfigs + "/set-value":     "console.md#change-several-configurations",
	PathImportExport:               "import.md",
	PathRules:                      "validation.md#validation-rules",
	PathNamespaces:                 "reference/console.md#namespaces",
	PathServices:                   "services.md",
	PathActivity:                   "console.md#activity",
	PathApplications:               "console.md#applications",
	PathClients:                    "monitoring.md#delivery-status",
	PathAI:                         "ai.md",
	PathLocks:                      "services.md#locks",
	PathCluster:                    "monitoring.md#dashboard",
	PathCluster + "/add":           "clustering.md",
	PathBackup:                     HelpBackup,
	PathConnect:                    "connect.md",
	PathUsers:                      "users.md#permissions",
	PathUsers + "/roles":           "users.md#permissions",
	PathUsers + "/role":            "users.md#permissions",
	PathUsers + "/check":           "users.md#permissions",
	PathAudit:                      "security.md#audit-log",
	PathNotify:                     "notifications.md",
	PathAccount:                    "users.md#sessions-and-lockout",
	PathTokens:                     "users.md#api-tokens",
	PathTokens + "/new":            "users.md#api-tokens",
	PathTwoFactor:                  "login.md#two-factor-login",
}

// Parts of the manual that cards on console pages link to.
const (
	HelpMove        = "migrate-from-nacos.md"
	HelpTLS         = "connect.md#use-tls"
	HelpHistory     = "changes.md#undo-and-roll-back"
	HelpRunbooks    = "runbooks.md"
	HelpQuorum      = "runbooks.md#lost-quorum"
	HelpDatabase    = "runbooks.md#lost-database"
	HelpFullDisk    = "runbooks.md#full-disk"
	HelpLostFolder  = "runbooks.md#lost-data-folder"
	HelpLostChanges = "runbooks.md#lost-changes"
	HelpDiverged    = "runbooks.md#compare-a-diverged-node"
	HelpBackup      = "backup.md"
	HelpSupport     = "monitoring.md#support-bundle"
	HelpEncryption  = "encryption.md"
	HelpApproval    = "changes.md#approvals"
	HelpLoginsOn    = "users.md#turn-on-authentication"
	HelpTwoFactor   = "login.md#two-factor-login"
)

// ManualLink returns a link to a part of the manual.
func (r *Request) ManualLink(part string) components.Tab {
	return components.Tab{Text: r.Words.Frame.Manual, Href: manual.URL(part)}
}

// helpURL returns the URL of the part of the manual that explains the page at path, "" if there is none. section is the
// path of its console section.
func helpURL(path, section string) string {
	return manual.URL(cmp.Or(helpPages[path], helpPages[section]))
}
