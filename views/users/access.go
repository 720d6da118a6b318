package users

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/views/i18n"
)

// Access is the table of what a user or a role may do. Each selection shows the sum of all grants, and a script keeps that true while
// the user edits. Actions are sets of letters, such as "rw".
type Access struct {
	Texts *AccessTexts
	// All is the row for all namespaces.
	All  AccessRow
	Rows []AccessRow
	// Others are the grants that belong to no listed namespace, such as those for locks.
	Others []AccessPart
	// Names has the names of all levels as JSON, for the script.
	Names string
	// Shown has the own settings of all rows, so that saving notices a change by another administrator.
	Shown string
	// ReadsAll means that the user may read everything, because authentication is off.
	ReadsAll bool
	IsOfRole bool
}

// AccessRow is the access to a whole namespace. Field is the name of its selection.
type AccessRow struct {
	Field, Name, ID string
	Protected       bool
	// IsMissing means that a permission names the namespace, but it doesn't exist.
	IsMissing bool
	// Level has the effective actions, Own those that this table has granted, and OfRoles those of the user's other roles.
	Level, Own, OfRoles string
	Choices             []AccessChoice
	// FromAll, FromOwn and FromRoles say which grants explain the level.
	FromAll, FromOwn, FromRoles bool
	Roles                       []Link
	Parts                       []AccessPart
	// OwnRoles are the roles that grant Own, unless they were generated. Choosing less than one allows removes the user from it.
	OwnRoles []OwnRole
	// SkipsApproval means that the user may publish without approval.
	SkipsApproval bool
	// In a role's table, RemoveSkip ends SkipsApproval. RemoveCovered removes Own if other grants cover it, and CoveredLevel names it.
	RemoveSkip, RemoveCovered *Removal
	CoveredLevel              string
}

// OwnRole is a role whose only permission has these actions on a whole namespace.
type OwnRole struct {
	Link
	Actions string
}

// Removal is the form behind a Remove button in a role's table. Fields has pairs of name and value.
type Removal struct {
	Action string
	Fields []string
}

// formID returns an element ID that differs for each form of a page.
func (r *Removal) formID() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", r.Fields))
	return fmt.Sprintf("remove-%x", sum[:8])
}

// removals returns the forms of all Remove buttons.
func (a *Access) removals() (list []*Removal) {
	addParts := func(parts []AccessPart) {
		for _, p := range parts {
			list = append(list, p.Remove)
		}
	}
	for _, r := range append([]AccessRow{a.All}, a.Rows...) {
		list = append(list, r.RemoveCovered, r.RemoveSkip)
		addParts(r.Parts)
	}
	addParts(a.Others)
	return slices.DeleteFunc(list, func(r *Removal) bool { return r == nil })
}

// AccessChoice is a level of access. It is disabled if another grant gives more.
type AccessChoice struct {
	Value, Text        string
	Selected, Disabled bool
}

// AccessPart is a grant for a part of a namespace, or for something outside of them.
type AccessPart struct {
	// Subject names the resources, and Pattern follows it as code.
	Subject, Pattern string
	// Level names the effective actions. Actions are those that don't depend on the table's selections.
	Level, Actions string
	// HasNoSecrets means that viewing is the same as reading. Covered means that the grant adds nothing to its namespace.
	HasNoSecrets, Covered bool
	Role                  Link
	// IsOwn means that the role was generated.
	IsOwn bool
	// Remove is set in a role's table, in one row per permission.
	Remove *Removal
}

// HasProduction reports whether any namespace is production.
func (a *Access) HasProduction() bool {
	for i := range a.Rows {
		if a.Rows[i].Protected {
			return true
		}
	}
	return false
}

// isOnlyGrantForNew reports whether nothing but the level of All namespaces can apply to a new namespace or to locks.
func (a *Access) isOnlyGrantForNew() bool { return len(a.All.Parts)+len(a.Others) == 0 && !a.ReadsAll }

// AccessTexts contains the texts of Access.
type AccessTexts struct {
	Title, AddsUp, Filter, EditIncludes   string
	Namespace, Effective, GrantedBy       string
	AccessTo                              string // namespace
	AllNamespaces, Own, Role              string
	None, Partial, Allowed, SkipsApproval string
	View, Read, Write, EditHidden, Edit   string
	IncludesNew, ExcludesNew, Exclude     string
	InGroup, InNamespace                  string // resources, name of the group or namespace
	Missing, Level, Remove                string
	AlsoSet                               string // level

	// The bar of unsaved changes. WillChange takes a number, and the last two a list or a level.
	WillChangeOne, WillChange, Pair, InProduction, NewNamespaces string
	Save                                                         string
	LeavesRole                                                   string // role

	// The sentence. Its first parts take numbers of namespaces.
	EditsAll, EditsSome, Partly, ViewsSome, ViewsMore, ReadsSecrets string
	ViewsAll                                                        string
	WithProduction, WithPartOfProduction, WithoutProduction, End    string
	NoNamespace, OnlyInConsole, Admin                               string

	// The summary in a list.
	AndViews                     string // start of the sentence, number of namespaces
	AllInPart                    string // start of the sentence
	SomeInPart                   string // start of the sentence, number of namespaces
	InPart                       string // verb
	EditVerb, ReadVerb, ViewVerb string
	WithSecrets, SecretsHidden   string
	Administrator, Disabled      string
}

