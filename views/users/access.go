package users

import "github.com/nacre-server/nacre/views/i18n"

// Access is the table of what a user may do. Each selection shows the sum of all grants, and a script keeps that true while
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
}

// AccessRow is the access to a whole namespace. Field is the name of its selection.
type AccessRow struct {
	Field, Name, ID string
	Protected       bool
	// Level has the effective actions, Own those that this table has granted, and OfRoles those of the user's other roles.
	Level, Own, OfRoles string
	Choices             []AccessChoice
	// FromAll, FromOwn and FromRoles say which grants explain the level.
	FromAll, FromOwn, FromRoles bool
	Roles                       []Link
	Parts                       []AccessPart
	// OwnRoles are the roles that grant Own, unless they were generated. Editing the row replaces them.
	OwnRoles []Link
	// SkipsApproval means that the user may publish without approval.
	SkipsApproval bool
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
	ReadsAll                              string

	// The bar of unsaved changes. WillChange takes a number, and the last two a list or a level.
	WillChangeOne, WillChange, Pair, InProduction, NewNamespaces string
	Save                                                         string

	// The sentence. Its first parts take numbers of namespaces.
	EditsAll, EditsSome, Partly, ViewsSome, ViewsMore, ReadsSecrets string
	WithProduction, WithoutProduction, End                          string
	NoNamespace, ReadsAllSentence, Admin                            string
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
	ReadsAll: "Reads everything while authentication is off",

	WillChangeOne: "Access will change in 1 namespace", WillChange: "Access will change in %s namespaces", Pair: "%s: %s",
	InProduction: "Access in production afterwards: %s.", NewNamespaces: "New namespaces and locks: %s.",
	Save: "Save access",

	EditsAll: "Can edit all %s namespaces", EditsSome: "Can edit %s of %s namespace{|s}", Partly: "%s of them only in part.",
	ViewsSome: "Can view %s of %s namespace{|s}", ViewsMore: "Can view %s more.", ReadsSecrets: "Can read secrets in %s.",
	WithProduction: "%s, including production.", WithoutProduction: "%s, but not production.", End: "%s.",
	NoNamespace: "Has no permission in any namespace.", ReadsAllSentence: "While authentication is off, can also read everything, with secrets.",
	Admin: "Administrators can read and change everything.",
}, &AccessTexts{
	Title: "访问权限", AddsUp: "权限会叠加：任何一行都不会低于“全部命名空间”。", Filter: "筛选命名空间",
	EditIncludes: "编辑权限包括发布配置和下线实例。",
	Namespace:    "命名空间", Effective: "实际权限", GrantedBy: "权限来源", AccessTo: "%s 的访问权限",
	AllNamespaces: "全部命名空间", Own: "单独设置", Role: "角色",
	None: "无", Partial: "部分", Allowed: "允许", SkipsApproval: "免审批发布",
	View: "脱敏查看", Read: "只读，含敏感值", Write: "只写", EditHidden: "脱敏编辑", Edit: "编辑，含敏感值",
	IncludesNew: "包括新建的命名空间和锁", ExcludesNew: "不包括新建的命名空间和锁", Exclude: "排除生产环境",
	InGroup: "%s（分组 %s）", InNamespace: "%s（命名空间 %s）",
	ReadsAll: "认证关闭期间可读取全部内容",

	WillChangeOne: "1 个命名空间的权限将改变", WillChange: "%s 个命名空间的权限将改变", Pair: "%s：%s",
	InProduction: "保存后在生产环境的权限：%s。", NewNamespaces: "新建的命名空间和锁：%s。",
	Save: "保存权限",

	EditsAll: "可编辑全部 %s 个命名空间", EditsSome: "可编辑 %s 个命名空间（共 %s 个）", Partly: "其中 %s 个仅限部分内容。",
	ViewsSome: "可查看 %s 个命名空间（共 %s 个）", ViewsMore: "另可查看 %s 个。", ReadsSecrets: "可读取 %s 个命名空间的敏感值。",
	WithProduction: "%s，包括生产环境。", WithoutProduction: "%s，不包括生产环境。", End: "%s。",
	NoNamespace: "在任何命名空间都没有权限。", ReadsAllSentence: "认证关闭期间，还可以读取全部内容，包括敏感值。",
	Admin: "管理员可以查看和修改所有内容。",
})

// AccessTextsIn returns the texts in the language of w.
func AccessTextsIn(w *i18n.Words) *AccessTexts { return accessTexts.In(w) }
