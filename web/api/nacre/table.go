package nacre

import (
	"net/http"
	"slices"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/web/api/openapi"
)

const (
	exampleMD5 = "5eb63bbbe01eeed093cb22bb8f5acdc3"
	exampleMs  = 1720000000000
)

var (
	exampleNamespace  = apitypes.NamespaceBody{ID: "dev", Name: "development", Desc: "of the shop", Configs: 12, CreatedMs: exampleMs, ModifiedMs: exampleMs}
	exampleHistoryRow = historyRow{
		NID: 7, Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml", Revision: 42, Op: "U", PublishType: "formal",
		MD5: exampleMD5, Operator: "alice", From: "10.0.0.7", AtMs: exampleMs, Comment: "more workers",
	}
	exampleVersion = versionBody{
		Revision: 42, Op: "U", Kind: "restore", FromRev: 40, Comment: "more workers", Operator: "alice", From: "10.0.0.7", AtMs: exampleMs, Known: true,
		MD5: exampleMD5, Size: 11,
	}
)

var (
	exampleClient = clientBody{
		ID: "1720000000000_10.0.0.7_51234", Transport: "grpc", IP: "10.0.0.7", Remote: "10.0.0.7:51234", AppName: "shop", SDK: "Nacos-Java-Client:v3.1.0",
		Tenant: "dev", Labels: map[string]string{"module": "config"}, ConnectedMs: exampleMs, Node: "node-1",
	}
	exampleClientRow = clientRow{clientBody: exampleClient, Connected: true, Listenings: 10}
	exampleListening = listeningBody{
		Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml", State: "inSync", Connected: true, MD5: exampleMD5, WantMD5: exampleMD5,
		Revision: 42, PushedMs: exampleMs, AckedMs: exampleMs + 3, ListenedMs: exampleMs + 12, Attempts: 1,
	}
	exampleDelivery = deliveryPage{
		Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml", MD5: exampleMD5, Revision: 42, standing: standing{Listeners: 1, InSync: 1},
		Total: 1, Page: 1, Pages: 1, Rows: []deliveryRow{{exampleClient, exampleListening}}, Unreached: []apitypes.UnreachedNode{},
	}
)

var exampleChanges = apitypes.ChangesAnswer{
	Set: "m1z3k9f0-5eb63bbbe01e", Changes: []apitypes.ChangeRow{{Group: "DEFAULT_GROUP", DataID: "app.yaml", Existed: true, MD5: exampleMD5, Revision: 42}},
}

var exampleSearch = searchPage{Revision: 42, Total: 1, Page: 1, Pages: 1, Configs: []searchRow{{
	configRow: configRow{
		Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml", ID: 3, MD5: exampleMD5, Type: "yaml", AppName: "shop", Tags: []string{"web"}, Revision: 42, ModifiedMs: exampleMs, ModifiedBy: "alice",
	},
	Published: true, Variants: 1, Size: 11,
	Hits: []apitypes.SearchHit{{Field: search.FieldContent, Line: 3, Path: "spring.redis.host", Before: "host: ", Match: "cache", After: ".internal"}},
}}}

// operations returns all operations of the API, with the handlers of a.
func operations(a *api) []endpoint {
	return slices.Concat(
		notifyAPI{a}.operations(), configOperations(a), keyOperations(a), servicesAPI{a}.operations(), servicesAPI{a}.hostOperations(), locksAPI{a}.operations(),
		rulesAPI{a}.operations(), clusterOperations(a), archiveOperations(a), auditOperations(a),
		tokensAPI{a}.operations(), encryptionOperations(a), ldapOperations(a), requestsAPI{a}.operations(), activityOperations(a), rollbackOperations(a),
		bridgesAPI{a}.operations(),
		rolloutsAPI{a}.operations(),
		accessAPI{a}.operations(),
		stagesAPI{a}.operations(),
		usersAPI{a}.operations(),
	)
}

