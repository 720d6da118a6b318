package clients

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// Problem is a reason why an application doesn't get what it asks for.
type Problem struct {
	// Tone is "bad", "wait" or "" for a hint.
	Tone, Text, Fix string
	Time            components.Moment
	Action          Link
}

// Diagnosis has the texts about the problems of an application. Comments list the values of placeholders.
type Diagnosis struct {
	Title                                     string
	LoginRefused, PermissionMissing, NotFound string
	RequestRefused                            string // address, reason
	UserRefused                               string // user, address, reason
	RegistrationRefused, FixNetwork           string
	OutsideNetworks                           string // address, namespace
	InstanceRefused                           string // placeholders: service, address, reason
	FixInstance, FixOldSDK                    string
	OtherName                                 string // wanted, found
	OtherGroup, OtherNamespace                string // wanted and its place, found and its place
	FixLogin, FixRenewal, FixPermission       string
	FixName, FixGroup, FixOptional            string
	FixNamespace                              string // ID
	ViewUser, ViewConfig                      string

	NoProvider, ViewService                               string
	NoInstances, NoneUsable                               string // placeholders: service, its namespace and group
	CalledInVain                                          string // placeholder: services
	Unreachable, FixUnusable, FixProvider                 string
	OtherService                                          string // wanted and its place, found and its place
	OtherCluster                                          string // service, wanted, found
	FixServiceNamespace                                   string // ID
	FixServiceGroup, FixServiceName, FixDubbo, FixCluster string
}

var diagnosis = i18n.Add(&Diagnosis{
	Title:        "Diagnosis",
	LoginRefused: "Login refused", PermissionMissing: "Permission missing", NotFound: "Configuration not found",
	RequestRefused: "Requests from %s were refused: %s.",
	UserRefused:    "The login of %s from %s was refused: %s.",
	OtherName:      "%s does not exist, but %s does.",
	OtherGroup:     "%s does not exist in the group %s, but %s exists in %s.",
	OtherNamespace: "%s does not exist in the namespace with the ID %s, but %s exists in %s.",
	FixLogin:       "Set a valid user name and password in the application, and restart it.",
	FixOldSDK:      "Upgrade nacos-client, or add the application's network and a user to the setting network-users.",
	FixRenewal:     "Check the application's password, and restart it. nacos-client 3.0 needs -DclientWorkerThreadCount=4.",
	FixPermission:  "Grant the permission to a role of this user, or correct the application's namespace.",
	FixName:        "Correct the data ID in the application. Extension and letter case must match.",
	FixGroup:       "Set this group in the application, or clone the configuration to the group that it uses.",
	FixNamespace:   "Set the application's namespace to the ID %s, or clone the configuration to the namespace that it uses.",
	FixOptional:    "Clone it if the application needs it here.",
	ViewUser:       "View user", ViewConfig: "View configuration",

	RegistrationRefused: "Registration refused",
	OutsideNetworks:     "An instance was refused: %s is outside the networks of the namespace %s.",
	FixNetwork:          "Use another namespace on that machine, or ask an administrator to add its network.",
	InstanceRefused:     "An instance of %s from %s was refused: %s.",
	FixInstance:         "Correct the name or value in the application, or raise the limit if the reason names a setting.",

	NoProvider: "No provider", ViewService: "View service",
	NoInstances:         "%s has no instances in %s.",
	Unreachable:         "No usable instance",
	CalledInVain:        "Callers find no usable instance of %s.",
	NoneUsable:          "%s has no usable instance in %s.",
	FixUnusable:         "Callers need an instance that is online, healthy and not draining, with a weight above 0.",
	FixProvider:         "Start a provider, or restart this application if it no longer needs one.",
	OtherService:        "%s has no instances in %s, but %s has some in %s.",
	OtherCluster:        "%s has no instances in the cluster %s, only in %s.",
	FixServiceNamespace: "Start a provider in this namespace, or set the application's namespace to the ID %s.",
	FixServiceGroup:     "Set the same group in the consumer and the provider.",
	FixServiceName:      "Correct the service name in the consumer. Letter case must match.",
	FixDubbo:            "Set the version and group of the provider in the Dubbo reference.",
	FixCluster:          "Start a provider in this cluster, or change the clusters in the consumer.",
}, &Diagnosis{
	Title:        "诊断",
	LoginRefused: "登录被拒绝", PermissionMissing: "缺少权限", NotFound: "配置不存在",
	RequestRefused: "来自 %s 的请求被拒绝：%s。",
	UserRefused:    "用户 %s 从 %s 登录被拒绝：%s。",
	OtherName:      "%s 不存在，但存在 %s。",
	OtherGroup:     "%s 不在分组 %s 中，但 %s 存在于 %s。",
	OtherNamespace: "%s 不在 ID 为 %s 的命名空间中，但 %s 存在于 %s。",
	FixLogin:       "请在应用中设置正确的用户名和密码，然后重启应用。",
	FixOldSDK:      "请升级 nacos-client，或把应用所在的网段和一个用户加入设置 network-users。",
	FixRenewal:     "请检查应用的密码并重启应用。nacos-client 3.0 需要加上 -DclientWorkerThreadCount=4。",
	FixPermission:  "请为该用户的角色授予权限，或更正应用的命名空间。",
	FixName:        "请更正应用中的 Data ID，扩展名和大小写必须一致。",
	FixGroup:       "请在应用中设置该分组，或将配置克隆到应用使用的分组。",
	FixNamespace:   "请将应用的命名空间设为 ID %s，或将配置克隆到应用使用的命名空间。",
	FixOptional:    "如果应用在此也需要该配置，请克隆。",
	ViewUser:       "查看用户", ViewConfig: "查看配置",

	RegistrationRefused: "注册被拒绝",
	OutsideNetworks:     "实例注册被拒绝：%s 不在命名空间 %s 允许的网段内。",
	FixNetwork:          "请在该机器上改用其他命名空间，或请管理员添加其网段。",
	InstanceRefused:     "服务 %s 来自 %s 的实例注册被拒绝：%s。",
	FixInstance:         "请在应用中更正该名称或取值；如果原因中提到某项设置，请调高该上限。",

	NoProvider: "没有提供者", ViewService: "查看服务",
	NoInstances:         "%s 在 %s 中没有实例。",
	Unreachable:         "没有可用实例",
	CalledInVain:        "调用方找不到 %s 的可用实例。",
	NoneUsable:          "%s 在 %s 中没有可用实例。",
	FixUnusable:         "调用方需要已上线、健康、未在优雅下线且权重大于 0 的实例。",
	FixProvider:         "请启动提供者；如果本应用不再需要它，请重启本应用。",
	OtherService:        "%s 在 %s 中没有实例，但 %s 在 %s 中有。",
	OtherCluster:        "%s 在集群 %s 中没有实例，只有 %s 中有。",
	FixServiceNamespace: "请在该命名空间中启动提供者，或将应用的命名空间设为 ID %s。",
	FixServiceGroup:     "请为消费者和提供者设置相同的分组。",
	FixServiceName:      "请更正消费者中的服务名，大小写必须一致。",
	FixDubbo:            "请在 Dubbo 引用中设置提供者的版本和分组。",
	FixCluster:          "请在该集群中启动提供者，或修改订阅的集群。",
})

// DiagnosisIn returns the texts in the language of w.
func DiagnosisIn(w *i18n.Words) *Diagnosis { return diagnosis.In(w) }