var accessTexts = i18n.Add(&AccessTexts{
	Title: "Access", AddsUp: "Permissions add up: no row can be lower than All namespaces.", Filter: "Filter namespaces",
	EditIncludes: "Edit includes publishing configurations and taking instances offline.",
	Namespace:    "Namespace", Effective: "Effective access", GrantedBy: "Granted by", AccessTo: "Access to %s",
	AllNamespaces: "All namespaces", Own: "Own setting", Role: "Role",
	None: "None", Partial: "Partial", Allowed: "Allowed", SkipsApproval: "Publish without approval",
	View: "View, secrets hidden", Read: "Read, with secrets", Write: "Write only", EditHidden: "Edit, secrets hidden", Edit: "Edit, with secrets",
	IncludesNew: "Also new namespaces and locks", ExcludesNew: "New namespaces and locks are not included", Exclude: "Exclude production",
	InGroup: "%s in group %s", InNamespace: "%s in namespace %s",
	Missing: "Deleted or never created",
	Level:   "Level", Remove: "Remove", AlsoSet: "Also set here: %s",

	WillChangeOne: "Access will change in 1 namespace", WillChange: "Access will change in %s namespaces", Pair: "%s: %s",
	InProduction: "Access in production afterwards: %s.", NewNamespaces: "New namespaces and locks: %s.",
	Save: "Save access", LeavesRole: "The user leaves the role %s, which allows more.",

	EditsAll: "Can edit all %s namespaces", EditsSome: "Can edit %s of %s namespace{|s}",
	Partly:    "Access to %s of these namespaces is partial.",
	ViewsSome: "Can view %s of %s namespace{|s}", ViewsMore: "Can view %s more.", ReadsSecrets: "Can read secrets in %s.",
	WithProduction: "%s, including production.", WithoutProduction: "%s, but not production.", End: "%s.",
	NoNamespace:   "Has no permission in any namespace",
	OnlyInConsole: "Permissions apply only in the console.",
	Admin:         "Administrators can read and change everything.", ViewsAll: "Can view all %s namespaces",
	WithPartOfProduction: "%s, including part of production.",

	AllInPart: "%s, only in part", SomeInPart: "%s, %s of them in part",
	AndViews: "%s, and view %s", InPart: "%s in part", EditVerb: "Edit", ReadVerb: "Read", ViewVerb: "View",
	WithSecrets: ", with secrets", SecretsHidden: ", secrets hidden", Administrator: "Administrator", Disabled: "Disabled in the directory",
}, &AccessTexts{
	Title: "访问权限", AddsUp: "权限会叠加：任何一行都不会低于“全部命名空间”。", Filter: "筛选命名空间",
	EditIncludes: "编辑权限包括发布配置和下线实例。",
	Namespace:    "命名空间", Effective: "实际权限", GrantedBy: "权限来源", AccessTo: "%s 的访问权限",
	AllNamespaces: "全部命名空间", Own: "单独设置", Role: "角色",
	None: "无", Partial: "部分", Allowed: "允许", SkipsApproval: "免审批发布",
	View: "脱敏查看", Read: "只读，含敏感值", Write: "只写", EditHidden: "脱敏编辑", Edit: "编辑，含敏感值",
	IncludesNew: "包括新建的命名空间和锁", ExcludesNew: "不包括新建的命名空间和锁", Exclude: "排除生产环境",
	InGroup: "%s（分组 %s）", InNamespace: "%s（命名空间 %s）",
	Missing: "已删除或从未创建",
	Level:   "权限级别", Remove: "移除", AlsoSet: "此处另设有：%s",

	WillChangeOne: "1 个命名空间的权限将改变", WillChange: "%s 个命名空间的权限将改变", Pair: "%s：%s",
	InProduction: "保存后在生产环境的权限：%s。", NewNamespaces: "新建的命名空间和锁：%s。",
	Save: "保存权限", LeavesRole: "该用户将退出角色 %s，因为该角色的权限更高。",

	EditsAll: "可编辑全部 %s 个命名空间", EditsSome: "可编辑 %s 个命名空间（共 %s 个）", Partly: "其中 %s 个仅限部分内容。",
	ViewsSome: "可查看 %s 个命名空间（共 %s 个）", ViewsMore: "另可查看 %s 个。", ReadsSecrets: "可读取 %s 个命名空间的敏感值。",
	WithProduction: "%s，包括生产环境。", WithoutProduction: "%s，不包括生产环境。", End: "%s。",
	NoNamespace: "在任何命名空间都没有权限", OnlyInConsole: "权限仅在控制台中生效。",
	Admin: "管理员可以查看和修改所有内容。", ViewsAll: "可查看全部 %s 个命名空间",
	WithPartOfProduction: "%s，包括生产环境的部分内容。",

	AllInPart: "%s，仅限部分内容", SomeInPart: "%s，其中 %s 个仅限部分内容",
	AndViews: "%s，另可查看 %s 个", InPart: "部分%s", EditVerb: "编辑", ReadVerb: "只读", ViewVerb: "查看",
	WithSecrets: "，含敏感值", SecretsHidden: "，敏感值已隐藏", Administrator: "管理员", Disabled: "已在企业目录中禁用",
})

// AccessTextsIn returns the texts in the language of w.
func AccessTextsIn(w *i18n.Words) *AccessTexts { return accessTexts.In(w) }