// configOperations returns the operations on configurations, namespaces, clients and the server status.
func configOperations(a *api) []endpoint {
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listConfigs", Method: http.MethodGet, Path: "/configs", Summary: "List configurations by ID.",
			Text: "All filters must match. Contents are not included.",
			Example: configPage{Revision: 42, Total: 1, Page: 1, Pages: 1, Configs: []configRow{{
				Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml", ID: 3, MD5: exampleMD5, Type: "yaml", AppName: "shop",
				Tags: []string{"web"}, Desc: "", Revision: 42, ModifiedMs: exampleMs, ModifiedBy: "alice",
			}}},
		}, a.list),
		jsonEndpoint(openapi.Operation{
			ID: "searchConfigs", Method: http.MethodGet, Path: "/search", Summary: "Search configurations, sorted by namespace, group and data ID.",
			Text: "Searches names, descriptions, contents (including canaries) and key paths such as spring.redis.host, ignoring case. " +
				"Operators: group: ns: type: tag: app: owner: by: key: value: changed:<7d read:>30d and listener:none, any or behind. A minus excludes a term, quotation marks group words. " +
				"An unquoted word with a star, such as order-*, also matches whole data IDs. Published changes are found immediately.",
			Faults: []int{http.StatusTooManyRequests, http.StatusServiceUnavailable}, Example: exampleSearch,
		}, a.search),
		jsonEndpoint(openapi.Operation{
			ID: "getConfig", Method: http.MethodGet, Path: "/config", Summary: "Get a configuration with its content and canaries.",
			Text: "The header ETag contains the quoted MD5.", Faults: []int{http.StatusNotFound, http.StatusServiceUnavailable},
			Example: configBody{
				Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml", Published: true, ID: 3, Content: "hello world", MD5: exampleMD5,
				attributes: attributes{Type: "yaml", AppName: "shop", Tags: []string{"web"}}, Revision: 42, CreatedMs: exampleMs, ModifiedMs: exampleMs, ModifiedBy: "alice", ModifiedFrom: "10.0.0.7",
				Grays: []grayBody{{
					Name: "beta", Rule: ruleBody{"beta", "10.0.0.1", 2147483647}, Content: "hello you", MD5: "4d1c4e3a2d5c1d9d9a0c6d3d1b9e0d2f", Revision: 41, ModifiedMs: exampleMs,
				}},
			},
		}, a.get),
		jsonEndpoint(openapi.Operation{
			ID: "putConfig", Method: http.MethodPut, Path: "/config", Summary: "Publish a configuration or a canary, or start a guarded rollout.",
			Text: "Replaces the content. Omitted attributes keep their values, but encryptedDataKey is cleared. " +
				"The change is durable when the request returns. If a condition fails, nothing changes.",
			Faults:  []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusRequestEntityTooLarge},
			Example: apitypes.PublishAnswer{ID: 3, MD5: exampleMD5, Revision: 42, Created: true},
		}, a.publish),
		jsonEndpoint(openapi.Operation{
			ID: "deleteConfig", Method: http.MethodDelete, Path: "/config", Summary: "Delete a configuration with all its canaries, or a single canary.",
			Example: apitypes.RemoveAnswer{Existed: true, Revision: 43},
		}, a.remove),
		jsonEndpoint(openapi.Operation{
			ID: "changeConfigs", Method: http.MethodPost, Path: "/changes", Summary: "Publish and delete several configurations together, or none of them.",
			BodyConditions: "the field ifMd5, ifRevision or ifAbsent of each change",
			Text:           "If a change is refused, for example because its condition fails, nothing changes.",
			Faults:         []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusServiceUnavailable},
			Example:        exampleChanges,
		}, a.change),
		jsonEndpoint(openapi.Operation{
			ID: "getChanges", Method: http.MethodGet, Path: "/changes", Summary: "List configurations that were changed together.",
			Faults:  []int{http.StatusNotFound, http.StatusServiceUnavailable},
			Example: setAnswer{Changes: []setChange{{Namespace: "dev", Group: "DEFAULT_GROUP", DataID: "app.yaml", versionBody: exampleVersion}}},
		}, a.changeSet),
		jsonEndpoint(openapi.Operation{
			ID: "revertChanges", Method: http.MethodPost, Path: "/changes/revert", Summary: "Revert configurations that were changed together.",
			Text:    "Restores the contents before the changes and deletes new configurations. If any of them has changed since, nothing changes. Ended canaries stay ended.",
			Faults:  []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable},
			Example: exampleChanges,
		}, a.revertChanges),
		jsonEndpoint(openapi.Operation{
			ID: "recordApplied", Method: http.MethodPost, Path: "/changes/applied",
			Summary: "Record that configurations equal the files of a folder.",
			Text:    "apply=guard then protects later changes. A revision that is no longer current is ignored.",
			Faults:  []int{http.StatusForbidden, http.StatusServiceUnavailable},
			Example: appliedAnswer{},
		}, a.recordApplied),
		jsonEndpoint(openapi.Operation{
			ID: "validate", Method: http.MethodPost, Path: "/validate", Summary: "Validate content without publishing it.",
			OnlyReads: true, Faults: []int{http.StatusNotFound},
			Text: "Nothing is stored.",
			Example: validateAnswer{Type: "yaml", Detected: "yaml", Problems: []problemBody{{
				Line: 3, Column: 2, EndColumn: 6, Severity: "error", Code: "yamlIndent", Text: "indentation does not match any block above",
			}}},
		}, a.validate),
		jsonEndpoint(openapi.Operation{
			ID: "planImport", Method: http.MethodPost, Path: "/imports/plan", Summary: "Preview an import by comparing MD5s.",
			OnlyReads: true, Faults: []int{http.StatusNotFound},
			Example: apitypes.PlanAnswer{Revision: 42, New: 1, Conflict: 1, Configs: []apitypes.PlanRow{
				{Group: "DEFAULT_GROUP", DataID: "new.yaml", State: planNew},
				{Group: "DEFAULT_GROUP", DataID: "app.yaml", State: planConflict, MD5: exampleMD5, Revision: 42},
			}},
		}, a.plan),
		jsonEndpoint(openapi.Operation{
			ID: "importConfigs", Method: http.MethodPost, Path: "/imports", Summary: "Publish several configurations.",
			Text: "Unchanged configurations are skipped. A refused configuration does not stop the others.",
			Example: apitypes.ImportAnswer{Revision: 44, Created: 1, Configs: []apitypes.ImportRow{
				{Group: "DEFAULT_GROUP", DataID: "new.yaml", Result: importCreated, MD5: exampleMD5, Revision: 44},
			}},
			Faults: []int{http.StatusNotFound, http.StatusRequestEntityTooLarge},
		}, a.importMany),
		rawEndpoint(openapi.Operation{
			ID: "exportConfigs", Method: http.MethodGet, Path: "/export", Summary: "Export configurations as a ZIP file compatible with Nacos.",
			Text:  "Entries are named group/dataId; .metadata.yml contains the attributes.",
			Media: mediaZIP,
		}, a.export),
		jsonEndpoint(openapi.Operation{
			ID: "listHistory", Method: http.MethodGet, Path: "/history", Summary: "List the history of a configuration, newest first, without contents.",
			Example: historyPage{Total: 1, Page: 1, Pages: 1, Rows: []historyRow{exampleHistoryRow}},
		}, a.history),
		jsonEndpoint(openapi.Operation{
			ID: "getHistoryRow", Method: http.MethodGet, Path: "/history/{nid}", Summary: "Get a history row with its content.",
			Faults:  []int{http.StatusNotFound},
			Example: historyDetail{historyRow: exampleHistoryRow, Content: "hello world", ExtInfo: `{"type":"yaml"}`},
		}, a.historyRow),
		jsonEndpoint(openapi.Operation{
			ID: "listVersions", Method: http.MethodGet, Path: "/versions", Summary: "List the versions of a configuration and its canaries, newest first, without contents.",
			Example: versionPage{Versions: []versionBody{exampleVersion}},
		}, a.versions),
		jsonEndpoint(openapi.Operation{
			ID: "getVersion", Method: http.MethodGet, Path: "/version", Summary: "Get a version of a configuration or canary.",
			Faults:  []int{http.StatusNotFound},
			Example: versionDetail{versionBody: exampleVersion, Content: "hello world", attributes: attributes{Type: "yaml", Tags: []string{"web"}}},
		}, a.version),
		jsonEndpoint(openapi.Operation{
			ID: "listDeleted", Method: http.MethodGet, Path: "/deleted", Summary: "List deleted configurations, newest first.",
			Example: historyPage{Total: 1, Page: 1, Pages: 1, Rows: []historyRow{exampleHistoryRow}},
		}, a.deleted),
		jsonEndpoint(openapi.Operation{
			ID: "restoreConfig", Method: http.MethodPost, Path: "/restore", Summary: "Restore a version or a deleted configuration.",
			Faults:  []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusRequestEntityTooLarge},
			Example: apitypes.PublishAnswer{ID: 3, MD5: exampleMD5, Revision: 43},
		}, a.restore),
		jsonEndpoint(openapi.Operation{
			ID: "promoteGray", Method: http.MethodPost, Path: "/promote", Summary: "Promote a canary to all clients.",
			Text:    "409 also means that the configuration was published after the canary: see updateGray.",
			Faults:  []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusRequestEntityTooLarge},
			Example: apitypes.PublishAnswer{ID: 3, MD5: exampleMD5, Revision: 43},
		}, a.promote),
		jsonEndpoint(openapi.Operation{
			ID: "listNamespaces", Method: http.MethodGet, Path: "/namespaces", Summary: "List namespaces, the default one first.",
			Example: namespacePage{Total: 2, Page: 1, Pages: 1, Namespaces: []apitypes.NamespaceBody{{ID: "public", Name: "public", Desc: "Default Namespace", Default: true, Configs: 3}, exampleNamespace}},
		}, namespacesAPI{a}.namespaces),
		jsonEndpoint(openapi.Operation{
			ID: "createNamespace", Method: http.MethodPost, Path: "/namespaces", Summary: "Create a namespace.",
			OnlyCreates: true,
			Faults:      []int{http.StatusConflict, http.StatusTooManyRequests}, Example: exampleNamespace,
		}, namespacesAPI{a}.createNamespace),
		jsonEndpoint(openapi.Operation{
			ID: "getNamespace", Method: http.MethodGet, Path: "/namespaces/{id}", Summary: "Get a namespace.",
			Faults: []int{http.StatusNotFound}, Example: exampleNamespace,
		}, namespacesAPI{a}.namespace),
		jsonEndpoint(openapi.Operation{
			ID: "putNamespace", Method: http.MethodPut, Path: "/namespaces/{id}", Summary: "Update the name, description or production mark of a namespace.",
			Faults: []int{http.StatusNotFound}, Example: exampleNamespace,
		}, namespacesAPI{a}.updateNamespace),
		jsonEndpoint(openapi.Operation{
			ID: "deleteNamespace", Method: http.MethodDelete, Path: "/namespaces/{id}",
			Summary: "Delete a namespace, with its requests, exemptions and, if it is empty, permissions. Contents and protections stay.",
			Example: existedAnswer{
				Existed: true, Users: []string{"anna"},
				Ends:  []apitypes.NamespaceReference{{Kind: "request", Name: "7", Text: "request 7 by anna"}},
				Stays: []apitypes.NamespaceReference{{Kind: "policy", Name: "approval", Text: "required approval"}},
			},
		}, namespacesAPI{a}.removeNamespace),
		jsonEndpoint(openapi.Operation{
			ID: "getDelivery", Method: http.MethodGet, Path: "/delivery", Summary: "List the clients subscribed to a configuration, with their sync state.",
			Text:    "Clients that are out of date come first. The configuration need not exist.",
			Example: exampleDelivery,
		}, a.delivery),
		jsonEndpoint(openapi.Operation{
			ID: "listClients", Method: http.MethodGet, Path: "/delivery/clients", Summary: "List connected and long-polling clients.",
			Example: clientPage{Total: 1, Page: 1, Pages: 1, Clients: []clientRow{exampleClientRow}, Unreached: []apitypes.UnreachedNode{}},
		}, a.clients),
		jsonEndpoint(openapi.Operation{
			ID: "getClient", Method: http.MethodGet, Path: "/delivery/clients/{id}", Summary: "Get a client and its subscribed configurations.",
			Faults: []int{http.StatusNotFound}, Example: clientDetail{clientRow: exampleClientRow, Page: 1, Pages: 1, Rows: []listeningBody{exampleListening}},
		}, a.client),
		jsonEndpoint(openapi.Operation{
			ID: "getDeliverySummary", Method: http.MethodGet, Path: "/delivery/summary", Summary: "Get the number of subscribed clients and their sync state.",
			Example: deliverySummary{Node: "node-1", GRPCClients: 14, Listenings: 140, InSync: 139, Behind: 1, Pushes: 500, Acks: 499, Resent: 1, Unreached: []apitypes.UnreachedNode{}},
		}, a.deliverySummary),
		rawEndpoint(openapi.Operation{
			ID: "readFeed", Method: http.MethodGet, Path: "/feed", Summary: "Stream events as server-sent events.",
			Text: "Open the stream with after=now, and resume on any node with the last ID (after, or Last-Event-ID). " +
				"Each change of a configuration then arrives once and in order, or else an event named gap, after which you must list your configurations again. " +
				"Other events are not resumed. Without after, IDs are the numbers of one node. " +
				"A request that accepts text/event-stream gets an empty stream instead of the status 503, so that an EventSource reconnects.",
			Media: mediaEvents, Events: feedEvents(), Faults: []int{http.StatusTooManyRequests, http.StatusServiceUnavailable},
		}, a.feed),
		jsonEndpoint(openapi.Operation{
			ID: "readSeries", Method: http.MethodGet, Path: "/series", Summary: "Get metrics of a node over time, for charts.",
			Text:    "Sampled every 5 s and kept for an hour; for a day, the mean and maximum of each minute are kept. Reset when the process restarts.",
			Example: seriesAnswer{Range: "15m", StartMs: exampleMs, StepMs: 5000, Series: []seriesLine{{Name: "publish_p99", Unit: "ms", Values: []series.Value{2.5, 3.25}, Max: []series.Value{}}}, Restarts: []int64{}},
		}, a.series),
		jsonEndpoint(openapi.Operation{
			ID: "getStatus", Method: http.MethodGet, Path: "/status", Summary: "Get the status and key figures of this node.",
			Example: statusAnswer{
				Version: "1.0.0", Ready: true, NowMs: exampleMs, Revision: 42,
				Node:   Node{Name: "node-1", Role: "standalone", Storage: "embedded", StartedMs: exampleMs, Journal: Journal{AppliedIndex: 50, WrittenIndex: 50, Groups: 40, Commands: 44, Syncs: 40}},
				Counts: counts{Configs: 12, ContentBytes: 12288, Namespaces: 2, WaitingClients: 4, WaitingKeys: 40},
				Writes: writes{Published: 42, Removed: 2},
			},
		}, a.status),
		findingsOperation(a),
	}
}

