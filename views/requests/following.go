package requests

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// Merged says which later changes a request includes. It has no files if there are none.
type Merged struct {
	// Answer says what stays as it was, and Detail what happened.
	Answer, Detail string
	Files          []MergedFile
	// More counts the files that are left out, "" for none.
	More string
}

// MergedFile is what was published in one file after the request was made.
type MergedFile struct {
	// Name is "" if the request has only this file. Href leads to its history.
	Name, Href, By string
	At             components.Moment
	// Keys and Attributes are nil if none of them has changed.
	Keys, Attributes *components.Keys
}

// ToAll is how the new content of a running canary differs from the published version, as the approval also covers publishing it to all.
type ToAll struct {
	Words *i18n.Parts
	Note  string
	// Diff is nil unless it must replace Keys, because the file has none or too many.
	Keys *components.Keys
	Diff *components.Diff
}

// FollowingTexts say what later changes of its files do to a request.
type FollowingTexts struct {
	StillOpen, StillApproved, StillOnTime, StillApprovedOnTime string
	MergedWith, ReplacesCanary                                 string
	PublishedBy                                                string // user
	MoreFiles                                                  string // number

	// These take the names of files.
	Conflict, NoKeys, Deleted, CanaryEnded, CanaryChanged, OneVersion, Secret string
	NeedsUpdate                                                               string
	SameKeys                                                                  string // keys
	ChangedBy                                                                 string // users
	AndMore                                                                   string // names, number
}

var followingEnglish = FollowingTexts{
	StillOpen: "Needs no update.", StillApproved: "Still approved.", StillOnTime: "Still on time.",
	StillApprovedOnTime: "Still approved and on time.",
	MergedWith:          "Merged with later changes that don't affect its keys.",
	ReplacesCanary:      "Replaces the running canary. Publishing it to all would change the published version like this:",
	PublishedBy:         "Last published by %s", MoreFiles: "And %s more configuration{|s}",

	Conflict:      "Conflicts with a newer version: %s.",
	NoKeys:        "Changed since this request, and can't be merged by keys: %s.",
	Deleted:       "Deleted since this request: %s.",
	CanaryEnded:   "The canary that this request edits has ended: %s.",
	CanaryChanged: "A canary was started or changed since this request: %s.",
	OneVersion:    "Changed since this request, which is only for the earlier version: %s.",
	Secret:        "Changed since this request, whose secrets can't be compared: %s.",
	SameKeys:      "Both change %s.", ChangedBy: "Changed by %s.", AndMore: "%s and %s more",
	NeedsUpdate: "The request needs an update before it can be approved or published.",
}

var followingChinese = FollowingTexts{
	StillOpen: "无需更新。", StillApproved: "批准仍然有效。", StillOnTime: "仍将按时发布。",
	StillApprovedOnTime: "批准仍然有效，将按时发布。",
	MergedWith:          "已合入之后发布的变更，这些变更不涉及此审批单的配置项。",
	ReplacesCanary:      "将替换当前灰度版本。全量发布时，已发布的版本将有以下变更：",
	PublishedBy:         "最近由 %s 发布", MoreFiles: "另有 %s 个配置",

	Conflict:      "与更新的版本冲突：%s。",
	NoKeys:        "提交后已变更，且无法按配置项合并：%s。",
	Deleted:       "提交后已删除：%s。",
	CanaryEnded:   "此审批单要修改的灰度发布已结束：%s。",
	CanaryChanged: "提交后有灰度发布开始或变更：%s。",
	OneVersion:    "提交后已变更，而此审批单仅适用于之前的版本：%s。",
	Secret:        "提交后已变更，而此审批单中的敏感信息无法对比：%s。",
	SameKeys:      "双方都修改了 %s。", ChangedBy: "修改人：%s。", AndMore: "%s（另有 %s 个）",
	NeedsUpdate: "需先更新审批单，才能批准或发布。",
}
