package i18n

// Faults contains the texts of errors. If a text has placeholders, the comment next to it lists their values.
type Faults struct {
	Title, NotFoundTitle, DeniedTitle   string
	NotFound, Denied, Conflict, Limited string
	Invalid, Unavailable, Internal      string
	Unconfirmed                         string
	OtherHost                           string // origin, host
	DownloadTitle, DownloadText         string
	Download                            string
	Forged, Expired                     string
	NoCondition                         string
	PageMissing                         string
	Home                                string
	Detail                              string // the server's own error text
	NamespaceUnknown, DidYouMean        string // namespace
	NamespaceShadows                    string // ID, ID of the namespace with that name
}

var englishFaults = Faults{
	Title: "Request failed", NotFoundTitle: "Not found", DeniedTitle: "Access denied",
	NotFound: "Not found. It may have been deleted.", Denied: "Permission denied.",
	Conflict: "Someone else changed this in the meantime. Reload the page and try again.", Limited: "Limit reached.",
	Invalid: "Invalid input.", Unavailable: "The server is temporarily unavailable. Nothing was changed. Try again in a few seconds.",
	Unconfirmed: "The change was not confirmed and may have taken effect. Check before you try again.",
	Internal:    "Internal server error. See the server log for details.",
	Forged:      "The form has expired or came from another site. Nothing was changed. Reload the page and submit it again.",
	NoCondition: "The form is incomplete: it doesn't say which version the page showed. Nothing was changed. " +
		"Reload the page and try again.",
	OtherHost: "The form came from %s, but the Host header names %s. Nothing was changed. " +
		"If a proxy replaces that header, enable JavaScript, or add this line in nginx: proxy_set_header Host $http_host;",
	DownloadTitle: "Download this file?",
	DownloadText:  "A link on another site leads to a file with data of this server: %s",
	Download:      "Download",
	Expired:       "Your session has expired.",
	Home:          "Go to overview", PageMissing: "There is no page at this address.",
	Detail:           "Server response: %s",
	NamespaceUnknown: "Namespace %s not found.", DidYouMean: "Did you mean %s?",
	NamespaceShadows: "The ID %s exists only because clients use it. The namespace with this name has the ID %s.",
}

var chineseFaults = Faults{
	Title: "请求失败", NotFoundTitle: "未找到", DeniedTitle: "无访问权限",
	NotFound: "未找到，可能已被删除。", Denied: "权限不足。",
	Conflict: "内容已被他人修改，请刷新页面后重试。", Limited: "已达到上限。",
	Invalid: "输入无效。", Unavailable: "服务器暂时不可用，未做任何修改。请几秒后重试。",
	Unconfirmed: "修改未得到确认，可能已经生效。请先检查，再重试。",
	Internal:    "服务器内部错误，详情请查看服务器日志。",
	Forged:      "表单已失效或来自其他站点，未做任何修改。请刷新页面后重新提交。",
	NoCondition: "表单不完整：缺少页面所显示的版本，未做任何修改。请刷新页面后重试。",
	OtherHost: "表单来自 %s，但 Host 请求头是 %s，未做任何修改。" +
		"如果代理替换了该请求头，请启用 JavaScript，或在 nginx 中添加：proxy_set_header Host $http_host;",
	DownloadTitle: "下载此文件？",
	DownloadText:  "其他站点上的链接指向一个包含本服务器数据的文件：%s",
	Download:      "下载",
	Expired:       "会话已过期。",
	Home:          "返回概览", PageMissing: "该地址没有对应的页面。",
	Detail:           "服务器返回：%s",
	NamespaceUnknown: "未找到命名空间 %s。", DidYouMean: "是否要找 %s？",
	NamespaceShadows: "ID %s 仅因客户端使用而存在。同名命名空间的 ID 是 %s。",
}