func archiveOperations(a *api) []endpoint {
	faults := []int{http.StatusForbidden, http.StatusTooManyRequests, http.StatusServiceUnavailable}
	all := []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "openArchive", Method: http.MethodPost, Path: "/archive/tickets", Summary: "Open an archive session for a full export or import. Requires an administrator.",
			Faults: faults, Example: ticketAnswer{"VQ3RJ5X2KDLJXQ2SRPW4M7FMUA", "5eb63bbbe01eeed093cb22bb8f5acdc3"},
		}, a.openArchive),
		jsonEndpoint(openapi.Operation{
			ID: "closeArchive", Method: http.MethodDelete, Path: "/archive/tickets", Summary: "Close an archive session.", Example: existedAnswer{Existed: true},
		}, a.closeArchive),
		rawEndpoint(openapi.Operation{
			ID: "exportEverything", Method: http.MethodGet, Path: "/archive", Summary: "Export all data at a single revision.",
			Text: "Includes configurations with canaries and history, quotas, namespaces, users with password hashes, permissions, and persistent service data. " +
				"Excludes sessions, drafts, locks, audit logs, and instances that depend on connections or heartbeats. The response is gzipped JSON lines; the last line contains the counts and the SHA-256 of all previous lines.",
			Media: mediaGzip, Faults: faults,
		}, a.archive),
		jsonEndpoint(openapi.Operation{
			ID: "importRows", Method: http.MethodPost, Path: "/archive/rows", Summary: "Import rows of an archive, or preview the result.",
			Text:   "Existing identical rows are skipped, so requests can be repeated. Subscribed clients are notified of changes.",
			Faults: faults, Example: takeAnswer{Rows: []takenRow{{State: "new"}}, Held: []heldCount{{"config", 1, "5eb63bbbe01eeed093cb22bb8f5acdc3"}}},
		}, a.importRows),
		jsonEndpoint(openapi.Operation{
			ID: "uploadArchive", Method: http.MethodPost, Path: "/archive/parts", Summary: "Upload a part of a backup to restore.",
			Text: "The server discards the file with the ticket, or after an hour without use.", Faults: faults, Example: uploadAnswer{524288},
		}, a.uploadArchive),
		jsonEndpoint(openapi.Operation{
			ID: "restoreArchive", Method: http.MethodPost, Path: "/archive/restore", Summary: "Restore the uploaded backup or one of its namespaces, or preview the result.",
			Text: "Lists each row and policy that differs, also those that are kept. " +
				"The history, closed requests, drafts and locks always stay.",
			Faults: append([]int{http.StatusNotFound, http.StatusConflict}, faults...),
			Example: backup.RestoreReport{ID: "5eb63bbbe01eeed093cb22bb", MadeMs: exampleMs, Revision: 42, Kinds: []backup.KindReport{{Kind: backup.Users, Same: 1}},
				Rows: []backup.RestoreRow{{State: backup.StateDeleted, Kind: backup.Users, Name: "anna"}}, Accounts: backup.AccountsRequested},
		}, a.restoreArchive),
		jsonEndpoint(openapi.Operation{
			ID: "getRestoreProgress", Method: http.MethodGet, Path: "/archive/restore", Summary: "Get the progress of a running restore or preview.",
			Faults: faults, Example: backup.RestoreProgress{Phase: backup.PhaseWriting, Percent: 40},
		}, a.restoreProgress),
		jsonEndpoint(openapi.Operation{
			ID: "listBackups", Method: http.MethodGet, Path: "/archive/backups", Summary: "List the backups in this node's backup-dir with their contents.", Faults: faults,
			Example: backup.Listing{Dir: "/var/backups/nacre", Files: []backup.File{{
				Path: "/var/backups/nacre/nacre-20260703T090000Z-e9e92145.gz", State: backup.FileOK, MadeMs: exampleMs, Size: 48211, Contents: backup.Contents{Configs: 247, Users: 12},
			}}},
		}, a.listBackups),
		jsonEndpoint(openapi.Operation{
			ID: "startEmpty", Method: http.MethodDelete, Path: "/archive/restore", Summary: "Let a server that waits for a restore serve clients without one.",
			Text: "Applications then find that their configurations don't exist. The backups are kept.", Faults: faults, Example: startEmptyAnswer{Waited: true},
		}, a.startEmpty),
	}
	for i := range all {
		all[i].NoLogin = true // a ticket replaces the login
	}
	return all
}

