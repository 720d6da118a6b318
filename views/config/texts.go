package config

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of a configuration's page. If a text has placeholders, the comment next to it
// lists their values.
type Texts struct {
	Parts                              string
	TabContent, TabHistory, TabClients string
	TabSnippets, Fetched               string
	HaveRevision, OneHasRevision       string // clients that have it, all clients, revision
	KeepCanary, Lost                   string // number of clients
	Attributes, ReadRaw, Editing       string // Editing: user
	Deleted                            string // name
	Draft                              string // time ago
	PublishedBy                        string // user, time ago

	Download, Truncated, NotText                         string // Truncated: number of lines shown, total size
	MoreNotices                                          string // number
	OpenDraft, GoToLine                                  string
	ParseErrors                                          string // format
	Created, Encrypted, EncryptedText                    string
	NotFoundTitle, NotFoundText, Create, SeeHistory      string // NotFoundText: name, group, namespace
	Duplicate                                            string
	AlreadyDeleted                                       string // name
	SnippetInstall, SnippetCode                          string
	SnippetPorts                                         string // HTTP port, gRPC port
	SnippetPortWarning                                   string // gRPC port, port that SDKs expect
	SnippetPoll, SnippetFormat, SnippetAPI, SnippetDubbo string

	LostHeading string // number, revision
	ClientsBack string // two numbers
	AllLost     string
	AllLostText string
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Parts:      "Configuration tabs",
	TabContent: "Content", TabHistory: "History", TabClients: "Clients", TabSnippets: "Code samples",
	Fetched:      "Nacre can't see whether an application has applied what it received.",
	HaveRevision: "%s of %s have revision %s.", OneHasRevision: "%s of %s has revision %s.",
	KeepCanary: "%s keep{s|} the canary.", Lost: "%s client{|s} disconnected since the change.",
	Attributes: "Attributes", ReadRaw: "Raw", Editing: "%s is editing",
	Duplicate: "Copy to…", Deleted: "Deleted %s.",
	Draft:       "You have an unpublished draft, saved %s",
	PublishedBy: "Published by %s %s.",

	Download: "Download", Truncated: "Showing the first %s line{|s} (%s in total). Download the file to see all of it.", NotText: "This content is not UTF-8 text. Download it to view it.",
	MoreNotices: "%s more", OpenDraft: "Open draft", GoToLine: "Go to line",
	ParseErrors: "Applications may fail to parse this %s:",
	Created:     "Created", Encrypted: "Encryption", EncryptedText: "Encrypted by the publisher; clients decrypt it with their KMS",
	NotFoundTitle: "Configuration not found", NotFoundText: "%s does not exist in the group %s of the namespace %s.", Create: "Create configuration", SeeHistory: "View history",
	AlreadyDeleted: "%s was already deleted.",
	SnippetInstall: "Dependency", SnippetCode: "Code",
	SnippetPorts:       "Clients need access to port %s (HTTP) and port %s (gRPC).",
	SnippetPortWarning: "gRPC uses port %s on this server, but SDKs expect %s. Set the port as shown below, or change grpc-addr for SDKs without this option.",
	SnippetPoll:        "This SDK uses HTTP long polling and needs no gRPC port.", SnippetFormat: "Spring detects the format by the file extension of the data ID.",
	SnippetAPI: "Returns the content exactly as published.", SnippetDubbo: "Dubbo reads these properties at startup.",

	LostHeading: "%s client{|s} disconnected after revision %s",
	ClientsBack: "%s of %s clients are back",
	AllLost:     "All clients have disconnected",
	AllLostText: "They appear here when they are back.",
}

var chinese = Texts{
	Parts:      "配置选项卡",
	TabContent: "内容", TabHistory: "历史版本", TabClients: "监听查询", TabSnippets: "示例代码",
	Fetched:      "Nacre 无法得知应用是否已使收到的配置生效。",
	HaveRevision: "%s / %s 个客户端已收到版本 %s。", OneHasRevision: "%s / %s 个客户端已收到版本 %s。",
	KeepCanary: "%s 个继续使用灰度版本。", Lost: "变更后有 %s 个客户端断开连接。",
	Attributes: "属性", ReadRaw: "原始内容", Editing: "%s 正在编辑",
	Duplicate: "复制到…", Deleted: "已删除 %s。",
	Draft:       "您有一份未发布的草稿，保存于%s",
	PublishedBy: "由 %s 发布于%s。",

	Download: "下载", Truncated: "仅显示前 %s 行（共 %s）。请下载查看全部内容。", NotText: "该内容不是 UTF-8 文本，请下载查看。",
	MoreNotices: "另有 %s 条", OpenDraft: "打开草稿", GoToLine: "跳到该行",
	ParseErrors: "应用可能无法解析该 %s：",
	Created:     "创建时间", Encrypted: "加密", EncryptedText: "由发布方加密，客户端通过 KMS 解密",
	NotFoundTitle: "配置不存在", NotFoundText: "%s 不存在（Group %s，命名空间 %s）。", Create: "新建配置", SeeHistory: "查看历史版本",
	AlreadyDeleted: "%s 已被删除。",
	SnippetInstall: "依赖", SnippetCode: "代码",
	SnippetPorts:       "客户端需要访问端口 %s（HTTP）和端口 %s（gRPC）。",
	SnippetPortWarning: "本服务器的 gRPC 端口为 %s，而 SDK 默认使用 %s。请按下面的方式指定端口；不支持该选项的 SDK 需修改 grpc-addr。",
	SnippetPoll:        "该 SDK 使用 HTTP 长轮询，不需要 gRPC 端口。", SnippetFormat: "Spring 按 Data ID 的后缀识别格式。",
	SnippetAPI: "返回内容与发布时完全一致。", SnippetDubbo: "Dubbo 在启动时读取这些属性。",

	LostHeading: "%s 个客户端在版本 %s 发布后断开连接",
	ClientsBack: "%s / %s 个客户端已恢复",
	AllLost:     "所有客户端均已断开",
	AllLostText: "重新连接后会显示在这里。",
}