var exampleCluster = ClusterState{
	ID: "6f0c6c3d9c7d4f5fb1d2f7a0c9b8e7d6", Self: "297263e601a42f46d986831b47a58a18", Leader: "297263e601a42f46d986831b47a58a18", Voters: 3, Reached: 3, Needed: 2,
	Members: []ClusterMember{{
		ID: "297263e601a42f46d986831b47a58a18", Address: "10.0.0.1:8848", GRPCPort: 9848, PeerPort: 9849, RaftPort: 7848, GossipPort: 7849, Version: "1.0.0",
		State: "UP", Listed: true, Role: "leader",
	}},
}

func clusterOperations(a *api) []endpoint {
	faults := []int{http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "getCluster", Method: http.MethodGet, Path: "/cluster", Summary: "List the cluster members with their state, and the leader.",
			Faults: []int{http.StatusConflict}, Example: exampleCluster,
		}, a.cluster),
		jsonEndpoint(openapi.Operation{
			ID: "removeMember", Method: http.MethodPost, Path: "/cluster/remove", Summary: "Remove a member from the cluster.",
			Text:   "Fails if the remaining members would have no quorum, unless force is true. To reuse the removed node, move its data folder aside.",
			Faults: faults, Example: apitypes.MemberAnswer{Done: true},
		}, a.removeMember),
		jsonEndpoint(openapi.Operation{
			ID: "transferLeader", Method: http.MethodPost, Path: "/cluster/transfer", Summary: "Transfer leadership to another member.",
			Faults: faults, Example: apitypes.MemberAnswer{Done: true},
		}, a.transferLeader),
	}
}

var exampleLock = lockBody{
	Key: "orders-nightly", Token: exampleMs, Owner: "worker-3/41", User: "alice", From: "10.0.0.7", SinceMs: exampleMs, LeaseMs: 30_000, LeftMs: 21_500, Renewals: 2,
}

func (a locksAPI) operations() []endpoint {
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "listLocks", Method: http.MethodGet, Path: "/locks", Summary: "List locks.",
			Text:    "If the server requires a login, returns only your own locks and those you can read.",
			Example: lockPage{Total: 1, Page: 1, Pages: 1, Locks: []lockBody{exampleLock}},
		}, a.locks),
		jsonEndpoint(openapi.Operation{
			ID: "acquireLock", Method: http.MethodPost, Path: "/locks", Summary: "Acquire a lock.",
			OnlyCreates: true,
			Text: "The lock is held until it is released or its lease expires, on all nodes and across restarts. Locks are not reentrant: 409 is also returned if the same owner already holds the lock. " +
				"After a lost response or 503, get the lock to see its holder; the holder also gets the token.",
			Faults: []int{http.StatusConflict, http.StatusTooManyRequests, http.StatusServiceUnavailable}, Example: exampleLock,
		}, a.acquireLock),
		jsonEndpoint(openapi.Operation{
			ID: "getLock", Method: http.MethodGet, Path: "/locks/{key}", Summary: "Get a lock.",
			Faults: []int{http.StatusNotFound}, Example: exampleLock,
		}, a.lock),
		jsonEndpoint(openapi.Operation{
			ID: "renewLock", Method: http.MethodPut, Path: "/locks/{key}", Summary: "Renew the lease of a lock.",
			Text:   "409 means that the lock is lost: stop using the protected resource immediately.",
			Faults: []int{http.StatusForbidden, http.StatusConflict, http.StatusServiceUnavailable}, Example: exampleLock,
		}, a.renewLock),
		jsonEndpoint(openapi.Operation{
			ID: "releaseLock", Method: http.MethodDelete, Path: "/locks/{key}", Summary: "Release a lock.",
			Faults: []int{http.StatusForbidden, http.StatusServiceUnavailable}, Example: releaseAnswer{true},
		}, a.releaseLock),
	}
}
